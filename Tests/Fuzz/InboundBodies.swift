import AMConfig
import AMCore
import AMNotify
import AMText

/// The bodies of inbound webhooks.
enum InboundBodies {
    private static let now = Timestamp(seconds: 1_795_248_000)

    private static let webhooks: [String: InboundWebhook] = {
        let text = """
            route: {receiver: r}
            receivers: [{name: r}]
            inbound_webhooks:
            - name: one
              labels: {alertname: '{{ .name }}', site: '{{ $.site }}', first: '{{ index .tags 0 }}'}
              annotations:
                tags: '{{ join "," .tags }} {{ range .deep.a.b }}{{ . }}{{ end }}'
                inner: '{{ (fromJson .inner).state.code }} {{ eq .ok true }} {{ toJson . }}'
              generator_url: '{{ .url }}'
              resolved: '{{ eq .status "up" }}'
              lasts: 1h
            - {name: each, for_each: checks, labels: {a: '{{ .name }}{{ $.site }}'}, lasts: 1h}
            """
        let zones = ZoneDatabase { _ in nil }
        let loader = ConfigurationLoader<any Integration>(
            catalogue: .known, environment: DecodingEnvironment(dialect: .fallback, zones: zones))
        guard let read = try? loader.load(Array(text.utf8), folder: "/"),
            let webhooks = try? InboundWebhook.all(of: read, zones: zones)
        else { preconditionFailure("the configuration in this file is valid") }
        return webhooks
    }()

    static func convert(_ body: [UInt8]) {
        for webhook in webhooks.values {
            do throws(InboundFault) {
                let alerts = try webhook.alerts(from: body, at: now).alerts
                must(
                    AlertBatch(alerts: alerts, now: now).errors.isEmpty, "a body is taken whole or not at all"
                )
                must(
                    alerts.allSatisfy {
                        $0.generatorURL.isEmpty || $0.generatorURL.lowercased().hasPrefix("http")
                    },
                    "a link leads to the web")
            } catch {
                must((1...1_000).contains(error.text.utf8.count), "a refusal has a short cause")
            }
        }
        must(
            InboundToken(String(decoding: body, as: UTF8.self)).isSigned(by: .simulated) == false,
            "a token needs a signature")
    }
}
