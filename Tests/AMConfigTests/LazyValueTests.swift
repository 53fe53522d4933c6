import AMConfig
import Testing

@Suite struct LazyValueTests {
    private final class Source: Sendable {}

    @Test func `what a value is made from is released when it is made`() {
        weak var kept: Source?
        let lazy: LazyValue<Int>
        do {
            let source = Source()
            kept = source
            lazy = LazyValue { withExtendedLifetime(source) { 7 } }
        }
        #expect(kept != nil)
        #expect(lazy.value == 7)
        #expect(kept == nil)
        #expect(lazy.value == 7)
    }
}
