import AMCore
import AMText
import Testing

struct DetailsPatchTests {
    private static func body(_ annotations: LabelSet, url: String = "http://prometheus/graph") -> AlertBody {
        AlertBody(labels: ["alertname": "A"], annotations: annotations, generatorURL: url)
    }

    private static func patch(from old: AlertBody, to new: AlertBody) -> DetailsPatch {
        old.details.withUnsafeBytes { old in new.details.withUnsafeBytes { DetailsPatch(from: old, to: $0) } }
    }

    @Test func `a patch gives the details that it was made for`() {
        var random = SeededRandom(seed: 1)
        let pieces = ["", "1", "11", "é", "is above the limit", String(repeating: "long ", count: 26)]
        func text() -> String { (0..<random.next() % 4).map { _ in pieces[Int(random.next() % 6)] }.joined() }
        func body() -> AlertBody {
            let names = ["a", "b", "description"].filter { _ in random.next() % 8 > 0 }
            return Self.body(LabelSet(names.map { Label($0, text()) }), url: text())
        }
        for _ in 0..<500 {
            let (old, new) = (body(), body())
            #expect(Self.patch(from: old, to: new).applied(to: old) == new)
        }
    }

    @Test(arguments: [0, 60, 5000])
    func `a value of another length costs a few bytes wherever it stands`(around: Int) {
        let text = String(repeating: "x", count: around)
        let bodies = ["9.5", "10.25 or more"].map {
            Self.body(["description": text + $0 + text, "runbook": text, "summary": "At \($0)."])
        }
        #expect(Self.patch(from: bodies[0], to: bodies[1]).read(\.count) < 52)
    }

    @Test func `a patch is refused by other details`() {
        let patch = Self.patch(from: Self.body(["a": "is at 10"]), to: Self.body(["a": "is at 11"]))
        #expect(patch.applied(to: Self.body(["a": "is at 20"])) == nil)
        #expect(patch.applied(to: Self.body([:], url: "")) == nil)
    }

    @Test func `a patch needs its whole checksum`() {
        let body = Self.body(["a": "b"])
        let results = Self.patch(from: body, to: body).read { patch in
            [3, 4].map { DetailsPatch.apply(UnsafeRawBufferPointer(rebasing: patch[..<$0]), to: body) }
        }
        #expect(results == [nil, body])
    }

    /// The first four bytes are the checksum. An edit has the bytes to keep, those to remove, and a text.
    @Test(
        arguments: [[], [0, 0, 0], [0, 0, 0, 0, 1], [0, 0, 0, 0, 99, 0, 0], [0, 0, 0, 0, 0, 99, 0]]
            as [[UInt8]])
    func `a patch that is cut short or reaches beyond the details is refused`(patch: [UInt8]) {
        #expect(patch.withUnsafeBytes { DetailsPatch.apply($0, to: Self.body(["a": "b"])) } == nil)
    }
}
