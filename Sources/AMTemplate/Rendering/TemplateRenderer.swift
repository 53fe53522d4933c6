import AMText

/// Runs compiled templates. The interpreter keeps its call stack on the heap, so that endless recursion in a
/// template fails with an error instead of overflowing the thread's stack.
struct TemplateRenderer {
    /// A value, and whether Go would store it in an `interface {}`. For example, Go stores the elements of a
    /// `dict` that way. Error messages show the type of such a value as `interface {}`.
    struct Boxed {
        var value: TemplateValue
        var isBoxed = false
    }

    private struct Variable {
        var content = Boxed(value: .nothing)
        var isSet = false
    }

    /// The state to restore after a called template.
    private struct Frame {
        let program: Int
        let counter: Int
        let variables: Int
        let site: Int32
        let dot: Boxed
    }

    /// A method whose arguments are being evaluated.
    struct Pending {
        let method: TemplateMethod
        let receiver: TemplateValue
    }

    /// A running loop.
    struct Loop {
        enum Elements {
            /// The elements of a list.
            case list
            /// The keys and elements of a map.
            case map
            case signed(TemplateType)
            case unsigned(TemplateType)
        }

        let elements: Elements
        let list: [TemplateValue]
        let entries: [TemplateMap.Entry]
        /// Whether the elements were in an `interface {}`.
        let isBoxed: Bool
        let count: Int
        var next = 0
        let dot: Boxed
        let withs: Int
    }

    let image: LinkedTemplates
    let context: RenderContext
    var program: TemplateProgram
    var programIndex: Int
    var counter = 0
    var stack: [TemplateValue] = []
    private var variables: [Variable] = []
    private var variableBase = 0
    private var frames: [Frame] = []
    var loops: [Loop] = []
    var withs: [Boxed] = []
    var pending: [Pending] = []
    var dot: Boxed
    /// The current node, which error messages refer to.
    var site: Int32 = -1
    /// The remaining steps. The count is written back to the context before each function call.
    var steps: Int
    private var out: [UInt8] = []

    private init(_ image: LinkedTemplates, _ data: TemplateValue, _ context: RenderContext) {
        self.image = image
        self.context = context
        programIndex = 0
        program = image.programs[0]
        steps = context.limits.steps
        dot = Boxed(value: data)
    }

    /// Renders the entry program of `image`.
    static func render(
        _ image: LinkedTemplates, _ data: TemplateValue, root: TemplateValue, _ context: RenderContext
    ) throws(TemplateError) -> TemplateText {
        var renderer = TemplateRenderer(image, data, context)
        renderer.out.reserveCapacity(1024)
        renderer.openVariables(root)
        defer { context.limits.steps = renderer.steps }
        do throws(TemplateError) {
            try renderer.run()
        } catch {
            context.discardedBytes += renderer.out.count
            throw error
        }
        return TemplateText(renderer.out)
    }

    private mutating func openVariables(_ data: TemplateValue) {
        variableBase = variables.count
        variables.append(Variable(content: Boxed(value: data), isSet: true))
        for _ in 1..<max(1, program.tables.variableNames.count) { variables.append(Variable()) }
    }

    mutating func failure(_ message: String, _ kind: TemplateError.Kind = .execution) -> TemplateError {
        program.error(at: site, message, kind)
    }
}

// MARK: - The interpreter

extension TemplateRenderer {
    private mutating func run() throws(TemplateError) {
        var code = program.code
        var literals = program.literals
        while true {
            steps -= 1
            if steps < 0 { throw failure("exceeded maximum number of steps", .limit) }
            let instruction = code[counter]
            counter += 1
            switch instruction {
            case .text(let start, let end):
                try checkOutput(adding: Int(end - start))
                literals.withUnsafeBufferPointer {
                    out.append(contentsOf: UnsafeBufferPointer(rebasing: $0[Int(start)..<Int(end)]))
                }
            case .at(let site): self.site = site
            case .fail(let index): throw failure(program.tables.messages[Int(index)])
            case .constant(let index): stack.append(program.tables.constants[Int(index)])
            case .dot: stack.append(dot.value)
            case .variable(let slot): stack.append(try content(of: slot).value)
            case .dotFields(let chain, let site):
                self.site = site
                stack.append(try fields(of: dot, chain, site))
            case .printDotFields(let chain, let site, let action):
                if try printField(chain) { continue }
                self.site = site
                let value = try fields(of: dot, chain, site)
                self.site = action
                try print(value)
            case .variableFields(let chain, let slot):
                stack.append(try fields(of: try content(of: slot), chain, site))
            case .fields(let chain, let site):
                let receiver = Boxed(value: stack.removeLast())
                stack.append(try fields(of: receiver, chain, site))
            case .unwrap:
                if case .null = stack[stack.count - 1] { stack[stack.count - 1] = .nothing }
            case .fit(let type):
                let value = stack.removeLast()
                stack.append(try fitted(value, program.tables.types[Int(type)]))
            case .declare(let slot):
                set(slot, Boxed(value: stack[stack.count - 1]))
            case .assign(let slot):
                set(try visibleSlot(slot), Boxed(value: stack[stack.count - 1]))
            case .unset(let slot):
                variables[variableBase + Int(slot)] = Variable()
            case .drop: stack.removeLast()
            case .print(let site):
                self.site = site
                try print(stack.removeLast())
            case .call(let index): try call(program.tables.calls[Int(index)])
            case .decide(let isOr, let target):
                if stack[stack.count - 1].isTrue == isOr {
                    counter = Int(target)
                } else {
                    stack.removeLast()
                }
            case .dropBeneath: stack.remove(at: stack.count - 2)
            case .member(let index): try beginMember(program.tables.members[Int(index)])
            case .fitArgument(let index):
                let value = stack.removeLast()
                stack.append(try fitted(value, parameterType(at: index)))
            case .constantArgument(let operand, let index):
                switch TemplateCompiler.constant(
                    program.tables.operands[Int(operand)], for: parameterType(at: index))
                {
                case .success(let value): stack.append(value)
                case .failure(let error): throw failure(error.message)
                }
            case .callMember(let index): try callMember(program.tables.members[Int(index)])
            case .jump(let target): counter = Int(target)
            case .jumpUnless(let target):
                if !stack.removeLast().isTrue { counter = Int(target) }
            case .enterWith(let target):
                let value = stack.removeLast()
                if value.isTrue {
                    withs.append(dot)
                    dot = Boxed(value: value)
                } else {
                    counter = Int(target)
                }
            case .leaveWith: dot = withs.removeLast()
            case .enterRange(let loop, let target): try enterRange(program.tables.loops[Int(loop)], target)
            case .nextElement(let loop, let target):
                try nextElement(program.tables.loops[Int(loop)], target)
            case .continueLoop(let target):
                leaveWiths()
                counter = Int(target)
            case .breakLoop(let target):
                leaveWiths()
                dot = loops.removeLast().dot
                counter = Int(target)
            case .lookUp(let callee, let site): try lookUp(callee, site)
            case .enterTemplate(let callee):
                enterTemplate(callee)
                code = program.code
                literals = program.literals
            case .leaveTemplate:
                guard let frame = frames.popLast() else { return }
                leaveTemplate(frame)
                code = program.code
                literals = program.literals
            }
        }
    }

