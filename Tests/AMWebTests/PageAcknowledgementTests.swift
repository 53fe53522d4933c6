import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

/// How long a link or a button acknowledges a manual page.
struct PageAcknowledgementTests {
    private struct Scene {
        var server: TestServer
        var token: String = ""

        /// A server that has notified `team` of a manual page, or else of an ordinary alert.
        init(isPage: Bool = true, button: String = "", policy: String = "") throws {
            let file: String = """
                route: {receiver: team, group_wait: 1s}
                receivers:
                - {name: team, on_call: [{receivers: [engineer]}]}
                - {name: engineer, telegram_configs: [{bot_token: t, chat_id: 1, ack_button: true\(button)}]}
                \(policy)
                """
            server = try TestServer(file: file, flags: ["--web.ack-key-file"])
            var settings: Settings = server.value.settings
            settings.ackKeys = .simulated
            server.take(.reload(settings, generation: 0))
            let page: String = #"{"requestID":"1","receiver":"team","summary":"Help","createdBy":"support"}"#
            let alert: String =
                #"[{"labels":{"alertname":"Disk"},"endsAt":"2099-01-01T00:00:00Z","startsAt":"2026-01-01T00:00:00Z"}]"#
            _ = server.respond(
                HTTPRequest(
                    "POST", isPage ? "/api/amserver/v1/pages" : "/api/v2/alerts", json: isPage ? page : alert)
            )
            let first: Notification = try #require(notifications(within: .seconds(2)).first)
            token = AckKeys.simulated.token(for: try #require(AckLink(first, sentAt: server.now.wall)))
        }

        /// Lets time pass. Returns the notifications with firing alerts, which are delivered.
        mutating func notifications(within duration: GoDuration) -> [Notification] {
            server.pass(duration)
            var all: [Notification] = []
            for case .deliver(let sent) in server.effects {
                all.append(sent)
                server.take(
                    .delivered(DeliveryOutcome(id: sent.id, result: .delivered(keep: nil), seconds: 0)))
            }
            server.effects = []
            return all.filter { $0.alerts.contains { !$0.isResolved } }
        }

        mutating func submit(_ form: String) -> String {
            var request = HTTPRequest("POST", "/ack/" + token)
            request.body = Array(form.utf8)
            return text(server.respond(request))
        }

        /// The value and the label of the preselected duration.
        mutating func preselected() -> [String] {
            let page: String = text(server.respond(HTTPRequest("GET", "/ack/" + token)))
            return page.matches(of: /value="(\w*)" checked><span>(.*?)</).flatMap {
                [String($0.1), String($0.2)]
            }
        }

        mutating func press() -> String {
            let press = ButtonPress(token: token, via: .telegram)
            guard case .submit(let draft) = press.decide(in: server.value.view(), at: server.now.wall) else {
                return ""
            }
            server.take(.setSilence(draft, RequestID(number: 1_000)))
            return PressResult(.silence(id: ""), to: draft).notice.advice
        }

        /// For how many minutes each acknowledgement lasts.
        var minutes: [Int] {
            server.value.view().silences(SilenceQuery(), at: server.now.wall).map {
                Int((($0.endsAt - $0.startsAt).inSeconds / 60).rounded())
            }
        }
    }

    private static let lasting: String = "This lasts until the page ends"

    @Test(arguments: ["", "duration="]) func `an answered page never pages again`(form: String) throws {
        var scene = try Scene()
        #expect(scene.preselected() == ["", "Until it ends"])
        #expect(scene.submit(form).contains(Self.lasting))
        #expect(text(scene.server.respond(HTTPRequest("GET", "/ack/" + scene.token))).contains(Self.lasting))
        for _ in 1...26 { #expect(scene.notifications(within: .hours(1)).isEmpty) }
    }

    @Test func `a chosen duration expires, even the usual hour`() throws {
        var scene = try Scene()
        #expect(scene.submit("duration=1h").contains("If it still fires in 1 h"))
        #expect(scene.notifications(within: .minutes(61)).count == 1)
    }

    @Test func `an ordinary alert is acknowledged for an hour`() throws {
        var (linked, pressed) = (try Scene(isPage: false), try Scene(isPage: false))
        #expect(linked.preselected() == ["1h", "1 h"])
        #expect(linked.submit("").contains("If it still fires in 1 h") && linked.minutes == [60])
        #expect(pressed.press().hasPrefix("If it still fires in 1 h") && pressed.minutes == [60])
    }

    @Test(arguments: [("", 1_441), (", ack_duration: 1h", 60)])
    func `only an ack_duration that is set is a choice`(button: String, minutes: Int) throws {
        var scene = try Scene(button: button)
        #expect(scene.press().hasPrefix(Self.lasting) == button.isEmpty)
        #expect(scene.minutes == [minutes])
    }

    @Test func `the silence policy shortens it instead of rejecting it`() throws {
        let policy: String = "silence_policy: {max_duration: 2h}"
        var (linked, pressed) = (try Scene(policy: policy), try Scene(policy: policy))
        #expect(linked.preselected() == ["", "2 h"])
        #expect(linked.submit("duration=").contains("If it still fires in 2 h") && linked.minutes == [120])
        #expect(pressed.press().hasPrefix("If it still fires in 2 h") && pressed.minutes == [120])
    }
}
