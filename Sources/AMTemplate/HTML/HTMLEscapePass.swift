/// Determines the HTML context of each action in all templates that a rendering can reach, and adds the
/// escapers for it.
///
/// A "walk" is one traversal of a template, and of the templates that it calls, from one start context. Its
/// results are stored under the template's "derived name", which is its name plus a suffix for that context.
///
/// A recursive call needs the template's end context before it is known, so a walk assumes that it equals the
/// start context. If that turns out to be wrong, the walk's results are rolled back.
/// Source: Go html/template escape.go escaper.
struct HTMLEscapePass {
    /// A break or continue.
    struct LoopExit {
        let context: HTMLContext
        let position: Int
        let isBreak: Bool
    }

    private enum Change {
        case output(TemplateText, HTMLContext?)
        case tree(TemplateText, EscapedTree?)
        case called(TemplateText, Int?)
    }

    /// The maximum depth of nested structures and templates, because each level uses the thread's stack.
    static let maximumDepth = 500
    /// The maximum number of node visits. Loop bodies and recursive templates may be walked twice, so the
    /// visits can double with each level of nesting.
    static let maximumWork = 1_000_000
    /// The maximum number of node visits after an error. The pass continues after an error only because a
    /// later error may be reported instead, so a low limit is enough.
    static let maximumWorkAfterError = 10_000
    /// Walks of templates that are called more deeply than this are not cached. A cached walk also stores the
    /// results of all walks nested in it, so deep nesting would waste memory.
    static let maximumCachedNesting = 8

    /// The source that is being escaped may define templates with `{{define}}`. These are in `own`. They
    /// override templates of the same name in `shared`, which holds the templates of the `TemplateSet`.
    private let own: [TemplateText: TemplateTree]
    private let shared: [TemplateText: TemplateTree]
    private(set) var walks: HTMLWalks
    /// All template lookups, oldest first, including those made by discarded walks.
    private var lookups: [HTMLWalks.Lookup] = []
    /// The current depth of template calls.
    private var nesting = 0
    private let entry: TemplateText
    /// The context in which each template is assumed to end, by its derived name. Later calls use it instead
    /// of walking the template again.
    private var outputs: [TemplateText: HTMLContext] = [:]
    /// The rewritten templates by their derived names.
    private(set) var rewritten: [TemplateText: EscapedTree] = [:]
    /// For each derived name, the value of `calls` when it was last called. Used to detect recursion.
    private var called: [TemplateText: Int] = [:]
    private var calls = 0
    /// The undo log for `outputs`, `rewritten` and `called`, oldest first. Each entry has the previous value.
    private var changes: [Change] = []
    private var depth = 0
    private var work = 0
    private var workAfterError = 0
    /// The source of the current nodes.
    var source: TemplateSource
    /// The breaks and continues of the loops around this position, innermost last.
    var loops: [[LoopExit]] = []

    init(
        _ own: [TemplateText: TemplateTree], shared: [TemplateText: TemplateTree], walks: consuming HTMLWalks,
        source: TemplateSource, entry: TemplateText
    ) {
        self.own = own
        self.shared = shared
        self.walks = walks
        self.source = source
        self.entry = entry
    }

    /// Rewrites nodes in sequence.
    /// - Returns: The context after them, and the new nodes.
    mutating func list(
        _ start: HTMLContext, _ nodes: [TemplateNode]
    ) throws(TemplateError) -> (HTMLContext, [TemplateNode]) {
        depth += 1
        defer { depth -= 1 }
        try checkLimits(start)
        var context = start
        var nodes = nodes
        for i in nodes.indices {
            work += 1
            if context.state == .error { workAfterError += 1 }
            (context, nodes[i]) = try node(context, nodes[i])
            // Nothing after a break is ever rendered.
            if context.state == .dead { break }
        }
        return (context, nodes)
    }

    private func checkLimits(_ context: HTMLContext) throws(TemplateError) {
        let hasGivenUpAfterError = context.state == .error && workAfterError > Self.maximumWorkAfterError
        guard depth > Self.maximumDepth || work > Self.maximumWork || hasGivenUpAfterError else { return }
        if let failure = context.failure { throw TemplateError(.escaping, failure.message(name: entry)) }
        let what = depth > Self.maximumDepth ? "nested too deeply" : "too intricate to escape"
        throw TemplateError(.escaping, HTMLFailure("templates are \(what)").message(name: entry))
    }

