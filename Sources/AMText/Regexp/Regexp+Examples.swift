// Finds example strings that match a pattern.
extension Regexp {
    /// The maximum number of strings that are tried.
    private static let maxTries = 512
    /// The characters that are tried for a class that is too large to list.
    private static let fillers: [UInt32] = "1aX-_/.".unicodeScalars.map(\.value)

    /// Returns distinct strings that match a pattern wrapped as `^(?:…)$`, at most one for each of its
    /// alternatives. The search is limited, so the result may be incomplete or empty.
    package static func examples(of unwrappedPattern: String) -> [String] {
        guard let node = tree(unwrappedPattern), let whole = try? Regexp("^(?:\(unwrappedPattern))$") else {
            return []
        }
        var tries = maxTries
        var found: [String] = []
        for form in forms(node) {
            if let text = filled(form, whole, &tries), !found.contains(text) { found.append(text) }
        }
        return found
    }

    /// Returns candidate strings ("forms") for a node. A nil element is a gap for one character of a class
    /// such as `\d`, which `filled` chooses later.
    private static func forms(_ node: RegexpNode) -> [[UInt32?]] {
        switch node {
        case .empty, .start, .end, .boundary: return [[]]
        case .literal(let scalars, _): return [scalars]
        case .oneOf(let scalars): return [scalars.first.map { [$0] } ?? [nil]]
        case .anyOf: return [[nil]]
        case .capture(let inner): return forms(inner)
        case .alternatives(let nodes): return Array(nodes.flatMap(forms).prefix(maxForms))
        case .sequence(let nodes):
            var all: [[UInt32?]] = [[]]
            for node in nodes {
                let some = forms(node)
                all = Array(all.flatMap { begun in some.map { begun + $0 } }.prefix(maxForms))
            }
            return all
        case .repetition(let inner, let minimum, let maximum):
            // Repeats at least once, even if zero repetitions would match, because that is easier to read.
            // Repeats at most 16 times, because long examples are not useful.
            let count = min(max(minimum, maximum == 0 ? 0 : 1), 16)
            return forms(inner).map { form in Array(repeating: form, count: count).flatMap { $0 } }
        }
    }

    /// The maximum number of candidates that `forms` returns.
    private static let maxForms = 32

    /// Tries combinations of `fillers` in the gaps (nil elements) of `form` until `whole` matches. Returns
    /// nil if none matches or `tries` runs out.
    private static func filled(_ form: [UInt32?], _ whole: Regexp, _ tries: inout Int) -> String? {
        let gaps = form.indices.filter { form[$0] == nil }
        var choice = [Int](repeating: 0, count: gaps.count)
        while tries > 0 {
            tries -= 1
            var scalars = form.map { $0 ?? 0 }
            for (index, gap) in gaps.enumerated() { scalars[gap] = fillers[choice[index]] }
            let text = string(scalars)
            if whole.matches(text) { return text }
            // Advances to the next combination, like an odometer.
            var wheel = 0
            while wheel < choice.count {
                choice[wheel] += 1
                if choice[wheel] < fillers.count { break }
                choice[wheel] = 0
                wheel += 1
            }
            if wheel == choice.count { return nil }
        }
        return nil
    }
}
