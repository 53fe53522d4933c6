/// Every metric of the program. Names, types and labels are a stable interface; help texts may change.
/// `make docs` copies each help text into the manual, followed by the doc comment.
enum MetricCatalogue {
    // Alerts and groups.
    /// `state` is `active`, `suppressed` or `unprocessed`.
    static let alerts = gauge("alertmanager_alerts", "Alerts in groups.")
    /// `alertmanager_alerts` includes them.
    static let unconfirmed = gauge(
        "amserver_alerts_unconfirmed",
        "Alerts that have expired, and for whose sender the server still waits.")
    /// By `status` and `version`.
    static let received = counter(
        "alertmanager_alerts_received_total", "Alerts received, including invalid ones.")
    static let invalid = counter("alertmanager_alerts_invalid_total", "Alerts received that were not valid.")
    /// By `code`.
    static let rejectedPosts = counter(
        "amserver_alert_posts_refused_total",
        "POST requests with alerts or beats that were rejected for their credentials or by a rate limit.")
    /// By `webhook`, which is empty for an unknown name, and `reason`.
    static let rejectedBodies = counter(
        "amserver_inbound_refused_total", "Requests rejected by inbound webhooks.")
    /// Has the label `alertname` only if you set `--enable-feature=alert-names-in-metrics`.
    static let limited = counter(
        "alertmanager_alerts_limited_total", "Alerts dropped by the limit per alert name.")
    static let alertLimit = gauge("alertmanager_alerts_per_alert_limit", "The limit per alert name; 0: none.")
    static let subscriberWrites = counter(
        "alertmanager_alerts_subscriber_channel_writes_total", "Alerts passed on, by subscriber.")
    static let groups = gauge("alertmanager_dispatcher_aggregation_groups", "Aggregation groups.")
    static let processing = summary(
        "alertmanager_dispatcher_alert_processing_duration_seconds", "Time to put one alert into its groups.")
    static let groupLimit = counter(
        "alertmanager_dispatcher_aggregation_group_limit_reached_total", "Groups rejected by a limit.")
    static let groupRetries = counter(
        "alertmanager_dispatcher_aggregation_group_creation_retries_total",
        "Attempts to make a group that had to be repeated.")
    static let groupGivenUp = counter(
        "alertmanager_dispatcher_aggregation_group_creation_given_up_total",
        "Alerts lost because a group could not be made.")
    static let inhibitionRules = gauge("alertmanager_inhibition_rules", "Inhibition rules in force.")
    static let receivers = gauge("alertmanager_receivers", "Receivers that some route uses.")
    static let integrations = gauge("alertmanager_integrations", "Integrations of these receivers.")

    // Notifications.
    /// By `integration`.
    static let notifications = counter("alertmanager_notifications_total", "Notifications attempted.")
    /// By `integration`. `reason` is `authError`, `clientError`, `contextCanceled`,
    /// `contextDeadlineExceeded`, `rateLimited`, `serverError` or `other`. PagerDuty also has `configError`,
    /// `fileReadError`, `requestError` and `templateError`.
    static let notificationsFailed = counter(
        "alertmanager_notifications_failed_total", "Notifications that failed.")
    /// By `integration`.
    static let requests = counter(
        "alertmanager_notification_requests_total", "Notification requests, including retries.")
    /// By `integration`.
    static let requestsFailed = counter(
        "alertmanager_notification_requests_failed_total", "Notification requests that failed.")
    /// AMServer only. By `integration`. See [template
    /// errors](delivery.md#template-errors-and-long-messages).
    static let templateFallbacks = counter(
        "alertmanager_notification_template_fallbacks_total",
        "Message fields that were replaced or omitted because their template failed.")
    static let rejectedRecipients = counter(
        "amserver_mail_refused_recipients_total",
        "Recipients rejected by an SMTP server while other recipients got the email.")
    /// By `integration`.
    static let latency = histogram(
        "alertmanager_notification_latency_seconds", "Duration of each request that sends a notification.")
    /// By `receiver` and `integration`, for the first 1,000 combinations.
    static let lastSuccess = gauge(
        "alertmanager_notification_last_success_timestamp_seconds",
        "When an integration of a receiver last sent a notification, in seconds since 1970.")
    /// `reason` is `silence`, `inhibition`, `mute_time_interval` or `active_time_interval`.
    static let suppressed = counter(
        "alertmanager_notifications_suppressed_total", "Alerts left out of notifications.")

