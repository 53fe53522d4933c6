import AMMessages
import AMTesting
import Testing

@testable import AMServer

/// Templates in a running server.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct TemplateTests {
    private static func configuration(_ receiver: TestReceiver) -> String {
        """
        templates: ["t/*.tmpl"]
        route:
          receiver: team
          group_by: [alertname]
          group_wait: 1ms
          group_interval: 50ms
          repeat_interval: 1h
          labels:
            plain: x
            both: '{{ template "mine" . }}/{{ routeLabels "plain" }}'
            broken: '{{ .Nope }}'
        receivers:
          - name: team
            webhook_configs:
              - url: http://\(receiver.address)/hook

        """
    }

    @Test func `template files are reloaded with the configuration, and route labels are rendered`()
        async throws
    {
        let receiver = try TestReceiver()
        let directory = TestDirectory()
        directory.makeDirectory("t")
        directory.write("t/a.tmpl", "{{ define \"mine\" }}{{ .GroupLabels.alertname }}{{ end }}")
        let node = try TestNode(Self.configuration(receiver), in: directory)
        _ = try await node.post("Up")
        let notification = await receiver.next().map { String(decoding: $0.body, as: UTF8.self) } ?? ""
        let groups = try await node.get("/api/v2/alerts/groups").text
        directory.write("t/b.tmpl", "{{ define \"x\" }}\n{{ if }}")
        let bad = try await node.send("POST", "/-/reload")
        directory.write("t/b.tmpl", "{{ define \"mine\" }}new{{ end }}")
        let good = try await node.send("POST", "/-/reload").status
        let after = try await node.get("/api/v2/alerts/groups").text
        let metrics = try await node.get("/metrics").text
        node.server.stop()
        let failure = "failed to parse templates: template: b.tmpl:2: missing value for if"
        let failed = node.log.messages.filter { $0.contains("failed to render route label") }
        #expect(notification.contains(#""routeLabels":{"both":"Up/x","plain":"x"},"#))
        #expect(groups.contains(#""routeLabels":{"both":"Up/x","plain":"x"}"#))
        #expect(bad.status == 500)
        #expect(bad.text.contains(failure))
        #expect(good == 200)
        #expect(after.contains(#""routeLabels":{"both":"new/x","plain":"x"}"#))
        #expect(failed.count == 1)
        #expect(failed.allSatisfy { $0.hasPrefix("ERROR") })
        #expect(failed.allSatisfy { $0.contains("label=broken") })
        #expect(
            metrics.contains(
                "alertmanager_notification_template_fallbacks_total{integration=\"webhook\"} 0\n"))
    }

    @Test func `a start with an invalid template file fails`() throws {
        let receiver = try TestReceiver()
        let directory = TestDirectory()
        directory.makeDirectory("t")
        directory.write("t/a.tmpl", "{{ nope }}")
        let text =
            "failed to apply initial configuration: failed to parse templates: "
            + "template: a.tmpl:1: function \"nope\" not defined"
        let failure = #expect(throws: StartFailure.self) {
            try TestNode(Self.configuration(receiver), in: directory)
        }
        #expect(failure?.text == text)
    }
}
