package import AMTemplate
internal import Synchronization

/// Caches the templates that are compiled while one configuration is loaded, so each is compiled once,
/// however many receivers use it. The cache never evicts, so code that compiles templates after loading must
/// use `set` directly.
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
