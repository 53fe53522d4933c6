import AMBytes
import AMCore
import AMMessages
import AMTesting
import AMText
import AMWeb
import Testing

@Suite struct LargeResponseTests {
    /// A server with this number of alerts in two groups of overlapping routes.
    private static func server(alerts: Int) throws -> TestServer {
        var server = try TestServer(
            file: """
                route:
                  receiver: all
                  group_by: [g]
                  group_wait: 1h
                  routes:
                  - {receiver: z, continue: true, matchers: ['g="1"']}
                  - {receiver: a, matchers: ['g="1"']}
                receivers: [{name: all}, {name: z}, {name: a}]
                """)
        let list = (0..<alerts).map { i in
            """
            {"labels":{"alertname":"N","g":"\(i % 2)","n":"\(i)"},
            "annotations":{"text":"a long text of alert \(i) <&>"},
            "startsAt":"2020-01-01T00:00:00Z","endsAt":"2099-01-01T00:00:00Z"}
            """
        }
        _ = server.respond(
            HTTPRequest("POST", "/api/v2/alerts", json: "[" + list.joined(separator: ",") + "]"))
        return server
    }

    /// Common and rare labels of all lengths compete for the positions of a response's cache, and some alerts
    /// are too large to be unpacked with others.
    @Test(arguments: [1, 3, 33, 700]) func `alerts are listed with the texts that were posted`(count: Int)
        throws
    {
        var random = TestRandom(seed: UInt64(count))
        func text(of variants: Int) -> String {
            let n = random.below(variants)
            return String(repeating: "x", count: n % 70) + ["", "<", "é", "\"\n"][n % 4] + "\(n)"
        }
        var posted: [String: [LabelSet]] = [:]
        var urls: [String: String] = [:]
        var server = try Self.server(alerts: 0)
        for i in 0..<count {
            let long = String(repeating: "y", count: i % 50 == 2 ? 70_000 : 1)
            let rare = text(of: 300) + String(repeating: "z", count: i % 200 == 1 ? 70_000 : 0)
            let labels: LabelSet = [
                "a&": text(of: 3), "b": text(of: 70), "c" + text(of: 150): rare, "n": "\(i)",
            ]
            let annotations: LabelSet = i % 5 == 0 ? [:] : ["empty": "", "text": text(of: 1000) + long]
            posted[AlertBody(labels: labels, annotations: [:], generatorURL: "").fingerprint.description] = [
                labels, annotations,
            ]
            let url = random.pick(["", "http://a/?x&y", "http://a/?x&z", "http://b/"])
            urls["\(i)"] = url
            let alert = PlainAlert(labels: labels, annotations: annotations, generatorURL: url)
            server.take(.alerts(AlertBatch(alerts: [alert], now: server.now.wall), RequestID(number: 0)))
        }
        let all = try JSONValue(parsing: bytes(server.respond(HTTPRequest("GET", "/api/v2/alerts"))))
        let groups = try JSONValue(
            parsing: bytes(server.respond(HTTPRequest("GET", "/api/v2/alerts/groups"))))
        for list in [all.array, groups.array?.first?["alerts"]?.array] {
            #expect(list?.count == count)
            for alert in list ?? [] {
                let sets = try #require(posted[alert["fingerprint"]?.string ?? ""])
                let url = alert["generatorURL"]?.string ?? ""
                #expect(url == urls[sets[0]["n"] ?? ""])
                for (key, set) in zip(["labels", "annotations"], sets) {
                    #expect(set.labels.allSatisfy { alert[key]?[$0.name]?.string == $0.value })
                }
            }
        }
    }

    @Test func `a filter finds each of many values of a label`() throws {
        var server = try Self.server(alerts: 600)
        for n in 0...600 {
            let response = server.respond(HTTPRequest("GET", "/api/v2/alerts?filter=n%3D\(n)"))
            let found = try JSONValue(parsing: bytes(response)).array?.compactMap {
                $0["labels"]?["n"]?.string
            }
            #expect(found == (n < 600 ? ["\(n)"] : []))
        }
    }

    @Test func `a large response comes in pieces and is complete`() throws {
        var server = try Self.server(alerts: 5000)
        let response = server.respond(HTTPRequest("GET", "/api/v2/alerts"))
        guard case .stream(let next) = response.body else {
            Issue.record("a large answer is a stream")
            return
        }
        var pieces: [Int] = []
        var all: [UInt8] = []
        while let piece = next() {
            pieces.append(piece.count)
            all += piece
        }
        let list = try JSONValue(parsing: all).array ?? []
        let prints = list.compactMap { $0["fingerprint"]?.string }
        let isSmall = pieces.allSatisfy { $0 < 300_000 } && pieces.count > 3
        #expect(list.count == 5000 && prints == prints.sorted() && isSmall && next() == nil)
    }

    @Test func `groups list the receivers of all groups of an alert, sorted`() throws {
        var server = try Self.server(alerts: 40)
        let response = server.respond(HTTPRequest("GET", "/api/v2/alerts/groups"))
        let groups = try JSONValue(parsing: bytes(response)).array ?? []
        let shown = groups.map { group -> String in
            let receivers = group["alerts"]?[0]?["receivers"]?.array?.compactMap { $0["name"]?.string } ?? []
            let labels = group["labels"]?["g"]?.string ?? ""
            let rest = group["routeLabels"] == .object([]) ? "{}" : "?"
            return "\(group["receiver"]?["name"]?.string ?? "") \(labels) \(receivers) \(rest)"
        }
        #expect(shown == ["all 0 [\"all\"] {}", "a 1 [\"a\", \"z\"] {}", "z 1 [\"a\", \"z\"] {}"])
    }

    @Test func `only large responses are compressed, and only on request`() throws {
        var server = try Self.server(alerts: 3000)
        let plain = bytes(server.respond(HTTPRequest("GET", "/api/v2/alerts")))
        let packed = server.respond(
            HTTPRequest("GET", "/api/v2/alerts", [("Accept-Encoding", "br, gzip;q=0.5")]))
        let packedBytes = bytes(packed)
        let tail = packedBytes.suffix(8)
        let sum = CRC32.checksum(plain)
        let wantedTail = [sum, UInt32(plain.count)].flatMap { n in (0..<4).map { UInt8(n >> ($0 * 8) & 0xFF) }
        }
        let refused = server.respond(HTTPRequest("GET", "/api/v2/alerts", [("Accept-Encoding", "gzip;q=0")]))
        let small = server.respond(HTTPRequest("GET", "/api/v2/receivers", [("Accept-Encoding", "gzip")]))
        let isPacked =
            packed.headers["Content-Encoding"] == "gzip" && Array(tail) == wantedTail
            && packed.headers["Vary"] == "Origin, Accept-Encoding"
        let others = [refused.headers["Content-Encoding"], small.headers["Content-Encoding"]]
        #expect(isPacked && packedBytes.count < plain.count / 4 && others == [nil, nil])
    }
}
