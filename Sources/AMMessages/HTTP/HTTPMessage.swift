internal import AMBytes

/// The header fields of an HTTP message, in order. Names are case-insensitive.
package struct HTTPFields: Sendable, Equatable {
    /// One field as it is sent.
    package struct Field: Sendable, Equatable {
        package var name: String
        /// The value without surrounding whitespace.
        package var value: String

        package init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }
    }

    /// All fields in order; a name may occur several times.
    package var all: [Field]

    /// Creates an empty list, or one with the given fields.
    package init(_ all: [Field] = []) { self.all = all }

    /// The first value of a field. Setting replaces all values of that name; nil removes them.
    package subscript(_ name: String) -> String? {
        get { all.first { $0.name.equalsIgnoringASCIICase(name) }?.value }
        set {
            all.removeAll { $0.name.equalsIgnoringASCIICase(name) }
            if let newValue { all.append(Field(name, newValue)) }
        }
    }

    package func values(_ name: String) -> [String] {
        all.filter { $0.name.equalsIgnoringASCIICase(name) }.map(\.value)
    }

    /// Adds a field after the others.
    package mutating func add(_ name: String, _ value: String) { all.append(Field(name, value)) }
}

/// A complete request as the server received it, with chunks joined.
package struct HTTPRequest: Sendable {
    /// The method as sent, e.g. `GET`.
    package var method: String
    /// The request target as sent: path and, after `?`, query; still percent-encoded.
    package var target: String
    package var headers: HTTPFields
    /// The body; empty when there is none.
    package var body: [UInt8]
    /// The client's address, `ip:port`, for logs.
    package var remote: String

    package init(
        method: String, target: String, headers: HTTPFields = HTTPFields(), body: [UInt8] = [],
        remote: String = ""
    ) {
        self.method = method
        self.target = target
        self.headers = headers
        self.body = body
        self.remote = remote
    }
}

/// The body of a response.
package enum HTTPBody: Sendable {
    /// The whole body, so that its length is known.
    case bytes([UInt8])
    /// A streamed body, so that a response of many megabytes is never in memory as a whole. The thread that
    /// handles the request calls the closure until it returns nil, and sends each result as a chunk. The
    /// calls pause while the client is not reading.
    case stream(@Sendable () -> [UInt8]?)
    /// An endless body, such as server-sent events. The server calls the closure whenever the client is ready
    /// for a chunk, and releases it when the client disconnects or the server shuts down. The closure must
    /// not block.
    case live(@Sendable (@escaping Deliver) -> Void)

    /// A callback that sends one chunk. It may be called from any thread and at any time.
    package typealias Deliver = @Sendable ([UInt8]) -> Void
}

/// A complete response of the server.
package struct HTTPResponse: Sendable {
    package var status: Int
    /// The header fields. The server adds Content-Length, Transfer-Encoding, Date and Connection.
    package var headers: HTTPFields
    package var body: HTTPBody

    package init(status: Int, headers: HTTPFields = HTTPFields(), body: HTTPBody = .bytes([])) {
        self.status = status
        self.headers = headers
        self.body = body
    }
}
