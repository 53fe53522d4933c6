package import AMText

/// The main limits and timeouts of the engine. A limit that belongs to a single type is usually a constant of
/// that type instead.
package struct Limits: Sendable {
    /// The maximum delay before a repeat of a known alert is written to the journal. A crash may lose such a
    /// repeat, so the restored alert may expire too early. If it expired while the node was down, it waits
    /// for its sender before it counts as resolved.
    package var refreshLag: GoDuration = .seconds(2)
    /// The delayed changes to annotations and generator URLs are written before `refreshLag` is over if they
    /// use more than this many bytes of memory.
    package var lateDetails = 128 << 10
    /// The maximum time between turns, so that a standstill (a suspended process) is noticed.
    package var aliveInterval: GoDuration = .seconds(10)
    /// The maximum age of the last `Change.alive`, from which a restarted node computes its downtime.
    package var maxAliveRecordAge: GoDuration = .minutes(1)
    /// The minimum timeout of a flush.
    /// Source: dispatch.go, the minimum of the notify timeout.
    package var minFlushTimeout: GoDuration = .seconds(10)
    /// The initial and the maximum delay between two attempts.
    /// Source: notify.go RetryStage.
    package var firstRetry: GoDuration = .milliseconds(500)
    package var maxRetryDelay: GoDuration = .seconds(60)
    /// The maximum `Retry-After` that is obeyed, unless the service has reported a rate limit.
    package var maxRetryAfter: GoDuration = .seconds(3)
    /// Label ids are reused only when this many are free, because reuse discards all match results cached by
    /// id.
    package var labelsBeforeReuse = 4096
    /// The number of alerts that the timers of one turn may process. The remaining timers run in the next
    /// turn.
    package var timerWork = 4096
    /// The maximum number of attempts in flight for one integration. An attempt with many alerts counts as
    /// several (`Notification.weight`). At the limit, new deliveries wait until half of the attempts have
    /// ended.
    ///
    /// The HTTP client sends 64 concurrent requests to one host. Half of this limit is twice that number, so
    /// the connections stay busy while the next attempts wait for the disk.
    package var attempts = 256
    /// While every integration of a receiver has this many attempts in flight, its groups delay their
    /// flushes.
    package var backlog = 256
    /// A route with fewer attempts than this in flight at an integration may skip the backlog
    /// (`BacklogBypass`). The attempts that have skipped have a limit of their own, which equals `attempts`.
    package var quietRouteAttempts: Int = 8
    /// The maximum time that a flush or a delivery waits because of `attempts` or `backlog`. The time
    /// restarts whenever `backlogProgress` attempts have ended, because the integration is then busy and not
    /// stuck.
    package var backlogWait: GoDuration = .seconds(1)
    package var backlogProgress = 1024
    /// The maximum number of alerts in a batch or a flush that get their own tracing spans.
    package var tracedAlerts = 128
    /// Alerts are dropped, or moved to other groups after a reload, in slices of at least this size, with
    /// pauses in which other input is handled.
    package var slice = 4096
    package var slicePause: GoDuration = .milliseconds(20)
    /// The maximum number of inputs that wait for the engine loop. Further ones are rejected with status 503.
    package var waitingInputs = 20_000
    /// How often the configured names of peers are resolved.
    /// Source: cluster.go DefaultRefreshInterval.
    package var peerRefresh: GoDuration = .seconds(15)
    /// How often peers that failed long ago are forgotten.
    /// Source: cluster.go Join.
    package var failedPeerSweep: GoDuration = .minutes(5)
    /// The maximum number of failed peers that are retried. Alertmanager has no such limit.
    package var failedPeers = 1024
    /// Messages of more than this many bytes are sent on streams instead of in packets.
    /// Source: cluster/delegate.go, cluster.go OversizedMessage: half of a packet.
    package var gossipMessage = 700
    /// When this many messages are already queued for gossip packets, further updates of this node are sent
    /// on streams. Packets carry about thirty records per second, so the log entries of a thousand groups
    /// would reach the peers too late. Alertmanager has no such limit.
    package var gossipBacklog = 4
    /// The maximum size of the records in one stream message, in bytes.
    package var streamBatch = 512 << 10
    /// The minimum time between two stream messages to a node. Each costs that node a connection and a
    /// commit.
    package var streamPause: GoDuration = .milliseconds(25)
    /// If a node has not received a stream message after `relayAfter`, it is also sent through `relays` other
    /// nodes.
    package var relayAfter: GoDuration = .seconds(1)
    package var relays = 2
    /// The maximum number of messages that a node relays concurrently.
    package var relayStreams = 16
    /// In a cluster, wall clock time is divided into slots of this length, which belong to the nodes in the
    /// order of their positions. A node retries a failed notification at the beginning of one of its own
    /// slots. So when a receiver that failed for all nodes is back, the log entry of the first success
    /// reaches the others before their slots begin.
    /// Must be a whole number of seconds.
    package var retrySlot: GoDuration = .seconds(3)
    /// Retries begin only within this time from the beginning of a `retrySlot`.
    package var retryWindow: GoDuration = .seconds(1)
    /// If a turn is late by more than this, the process was suspended (a standstill) and not only busy.
    package var standstill: GoDuration = .seconds(2)
    /// After a standstill, a node asks its peers for their state for at most `catchUp` before it notifies
    /// again. After they have responded, it waits for another `catchUpSettleTime`.
    package var catchUp: GoDuration = .seconds(5)
    package var catchUpSettleTime: GoDuration = .seconds(1)
    /// How many times in a row catching up may restart because of another standstill.
    package var catchUpRounds = 8
    /// How many failed peers are asked for their state while catching up, in addition to the live ones.
    package var catchUpFailedPeers = 32
    /// A node that its peers have declared dead catches up by asking them for their state. It does not do so
    /// again within this time after it has caught up.
    package var catchUpSpacing: GoDuration = .seconds(30)
    /// Every sender is expected to repeat its firing alerts within this time. Prometheus repeats an alert at
    /// the first rule evaluation that is more than a minute after the last post. It evaluates rules once a
    /// minute by default, so it repeats alerts every two minutes.
    package var resendWindow: GoDuration = .seconds(135)
    /// Some silences end automatically when their alerts have stopped firing. Such a silence must not end
    /// while the node may still lack some of these alerts, for example after startup. Until then, it is
    /// checked again at this interval.
    package var senderCheckInterval: GoDuration = .seconds(5)
    /// The maximum time that an unconfirmed alert waits for its sender to post it again. An unconfirmed alert
    /// that nobody was notified of also pages only within this time after its last update.
    package var maxUnconfirmedTime: GoDuration = .hours(1)
    /// How long a resolved alert is kept after it was last posted as resolved. If it were removed before the
    /// sender's next repeat, that repeat would look like a new alert. The value is enough for rules that are
    /// evaluated every five minutes.
    package var resolvedResendWait: GoDuration = .minutes(6)
    /// A shorter standstill does not count as a gap: Prometheus waits this long for a response, and its
    /// requests stay in the socket buffer.
    package var minGap: GoDuration = .seconds(10)
    /// How long timers wait after a standstill shorter than `minGap`, so that the buffered requests are read
    /// first.
    package var readingPause: GoDuration = .milliseconds(500)
    /// The maximum number of gaps that are remembered.
    package var gaps = 64
    /// How many ids of expired silences a node of a cluster keeps after their retention, and for how long.
    package var expiredSilenceIDs = 10_000
    package var expiredSilenceIDLife: GoDuration = .hours(30 * 24)
    /// If a notification could not be sent within this time after the decision, the decision is made again,
    /// because other nodes may have sent it meanwhile.
    package var sendDeadline: GoDuration = .seconds(5)
    /// If two nodes sent the same notification within this time, neither knew of the other. Each node then
    /// delays the group's timer by this time multiplied by its position, so that their next flushes are
    /// further apart.
    package var crossing: GoDuration = .seconds(3)
    /// How far the timestamps of another node may be in the future before a warning is shown.
    package var clockSkew: GoDuration = .seconds(10)
    /// How long a warning about the cluster is shown after its cause was last seen.
    package var warningKept: GoDuration = .minutes(5)
    /// When an alert ends, its acknowledgements and escalations are checked after this delay. Alerts that end
    /// at about the same time then share one check. Other work that is batched or briefly postponed uses the
    /// same delay.
    package var reviewDelay: GoDuration = .seconds(1)
    /// Anything that waits for a wall clock time is checked at least this often, because that clock may jump.
    package var maxReviewInterval: GoDuration = .minutes(1)
    /// How often the inhibited alerts of routes with `notify_when_unmuted` are checked for the end of their
    /// inhibition.
    package var inhibitionReview: GoDuration = .seconds(5)
    /// An attempt that has not ended after this time counts as failed for the escalation steps with `if:
    /// failed`. The attempt is not cancelled.
    package var responseTimeout: GoDuration = .seconds(20)
    /// In a cluster, a user's request to escalate several groups or acknowledged alerts reaches the peers in
    /// several messages. Its steps are delayed by this time, so that all messages can arrive. The node that
    /// notifies then makes one phone call instead of several.
    package var advanceDelay: GoDuration = .seconds(2)
    /// The minimum time from the response to a withheld resolution that closes an incident, to the page that follows.
    package var pauseAfterClosing: GoDuration = .seconds(2)
    /// A withheld resolution is sent this long before a new alert's `group_wait` ends, so that a slow service does
    /// not delay the page. An earlier one would take more alerts for news that an inhibition is about to mute.
    package var withheldLead: GoDuration = .seconds(10)
    /// The minimum time between two acknowledgement notices to one integration about one group.
    package var noticePause: GoDuration = .seconds(10)
    /// `notify_silenced` reports a silence only within this time after the silence began.
    package var silenceNotice: GoDuration = .hours(1)
    /// The reminder of an upcoming shift may be retried for days, until the shift begins. After this many
    /// failed attempts, the delay between retries is therefore raised to `handoverNotice`.
    package var quickReminderAttempts = 10
    /// The notice of a handover is sent, or retried, only within this time after the handover.
    package var handoverNotice: GoDuration = .hours(1)
    /// The maximum number of undelivered notices of changed shifts. Above it, the oldest are dropped.
    package var changeNotices = 1_000
    /// The timeout of one attempt to send a handover notice, unless its `minAttemptTime` is longer.
    package var handoverAttempt: GoDuration = .minutes(1)
    /// The retry delay after a service has rejected a handover notice. A group would try again at its next
    /// flush, but a notice has no flushes.
    package var rejectedHandoverRetry: GoDuration = .minutes(5)
    /// Peers reject an expired silence or log entry. But they need an expired silence that they still treat
    /// as active, and an expired log entry with open alerts if its group has on-call or an acknowledgement.
    /// These are sent with an expiry this far in the future. That gives a joining node time to receive the
    /// entry's alerts.
    package var owedEntryLife: GoDuration = .minutes(15)
    /// The head start of an urgent notification in a queue: it overtakes those that were queued up to this
    /// much earlier. New firing alerts give one head start, and an escalation step gives another. Each level
    /// of the integration's `priority` setting gives three.
    package var queuePrecedence: GoDuration = .minutes(15)
    /// The maximum backoff of a queue after a failed attempt, unless the service asks for more.
    package var maxQueueRetryDelay: GoDuration = .seconds(15)
    /// How long a queue waits after its service reports a rate limit without a retry time.
    package var rateLimitWait: GoDuration = .seconds(30)
    /// A service may accept no messages, and only reject them or report rate limits. A notification that has
    /// waited this long for such a service counts as failed.
    package var rejectionTimeout: GoDuration = .minutes(2)
    /// The maximum number of groups that one phone call or SMS covers.
    package var bundle = 200
    package var heartbeats = HeartbeatLimits()
    package var overload = OverloadLimits()
    package var inbound = InboundAlertLimits()
    /// Limits of sharing alerts between AMServer nodes.
    package var sharing = SharingLimits()

    package init() {}
}
