import AMText

/// Compiles one template to a program: assigns slots to variables, looks up functions and evaluates
/// constants.
/// Source: Go text/template exec.go. The order of evaluation and the nodes that errors name are the same.
struct TemplateCompiler {
    private typealias Tables = TemplateProgram.Tables

    /// The loop whose body is being compiled.
    private struct OpenLoop {
        var continues: [Int] = []
        var breaks: [Int] = []
        /// The slots of variables whose declaration an iteration may skip, for example inside `and`. They are
        /// unset after each iteration, so that no old value remains.
        var possiblyUnset: [Int32] = []
    }

    private let functions: FunctionTable
    private var code: [TemplateInstruction] = []
    private var literals: [UInt8] = []
    private var tables = Tables()
    /// The visible variables, by name.
    private var scope: [(name: String, slot: Int32)] = []
    private var loops: [OpenLoop] = []
    /// The number of enclosing constructs that may skip the current code: `and`, `or` and method arguments.
    private var conditionalDepth = 0

    private init(functions: FunctionTable) { self.functions = functions }

    static func compile(_ tree: TemplateTree, functions: FunctionTable) -> TemplateProgram {
        var compiler = TemplateCompiler(functions: functions)
        _ = compiler.newVariable("$")
        compiler.list(tree.nodes)
        compiler.emit(.leaveTemplate)
        return TemplateProgram(
            tree, code: compiler.code, literals: compiler.literals, tables: compiler.tables)
    }
}

// MARK: - Tables

extension TemplateCompiler {
    @discardableResult
    private mutating func emit(_ instruction: TemplateInstruction) -> Int {
        code.append(instruction)
        return code.count - 1
    }

    private var here: Int32 { Int32(code.count) }

    private static func add<Element>(_ element: Element, to table: inout [Element]) -> Int32 {
        table.append(element)
        return Int32(table.count - 1)
    }

    private mutating func site(_ position: Int, _ node: TemplateProgram.Site.Node) -> Int32 {
        Self.add(TemplateProgram.Site(position: position, node: node), to: &tables.sites)
    }

    private mutating func site(_ operand: OperandNode) -> Int32 { site(operand.position, .operand(operand)) }

    private mutating func chain(_ names: [String]) -> Int32 {
        Self.add(names.map { TemplateName($0) }, to: &tables.chains)
    }

    private mutating func enter(_ operand: OperandNode) {
        let siteIndex = site(operand)
        emit(.at(siteIndex))
    }

    private mutating func fail(_ message: String) {
        let index = Self.add(message, to: &tables.messages)
        emit(.fail(index))
    }

    private mutating func constant(_ value: TemplateValue) {
        let index = Self.add(value, to: &tables.constants)
        emit(.constant(index))
    }

    private static func shown(_ operand: OperandNode) -> String {
        var out: [UInt8] = []
        operand.write(to: &out)
        return GoUTF8.string(out)
    }

    // MARK: Variables

    private mutating func newVariable(_ name: String) -> Int32 {
        let slot = Self.add(name, to: &tables.variableNames)
        tables.hidden.append(lookUp(name) ?? -1)
        scope.append((name, slot))
        if conditionalDepth > 0 {
            for i in loops.indices { loops[i].possiblyUnset.append(slot) }
        }
        return slot
    }

    private func lookUp(_ name: String) -> Int32? {
        scope.last { $0.name.sameBytes(as: name) }?.slot
    }
}

// MARK: - Nodes

extension TemplateCompiler {
    private mutating func list(_ nodes: [TemplateNode]) {
        for node in nodes { self.node(node) }
    }

    private mutating func node(_ node: TemplateNode) {
        switch node {
        case .text(let node):
            if node.text.isEmpty { return }
            let start = Int32(literals.count)
            node.text.append(to: &literals)
            emit(.text(start, Int32(literals.count)))
        case .action(let node):
            pipeline(node.pipeline, isUnwrapped: false)
            if node.pipeline.declarations.isEmpty {
                let action = site(node.position, .action(node))
                if node.pipeline.isField, case .dotFields(let chain, let site) = code[code.count - 1] {
                    // Fast path for `{{.Field}}`, the most frequent action: one instruction that does not use
                    // the stack.
                    code[code.count - 1] = .printDotFields(chain: chain, site: site, action: action)
                } else {
                    emit(.print(site: action))
                }
            } else {
                emit(.drop)
            }
        case .branch(let node):
            let variables = scope.count
            if node.kind == .range { range(node) } else { choice(node) }
            scope.removeSubrange(variables...)
        case .call(let node):
            let callee = Self.add(node.name, to: &tables.callees)
            emit(.lookUp(callee: callee, site: site(node.position, .call(node))))
            if let argument = node.pipeline {
                pipeline(argument, isUnwrapped: true)
            } else {
                constant(.nothing)
            }
            emit(.enterTemplate(callee))
        case .breakLoop:
            let address = emit(.breakLoop(0))
            loops[loops.count - 1].breaks.append(address)
        case .continueLoop:
            let address = emit(.continueLoop(0))
            loops[loops.count - 1].continues.append(address)
        }
    }

