/// The templates that a source defines, and the functions, fields and templates that it uses. They are found
/// without rendering, so branches that never run are included.
package struct TemplateNames: Sendable {
    /// Where a value comes from, as far as the syntax shows.
    package enum Origin: Sendable, Hashable {
        /// The data (`.`) that was passed to the named template.
        case argument(of: String)
        /// The result of a field, a method or a function.
        case result(of: String)
        /// Anything else, such as an element of a list.
        case other
    }

    package struct Use: Sendable {
        package enum Kind: String, Sendable { case function, field, template }

        package let kind: Kind
        package let name: String
        fileprivate let subject: Value
        /// The byte offset in the source.
        package let position: Int
    }

    package private(set) var defined: Set<String> = []
    /// In source order.
    package private(set) var uses: [Use] = []

    /// The data-flow graph, with one node for each value in the source. A node has either an origin or a list
    /// of the values that it may be. For example, the `alternatives` of `or a b` are `a` and `b`.
    private var values: [(origin: Origin?, alternatives: [Value])] = []

    /// An index into `values`.
    fileprivate typealias Value = Int
    /// The variables by name. The dot is among them as `.`.
    private typealias Scope = [String: Value]

    /// Parses a template source and collects its names.
    /// - Throws: The syntax error.
    package init(in text: String, functions: FunctionTable) throws(TemplateError) {
        let trees = try TemplateParser.parse(Array(text.utf8), name: "", shownAs: "", functions: functions)
        for tree in trees.values.sorted(by: { $0.name < $1.name }) {
            let name = tree.name.string
            defined.insert(name)
            let scope = [".": value(from: .argument(of: name)), "$": value(from: .argument(of: name))]
            read(tree.nodes, scope)
        }
        uses.sort { $0.position < $1.position }
    }

    /// Returns the possible origins of the value whose field is accessed, or that is passed to the called
    /// template. Empty if the value is a constant.
    package func origins(of use: Use) -> Set<Origin> {
        var (seen, open): (Set<Value>, [Value]) = ([use.subject], [use.subject])
        while let next = open.popLast() {
            open += values[next].alternatives.filter { seen.insert($0).inserted }
        }
        return Set(seen.compactMap { values[$0].origin })
    }

    private mutating func value(from origin: Origin? = nil, oneOf alternatives: [Value] = []) -> Value {
        values.append((origin, alternatives))
        return values.count - 1
    }

    private mutating func read(_ nodes: [TemplateNode], _ outer: Scope) {
        var scope = outer
        var declared: Set<String> = []
        func set(_ pipeline: PipelineNode, to result: Value) {
            for name in pipeline.declarations.map(\.name) {
                let new = value(oneOf: [result])
                scope[name] = new
                if !pipeline.isAssignment { declared.insert(name) }
                // This block may assign to a variable that was declared outside it. The block may or may not
                // run, so that variable can have the old or the new value. Adding the new value to the old
                // node also covers earlier uses, which see the new value in the next iteration of a loop.
                if !declared.contains(name), let old = outer[name] { values[old].alternatives.append(new) }
            }
        }
        for node in nodes {
            switch node {
            case .action(let action): set(action.pipeline, to: read(action.pipeline, scope))
            case .branch(let branch):
                let condition = read(branch.pipeline, scope)
                let result = branch.kind == .range ? value(from: .other) : condition
                if branch.pipeline.isAssignment { set(branch.pipeline, to: result) }
                var inner = scope
                for variable in branch.pipeline.declarations where !branch.pipeline.isAssignment {
                    inner[variable.name] = value(oneOf: [result])
                }
                read(branch.elseList ?? [], inner)
                if branch.kind != .if { inner["."] = result }
                read(branch.list, inner)
            case .call(let call):
                let data = call.pipeline.map { read($0, scope) } ?? value(from: .other)
                uses.append(
                    Use(kind: .template, name: call.name.string, subject: data, position: call.position))
            case .text, .breakLoop, .continueLoop: break
            }
        }
    }

    private mutating func read(_ pipeline: PipelineNode, _ scope: Scope) -> Value {
        var piped: Value?
        for command in pipeline.commands {
            let operands = command.arguments.map { read(operand: $0, scope) }
            let arguments = Array(operands.dropFirst()) + (piped.map { [$0] } ?? [])
            switch command.arguments.first {
            case .function("or", _): piped = value(oneOf: arguments)
            // `and` returns its last argument, unless an earlier one is empty. Empty results are ignored
            // here, so only the last argument counts.
            case .function("and", _): piped = arguments.last
            default: piped = operands.first
            }
        }
        return piped ?? value(from: .other)
    }

    private mutating func read(operand: OperandNode, _ scope: Scope) -> Value {
        switch operand {
        case .dot: return scope["."] ?? value(from: .other)
        case .field(let node): return read(fields: node.names, of: scope["."], node.position)
        case .variable(let node): return read(fields: node.fields, of: scope[node.name], node.position)
        case .chain(let node):
            let base = read(operand: node.base, scope)
            return read(fields: node.fields, of: base, node.position)
        case .function(let name, let position):
            let subject = value(from: .other)
            uses.append(Use(kind: .function, name: name, subject: subject, position: position))
            return value(from: .result(of: name))
        case .pipeline(let node): return read(node, scope)
        case .null, .bool, .string, .number: return value()
        }
    }

    private mutating func read(fields: [String], of base: Value?, _ position: Int) -> Value {
        var subject = base ?? value(from: .other)
        for name in fields {
            uses.append(Use(kind: .field, name: name, subject: subject, position: position))
            subject = value(from: .result(of: name))
        }
        return subject
    }
}
