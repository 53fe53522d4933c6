import AMClient
import AMCore
import AMText

/// Formats the responses of a server.
struct OutputFormats {
    var output: ToolOptions.Output
    /// The format of dates in tables.
    var dates: GoTimeLayout

    let paint: TerminalStyle
    /// The maximum width of a table, or nil for unwrapped output that programs can parse.
    let width: Int?
    /// The zone of all times in tables, or nil to keep the offsets that the server sent.
    private let zone: Zone?

    init(_ options: ToolOptions, paint: TerminalStyle, width: Int?, zone: Zone?) {
        self.zone = zone
        output = options.output
        dates = GoTimeLayout(options.dateFormat)
        self.paint = paint
        self.width = width
    }

    /// - Parameter namesCells: Whether records that are stacked for a narrow terminal repeat the header's names.
    func table(_ rows: [[FittedTable.Cell]], namesCells: Bool = true) -> String {
        guard width != nil || paint.isOn else {
            // Programs that read lines get exactly one for each row.
            return Table.rows(rows.map { row in row.map { VisibleText.line($0.text) } })
        }
        let rigid: [Int] = (rows.first ?? []).indices.filter { Self.rigid.contains(rows[0][$0].text) }
        let table = FittedTable(rows: rows, rigid: Set(rigid))
        guard let width else { return table.unwrapped(paint) }
        return TerminalTable(table: table, width: width, paint: paint, namesCells: namesCells).text
    }

    private static let rigid: Set = [
        "Starts At", "Ends At", "Updated At", "State", "Alertname", "Time", "Event", "Last Seen", "Deadline",
    ]

    static func header(_ names: String...) -> [FittedTable.Cell] {
        names.map { FittedTable.Cell($0) }
    }

    func date(_ time: APITime) -> String {
        if let zone { return date(time, zone) }
        return dates.format(
            time.moment, offsetSeconds: time.offsetSeconds, abbreviation: time.offsetSeconds == 0 ? "UTC" : ""
        )
    }

    /// A list as JSON, one line.
    static func list(_ objects: [JSONObject]) -> String {
        var out: [UInt8] = [UInt8(ascii: "[")]
        for (index, object) in objects.enumerated() {
            if index > 0 { out.append(UInt8(ascii: ",")) }
            object.append(to: &out)
        }
        out += Array("]\n".utf8)
        return String(decoding: VisibleText.json(out), as: UTF8.self)
    }

    /// An object as JSON, one line.
    static func line(_ object: JSONObject) -> String {
        String(decoding: VisibleText.json(object.body()), as: UTF8.self)
    }
}

// Alerts.
extension OutputFormats {
    /// Tables are sorted by start, then by fingerprint.
    /// - Parameter unconfirmed: The fingerprints of the unconfirmed alerts.
    func text(_ alerts: [APIAlert], unconfirmed: Set<String> = []) -> String {
        if output == .json { return Self.list(alerts.map(\.json)) }
        func stateCell(_ alert: APIAlert) -> FittedTable.Cell {
            state(of: alert, isUnconfirmed: unconfirmed.contains(alert.fingerprint))
        }
        let sorted = alerts.sorted { a, b in
            a.startsAt.moment == b.startsAt.moment
                ? a.fingerprint < b.fingerprint : a.startsAt.moment < b.startsAt.moment
        }
        if output == .simple {
            return table(
                [Self.header("Alertname", "Starts At", "Summary", "State")]
                    + sorted.map { alert in
                        [
                            Self.cell(alert.labels["alertname"] ?? "", of: alert),
                            .init(date(alert.startsAt)),
                            .init(alert.annotations["summary"] ?? ""), stateCell(alert),
                        ]
                    })
        }
        return table(
            [Self.header("Labels", "Annotations", "Starts At", "Ends At", "Generator URL", "State")]
                + sorted.map { alert in
                    [
                        Self.cell(Self.labelText(alert.labels), of: alert),
                        .init(Self.labelText(alert.annotations)),
                        .init(date(alert.startsAt)), .init(date(alert.endsAt)), .init(alert.generatorURL),
                        stateCell(alert),
                    ]
                })
    }

