import AMTesting
import AMText
import Testing

@testable import AMServer

/// How startup treats invalid templates and unsupported features.
@Suite(.exclusive) struct StartupTests {
    private static let undefined = """
        route: {receiver: team}
        receivers:
        - name: team
          webhook_configs:
          - url: http://localhost/
            payload: {text: '{{ template "nope" . }}'}
        """

    /// Returns the startup error for a configuration, or nil if the server starts.
    private static func rejection(_ configuration: String, _ flags: [String] = []) throws -> String? {
        do {
            let node = try TestNode(configuration, flags)
            node.server.stop()
            return nil
        } catch let failure as StartFailure {
            return failure.text
        }
    }

    @Test func `a template that calls an undefined one is logged, and refused in strict mode`()
        throws
    {
        let node = try TestNode(Self.undefined)
        let warnings = node.log.all.filter { $0.contains("A template is faulty") }
        node.server.stop()
        let field = "receivers[0].webhook_configs[0].payload.text"
        let fields = "receiver=team field=\(field) line=6 err=\"template \\\"nope\\\" is not defined\""
        #expect(warnings.count == 1 && warnings[0].contains(fields), "\(warnings)")

        let rejection = try Self.rejection(Self.undefined, ["--config.strict-templates"])
        #expect(
            rejection == "failed to apply initial configuration: template check: line 6: \(field): "
                + "template \"nope\" is not defined")
    }

    @Test func `valid templates start in strict mode`() throws {
        let sound = Self.undefined.replacing("nope", with: "__subject")
        #expect(try Self.rejection(sound, ["--config.strict-templates"]) == nil)
    }

    @Test func `tracing that cannot work is refused at the start`() throws {
        let head = "route: {receiver: a}\nreceivers: [{name: a}]\n"
        #expect(try Self.rejection(head + "tracing: {endpoint: '127.0.0.1:4317'}\n") == nil)
        #expect(try Self.rejection(head + "event_recorder: {file_outputs: [{path: events}]}\n") == nil)
        let tracing = "tracing: {endpoint: '127.0.0.1:4317', tls_config: {ca_file: missing.pem}}\n"
        let rejection = try #require(try Self.rejection(head + tracing))
        #expect(
            rejection.hasPrefix("failed to apply initial configuration: failed to apply tracing config: "))
        #expect(rejection.contains("missing.pem"))
    }
}
