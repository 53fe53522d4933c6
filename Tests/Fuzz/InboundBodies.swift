import AMBytes
import AMConfig
import AMCore
import AMMessages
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
              resolved: '{{ eq .status "up" 1 }}'
              identified_by: [alertname, site]
              event_time: '{{ .at }}'
              notice: '{{ lt .level 2.5 }}'
              lasts: 1h
            - name: each
              for_each: checks
              labels: {a: '{{ .name }}{{ $.site }}', severity: '{{ .level }}'}
              identified_by: [a]
              resolved: '{{ eq "up" .status $.status }}'
              event_time: '{{ .at }}'
              lasts: 1h
            """
        let zones = ZoneDatabase { _ in nil }
        let loader = ConfigurationLoader<any Integration>(
            catalogue: .known, environment: DecodingEnvironment(dialect: .fallback, zones: zones))
        guard let read = try? loader.load(Array(text.utf8), directory: "/"),
            let webhooks = try? InboundWebhook.all(of: read, zones: zones)
        else { preconditionFailure("the configuration in this file is valid") }
        return webhooks
    }()

    /// If the first byte is 0, the bytes up to the next 0 are the query. If it is 1, the rest is gzipped.
    static func convert(_ input: [UInt8]) {
        let query = input.first == 0 ? input.dropFirst().prefix { $0 != 0 } : []
        let body =
            input.first == 1
            ? Gzip.compress(Array(input.dropFirst()))
            : Array(input.dropFirst(input.first == 0 ? query.count + 2 : 0))
        for webhook in webhooks.values {
            do throws(InboundFault) {
                let post = try webhook.post(
                    from: body, query: String(decoding: query, as: UTF8.self), at: now)
                let alerts = post.alerts
                must(
                    post.webhook == "each" || alerts.count == 1, "a body that is not refused gives its alert")
                must(post.warnings.allSatisfy { $0.utf8.count <= 1_000 }, "warnings are short")
                must(post.events.allSatisfy { $0.time ?? now <= now }, "no event lies ahead")
                must(isTaken(post), "the engine takes a post whole")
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

    private static func isTaken(_ post: InboundPost) -> Bool {
        let moment = Now(wall: now, steady: SteadyTime(nanoseconds: 1))
        var engine = Alertmanager(
            options: EngineOptions(dispatchAt: moment.steady),
            settings: Settings(
                route: Route(receiver: "r"), receivers: [Receiver(name: "r", integrations: [])]),
            randomSource: SeededRandom(seed: 1), now: moment)
        let input = Input.alerts(AlertBatch(post, now: now), RequestID(number: 1))
        let effects = engine.turn([input, input], at: moment).effects
        return effects.count { if case .reply(_, .done) = $0 { true } else { false } } == 2
    }
}
