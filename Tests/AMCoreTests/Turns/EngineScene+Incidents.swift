import AMCore
import AMText

extension DeliveryOutcome.Result {
    static let refused = Self.failed(text: "400", retry: false, reason: .clientError)
}

extension EngineScene {
    /// Posts the resolution of an incident. Times are in seconds of the scene.
    mutating func repeatEnd(of name: String, _ span: ClosedRange<Double>, at second: Double) {
        advance(to: second)
        post(["alertname": name], from: span.lowerBound, until: span.upperBound)
    }
}
