import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// Messages within the limits of Amazon SNS.
@Suite struct SNSMessageTests {
    private static let access = "sigv4: {region: r, access_key: a, secret_key: s}"

    private static func attempts(_ entry: String) throws -> Attempts {
        try Attempts("sns", "{\(access), \(entry)}", service: StrictService.service(to: "sns"))
    }

    private static func form(_ request: OutgoingRequest?) -> [String: String] {
        Dictionary(URLQuery.parse(request?.text ?? "").parameters) { $1 }
    }

    @Test func `a subject has one line of fewer than 100 printable characters`() async throws {
        let long = String(repeating: "kubelet ", count: 30)
        let table = [
            ("'Disk full '", "Disk full "), ("'Äther: 磁盘已满'", "Äther: 磁盘已满"),
            (#""\n Disk\tfull\r\n\e[1m now\u2028!""#, "Disk full [1m now !"),
            ("'\(long)'", long.prefix(96) + "..."),
            ("'{{ \" \" }}'", nil), ("''", nil),
            ("'\(String(repeating: "💥", count: 60))'", String(repeating: "💥", count: 48) + "..."),
        ]
        var faults: [String] = []
        for (subject, expected) in table {
            let attempts = try Self.attempts("topic_arn: t, subject: \(subject)")
            let result = await attempts.attempt()
            let found = Self.form(attempts.sent.last)["Subject"]
            if result != "delivered" || found != expected.map({ String($0) }) {
                faults.append("\(subject): \(result) \(found ?? "-")")
            }
        }
        #expect(faults == [])
    }

    @Test func `the default subject of a group with many labels is cut`() async throws {
        let labels: LabelSet = [
            "alertname": "KubePersistentVolumeFillingUp", "instance": "ip-10-20-30-40.compute.internal:10250",
            "job": "kubelet", "namespace": "customer-databases",
        ]
        let attempts = try Self.attempts("topic_arn: t")
        let result = await attempts.attempt([Attempts.alert(labels)], group: labels)
        let subject = Self.form(attempts.sent.last)["Subject"] ?? ""
        #expect(result == "delivered" && subject.count == 99)
        #expect(subject.hasPrefix("[FIRING:1] KubePersistentVolumeFillingUp ip-10-20-30-40"))
    }

    @Test func `a refused subject is replaced by one in ASCII, and then left out`() async throws {
        func subjects(refused: @escaping @Sendable (String?) -> Bool) async throws -> [String?] {
            let attempts = try Attempts(
                "sns", "{\(Self.access), topic_arn: t, subject: '„Größe“ 磁盘 – full'}"
            ) { request in
                let subject = Dictionary(URLQuery.parse(request.text).parameters) { $1 }["Subject"]
                return refused(subject)
                    ? Attempts.response(400, "<Message>Invalid parameter: Subject</Message>")
                    : Attempts.response(200)
            }
            let result = await attempts.attempt()
            #expect(
                result
                    == (refused(nil)
                        ? "failed, clientError: unexpected status code 400: "
                            + "Invalid parameter: Subject" : "delivered"))
            return attempts.sent.map { Self.form($0)["Subject"] }
        }
        let best = "„Größe“ 磁盘 – full"
        let plain = "\"Gr?e\" ? - full"
        #expect(try await subjects { _ in false } == [best])
        #expect(try await subjects { !($0 ?? "").utf8.allSatisfy { $0 < 0x80 } } == [best, plain])
        #expect(try await subjects { $0 != nil } == [best, plain, nil])
        #expect(try await subjects { _ in true } == [best, plain, nil])
    }

    @Test func `message and attributes fit together, and empty attributes are left out`() async throws {
        let long = String(repeating: "ü", count: 150_000)
        let attempts = try Self.attempts(
            "topic_arn: t, message: '\(long)', "
                + "attributes: {'the..team': db, a: '{{ .CommonLabels.none }}', '': x}"
        )
        let result = await attempts.attempt()
        let form = Self.form(attempts.sent.last)
        let names = form.filter { $0.key.hasSuffix(".Name") }.map(\.value).sorted()
        let size = (form["Message"] ?? "").utf8.count
        #expect(
            result == "delivered" && names == ["the.team", "truncated"] && (262_050...262_144).contains(size))
        #expect(form["Message"]?.hasSuffix("ü") == true)
    }

    @Test func `attributes that leave no space for the message are left out, and the log names them`()
        async throws
    {
        let long = String(repeating: "x", count: 200_000)
        let attempts = try Self.attempts(
            "topic_arn: t, message: '\(long)', attributes: {a: b, big: '\(long)'}")
        let result = await attempts.attempt()
        let form = Self.form(attempts.sent.last)
        #expect(result == "delivered" && form["Message"]?.utf8.count == 200_000)
        #expect(form.values.contains("a") && !form.values.contains("big") && attempts.lines.count == 1)
    }

    @Test func `a FIFO topic keeps one of repeated attempts, and every new notification`() async throws {
        let attempts = try Self.attempts("topic_arn: t.fifo")
        let target = try Self.attempts("target_arn: t.fifo")
        _ = await target.attempt()
        #expect(Self.form(target.sent.last)["MessageGroupId"] != nil)
        let other = Attempts.alert(["alertname": "Disk", "severity": "page", "instance": "b"])
        _ = await attempts.attempt([Attempts.firing, other])
        _ = await attempts.attempt([other, Attempts.firing])
        // A repeated notification, and a resolved alert.
        for alert in [Attempts.firing, Attempts.firing, Attempts.resolved] {
            _ = await attempts.attempt([alert], kept: attempts.kept ?? [])
        }
        let forms = attempts.sent.map { Self.form($0) }
        let ids = forms.map { $0["MessageDeduplicationId"] ?? "" }
        #expect(Set(forms.map { $0["MessageGroupId"] ?? "" }).count == 1)
        #expect(ids.count == 5 && ids[0] == ids[1] && Set(ids).count == 4)
        #expect(ids.allSatisfy { $0.utf8.count == 64 })
    }

    @Test func `each partition of Amazon has its own domain`() async throws {
        let table = [
            "eu-west-1": "amazonaws.com", "us-gov-east-1": "amazonaws.com", "cn-north-1": "amazonaws.com.cn",
            "eusc-de-east-1": "amazonaws.eu", "us-iso-east-1": "c2s.ic.gov",
            "us-isob-east-1": "sc2s.sgov.gov",
            "us-isof-south-1": "csp.hci.ic.gov", "eu-isoe-west-1": "cloud.adc-e.uk",
        ]
        var faults: [String] = []
        for (region, domain) in table.sorted(by: { $0.key < $1.key }) {
            let attempts = try Attempts(
                "sns", "{topic_arn: t, sigv4: {region: \(region), access_key: a, secret_key: s}}")
            _ = await attempts.attempt()
            if attempts.sent.map(\.url) != ["https://sns.\(region).\(domain)/"] { faults.append(region) }
        }
        #expect(faults == [])
    }
}
