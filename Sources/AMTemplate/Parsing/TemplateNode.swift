/// A node in the syntax tree of a template. Trees are values: rewriting one creates a new tree.
/// Source: Go text/template/parse.
package indirect enum TemplateNode: Sendable {
    case text(TextNode)
    /// `{{pipeline}}`.
    case action(ActionNode)
    /// `{{if}}`, `{{with}}` or `{{range}}` up to its `{{end}}`.
    case branch(BranchNode)
    /// `{{template "name" pipeline}}`.
    case call(CallNode)
    /// `{{break}}`, with its position.
    case breakLoop(Int)
    /// `{{continue}}`, with its position.
    case continueLoop(Int)
}

package struct TextNode: Sendable {
    /// The byte offset in the source.
    package let position: Int
    package var text: TemplateText

    package init(position: Int, text: TemplateText) {
        self.position = position
        self.text = text
    }
}

/// An action that prints the value of a pipeline, or sets a variable.
package struct ActionNode: Sendable {
    /// The byte offset in the source.
    package let position: Int
    /// The line number, starting at 1.
    package let line: Int
    package var pipeline: PipelineNode

    package init(position: Int, line: Int, pipeline: PipelineNode) {
        self.position = position
        self.line = line
        self.pipeline = pipeline
    }
}

/// An `if`, `with` or `range` block.
package struct BranchNode: Sendable {
    /// The type of the block; the raw value is its keyword.
    package enum Kind: String, Sendable {
        case `if`
        /// Like `if`, but also sets `.` to the value of the condition.
        case with
        case range
    }

    package let kind: Kind
    /// The byte offset in the source.
    package let position: Int
    /// The line number, starting at 1.
    package let line: Int
    /// The condition, or the value to loop over.
    package var pipeline: PipelineNode
    /// The nodes to render if the condition is true, or for each element.
    package var list: [TemplateNode]
    /// The nodes to render otherwise; nil without `{{else}}`.
    package var elseList: [TemplateNode]?

    package init(
        kind: Kind, position: Int, line: Int, pipeline: PipelineNode, list: [TemplateNode],
        elseList: [TemplateNode]?
    ) {
        self.kind = kind
        self.position = position
        self.line = line
        self.pipeline = pipeline
        self.list = list
        self.elseList = elseList
    }
}

/// A call of a named template.
package struct CallNode: Sendable {
    /// The byte offset of the name in the source.
    package let position: Int
    /// The line number, starting at 1.
    package let line: Int
    package var name: TemplateText
    /// The value for the template's dot; nil if there is none.
    package var pipeline: PipelineNode?

    package init(position: Int, line: Int, name: TemplateText, pipeline: PipelineNode?) {
        self.position = position
        self.line = line
        self.name = name
        self.pipeline = pipeline
    }
}

/// A sequence of commands, each of which passes its value to the next, with optional variables that receive
/// the result.
package struct PipelineNode: Sendable {
    /// The byte offset in the source.
    package let position: Int
    /// The line number, starting at 1.
    package let line: Int
    /// Whether the variables are assigned (`=`) and not declared (`:=`).
    package var isAssignment: Bool
    /// The variables on the left of `:=` or `=`. Their `fields` are always empty.
    package var declarations: [VariableNode]
    package var commands: [CommandNode]

    package init(
        position: Int, line: Int, isAssignment: Bool = false, declarations: [VariableNode] = [],
        commands: [CommandNode]
    ) {
        self.position = position
        self.line = line
        self.isAssignment = isAssignment
        self.declarations = declarations
        self.commands = commands
    }
}

/// One stage of a pipeline: a value, or a function or method with its arguments.
package struct CommandNode: Sendable {
    /// The byte offset in the source.
    package let position: Int
    /// The operands; the first one is evaluated with the others as arguments.
    package var arguments: [OperandNode]

    package init(position: Int, arguments: [OperandNode]) {
        self.position = position
        self.arguments = arguments
    }
}

/// An operand of a command.
package indirect enum OperandNode: Sendable {
    /// `.`, with its position.
    case dot(Int)
    /// `nil`, with its position.
    case null(Int)
    /// `true` or `false`, with its position.
    case bool(Bool, Int)
    /// `.A.B`.
    case field(FieldNode)
    /// `$x.A.B`.
    case variable(VariableNode)
    /// `(pipeline).A.B` or `function.A.B`.
    case chain(ChainNode)
    /// The name of a function, with its position.
    case function(String, Int)
    case string(StringNode)
    /// A number or character constant.
    case number(NumberNode)
    /// `(pipeline)`.
    case pipeline(PipelineNode)

    /// The byte offset that errors show.
    package var position: Int {
        switch self {
        case .dot(let position), .null(let position), .bool(_, let position), .function(_, let position):
            position
        case .field(let node): node.position
        case .variable(let node): node.position
        case .chain(let node): node.position
        case .string(let node): node.position
        case .number(let node): node.position
        case .pipeline(let node): node.position
        }
    }
}

/// A field access on the current data (`.`), such as `.Labels.severity`.
package struct FieldNode: Sendable {
    /// The byte offset that errors show. If there are several fields, it is the offset of the second one.
    package let position: Int
    /// The names without dots; at least one.
    package let names: [String]

    package init(position: Int, names: [String]) {
        self.position = position
        self.names = names
    }
}

package struct VariableNode: Sendable {
    /// The byte offset that errors show.
    package let position: Int
    /// With its `$`.
    package let name: String
    /// The names of fields without dots; may be empty.
    package let fields: [String]

    package init(position: Int, name: String, fields: [String] = []) {
        self.position = position
        self.name = name
        self.fields = fields
    }
}

/// A field access on the result of a parenthesized pipeline or of a function: `(pipeline).A.B` or
/// `function.A.B`.
package struct ChainNode: Sendable {
    /// The byte offset that errors show.
    package let position: Int
    /// The operand that has the fields.
    package let base: OperandNode
    /// The names without dots; at least one.
    package let fields: [String]

    package init(position: Int, base: OperandNode, fields: [String]) {
        self.position = position
        self.base = base
        self.fields = fields
    }
}

package struct StringNode: Sendable {
    /// The byte offset in the source.
    package let position: Int
    /// The literal as in the source, with its quotes.
    package let quoted: TemplateText
    /// The decoded text.
    package let text: TemplateText

    package init(position: Int, quoted: TemplateText, text: TemplateText) {
        self.position = position
        self.quoted = quoted
        self.text = text
    }
}

/// A numeric constant, stored in each type that can represent it. The `float` form may be rounded.
package struct NumberNode: Sendable {
    /// The byte offset in the source.
    package let position: Int
    /// The constant as in the source.
    package let spelling: TemplateText
    package var int: Int64?
    package var uint: UInt64?
    package var float: Double?
    package var complex: Complex?
    package var isCharacter = false

    package struct Complex: Sendable {
        package let real: Double
        package let imaginary: Double
    }

    /// Creates a constant whose `int`, `uint`, `float` and `complex` are all nil.
    package init(position: Int, spelling: TemplateText) {
        self.position = position
        self.spelling = spelling
    }
}
