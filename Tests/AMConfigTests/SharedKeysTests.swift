import AMCore
import AMNotify
import AMTesting
import AMText
import Testing

@testable import AMConfig

/// Keys that every kind of integration has in AMServer and Alertmanager does not know.
struct SharedKeysTests {
    private static func file(_ entries: String) -> String {
        "route: {receiver: a}\nreceivers:\n- name: a\n  webhook_configs:\n" + entries
    }

    private static func load(_ entries: String) throws -> Configuration<any Integration> {
        try Loading.load(Array(file(entries).utf8), directory: ".")
    }

    @Test func `notify_missed reaches the engine, entry by entry`() throws {
        let loaded = try Self.load(
            """
              - {url: 'http://x/', notify_missed: true}
              - {notify_missed: false, url: 'http://x/'}
              - {url: 'http://x/', send_resolved: false, notify_missed: yes}
              - url: http://x/
            """)
        let flags = loaded.settings.receivers[0].integrations.map { "\($0.sendResolved) \($0.notifyMissed)" }
        #expect(flags == ["true true", "true false", "false true", "true false"])
    }

    @Test func `it is printed where it is set, after the other keys, and read again`() throws {
        let plain = try Self.load("  - url: http://x/\n").original
        let unset = try Self.load("  - {url: 'http://x/', notify_missed: false}\n").original
        let set = try Self.load("  - {url: 'http://x/', notify_missed: true}\n").original
        let again = try Loading.load(Array(set.utf8), directory: ".")
        let last = "    timeout: 0s\n"
        let isFurther = set == plain.replacing(last, with: last + "    notify_missed: true\n")
        #expect(
            unset == plain && set != plain && isFurther && again.original == set
                && again.settings.receivers[0].integrations[0].notifyMissed)
    }

    @Test func `a pause reaches the engine with its destination, and 0s replaces a default`() throws {
        let loaded = try Self.load(
            """
              - {url: 'http://x/', pause: 2s}
              - {url: 'http://x/', pause: 1m}
              - {url: 'http://y/', pause: 2s}
              - url: http://x/
              dingtalk_configs:
              - webhook_url: http://x/
              - {webhook_url: 'http://x/', pause: 0s}
            """)
        let all = loaded.settings.receivers[0].integrations
        let hooks = all.filter { $0.kind == "webhook" }
        #expect(hooks.map(\.pause) == [.seconds(2), .minutes(1), .seconds(2), .zero])
        #expect(hooks.map { $0.destination == hooks[0].destination } == [true, true, false, false])
        #expect(all.filter { $0.kind == "dingtalk" }.map(\.pause) == [.milliseconds(3_200), .zero])
        #expect(loaded.original.contains("    pause: 0s\n"))
        #expect(loaded.written.ownKeys.count { $0.errorText.contains("field pause not found") } >= 3)
    }

    @Test func `only Discord queues what is rate limited, and only without a written pause`() throws {
        let loaded = try Self.load(
            """
              - url: http://x/
              discord_configs:
              - webhook_url: http://x/
              - webhook_url: http://x/
              - webhook_url: http://y/
              - {webhook_url: 'http://x/', pause: 0s}
              - {webhook_url: 'http://x/', pause: 1s}
            """)
        let all = loaded.settings.receivers[0].integrations
        let chats = all.filter { $0.kind == "discord" }
        #expect(chats.map(\.rateLimitPause) == [.seconds(2), .seconds(2), .seconds(2), .zero, .zero])
        #expect(chats.map(\.pause) == [.zero, .zero, .zero, .zero, .seconds(1)])
        #expect(chats.map { $0.destination == chats[0].destination } == [true, true, false, false, true])
        #expect(all.filter { $0.kind == "webhook" }.map(\.rateLimitPause) == [.zero])
    }

    @Test(arguments: ["-1s", "25h"]) func `a pause out of range is refused`(pause: String) {
        let rejection = Loading.rejection(Self.file("  - {url: 'http://x/', pause: \(pause)}\n"))
        #expect(rejection?.text == "pause must be between 0s and 24h")
    }

    @Test func `the error text of Alertmanager is known`() throws {
        let loaded = try Self.load("  - url: http://x/\n    notify_missed: true\n")
        #expect(
            loaded.written.ownKeys.map(\.errorText) == [
                "line 6: field notify_missed not found in type webhook.plain"
            ])
    }

    @Test func `every kind has it, and error texts stay the same`() {
        let rejections = IntegrationCatalogue.known.kinds.map { kind in
            let entry = "{nope: 1, notify_missed: x, send_resolved: z, notify_missed: true}"
            let file = "route: {receiver: a}\nreceivers: [{name: a, \(kind.name)_configs: [\(entry)]}]\n"
            return Loading.rejection(file)?.text ?? "\(kind.name) takes it"
        }
        let lines = rejections.map { rejection in
            rejection.split(separator: "\n").dropFirst().map { line in
                line.split(separator: " in type ")[0].drop { $0 == " " }
            }
        }
        let expected = [
            "line 2: field nope not found", "line 2: cannot unmarshal !!str `x` into bool",
            "line 2: cannot unmarshal !!str `z` into bool", "line 2: field notify_missed already set",
        ]
        let wrong = zip(rejections, lines).filter { $0.1.map(String.init) != expected }.map(\.0)
        #expect(rejections.count >= 18 && wrong == [])
    }
}