    private mutating func choice(_ node: BranchNode) {
        pipeline(node.pipeline, isUnwrapped: node.kind == .with)
        let isWith = node.kind == .with
        let test = emit(.jump(0))
        let variables = scope.count
        list(node.list)
        scope.removeSubrange(variables...)
        if isWith { emit(.leaveWith) }
        guard let elseList = node.elseList else {
            code[test] = isWith ? .enterWith(here) : .jumpUnless(here)
            return
        }
        let end = emit(.jump(0))
        code[test] = isWith ? .enterWith(here) : .jumpUnless(here)
        list(elseList)
        code[end] = .jump(here)
    }

    private mutating func range(_ node: BranchNode) {
        let slots = pipeline(node.pipeline, isUnwrapped: true)
        let variables: TemplateProgram.Loop.Variables =
            switch slots.count {
            case 0: .none
            case 1: .element(slots[0])
            default: .both(key: slots[0], element: slots[1])
            }
        let shape = TemplateProgram.Loop(
            variables: variables, isAssignment: node.pipeline.isAssignment)
        let loop = Self.add(shape, to: &tables.loops)
        let start = emit(.enterRange(loop: loop, target: 0))
        let skip = emit(.jump(0))
        let body = here
        loops.append(OpenLoop())
        let scoped = scope.count
        list(node.list)
        scope.removeSubrange(scoped...)
        let open = loops.removeLast()
        for address in open.continues { code[address] = .continueLoop(here) }
        for slot in open.possiblyUnset { emit(.unset(slot: slot)) }
        code[skip] = .jump(here)
        emit(.nextElement(loop: loop, target: body))
        if let elseList = node.elseList {
            let end = emit(.jump(0))
            code[start] = .enterRange(loop: loop, target: here)
            list(elseList)
            code[end] = .jump(here)
        } else {
            code[start] = .enterRange(loop: loop, target: here)
        }
        for address in open.breaks { code[address] = .breakLoop(here) }
    }
}

// MARK: - Pipelines

extension TemplateCompiler {
    /// Emits code that pushes the value of a pipeline.
    /// - Parameter isUnwrapped: Whether to convert a nil result (`.null`) to "no value" (`.nothing`). Callers
    ///   that treat both alike pass false to save an instruction.
    /// - Returns: The slots of the pipeline's variables.
    @discardableResult
    private mutating func pipeline(_ node: PipelineNode, isUnwrapped: Bool) -> [Int32] {
        if case .pipeline = node.commands[0].arguments[0] {
            // Error messages name the current node. Most operands set that node themselves, but a pipeline in
            // parentheses does not, so it is set here.
            emit(.at(site(node.position, .pipeline(node))))
        }
        for (i, command) in node.commands.enumerated() {
            self.command(command, hasPipedArgument: i > 0)
            let isLast = i == node.commands.count - 1
            if !isLast || isUnwrapped || !node.declarations.isEmpty { emit(.unwrap) }
        }
        return node.declarations.map { variable in
            guard node.isAssignment else {
                let slot = newVariable(variable.name)
                emit(.declare(slot: slot))
                return slot
            }
            guard let slot = lookUp(variable.name) else {
                fail("undefined variable: \(variable.name)")
                return 0
            }
            emit(.assign(slot: slot))
            return slot
        }
    }

    private mutating func command(_ node: CommandNode, hasPipedArgument: Bool) {
        let first = node.arguments[0]
        let arguments = node.arguments.dropFirst()
        let isGivenArguments = hasPipedArgument || !arguments.isEmpty
        switch first {
        case .function(let name, _):
            enter(first)
            let siteIndex = site(node.position, .command(node))
            call(name, Array(arguments), hasPipedArgument: hasPipedArgument, site: siteIndex)
        case .field, .chain, .variable:
            access(first, Array(arguments), hasPipedArgument: hasPipedArgument)
        case .pipeline(let inner):
            if isGivenArguments {
                fail("can't give argument to non-function \(Self.shown(first))")
            } else {
                pipeline(inner, isUnwrapped: true)
            }
        case .dot, .null, .bool, .string, .number:
            enter(first)
            if isGivenArguments { return fail("can't give argument to non-function \(Self.shown(first))") }
            switch first {
            case .dot: emit(.dot)
            case .null: fail("nil is not a command")
            default: push(Self.untypedConstant(first))
            }
        }
    }

