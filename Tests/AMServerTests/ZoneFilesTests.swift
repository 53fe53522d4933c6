import AMSystem
import AMTesting
import AMText
import Testing

@Suite(.exclusive) struct ZoneFilesTests {
    private static let system = "/usr/share/zoneinfo/"
    private static let moments = [Timestamp(seconds: 1_768_000_000), Timestamp(seconds: 1_781_000_000)]

    /// A directory with these files of the system only.
    private static func directory(with names: [String]) throws -> TestDirectory {
        let directory = TestDirectory()
        for name in names {
            let parts = name.split(separator: "/")
            for depth in 1..<parts.count { directory.makeDirectory(parts[..<depth].joined(separator: "/")) }
            directory.write(name, try SystemFile.read(system + name, limit: 1 << 20))
        }
        return directory
    }

    @Test func `every name of tzdata works where only the zones of regions have files`() throws {
        let text = String(
            decoding: try SystemFile.read(Self.system + "tzdata.zi", limit: 1 << 20), as: UTF8.self)
        let lines = text.split(separator: "\n").map { $0.split(separator: " ").map(String.init) }
        let zones = lines.filter { $0.first == "Z" && $0[1] != "Factory" }.map { $0[1] }
        let names = zones + lines.filter { $0.first == "L" }.map { $0[2] }
        let directory = try Self.directory(with: zones.filter { $0.contains("/") } + ["tzdata.zi"])
        let (sparse, whole) = (ZoneFiles.database(directories: [directory.path + "/"]), ZoneFiles.database())
        let wrong = try names.filter { name in
            let (found, expected) = (try sparse.zone(named: name), try whole.zone(named: name))
            return found.name != name
                || Self.moments.contains { found.offset(at: $0) != expected.offset(at: $0) }
        }
        #expect(Set(names).isSuperset(of: ["Asia/Calcutta", "US/Eastern", "Europe/Kiev", "EST5EDT", "CET"]))
        #expect(wrong == [])
        withExtendedLifetime(directory) {}
    }

    @Test func `links are followed through links, but not in a circle, and a file goes first`() throws {
        let directory = try Self.directory(with: ["Asia/Tokyo", "Asia/Kolkata"])
        directory.write(
            "tzdata.zi", "L Asia/Tokyo Old\nL Old Older\nL A B\nL B A\nL\nL Asia/Tokyo Asia/Kolkata\n")
        let zones = ZoneFiles.database(directories: [directory.path + "/"])
        #expect(try zones.zone(named: "Older").offset(at: Self.moments[0]) == 9 * 3600)
        #expect(try zones.zone(named: "Asia/Kolkata").offset(at: Self.moments[0]) == 19_800)
        #expect(throws: TimeError.self) { try zones.zone(named: "A") }
        withExtendedLifetime(directory) {}
    }
}
