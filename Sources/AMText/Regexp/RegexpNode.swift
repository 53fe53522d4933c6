/// The syntax tree of a pattern. It is used only for analysis, since RE2 does the matching, so it omits
/// details such as the members of large character classes.
indirect enum RegexpNode {
    case empty
    /// These scalars in sequence; case-insensitive if `folds` is set.
    case literal([UInt32], folds: Bool)
    /// One scalar of a short list.
    case oneOf([UInt32])
    /// One scalar of a class that is too large or too complex to list.
    case anyOf
    /// `^` or `\A` at the start of the text.
    case start
    /// `$` or `\z` at the end of the text.
    case end
    /// Any other zero-width assertion, such as `\b`, or `^` and `$` in multiline mode.
    case boundary
    case capture(RegexpNode)
    case sequence([RegexpNode])
    case alternatives([RegexpNode])
    /// `maximum` is nil for an unbounded repetition.
    case repetition(RegexpNode, minimum: Int, maximum: Int?)
}

/// A part of a pattern, with the complexity measures that Go limits.
struct RegexpPiece {
    var node: RegexpNode
    /// The number of nodes from here to the deepest leaf.
    var height = 1
    /// The approximate number of instructions to which Go would compile the piece.
    var size = 1
    /// The greatest product of nested repeat counts, such as 200 for `(a{10}){20}`.
    var product = 1

    /// The limit on `height`. Source: Go regexp/syntax maxHeight.
    static let maximumHeight = 1000
    /// The limit on `size`. Source: Go regexp/syntax maxSize (128 MiB of instructions of 40 bytes).
    static let maximumSize = (128 << 20) / 40
    /// The limit on a repeat count and on `product`.
    static let maximumRepeat = 1000

    /// Pieces in sequence.
    static func sequence(_ pieces: [RegexpPiece]) -> RegexpPiece {
        if pieces.isEmpty { return RegexpPiece(node: .empty) }
        if pieces.count == 1 { return pieces[0] }
        var nodes: [RegexpNode] = []
        var run: [UInt32] = []
        var runFolds = false
        for piece in pieces {
            if case .literal(let scalars, let folds) = piece.node {
                if !run.isEmpty && folds != runFolds {
                    nodes.append(.literal(run, folds: runFolds))
                    run = []
                }
                run += scalars
                runFolds = folds
                continue
            }
            if !run.isEmpty { nodes.append(.literal(run, folds: runFolds)) }
            run = []
            nodes.append(piece.node)
        }
        if !run.isEmpty { nodes.append(.literal(run, folds: runFolds)) }
        return RegexpPiece(
            node: nodes.count == 1 ? nodes[0] : .sequence(nodes),
            height: (pieces.map(\.height).max() ?? 0) + (nodes.count == 1 ? 0 : 1),
            size: pieces.reduce(0) { $0 + $1.size },
            product: pieces.map(\.product).max() ?? 1)
    }

    /// Alternative pieces.
    static func alternatives(_ pieces: [RegexpPiece]) -> RegexpPiece {
        if pieces.count == 1 { return pieces[0] }
        return RegexpPiece(
            node: .alternatives(pieces.map(\.node)),
            height: (pieces.map(\.height).max() ?? 0) + 1,
            size: pieces.reduce(pieces.count - 1) { $0 + $1.size },
            product: pieces.map(\.product).max() ?? 1)
    }

    /// This piece in a capturing group.
    func captured() -> RegexpPiece {
        RegexpPiece(node: .capture(node), height: height + 1, size: size + 2, product: product)
    }

    /// This piece repeated.
    func repeated(_ minimum: Int, _ maximum: Int?) -> RegexpPiece {
        let size =
            if let maximum {
                maximum * size + (maximum - minimum)
            } else {
                minimum == 0 ? 2 + size : 1 + minimum * size
            }
        let factor = max(1, maximum ?? minimum)
        return RegexpPiece(
            node: .repetition(node, minimum: minimum, maximum: maximum), height: height + 1,
            size: max(1, size),
            product: maximum == 0 ? 1 : factor * product)
    }
}
