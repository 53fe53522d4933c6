import AMText

/// Reads the members of a JSON object in a response. Absent members have their zero value.
struct ResponseMembers {
    private let value: JSONValue
    private let path: String

    /// `path` is the object's path in the response, for error messages. It is empty at the top level.
    init(_ value: JSONValue, path: String) throws(ClientError) {
        guard value.object != nil else { throw Self.typeError(path, "object") }
        self.value = value
        self.path = path
    }

    /// The elements of a response that is a list.
    static func list(_ value: JSONValue) throws(ClientError) -> [ResponseMembers] {
        if value.isNull { return [] }
        guard let elements = value.array else { throw typeError("", "list") }
        var found: [ResponseMembers] = []
        found.reserveCapacity(elements.count)
        for element in elements { found.append(try ResponseMembers(element, path: "")) }
        return found
    }

    private static func typeError(_ path: String, _ wanted: String) -> ClientError {
        let what = path.isEmpty ? "the response" : "\(path) in the response"
        return ClientError(.notUnderstood, "\(what) is not a valid \(wanted)")
    }

    private func member(_ key: String) -> JSONValue? {
        guard let found = value[key], !found.isNull else { return nil }
        return found
    }

    private func name(_ key: String) -> String { path.isEmpty ? key : path + "." + key }

    func has(_ key: String) -> Bool { member(key) != nil }

    func count(_ key: String) throws(ClientError) -> Int {
        guard let found = member(key) else { return 0 }
        guard let number = found.integer else { throw Self.typeError(name(key), "whole number") }
        return number
    }

    func text(_ key: String) throws(ClientError) -> String {
        guard let found = member(key) else { return "" }
        guard let text = found.string else { throw Self.typeError(name(key), "string") }
        return text
    }

    func bool(_ key: String, absent: Bool) throws(ClientError) -> Bool {
        guard let found = member(key) else { return absent }
        guard let bool = found.bool else { throw Self.typeError(name(key), "truth value") }
        return bool
    }

    func time(_ key: String) throws(ClientError) -> APITime {
        guard member(key) != nil else { return .zero }
        let text = try text(key)
        do throws(TimeError) {
            return APITime(try Timestamp.parseAPI(text))
        } catch {
            throw ClientError(.notUnderstood, error.text)
        }
    }

    func object(_ key: String) throws(ClientError) -> ResponseMembers {
        try ResponseMembers(member(key) ?? .object([]), path: name(key))
    }

    func objects(_ key: String) throws(ClientError) -> [ResponseMembers] {
        guard let found = member(key) else { return [] }
        guard let elements = found.array else { throw Self.typeError(name(key), "list") }
        var objects: [ResponseMembers] = []
        for element in elements { objects.append(try ResponseMembers(element, path: name(key))) }
        return objects
    }

    func texts(_ key: String) throws(ClientError) -> [String] {
        guard let found = member(key) else { return [] }
        let texts = found.array?.compactMap(\.string)
        guard let texts, texts.count == found.array?.count else {
            throw Self.typeError(name(key), "list of texts")
        }
        return texts
    }

    func labels(_ key: String) throws(ClientError) -> APILabels {
        guard let found = member(key) else { return APILabels() }
        guard let members = found.object else { throw Self.typeError(name(key), "object") }
        var pairs: [(String, String)] = []
        for (label, value) in members {
            guard let text = value.string else { throw Self.typeError(name(key), "object of texts") }
            pairs.append((label, text))
        }
        return APILabels(pairs)
    }
}
