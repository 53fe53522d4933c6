import AMClient
import AMCore
import AMText

/// When a silence applies.
struct SilencePeriod: Equatable {
    var start: Timestamp
    let end: Timestamp

    init(_ silence: PostableSilence) { (start, end) = (silence.startsAt.moment, silence.endsAt.moment) }

    func state(at now: Timestamp) -> String { now < start ? "Pending" : now < end ? "Active" : "Expired" }

    /// `from Sat 2027-01-09 02:00 to 06:00 PST (4 h)`. A day or zone that both ends share is written once.
    func text(in zone: Zone) -> String {
        func format(_ time: Timestamp, _ layout: String) -> String {
            let period = zone.period(at: time)
            return GoTimeLayout(layout).format(
                time, offsetSeconds: period.offsetSeconds, abbreviation: period.abbreviation)
        }
        func ifDifferent(_ layout: String) -> String {
            format(start, layout) == format(end, layout) ? "" : layout
        }
        let day: String = "Mon 2006-01-02 "
        let from: String = format(start, day + "15:04" + ifDifferent(" MST"))
        let to: String = format(end, ifDifferent(day) + "15:04 MST")
        return "from \(from) to \(to) (\(AckNotice.written(end - start)))"
    }
}
