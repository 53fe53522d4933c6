package import AMTemplate
internal import Synchronization

/// Caches the templates of one configuration, so each is compiled once, however many receivers use it. The
/// cache never evicts, so text from any other source must be compiled with `set` directly.
package final class TemplateCache: Sendable {
    package let set: TemplateSet
    private let linker: Mutex<TemplateLinker>

    package init(_ set: TemplateSet) {
        self.set = set
        linker = Mutex(TemplateLinker(set))
    }

    /// The number of template programs that were compiled so far.
    package var programCount: Int { linker.withLock { $0.programCount } }

    package func compile(_ source: String, as engine: TemplateSet.Engine) -> CompiledTemplate {
        linker.withLock { $0.compile(source, as: engine) }
    }
}
