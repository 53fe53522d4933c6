import AMConfig
import AMNotify
import AMTemplate
import AMText
import Testing

/// Functions stop when their text becomes too long, instead of building all of it first.
@Suite struct TemplateBoundsTests {
    private static let limit = 1 << 16
    /// Functions stop within this many bytes after the limit.
    private static let slack = 1 << 15

    private static let templates: TemplateSet? = try? TemplateLoading(zones: ZoneDatabase { _ in nil }).load(
        [], files: FileAccess(read: { _ in [] }, glob: { _ in [] }))

    private static func repeated(_ text: String, count: Int = limit) -> TemplateValue {
        .text(String(repeating: text, count: count / text.utf8.count))
    }

    private static var broken: TemplateValue {
        .text(TemplateText([UInt8](repeating: 0xFF, count: limit)))
    }

    private static func list(_ type: TemplateType) -> TemplateValue {
        .list(TemplateList(Array(repeating: repeated("a"), count: 8), type))
    }

    /// Functions with arguments within the limit, whose result would be far beyond it.
    private static var calls: [(name: String, arguments: [TemplateValue])] {
        let half = repeated("a", count: limit / 2)
        return [
            ("reReplaceAll", [.text("a"), .text("aaaaaaaa"), repeated("a")]),
            ("reReplaceAll", [.text(".+"), .text("$0$0$0$0$0$0$0$0"), repeated("a")]),
            ("reReplaceAll", [.text("x*"), half, repeated("a")]),
            ("replace", [.text("a"), half, repeated("a")]), ("replace", [.text(""), half, repeated("a")]),
            ("join", [.text(","), list(.stringList)]),
            (
                "join",
                [repeated("a"), .list(TemplateList(Array(repeating: .text(""), count: 9), .stringList))]
            ),
            ("toUpper", [broken]), ("toLower", [broken]), ("title", [repeated("ΐ ")]),
            ("base64encode", [.text(TemplateText([UInt8](repeating: 0, count: 3 * limit)))]),
            ("toJson", [repeated("<")]), ("toJson", [list(.anyList)]),
            ("print", Array(repeating: half, count: 8)), ("println", Array(repeating: half, count: 8)),
            ("printf", [.text("%s%s%s%s%s%s"), half, half, half, half, half, half]),
            ("printf", [.text("%q"), .text(TemplateText([UInt8](repeating: 1, count: limit)))]),
            ("printf", [.text("%x"), repeated("a")]), ("printf", [.text("%# x"), half]),
            ("printf", [.text("%999999d%999999d"), .integer(1), .integer(1)]),
            ("printf", [.text("%.999999f%-999999s"), .float(1), .text("a")]),
            ("html", [repeated("'")]), ("js", [repeated("<")]), ("urlquery", [repeated("<")]),
            ("_html_template_htmlescaper", [repeated("'")]),
            ("_html_template_nospaceescaper", [repeated(" ")]),
            ("_html_template_attrescaper", [repeated("'")]),
            ("_html_template_urlnormalizer", [repeated("'")]),
            ("_html_template_urlescaper", [repeated("&")]),
            ("_html_template_srcsetescaper", [repeated("é")]),
            ("_html_template_srcsetescaper", [repeated(":,")]),
            ("_html_template_cssescaper", [repeated("'a")]),
            ("_html_template_jsstrescaper", [repeated("<")]),
            ("_html_template_jstmpllitescaper", [repeated("<")]),
            ("_html_template_jsregexpescaper", [repeated("<")]),
            ("_eval_args_", Array(repeating: half, count: 8)),
        ]
    }

    @Test func `no function returns much more than the limit`() throws {
        let functions = try #require(Self.templates).functions.adding(HTMLEscaper.functions)
        let limits = RenderLimits(steps: 1 << 30, output: Self.limit, depth: 10)
        let faults = try Self.calls.compactMap { name, arguments -> String? in
            let context = RenderContext(data: .nothing, now: .epoch, limits: limits)
            let function = try #require(functions[name], "\(name)")
            do throws(TemplateCallError) {
                guard case .string(let text, _) = try function.call(arguments, context) else {
                    return "\(name) gives no text"
                }
                let isRight = text.count > Self.limit && text.count <= Self.limit + Self.slack
                return isRight ? nil : "\(name): \(text.count) bytes"
            } catch {
                let expected = "exceeded maximum text size (\(Self.limit) bytes)"
                return error.message == expected ? nil : "\(name): \(error.message)"
            }
        }
        #expect(faults == [])
    }

