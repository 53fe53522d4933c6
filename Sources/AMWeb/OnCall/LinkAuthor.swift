internal import AMCore
internal import AMText

/// Who submits a form on the page of an acknowledgement link.
struct LinkAuthor {
    /// The name in the form. The page needs no login, so it shows only this one.
    let name: String
    /// The author that the server records: the `user` of the link's receiver, unless the name was changed.
    let recorded: String

    init(_ name: String, of linked: LinkedAlerts, _ settings: Settings) {
        self.name = name
        recorded = name.sameBytes(as: linked.receiver) ? settings.author(ofReceiver: name) : name
    }
}
