import AMText
import Glibc

/// Slack's incoming webhook on loopback: runs slack_receiver.py, and reads what it prints.
final class SlackReceiver {
    struct Message {
        /// The arrival time, in nanoseconds of `Clock.now`.
        let arrivedAt: UInt64
        let title: String
    }

    private(set) var port: UInt16 = 0
    /// The file of its certificate, which a client must trust.
    let certificate: String
    private let log: String
    private let id: pid_t

    /// - Parameter directory: Gets its key, its certificate and its output.
    init(in directory: String) throws(BenchError) {
        (certificate, log) = (directory + "/certificate.pem", directory + "/messages")
        let key = directory + "/key.pem"
        try Self.make(certificate, key: key, log: directory + "/log")
        let script = #filePath.dropLast("SlackReceiver.swift".count) + "slack_receiver.py"
        id = try ServerProcess.spawn(
            ServerProcess.killWithParent + ["python3", String(script), certificate, key], log: log)
        for _ in 0..<500 where port == 0 {
            Clock.pause(milliseconds: 20)
            port = UInt16(TextFile.read(log).prefix { $0 != "\n" }) ?? 0
        }
        guard port != 0 else {
            end()
            throw BenchError("the receiver did not start: " + TextFile.read(log))
        }
    }

    func end() {
        kill(id, SIGKILL)
        waitpid(id, nil, 0)
    }

    /// The number of messages so far.
    var count: Int { Array(TextFile.read(log).utf8).occurrences(of: "\"attachments\"") }

    /// In the order of their arrival.
    var messages: [Message] {
        TextFile.read(log).utf8.split(separator: UInt8(ascii: "\n")).compactMap { line in
            let time = line.prefix { $0 != UInt8(ascii: " ") }
            guard let arrivedAt = UInt64(Substring(time)),
                let body = try? JSONValue(parsing: Array(line.dropFirst(time.count))),
                let title = body["attachments"]?.array?.first?["title"]?.string
            else { return nil }
            return Message(arrivedAt: arrivedAt, title: title)
        }
    }

    private static func make(_ certificate: String, key: String, log: String) throws(BenchError) {
        let id = try ServerProcess.spawn(
            [
                "/usr/bin/openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
                "-nodes", "-days", "1", "-subj", "/CN=ambench", "-addext", "subjectAltName=IP:127.0.0.1",
                "-out", certificate, "-keyout", key,
            ], log: log)
        var status: Int32 = 0
        waitpid(id, &status, 0)
        guard status == 0 else { throw BenchError("openssl made no certificate: " + TextFile.read(log)) }
    }
}
