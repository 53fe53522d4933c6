import AMClient
import AMConfig
import AMCore
import AMNotify
import AMText

extension ToolCommand {
    static var inboundTest: ToolCommand {
        leaf(
            "test",
            """
            Print the alerts that a body becomes, and their receivers. Needs no server. Exit code 1: \
            the body cannot be parsed, or the server would reject it.
            """,
            flags: [.string("config.file", \.configFile, help: "The configuration.").required()]
                + additionFlags,
            arguments: [
                webhookName,
                .one(
                    "body", \.secondArgument,
                    help: "A file with JSON or a form. Default: standard input."),
            ],
            action: Tool.testInbound)
    }
}

// `amtool inbound test`.
extension Tool {
    func testInbound() throws(ToolError) {
        let (webhook, router) = try inboundWebhook(named: options.argument)
        let body = try inboundBody()
        let preview: (post: InboundPost, isParsed: Bool)
        do throws(InboundFault) {
            preview = try webhook.preview(body, at: system.now())
        } catch {
            throw ToolError("the server would refuse this body: \(error.text)", hasBlankLine: false)
        }
        for text in preview.post.warnings { warn("Warning: \(text).") }
        let routed = preview.post.events.map {
            RoutedAlert(event: $0, receivers: router.match($0.alert.labels).map(\.route.receiver))
        }
        if options.output == .json {
            write(OutputFormats.list(routed.map(\.json)))
        } else {
            write(routed.isEmpty ? "No alerts.\n" : routed.map(\.text).joined(separator: "\n"))
        }
        guard preview.isParsed else { throw ToolError("the body cannot be parsed", hasBlankLine: false) }
    }

    private func inboundWebhook(named name: String) throws(ToolError) -> (InboundWebhook, StandaloneRouter) {
        try checkFile(options.configFile)
        let all: [String: InboundWebhook]
        let router: StandaloneRouter
        do throws(ConfigError) {
            let loader = ConfigurationLoader<any Integration>(catalogue: .known, environment: decoding)
            let configuration = try loader.load(
                path: options.configFile, adding: additions, files: system.files)
            for line in configuration.warnings { log(line) }
            all = try InboundWebhook.all(of: configuration, zones: system.zones())
            router = StandaloneRouter(configuration.settings)
        } catch {
            throw ToolError(error.text, hasBlankLine: false)
        }
        guard let webhook = all[name] else {
            let known = all.isEmpty ? "none" : all.keys.sorted().joined(separator: ", ")
            throw ToolError(
                "no inbound webhook is named \(Quote.quote(name)); the configuration has \(known)",
                hasBlankLine: false)
        }
        return (webhook, router)
    }

    /// Reads the body without any conversion, as the server would receive it.
    private func inboundBody() throws(ToolError) -> [UInt8] {
        guard options.secondArgument.isEmpty else {
            return try system.readWhole(options.secondArgument).get()
        }
        guard system.hasInput() else { throw ToolError("give a file with the body, or pipe one in") }
        return try system.readWhole(ToolEnvironment.standardInputPath).get()
    }
}

private struct RoutedAlert {
    var event: InboundEvent
    var receivers: [String]

    private var alert: PlainAlert { event.alert }

    var text: String {
        let life = (alert.endsAt ?? .zero) - (alert.startsAt ?? .zero)
        let state = life == .zero ? "resolved" : "firing for \(life.prometheusText)"
        let source = alert.generatorURL.isEmpty ? [] : ["  generator URL: \(alert.generatorURL)"]
        let annotations = alert.annotations.labels.map { "    \($0.name): \(Quote.quote($0.value))" }
        var lines = ["\(alert.labels)", "  \(state)", "  receivers: \(receivers.joined(separator: ", "))"]
        if let identity = event.identity { lines.append("  identified by: \(identity)") }
        if let time = event.time { lines.append("  event time: \(time.apiText())") }
        lines += source + (annotations.isEmpty ? [] : ["  annotations:"]) + annotations
        return lines.map { VisibleText.line($0) + "\n" }.joined()
    }

    /// The alert in a form that `POST /api/v2/alerts` accepts. That endpoint ignores `receivers`.
    var json: JSONObject {
        var out = JSONObject()
        out.map("labels", alert.labels.labels.map { ($0.name, $0.value) })
        out.map("annotations", alert.annotations.labels.map { ($0.name, $0.value) })
        out.textIfAny("startsAt", alert.startsAt?.apiText() ?? "")
        out.textIfAny("endsAt", alert.endsAt?.apiText() ?? "")
        out.textIfAny("generatorURL", alert.generatorURL)
        out.objects("receivers", receivers.map { JSONObject(sorting: [("name", $0)]) })
        return out
    }
}