    // MARK: Output

    private mutating func checkOutput(adding count: Int) throws(TemplateError) {
        if count > context.limits.output - out.count {
            throw failure("exceeded maximum output size (\(context.limits.output) bytes)", .limit)
        }
    }

    /// Prints a single field of the dot, which is the most frequent action.
    /// - Returns: `false` if the field is not a string.
    private mutating func printField(_ chain: Int32) throws(TemplateError) -> Bool {
        guard case .object(let object) = dot.value, program.tables.chains[Int(chain)].count == 1,
            let index = object.type.exportedField(program.tables.chains[Int(chain)][0]),
            case .string(let text, _) = object.field(index)
        else { return false }
        try checkOutput(adding: text.count)
        text.append(to: &out)
        return true
    }

    private mutating func print(_ value: TemplateValue) throws(TemplateError) {
        let left = context.limits.output - out.count
        switch value {
        case .string(let text, _):
            try checkOutput(adding: text.count)
            return text.append(to: &out)
        case .nothing, .null: if !context.isMissingEmpty { out.append(contentsOf: "<no value>".utf8) }
        case .pointer(let object): GoFormat.append(.object(object), to: &out, limit: left)
        default: GoFormat.append(value, to: &out, limit: left)
        }
        try checkOutput(adding: 0)
    }

    // MARK: Variables

    /// Returns the slot that the variable's name refers to now. If the variable's declaration was skipped,
    /// for example by `and`, that is the slot of the outer variable of the same name.
    mutating func visibleSlot(_ slot: Int32) throws(TemplateError) -> Int32 {
        var slot = slot
        while slot >= 0 {
            if variables[variableBase + Int(slot)].isSet { return slot }
            let hidden = program.tables.hidden[Int(slot)]
            if hidden < 0 {
                throw failure("undefined variable: \(program.tables.variableNames[Int(slot)])")
            }
            slot = hidden
        }
        return slot
    }

    private mutating func content(of slot: Int32) throws(TemplateError) -> Boxed {
        let variable = variables[variableBase + Int(slot)]
        if variable.isSet { return variable.content }
        return variables[variableBase + Int(try visibleSlot(slot))].content
    }

    mutating func set(_ slot: Int32, _ content: Boxed) {
        variables[variableBase + Int(slot)] = Variable(content: content, isSet: true)
    }

    // MARK: Templates

    /// The maximum total number of variables in all nested template calls. `RenderLimits.standard` allows
    /// 100,000 nested calls, so this leaves 40 variables for each.
    private static let maximumVariables = 4_000_000

    private mutating func lookUp(_ callee: Int32, _ site: Int32) throws(TemplateError) {
        self.site = site
        if image.links[programIndex][Int(callee)] < 0 {
            var name: [UInt8] = []
            program.tables.callees[Int(callee)].withBytes { Quote.append($0, to: &name) }
            throw failure("template \(GoUTF8.string(name)) not defined")
        }
        if frames.count >= context.limits.depth {
            throw failure("exceeded maximum template depth (\(context.limits.depth))", .limit)
        }
        if variables.count > Self.maximumVariables {
            throw failure("exceeded maximum number of variables (\(Self.maximumVariables))", .limit)
        }
    }

    private mutating func enterTemplate(_ callee: Int32) {
        frames.append(
            Frame(program: programIndex, counter: counter, variables: variableBase, site: site, dot: dot))
        programIndex = Int(image.links[programIndex][Int(callee)])
        program = image.programs[programIndex]
        counter = 0
        let data = stack.removeLast()
        dot = Boxed(value: data)
        openVariables(data)
    }

    private mutating func leaveTemplate(_ frame: Frame) {
        variables.removeSubrange(variableBase...)
        variableBase = frame.variables
        programIndex = frame.program
        program = image.programs[programIndex]
        counter = frame.counter
        site = frame.site
        dot = frame.dot
    }
}
