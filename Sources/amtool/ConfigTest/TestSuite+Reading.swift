import AMConfig
import AMCore
import AMText

/// The errors in a suite. In the order of the file.
struct SuiteProblems: Error {
    var all: [SourceError]
}

extension TestSuite {
    private static let keys = [
        "config", "config_dir", "start", "time_zone", "external_url", "resend_every", "definitions", "routes",
        "tests",
    ]

    /// Parses a suite.
    /// - Parameter path: The suite's own path. Paths in the suite are relative to its directory.
    static func read(_ bytes: [UInt8], path: String, zones: ZoneDatabase) throws(SuiteProblems) -> TestSuite {
        let root: SourceNode?
        let text: [UInt8]
        do {
            text = try FileText.lines(bytes)
            root = try SourceNode.read(text)
        } catch let error as FileText.InvalidEncoding {
            let location = error.line.map { SourceLocation(line: $0, column: 1) }
            throw SuiteProblems(all: [SourceError(location, error.text)])
        } catch let error as SourceError {
            throw SuiteProblems(all: [error])
        } catch {
            throw SuiteProblems(all: [SourceError(nil, String(describing: error))])
        }
        guard let root else { throw SuiteProblems(all: [SourceError(nil, "the suite is empty")]) }
        var reader = SuiteReader()
        let suite = read(root, text, path, zones, &reader)
        guard let suite, reader.problems.isEmpty else {
            let sorted = reader.problems.enumerated().sorted { a, b in
                let start = SourceLocation(line: 0, column: 0)
                let (x, y) = (a.element.location ?? start, b.element.location ?? start)
                return x == y ? a.offset < b.offset : x < y
            }
            throw SuiteProblems(all: sorted.map(\.element))
        }
        return suite
    }

    private static func read(
        _ root: SourceNode, _ bytes: [UInt8], _ path: String, _ zones: ZoneDatabase,
        _ reader: inout SuiteReader
    ) -> TestSuite? {
        guard let keys = reader.keys(root, "a suite", Self.keys) else { return nil }
        let source = source(keys["config"], root, bytes, path, &reader)
        var zone = Zone.utc
        if let member = keys["time_zone"], let name = reader.text(member) {
            do throws(TimeError) {
                zone = try zones.zone(named: name)
            } catch {
                reader.addError(member.value.location, error.text)
            }
        }
        let start = start(keys["start"], zone, &reader) ?? SuiteClock.defaultStart
        var resend = GoDuration.minutes(1)
        if let member = keys["resend_every"], let text = reader.text(member) {
            if let duration = SuiteClock.duration(text), duration >= .seconds(1) {
                resend = duration
            } else {
                reader.addError(
                    member.value.location, "\(Quote.quote(text)) is not a duration of a second or more")
            }
        }
        var suite = TestSuite(
            source: source ?? .inline([], root.location),
            externalURL: reader.text(keys["external_url"]) ?? "http://alertmanager.example.org",
            resend: resend, zone: zone, routes: [], tests: [])
        suite.configDirectory = reader.text(keys["config_dir"]).map {
            FilePath.join(FilePath.directory(of: path), $0)
        }
        if keys["routes"] == nil && keys["tests"] == nil {
            reader.addError(root.location, "there is nothing to test: write routes or tests")
        }
        let clock = SuiteClock(start: start, zone: zone)
        for node in reader.list(keys["routes"]) {
            if let test = RouteTest.read(node, clock, &reader) { suite.routes.append(test) }
        }
        for node in reader.list(keys["tests"]) {
            if let test = Test.read(node, clock, &reader) { suite.tests.append(test) }
        }
        suite.rejectDuplicateNames(&reader)
        return source == nil ? nil : suite
    }

    static func start(_ member: SourceNode.Member?, _ zone: Zone, _ reader: inout SuiteReader) -> Timestamp? {
        guard let member, let text = reader.text(member) else { return nil }
        if let date = SuiteClock.date(text, in: zone) { return date }
        reader.addError(
            member.value.location,
            "\(Quote.quote(text)) is not a date: write 2026-03-02 08:00 or with an offset"
        )
        return nil
    }

