import AMConfig
import Testing

struct RecorderKeysTests {
    @Test(arguments: [
        ("file", "path: p"), ("webhook", "url: 'http://h/'"), ("kafka", "brokers: [b], topic: t"),
        ("stdout", ""),
    ])
    func `the names of outputs are checked, and only Alertmanager needs one`(kind: String, keys: String)
        throws
    {
        func file(_ names: String...) -> String {
            let outputs = names.map { "{name: '\($0)', \(keys)}" }.joined(separator: ", ")
            return
                "route: {receiver: a}\nreceivers: [{name: a}]\nevent_recorder: {\(kind)_outputs: [\(outputs)]}"
        }
        #expect(try Loading.load(file("a", "B-1_2.c")).ownKeys.isEmpty)
        #expect(
            try Loading.load(file("a", "", "")).ownKeys.map(\.reason) == [
                "event_recorder \(kind) output requires a name"
            ])
        for (wrong, expected) in [
            (file("a", "a"), "is duplicated"), (file("a b"), "only letters"), (file("é"), "only letters"),
            (file(String(repeating: "a", count: 129)), "128 characters"),
        ] {
            #expect(Loading.rejection(wrong)?.text.contains(expected) == true)
        }
    }
}