    private static func failure(_ source: String, _ limits: RenderLimits) -> String {
        do throws(TemplateError) {
            let compiled = templates?.compile(source, as: .text)
            let text = try compiled?.render(.nothing, at: .epoch, limits: limits)
            return "\(text?.count ?? -1) bytes"
        } catch {
            return error.message.split(separator: ": ").last.map(String.init) ?? ""
        }
    }

    @Test func `patterns are short, and all texts together are limited`() {
        let long = "{{ $x := printf \"%999999d%99999d\" 1 1 }}"
        let patterns = [
            "match $x \"\"", "reReplaceAll $x \"\" \"\"", "reReplaceAll \"a\" (print \"$1\" $x) \"\"",
            "date $x now", "toDate $x \"\"", "mustToDate $x \"\"", "now.Format $x", "now.AppendFormat nil $x",
        ]
        let refused = Set(patterns.map { Self.failure("\(long){{ \($0) }}", .standard) })
        #expect(refused == ["exceeded maximum size of patterns and layouts (1048576 bytes)"])
        #expect(
            Self.failure("\(long){{ reReplaceAll \"a\" $x \"a\" | len }}", .standard) == "7 bytes")

        let small = RenderLimits(steps: 10_000, output: 1_000, depth: 10)
        let some = Self.failure("{{ range 5 }}{{ $x := printf \"%900d\" 1 }}{{ end }}", small)
        let many = Self.failure("{{ range 9 }}{{ $x := printf \"%900d\" 1 }}{{ end }}", small)
        #expect(some == "0 bytes" && many == "exceeded maximum size of all texts (5000 bytes)")
    }

    @Test func `the elements of new lists count against the limits`() {
        let small = RenderLimits(steps: 5_000, output: 1_000, depth: 10)
        func failure(_ call: String) -> String {
            // `$tree` takes little memory, but has a billion leaves.
            let tree = "{{ $tree := 1 }}{{ range 30 }}{{ $tree = list $tree $tree }}{{ end }}"
            return Self.failure(
                tree + "{{ $x := printf \"%900d\" 1 }}{{ range 9 }}{{ $y := \(call) }}{{ end }}", small)
        }
        for call in [#"splitList "" $x"#, #"splitList " " $x"#, "uniq $tree"] {
            #expect(failure(call) == "exceeded maximum number of steps", "\(call)")
        }
        for call in [#"splitList "," $x"#, "uniq (list $x)", "sortAlpha (list $x)"] {
            #expect(failure(call) == "exceeded maximum size of all texts (5000 bytes)", "\(call)")
        }
        #expect(failure("sortAlpha $tree") == "exceeded maximum text size (1000 bytes)")
        #expect(failure("uniq $x") == "uniq expects a slice or array, got string")
        #expect(failure(#"splitList "," "b,a,b" | uniq | sortAlpha"#) == "0 bytes")
    }

    @Test func `output is checked against the limit before it is written`() {
        let small = RenderLimits(steps: 10_000, output: 1_000, depth: 10)
        let ends = ["{{ $x }}", "{{ list $x }}", "{{ range 3 }}{{ range 3 }}{{ $x }}{{ end }}{{ end }}"].map {
            Self.failure("{{ $x := printf \"%600d\" 1 }}{{ $x }}" + $0, small)
        }
        #expect(Set(ends) == ["exceeded maximum output size (1000 bytes)"])
    }

    @Test func `the variables of all active templates are limited`() {
        let variables = (0..<4000).map { "{{ $v\($0) := 1 }}" }.joined()
        let source = "{{ define \"r\" }}{{ template \"r\" }}\(variables){{ end }}{{ template \"r\" }}"
        #expect(Self.failure(source, .standard) == "exceeded maximum number of variables (4000000)")
    }
}
