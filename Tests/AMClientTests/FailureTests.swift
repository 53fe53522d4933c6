import AMClient
import AMMessages
import Glibc
import Testing

/// The error that a call throws, or nil if it succeeds.
func failure(of call: () async throws -> Void) async -> ClientError? {
    do {
        try await call()
        return nil
    } catch {
        return error as? ClientError ?? ClientError(.notUnderstood, "no ClientError: \(error)")
    }
}

/// Runs a call in a task of its own, which `cancelThisTask` may cancel.
func inOwnTask<Value: Sendable>(_ call: @escaping @Sendable () async -> Value) async -> Value {
    await Task { await call() }.value
}

func cancelThisTask() { withUnsafeCurrentTask { $0?.cancel() } }

@Suite struct FailureTests {
    private static func client(_ outcome: Result<IncomingResponse, TransportFailure>) throws
        -> AlertmanagerClient
    {
        try AlertmanagerClient("h", options: ClientOptions(), timeout: { 1 }) { _ in outcome }
    }

    private static func redirected(status: Int) throws -> AlertmanagerClient {
        var response = IncomingResponse(status: status)
        response.urlOfGET = "https://new/x"
        return try client(.success(response))
    }

    @Test(arguments: [200, 204, 401, 404, 405])
    func `a write that a redirect turned into a GET fails and names the new address`(status: Int) async throws
    {
        let client = try Self.redirected(status: status)
        let errors = [
            await failure { try await client.post([]) }, await failure { try await client.expire("id") },
            await failure { try await client.resolvePage(id: "id", createdBy: "a") },
            await failure { _ = try await client.resolve(fingerprints: [], by: "a") },
        ]
        #expect(errors.allSatisfy { $0?.kind == .setup && $0?.description.contains("https://new/x") == true })
    }

    @Test func `a beat behind a redirect counts only if the server confirms it`() async throws {
        var kinds: [ClientError.Kind?] = []
        for status in [204, 200, 404] {
            kinds.append(await failure { try await Self.redirected(status: status).beat("job") }?.kind)
        }
        #expect(kinds == [nil, .setup, .refused(status: 404)])
    }

    @Test(arguments: [false, true])
    func `each failure of the transport has its kind`(isInBody: Bool) async throws {
        var got: [String] = []
        for kind in [TransportFailure.Kind.timeout, .setup, .connection, .cancelled] {
            let cause = TransportFailure(kind, "cause")
            let client = try Self.client(
                isInBody ? .success(IncomingResponse(status: 200, bodyFailure: cause)) : .failure(cause))
            let error = try #require(await failure { try await client.post([]) })
            got.append("\(error.kind) \(error.isCancelled)")
        }
        #expect(got == ["timeout false", "setup false", "unreachable false", "unreachable true"])
    }

    @Test func `bad options are not mistaken for an unreachable server`() async {
        let changes: [(String, (inout ClientOptions) -> Void)] = [
            ("Authorization", { $0.bearerToken = "token\n" }),
            ("CA cert", { $0.authorityFile = "/nonexistent/ca.pem" }),
            ("keyFile", { $0.certificateFile = "/nonexistent/client.pem" }),
            ("client cert", { ($0.certificateFile, $0.keyFile) = ("/nonexistent/a", "/nonexistent/b") }),
        ]
        for (part, change) in changes {
            var options = ClientOptions()
            options.timeoutMilliseconds = .max
            change(&options)
            // Each request fails before it connects.
            let error = await failure {
                try await AlertmanagerClient("127.0.0.1:9", options: options).post([])
            }
            #expect(
                error?.kind == .setup && error?.message.contains(part) == true, "\(part): \(error as Any)")
        }
    }

    @Test func `a client without file descriptors throws, and works once there are some`() async {
        await #expect(processExitsWith: .exitCode(42)) {
            var rejected = 0
            var client: AlertmanagerClient?
            // Allow one more descriptor each time, so that each step of the startup fails. Begin after the
            // standard streams, because the runtime's threads still open and close the next ones.
            while client == nil, rejected < 20 {
                client = clientWithBadToken(descriptorsBelow: 3 + rejected)
                if client == nil { rejected += 1 }
            }
            _exit(await rejectsToken(client) && rejected >= 2 ? 42 : 3)
        }
    }

    @Test func `a thread that takes the last file descriptor does not break later clients`() async {
        await #expect(processExitsWith: .exitCode(42)) {
            var thread = pthread_t()
            pthread_create(&thread, nil, { _ in while true { close(dup(2)) } }, nil)
            for count in 3..<12 {
                for _ in 0..<200 { _ = clientWithBadToken(descriptorsBelow: count) }
            }
            _exit(await rejectsToken(clientWithBadToken(descriptorsBelow: 256)) ? 42 : 3)
        }
    }
}

/// Creates a client under a limit on open files, and restores the limit.
private func clientWithBadToken(descriptorsBelow count: Int) -> AlertmanagerClient? {
    let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
    var limit = rlimit()
    getrlimit(resource, &limit)
    var lower = rlimit(rlim_cur: rlim_t(count), rlim_max: limit.rlim_max)
    setrlimit(resource, &lower)
    defer { setrlimit(resource, &limit) }
    var options = ClientOptions()
    options.bearerToken = "\n"
    return try? AlertmanagerClient("127.0.0.1:9", options: options)
}

/// Only a running loop, with libcurl loaded, rejects the token.
private func rejectsToken(_ client: AlertmanagerClient?) async -> Bool {
    await failure { try await client?.post([]) }?.message.contains("Authorization") == true
}
