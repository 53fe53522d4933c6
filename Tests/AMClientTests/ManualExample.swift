import AMClient

func silence(instance: String, from now: APITime, with client: AlertmanagerClient) async throws -> [String] {
    let silence = PostableSilence(
        matchers: [APIMatcher(name: "instance", value: instance)], startsAt: now,
        endsAt: APITime(seconds: now.seconds + 3600), createdBy: "deployment", comment: "restart")
    let id = try await client.post(silence)
    let muted = try await client.alerts(AlertQuery()).filter { $0.status.silencedBy.contains(id) }
    return muted.compactMap { $0.labels["alertname"] }
}
