/// A compiled template (a "program") together with all templates that it calls, directly or indirectly.
/// Rendering starts with the first program.
final class LinkedTemplates: Sendable {
    let programs: [TemplateProgram]
    /// `links[p][c]` is the index in `programs` of the template that program `p` calls as its callee `c`, or
    /// -1 if that template is undefined.
    let links: [[Int32]]
    /// The names of undefined callees. Sorted bytewise.
    let undefined: [String]

    /// Links the programs that `entry` can reach.
    init(_ entry: TemplateProgram, _ others: (TemplateText) -> TemplateProgram?) {
        var programs = [entry]
        var indexes: [TemplateText: Int32] = [entry.name: 0]
        var links: [[Int32]] = []
        var undefined: Set<TemplateText> = []
        while links.count < programs.count {
            links.append(
                programs[links.count].tables.callees.map { name in
                    if let index = indexes[name] { return index }
                    guard let program = others(name) else {
                        undefined.insert(name)
                        indexes[name] = -1
                        return -1
                    }
                    indexes[name] = Int32(programs.count)
                    programs.append(program)
                    return Int32(programs.count - 1)
                })
        }
        self.programs = programs
        self.links = links
        self.undefined = undefined.sorted().map(\.string)
    }

    /// The templates that are called without an argument although they read their data. Without duplicates,
    /// sorted bytewise.
    var calledWithoutData: [String] {
        var names: Set<String> = []
        for (index, program) in programs.enumerated() {
            for site in program.tables.sites {
                guard case .call(let call) = site.node, call.pipeline == nil,
                    let callee = program.tables.callees.firstIndex(of: call.name)
                else { continue }
                let link = links[index][callee]
                if link >= 0 && programs[Int(link)].readsData { names.insert(Self.written(call.name)) }
            }
        }
        return names.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    }

    /// The name as it is in the source, without the context suffix that HTML escaping adds.
    private static func written(_ name: TemplateText) -> String {
        let text = name.string
        guard let mark = text.firstRange(of: "$htmltemplate_") else { return text }
        return String(text[..<mark.lowerBound])
    }
}