    // Silences.
    /// `state` is `active`, `pending` or `expired`.
    static let silences = gauge("alertmanager_silences", "Stored silences.")
    static let silencesState = gauge("alertmanager_silences_state_size", "Silences that are kept.")
    static let expiredSilenceIDs = gauge(
        "amserver_expired_silence_ids",
        "Deleted silences whose ID is kept, so that an old copy from a peer cannot make them active again.")
    static let silencesMatchers = gauge(
        "alertmanager_silences_matcher_index_size", "Silences with compiled matchers.")
    static let silencesVersions = gauge(
        "alertmanager_silences_version_index_size", "Silences in the order of their creation.")
    static let silenceQueries = counter("alertmanager_silences_queries_total", "Queries about silences.")
    static let silenceQueryErrors = counter(
        "alertmanager_silences_query_errors_total", "Queries about silences that failed.")
    static let silenceQueryDuration = histogram(
        "alertmanager_silences_query_duration_seconds", "Duration of queries about silences.")
    static let silencesScanned = counter(
        "alertmanager_silences_query_silences_scanned_total", "Silences examined by queries.")
    static let silencesSkipped = counter(
        "alertmanager_silences_query_silences_skipped_total",
        "Silences that queries skipped by using an index.")
    static let silenceGC = summary(
        "alertmanager_silences_gc_duration_seconds", "Duration of garbage collection.")
    static let silenceGCErrors = counter(
        "alertmanager_silences_gc_errors_total", "Errors during garbage collection.")
    static let silenceSnapshot = summary(
        "alertmanager_silences_snapshot_duration_seconds",
        "Duration of writing the snapshot file.")
    static let silenceSnapshotSize = gauge(
        "alertmanager_silences_snapshot_size_bytes", "Size of the snapshot file when it was last written.")
    static let silenceMaintenance = counter("alertmanager_silences_maintenance_total", "Maintenance runs.")
    static let silenceMaintenanceErrors = counter(
        "alertmanager_silences_maintenance_errors_total", "Maintenance runs that failed.")
    static let silenceCompileErrors = counter(
        "alertmanager_silences_matcher_compile_errors_total",
        "Regular expressions of silences that do not compile.")
    static let silenceGossip = counter(
        "alertmanager_silences_gossip_messages_propagated_total", "Silences of peers that were passed on.")

    // Notification log.
    static let logQueries = counter("alertmanager_nflog_queries_total", "Queries to the notification log.")
    static let logQueryErrors = counter(
        "alertmanager_nflog_query_errors_total", "Queries to the notification log without a result.")
    static let logQueryDuration = histogram(
        "alertmanager_nflog_query_duration_seconds", "Duration of queries to the notification log.")
    static let logGC = summary("alertmanager_nflog_gc_duration_seconds", "Duration of garbage collection.")
    static let logSnapshot = summary(
        "alertmanager_nflog_snapshot_duration_seconds", "Duration of writing the snapshot file."
    )
    static let logSnapshotSize = gauge(
        "alertmanager_nflog_snapshot_size_bytes", "Size of the snapshot file when it was last written.")
    static let logMaintenance = counter("alertmanager_nflog_maintenance_total", "Maintenance runs.")
    static let logMaintenanceErrors = counter(
        "alertmanager_nflog_maintenance_errors_total", "Maintenance runs that failed.")
    static let logGossip = counter(
        "alertmanager_nflog_gossip_messages_propagated_total", "Entries of peers that were passed on.")

    // Configuration and build.
    /// Nodes with equal files have equal values.
    static let configHash = gauge("alertmanager_config_hash", "Hash of the current configuration file.")
    static let reloadSuccessful = gauge(
        "alertmanager_config_last_reload_successful", "Whether the last attempt to load succeeded.")
    static let reloadTime = gauge(
        "alertmanager_config_last_reload_success_timestamp_seconds", "When loading last succeeded.")
    /// See [the list](configuration.md#problems-that-the-server-reports).
    static let configProblems = gauge(
        "amserver_config_problems",
        "Configuration problems that cause lost notifications or acknowledgements.")
    /// `version` is the version of Alertmanager with which the server is compatible.
    static let buildInfo = gauge("alertmanager_build_info", "Always 1; the labels say what was built.")
    static let ownBuildInfo = gauge("amserver_build_info", "Always 1; the version and commit of AMServer.")

    // HTTP.
    static let httpDuration = histogram(
        "alertmanager_http_request_duration_seconds", "Duration of HTTP requests.")
    static let httpSize = histogram("alertmanager_http_response_size_bytes", "Size of HTTP responses.")
    static let httpInFlight = gauge(
        "alertmanager_http_requests_in_flight", "HTTP requests in flight.")
    static let httpLimited = counter(
        "alertmanager_http_concurrency_limit_exceeded_total",
        "HTTP requests rejected because too many were in flight.")
    static let scrapes = counter("promhttp_metric_handler_requests_total", "Scrapes by status.")
    static let scrapesInFlight = gauge(
        "promhttp_metric_handler_requests_in_flight", "Scrapes in flight.")

