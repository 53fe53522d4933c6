/// A template with the escapers added that it needs when it is called in one particular `HTMLContext`.
struct EscapedTree {
    /// An ID that is unique among the trees of one `HTMLWalks`.
    let number: Int
    let tree: TemplateTree
}

extension HTMLContext {
    /// Whether the context can be cached. A context with an error or with brace counters refers to an object
    /// that may change later, which would also change the cached copy.
    var isCacheable: Bool { state != .error && !braces.hasCounters }
}

/// Caches the work of `HTMLEscapePass`, so that a template of a `TemplateSet` is not escaped again for each
/// source that calls it.
///
/// A "walk" is one traversal of a template, and of the templates that it calls. Its result depends only on
/// its start context and on which of the called templates were already walked. Walks are stored by "derived
/// name": the template's name plus a suffix for the start context.
struct HTMLWalks {
    /// What a walk found when it looked up a called template.
    struct Lookup {
        let name: TemplateText
        let derived: TemplateText
        /// The context after the call, or nil if the template had not been walked in this context.
        let output: HTMLContext?
    }

    /// A walk through one template and all templates that it calls.
    struct Walk {
        let start: HTMLContext
        let end: HTMLContext
        /// The nesting depth at which the walk began.
        let depth: Int
        /// The number of visited nodes.
        let work: Int
        /// The templates that the walk looked up, once each. The walk can be reused only if these lookups
        /// still give the same results.
        let lookups: [Lookup]
        /// The results that the walk added to the pass, keyed by derived name.
        var outputs: [TemplateText: HTMLContext] = [:]
        var trees: [TemplateText: EscapedTree] = [:]
        var called: [TemplateText] = []
    }

    /// The maximum number of cached walks for one template in one context.
    private static let maximumWalks = 8

    /// The cached walks, keyed by derived name.
    private var walks: [TemplateText: [Walk]] = [:]
    /// The number of rewritten trees.
    private(set) var treeCount = 0

    subscript(derived: TemplateText) -> [Walk] { walks[derived] ?? [] }

    mutating func keep(_ walk: Walk, of derived: TemplateText) {
        if self[derived].count < Self.maximumWalks { walks[derived, default: []].append(walk) }
    }

    mutating func numbered(_ tree: TemplateTree) -> EscapedTree {
        treeCount += 1
        return EscapedTree(number: treeCount, tree: tree)
    }
}
