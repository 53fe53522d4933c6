extension AlertmanagerClient {
    /// Creates a silence, runs a closure, and expires the silence, even if the closure throws or the task is
    /// cancelled. If the process dies, the silence lasts until its `endsAt`.
    /// - Throws: The closure's error, if any. Otherwise `ClientError` if the silence cannot be created, in which
    ///   case the closure does not run, or if it cannot be expired.
    public nonisolated(nonsending) func withSilence<Value>(
        _ silence: PostableSilence, _ body: nonisolated(nonsending) () async throws -> Value
    ) async throws -> Value {
        if Task.isCancelled { throw ClientError.cancelled }
        // A cancelled request could still create the silence, and nobody would know its ID.
        let id: String = try await withoutCancellation { (client) async throws(ClientError) in
            try await client.post(silence)
        }
        let value: Value
        do {
            if Task.isCancelled { throw ClientError.cancelled }
            value = try await body()
        } catch {
            // Only one error can be thrown, and callers expect to catch their closure's.
            try? await end(id)
            throw error
        }
        try await end(id)
        return value
    }

    private func end(_ id: String) async throws(ClientError) {
        do throws(ClientError) {
            try await withoutCancellation { (client) async throws(ClientError) in try await client.expire(id)
            }
        } catch {
            throw error.described(as: "the work is done, but silence \(id) was not expired: \(error)")
        }
    }
}
