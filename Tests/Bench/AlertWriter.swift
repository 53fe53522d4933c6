/// Writes the alerts of a benchmark. Alert n is the same in each run, except for its times. Names and lengths
/// are typical for clusters that Prometheus monitors: in an API response an alert has about 800 bytes.
struct AlertWriter {
    /// The variety of the labels.
    struct Shape {
        /// The number of different values.
        var alertnames = 100
        var clusters = 20
        var namespaces = 1000
        var teams = 20
    }

    let shape: Shape
    private let startsAt: [UInt8]
    private let endsAt: [UInt8]

    /// The alerts start a minute before `now` and end an hour after it, plus `later`.
    /// `now` is in seconds since 1970, and `later` in seconds.
    init(shape: Shape = Shape(), now: UInt64 = Clock.wall() / 1_000_000_000, later: UInt64 = 0) {
        self.init(shape: shape, startsAt: now - 60, endsAt: now + 3600 + later)
    }

    /// The times are in seconds since 1970.
    init(shape: Shape, startsAt: UInt64, endsAt: UInt64) {
        self.shape = shape
        self.startsAt = Array(Clock.timestamp(startsAt).utf8)
        self.endsAt = Array(Clock.timestamp(endsAt).utf8)
    }

    /// Label values of alert n, for filters and checks.
    static func alertname(_ n: Int) -> String {
        "\(kinds[n % 10])\(objects[n / 10 % 10])"
    }
    func cluster(_ n: Int) -> String { "eu-west-\(n / shape.alertnames % shape.clusters + 10)" }
    func instance(_ n: Int) -> String { "10.\(n >> 16 & 255).\(n >> 8 & 255).\(n & 255):9100" }

    /// Appends alert n as JSON.
    func write(_ n: Int, into out: inout [UInt8]) {
        out.add("{")
        writeLabels(n, into: &out)
        out.add(",")
        writeAnnotations(n, into: &out) { $0.add(Int(Self.mix(UInt64(n)) >> 40 & 1023)) }
        out.add(",\"startsAt\":\"")
        out += startsAt
        out.add("\",\"endsAt\":\"")
        out += endsAt
        out.add(
            "\",\"generatorURL\":\"http://prometheus.example.com:9090/graph?g0.expr=up+%3D%3D+0&g0.tab=1\"}")
    }

    /// Appends alert n with a value in its description, in Prometheus's order and with Go's escapes.
    func writeAsPrometheus(_ n: Int, hundredths: Int, into out: inout [UInt8]) {
        out.add("{")
        writeAnnotations(n, into: &out) { out in
            out.add(hundredths / 100)
            out.add(".")
            out.add(hundredths / 10 % 10)
            out.add(hundredths % 10)
        }
        out.add(",\"endsAt\":\"")
        out += endsAt
        out.add("\",\"startsAt\":\"")
        out += startsAt
        out.add("\",\"generatorURL\":\"http://prometheus.example.com:9090/graph?g0.expr=up+%3D%3D+0")
        out.add("\\u0026g0.tab=1\",")
        writeLabels(n, into: &out)
        out.add("}")
    }

    private func writeLabels(_ n: Int, into out: inout [UInt8]) {
        let mixed = Self.mix(UInt64(n))
        let severity: StaticString = mixed % 10 == 0 ? "critical" : mixed % 10 < 7 ? "warning" : "info"
        let name = n % shape.alertnames
        out.add("\"labels\":{\"alertname\":\"")
        out.add(Self.kinds[name % 10])
        out.add(Self.objects[name / 10 % 10])
        out.add("\",\"cluster\":\"eu-west-")
        out.add(n / shape.alertnames % shape.clusters + 10)
        out.add("\",\"instance\":\"10.")
        out.add(n >> 16 & 255)
        out.add(".")
        out.add(n >> 8 & 255)
        out.add(".")
        out.add(n & 255)
        out.add(":9100\",\"job\":\"")
        out.add(Self.jobs[Int(mixed >> 8 & 7)])
        out.add("\",\"namespace\":\"ns-")
        out.add(1000 + n % shape.namespaces)
        out.add("\",\"pod\":\"")
        out.add(Self.services[Int(mixed >> 16 & 15)])
        out.add("-")
        out.addHex(mixed >> 20, digits: 10)
        out.add("\",\"severity\":\"")
        out.add(severity)
        out.add("\",\"team\":\"team-")
        out.add(10 + n / 7 % shape.teams)
        out.add("\"}")
    }

    private func writeAnnotations(_ n: Int, into out: inout [UInt8], value: (inout [UInt8]) -> Void) {
        let mixed = Self.mix(UInt64(n))
        let name = n % shape.alertnames
        out.add("\"annotations\":{\"description\":\"")
        out.add(Self.services[Int(mixed >> 16 & 15)])
        out.add(" has been over its limit for more than 15 minutes, last value ")
        value(&out)
        out.add(".\",\"runbook_url\":\"https://runbooks.example.com/alerts/")
        out.add(Self.kinds[name % 10])
        out.add(Self.objects[name / 10 % 10])
        out.add("\",\"summary\":\"")
        out.add(Self.objects[name / 10 % 10])
        out.add(" needs attention on 10.")
        out.add(n >> 16 & 255)
        out.add(".")
        out.add(n >> 8 & 255)
        out.add("\"}")
    }

    /// Bits that look random, and are the same in each run.
    static func mix(_ seed: UInt64) -> UInt64 {
        var z = seed &+ 0x9E37_79B9_7F4A_7C15
        z = (z ^ z >> 30) &* 0xBF58_476D_1CE4_E5B9
        z = (z ^ z >> 27) &* 0x94D0_49BB_1331_11EB
        return z ^ z >> 31
    }

    private static let kinds: [StaticString] = [
        "Kube", "Node", "Postgres", "Kafka", "Ingress", "Redis", "Etcd", "Blackbox", "Java", "Backup",
    ]
    private static let objects: [StaticString] = [
        "PodCrashLooping", "FilesystemFull", "LatencyHigh", "ErrorsHigh", "TargetDown", "MemoryHigh",
        "QueueGrowing", "ReplicaLagging", "CertificateEnding", "JobFailed",
    ]
    private static let jobs: [StaticString] = [
        "node-exporter", "kube-state-metrics", "kubelet", "blackbox", "postgres", "kafka", "api", "ingress",
    ]
    private static let services: [StaticString] = [
        "checkout", "payments", "search", "catalogue", "orders", "accounts", "gateway", "mailer",
        "billing", "reports", "sessions", "uploads", "webshop", "stock", "routing", "profiles",
    ]
}
