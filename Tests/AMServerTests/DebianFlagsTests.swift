import AMTesting
import AMText
import Testing

@testable import AMServer

@Suite(.exclusive) struct DebianFlagsTests {
    private func options(_ program: String, _ arguments: String...) throws -> ServerOptions? {
        let flags = ServerOptions.flagSet(program: program, version: Version.text)
        let outcome = try flags.parse(arguments) { _ in .failure(FlagError("no file")) }
        guard case .run(let options, _, _) = outcome else { return nil }
        return options
    }

    @Test func `the name that Debian uses brings its paths, unless flags name others`() throws {
        let plain = try options("prometheus-alertmanager")
        #expect(plain?.configFile == "/etc/prometheus/alertmanager.yml")
        #expect(plain?.storagePath == "/var/lib/prometheus/alertmanager/")
        #expect(try options("prometheus-alertmanager", "--storage.path", "/srv")?.storagePath == "/srv")
        #expect(try options("alertmanager")?.storagePath == "data/")
    }

    @Test func `the path of the interface is accepted only under that name`() throws {
        #expect(try options("prometheus-alertmanager", "--web.ui-path=/ui")?.namesUIPath == true)
        #expect(try options("prometheus-alertmanager")?.namesUIPath == false)
        #expect(throws: FlagError("unknown long flag '--web.ui-path'")) {
            try options("amserver", "--web.ui-path=/ui")
        }
    }
}
