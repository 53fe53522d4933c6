/// Named templates that can call each other, for text and for HTML.
///
/// A value type: adding definitions to a copy does not change the original.
package struct TemplateSet: Sendable {
    /// How values are printed.
    package enum Engine: Hashable, Sendable {
        /// Without escaping, like Go's text/template.
        case text
        /// Escaped for their position in the HTML, like Go's html/template.
        case html
    }

    /// The functions that templates can call.
    package let functions: FunctionTable
    private(set) var trees: [TemplateText: TemplateTree] = [:]
    /// The compiled templates for the `text` engine. The HTML versions are compiled on demand by
    /// `TemplateLinker`.
    private(set) var programs: [TemplateText: TemplateProgram] = [:]

    /// Creates an empty set. The predefined functions are added to the given ones.
    package init(functions: FunctionTable) {
        self.functions = FunctionTable.builtins.merging(functions)
    }

    /// Creates a set with the templates of another, without parsing them again.
    /// - Parameter functions: Must have all names that these templates call.
    package init(templatesOf other: TemplateSet, functions: FunctionTable) {
        self.init(functions: functions)
        trees = other.trees
        programs = trees.mapValues { TemplateCompiler.compile($0, functions: self.functions) }
    }

    /// Adds the templates that a source defines, and its top level as the template `name`.
    ///
    /// A definition with an empty body does not replace an earlier one that has a body.
    /// Source: Go text/template Template.Parse, AddParseTree.
    /// - Throws: The syntax error.
    package mutating func parse(_ text: String, name: String) throws(TemplateError) {
        let found = try TemplateParser.parse(
            Array(text.utf8), name: TemplateText(name), shownAs: name, functions: functions)
        for (name, tree) in found where accepts(tree) {
            trees[name] = tree
            programs[name] = TemplateCompiler.compile(tree, functions: functions)
        }
    }

    /// Whether to add a definition. An empty one does not replace a template that is already in the set.
    func accepts(_ tree: TemplateTree) -> Bool { !tree.isEmpty || trees[tree.name] == nil }

    /// Sorted bytewise.
    package var definedNames: [String] { trees.keys.sorted().map(\.string) }

    /// Compiles a single source that may call the set's templates. Templates that it defines override the
    /// set's templates for this source only. Use `TemplateLinker` to compile many sources.
    package func compile(_ source: String, as engine: Engine) -> CompiledTemplate {
        var linker = TemplateLinker(self)
        return linker.compile(source, as: engine)
    }
}
