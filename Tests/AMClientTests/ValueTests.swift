import AMClient
import Testing

@Suite struct ValueTests {
    @Test func `times are added and compared`() throws {
        let time = try #require(APITime("2026-01-01T00:00:00.750+02:00"))
        #expect((time + .milliseconds(500)).description == "2026-01-01T00:00:01.250+02:00")
        #expect((time - .seconds(1)).description == "2025-12-31T23:59:59.750+02:00")
        #expect(time < (try #require(APITime("2025-12-31T23:00:00Z"))))
        #expect((time + .seconds(Int64.max)).description.hasPrefix("2318-"))
    }

    @Test func `what lasts for a duration starts now`() throws {
        let before = APITime.now
        let alert = PostableAlert(labels: ["a": "b"], lasting: .seconds(240))
        let silence = PostableSilence(matchers: [], lasting: .seconds(60), createdBy: "a", comment: "c")
        let start = try #require(alert.startsAt)
        #expect((before...APITime.now).contains(start) && alert.endsAt == start + .seconds(240))
        #expect(silence.startsAt >= start && silence.endsAt == silence.startsAt + .seconds(60))
    }

    @Test func `labels are made from a dictionary, changed and iterated in order`() {
        let tags = ["d": "1", "b": "2", "x": "3"]
        var labels = APILabels(tags)
        (labels["a"], labels["c"], labels["d"], labels["e"], labels["x"]) = ("4", "5", "6", "7", nil)
        var got: [String] = []
        for (name, value) in labels { got.append(name + value) }
        #expect(got == ["a4", "b2", "c5", "d6", "e7"])
        #expect(labels == ["e": "7", "d": "6", "c": "5", "b": "2", "a": "4"])
    }
}
