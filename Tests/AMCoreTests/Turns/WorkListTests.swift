import Testing

@testable import AMCore

@Suite struct WorkListTests {
    @Test func `all that an action causes runs in order, before the next action`() {
        func actions(_ numbers: Int...) -> [FeatureAction] {
            numbers.map { .cluster(.merge([UInt8($0)])) }
        }
        var list = WorkList()
        list.add(actions(1, 4))
        var performed: [UInt8] = []
        while case .cluster(.merge(let bytes)) = list.next() {
            #expect(list.isBusy)
            performed += bytes
            guard bytes == [1] else { continue }
            list.add(actions(2))
            list.add(actions(3))
        }
        #expect(performed == [1, 2, 3, 4] && !list.isBusy)
    }
}
