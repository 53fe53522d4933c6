internal import AMCore
internal import AMText

/// Checks that no alert is forgotten. While a node runs and the receivers work, a firing alert that is
/// neither acknowledged nor muted must reach somebody within `repeat_interval` plus `group_interval`. The
/// integrations' `pause` and the wait for other nodes are added to that.
/// All times are in seconds of the run.
struct ReminderChecks {
    private(set) var faults: [String] = []

    init(_ feature: any Feature, _ site: Site) {
        let (plan, settings) = (site.plan, feature.settings(generation: 0))
        let seconds = plan.switches.contains(.senders) ? feature.secondTimelines : feature.timelines
        let messages = site.world.notifications.flatMap(\.parts)
        let pause = settings.receivers.flatMap(\.integrations).map(\.pause).max() ?? .zero
        for (timeline, second) in zip(feature.timelines, seconds) {
            guard let route = feature.route(of: timeline.labels) else { continue }
            let truth = AlertTruth(timeline, second: second, in: site)
            var free = truth.undisputed.subtracting(
                truth.muted.subtracting(feature.escalatedTimes(of: timeline.labels)))
            free.subtract(truth.disruptedTimes)
            for outage in feature.outages {
                free.remove(
                    contentsOf: outage.span.lowerBound..<outage.span.upperBound + plan.positionWait + 1)
            }
            let reached = messages.filter { truth.alert(in: $0)?.isFree == true }.map(\.second)
            let interval = (route.repeatInterval + max(route.groupInterval, route.groupWait) + pause)
                .inSeconds
            for span in free.ranges {
                let times = [span.lowerBound] + reached.filter(span.contains) + [span.upperBound]
                for (last, next) in zip(times, times.dropFirst()) {
                    let latest =
                        plan.deadline(last + interval + plan.lag + plan.positionWait) + plan.slots(at: last)
                    if latest < next {
                        faults.append(
                            "nobody was paged for \(timeline.labels) from \(last.shown) to \(next.shown)")
                    }
                }
            }
        }
    }
}
