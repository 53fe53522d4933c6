internal import AMCore
internal import AMMessages
internal import AMText

/// POST /api/amserver/v1/silences/preview: the alerts that a silence would match now.
struct SilencePreviewEndpoint {
    private static let maxAlerts = 1_000

    let options: WebOptions

    static func post(_ call: inout EndpointCall) -> WebAction {
        SilencePreviewEndpoint(options: call.options).preview(call.request)
    }

    private func preview(_ request: HTTPRequest) -> WebAction {
        PostedObject.read(request, name: "matchers") { (body, context) throws(APIError) in
            let (view, now) = (context.view, context.now.wall)
            let matchers = try matchers(body, at: now)
            let severityLabel = try body.member("severityLabel", "a string", default: "severity", \.string)
            let limit = try body.member("limit", "a number from 0 to \(Self.maxAlerts)", default: 10) {
                $0.integer.flatMap { (0...Self.maxAlerts).contains($0) ? $0 : nil }
            }
            var slots = view.select(AlertQuery(matchers: matchers), at: now)
            if !matchers.contains(where: \.addressesPages) {
                slots.removeAll(where: Set(StoredPage.all(in: view.alerts, view.labels).map(\.slot)).contains)
            }
            var out = JSONObject()
            out.integer("count", slots.count)
            out.integer("total", view.select(AlertQuery(), at: now).count)
            out.counts("byState", view.suppressionCounts(of: slots, at: now))
            out.counts("byReceiver", view.receiverCounts(of: slots))
            addLabels(view.labelCounts(of: slots), of: slots.count, severityLabel, to: &out)
            out.texts("sameAs", silences(with: matchers, context).map(\.id))
            out.textIfAny("warning", SilenceContradiction.warning(about: matchers) ?? "")
            return StreamedBody.response(
                RoutedAlertList(Array(slots.prefix(limit)), after: out, context, options))
        }
    }

    /// Parses the matchers, and rejects the same ones as POST /api/v2/silences, with the same message.
    private func matchers(_ body: PostedObject, at now: Timestamp) throws(APIError) -> [Matcher] {
        var draft = SilenceDraft(matchers: [], startsAt: now, endsAt: now)
        for (index, value) in try body.member("matchers", "a list", \.array).enumerated() {
            let posted = try PostedObject(value, at: "matchers.\(index)")
            let op = MatchOperator(
                isEqual: try posted.member("isEqual", "true or false", default: true, \.bool),
                isRegex: try posted.member("isRegex", "true or false", default: false, \.bool))
            draft.matchers.append(
                SilenceDraft.DraftMatcher(
                    name: try posted.member("name", "a string", \.string),
                    value: try posted.member("value", "a string", \.string), op: op))
        }
        do throws(SilenceError) {
            return try draft.checked(options.dialect).allUsable ?? []
        } catch {
            throw APIError(text: error.text)
        }
    }

    private func addLabels(
        _ counts: [String: [String: Int]], of alerts: Int, _ severityLabel: String, to out: inout JSONObject
    ) {
        // A missing label counts as the empty value.
        func withMissing(_ values: [String: Int]) -> [String: Int] {
            let missing = alerts - values.values.reduce(0, +)
            return missing > 0 ? values.merging(["": missing], uniquingKeysWith: +) : values
        }
        let all = counts.mapValues(withMissing)
        let common = all.compactMapValues { $0.count == 1 ? $0.keys.first : nil }
        out.counts("bySeverity", withMissing(counts[severityLabel] ?? [:]))
        out.object("commonLabels", JSONObject(sorting: common.map { ($0.key, $0.value) }))
        out.counts("differingLabels", all.mapValues(\.count).filter { $0.value > 1 })
    }

    /// The silences that have not expired and have exactly these matchers, in any order.
    private func silences(with matchers: [Matcher], _ context: ResponseContext) -> [Silence] {
        let wanted = Set(matchers.map(SilenceMatcher.matcher))
        var query = SilenceQuery(matchers: Array(matchers.prefix(1)))
        query.expired = false
        return context.view.silences(query, at: context.now.wall).filter {
            $0.matcherSets.contains { Set($0) == wanted }
        }
    }
}
