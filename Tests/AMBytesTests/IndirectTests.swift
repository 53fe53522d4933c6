import AMBytes
import Testing

@Suite struct IndirectTests {
    private struct Owner: Hashable {
        @Indirect var names = ["a"]
    }

    @Test func `a change of one copy leaves the others as they are`() {
        let first = Owner()
        var second = first
        second.names.append("b")
        #expect(first.names == ["a"] && second.names == ["a", "b"])
    }

    @Test func `values are compared, not their allocations`() {
        #expect(Set([Owner(), Owner(), Owner(names: ["b"])]).count == 2)
    }
}