    private mutating func push(_ value: Result<TemplateValue, TemplateCallError>) {
        switch value {
        case .success(let value): constant(value)
        case .failure(let error): fail(error.message)
        }
    }

    /// Emits code that pushes the value of `.A.B`, `$x.A.B` or `(pipeline).A.B`. If the last name is a
    /// method, it gets the arguments.
    private mutating func access(_ operand: OperandNode, _ arguments: [OperandNode], hasPipedArgument: Bool) {
        let isPlain = arguments.isEmpty && !hasPipedArgument
        switch operand {
        case .field(let node):
            let site = site(operand)
            if isPlain {
                emit(.dotFields(chain: chain(node.names), site: site))
            } else {
                emit(.at(site))
                emit(.dot)
                members(node.names, arguments, hasPipedArgument: hasPipedArgument, site: site)
            }
        case .variable(let node):
            let site = site(operand)
            emit(.at(site))
            guard let slot = lookUp(node.name) else { return fail("undefined variable: \(node.name)") }
            if isPlain && !node.fields.isEmpty {
                emit(.variableFields(chain: chain(node.fields), slot: slot))
                return
            }
            emit(.variable(slot: slot))
            if !node.fields.isEmpty {
                members(node.fields, arguments, hasPipedArgument: hasPipedArgument, site: site)
            } else if !isPlain {
                fail("can't give argument to non-function \(Self.shown(operand))")
            }
        case .chain(let node):
            let site = site(operand)
            emit(.at(site))
            argument(node.base, nil)
            members(node.fields, arguments, hasPipedArgument: hasPipedArgument, site: site)
        default: preconditionFailure("Only fields and variables are accessed.")
        }
    }

    /// Emits code that replaces the value on top of the stack with the result of `.A.B` on it. The last name
    /// gets the arguments.
    private mutating func members(
        _ names: [String], _ arguments: [OperandNode], hasPipedArgument: Bool, site: Int32
    ) {
        if arguments.isEmpty && !hasPipedArgument {
            emit(.fields(chain: chain(names), site: site))
            return
        }
        if names.count > 1 {
            emit(.fields(chain: chain(names.dropLast()), site: site))
        }
        let member = TemplateProgram.Member(
            name: TemplateName(names[names.count - 1]), argumentCount: arguments.count,
            hasPipedArgument: hasPipedArgument,
            site: site,
            end: 0)
        let index = Self.add(member, to: &tables.members)
        emit(.member(index))
        conditionalDepth += 1
        for (i, operand) in arguments.enumerated() {
            let i = Int32(i)
            switch operand {
            case .null, .bool, .string, .number:
                enter(operand)
                emit(.constantArgument(operand: Self.add(operand, to: &tables.operands), index: i))
            default:
                argument(operand, nil)
                emit(.fitArgument(i))
            }
        }
        conditionalDepth -= 1
        emit(.callMember(index))
        tables.members[Int(index)].end = here
    }
}

// MARK: - Functions and arguments

extension TemplateCompiler {
    /// Emits code that pushes the result of a function call. The caller has already set the node for errors
    /// with `enter`. If `hasPipedArgument` is set, the last argument is piped in, as `x` in `x | f`, and is already
    /// on the stack.
    private mutating func call(
        _ name: String, _ arguments: [OperandNode], hasPipedArgument: Bool, site: Int32
    ) {
        guard let function = functions[name] else {
            return fail("\(Quote.quote(name)) is not a defined function")
        }
        let parameters = function.parameters
        let count = arguments.count + (hasPipedArgument ? 1 : 0)
        if let problem = parameters.problem(name, count: count, written: arguments.count) {
            return fail(problem)
        }
        if name == "and" || name == "or" {
            return shortCircuit(arguments, isOr: name == "or", hasPipedArgument: hasPipedArgument)
        }
        for (i, operand) in arguments.enumerated() { argument(operand, parameters.type(at: i)) }
        var callee: TemplateText?
        if name == "call" { callee = arguments.first.map { TemplateText(Self.shown($0)) } ?? "" }
        let call = TemplateProgram.Call(
            function: function, argumentCount: arguments.count, hasPipedArgument: hasPipedArgument,
            site: site,
            callee: callee)
        emit(.call(Self.add(call, to: &tables.calls)))
    }

    /// Compiles `and` and `or`, which evaluate arguments until one decides the result.
    private mutating func shortCircuit(_ arguments: [OperandNode], isOr: Bool, hasPipedArgument: Bool) {
        var exits: [Int] = []
        conditionalDepth += 1
        for (i, operand) in arguments.enumerated() {
            argument(operand, .anything)
            // The last argument is the result, whatever its value is.
            if i < arguments.count - 1 || hasPipedArgument { exits.append(emit(.jump(0))) }
        }
        conditionalDepth -= 1
        if hasPipedArgument {
            let end = emit(.jump(0))
            for address in exits { code[address] = .decide(isOr: isOr, target: here) }
            emit(.dropBeneath)
            code[end] = .jump(here)
        } else {
            for address in exits { code[address] = .decide(isOr: isOr, target: here) }
        }
    }