    // The process.
    static let cpu = counter("process_cpu_seconds_total", "CPU time of the process in seconds.")
    static let startTime = gauge("process_start_time_seconds", "Unix time of the start of the process.")
    static let residentMemory = gauge("process_resident_memory_bytes", "Memory that the process holds.")
    static let virtualMemory = gauge("process_virtual_memory_bytes", "Address space of the process.")
    static let virtualMemoryMax = gauge(
        "process_virtual_memory_max_bytes", "Maximum address space of the process.")
    static let openFiles = gauge("process_open_fds", "Open file descriptors.")
    static let maxFiles = gauge("process_max_fds", "Maximum number of open file descriptors.")
    static let networkIn = counter(
        "process_network_receive_bytes_total", "Bytes received over the network.")
    static let networkOut = counter(
        "process_network_transmit_bytes_total", "Bytes sent over the network.")

    // Metrics that Alertmanager does not have.
    static let journalHealthy = gauge(
        "amserver_journal_healthy", "Whether the journal on disk is writable; 0: changes are not saved.")
    static let commitDuration = histogram(
        "amserver_journal_commit_duration_seconds", "Duration of commits to the journal.")
    static let journalFailures = counter(
        "amserver_journal_failures_total",
        "Writes to the journal that failed: commits, checkpoints and attempts to recover.")
    static let checkpointFailures = counter(
        "amserver_journal_checkpoint_failures_total",
        "Checkpoints of the journal that failed or were blocked.")
    static let damagedFiles = gauge(
        "amserver_journal_damaged_files", "Damaged files that were moved aside since startup.")
    static let unreadFiles = gauge(
        "amserver_snapshot_files_unreadable", "Files of Alertmanager's state that cannot be read.")
    /// See [safe start](failures.md#too-many-alerts).
    static let safeStart = gauge(
        "amserver_safe_start",
        "Whether the server made a safe start in the last 30 minutes, after repeated crashes.")
    /// See [too many alerts](failures.md#too-many-alerts).
    static let totalLimit = gauge("amserver_alerts_limit", "The total alert limit; 0: no limit.")
    static let totalLimitUsed = gauge(
        "amserver_alerts_limit_used",
        "Stored alerts; a large alert counts several times. 0 if there is no total alert limit.")
    static let rejectedAlerts = counter(
        "amserver_alerts_refused_total", "New alerts rejected by the total alert limit.")
    static let logFrames = gauge(
        "amserver_journal_log_frames", "Pages in the journal's write-ahead log, of 4 KiB each.")
    static let droppedLogLines = counter(
        "amserver_log_lines_dropped_total", "Log lines dropped because the output was too slow.")
    static let mailboxDepth = gauge("amserver_mailbox_depth", "Internal events that wait to be processed.")
    static let deliveriesInFlight = gauge("amserver_deliveries_in_flight", "Notifications being sent.")
    /// By `integration`. All nodes count the same notifications.
    static let waiting = gauge(
        "amserver_notifications_waiting", "Notifications that wait for the pause of their integration.")
    /// By `integration`. They do not count as failed notifications.
    static let unanswered = counter(
        "amserver_calls_unanswered_total", "Notifications whose phone call was not answered.")
    /// This metric is not about on-call shifts.
    static let turns = counter("amserver_turns_total", "Batches of internal events that were processed.")
    /// Examples are posted alerts, messages from peers and results of attempts.
    static let inputs = counter("amserver_inputs_total", "Internal events that the server has processed.")
    static let acknowledged = gauge(
        "amserver_alerts_acknowledged", "Firing alerts that are acknowledged and not muted.")
    /// By `integration`. Only on the nodes that fetch button presses.
    static let ackChannelUp = gauge(
        "amserver_ack_channel_up", "Whether this node receives the button presses of an integration.")
    /// By the label `if`, the step's condition: `unacknowledged` or `failed`.
    /// Integrations with `after` count too.
    static let escalations = counter(
        "amserver_escalations_total", "Notifications delivered because an escalation step was due.")
    /// By `receiver` and `member`.
    static let onCall = gauge(
        "amserver_on_call", "Whether a participant of a schedule is on call now.")
    /// By `heartbeat`.
    static let heartbeatMissing = gauge(
        "amserver_heartbeat_missing", "Whether the last beat of a heartbeat is older than its timeout.")
    /// By `heartbeat`.
    static let heartbeatSeen = gauge(
        "amserver_heartbeat_last_seen_timestamp_seconds", "When the last beat was received; 0: never.")
    static let alertsStored = gauge("amserver_alerts_stored", "Alerts in memory, including resolved ones.")
    static let logEntries = gauge("amserver_notification_log_entries", "Entries of the notification log.")

    static func counter(_ name: String, _ help: String) -> MetricFamily {
        MetricFamily(name, .counter, help)
    }
    static func gauge(_ name: String, _ help: String) -> MetricFamily {
        MetricFamily(name, .gauge, help)
    }
    static func histogram(_ name: String, _ help: String) -> MetricFamily {
        MetricFamily(name, .histogram, help)
    }
    static func summary(_ name: String, _ help: String) -> MetricFamily {
        MetricFamily(name, .summary, help)
    }
}
