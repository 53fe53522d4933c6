internal import AMText

/// The fields of an issue in a request.
struct JiraFields: Sendable {
    private var values: [String: JSONValue] = [:]

    /// The value of a field, or nil if it is not sent.
    subscript(name: String) -> JSONValue? {
        get { values[name] }
        set { values[name] = newValue }
    }

    var isEmpty: Bool { values.isEmpty }

    /// The body of a request. Its fields are sorted by name.
    var body: [UInt8] {
        let members = values.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
        var body = JSONObject()
        body.value("fields", .object(members.map { ($0.key, $0.value) }))
        return body.body()
    }

    /// Without these, Jira creates no issue.
    private static let needed: Set<String> = ["issuetype", "project", "summary"]

    /// Returns the sorted names of the fields to omit when a request that Jira rejected is sent again.
    ///
    /// - If the response names fields, the result is those fields. It is empty if one of them is required to
    ///   create the issue, because sending it again cannot help.
    /// - If the response only reports a length limit, the result is the description.
    /// - Otherwise the result is all optional fields except the labels, by which the next notification finds
    ///   the issue.
    func fieldsToOmit(rejectedBy body: [UInt8], isUpdate: Bool) -> [String] {
        let errors = (try? JSONValue(parsing: body))?["errors"]?.object ?? []
        let named = Set(errors.map { $0.0 })
        if !isUpdate && !named.isDisjoint(with: Self.needed) { return [] }
        let isTooLong = String(decoding: body, as: UTF8.self).contains("CONTENT_LIMIT_EXCEEDED")
        if named.isEmpty && isTooLong && values["description"] != nil { return ["description"] }
        let refused = named.isEmpty ? Set(values.keys).subtracting(Self.needed.union(["labels"])) : named
        return refused.filter { values[$0] != nil }.sorted()
    }
}
