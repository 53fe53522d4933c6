import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Synchronization

/// What Twilio and Pushover say about messages that they have accepted, and the texts that go to Twilio.
enum Telephones {
    private static let now = Timestamp(seconds: 1_795_248_000)
    private static let statuses = [200, 201, 400, 404, 429, 500]

    private static let configuration: LoadedConfiguration = {
        let text = """
            global: {twilio_account_sid: AC1, twilio_auth_token: HUSH-token, twilio_from: '+15550100'}
            route: {receiver: r}
            receivers:
            - name: r
              pushover_configs: [{user_key: u, token: HUSH-token, ack_button: true}]
              twilio_configs:
              - {to: '+15550101', message: &text '{{ .CommonAnnotations.summary }} {{ .AckURL }}'}
              - {to: '+15550101', message: *text, call: true, ack_button: true}
            """
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        let loader = ConfigurationLoader<any Integration>(catalogue: .known, environment: environment)
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        guard let read = try? loader.load(Array(text.utf8), directory: "/"),
            let loaded = try? LoadedConfiguration(
                read, IntegrationResources(files: files), ackKeys: .simulated)
        else { preconditionFailure("the configuration in this file is valid") }
        return loaded
    }()

    /// - Parameter input: A byte for the status, then the body of all later responses. It is the summary too.
    static func feed(_ input: [UInt8]) {
        guard let first = input.first else { return }
        let response = IncomingResponse(
            status: statuses[Int(first) % statuses.count], body: Array(input.dropFirst()))
        let hasEnded = Mutex(false)
        // Nothing suspends, so it is complete when this returns.
        Task.immediate {
            for entry in configuration.settings.receivers[0].integrations { await send(by: entry, response) }
            hasEnded.withLock { $0 = true }
        }
        must(hasEnded.withLock { $0 }, "the requests end")
    }

    private static func send(by entry: IntegrationRef, _ response: IncomingResponse) async {
        let summary = Label("summary", String(decoding: response.body, as: UTF8.self))
        let notification = TestAlert(
            labels: [], annotations: [summary], isResolved: false, source: "", at: now
        )
        .notification(
            to: configuration.settings.receivers[0], entry, number: 1, until: SteadyTime(nanoseconds: 1))
        let accepted = IncomingResponse(status: 201, body: Array(#"{"sid":"CA1","receipt":"r1"}"#.utf8))
        let ending = await configuration.deliver(notification, in: context(accepted))
        guard case .delivered(let keep) = ending.result else { return must(false, "every text can be sent") }
        switch await ending.statusRequest?.ask(over: context(response)) {
        case .failed(let text), .unknown(let text):
            must(text.unicodeScalars.count <= 500, "the text of a failure is bounded")
            must(!text.contains("HUSH-token"), "the text of a failure has no secret")
        case .pending(let status), .ended(let status), .unanswered(let status):
            must(status.utf8.count <= 40, "a status is a word")
        case nil: await read(keep ?? [], response)
        }
    }

    private static func read(_ values: [LogEntry.ReceiverPair], _ response: IncomingResponse) async {
        let key = LogKey(groupKey: "{}:{}", receiver: "r", integration: "pushover", index: 0)
        var entry = LogEntry(
            key: key, timestamp: now, firing: [], resolved: [], receiverValues: values, expiresAt: now)
        guard let receipt = ButtonReceipt(entry, ButtonReceipt.valueKey),
            let receipts = configuration.receiptSources[receipt.integration]
        else { return must(false, "a receipt is read back as it was written") }
        if case .failed(let text, _) = await receipts.send(.read(receipt), over: context(response)) {
            must(!text.contains("HUSH-token"), "the text of a failure has no secret")
        }
        // A peer may send any value.
        entry.receiverValues[0].value = .text(String(decoding: response.body, as: UTF8.self))
        guard let foreign = ButtonReceipt(entry, ButtonReceipt.valueKey) else { return }
        must(ButtonReceipt.isValid(foreign.id), "a receipt can stand in a path")
        _ = foreign.isTooOld(at: now)
    }

    private static func context(_ response: IncomingResponse) -> IntegrationContext {
        var context = IntegrationContext(
            http: { request in
                check(request)
                return .success(response)
            }, readFile: { _ in .failure(TextFailure("no file")) }, externalURL: "http://am",
            userAgent: "AM/1",
            millisecondsLeft: { _ in 9_000 })
        context.machine.now = { now }
        return context
    }

    private static func check(_ request: OutgoingRequest) {
        for (name, value) in URLQuery.parse(String(decoding: request.body, as: UTF8.self)).parameters {
            if name == "Body" {
                must(value.utf16.count <= 1_600, "a text message fits")
                must(value.utf8.suffix(70).starts(with: "http://am/ack/".utf8), "it keeps its link")
            } else if name == "Twiml" {
                must(value.utf16.count <= 4_000, "a call fits")
                must(value.utf8.count { $0 == UInt8(ascii: "<") } == 7, "a text adds no element to a call")
            }
        }
    }
}
