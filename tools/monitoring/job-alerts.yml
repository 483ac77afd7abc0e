# Alert rules for applications with Balsa's scheduled jobs and partition groups. Check: promtool check rules job-alerts.yml
# Every instance reports every job and group. The lowest value counts, because an instance that is cut off sees no progress.
groups:
  - name: balsa-jobs
    rules:
      - alert: BalsaJobOverdue
        expr: |-
          min by (job, namespace, name) (balsa_job_late_seconds) > 60
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A job is overdue."
          description: "The job {{ $labels.name }} of {{ $labels.job }} is {{ $value | humanizeDuration }} late: balsactl job status {{ $labels.name }} says why."
      - alert: BalsaPartitionWithoutOwner
        expr: |-
          min by (job, namespace, name) (balsa_group_partitions_idle) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Partitions run nowhere."
          description: "{{ $value }} partition(s) of {{ $labels.name }} in {{ $labels.job }} have no owner, or keep failing on it: see balsactl group status {{ $labels.name }}."
