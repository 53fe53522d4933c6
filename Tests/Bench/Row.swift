/// One line of the comparison: a result, its text and its target.
struct Row {
    /// The target for a result.
    enum Aim {
        /// At least this many times better than Alertmanager.
        case times(Double)
        /// At most this value.
        case atMost(Double)
        /// At least this value.
        case atLeast(Double)
        /// No target.
        case none
    }

    /// The scenario and the name of its result.
    let scenario: String
    let figure: String
    /// The text in the table.
    let text: String
    let unit: String
    /// Whether a larger value is better.
    var moreIsBetter = false
    /// False where Alertmanager does not do the work at all.
    var hasRatio = true
    let aim: Aim

    /// How many times better AMServer is than Alertmanager.
    func ratio(_ amserver: Double, _ alertmanager: Double) -> Double {
        let (better, worse) = moreIsBetter ? (alertmanager, amserver) : (amserver, alertmanager)
        return worse / max(better, 1e-9)
    }

    var aimText: String {
        switch aim {
        case .times(let factor): "\(factor.short) ×"
        case .atMost(let limit): "≤ \(limit.short) \(unit)"
        case .atLeast(let limit): "≥ \(limit.short) \(unit)"
        case .none: ""
        }
    }

    /// Whether the target is met; nil: there is none, or no comparison.
    func isMet(_ amserver: Double, _ alertmanager: Double?) -> Bool? {
        switch aim {
        case .times(let factor): alertmanager.map { ratio(amserver, $0) >= factor }
        case .atMost(let limit): amserver <= limit
        case .atLeast(let limit): amserver >= limit
        case .none: nil
        }
    }

    /// All lines of the table. Shape: those of one scenario are in order.
    static let all = production + common + history + floors

