import AMCore
import AMSystem
import AMText

/// Submits button presses from external services to the engine as acknowledgements.
struct Acknowledger: Sendable {
    /// The timeout for the engine's reply, which includes the write to disk.
    private static let timeout = GoDuration.seconds(30)

    private let views: ViewPublisher
    private let inbox: Inbox
    /// The maximum size of a silence in bytes, or 0 for no limit.
    private let sizeLimit: Int

    init(_ engine: RunningEngine) {
        (views, inbox) = (engine.views, engine.inbox)
        sizeLimit = max(0, engine.services.options.maxSilenceBytes)
    }

    /// Returns a current view, or nil if the task was cancelled or the engine is stuck. Do not keep the view
    /// across a wait: while it exists, the engine must copy each table that it changes.
    func view() async -> AlertmanagerView? {
        let view = Promise<AlertmanagerView>()
        views.read { view.fulfil($0) }
        return await view.value(until: SystemClock.steady() + Self.timeout)
    }

    /// Acknowledges a press. Returns when the acknowledgement is on disk, or when it has failed.
    func acknowledge(_ press: ButtonPress) async -> PressResult {
        await perform(view().map { press.decide(in: $0, at: $0.currentTime.wall, sizeLimit: sizeLimit) })
    }

    /// Acknowledges a press that a Pushover receipt reports.
    func acknowledge(_ receipt: ButtonReceipt) async -> PressResult {
        await perform(view().map { receipt.press(in: $0, at: $0.currentTime.wall, sizeLimit: sizeLimit) })
    }

    private func perform(_ decision: ButtonPress.Decision?) async -> PressResult {
        switch decision {
        case .respond(let result): result
        case .submit(let draft): await submit(draft)
        case nil: Self.busy
        }
    }

    func submit(_ draft: SilenceDraft) async -> PressResult {
        let promise = Promise<Reply>()
        guard inbox.submit({ .setSilence(draft, $0) }, reply: { promise.fulfil($0) }),
            let reply = await promise.value(until: SystemClock.steady() + Self.timeout)
        else { return Self.busy }
        return PressResult(reply, to: draft)
    }

    private static let busy = PressResult(.unavailable, .failed("the server is too busy; try again"))
}
