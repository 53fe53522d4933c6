/// The inhibition rules in numbered form. A rule has two *sides*, its source matchers and its target
/// matchers, and each distinct side is stored once, even if several rules share it. Never changes.
struct InhibitionPlan: Sendable {
    /// For each rule, the index of its source side, or `.max` if the rule cannot inhibit any alert. Rules
    /// share a source side only if they have the same source matchers and the same `equal` names.
    private(set) var sideOfRule: [UInt32] = []
    /// By source side: its rules. In ascending order.
    private(set) var rulesOfSide: [ContiguousArray<UInt32>] = []
    /// For each source side, the index of its `equal` names in `equalNames`.
    private(set) var equalOfSide: [UInt32] = []
    /// By target side: its rules. In ascending order.
    private(set) var rulesOfTarget: [ContiguousArray<UInt32>] = []
    /// Lists of `equal` names. Sorted by name.
    private(set) var equalNames: [[UInt32]] = []
    /// The IDs of the label names that the plan has retained with `pin`. Each must be released once for every
    /// time that it is listed here.
    private(set) var pinned: [UInt32] = []

    /// The matchers of the source sides and of the target sides.
    private(set) var sources: [[Matcher]] = []
    private(set) var targets: [[Matcher]] = []

    private struct Side: Hashable {
        var matchers: [Matcher]
        var equal: UInt32
    }

    /// The plan of some rules, whose `equal` names get their numbers from `pin`.
    init(_ rules: [InhibitRule], pin: (String) -> UInt32) {
        var sides: [Side: UInt32] = [:]
        var targetSides: [[Matcher]: UInt32] = [:]
        var equals: [[UInt32]: UInt32] = [:]
        for (position, rule) in rules.enumerated() {
            // An alert that matches both sides is not inhibited by another that does. So a rule with two
            // equal sides inhibits no alert.
            guard Set(rule.source) != Set(rule.target) else {
                sideOfRule.append(.max)
                continue
            }
            let names = rule.equal.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }.map(pin)
            pinned += names
            let equal = equals[names] ?? UInt32(equalNames.count)
            if equals.updateValue(equal, forKey: names) == nil { equalNames.append(names) }
            let source = Side(matchers: rule.source, equal: equal)
            let side = sides[source] ?? UInt32(sources.count)
            if sides.updateValue(side, forKey: source) == nil {
                sources.append(rule.source)
                equalOfSide.append(equal)
                rulesOfSide.append([])
            }
            let target = targetSides[rule.target] ?? UInt32(targets.count)
            if targetSides.updateValue(target, forKey: rule.target) == nil {
                targets.append(rule.target)
                rulesOfTarget.append([])
            }
            sideOfRule.append(side)
            rulesOfSide[Int(side)].append(UInt32(position))
            rulesOfTarget[Int(target)].append(UInt32(position))
        }
    }
}
