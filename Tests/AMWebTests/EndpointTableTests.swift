import AMBytes
import AMConfig
import AMCore
import AMMessages
import AMTesting
import AMText
import Testing

@testable import AMWeb

/// What follows from the table of routes, for each of its rows.
struct EndpointTableTests {
    /// AMBytes has a type of this name too.
    private typealias Endpoint = AMWeb.Endpoint

    static let rows = Endpoint.all.map { "\($0.method) \($0.path)" }

    private static func endpoint(_ row: String) throws -> Endpoint {
        Endpoint.all[try #require(rows.firstIndex(of: row))]
    }

    private static func request(to endpoint: Endpoint, prefix: String = "") -> HTTPRequest {
        let parameter = endpoint.hasParameter ? "0fe17737-81ec-487d-92c0-77a077b71815" : ""
        return HTTPRequest(endpoint.method, prefix + endpoint.stem + parameter + endpoint.tail)
    }

    @Test func `the OpenAPI file has the rows of the table, with their access and features`() throws {
        let document = try #require(try SourceNode.read(VectorFile.read("../../api/openapi.yaml")))
        var described: Set<[String]> = []
        for path in try #require(document["paths"]).members {
            for method in path.value.members where method.key != "parameters" {
                let operation = method.value
                if operation["tags"]?.texts == ["Pages"] { continue }
                described.insert([
                    method.key.uppercased(), path.key, operation["x-right"]?.text ?? "",
                    operation["security"]?.texts == [] ? "signed" : "user",
                    operation["x-feature"]?.text ?? "",
                ])
            }
        }
        let declared = Set(
            Endpoint.all.map { endpoint in
                let name = endpoint.path.dropFirst(endpoint.stem.count).prefix { $0 != "/" }.filter(
                    \.isLetter)
                return [
                    endpoint.method,
                    endpoint.stem + (endpoint.hasParameter ? "{\(name)}" : "") + endpoint.tail,
                    endpoint.access.right.rawValue, endpoint.access.isSigned ? "signed" : "user",
                    endpoint.feature?.name ?? "",
                ]
            })
        #expect(declared.subtracting(described) == [], "missing in api/openapi.yaml")
        #expect(described.subtracting(declared) == [], "missing in the table")
        #expect(Set(Self.rows).count == Self.rows.count, "a row is there twice")
    }

    @Test(arguments: rows)
    func `a request finds its row below the prefix`(row: String) throws {
        let endpoint = try Self.endpoint(row)
        let server = try TestServer("--web.route-prefix=/am", "--web.ack-key-file")
        let match = server.app.match(Self.request(to: endpoint, prefix: "/am"))
        let route = match.route(Caller(named: nil))
        #expect(match.access == endpoint.access)
        #expect(route.handler == endpoint.path)
        #expect(route.isQueued == endpoint.isQueued)
    }

    @Test func `a read-only server refuses all that changes silences or pages, and nothing else`() throws {
        var server = try TestServer("--web.read-only", "--web.ack-key-file")
        let refused = Endpoint.all.filter { endpoint in
            let response = server.respond(Self.request(to: endpoint))
            return response.status == 403 && text(response).contains("read-only")
        }
        #expect(
            refused.map { "\($0.method) \($0.path)" } == [
                "POST /api/v2/silences", "DELETE /api/v2/silence/{silenceID}",
                "GET /api/amserver/v1/alerts/escalate",
                "POST /api/amserver/v1/alerts/escalate", "POST /api/amserver/v1/alerts/resolve",
                "POST /api/amserver/v1/oncall/swap", "POST /api/amserver/v1/oncall/preview",
                "POST /api/amserver/v1/pages",
                "DELETE /api/amserver/v1/pages/{id}",
                "GET /ack/:token",
                "HEAD /ack/:token", "POST /ack/:token",
            ])
    }

    @Test func `the requests of pages wait in a queue`() {
        let queued = Endpoint.all.filter(\.isQueued).map(\.path)
        #expect(Set(queued) == Set(Endpoint.ownAPI.map(\.path)).subtracting([InboundEndpoint.postPath]))
    }

    @Test func `history and on-call are features only where the server has them`() throws {
        let always = [
            "ack", "alerts", "escalate", "escalations", "explain", "failures", "groups", "inhibitions",
            "intervals",
            "preview", "routes",
            "status", "stream",
        ]
        var plain = try TestServer()
        #expect(try plain.json("bootstrap")["features"]?.array?.compactMap(\.string) == always)

        var full = try TestServer(
            file: "route: {receiver: rota}\nreceivers: [{name: rota, on_call: [{receivers: [a]}]}, {name: a}]"
        )
        var storage = StorageReader()
        storage.history = { _ in .success(HistoryPage()) }
        full.app = WebApp(full.app.options, storage: storage)
        let all = (always + ["history", "oncall", "pages"]).sorted()
        #expect(try full.json("bootstrap")["features"]?.array?.compactMap(\.string) == all)
    }

    @Test func `a link with another method gets a page that names the allowed ones`() throws {
        var server = try TestServer("--web.ack-key-file")
        let response = server.respond(HTTPRequest("PUT", "/ack/x"))
        #expect(response.status == 405)
        #expect(response.headers["Allow"] == "GET, HEAD, POST")
    }

    @Test func `without keys the path of links is unknown and needs a user`() throws {
        var server = try TestServer()
        let request = HTTPRequest("POST", "/ack/x")
        #expect(server.app.match(request).access == .user(.read))
        #expect(server.respond(request).status == 404)
    }
}

extension SourceNode {
    fileprivate var members: [Member] { if case .map(let members) = content { members } else { [] } }
    fileprivate var text: String? { if case .scalar(let text) = content { text } else { nil } }
    fileprivate var texts: [String]? {
        if case .list(let nodes) = content { nodes.map { $0.text ?? "" } } else { nil }
    }

    fileprivate subscript(key: String) -> SourceNode? { members.first { $0.key == key }?.value }
}
