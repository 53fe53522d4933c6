import AMConfig
import Testing

struct WrappingRangeTests {
    private static func error(_ entries: String) -> String? {
        Loading.rejection(
            "{route: {receiver: a}, receivers: [{name: a}], time_intervals: [{name: t, time_intervals: [\(entries)]}]}"
        )?.text
    }

    @Test(arguments: [
        "months: ['december:january']", "months: ['11:2']", "days_of_month: ['24:3']",
        "days_of_month: ['-3:2']",
    ])
    func `a range that wraps around is rejected with a remedy that loads`(range: String) throws {
        let text = try #require(Self.error("{\(range)}"))
        #expect(text.contains("write one entry for each month"))
        let example = try #require(text.split(separator: "such as ").last)
        #expect(Self.error(String(example).replacing(" and ", with: ", ")) == nil)
    }

    @Test(arguments: ["months: [winter]", "days_of_month: ['30:-1']", "years: ['2027:2026']"])
    func `other invalid ranges get no such advice`(range: String) throws {
        #expect(try !#require(Self.error("{\(range)}")).contains("wrap"))
    }
}