    private static let common: [Row] = [
        Row(
            scenario: "intake", figure: "new_per_second", text: "100,000 new alerts", unit: "/s",
            moreIsBetter: true, aim: .none),
        Row(scenario: "intake", figure: "new_cpu_s", text: "… processor time", unit: "s", aim: .times(7)),
        Row(
            scenario: "intake", figure: "written_per_alert", text: "… written to disk for each", unit: "B",
            hasRatio: false, aim: .atMost(600)),
        Row(
            scenario: "intake", figure: "new_p99_ms", text: "… response to a batch of 64, p99", unit: "ms",
            aim: .none),
        Row(
            scenario: "intake", figure: "again_per_second", text: "the same alerts again", unit: "/s",
            moreIsBetter: true, aim: .none),
        Row(scenario: "intake", figure: "again_cpu_s", text: "… processor time", unit: "s", aim: .times(10)),
        Row(
            scenario: "intake", figure: "bytes_per_alert", text: "memory for each alert, of 100,000",
            unit: "B", aim: .atMost(500)),
        Row(
            scenario: "intake", figure: "read_all_s", text: "`GET /alerts`, all 100,000", unit: "s",
            aim: .atMost(0.07)),
        Row(scenario: "intake", figure: "read_all_cpu_s", text: "… processor time", unit: "s", aim: .none),
        Row(
            scenario: "intake", figure: "read_groups_s", text: "`GET /alerts/groups`, all", unit: "s",
            aim: .atMost(0.07)),
        Row(
            scenario: "intake", figure: "read_one_ms", text: "`GET /alerts`, one by a label", unit: "ms",
            aim: .times(50)),
        Row(
            scenario: "intake", figure: "read_regex_ms", text: "`GET /alerts`, one by a regular expression",
            unit: "ms",
            aim: .times(20)),
        Row(
            scenario: "intake", figure: "read_group_ms", text: "`GET /alerts/groups`, one group of 50",
            unit: "ms",
            aim: .times(50)),
        Row(
            scenario: "mixed", figure: "post_p99_ms",
            text: "small POSTs while two clients read 30,000 alerts, p99",
            unit: "ms", aim: .atMost(10)),
        Row(scenario: "mixed", figure: "post_p50_ms", text: "… p50", unit: "ms", aim: .none),
        Row(
            scenario: "mixed", figure: "reads", text: "… complete reads meanwhile (10 s)", unit: "",
            moreIsBetter: true, aim: .none),
        Row(
            scenario: "inhibition", figure: "cpu_s",
            text: "25,000 alerts and 20 inhibition rules, processor time",
            unit: "s", aim: .times(10)),
        Row(
            scenario: "inhibition", figure: "read_s", text: "… `GET /alerts`, all", unit: "s", aim: .times(10)
        ),
        Row(
            scenario: "silences", figure: "cpu_s",
            text: "20,000 alerts and 5,000 silences, processor time",
            unit: "s", aim: .atMost(0.6)),
        Row(
            scenario: "silences", figure: "make_p50_ms", text: "… creating one silence, p50", unit: "ms",
            aim: .none),
        Row(
            scenario: "silences", figure: "read_s", text: "… first `GET /alerts`, all", unit: "s", aim: .none),
        Row(
            scenario: "routes", figure: "cpu_s", text: "20,000 alerts through 1,000 routes, processor time",
            unit: "s",
            aim: .times(5)),
        Row(
            scenario: "storm", figure: "cpu_s",
            text: "500 groups of 40 alerts to Slack over TLS at once, processor time", unit: "s", aim: .none),
        Row(scenario: "storm", figure: "last_s", text: "… until the last message", unit: "s", aim: .none),
        Row(scenario: "storm", figure: "peak_mb", text: "… most anonymous memory", unit: "MB", aim: .none),
        Row(
            scenario: "groups", figure: "notifications_per_second", text: "10,000 groups due at once",
            unit: "/s",
            moreIsBetter: true, aim: .atLeast(30_000)),
        Row(scenario: "groups", figure: "cpu_s", text: "… processor time", unit: "s", aim: .atMost(0.5)),
        Row(
            scenario: "prompt", figure: "notified_p50_ms",
            text: "from the POST to the webhook, without `group_wait`, p50",
            unit: "ms", aim: .atMost(1.5)),
        Row(scenario: "prompt", figure: "notified_p99_ms", text: "… p99", unit: "ms", aim: .none),
        Row(
            scenario: "templates", figure: "text_us",
            text: "a text about 50 alerts rendered, processor time", unit: "µs", aim: .times(5)),
        Row(
            scenario: "templates", figure: "title_us", text: "… a title of one line", unit: "µs", aim: .none),
        Row(
            scenario: "loading", figure: "load_ms",
            text: "1,000 routes and 300 receivers loaded, processor time", unit: "ms",
            aim: .atMost(50)),
        Row(
            scenario: "loading", figure: "templates_ms", text: "… checking their templates", unit: "ms",
            aim: .none),
        Row(
            scenario: "loading", figure: "review_ms", text: "… the review of `check-config --explain`",
            unit: "ms", aim: .none),
        Row(
            scenario: "mail", figure: "peak_mib",
            text: "2,000 e-mail receivers at a reload, most resident memory", unit: "MiB", aim: .atMost(54)),
        Row(scenario: "mail", figure: "cpu_ms", text: "… processor time", unit: "ms", aim: .none),
        Row(
            scenario: "million", figure: "per_second", text: "1,000,000 new alerts", unit: "/s",
            moreIsBetter: true,
            aim: .none),
        Row(scenario: "million", figure: "cpu_s", text: "… processor time", unit: "s", aim: .none),
        Row(
            scenario: "million", figure: "last_round_to_first",
            text: "… the tenth 100,000, compared with the first",
            unit: "×", aim: .atMost(1.3)),
        Row(
            scenario: "million", figure: "resident_mb", text: "… resident memory", unit: "MB",
            aim: .none),
        Row(
            scenario: "million", figure: "read_one_ms", text: "… one by a label", unit: "ms", aim: .atMost(20)
        ),
        Row(
            scenario: "pages", figure: "cpu_percent",
            text: "50 pages watch 10,000 alerts, 1 % change a second",
            unit: "% of a core", aim: .atMost(10)),
        Row(
            scenario: "pages", figure: "updates_per_second", text: "… updates of each page", unit: "/s",
            moreIsBetter: true, aim: .none),
        Row(
            scenario: "pages", figure: "post_ratio", text: "… median time of a POST, compared with no pages",
            unit: "×", aim: .atMost(1.05)),
        Row(
            scenario: "start", figure: "start_ms", text: "start until ready", unit: "ms",
            aim: .atMost(25)),
        Row(
            scenario: "start", figure: "idle_anonymous_mb", text: "idle, anonymous memory", unit: "MB",
            aim: .atMost(8)),
        Row(
            scenario: "start", figure: "idle_resident_mb", text: "idle, resident memory", unit: "MB",
            aim: .none),
        Row(scenario: "use", figure: "resident_mb", text: "… in light use", unit: "MB", aim: .none),
        Row(
            scenario: "restart", figure: "start_ms",
            text: "start with 5,000 notified groups and 3,000 silences", unit: "ms", aim: .none),
        Row(
            scenario: "checking", figure: "ms", text: "`amtool check-config` of a small file", unit: "ms",
            aim: .none),
        Row(
            scenario: "silencing", figure: "per_second", text: "silences made one by one", unit: "/s",
            moreIsBetter: true, aim: .none),
        Row(
            scenario: "cluster", figure: "per_second",
            text: "… 2,000 on one of three nodes, until all have all", unit: "/s", moreIsBetter: true,
            aim: .atLeast(1500)),
        Row(
            scenario: "cluster", figure: "cpu_s", text: "… processor time of all three", unit: "s",
            aim: .atMost(1)),
    ]
}
