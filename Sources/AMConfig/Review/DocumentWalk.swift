/// Visits the values of a YAML document as written. Aliases are not followed, so a shared value is visited
/// once, at its anchor.
struct DocumentWalk {
    private let document: YAMLDocument

    init(_ document: YAMLDocument) { self.document = document }

    /// Receives a scalar and its path. For a key, this is the path of the key's value.
    typealias Visit = (_ path: ConfigPath, _ node: YAMLNode, _ isKey: Bool) -> Void

    /// Visits the scalars that are values.
    func eachValue(_ visit: (ConfigPath, YAMLNode) -> Void) {
        eachScalar { path, node, isKey in if !isKey { visit(path, node) } }
    }

    func eachScalar(_ visit: Visit) {
        guard let root = document.root else { return }
        var path = ConfigPath()
        walk(root, &path, visit)
    }

    private func walk(_ index: Int32, _ path: inout ConfigPath, _ visit: Visit) {
        let children = document.nodes[Int(index)].children
        switch document.nodes[Int(index)].kind {
        case .alias: break
        case .scalar: visit(path, document.nodes[Int(index)], false)
        case .sequence:
            for (position, child) in children.enumerated() {
                path.append(.index(position))
                walk(child, &path, visit)
                path.removeLast()
            }
        case .mapping:
            for position in stride(from: 0, to: children.count - 1, by: 2) {
                let key = Int(children[position])
                path.append(.key(document.nodes[key].value))
                if document.nodes[key].kind == .scalar { visit(path, document.nodes[key], true) }
                walk(children[position + 1], &path, visit)
                path.removeLast()
            }
        }
    }
}
