/// The `alertname` of each notice to the integrations with `notify_handover`.
package enum NoticeName {
    package static let handover: String = "OnCallHandover"
    package static let reminder: String = "OnCallReminder"
    package static let change: String = "OnCallChange"
}

extension LabelSet {
    /// Whether these labels of a notice, or of its group, are those of a changed shift.
    package var isChangeNotice: Bool { self["alertname"] == NoticeName.change }
}

extension Notification {
    package var isChangeNotice: Bool { reason == .handover && groupLabels.isChangeNotice }
}
