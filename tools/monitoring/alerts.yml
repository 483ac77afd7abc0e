# Alert rules for Balsa: those that are well known for etcd, and those for the JVM and RocksDB.
# The job must have "etcd" or "balsa" in its name. Check: promtool check rules alerts.yml
groups:
  - name: balsa
    rules:
      # A deleted pod is no target any more, so only its peers miss it. Observers vanish whenever a cluster is scaled down.
      - alert: BalsaMembersDown
        expr: |-
          max without (endpoint) (
            count without (instance, pod) (up{job=~".*(etcd|balsa).*"} == 0)
            or min without (instance, pod) (
              sum without (role, zone, reachable) (balsa_cluster_members{job=~".*(etcd|balsa).*", role="voter", reachable="false"})
              unless etcd_server_is_learner{job=~".*(etcd|balsa).*"} == 1
            )
          )
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "Members are down."
          description: "{{ $value }} member(s) of {{ $labels.job }} are down or unreachable for their peers."
      # Targets cannot be counted, because some have no vote and others vanish. The first part finds the clusters, by members that
      # answer, voters that do not, and voters that have all vanished. The second removes those in which a member sees a quorum.
      - alert: BalsaInsufficientMembers
        expr: |-
          sum without (instance, pod) (
            etcd_server_has_leader{job=~".*(etcd|balsa).*"} >= bool 0
            or (up{job=~".*(etcd|balsa).*"} == 0 unless last_over_time(etcd_server_is_learner{job=~".*(etcd|balsa).*"}[1d]) == 1)
            or (last_over_time(etcd_server_is_learner{job=~".*(etcd|balsa).*"}[1h]) == 0 unless on (job, namespace) up{job=~".*(etcd|balsa).*"})
          )
          unless count without (instance, pod) (
            etcd_server_has_leader{job=~".*(etcd|balsa).*"} == 1 unless balsa_cluster_failures_tolerated{job=~".*(etcd|balsa).*"} < 0
          )
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: "No member reports a quorum."
          description: "{{ $value }} member(s) of {{ $labels.job }} answer, and none reaches a majority of the voters: nothing can be written."
      - alert: BalsaNoLeader
        expr: |-
          etcd_server_has_leader{job=~".*(etcd|balsa).*"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A member has no leader."
          description: "{{ $labels.instance }} of {{ $labels.job }} has no leader."
      - alert: BalsaHighNumberOfLeaderChanges
        expr: |-
          max without (instance, pod) (increase(etcd_server_leader_changes_seen_total{job=~".*(etcd|balsa).*"}[15m])) >= 4
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The leader changes often."
          description: "{{ $labels.job }} saw {{ $value }} changes of leader in 15 minutes: look for slow disks, pauses of the machine, or a bad network."
      # Streams do not count, because each restart ends them with Unavailable. The window is shorter than the time for which the
      # condition must hold, so that one failed call of a rare method cannot raise the alert.
      - alert: BalsaHighNumberOfFailedRequests
        expr: |-
          100 * sum without (grpc_type, grpc_code) (rate(grpc_server_handled_total{job=~".*(etcd|balsa).*", grpc_type="unary", grpc_code=~"Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"}[3m])) / sum without (grpc_type, grpc_code) (rate(grpc_server_handled_total{job=~".*(etcd|balsa).*", grpc_type="unary"}[3m])) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Requests fail."
          description: "{{ $value }}% of the {{ $labels.grpc_method }} calls fail at {{ $labels.instance }}."
      - alert: BalsaHighNumberOfFailedRequests
        expr: |-
          100 * sum without (grpc_type, grpc_code) (rate(grpc_server_handled_total{job=~".*(etcd|balsa).*", grpc_type="unary", grpc_code=~"Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"}[3m])) / sum without (grpc_type, grpc_code) (rate(grpc_server_handled_total{job=~".*(etcd|balsa).*", grpc_type="unary"}[3m])) > 5
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Requests fail."
          description: "{{ $value }}% of the {{ $labels.grpc_method }} calls fail at {{ $labels.instance }}."
      - alert: BalsaRequestsSlow
        expr: |-
          histogram_quantile(0.99, sum without (type, success) (rate(etcd_server_request_duration_seconds_bucket{job=~".*(etcd|balsa).*", type!~"Defragment|Lock|Campaign|Snapshot"}[5m]))) > 0.15
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "Requests are slow."
          description: "The 99th percentile of all requests at {{ $labels.instance }} is {{ $value }} s."
      - alert: BalsaMemberCommunicationSlow
        expr: |-
          histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket{job=~".*(etcd|balsa).*"}[5m])) > 0.15
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The way between members is slow."
          description: "The round trip from {{ $labels.instance }} to {{ $labels.To }} takes {{ $value }} s."
      - alert: BalsaHighNumberOfFailedProposals
        expr: |-
          rate(etcd_server_proposals_failed_total{job=~".*(etcd|balsa).*"}[15m]) > 5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Proposals fail."
          description: "{{ $value }} proposals a second fail at {{ $labels.instance }}."
      - alert: BalsaHighFsyncDurations
        expr: |-
          histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*(etcd|balsa).*"}[5m])) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The disk of the log is slow."
          description: "The 99th percentile of an fsync at {{ $labels.instance }} is {{ $value }} s."
      - alert: BalsaHighFsyncDurations
        expr: |-
          histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*(etcd|balsa).*"}[5m])) > 1
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The disk of the log is slow."
          description: "The 99th percentile of an fsync at {{ $labels.instance }} is {{ $value }} s."
      - alert: BalsaHighCommitDurations
        expr: |-
          histogram_quantile(0.99, rate(etcd_disk_backend_commit_duration_seconds_bucket{job=~".*(etcd|balsa).*"}[5m])) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The store is slow."
          description: "The 99th percentile of a commit at {{ $labels.instance }} is {{ $value }} s."
      - alert: BalsaDatabaseQuotaLowSpace
        expr: |-
          100 * last_over_time(etcd_mvcc_db_total_size_in_bytes{job=~".*(etcd|balsa).*"}[5m]) / last_over_time(etcd_server_quota_backend_bytes{job=~".*(etcd|balsa).*"}[5m]) > 95
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The quota is nearly reached."
          description: "{{ $labels.instance }} uses {{ $value }}% of its quota; beyond it writes are refused."
      - alert: BalsaDatabaseAboveQuota
        expr: |-
          etcd_mvcc_db_total_size_in_bytes{job=~".*(etcd|balsa).*"} > (etcd_server_quota_backend_bytes{job=~".*(etcd|balsa).*"} > 0)
          unless ignoring (server_id, alarm_type) etcd_debugging_server_alarms{job=~".*(etcd|balsa).*", alarm_type="NOSPACE"} == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A member is above its own quota, while others accept writes."
          description: "As a voter, {{ $labels.instance }} raises NOSPACE when a client writes to it: give all members the same --quota-backend-bytes."
      # A member that waits for its cluster reports 0 for both.
      - alert: BalsaExcessiveDatabaseGrowth
        expr: |-
          predict_linear((etcd_mvcc_db_total_size_in_bytes{job=~".*(etcd|balsa).*"} > 0)[4h:1m], 4 * 60 * 60) > (etcd_server_quota_backend_bytes{job=~".*(etcd|balsa).*"} > 0)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The store will reach its quota within four hours."
          description: "{{ $labels.instance }} grows fast: compact, or find who writes so much."
      - alert: BalsaHeapShareNearlyFull
        expr: |-
          100 * balsa_heap_used_bytes{job=~".*(etcd|balsa).*"} / balsa_heap_share_bytes{job=~".*(etcd|balsa).*"} > 70
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Keys, leases and watchers will soon fill their share of the Java heap."
          description: "{{ $labels.instance }} uses {{ $value }}% of its share; at 87.5% writes are refused. Compact, or raise -Xmx."
      - alert: BalsaAlarmRaised
        expr: |-
          etcd_debugging_server_alarms{job=~".*(etcd|balsa).*"} == 1
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "An alarm is raised."
          description: "{{ $labels.alarm_type }} of member {{ $labels.server_id }}, seen by {{ $labels.instance }}."
      - alert: BalsaWriteStopped
        expr: |-
          balsa_rocksdb_is_write_stopped{job=~".*(etcd|balsa).*"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The storage engine takes no writes."
          description: "RocksDB of {{ $labels.instance }} has stopped writes: its compaction cannot keep up, or the disk is full."
      # The member exits when RocksDB refuses its next write, and the alert has to outlast that.
      - alert: BalsaBackgroundErrors
        expr: |-
          max_over_time(balsa_rocksdb_background_errors{job=~".*(etcd|balsa).*"}[15m]) > 0
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: "The storage engine met errors."
          description: "RocksDB of {{ $labels.instance }} met {{ $value }} error(s) in the background."
      - alert: BalsaCompactionDebt
        expr: |-
          balsa_rocksdb_estimate_pending_compaction_bytes{job=~".*(etcd|balsa).*"} > 1073741824
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "The storage engine is behind with its compaction."
          description: "RocksDB of {{ $labels.instance }} has {{ $value }} bytes to compact."
      # The cycles of ZGC and Shenandoah do not pause the member.
      - alert: BalsaGarbageCollectionPauses
        expr: |-
          sum without (gc) (rate(jvm_gc_collection_seconds_sum{job=~".*(etcd|balsa).*", gc!~".* Cycles"}[5m])) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The garbage collector takes a tenth of the time."
          description: "{{ $labels.instance }} spends {{ $value }} of each second in the collector: give it a larger heap."
      - alert: BalsaHeapNearlyFull
        expr: |-
          jvm_memory_bytes_used{job=~".*(etcd|balsa).*", area="heap"} / (jvm_memory_bytes_max{job=~".*(etcd|balsa).*", area="heap"} > 0) > 0.9
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The heap is nearly full."
          description: "{{ $value }} of the heap of {{ $labels.instance }} is in use."
      - alert: BalsaFileDescriptorsLow
        expr: |-
          os_fd_used{job=~".*(etcd|balsa).*"} / os_fd_limit{job=~".*(etcd|balsa).*"} > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "File descriptors run out."
          description: "{{ $labels.instance }} uses {{ $value }} of the file descriptors it may have."
      - alert: BalsaDeadlockedThreads
        expr: |-
          jvm_threads_deadlocked{job=~".*(etcd|balsa).*"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Threads wait for one another for ever."
          description: "{{ $value }} threads of {{ $labels.instance }} are deadlocked: take a thread dump and restart it."
      - alert: BalsaVerificationOverdue
        expr: |-
          time() - (balsa_disk_verified_timestamp_seconds{job=~".*(etcd|balsa).*"} > 0 or process_start_time_seconds{job=~".*(etcd|balsa).*"}) > 2 * (balsa_disk_verify_interval_seconds{job=~".*(etcd|balsa).*"} > 0)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A member's files are not being verified."
          description: "{{ $labels.instance }} has not completed a verification for two intervals, so damage may go unnoticed: run balsactl verify."
      - alert: BalsaBackupsFailing
        expr: |-
          max without () ({__name__=~"balsa_(backup|archive|archive_delivery)_failing", job=~".*(etcd|balsa).*"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Backups fail."
          description: "{{ $labels.instance }} cannot write, deliver or clean up its backups: its log says why."
      - alert: BalsaBackupOverdue
        expr: |-
          balsa_backup_overdue_seconds{job=~".*(etcd|balsa).*"} > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The newest backup is too old."
          description: "The next backup of {{ $labels.instance }} is {{ $value | humanizeDuration }} late: check its log and the backup store."
      - alert: BalsaArchiveLagging
        expr: |-
          balsa_archive_lag_seconds{job=~".*(etcd|balsa).*"} > 600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Recent writes are in no backup."
          description: "The log archive of {{ $labels.instance }} is {{ $value | humanizeDuration }} behind: check its log and the backup store."
      - alert: BalsaNoFailureTolerated
        expr: |-
          balsa_cluster_failures_tolerated{job=~".*(etcd|balsa).*"} < 1 and on (job, instance) etcd_server_is_leader{job=~".*(etcd|balsa).*"} == 1 and on (job, instance) (balsa_cluster_configured_voters{job=~".*(etcd|balsa).*"} >= 3 or on (job, instance) sum by (job, instance) (balsa_cluster_members{job=~".*(etcd|balsa).*", role="voter"}) >= 3)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Writes stop if another voter fails."
          description: "{{ $labels.job }} has no voter to spare: see balsactl cluster status."
      - alert: BalsaTooFewVoters
        expr: |-
          balsa_cluster_notices{job=~".*(etcd|balsa).*", kind="voters"} > 0 and on (job, instance) etcd_server_is_leader{job=~".*(etcd|balsa).*"} == 1 and on (job, instance) sum by (job, instance) (balsa_cluster_members{job=~".*(etcd|balsa).*", role="voter"}) < 3
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Writes stop if a voter fails, although healthy members could vote."
          description: "{{ $labels.job }} has fewer than three voters: run balsactl cluster set-voters 3, or what balsactl cluster status advises."
      - alert: BalsaMoreVotersPossible
        expr: |-
          balsa_cluster_notices{job=~".*(etcd|balsa).*", kind="voters"} > 0 and on (job, instance) etcd_server_is_leader{job=~".*(etcd|balsa).*"} == 1 and on (job, instance) sum by (job, instance) (balsa_cluster_members{job=~".*(etcd|balsa).*", role="voter"}) >= 3
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "More voters would survive another failure."
          description: "{{ $labels.job }} has healthy members without a vote. Unless they are meant as read replicas or spares, run balsactl cluster set-voters, as balsactl cluster status advises."
      - alert: BalsaMemberUnhealthy
        expr: |-
          max without (instance, pod, health, lost) (balsa_cluster_member_health{job=~".*(etcd|balsa).*", health!~"healthy|unreachable"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A member runs, but does not recover."
          description: "Member {{ $labels.member_name }} of {{ $labels.job }} is unhealthy: balsactl cluster status says why."
      - alert: BalsaNeedsOperator
        expr: |-
          max without (instance, pod) (balsa_cluster_notices{job=~".*(etcd|balsa).*", alarm="true", kind!~"NOSPACE|CORRUPT|full-store"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The cluster has a problem that it cannot repair."
          description: "{{ $labels.job }} shows an alarm of the kind {{ $labels.kind }}: see balsactl cluster status."
      - alert: BalsaCertificateExpiring
        expr: |-
          max without (instance, pod) (balsa_cluster_notices{job=~".*(etcd|balsa).*", alarm="false", kind=~".*-certificate"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A certificate will expire soon."
          description: "Renew the {{ $labels.kind }} of {{ $labels.job }}: balsactl cluster status names the member, the file and the date."
      - alert: BalsaAutopilotWaiting
        expr: |-
          balsa_cluster_autopilot_waiting{job=~".*(etcd|balsa).*"} > balsa_cluster_autopilot_paused{job=~".*(etcd|balsa).*"}
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The cluster cannot repair its membership."
          description: "{{ $labels.job }} waits for a member or an operator: see balsactl cluster status."
      - alert: BalsaAutopilotPaused
        expr: |-
          max without (instance, pod) (balsa_cluster_autopilot_paused{job=~".*(etcd|balsa).*"}) > 0
        for: 4h
        labels:
          severity: warning
        annotations:
          summary: "Automatic membership changes are still paused."
          description: "{{ $labels.job }} replaces no lost voter until you run balsactl cluster resume."
      - alert: BalsaTwoClustersOfOneName
        expr: |-
          balsa_cluster_name_conflict{job=~".*(etcd|balsa).*"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Two clusters have the same name."
          description: "{{ $labels.instance }} finds another cluster at --balsa-join, so clients may see different data: stop one of them."
