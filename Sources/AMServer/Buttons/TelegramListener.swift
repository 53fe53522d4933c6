import AMCore
import AMMessages
import AMNotify
import AMSystem
import AMText

/// Receives button presses from Telegram by long polling until its task is cancelled. `TelegramPoll`
/// implements the protocol, and this type performs its I/O.
struct TelegramListener {
    /// The minimum duration of a poll that brings no updates. Prevents a busy loop if the server responds at
    /// once instead of long polling.
    private static let minIdlePollDuration = GoDuration.seconds(1)

    let context: AckChannelContext

    func run() async {
        var poll = TelegramPoll(context.connection)
        while !Task.isCancelled {
            let (begin, offset) = (SystemClock.steady(), poll.offset)
            do throws(AckChannelFailure) {
                try await round(&poll)
                context.reportHealthy()
                guard poll.offset == offset else { continue }
                await Tasks.sleep(for: begin + Self.minIdlePollDuration - SystemClock.steady())
            } catch {
                await Tasks.sleep(for: context.failed(error))
            }
        }
    }

    private func round(_ poll: inout TelegramPoll) async throws(AckChannelFailure) {
        let polled = await context.ask(poll.request)
        for update in try poll.updates(in: polled, at: SystemClock.wall()) {
            var result: PressResult?
            if let press = update.press { result = await context.acknowledger.acknowledge(press) }
            guard let request = try poll.finish(update, result) else { continue }
            // A reply that hangs must not delay the next press.
            Tasks.start { [context] in
                let outcome = await context.reply(request)
                TelegramPoll.failure(ofReply: outcome, at: SystemClock.wall()).map(context.replyFailed)
            }
        }
    }
}
