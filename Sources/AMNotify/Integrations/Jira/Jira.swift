internal import AMBytes
internal import AMConfig
internal import AMMessages
package import AMModel
internal import AMText

/// Keeps one Jira issue for each group of alerts: finds, creates, updates, closes and reopens it.
///
/// A retry starts again by searching for the group's issue. Jira's search finds a new issue only after a delay,
/// so the issue's key is also stored in the notification log, and a creation without a response is not retried.
package final class Jira: Integration {
    let section: JiraSection
    let client: HTTPClientOptions
    let templates: JiraTemplates

    init(_ section: JiraSection, _ resources: IntegrationResources) throws(ConfigError) {
        self.section = section
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        templates = JiraTemplates(section, resources)
    }

    /// Source: notify/jira/jira.go Notifier.Notify.
    package func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let rendering = Rendering(notification, over: context, markup: .jira)
        let group = notification.groupHash
        let scope: String
        let issue: JiraIssue?
        do throws(DeliveryFailure) {
            let project: String = try self.project(rendering)
            scope = self.scope(of: project)
            let found = try await search(group, in: project, rendering, context)
            issue = if let found { found } else { try await remembered(in: scope, notification, context) }
        } catch {
            throw error.prefixed("failed to look up existing issues: ")
        }
        guard issue != nil || notification.isFiring else { return Receipt() }
        let fields = try templates.fields(
            rendering, group: group, isUpdate: issue != nil, isVersion3: isVersion3)
        let response = try await save(fields, in: issue, rendering, context)
        guard let issue else {
            return Receipt(keep: JiraIssue.created(response).map { Self.kept($0, in: scope) })
        }
        try await move(issue, notification, context)
        return Receipt(keep: issue.key.isEmpty ? nil : Self.kept(issue.key, in: scope))
    }

    /// Creates or updates an issue. Fields that Jira rejects are left out, such as one that is not on the
    /// project's screen: an issue without a priority is better than none.
    private func save(
        _ fields: JiraFields, in issue: JiraIssue?, _ rendering: Rendering, _ context: IntegrationContext
    ) async throws(DeliveryFailure) -> [UInt8] {
        let method = issue == nil ? "POST" : "PUT"
        let path = issue.map { "issue/" + $0.key } ?? "issue"
        var fields = fields
        var isShort = false
        do throws(DeliveryFailure) {
            while !fields.isEmpty {
                let response = try await send(
                    method, url(path), fields.body, rendering.notification, context,
                    createsIssue: issue == nil)
                let refused =
                    response.status == 400
                    ? fields.fieldsToOmit(rejectedBy: response.body, isUpdate: issue != nil) : []
                if refused.isEmpty { return try Self.body(of: response) }
                rendering.warn(
                    "Omitted fields that Jira rejected",
                    [
                        LogField("fields", .list(refused)),
                        LogField("answer", String(decoding: response.body, as: UTF8.self)),
                    ])
                for name in refused { fields[name] = nil }
                if refused.contains("description") && !isShort {
                    fields["description"] = templates.facts(rendering, isVersion3: isVersion3)
                    isShort = true
                }
            }
            return []
        } catch {
            throw error.prefixed("failed to \(method) request to \(Quote.quote(path)): ")
        }
    }

    // MARK: The issue of the last notification

    /// The name under which the notification log stores the issue's key.
    private static let issueKey = "jiraIssue"
    /// The name under which it stores the key's scope. Releases before 0.13.0 store the key alone.
    private static let scopeKey: String = "jiraIssueScope"

    private static func kept(_ key: String, in scope: String) -> [LogEntry.ReceiverPair] {
        [
            LogEntry.ReceiverPair(key: issueKey, value: .text(key)),
            LogEntry.ReceiverPair(key: scopeKey, value: .text(scope)),
        ]
    }

    /// Returns a hash of `api_url` and the project. On another site, the same key is somebody else's issue.
    /// The URL's credentials are left out, because a new password does not make it another site.
    private func scope(of project: String) -> String {
        var site: GoURL? = section.apiURL?.joined("").url
        site?.user = nil
        return Hex.encode(Array(Digest.sha256("\(site?.description ?? "")\n\(project)").prefix(16)))
    }

    /// Returns the issue of the group's last notification, or nil if there is none, it is in another scope,
    /// it was moved, it is closed, or Jira does not show it. The group's label is not required, because some
    /// projects reject labels.
    /// - Throws: The transport error, or the error of a status that is retried.
    private func remembered(
        in scope: String, _ notification: Notification, _ context: IntegrationContext
    ) async throws(DeliveryFailure) -> JiraIssue? {
        guard let key = notification.storedString(Self.issueKey),
            notification.storedString(Self.scopeKey) ?? scope == scope
        else { return nil }
        let url = url("issue/\(key)") + "?fields=status,resolution"
        let response = try await send("GET", url, [], notification, context)
        do throws(DeliveryFailure) {
            try StatusRule.check(response)
        } catch {
            if error.mayRetry || error.reason == .rateLimited { throw error }
            // The issue may be deleted, or the token may lack the scopes for this request, which Alertmanager
            // never sends. Failing would block the group's issues for good.
            return nil
        }
        // A response that cannot be read still shows that the issue exists.
        let json = (try? JSONValue(parsing: response.body)) ?? .null
        // Jira shows an issue that was moved to another project under its new key. The account may lack the
        // permissions or transitions there, which would fail each flush. The ID counts too, because it is
        // remembered if the creation returned no key.
        if let shown = json["key"]?.string, !shown.isEmpty, shown != key, json["id"]?.string != key {
            return nil
        }
        let issue = JiraIssue(json, key: key)
        let resolution = json["fields"]?["resolution"]?["name"]?.string ?? ""
        let isWontFix = !resolution.isEmpty && resolution == section.wontFixResolution
        // Ignore a closed issue here. If it may be reopened, the search has already found it.
        return issue.statusCategory == "done" || isWontFix ? nil : issue
    }

    // MARK: The search

    private func project(_ rendering: Rendering) throws(DeliveryFailure) -> String {
        do throws(DeliveryFailure) {
            return try rendering.text(templates.project)
        } catch {
            throw error.prefixed("invalid project template or value: ")
        }
    }

    private func search(
        _ group: String, in project: String, _ rendering: Rendering, _ context: IntegrationContext
    ) async throws(DeliveryFailure) -> JiraIssue? {
        var body = JSONObject()
        body.texts("fields", ["status"])
        body.text("jql", query(project, group, isFiring: rendering.notification.isFiring))
        body.integer("maxResults", 2)
        var found: IncomingResponse
        let responseBody: [UInt8]
        do throws(DeliveryFailure) {
            found = try await send(
                "POST", searchURL(isCloud), body.body(), rendering.notification, context)
            // Jira Cloud on a custom domain responds with 410, because it no longer has the Data Center
            // search API.
            if found.status == 410 && !isCloud {
                found = try await send("POST", searchURL(true), body.body(), rendering.notification, context)
            }
            responseBody = try Self.body(of: found)
        } catch {
            throw error.prefixed("HTTP request to JIRA API: ")
        }
        let issues = try Self.list("issues", of: responseBody, "issueSearchResult", "issue")
        guard let first = issues.first else {
            try Self.checkLogin(found)
            return nil
        }
        let issue = JiraIssue(first)
        if issues.count > 1 {
            rendering.warn(
                "more than one issue matched, selecting the most recently resolved",
                [
                    LogField("group_key", rendering.notification.groupKey),
                    LogField("selected_issue", issue.key),
                ])
        }
        return issue
    }

    /// Jira Cloud treats a request with an expired token as anonymous, so a search succeeds and finds nothing.
    /// Only a header shows the difference.
    /// - Throws: An error if Jira has rejected the credentials.
    private static func checkLogin(_ response: IncomingResponse) throws(DeliveryFailure) {
        let reasons: [String] = response.headers.all
            .filter { $0.name.equalsIgnoringASCIICase("X-Seraph-LoginReason") }
            .flatMap { $0.value.split(separator: ",") }.map { String($0).trimmingWhiteSpace() }
        guard reasons.contains("AUTHENTICATED_FAILED") else { return }
        throw DeliveryFailure(
            "Jira rejected the credentials, which may have expired (X-Seraph-LoginReason: AUTHENTICATED_FAILED)",
            mayRetry: false, reason: .authError)
    }

    /// The search for the group's issue, in Jira's query language.
    private func query(_ project: String, _ group: String, isFiring: Bool) -> String {
        var query = ""
        if !section.wontFixResolution.isEmpty {
            let name = Quote.quote(section.wontFixResolution)
            query += "(resolution is EMPTY or resolution != \(name)) and "
        }
        let minutes = section.reopenDuration.nanoseconds / GoDuration.minutes(1).nanoseconds
        if isFiring && !section.reopenTransition.isEmpty && minutes > 0 {
            query += "(resolutiondate is EMPTY OR resolutiondate >= -\(minutes)m) and "
        } else {
            query += "statusCategory != Done and "
        }
        let label = Quote.quote("ALERT{\(group)}")
        query += "project=\(Quote.quote(project)) and labels=\(label)"
        return query + " order by status ASC,resolutiondate DESC"
    }

    private var isCloud: Bool {
        let host = section.apiURL?.url.hostname.lowercased() ?? ""
        // Calls with OAuth 2.0 or scoped tokens go through `https://api.atlassian.com/ex/jira/CLOUD/…`.
        let isCloudHost = host.hasSuffix("atlassian.net") || host == "api.atlassian.com"
        return section.apiType == "cloud" || section.apiType == "auto" && isCloudHost
    }

    private func searchURL(_ isCloud: Bool) -> String {
        guard isCloud else { return url("search") }
        let url = url("search/jql")
        guard let version = url.firstRange(of: "/rest/api/2/") else { return url }
        return url.replacingCharacters(in: version, with: "/rest/api/3/")
    }

    private var isVersion3: Bool {
        var path = Substring(section.apiURL?.url.path ?? "")
        while path.hasSuffix("/") { path.removeLast() }
        return path.hasSuffix("/3")
    }

    // MARK: The transition

    /// Closes an open issue when all alerts are resolved, and reopens a closed one when an alert fires.
    private func move(
        _ issue: JiraIssue, _ notification: Notification, _ context: IntegrationContext
    ) async throws(DeliveryFailure) {
        guard let category = issue.statusCategory, !issue.key.isEmpty else { return }
        let isDone = category == "done"
        guard isDone == notification.isFiring else { return }
        let name = notification.isFiring ? section.reopenTransition : section.resolveTransition
        guard !name.isEmpty else { return }
        let url = url("issue/\(issue.key)/transitions")
        let response = try await call("GET", url, [], notification, context)
        let offered = try Self.list("transitions", of: response, "issueTransitions", "idNameValue")
        let match = offered.first { transition in
            transition["name"]?.string?.sameBytes(as: name) ?? false
        }
        guard let match else {
            throw DeliveryFailure("can't find transition \(name) for issue \(issue.key)", mayRetry: false)
        }
        var transition = JSONObject()
        transition.textIfAny("id", match["id"]?.string ?? "")
        var body = JSONObject()
        body.object("transition", transition)
        _ = try await call("POST", url, body.body(), notification, context)
    }

    // MARK: Requests

    @inline(never)
    private func url(_ path: String) -> String { section.apiURL?.joined(path).text ?? "" }

    /// Sends one request, and returns the body of the response.
    /// - Throws: The transport or status error. The caller adds which request failed.
    private func call(
        _ method: String, _ url: String, _ body: [UInt8], _ notification: Notification,
        _ context: IntegrationContext
    ) async throws(DeliveryFailure) -> [UInt8] {
        try Self.body(of: try await send(method, url, body, notification, context))
    }

    /// The body of a successful response.
    private static func body(of response: IncomingResponse) throws(DeliveryFailure) -> [UInt8] {
        try StatusRule.check(response)
        return response.body
    }

    /// Sends one request. The response may have any status.
    private func send(
        _ method: String, _ url: String, _ body: [UInt8], _ notification: Notification,
        _ context: IntegrationContext, createsIssue: Bool = false
    ) async throws(DeliveryFailure) -> IncomingResponse {
        let sender = AttemptHTTPClient(notification, over: context, by: client).withUserAgent(
            AttemptHTTPClient.libraryAgent)
        switch await sender.send(method, url, body, [.init("Accept-Language", "en")]) {
        case .failure(let failure): throw Self.failure(failure, createsIssue: createsIssue)
        case .success(let response):
            // For a creation, the status is enough: the issue exists.
            if let failure = response.bodyFailure, response.status / 100 == 2, !createsIssue {
                throw Self.failure(failure, createsIssue: false)
            }
            return response
        }
    }

    private static func failure(_ cause: TransportFailure, createsIssue: Bool) -> DeliveryFailure {
        // Jira may create the issue although its response is lost or late, so a retry could create a second one.
        // After an error of the setup, such as an unreadable secret, no request has left.
        let mayHaveCreated: Bool = createsIssue && cause.kind != .setup
        var failure = DeliveryFailure(cause.text, mayRetry: !mayHaveCreated && cause.kind != .cancelled)
        failure.forbidsRetry = mayHaveCreated
        return failure
    }

    /// A list in a response; empty if there is none.
    /// - Throws: What is wrong with the response, with the error message of Go's encoding/json.
    private static func list(
        _ key: String, of body: [UInt8], _ type: String, _ element: String
    ) throws(DeliveryFailure) -> [JSONValue] {
        let json: JSONValue
        do throws(JSONError) {
            json = try JSONValue(parsing: body)
        } catch {
            throw DeliveryFailure(error.text, mayRetry: false)
        }
        guard json.object != nil || json.isNull else {
            throw DeliveryFailure(
                "json: cannot unmarshal \(json.kindName) into Go value of type jira.\(type)", mayRetry: false)
        }
        guard let list = json[key], !list.isNull else { return [] }
        guard let elements = list.array else {
            throw DeliveryFailure(
                "json: cannot unmarshal \(list.kindName) into Go struct field \(type).\(key) "
                    + "of type []jira.\(element)",
                mayRetry: false)
        }
        return elements
    }
}