    private mutating func node(
        _ context: HTMLContext, _ node: TemplateNode
    ) throws(TemplateError) -> (HTMLContext, TemplateNode) {
        switch node {
        case .text(let text):
            let (next, rewritten) = HTMLTextRewriting.rewrite(text.text, from: context)
            var text = text
            if let rewritten { text.text = rewritten }
            return (next, .text(text))
        case .action(let action):
            return self.action(context, action)
        case .branch(let branch):
            return try self.branch(context, branch)
        case .call(let node):
            let (next, name) = try call(context, node.name, position: node.position)
            var node = node
            node.name = name
            return (next, .call(node))
        case .breakLoop(let position):
            leaveLoop(LoopExit(context: context, position: position, isBreak: true))
            return (HTMLContext(.dead), node)
        case .continueLoop(let position):
            leaveLoop(LoopExit(context: context, position: position, isBreak: false))
            return (HTMLContext(.dead), node)
        }
    }

    private mutating func leaveLoop(_ exit: LoopExit) {
        guard !loops.isEmpty else { return }
        loops[loops.count - 1].append(exit)
    }

    /// A position for error messages: `NAME:LINE:COLUMN`.
    func location(_ position: Int) -> String {
        let (line, column) = source.location(of: position)
        return "\(source.name):\(line):\(column)"
    }

    /// Walks through a template called in a context.
    /// Source: Go html/template escape.go escapeTree, computeOutCtx.
    /// - Returns: The context after it, and the name of the rewritten template.
    mutating func call(
        _ context: HTMLContext, _ name: TemplateText, position: Int
    ) throws(TemplateError) -> (HTMLContext, TemplateText) {
        let derived = context.derivedName(of: name)
        setCalled(derived)
        lookups.append(HTMLWalks.Lookup(name: name, derived: derived, output: outputs[derived]))
        if let known = outputs[derived] { return (known, derived) }
        guard let tree = own[name] ?? shared[name] else {
            let text = name.withBytes { HTMLTransition.quoted($0) }
            let failure = HTMLFailure("no such template \(text)", location: location(position))
            return (HTMLContext(failure: failure), derived)
        }
        if let end = replayCachedWalk(of: derived, from: context) { return (end, derived) }
        let mark = Mark(
            changes: changes.count, lookups: lookups.count - 1, work: work, workAfterError: workAfterError)
        var copy = own[derived] ?? shared[derived] ?? tree
        copy.name = derived
        let end = try walk(context, copy)
        cacheWalk(of: derived, from: context, to: end, since: mark)
        return (end, derived)
    }

    private mutating func walk(
        _ context: HTMLContext, _ tree: TemplateTree
    ) throws(TemplateError) -> HTMLContext {
        let outer = source
        source = tree.source
        nesting += 1
        defer {
            source = outer
            nesting -= 1
        }
        let (first, isRight) = try body(context, tree)
        if isRight { return first }
        // The first walk failed, or the template is recursive and ended in a different context than assumed.
        // Tries once more, starting from the context in which the first walk ended.
        let (second, isRightNow) = try body(first, tree)
        if isRightNow { return second }
        if first.state == .error { return first }
        let message = "cannot compute output context for template \(tree.name.string)"
        return HTMLContext(failure: HTMLFailure(message, location: location(start(of: tree))))
    }

    /// Walks through the body of a template, assuming that it ends in the context in which it starts.
    /// - Returns: The context after it, and whether the assumption was right or did not matter.
    private mutating func body(
        _ context: HTMLContext, _ tree: TemplateTree
    ) throws(TemplateError) -> (HTMLContext, Bool) {
        setOutput(context, of: tree.name)
        let mark = changes.count
        let callsBefore = calls
        let (end, nodes) = try list(context, tree.nodes)
        let isRecursive = called[tree.name].map { $0 > callsBefore } ?? false
        guard end.state != .error, !isRecursive || end == context else {
            rollBack(to: mark)
            return (end, false)
        }
        var tree = tree
        tree.nodes = nodes
        setTree(walks.numbered(tree))
        return (end, true)
    }

