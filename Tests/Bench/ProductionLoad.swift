/// What a pair of Prometheus servers posts in successive evaluations of their rules: all alerts, each with a
/// new value in its description, and 2 % of them in place of others that then time out.
struct ProductionLoad {
    static let groups = 500
    static let senders = 2
    private static let shape = AlertWriter.Shape(alertnames: 100, clusters: groups / 100)

    /// The time between two evaluations, which is also `group_interval`, in seconds.
    let interval: UInt64
    /// The time until an alert ends unless it is posted again, in seconds.
    private var validity: UInt64 { 2 * interval - 2 }
    /// The number of firing alerts.
    let count: Int
    /// When the first evaluation begins, in seconds since 1970.
    private let start: UInt64
    /// The alerts' slots, in the order of replacement. A new alert inherits the slot of the one that it
    /// replaces.
    private let order: [Int]
    /// For each slot, the evaluation that replaces its alert.
    private let replacedIn: [Int]

    /// - Parameter scale: The share of the 20,000 alerts, in percent.
    init(scale: Int, interval: UInt64 = 20, start: UInt64 = Clock.wall() / 1_000_000_000) {
        count = max(20_000 * scale / 100 / Self.groups, 1) * Self.groups
        self.interval = interval
        self.start = start
        order = (0..<count).sorted { AlertWriter.mix(UInt64($0)) < AlertWriter.mix(UInt64($1)) }
        var replacedIn = order
        for (position, slot) in order.enumerated() { replacedIn[slot] = position / (count / 50) }
        self.replacedIn = replacedIn
    }

    var groupSize: Int { count / Self.groups }

    static func group(of alert: Int) -> Int { alert % groups }

    /// The values of the group's labels, as a title lists them.
    static func name(ofGroup group: Int) -> String {
        "\(AlertWriter.alertname(group % shape.alertnames)) \(AlertWriter(shape: shape).cluster(group))"
    }

    /// The alerts that are no longer posted from this evaluation on. It works for up to 50 evaluations.
    func replaced(in evaluation: Int) -> ArraySlice<Int> {
        order[evaluation * count / 50..<(evaluation + 1) * count / 50]
    }

    private func alert(at slot: Int, in evaluation: Int) -> Int {
        replacedIn[slot] <= evaluation ? slot + count : slot
    }

    /// The value in the description, different for each evaluation and sender, in hundredths.
    private static func value(of alert: Int, in evaluation: Int, from sender: Int) -> Int {
        (Int(AlertWriter.mix(UInt64(alert)) >> 40) + (evaluation * senders + sender) * 7919) % 99_991
    }

    /// Whether a sender posts this alert with this value in an evaluation.
    func posts(_ alert: Int, withValue value: Int, in evaluation: Int) -> Bool {
        self.alert(at: alert % count, in: evaluation) == alert
            && (0..<Self.senders).contains { Self.value(of: alert, in: evaluation, from: $0) == value }
    }

    /// The requests of a sender: the alerts of one rule after another, in an order that changes.
    func requests(in evaluation: Int, from sender: Int) -> [[UInt8]] {
        let rules = Self.shape.alertnames
        let seed = UInt64(evaluation * Self.senders + sender) << 32
        let alerts = (0..<rules).flatMap { rule in
            stride(from: rule, to: count, by: rules).map { (AlertWriter.mix(seed + UInt64($0)), $0) }
                .sorted { $0.0 < $1.0 }.map { alert(at: $0.1, in: evaluation) }
        }
        return requests(alerts, in: evaluation, from: sender, endsAt: time(of: evaluation) + validity)
    }

    /// The requests with the alerts that the first evaluation replaces, as the one before it had left them.
    var leftovers: [[UInt8]] {
        requests(Array(replaced(in: 0)), in: 0, from: 0, endsAt: start + validity - interval)
    }

    private func time(of evaluation: Int) -> UInt64 { start + UInt64(evaluation) * interval }

    private func requests(_ alerts: [Int], in evaluation: Int, from sender: Int, endsAt: UInt64) -> [[UInt8]]
    {
        let writers = (0...evaluation).map {
            AlertWriter(shape: Self.shape, startsAt: time(of: $0), endsAt: endsAt)
        }
        return Request.posts(of: alerts.indices, batch: 64) { position, body in
            let alert = alerts[position]
            writers[alert < count ? 0 : replacedIn[alert - count]].writeAsPrometheus(
                alert, hundredths: Self.value(of: alert, in: evaluation, from: sender), into: &body)
        }
    }
}
