import AMBytes
import AMConfig
import AMCore
import AMNotify
import AMText
import Glibc

/// Rendering messages, without a server: AMServer's code in this process, Alertmanager's by the `amtool` next
/// to its program.
extension Scenario {
    /// Renders a title and a list of 50 alerts, as users write them for Slack.
    static func templates(_ settings: Settings, _ command: String) throws(BenchError) -> Figures {
        var figures = Figures()
        let isAMServer = settings.servers.first?.command == command
        for (name, template) in [("title", "chat.title"), ("text", "chat.text")] {
            let seconds =
                isAMServer ? try ownRendering(template) : try amtoolRendering(template, settings, command)
            figures["\(name)_us"] = seconds * 1e6
        }
        return figures
    }

    /// The number of rendered messages.
    private static let count = 2000

    private static let file = """
        {{ define "chat.title" -}}
        [{{ .Status | toUpper }}:{{ .Alerts.Firing | len }}] {{ .GroupLabels.SortedPairs.Values | join " " }}
        {{- end }}
        {{ define "chat.text" -}}
        {{ range .Alerts -}}
        *{{ .Labels.alertname }}* {{ .Annotations.summary }}
        {{ range .Labels.SortedPairs }} • {{ .Name }}: `{{ .Value }}`
        {{ end }}<{{ .GeneratorURL }}|Source>
        {{ end -}}
        {{ end }}
        """

    /// Processor time for one message, with new template data each time, as for a delivery. Unit: seconds.
    private static func ownRendering(_ template: String) throws(BenchError) -> Double {
        let access = FileAccess(read: { _ in Array(file.utf8) }, glob: { _ in ["chat.tmpl"] })
        let notification = notification()
        do {
            let set = try TemplateLoading(zones: ZoneDatabase { _ in nil }).load(["chat.tmpl"], files: access)
            let compiled = IntegrationResources(files: access, templates: set).text(
                "{{ template \"\(template)\" . }}")
            let began = processorTime(RUSAGE_SELF)
            var bytes = 0
            for _ in 0..<count {
                bytes += try Rendering(notification, over: context).text(compiled).utf8.count
            }
            guard bytes > count * 10 else { throw BenchError("nothing was rendered") }
            return (processorTime(RUSAGE_SELF) - began) / Double(count)
        } catch {
            throw BenchError("templates: \(error)")
        }
    }

    /// Processor time for one message: that of `amtool` for many, minus that for none. Unit: seconds.
    private static func amtoolRendering(
        _ template: String, _ settings: Settings, _ command: String
    ) throws(BenchError) -> Double {
        let amtool = try amtool(nextTo: command)
        let prefix = settings.folder + "/ambench-\(getpid())"
        let (texts, data) = (prefix + ".tmpl", prefix + ".json")
        defer {
            unlink(texts)
            unlink(data)
        }
        try write(file, to: texts)
        try write(try templateData(), to: data)
        func run(_ times: Int) throws(BenchError) -> Double {
            let before = processorTime(RUSAGE_CHILDREN)
            let text = "{{ range \(times) }}{{ template \"\(template)\" $ }}{{ end }}"
            let id = try ServerProcess.spawn(
                [
                    amtool, "template", "render", "--template.glob=\(texts)", "--template.data=\(data)",
                    "--template.text=\(text)",
                ], log: "/dev/null")
            var status: Int32 = 0
            waitpid(id, &status, 0)
            guard status == 0 else { throw BenchError("amtool ended with status \(status)") }
            return processorTime(RUSAGE_CHILDREN) - before
        }
        return (try run(count) - run(0)) / Double(count)
    }

    /// The template data of the notification as JSON.
    private static func templateData() throws(BenchError) -> String {
        let access = FileAccess(read: { _ in [] }, glob: { _ in [] })
        do {
            return try Rendering(notification(), over: context).text(
                IntegrationResources(files: access).text("{{ toJson . }}"))
        } catch {
            throw BenchError("templates: \(error)")
        }
    }

    private static var context: IntegrationContext {
        IntegrationContext(
            http: { _ in .success(IncomingResponse(status: 200)) },
            readFile: { path in .failure(TextFailure("open \(path)")) },
            externalURL: "http://am.example:9093", userAgent: "ambench", millisecondsLeft: { _ in 0 })
    }

    private static func notification() -> Notification {
        let start = Timestamp(seconds: 1_700_000_000, nanoseconds: 123_000_000)
        let alerts = (0..<50).map { number in
            let labels: LabelSet = [
                "alertname": "HighLatency", "cluster": "eu1", "instance": "web-\(number):9100", "job": "node",
                "namespace": "shop", "pod": "web-\(number)-abcdef", "severity": "critical", "team": "core",
            ]
            return NotifiedAlert(
                fingerprint: Fingerprint(of: labels), labels: labels,
                annotations: [
                    "summary": "Latency is high", "description": "p99 above 2 s on web-\(number)",
                    "runbook_url": "https://runbooks.example/latency",
                ], generatorURL: "http://prom.example:9090/graph?g0.expr=lat%3E2&g0.tab=1",
                times: AlertTimes(startsAt: start, endsAt: .zero, updatedAt: start), isResolved: false)
        }
        return Notification(
            id: DeliveryID(number: 1), generation: 0, receiver: "team", receiverLabels: [:],
            integration: IntegrationRef(kind: "slack", index: 0, sendResolved: true), groupKey: "{}:{}",
            groupLabels: ["alertname": "HighLatency", "cluster": "eu1"], routeLabels: [:], alerts: alerts,
            reason: .firstNotification, flushedAt: start, deadline: SteadyTime(nanoseconds: 0), attempt: 1,
            repeatInterval: .seconds(3600), receiverValues: [])
    }

    /// The processor time so far, of this process or of its children. Unit: seconds.
    static func processorTime(_ whose: __rusage_who) -> Double {
        var usage = rusage()
        getrusage(__rusage_who_t(whose.rawValue), &usage)
        return [usage.ru_utime, usage.ru_stime].reduce(0) {
            $0 + Double($1.tv_sec) + Double($1.tv_usec) / 1e6
        }
    }

    private static func write(_ text: String, to path: String) throws(BenchError) {
        guard let file = fopen(path, "w") else {
            throw BenchError("cannot write \(path): \(LastError.text())")
        }
        fputs(text, file)
        fclose(file)
    }
}