    private static func cell(_ text: String, of alert: APIAlert) -> FittedTable.Cell {
        FittedTable.Cell(text, TerminalStyle.style(ofSeverity: alert.labels["severity"] ?? ""))
    }

    /// Only a terminal shows "unconfirmed", because scripts expect Alertmanager's states.
    func state(of alert: APIAlert, isUnconfirmed: Bool) -> FittedTable.Cell {
        var state: String = alert.status.state
        if isUnconfirmed, width != nil { state = state == "active" ? "unconfirmed" : state + ", unconfirmed" }
        return FittedTable.Cell(state, TerminalStyle.style(ofState: state))
    }

    /// What "unconfirmed" means for one alert.
    /// - Parameter end: Nil if the server does not say when the alert resolves.
    static func noLongerSent(resolvingAt end: String?) -> String {
        "No longer sent. Resolves \(end.map { "at " + $0 } ?? "soon") unless it is sent again."
    }

    /// Formats pairs as `name="value"`, sorted as strings. Quotes within values are not escaped.
    static func labelText(_ labels: APILabels) -> String {
        labels.pairs.map { "\($0.name)=\"\($0.value)\"" }
            .sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }.joined(separator: " ")
    }
}

// Silences.
extension OutputFormats {
    /// Tables are sorted by end.
    /// - Throws: If a matcher has an invalid regular expression.
    func text(_ silences: [APISilence]) throws(ToolError) -> String {
        if output == .json { return Self.list(silences.map(\.json)) }
        let sorted = silences.enumerated().sorted { a, b in
            let (x, y) = (a.element.content.endsAt.moment, b.element.content.endsAt.moment)
            return x == y ? a.offset < b.offset : x < y
        }.map(\.element)
        let isSimple = output == .simple
        var rows = [
            isSimple
                ? Self.header("ID", "Matchers", "Ends At", "Created By", "Comment")
                : Self.header("ID", "Matchers", "Starts At", "Ends At", "Updated At", "Created By", "Comment")
        ]
        for silence in sorted {
            let content = silence.content
            let matchers = try content.matchers.map { (matcher) throws(ToolError) in
                try Self.matcher(matcher)
            }
            let last = [content.createdBy, content.comment]
            let style: TerminalStyle.Style? = silence.state == "active" ? nil : .faint
            let row: [String]
            if isSimple {
                let matcherText = matchers.map(\.description).joined(separator: " ")
                row = [silence.id, matcherText, date(content.endsAt)] + last
            } else {
                let times = [content.startsAt, content.endsAt, silence.updatedAt].map(date)
                row = [silence.id, matchers.listText] + times + last
            }
            rows.append(row.map { FittedTable.Cell($0, style) })
        }
        return table(rows)
    }

    private static func matcher(_ matcher: APIMatcher) throws(ToolError) -> Matcher {
        do throws(RegexpError) {
            return try Matcher(matcher)
        } catch {
            throw ToolError(error.text)
        }
    }
}

// The server and its cluster.
extension OutputFormats {
    func text(_ status: APIStatus) -> String {
        switch output {
        case .json: return Self.line(status.json)
        case .simple: return status.configuration + "\n"
        case .extended:
            let version = status.version
            let lines = [
                ("buildUser", version.buildUser), ("goVersion", version.goVersion),
                ("revision", version.revision), ("version", version.version), ("branch", version.branch),
                ("buildDate", version.buildDate), ("uptime", status.uptime.description),
            ]
            return status.configuration + "\n" + lines.map { "\($0) \($1)\n" }.joined()
        }
    }

    func text(_ cluster: APIStatus.Cluster) -> String {
        if output == .json { return Self.line(cluster.json) }
        let state = paint(cluster.status, TerminalStyle.style(ofState: cluster.status))
        let head = "Cluster Status:  \(state)\nNode Name:       \(VisibleText.line(cluster.name))\n"
        if output == .simple { return head }
        let peers = cluster.peers.map { (key: PeerOrder($0.address), peer: $0) }.sorted { $0.key < $1.key }
        return head + "\n"
            + Table.aligned(
                "Address\tName\n"
                    + peers.map {
                        "\(VisibleText.line($0.peer.address))\t\(VisibleText.line($0.peer.name))\t\n"
                    }
                    .joined())
    }
}