extension JSONValue {
    /// What Go's encoding/json calls a value of this kind.
    var kindName: String {
        switch self {
        case .null: "null"
        case .bool: "bool"
        case .number: "number"
        case .string: "string"
        case .array: "array"
        case .object: "object"
        }
    }
}

/// An issue in a response.
struct JiraIssue {
    let key: String
    /// The category of the issue's status, such as `done`, or nil if the response has no status.
    let statusCategory: String?

    /// The key, or else the id, of the issue that was created, or nil if the response has neither.
    static func created(_ body: [UInt8]) -> String? {
        let json = (try? JSONValue(parsing: body)) ?? .null
        return [json["key"], json["id"]].compactMap { $0?.string }.first { !$0.isEmpty }
    }

    /// - Parameter known: The issue's key, if it is known already.
    init(_ json: JSONValue, key known: String = "") {
        key = known.isEmpty ? json["key"]?.string ?? "" : known
        let status = json["fields"]?["status"].flatMap { $0.isNull ? nil : $0 }
        statusCategory = status.map { $0["statusCategory"]?["key"]?.string ?? "" }
    }
}

extension String {
    fileprivate func replacingCharacters(in range: Range<Index>, with other: String) -> String {
        String(self[..<range.lowerBound]) + other + String(self[range.upperBound...])
    }
}
