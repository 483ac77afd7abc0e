# Alert rules for applications with Balsa's scheduled jobs, partition groups and work queues. Check: promtool check rules job-alerts.yml
# Every instance reports every job, group and queue. The lowest value counts, because an instance that is cut off sees no progress.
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
      # Unlike "> 300", this also fires if every instance reports NaN, because none can read the queue.
      - alert: BalsaQueueOverdue
        expr: |-
          min by (job, namespace, name) (balsa_queue_oldest_due_age_seconds)
            unless min by (job, namespace, name) (balsa_queue_oldest_due_age_seconds) <= 300
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Tasks wait too long for a worker."
          description: "A task of {{ $labels.name }} in {{ $labels.job }} has been due for over 5 minutes, or no instance can read the queue: see balsactl queue status {{ $labels.name }}."
      - alert: BalsaQueueHasDeadLetters
        expr: |-
          min by (job, namespace, name) (balsa_queue_dead_letters) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Tasks have used up their attempts."
          description: "{{ $labels.name }} in {{ $labels.job }} has {{ $value }} dead letter(s): balsactl queue dead-letters {{ $labels.name }} says why."
