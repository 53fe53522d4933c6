internal import AMModel
internal import AMText

extension DocumentSettings {
    /// Maps each user to their receiver. A receiver without `user` belongs to the user with the same name,
    /// unless it is a schedule.
    /// - Throws: If a user would have two receivers.
    func receiversByUser() throws(ConfigError) -> [ByteKey: String] {
        var found = [ByteKey: String](minimumCapacity: receivers.count)
        for receiver in receivers where receiver.user.isEmpty && receiver.rotations == nil {
            found[ByteKey(receiver.name)] = receiver.name
        }
        for (index, receiver) in receivers.enumerated() where !receiver.user.isEmpty {
            let path = ConfigPath().key("receivers").index(index).key("user")
            guard receiver.rotations == nil else {
                throw ConfigError(
                    "a receiver with on_call cannot have user: set it on a participant", at: path)
            }
            if let other = found.updateValue(receiver.name, forKey: ByteKey(receiver.user)) {
                let cause =
                    other == receiver.user ? ", which has no user and so counts under its own name" : ""
                throw ConfigError(
                    "user \(Quote.quote(receiver.user)) is named twice: by receiver \(Quote.quote(receiver.name)) "
                        + "and by receiver \(Quote.quote(other))\(cause)", at: path)
            }
        }
        return found
    }
}
