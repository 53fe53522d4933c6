# Alerting rules for AMServer. A cluster is all targets with the same labels `namespace` and `job`.
# Rules on `up` and `process_*` expect "alertmanager" in the name of the job, which may also scrape sidecars.
groups:
  # These alerts have the names that Alertmanager's runbooks use. Leave this group out if you have such rules already.
  - name: alertmanager
    rules:
      - alert: AlertmanagerFailedReload
        expr: max_over_time(alertmanager_config_last_reload_successful[5m]) == 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: The configuration file is not in force
          description: >-
            {{ $labels.instance }} runs with its previous configuration and would not start again. Its log
            has the reason.

      - alert: AlertmanagerConfigInconsistent
        expr: |
          max by (namespace, job) (alertmanager_config_hash) != min by (namespace, job) (alertmanager_config_hash)
        for: 20m
        labels: {severity: critical}
        annotations:
          summary: Nodes have different configurations
          description: >-
            The nodes of {{ $labels.job }} may route the same alert differently. Give them the same file
            and reload them.

      - alert: AlertmanagerFailedToSendAlerts
        expr: |
          sum by (namespace, job, instance, integration) (rate(alertmanager_notifications_failed_total[15m]))
          / sum by (namespace, job, instance, integration) (rate(alertmanager_notifications_total[15m])) > 0.01
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Notifications fail
          description: >-
            {{ $value | humanizePercentage }} of the notifications by {{ $labels.integration }} fail on {{
            $labels.instance }}. Its log has the reason.

      - alert: AlertmanagerClusterFailedToSendAlerts
        expr: |
          min by (namespace, job, integration) (
            sum by (namespace, job, instance, integration) (rate(alertmanager_notifications_failed_total[15m]))
            / sum by (namespace, job, instance, integration) (rate(alertmanager_notifications_total[15m]))
          ) > 0.01
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Notifications fail on every node that sends them
          description: >-
            No node of {{ $labels.job }} delivers reliably by {{ $labels.integration }}. Try the receiver
            with amserver test-receiver.

      - alert: AlertmanagerMembersInconsistent
        expr: |
          alertmanager_cluster_members
          < on (namespace, job) group_left count by (namespace, job) (alertmanager_cluster_members)
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: A node does not see all others
          description: >-
            {{ $labels.instance }} counts {{ $value }} nodes, so notifications may repeat and silences may
            be missing. Check the cluster port for TCP and UDP.

      # The second metric also counts replaced nodes. It is for Alertmanager.
      - alert: AlertmanagerClusterFailedPeers
        expr: (amserver_cluster_lost_peers or alertmanager_cluster_failed_peers) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A peer cannot be reached
          description: >-
            {{ $labels.instance }} has lost {{ $value }} of its peers. Its status page lists them.

      # This rule and the next must not count sidecars. If a job has containers named "alertmanager", those are the
      # nodes. Otherwise a sidecar is a target that has responded without alertmanager_build_info while others had it.
      - alert: AlertmanagerClusterDown
        expr: |
          (
            avg by (namespace, job) (
              avg_over_time(up{job=~".*alertmanager.*", container="alertmanager"}[5m]) < bool 0.5
            )
            or avg by (namespace, job) (
              avg_over_time(up{job=~".*alertmanager.*"}[5m]) < bool 0.5
              unless (
                max_over_time(up{job=~".*alertmanager.*"}[1d]) == 1
                and on (namespace, job) last_over_time(alertmanager_build_info[1d])
                unless on (namespace, job, instance) last_over_time(alertmanager_build_info[1d])
              )
            )
          ) >= 0.5
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: At least half of the nodes are down
          description: >-
            {{ $value | humanizePercentage }} of the nodes of {{ $labels.job }} do not answer Prometheus.

      - alert: AlertmanagerClusterCrashlooping
        expr: |
          (
            avg by (namespace, job) (
              changes(process_start_time_seconds{job=~".*alertmanager.*", container="alertmanager"}[10m]) > bool 4
            )
            or avg by (namespace, job) (
              changes(process_start_time_seconds{job=~".*alertmanager.*"}[10m]) > bool 4
              unless (
                last_over_time(process_start_time_seconds{job=~".*alertmanager.*"}[10m])
                and on (namespace, job) last_over_time(alertmanager_build_info[10m])
                unless on (namespace, job, instance) last_over_time(alertmanager_build_info[10m])
              )
            )
          ) >= 0.5
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: At least half of the nodes keep restarting
          description: >-
            Nodes of {{ $labels.job }} started five times or more in ten minutes. Read the last line of
            their log, and check their memory limit.

  - name: amserver
    rules:
      # To its peers, a stopped node looks like a scale-down. Sidecars are left out as in AlertmanagerClusterDown.
      - alert: AMServerNodeDown
        expr: |
          (
            up{job=~".*alertmanager.*", container="alertmanager"}
            or on (namespace, job) (
              up{job=~".*alertmanager.*"}
              unless (
                max_over_time(up{job=~".*alertmanager.*"}[1d]) == 1
                and on (namespace, job) last_over_time(alertmanager_build_info[1d])
                unless on (namespace, job, instance) last_over_time(alertmanager_build_info[1d])
              )
            )
          ) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A node is down
          description: >-
            {{ $labels.instance }} does not answer Prometheus. Start it, or remove it from the targets.

      # All requests of a node fail, while a peer that is still scraped has requests and no failure. The end of a
      # short outage looks the same until it leaves the window, so `for` must be longer than the window.
      - alert: AMServerNodeCannotSend
        expr: |
          (sum without (receiver_name) (increase(alertmanager_notification_requests_failed_total[15m])) > 0)
          >= sum without (receiver_name) (increase(alertmanager_notification_requests_total[15m]))
          and on (namespace, job, integration) (
            increase(alertmanager_notification_requests_total[15m]) > 0
            and alertmanager_notification_requests_total
            unless ignoring (receiver_name) increase(alertmanager_notification_requests_failed_total[15m]) > 0
          )
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: A node cannot reach receivers that its peers reach
          description: >-
            All requests of {{ $labels.instance }} by {{ $labels.integration }} fail, so notifications wait for
            another node. Its log has the reason; check its network, proxy and secrets.

      - alert: AMServerJournalUnwritable
        expr: amserver_journal_healthy == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: State cannot be written to disk
          description: >-
            {{ $labels.instance }} refuses new silences and notifies from memory. Its disk is full, broken or
            hangs; a restart before the repair loses the newest state.

      - alert: AMServerJournalWritesFail
        expr: increase(amserver_journal_failures_total[15m]) > 0 and amserver_journal_healthy == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Writes to the disk have failed
          description: >-
            {{ $labels.instance }} has written its state anew after a failure. Its log names the cause.

      - alert: AMServerJournalSlow
        expr: histogram_quantile(0.99, rate(amserver_journal_commit_duration_seconds_bucket[5m])) > 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The disk is slow
          description: >-
            Responses and notifications of {{ $labels.instance }} wait up to {{ $value | humanizeDuration }}
            for the disk.

      - alert: AMServerStateDamaged
        expr: amserver_journal_damaged_files > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A damaged file was set aside
          description: >-
            Check the disk and the silences of {{ $labels.instance }}. A restart ends this alert.

      - alert: AMServerStateUnreadable
        expr: amserver_snapshot_files_unreadable > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A file of state cannot be read
          description: >-
            {{ $labels.instance }} may lack silences or repeat notifications. Its status page names the file.

      - alert: AMServerHistoryUnwritable
        expr: amserver_history_healthy == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The history cannot be written
          description: >-
            {{ $labels.instance }} notifies as usual, but its history will have a gap. Check its disk.

      - alert: AMServerHistoryDamaged
        expr: amserver_history_damaged_total > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The history is damaged
          description: >-
            {{ $labels.instance }} may have lost records; its log says how many blocks. Check its disk. A
            restart ends this alert.

      - alert: AMServerHistoryDropping
        expr: increase(amserver_history_dropped_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: Records of the history are lost
          description: >-
            {{ $labels.instance }} cannot write its records, or not fast enough. Its log has the reason.

      # Records of failed attempts are excluded, because an outage is expected to evict them early.
      - alert: AMServerHistoryFull
        expr: |
          (
            time() - amserver_history_oldest_record_timestamp_seconds{share!="failures"}
            < ignoring (share) group_left amserver_history_retention_seconds / 4
          )
          and increase(amserver_history_evicted_bytes_total[1d]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The history reaches back less than a quarter of its retention
          description: >-
            {{ $labels.instance }} keeps its records ({{ $labels.share }}) for only {{ $value |
            humanizeDuration }}. Raise --history.max-bytes, or free its disk.

      # A series appears with its first loss, which `increase` does not see.
      - alert: AMServerEventsDropped
        expr: |
          sum without (event_type) (
            increase(alertmanager_events_dropped_total[15m]) > 0
            or (alertmanager_events_dropped_total > 0 unless alertmanager_events_dropped_total offset 15m)
          )
          and up offset 15m
        labels: {severity: warning}
        annotations:
          summary: The event recorder drops events
          description: >-
            Events of {{ $labels.instance }} come faster than an output takes them. Its log names the output.

      - alert: AMServerEventOutputFailing
        expr: |
          sum without (event_type, result, error_type) (
            rate(alertmanager_events_recorded_total{result="error"}[15m])
            or rate(alertmanager_event_output_drops_total[15m])
            or rate(alertmanager_event_kafka_produce_errors_total[15m])
          ) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: An output of the event recorder fails
          description: >-
            {{ $labels.output }} loses events of {{ $labels.instance }}. Its log has the reason.

      - alert: AMServerOverloaded
        expr: amserver_mailbox_depth > 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Requests arrive faster than they are processed
          description: >-
            {{ $value }} inputs wait on {{ $labels.instance }}. Check its CPU limit and its clients.

      - alert: AMServerClusterWarnings
        expr: amserver_cluster_warnings > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The cluster has a problem
          description: >-
            The status page of {{ $labels.instance }} describes it.

      - alert: AMServerButtonsBroken
        expr: amserver_ack_channel_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Buttons do not acknowledge
          description: >-
            Presses in {{ $labels.integration }} do not reach {{ $labels.instance }}. Its status page says why.

      - alert: AMServerInvalidAlerts
        expr: rate(alertmanager_alerts_invalid_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A client sends invalid alerts
          description: >-
            {{ $labels.instance }} refuses them. Its response to the client has the reason.

      - alert: AMServerAlertsDropped
        expr: rate(alertmanager_alerts_limited_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Alerts are dropped
          description: >-
            An alertname has reached --alerts.per-alertname-limit on {{ $labels.instance }}.

      - alert: AMServerAlertLimitNear
        expr: amserver_alerts_limit_used / (amserver_alerts_limit > 0) > 0.8
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The limit on all alerts is nearly reached
          description: >-
            {{ $labels.instance }} uses {{ $value | humanizePercentage }} of it. Raise its memory limit or
            --alerts.total-limit.

      - alert: AMServerAlertsRefused
        expr: increase(amserver_alerts_refused_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: New alerts are refused
          description: >-
            {{ $labels.instance }} has reached the limit on all alerts. Its status page lists the names.

      - alert: AMServerSafeStart
        expr: amserver_safe_start == 1
        labels: {severity: critical}
        annotations:
          summary: The server has started without most of its alerts
          description: >-
            Several starts of {{ $labels.instance }} did not last. Check its memory limit, and look for a
            storm of alerts.

      - alert: AMServerLogLinesDropped
        expr: rate(amserver_log_lines_dropped_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Log lines are lost
          description: >-
            Standard error of {{ $labels.instance }} is not read fast enough.

      - alert: AMServerOpenFilesExhausted
        expr: |
          process_open_fds{job=~".*alertmanager.*"} > 0.9 * process_max_fds
          and on (namespace, job, instance) amserver_journal_healthy
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The limit on open files is nearly reached
          description: >-
            {{ $labels.instance }} has {{ $value }} open files. Raise its limit.

      - alert: AMServerSenderRefused
        expr: sum without (code) (rate(amserver_alert_posts_refused_total[5m])) > 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: A sender's alerts are refused
          description: >-
            {{ $labels.instance }} does not let posts of alerts or beats in, so they notify nobody. Its status
            page names the sender and the reason.

      - alert: AMServerInboundBodyRefused
        expr: increase(amserver_inbound_refused_total{reason!="signature"}[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: An inbound webhook has lost an alert
          description: >-
            {{ $labels.instance }} has refused a post to the inbound webhook {{ or $labels.webhook "of an unknown name" }}.
            Its log has the cause and the body.

      # Only a warning, because anybody who reaches /inbound/ can cause it.
      - alert: AMServerInboundSignatureWrong
        expr: increase(amserver_inbound_refused_total{reason="signature"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: A post to an inbound webhook has a wrong signature
          description: >-
            {{ $labels.instance }} has refused it. If a key was removed from --web.ack-key-file, give the
            sender the URL that amtool inbound url prints.

      - alert: AMServerConfigProblem
        expr: amserver_config_problems > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The configuration loses notifications
          description: >-
            {{ $labels.instance }} runs with {{ $value }} mistakes in its configuration. Its status page
            lists them.
