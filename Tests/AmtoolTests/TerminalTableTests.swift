import Testing

@testable import amtool

/// Which layout a table gets.
struct TerminalTableTests {
    private static func text(_ rows: [[String]], width: Int, color: TerminalStyle.Choice = .never) -> String {
        let table = FittedTable(rows: rows.map { $0.map { FittedTable.Cell($0, .red) } })
        let paint = TerminalStyle(color, isTerminal: true, environment: [:])
        return TerminalTable(table: table, width: width, paint: paint, namesCells: true).text
    }

    private static let alerts: [[String]] =
        [["Alertname", "Starts At", "Summary", "State"]]
        + ["PrometheusOperatorRejectedResources", "KubePodNotReady", "KubePodNotReady", "TargetDown"].map {
            [$0, "2026-01-01 10:00:00 UTC", "A pod has not been ready for more than 15 minutes.", "active"]
        }

    private static let history: [[String]] =
        [["Time", "Event", "Subject", "Details"]]
        + ["payments", "checkout", "monitoring"].map {
            [
                "2026-01-01 10:00:00 UTC", "notified", "engineer-1/webhook[0]",
                #"1 firing {alertname="KubePersistentVolumeFillingUp", namespace="\#($0)"}"#,
            ]
        }

    private static let wideCharacters: [[String]] = [
        ["Alertname", "Summary"], ["DiskFull", String(repeating: "디스크가 가득 찼습니다 ", count: 8)],
        ["Fire", String(repeating: "🔥🔥 full ", count: 20)],
    ]

    @Test(arguments: [alerts, history, wideCharacters])
    func `no width loses a word, or leaves it to the terminal to wrap one that fits`(rows: [[String]]) {
        let words = Set(rows.dropFirst().joined().flatMap { $0.split(separator: " ") })
        for width in stride(from: 5, through: 160, by: 5) {
            let text: String = Self.text(rows, width: width)
            #expect(words.isSubset(of: text.split(whereSeparator: \.isWhitespace)))
            let tooWide = text.split(separator: "\n").filter { line in
                line.unicodeScalars.reduce(0) { $0 + ($1.isASCII ? 1 : 2) } > width
            }
            #expect(tooWide.allSatisfy { $0.split(separator: " ").count == 1 }, "\(width): \(tooWide)")
        }
    }

    @Test func `one long cell does not pad the other records`() {
        let rows: [[String]] = [
            ["ID", "Matchers", "Created By", "Comment"],
            [
                "1", "pod=checkout-frontend-6b51d431df-5d7f1 job=kubelet namespace=monitoring", "night",
                "known",
            ],
            ["2", "a=b", "day", "first\nsecond"], ["3", "c=d", "day", ""],
        ]
        let expected: String = """
            1
              Matchers:
              pod=checkout-frontend-6b51d431df-5d7f1
              job=kubelet
              namespace=monitoring
              Created By: night
              Comment: known
            2  Matchers: a=b
              Created By: day
              Comment: first
              second
            3  Matchers: c=d
              Created By: day

            """
        #expect(Self.text(rows, width: 24) == Self.text(rows, width: 24, color: .always).withoutColors)
        #expect(Self.text(rows + Array(repeating: rows[3], count: 4), width: 32).hasPrefix(expected))
    }

    @Test func `a table that fits stays a table, and an empty one keeps its header`() {
        #expect(Self.text([["A", "B"], ["1", "x\ny"]], width: 4) == "A  B\n1  x\n   y\n")
        #expect(Self.text([Self.alerts[0]], width: 10) == "Alertname  Starts At  Summary  State\n")
    }
}

extension String {
    fileprivate var withoutColors: String { replacing(/\u{1B}\[\d+m/, with: "") }
}
