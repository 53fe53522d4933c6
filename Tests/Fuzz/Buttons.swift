import AMCore
import AMHTTPClient
import AMMessages
import AMNotify
import AMText

/// What Slack and Telegram send for a button press. Each line of the input is one message or response.
enum Buttons {
    private static let connection = AckConnection(
        .slack, url: "https://far/api/x", client: HTTPClientOptions(), token: "1:secret")

    private static func response(_ body: ArraySlice<UInt8>) -> Result<IncomingResponse, TransportFailure> {
        .success(IncomingResponse(status: body.first == UInt8(ascii: " ") ? 409 : 200, body: Array(body)))
    }

    /// An empty line lets some seconds pass.
    static func slack(_ input: [UInt8]) {
        let button = SlackButton(connection)
        var (mode, now, open) = (SlackSocketMode(), SteadyTime(nanoseconds: 0), Set<Int>())
        for line in [[]] + input.split(separator: 0x0A, omittingEmptySubsequences: false) {
            if case .success(let url) = button.address(in: response(line), at: .zero) {
                must(url.hasPrefix("wss://"), "a socket is encrypted")
            }
            _ = SlackButton.failure(ofReply: response(line))
            if line.isEmpty { now = now + .seconds(4) }
            let socket = (line.first == UInt8(ascii: " ") ? open.min() : open.max()) ?? 0
            for action in mode.handle(line.isEmpty ? .tick : .message(socket: socket, Array(line)), at: now) {
                switch action {
                case .open(let number): open.insert(number)
                case .close(let number): must(open.remove(number) != nil, "only an open socket is closed")
                case .send(let number, let text):
                    must(
                        open.contains(number) && (try? JSONValue(parsing: text)) != nil,
                        "a confirmation is JSON")
                case .acknowledge(let press): checkReply(to: press, button)
                case .ping, .reportHealthy, .failed: break
                }
            }
            must(open.count <= 2, "there are at most two sockets")
        }
    }

    private static func checkReply(to press: SlackPress, _ button: SlackButton) {
        let result = PressResult(.acknowledged, .held(by: press.press.author, for: .hours(1)))
        guard let request = button.reply(to: press, result) else { return }
        let text = (try? JSONValue(parsing: request.body))?["text"]?.string
        must(text?.utf8.contains(UInt8(ascii: "<")) == false, "a name stays text")
        must(request.url.hasPrefix("https://"), "an answer is encrypted")
    }

    static func telegram(_ input: [UInt8]) {
        var poll = TelegramPoll(connection)
        for line in input.split(separator: 0x0A) {
            _ = TelegramPoll.failure(ofReply: response(line), at: .zero)
            do throws(AckChannelFailure) {
                for update in try poll.updates(in: response(line), at: .zero) {
                    let result = update.press.map {
                        PressResult(.acknowledged, .held(by: $0.author, for: .hours(1)))
                    }
                    guard let request = try poll.finish(update, result) else { continue }
                    let text = (try? JSONValue(parsing: request.body))?["text"]?.string
                    must(text.map { $0.utf16.count <= 200 } == true, "an answer fits")
                }
            } catch {
                must(error.retryAfter >= .zero && error.retryAfter <= .hours(1), "a pause is limited")
                must(!connection.hidingSecrets(in: error.text).contains("1:secret"), "the token is hidden")
            }
        }
    }

    /// - Parameter input: A byte for the proxy, a byte for the size of the pieces, and what arrives.
    static func handshake(_ input: [UInt8]) {
        guard input.count > 2 else { return }
        var options = HTTPClientOptions()
        options.proxy = .url(["", "http://u:p@proxy", "socks5://u:p@proxy"][Int(input[0]) % 3], noProxy: "")
        let nonce = Array("the sample nonce".utf8)
        guard var handshake = try? WebSocketHandshake("wss://far/", options, environment: [:], nonce: nonce)
        else {
            return must(false, "the addresses in this file are valid")
        }
        var steps = handshake.begin()
        let size = Int(input[1]) + 1
        for start in stride(from: 2, to: input.count, by: size) {
            guard let next = try? handshake.take(input[start...].prefix(size)) else { return }
            steps += next
            guard case .open? = steps.last else { continue }
            return must(steps.contains(.encrypt(host: "far", isProxy: false)), "an open socket is encrypted")
        }
    }
}
