internal import AMText

/// What a stage decides about a flush, or about one of its deliveries.
enum StageResult {
    /// Continue with the next stage.
    case pass
    /// Run this stage again at this time or, if it is nil, when an event resumes the flush.
    case wait(until: SteadyTime?)
    /// There is nothing left to send. This counts as a success.
    case drop
    /// The delivery waits in a queue, and the flush goes on without it.
    case leaveInQueue
    /// Send this notification.
    case send(Notification)
}

/// A stage that a flush passes as a whole.
struct GroupStage {
    /// Why the stage removes alerts, or nil if it removes none. A stage that removes alerts is skipped when
    /// none is left.
    var suppresses: Counters.Suppression?
    let run: @Sendable (inout Alertmanager, inout Flush) -> StageResult

    /// Whether the stage decides `Group.states`. Silenced and inhibited alerts count as suppressed, but
    /// alerts that a time interval mutes stay active.
    var decidesStates: Bool { suppresses == .inhibition || suppresses == .silence }
}

/// A stage that each delivery of a flush passes separately. It gets the delivery's index in the flush.
struct IntegrationStage {
    let run: @Sendable (inout Alertmanager, inout Flush, Int) -> StageResult
}

/// The notification pipeline, as two lists of stages. A flush passes the first list as a whole, which gives
/// it a delivery for each integration, and each delivery passes the second one. After a failed attempt the
/// second list starts again, so that every attempt reads the current notification log.
enum Pipeline {
    static let perGroup = [
        GroupStage { $0.waitForCluster(&$1) },
        GroupStage(suppresses: .inhibition) { $0.dropInhibited(&$1) },
        GroupStage(suppresses: .activeTimeInterval) { $0.dropOutsideActiveTime(&$1) },
        GroupStage(suppresses: .muteTimeInterval) { $0.dropInMuteTime(&$1) },
        GroupStage(suppresses: .silence) { $0.dropSilenced(&$1) },
        GroupStage { $1.markOwedPages(&$0.logByAlert, $0.tables) },
        GroupStage { $0.amendLog(before: &$1) },
        GroupStage { $0.planOnCall(&$1) },
        GroupStage { $0.beginDeliveries(&$1) },
    ]

    static let perIntegration = [
        IntegrationStage { $0.waitForPosition(&$1, $2) },
        IntegrationStage { $0.deduplicate(&$1, $2) },
        IntegrationStage { $1.dropIfLeftToOtherRoute($2, $0.tables, at: $0.now) },
        IntegrationStage { $0.pauseAfterWithheld(&$1, $2) },
        IntegrationStage {
            $1.pauseBetweenNotices(
                $2, pause: $0.options.limits.noticePause, positionWait: $0.positionWait, $0.tables, at: $0.now
            )
        },
        IntegrationStage {
            $1.waitForPositionOfStep($2, positionWait: $0.positionWait, $0.onCall.watches, at: $0.now)
        },
        IntegrationStage { $0.waitInBacklog(&$1, $2) },
        IntegrationStage { $0.waitInQueue(&$1, $2) },
        IntegrationStage { $0.makeNotification(&$1, $2) },
    ]
}
