/// Compiles sources, such as the `title` of a Slack receiver, that may call the templates of one
/// `TemplateSet`.
///
/// Results are cached: identical sources are compiled once, and so is each template of the set that they
/// call, including its HTML-escaped versions.
package struct TemplateLinker {
    private struct Key: Hashable {
        let source: TemplateText
        let engine: TemplateSet.Engine
    }

    /// The template name given to the top level of each source.
    private static let entry: TemplateText = ""

    private let set: TemplateSet
    private var compiled: [Key: CompiledTemplate] = [:]
    private var walks = HTMLWalks()
    /// The compiled HTML-escaped templates, by `EscapedTree.number`.
    private var escapedPrograms: [Int: TemplateProgram] = [:]
    private lazy var htmlFunctions = set.functions.adding(HTMLEscaper.functions)
    /// The number of programs compiled so far.
    package private(set) var programCount = 0

    package init(_ set: TemplateSet) { self.set = set }

    /// The number of templates escaped for HTML so far.
    package var escapedCount: Int { walks.treeCount }

    /// Compiles a source. Templates that it defines override the set's templates for this source only.
    package mutating func compile(_ source: String, as engine: TemplateSet.Engine) -> CompiledTemplate {
        if source.isEmpty { return .empty }
        let key = Key(source: TemplateText(source), engine: engine)
        if let known = compiled[key] { return known }
        let template: CompiledTemplate
        do throws(TemplateError) {
            let own = try TemplateParser.parse(
                Array(source.utf8), name: Self.entry, shownAs: "", functions: set.functions
            ).filter { $0.key == Self.entry || set.accepts($0.value) }
            template = engine == .html ? escaped(own) : CompiledTemplate(linked(own))
        } catch {
            template = CompiledTemplate(failure: error)
        }
        compiled[key] = template
        return template
    }

    private mutating func linked(_ own: [TemplateText: TemplateTree]) -> LinkedTemplates {
        let programs = own.mapValues { TemplateCompiler.compile($0, functions: set.functions) }
        programCount += programs.count
        guard let first = programs[Self.entry] else { preconditionFailure("Each text has an entry.") }
        return LinkedTemplates(first) { programs[$0] ?? set.programs[$0] }
    }

    private mutating func escaped(_ own: [TemplateText: TemplateTree]) -> CompiledTemplate {
        let safe: [TemplateText: EscapedTree]
        do throws(TemplateError) {
            safe = try HTMLEscaper.escape(own, entry: Self.entry, shared: set.trees, walks: &walks)
        } catch {
            return CompiledTemplate(failure: error, undefinedReferences: linked(own).undefined)
        }
        guard let root = safe[Self.entry] else { preconditionFailure("The entry keeps its name.") }
        return CompiledTemplate(LinkedTemplates(program(of: root)) { safe[$0].map { program(of: $0) } })
    }

    private mutating func program(of escaped: EscapedTree) -> TemplateProgram {
        if let known = escapedPrograms[escaped.number] { return known }
        let program = TemplateCompiler.compile(escaped.tree, functions: htmlFunctions)
        programCount += 1
        escapedPrograms[escaped.number] = program
        return program
    }
}
