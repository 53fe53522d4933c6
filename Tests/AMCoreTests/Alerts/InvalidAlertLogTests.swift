import AMCore
import AMText
import Testing

@Suite struct InvalidAlertLogTests {
    @Test func `a flood of invalid alerts makes few lines, which count all of them`() {
        var scene = EngineScene(.simple(), firing: "A")
        for second in 0...20 {
            scene.advance(to: Double(second))
            scene.turn([.alerts(AlertBatch(rejections: ["first of \(second)", "second"]), scene.request())])
        }
        scene.fire("B", at: 60)
        let lines = scene.logs.filter { $0.message == "Failed to validate alerts" }
        let expected: [[LogValue]] = [
            [.text("first of 0"), .int(2)], [.text("first of 10"), .int(20)],
            [.text("first of 20"), .int(20)],
        ]
        #expect(lines.map { $0.fields.suffix(2).map(\.value) } == expected)
    }
}
