internal import AMCore
internal import AMText

/// A bug that a world has on purpose, to test that the checks find it.
package enum InjectedBug: Sendable, CaseIterable {
    /// The disk does not write new alerts and silences, although commits succeed.
    case forgetsRows
    /// Every notification reaches its receiver twice.
    case doublesNotifications
    /// Notifications also carry alerts that a silence covers.
    case sendsSilenced
    /// Notifications also carry alerts that a firing alert inhibits.
    case sendsInhibited
    /// Notifications are lost, but their nodes get a success.
    case losesNotifications
    /// The same, but only for notifications with nothing but resolved alerts.
    case losesEnds
    /// The first notification of each process is lost, or arrives twice.
    case losesFirstNotification, doublesFirstNotification
    /// Firing alerts are sent as resolved.
    case sendsWrongState
    /// Resolved alerts are sent as a page.
    case sendsEndsAsFiring
    /// The first node of a cluster sends no updates to the others.
    case neverGossips
    /// The second node of a cluster does not write updates from the others.
    case forgetsMerges
    /// No node waits for the nodes ahead of it before it notifies.
    case ignoresPosition
    /// Another cluster has the same `--cluster.label`, so the two clusters merge.
    case sharesLabel
    /// A node that was paused does not ask the others for updates.
    case neverCatchesUp
    /// A node that has caught up once does not do so again when it is declared dead.
    case catchesUpOnce
    /// A catch-up ends when it should ask for the second time.
    case givesUpCatchUp
    /// No node tells its peers that an alert's annotations have changed.
    case neverOffers

    /// Whether the bug needs several nodes.
    package var needsCluster: Bool {
        switch self {
        case .neverGossips, .forgetsMerges, .ignoresPosition, .sharesLabel, .neverCatchesUp, .catchesUpOnce,
            .givesUpCatchUp, .neverOffers:
            true
        default: false
        }
    }
}

extension World {
    /// Changes a notification according to the injected bug.
    func withBug(_ notification: Notification, _ view: AlertmanagerView) -> Notification {
        guard let injectedBug else { return notification }
        var broken = notification
        switch injectedBug {
        case .sendsSilenced, .sendsInhibited:
            var reader = StatusReader(view, at: notification.flushedAt)
            for slot in view.alerts.indices {
                guard let alert = view.alerts[slot], !alert.times.isResolved(at: notification.flushedAt)
                else {
                    continue
                }
                let status = reader.status(of: slot)
                let isWanted =
                    injectedBug == .sendsSilenced ? !status.silencedBy.isEmpty : status.inhibitedBy != nil
                guard isWanted else { continue }
                broken.alerts.append(
                    NotifiedAlert(
                        fingerprint: alert.fingerprint, labels: view.labels.set(alert.labels),
                        annotations: [:],
                        generatorURL: "", times: alert.times, isResolved: false))
                break
            }
        case .sendsWrongState:
            for i in broken.alerts.indices { broken.alerts[i].isResolved = true }
        case .sendsEndsAsFiring:
            for i in broken.alerts.indices { broken.alerts[i].isResolved = false }
        default: break
        }
        return broken
    }
}
