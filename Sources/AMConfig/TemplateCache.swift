package import AMTemplate
internal import Synchronization

/// The texts that are compiled while one configuration is loaded. Each is compiled once, however many
/// receivers have it. It keeps all of them, so texts that come up later are compiled by the set itself.
package final class TemplateCache: Sendable {
    package let set: TemplateSet
    private let linker: Mutex<TemplateLinker>

    package init(_ set: TemplateSet) {
        self.set = set
        linker = Mutex(TemplateLinker(set))
    }

    /// The number of programs that were compiled for the texts.
    package var programCount: Int { linker.withLock { $0.programCount } }

    package func compile(_ source: String, as engine: TemplateSet.Engine) -> CompiledTemplate {
        linker.withLock { $0.compile(source, as: engine) }
    }
}