    /// Pushes the value of an argument for a parameter of this type; nil accepts any type.
    private mutating func argument(_ operand: OperandNode, _ type: TemplateType?) {
        switch operand {
        case .null, .bool, .string, .number:
            enter(operand)
            return push(Self.constant(operand, for: type ?? .any))
        case .dot:
            enter(operand)
            emit(.dot)
        case .field, .variable, .chain:
            access(operand, [], hasPipedArgument: false)
        case .function(let name, _):
            enter(operand)
            call(name, [], hasPipedArgument: false, site: site(operand))
        case .pipeline(let node):
            enter(operand)
            pipeline(node, isUnwrapped: true)
        }
        if let type, type.kind != .anything { emit(.fit(type: Self.add(type, to: &tables.types))) }
    }

    /// Converts a constant to the type of a parameter.
    /// Source: Go text/template evalArg.
    static func constant(
        _ operand: OperandNode, for type: TemplateType
    ) -> Result<TemplateValue, TemplateCallError> {
        func failure(_ message: String) -> Result<TemplateValue, TemplateCallError> {
            .failure(TemplateCallError(message))
        }
        if case .null = operand {
            if type.kind == .anything { return .success(.nothing) }
            return type.isNillable ? .success(type.zero) : failure("cannot assign nil to \(type.name)")
        }
        let shown = shown(operand)
        switch (type.kind, operand) {
        case (.interface, _), (.anything, _): return untypedConstant(operand)
        case (.string, .string(let node)): return .success(.string(node.text, type))
        case (.string, _): return failure("expected string; found \(shown)")
        case (.bool, .bool(let value, _)): return .success(.bool(value))
        case (.bool, _): return failure("expected bool; found \(shown)")
        case (.int, .number(let node)):
            if let value = node.int { return .success(.int(value, type)) }
        case (.uint, .number(let node)):
            if let value = node.uint { return .success(.uint(value, type)) }
        case (.float, .number(let node)):
            if let value = node.float { return .success(.float(value)) }
        case (.complex, .number(let node)):
            if let value = node.complex { return .success(.complex(value.real, value.imaginary)) }
        default: break
        }
        switch type.kind {
        case .int: return failure("expected integer; found \(shown)")
        case .uint: return failure("expected unsigned integer; found \(shown)")
        case .float: return failure("expected float; found \(shown)")
        case .complex: return failure("expected complex; found \(shown)")
        default: return failure("can't handle \(shown) for arg of type \(type.name)")
        }
    }

    /// The value of a constant where no type is expected.
    /// Source: Go text/template idealConstant.
    private static func untypedConstant(_ operand: OperandNode) -> Result<TemplateValue, TemplateCallError> {
        switch operand {
        case .bool(let value, _): return .success(.bool(value))
        case .string(let node): return .success(.text(node.text))
        case .number(let node):
            let text = node.spelling.bytes
            if let value = node.complex { return .success(.complex(value.real, value.imaginary)) }
            let isHex =
                text.count > 2 && text[0] == UInt8(ascii: "0") && text[1] | 0x20 == UInt8(ascii: "x")
                && !text.contains { $0 | 0x20 == UInt8(ascii: "p") }
            let looksFloating = text.contains {
                $0 == UInt8(ascii: ".") || $0 | 0x20 == UInt8(ascii: "e") || $0 | 0x20 == UInt8(ascii: "p")
            }
            if let value = node.float, looksFloating, !isHex, !node.isCharacter {
                return .success(.float(value))
            }
            if let value = node.int { return .success(.int(value, .int)) }
            return .failure(TemplateCallError("\(node.spelling.string) overflows int"))
        default: return .success(.nothing)
        }
    }
}

extension PipelineNode {
    /// Whether the pipeline is only a field access such as `.A.B`.
    fileprivate var isField: Bool {
        guard commands.count == 1, commands[0].arguments.count == 1, case .field = commands[0].arguments[0]
        else { return false }
        return true
    }
}

extension TemplateParameters {
    /// Returns the error message if `count` is the wrong number of arguments, or nil if it is right. `count`
    /// includes an argument that is piped in; `written` does not.
    func problem(_ name: String, count: Int, written: Int) -> String? {
        let fixed = types.count - 1
        if isVariadic {
            if count >= fixed { return nil }
            return "wrong number of args for \(name): want at least \(fixed) got \(written)"
        }
        if count == types.count { return nil }
        return "wrong number of args for \(name): want \(types.count) got \(count)"
    }
}
