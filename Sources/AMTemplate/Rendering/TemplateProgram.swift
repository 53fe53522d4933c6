import AMText

/// An instruction of `TemplateRenderer`, which is a stack machine. Most associated numbers are indexes into
/// `TemplateProgram.Tables`; jump targets are indexes into the code.
///
/// The "dot" is the current data (`.`), a "chain" is a list of field names such as `.A.B`, and a "site" is a
/// node of the source that an error message can point to.
enum TemplateInstruction {
    /// Appends the bytes of `TemplateProgram.literals` between two offsets to the output.
    case text(Int32, Int32)
    /// Sets the current node, which error messages refer to.
    case at(Int32)
    /// Fails with a message at the current node.
    case fail(Int32)
    /// Pushes a constant.
    case constant(Int32)
    /// Pushes the dot.
    case dot
    /// Pushes a variable.
    case variable(slot: Int32)
    /// Sets the current node and pushes the value of a chain of fields of the dot.
    case dotFields(chain: Int32, site: Int32)
    /// Prints a chain of fields of the dot: the fast path for an action such as `{{.A.B}}`.
    case printDotFields(chain: Int32, site: Int32, action: Int32)
    /// Pushes the value of a chain of fields of a variable.
    case variableFields(chain: Int32, slot: Int32)
    /// Replaces a value with the value of a chain of its fields. If a method fails, the error names the site.
    case fields(chain: Int32, site: Int32)
    /// If the top value is Go's nil (`.null`), replaces it with "no value" (`.nothing`).
    case unwrap
    /// Converts a value to the type of a parameter.
    case fit(type: Int32)
    /// Assigns the value to a new or existing variable and leaves it on the stack.
    case declare(slot: Int32)
    case assign(slot: Int32)
    /// Marks a variable as unset.
    case unset(slot: Int32)
    case drop
    /// Sets the current node and prints a value.
    case print(site: Int32)
    case call(Int32)
    /// Short-circuits `and` or `or`: if the top value is false for `and` or true for `or`, keeps it as the
    /// result and jumps. Otherwise pops it.
    case decide(isOr: Bool, target: Int32)
    /// Removes the value beneath the top one.
    case dropBeneath
    /// Begins a call of a method, whose arguments follow.
    case member(Int32)
    /// Converts an argument of the method to the type of its parameter.
    case fitArgument(Int32)
    /// Pushes a constant as the method's argument number `index`, converted to the type of that parameter.
    case constantArgument(operand: Int32, index: Int32)
    case callMember(Int32)
    case jump(Int32)
    /// Pops a value and jumps if it is false.
    case jumpUnless(Int32)
    /// Pops a value and makes it the dot, or jumps if it is false.
    case enterWith(Int32)
    case leaveWith
    /// Begins a loop over a value, or jumps if it is empty.
    case enterRange(loop: Int32, target: Int32)
    /// Jumps back for the next element, or ends the loop if there is none.
    case nextElement(loop: Int32, target: Int32)
    /// `{{continue}}` and `{{break}}`: leave the `with` blocks inside the loop, and jump to its next
    /// iteration or its end.
    case continueLoop(Int32)
    case breakLoop(Int32)
    /// Sets the current node to a `{{template}}` call, and fails if the template is undefined or a limit is
    /// reached.
    case lookUp(callee: Int32, site: Int32)
    /// Calls a template with a value as its dot.
    case enterTemplate(Int32)
    case leaveTemplate
}

/// A compiled template.
final class TemplateProgram: Sendable {
    struct Call: Sendable {
        let function: TemplateFunction
        /// The number of arguments in the source.
        let argumentCount: Int
        /// Whether a further, last argument is piped in, as `x` in `x | f`.
        let hasPipedArgument: Bool
        /// The node to which errors of the function are attributed.
        let site: Int32
        /// The operand's source text, for the errors of the builtin `call`. Nil for other functions.
        let callee: TemplateText?
    }

    /// A method call with arguments, such as `.StartsAt.Format "15:04"`.
    struct Member: Sendable {
        let name: TemplateName
        let argumentCount: Int
        let hasPipedArgument: Bool
        let site: Int32
        /// The instruction after the call. If the receiver is "no value", the renderer skips the call and
        /// jumps there.
        var end: Int32
    }

    struct Loop: Sendable {
        enum Variables: Sendable {
            case none
            case element(Int32)
            case both(key: Int32, element: Int32)
        }

        let variables: Variables
        /// Whether the loop assigns to existing variables (`=`) instead of declaring new ones (`:=`).
        let isAssignment: Bool
    }

    /// A node that error messages can refer to.
    struct Site: Sendable {
        enum Node: Sendable {
            case operand(OperandNode)
            case command(CommandNode)
            case pipeline(PipelineNode)
            case action(ActionNode)
            case call(CallNode)
        }

        let position: Int
        let node: Node
    }

    /// The tables that the instructions refer to.
    struct Tables: Sendable {
        var sites: [Site] = []
        var messages: [String] = []
        var constants: [TemplateValue] = []
        var chains: [[TemplateName]] = []
        var types: [TemplateType] = []
        var calls: [Call] = []
        var members: [Member] = []
        var operands: [OperandNode] = []
        var loops: [Loop] = []
        var callees: [TemplateText] = []
        /// For each variable, the slot of the variable that it shadows, or -1.
        var hidden: [Int32] = []
        var variableNames: [String] = []
    }

    let name: TemplateText
    let source: TemplateSource
    let code: [TemplateInstruction]
    /// The literal text between actions, concatenated.
    let literals: [UInt8]
    let tables: Tables

    init(_ tree: TemplateTree, code: [TemplateInstruction], literals: [UInt8], tables: Tables) {
        name = tree.name
        source = tree.source
        self.code = code
        self.literals = literals
        self.tables = tables
    }

    /// Whether the program reads its data.
    var readsData: Bool {
        code.contains { instruction in
            switch instruction {
            case .dot, .dotFields, .printDotFields: true
            // The first variable is `$`.
            case .variable(slot: 0), .variableFields(chain: _, slot: 0): true
            default: false
            }
        }
    }

    /// Creates an execution error at a node of this program.
    func error(at site: Int32, _ message: String, _ kind: TemplateError.Kind = .execution) -> TemplateError {
        var out: [UInt8] = []
        name.withBytes { Quote.append($0, to: &out) }
        guard site >= 0 else { return TemplateError(kind, "template: \(name.string): \(message)") }
        let found = tables.sites[Int(site)]
        let (line, column) = source.location(of: found.position)
        out.append(contentsOf: " at <".utf8)
        switch found.node {
        case .operand(let node): node.write(to: &out)
        case .command(let node): node.write(to: &out)
        case .pipeline(let node): node.write(to: &out)
        case .action(let node): node.write(to: &out)
        case .call(let node): node.write(to: &out)
        }
        out.append(contentsOf: ">: \(message)".utf8)
        return TemplateError(
            kind, "template: \(source.name):\(line):\(column): executing \(GoUTF8.string(out))")
    }
}
