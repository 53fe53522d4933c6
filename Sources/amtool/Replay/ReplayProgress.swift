/// The progress of a replay, in one line of a terminal that is redrawn.
struct ReplayProgress {
    /// Returns to the start of the line and clears it.
    private static let erasure = "\r\u{1B}[K"

    /// Writes to standard error, or nil if that is not a terminal.
    private let errors: (@Sendable ([UInt8]) -> Void)?
    private var shown: (task: String, percent: Int)?

    init(_ system: ToolEnvironment) { errors = system.isTerminal(2) ? system.errors : nil }

    /// - Parameter share: From 0 to 1.
    mutating func show(_ task: String, _ share: Double) {
        guard let errors else { return }
        let percent = Int(min(max(share, 0), 1) * 100)
        if let shown, shown == (task, percent) { return }
        shown = (task, percent)
        errors(Array("\(Self.erasure)\(task): \(percent)%".utf8))
    }

    mutating func erase() {
        if shown.take() != nil { errors?(Array(Self.erasure.utf8)) }
    }
}
