# Alert rules for jobs whose name begins with "odradek". docs/operate/monitoring.md explains each.
groups:
  - name: odradek
    rules:
      - alert: OdradekNodeDown
        expr: up{job=~"odradek.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape the node.
      - alert: OdradekNoController
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount{job=~"odradek.*"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No controller is active, so failed leaders are not replaced.
      - alert: OdradekMetadataConflict
        expr: odradek_metadata_log_conflicts{job=~"odradek.*"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses nodes that have another metadata log."
      - alert: OdradekOfflinePartitions
        expr: kafka_controller_kafkacontroller_offlinepartitionscount{job=~"odradek.*"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Partitions have no leader, and cannot be read or written.
      - alert: OdradekBelowMinISR
        expr: kafka_server_replicamanager_underminisrpartitioncount{job=~"odradek.*"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Partitions refuse records with acks=all.
      - alert: OdradekUnderReplicated
        expr: kafka_server_replicamanager_underreplicatedpartitions{job=~"odradek.*"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Replicas are outside the ISR.
      - alert: OdradekUncleanElection
        expr: increase(kafka_controller_controllerstats_uncleanleaderelections_total{job=~"odradek.*"}[15m]) > 0
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: A replica that may lack acknowledged records became leader.
      - alert: OdradekOfflineReplicas
        expr: kafka_server_replicamanager_offlinereplicacount{job=~"odradek.*"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The broker cannot use some of its logs.
      - alert: OdradekLogDirOffline
        expr: kafka_log_logmanager_logdirectoryoffline{job=~"odradek.*"} > 0
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: A log directory has failed.
      - alert: OdradekDiskFull
        expr: odradek_log_dir_full{job=~"odradek.*"} > 0
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: The replicas in a log directory take no records.
      - alert: OdradekDiskFillsUp
        expr: predict_linear(odradek_log_dir_free_bytes{job=~"odradek.*"}[1h], 4 * 3600) < 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: At the rate of the last hour the disk is full within four hours.
      - alert: OdradekClockWrong
        expr: abs(odradek_clock_offset_seconds{job=~"odradek.*"}) > 2
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The clock of the machine differs from that of the other nodes.
      - alert: OdradekClockJumped
        expr: increase(odradek_clock_jumps_total{job=~"odradek.*"}[15m]) > 0
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: The clock of the machine has jumped.
      - alert: OdradekTimeNotConfirmed
        expr: odradek_clock_confirmed{job=~"odradek.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Too few nodes agree on the time, so retention may have stopped.
      - alert: OdradekStoreUnusable
        expr: odradek_remote_store_usable{job=~"odradek.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The object store does not answer, or belongs to another cluster.
      - alert: OdradekUploadsFail
        expr: odradek_remote_failing_partitions{job=~"odradek.*"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Partitions cannot upload, delete or restore records.
      - alert: OdradekRemoteReadsFail
        expr: increase(kafka_server_brokertopicmetrics_remotefetcherrors_total{job=~"odradek.*",topic=""}[15m]) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Consumers of old records get errors.
      - alert: OdradekBackupDamaged
        expr: odradek_remote_damaged_ranges{job=~"odradek.*"} > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: Records are missing or damaged in the object store, and no broker has replaced them.
      - alert: OdradekBackupStale
        expr: odradek_remote_backup_lag_seconds{job=~"odradek.*"} > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The object store lacks records, offsets or metadata that are older than 15 minutes.
      - alert: OdradekShardsBusy
        expr: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent{job=~"odradek.*"} < 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The shards work more than 90% of the time.
      - alert: OdradekConsumerLag
        expr: max by (job, consumergroup, topic) (kafka_consumergroup_lag_seconds{job=~"odradek.*"}) > 300
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A group is more than five minutes behind.
      - alert: OdradekDeadLettersFail
        expr: odradek_share_dead_letter_failing_partitions{job=~"odradek.*"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A share group cannot write its dead letters, and will stop.
      - alert: OdradekHangingTransaction
        expr: kafka_server_replicamanager_partitionswithlatetransactionscount{job=~"odradek.*"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: An open transaction blocks read_committed consumers.
      - alert: OdradekCleaningFails
        expr: kafka_log_logcleanermanager_uncleanable_partitions_count{job=~"odradek.*"} > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: A compacted log cannot be cleaned, and grows.
      - alert: OdradekCertificateExpires
        expr: odradek_certificate_expiry_timestamp_seconds{job=~"odradek.*"} - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The certificate of a listener expires within 14 days.
      - alert: OdradekSeriesOmitted
        expr: odradek_metrics_omitted{job=~"odradek.*"} > 0
        for: 30m
        labels: {severity: info}
        annotations:
          summary: Some topics, partitions or groups have no series, so lag may go unnoticed.
