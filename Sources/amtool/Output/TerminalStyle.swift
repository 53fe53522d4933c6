import AMText

/// Colours of a terminal, or none.
struct TerminalStyle {
    /// The values of `--color`.
    enum Choice: String { case auto, always, never }

    /// The raw value is the parameter of the escape sequence.
    enum Style: String {
        /// For headings.
        case bold = "1"
        /// For what needs no attention now.
        case faint = "2"
        /// For errors and urgent alerts.
        case red = "31"
        /// For success and healthy states.
        case green = "32"
        /// For warnings.
        case yellow = "33"
        /// For information.
        case blue = "34"
    }

    let isOn: Bool

    /// Source: no-color.org, for the variable NO_COLOR.
    init(_ choice: Choice, isTerminal: Bool, environment: [String: String]) {
        switch choice {
        case .always: isOn = true
        case .never: isOn = false
        case .auto:
            isOn = isTerminal && environment["NO_COLOR", default: ""].isEmpty && environment["TERM"] != "dumb"
        }
    }

    /// Applies a style to a string. Escape sequences in the string itself are made visible.
    func callAsFunction(_ text: String, _ style: Style?) -> String {
        let text = VisibleText.shown(text)
        guard isOn, let style, !text.isEmpty else { return text }
        return "\u{1B}[\(style.rawValue)m\(text)\u{1B}[0m"
    }

    /// The style for the state of an alert or of the cluster.
    static func style(ofState state: String) -> Style? {
        switch state {
        case "active": .red
        case "unprocessed", "unconfirmed", "settling": .yellow
        case "suppressed", "suppressed, unconfirmed", "disabled": .faint
        case "ready": .green
        default: nil
        }
    }

    /// The style for a severity, by its usual names.
    static func style(ofSeverity severity: String) -> Style? {
        switch severity.lowercased() {
        case "critical", "page", "emergency", "fatal", "error": .red
        case "warning", "warn": .yellow
        case "info", "informational", "none": .blue
        default: nil
        }
    }
}
