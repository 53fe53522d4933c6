import AMText

/// The names of a person who uses a link, a button or a call, none of which has a login.
extension Settings {
    /// The author that is recorded for a receiver: its `user`, so that the history has one name for a person
    /// who sometimes signs in and sometimes does not.
    package func author(ofReceiver name: String) -> String {
        // any order, a receiver has one user
        receiversByUser.first { $0.value.sameBytes(as: name) }?.key.text ?? name
    }

    /// The name of an author as whoever holds a link may see it. A `user` is often an email address, so it is
    /// replaced by the name of its receiver.
    package func publicName(ofAuthor author: String) -> String { receiver(ofAuthor: author) ?? author }
}
