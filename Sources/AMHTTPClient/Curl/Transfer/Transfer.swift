import AMMessages
import CCurl
import Glibc

/// One libcurl easy handle with its buffers. It is configured once for one set of options (a
/// `ClientProfile`), and then sends one request after another. Used only on the client's thread.
final class Transfer {
    /// Which size limit the response has exceeded, if any.
    enum Overflow { case none, header, body }

    let easy: UnsafeMutableRawPointer
    /// Safe as `unowned`, because the loop never drops a profile with a request in progress.
    unowned let profile: ClientProfile
    unowned let loop: TransferLoop
    /// The request in progress, or nil while idle.
    var job: QueuedRequest?
    /// The error message for the first option that libcurl has rejected. Such a handle sends nothing.
    var setupError: String?

    // The option values that were last set on the handle, so that only changes are passed to libcurl.
    var form: Form?
    var offer: VersionOffer?
    var url = ""
    var proxy = ""
    var trusted: TrustStore?
    var material = -1
    var connectionKey: (profile: Int, generation: Int?)?
    var lines: UnsafeMutablePointer<curl_slist>?
    var proxyLines: UnsafeMutablePointer<curl_slist>?
    var connectTo: UnsafeMutablePointer<curl_slist>?
    var connectToText = ""
    var addresses: UnsafeMutablePointer<curl_slist>?
    var linesKey: LinesKey?

    /// The request body. libcurl keeps a pointer to its bytes, which stay in place while it is not changed.
    private var body: [UInt8] = []

    // The response.
    private(set) var header: [UInt8] = []
    private(set) var received: [UInt8] = []
    private(set) var overflow = Overflow.none
    /// The HTTP status, or 0 until the header is complete.
    private(set) var status = 0
    private var dropped = 0
    let limits: ClientLimits

    /// libcurl's result, or nil while the request is in progress, and after it was cancelled.
    var result: CURLcode?
    /// The connection attempt for this request, or nil if it reuses a connection.
    var dial: ClientDial?
    /// Whether libcurl wanted to dial before the request had addresses of its own.
    var wasDeniedSocket: Bool = false
    /// How often libcurl has begun to send this request. More than 1 if the server had closed a reused
    /// connection.
    var sendCount = 0
    /// The last CURLINFO_PRETRANSFER_TIME_T from libcurl, which increases each time the request is sent.
    var timeUntilSending: curl_off_t = 0
    var needsFreshConnection = false
    /// Whether `rejectsConnection` has aborted the transfer.
    var hasMetBusyConnection: Bool = false
    /// The number of responses that its connection had received when the request was sent.
    var responsesBeforeSending: Int = 0
    /// The generation of connections that the request may use. Nil without TLS, where no HTTP/2 connection
    /// is reused.
    var generation: Int?

    /// The first address that was dialled for this request. The bytes are those of a `sockaddr`.
    var dialled: [UInt8] = []
    let errorText: UnsafeMutablePointer<CChar>

    init?(profile: ClientProfile, loop: TransferLoop) {
        guard let easy = curl_easy_init() else { return nil }
        self.easy = easy
        self.profile = profile
        self.loop = loop
        limits = loop.limits
        errorText = .allocate(capacity: Int(CURL_ERROR_SIZE) + 1)
        errorText.initialize(repeating: 0, count: Int(CURL_ERROR_SIZE) + 1)
    }

    deinit {
        curl_easy_cleanup(easy)
        curl_slist_free_all(lines)
        curl_slist_free_all(proxyLines)
        curl_slist_free_all(connectTo)
        curl_slist_free_all(addresses)
        errorText.deallocate()
    }

    func setBody(_ bytes: [UInt8]) {
        // libcurl needs a pointer even for an empty body.
        body = bytes.isEmpty ? [0] : bytes
        set(CURLOPT_POSTFIELDSIZE_LARGE, bytes.count)
        body.withUnsafeBytes {
            set(CURLOPT_POSTFIELDS, pointer: UnsafeMutableRawPointer(mutating: $0.baseAddress))
        }
    }

    /// Ends a request. Buffers of normal size are kept for the next one.
    func becomeIdle() {
        job = nil
        body = []
        if header.capacity > 16_384 { header = [] }
    }

    /// Clears the last response.
    func beginReceiving() {
        header.removeAll(keepingCapacity: true)
        received = []
        overflow = .none
        status = 0
        dropped = 0
        sendCount = 0
        timeUntilSending = 0
        dialled.removeAll(keepingCapacity: true)
        errorText[0] = 0
        result = nil
        dial = nil
        wasDeniedSocket = false
        hasMetBusyConnection = false
    }

    /// Handles a line of the response header.
    /// - Returns: The number of bytes consumed. Fewer than given aborts the transfer.
    func receiveHeader(_ bytes: UnsafeRawBufferPointer) -> Int {
        if bytes.starts(with: "HTTP/".utf8) {
            // The previous header belonged to an interim response (1xx).
            header.removeAll(keepingCapacity: true)
            status = 0
        } else if status != 0, !profile.options.requiresHTTP2 {
            return bytes.count  // Trailers.
        }
        guard header.count + bytes.count <= limits.headerBytes else {
            overflow = .header
            return 0
        }
        header.append(contentsOf: bytes)
        let isEnd = bytes.count <= 2 && bytes.allSatisfy { $0 == 0x0D || $0 == 0x0A }
        if isEnd {
            let found = HeaderBlock.status(header)
            if found >= 200 {
                status = found
                countResponse()
            }
        }
        return bytes.count
    }

    /// Handles a part of the body. Bytes are kept up to the request's limit, then discarded up to
    /// `drainedBytes`; beyond that the transfer is aborted.
    func receiveBody(_ bytes: UnsafeRawBufferPointer) -> Int {
        let limit = job?.request.keptBodyLimit ?? 0
        let capacity = max(0, limit - received.count)
        received.append(contentsOf: bytes.prefix(capacity))
        dropped += max(0, bytes.count - capacity)
        if dropped > limits.drainedBytes {
            overflow = .body
            return 0
        }
        return bytes.count
    }

    /// Returns the response and clears the body buffer. Call it only after the header is complete.
    func takeResponse(bodyFailure: TransportFailure?) -> IncomingResponse {
        defer { received = [] }
        return IncomingResponse(
            status: status, headers: HeaderBlock.fields(header), body: received, bodyFailure: bodyFailure)
    }
}
