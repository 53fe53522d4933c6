package import AMCore
internal import AMMessages
internal import AMText
internal import Synchronization

/// Reads one page of the history. It may wait for the disk.
package typealias HistorySource = @Sendable (HistoryQuery) -> Result<HistoryPage, HistoryFailure>

/// GET /api/amserver/v1/history: one page of records, or all of them as newline-delimited JSON.
enum HistoryEndpoint {
    private static let exportType = "application/x-ndjson"
    /// The maximum number of records on a page.
    private static let maxRecords = 10_000

    static func get(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        guard let history = call.app.storage.history else {
            return .respond(Responses.problem(503, "the history is off: --history.retention is 0"))
        }
        let query = try Self.query(&call.reader)
        let isExport =
            try call.query.value("format", "json or ndjson") { ["json": false, "ndjson": true][$0] }
            ?? call.request.headers.values("Accept").contains { $0.lowercased().contains(Self.exportType) }
        let total = call.query.last("limit") == nil ? Int.max : query.limit
        return .read { context in
            let view: AlertmanagerView = context.view
            let source: HistorySource = { Self.page($0, history, view) }
            return switch source(query) {
            case .failure(let failure): Responses.problem(503, Self.text(failure))
            case .success(let page) where isExport: Self.export(page, of: query, total: total, source)
            case .success(let page): Self.response(page)
            }
        }
    }

    /// Reads a page, without the acknowledgements of alerts that the query does not select. Their resolved
    /// alerts are looked up once, because each page of an export repeats that. If the result has further pages
    /// or damage, the page keeps them.
    private static func page(_ query: HistoryQuery, _ history: HistorySource, _ view: AlertmanagerView)
        -> Result<HistoryPage, HistoryFailure>
    {
        let result = history(query)
        guard case .success(var page) = result else { return result }
        var unrelated = UnrelatedAcknowledgements(in: page, of: query)
        unrelated.compare(with: view)
        guard var lookup = unrelated.resolutions else { return result }
        lookup.limit = maxRecords
        let answer = history(lookup)
        guard case .success(let resolved) = answer else { return answer }
        guard resolved.next == nil, resolved.missing == nil else { return result }
        unrelated.compare(with: resolved.records)
        unrelated.remove(from: &page)
        return .success(page)
    }

    private static func text(_ failure: HistoryFailure) -> String {
        "the history cannot be read: " + failure.text
    }

    private static func text(_ missing: ClosedRange<Timestamp>) -> String {
        "the history is damaged: records from \(missing.lowerBound.apiText()) to "
            + "\(missing.upperBound.apiText()) may be missing"
    }

    private static func query(_ reader: inout QueryReader) throws(APIError) -> HistoryQuery {
        let alerts = try reader.alerts()
        let given = reader.query
        var query = HistoryQuery()
        query.matchers = alerts.matchers
        query.receiver = alerts.receiver.name
        query.groupKey = given.last("groupKey")
        query.start = try given.position("start") ?? .first
        query.end = try given.position("end") ?? .last
        guard query.start <= query.end else { throw APIError(text: "start must not be after end") }
        if let cursor = try given.value(
            "cursor", "the cursor of an earlier response", { HistoryPosition($0) })
        {
            query.end = min(query.end, cursor)
        }
        query.fingerprint = try given.fingerprint()
        query.isDelivered = try given.value("outcome", "delivered, partial or failed") {
            ["delivered": true, "partial": true, "failed": false][$0]
        }
        query.isPartial = given.last("outcome") == "partial"
        query.isResolved = try given.value("status", "firing or resolved") {
            ["firing": false, "resolved": true][$0]
        }
        query.limit = try given.number("limit", in: 1...maxRecords) ?? query.limit
        query.maxAlerts = try given.number("maxAlerts", in: 0...query.maxAlerts) ?? query.maxAlerts
        let kinds = given.all("kind").flatMap { $0.split(separator: ",") }.map(String.init)
        if let unknown = kinds.first(where: { HistoryKind(rawValue: $0) == nil }) {
            let known = HistoryKind.allCases.map(\.rawValue).joined(separator: ", ")
            throw APIError(text: "kind must be one of \(known), not \(Quote.quote(unknown))")
        }
        if !kinds.isEmpty { query.kinds.removeAll { !kinds.contains($0.rawValue) } }
        return query
    }

    private static func response(_ page: HistoryPage) -> HTTPResponse {
        var out = JSONObject()
        out.objects("records", page.records.map(\.json))
        if let next = page.next { out.text("cursor", next.description) }
        if let missing = page.missing { out.text("warning", text(missing)) }
        return Responses.json(200, out.body())
    }

    private struct Export {
        /// A page that was read and is not sent yet.
        var ready: HistoryPage?
        /// The history position from which the next page is read backwards, or nil if the export is complete.
        var next: HistoryPosition?
        var left: Int
        /// Accumulates the time range in which records may be missing, over all pages.
        var all = HistoryPage()
    }

    /// Streams a page and those after it, up to `total` records. Each page is read once the client has
    /// consumed the previous one. The HTTP status is already sent by then, so an incomplete export is
    /// reported in a final error line.
    private static func export(
        _ first: HistoryPage, of query: HistoryQuery, total: Int, _ source: @escaping HistorySource
    ) -> HTTPResponse {
        let progress = Mutex(Export(ready: first, next: query.end, left: total))
        let body = HTTPBody.stream {
            var export = progress.withLock { $0 }
            guard let next = export.next else { return nil }
            defer { progress.withLock { [export] in $0 = export } }
            var rest = query
            (rest.end, rest.limit) = (next, min(export.left, 2000))
            switch export.ready.take().map(Result.success) ?? source(rest) {
            case .success(let page):
                export.left -= page.records.count
                export.next = export.left > 0 ? page.next : nil
                if let missing = page.missing { export.all.extendMissing(missing) }
                let lines = page.records.flatMap { $0.json.body() }
                guard export.next == nil, let missing = export.all.missing else { return lines }
                return lines + JSONObject(sorting: [("error", text(missing))]).body()
            case .failure(let failure):
                export.next = nil
                return JSONObject(sorting: [("error", text(failure))]).body()
            }
        }
        return HTTPResponse(status: 200, headers: HTTPFields([.init("Content-Type", exportType)]), body: body)
    }
}

extension QueryParameters {
    fileprivate func number(_ name: String, in range: ClosedRange<Int>) throws(APIError) -> Int? {
        try value(name, "a number from \(range.lowerBound) to \(range.upperBound)") { text in
            Int(text).flatMap { range.contains($0) ? $0 : nil }
        }
    }

    fileprivate func position(_ name: String) throws(APIError) -> HistoryPosition? {
        try value(name, "a time such as 2026-01-05T18:00:00Z") { text in
            (try? Timestamp.parseAPI(text)).map { HistoryPosition($0.moment) }
        }
    }
}