    /// Names must be unique, as reports and `--run` identify tests by them.
    private func rejectDuplicateNames(_ reader: inout SuiteReader) {
        var seen: [String: SourceLocation] = [:]
        for (name, location) in routes.map({ ($0.name, $0.location) }) + tests.map({ ($0.name, $0.location) })
        {
            if let first = seen.updateValue(location, forKey: name) {
                reader.addError(
                    location, "another test, on line \(first.line), has the name \(Quote.quote(name))")
            }
        }
    }

    private static func source(
        _ member: SourceNode.Member?, _ root: SourceNode, _ bytes: [UInt8], _ path: String,
        _ reader: inout SuiteReader
    ) -> Source? {
        guard let member else {
            reader.addError(root.location, "config is missing: the path of a configuration, or one itself")
            return nil
        }
        switch member.value.content {
        case .scalar(let text) where !text.isEmpty && !text.contains("\n"):
            return .file(FilePath.join(FilePath.directory(of: path), text), member.value.location)
        case .scalar(let text) where !text.isEmpty:
            // A YAML block starts on the line below its `|`. Prepend one empty line for each line above the
            // block, so that errors have the line numbers of the suite.
            let above = [UInt8](repeating: 0x0A, count: member.value.location.line)
            return .inline(above + text.utf8, member.value.location)
        case .map:
            return .inline(Self.lines(of: member, in: root, bytes), member.value.location)
        case .list, .null, .scalar:
            reader.addError(
                member.location, "config has to be the path of a configuration, or the configuration itself")
            return nil
        }
    }

    /// The source of a top-level value, with empty lines before it, so that errors have the line numbers of
    /// the suite.
    private static func lines(
        of member: SourceNode.Member, in root: SourceNode, _ bytes: [UInt8]
    ) -> [UInt8] {
        var end = Int.max
        if case .map(let all) = root.content {
            for other in all where other.location > member.location { end = min(end, other.location.line) }
        }
        let start = member.value.location
        var out: [UInt8] = []
        for (index, line) in bytes.split(separator: 0x0A, omittingEmptySubsequences: false).enumerated() {
            let number = index + 1
            if number >= end { break }
            if number == start.line {
                // Columns count Unicode scalars.
                let text = String(decoding: line, as: UTF8.self).unicodeScalars
                out += [UInt8](repeating: 0x20, count: start.column - 1)
                out += String(String.UnicodeScalarView(text.dropFirst(start.column - 1))).utf8
            } else if number > start.line {
                out += line
            }
            out.append(0x0A)
        }
        return out
    }
}

extension TestSuite.RouteTest {
    private static let keys = ["name", "labels", "at", "receivers", "groups"]

    static func read(
        _ node: SourceNode, _ clock: SuiteClock, _ reader: inout SuiteReader
    ) -> TestSuite.RouteTest? {
        guard let keys = reader.keys(node, "a test of routes", Self.keys) else { return nil }
        let labels = reader.labels(keys["labels"])
        if keys["labels"] == nil { reader.addError(node.location, "labels are missing") }
        if keys["receivers"] == nil { reader.addError(node.location, "receivers are missing") }
        var at: Timestamp?
        if let member = keys["at"], let text = reader.text(member) {
            at = reader.read(member.value.location) { () throws(SuiteClock.InvalidTime) in
                try clock.time(text)
            }
        }
        let receivers = reader.names(keys["receivers"])
        var groups: [LabelSet]?
        if let member = keys["groups"] {
            let found = reader.list(member).compactMap { reader.labels($0, "a group") }
            if found.count != receivers.count {
                reader.addError(
                    member.location, "there are \(found.count) groups for \(receivers.count) receivers")
            }
            groups = found
        }
        guard let labels else { return nil }
        let when = at.map { " at \(clock.offset($0))" } ?? ""
        let name = reader.text(keys["name"]) ?? "routes \(labels)\(when)"
        return TestSuite.RouteTest(
            name: name, location: node.location, labels: labels, at: at, receivers: receivers, groups: groups)
    }
}