    /// Walks through nodes only to find the context after them.
    mutating func trial(
        _ context: HTMLContext, _ nodes: [TemplateNode]
    ) throws(TemplateError) -> HTMLContext {
        let mark = changes.count
        let (end, _) = try list(context, nodes)
        rollBack(to: mark)
        return end
    }

    private mutating func setOutput(_ context: HTMLContext, of name: TemplateText) {
        changes.append(.output(name, outputs.updateValue(context, forKey: name)))
    }

    private mutating func setTree(_ escaped: EscapedTree) {
        changes.append(.tree(escaped.tree.name, rewritten.updateValue(escaped, forKey: escaped.tree.name)))
    }

    private mutating func setCalled(_ name: TemplateText) {
        calls += 1
        changes.append(.called(name, called.updateValue(calls, forKey: name)))
    }

    private mutating func rollBack(to mark: Int) {
        while changes.count > mark, let change = changes.popLast() {
            switch change {
            case .output(let name, let old): outputs[name] = old
            case .tree(let name, let old): rewritten[name] = old
            case .called(let name, let old): called[name] = old
            }
        }
    }

    /// Returns the byte offset at which a template's body starts: at its first text, or at the `{{` of its
    /// first action.
    private func start(of tree: TemplateTree) -> Int {
        guard let first = tree.nodes.first else { return 0 }
        if case .text(let text) = first { return text.position }
        let bytes = tree.source.bytes
        let position: Int
        switch first {
        case .text(let node): position = node.position
        case .action(let node): position = node.position
        case .branch(let node): position = node.position
        case .call(let node): position = node.position
        case .breakLoop(let at), .continueLoop(let at): position = at
        }
        var i = min(position, bytes.count)
        let brace = UInt8(ascii: "{")
        while i >= 2 && !(bytes[i - 1] == brace && bytes[i - 2] == brace) { i -= 1 }
        return max(i - 2, 0)
    }
}

// MARK: - Cached walks

extension HTMLEscapePass {
    /// The counters and log lengths at the start of a walk, to find out afterwards what the walk added.
    private struct Mark {
        let changes: Int
        let lookups: Int
        let work: Int
        let workAfterError: Int
    }

    private func isOwn(_ lookup: HTMLWalks.Lookup) -> Bool {
        own[lookup.name] != nil || own[lookup.derived] != nil
    }

    private func isStillValid(_ lookup: HTMLWalks.Lookup) -> Bool {
        let output = outputs[lookup.derived]
        return !isOwn(lookup) && output == lookup.output && output?.isCacheable != false
    }

    /// Replays a cached walk if walking again would give the same result and stay within the limits.
    /// - Returns: The context after the walk, or nil if no cached walk applies.
    private mutating func replayCachedWalk(of derived: TemplateText, from start: HTMLContext) -> HTMLContext?
    {
        guard start.isCacheable else { return nil }
        let found = walks[derived].first { walk in
            walk.start == start && depth <= walk.depth && work + walk.work <= Self.maximumWork
                && walk.lookups.allSatisfy(isStillValid)
        }
        guard let found else { return nil }
        work += found.work
        lookups += found.lookups
        for (name, context) in found.outputs { setOutput(context, of: name) }
        for tree in found.trees.values { setTree(tree) }
        for name in found.called { setCalled(name) }
        return found.end
    }

    /// Caches the walk that has just ended, unless it hit an error or used a template from `own`.
    private mutating func cacheWalk(
        of derived: TemplateText, from start: HTMLContext, to end: HTMLContext, since mark: Mark
    ) {
        guard nesting <= Self.maximumCachedNesting, start.isCacheable, end.isCacheable,
            workAfterError == mark.workAfterError,
            !lookups[mark.lookups...].contains(where: { isOwn($0) || $0.output?.isCacheable == false })
        else { return }
        var seen: Set<TemplateText> = []
        var walk = HTMLWalks.Walk(
            start: start, end: end, depth: depth, work: work - mark.work,
            lookups: lookups[mark.lookups...].filter { seen.insert($0.derived).inserted })
        for change in changes[mark.changes...] {
            switch change {
            case .output(let name, _): walk.outputs[name] = outputs[name]
            case .tree(let name, _): walk.trees[name] = rewritten[name]
            case .called(let name, _): walk.called.append(name)
            }
        }
        if walk.outputs.values.allSatisfy(\.isCacheable) { walks.keep(walk, of: derived) }
    }
}
