import AMTemplate
import AMText
import Testing

/// What the templates of one set share.
struct TemplateLinkerTests {
    private var linker: TemplateLinker

    init() throws {
        var set = TemplateSet(functions: FunctionTable())
        try set.parse(
            """
            {{ define "name" }}{{ . }}{{ end }}
            {{ define "page" }}<a href="/?q={{ template "name" . }}">{{ template "name" . }}</a>{{ end }}
            {{ define "unused" }}{{ . }}{{ end }}
            """, name: "file")
        linker = TemplateLinker(set)
    }

    private mutating func page(_ text: String, as engine: TemplateSet.Engine = .html) throws -> String {
        try linker.compile(text, as: engine).render(.text("<"), at: .epoch).string
    }

    @Test(arguments: [(TemplateSet.Engine.text, 1), (.html, 4)])
    mutating func `equal texts are compiled once`(engine: TemplateSet.Engine, programs: Int) throws {
        for _ in 0..<10 { _ = try page(#"{{ template "page" . }}"#, as: engine) }
        #expect(linker.programCount == programs)
    }

    @Test(arguments: ["", #"{{ template "name" . }}"#])
    mutating func `texts that differ escape and compile what they call once`(start: String) throws {
        for team in 0..<10 { _ = try page(start + #"\#(team){{ template "page" . }}"#) }
        #expect(linker.escapedCount == 10 + 3)
        #expect(linker.programCount == 10 + 3)
    }

    @Test mutating func `a text is compiled for each engine`() throws {
        #expect(try page("{{ . }}", as: .text) == "<")
        #expect(try page("{{ . }}", as: .html) == "&lt;")
    }

    @Test mutating func `texts that differ only in the form of a letter are not mixed up`() throws {
        _ = try page("\u{E9}")
        #expect(try page("e\u{301}").utf8.count == 3)
    }

    @Test(arguments: [TemplateSet.Engine.text, .html])
    mutating func `a definition counts for its own text alone`(engine: TemplateSet.Engine) throws {
        let usual = try page(#"{{ template "page" . }}"#, as: engine)
        let own = try page(#"{{ define "name" }}x{{ end }}{{ template "page" . }}"#, as: engine)
        #expect(own == #"<a href="/?q=x">x</a>"#)
        #expect(try page(#"{{ template "page" . }} "#, as: engine) == usual + " ")
    }
}
