internal import AMText

/// One profile in the configuration files of the AWS tools, and the credentials that it chooses.
/// Source: AWS, "Shared config and credentials files".
struct AWSProfile: Sendable {
    /// A role that a profile assumes.
    struct Role: Sendable {
        let name: String
        let externalID: String
        let source: RoleSource
    }

    /// What a role is assumed with.
    enum RoleSource: Sendable {
        case keys(AWSKeys)
        case machine(MachineSource)
        /// The container's agent if there is one, or else the EC2 instance.
        case anyMachine
        case webIdentity(tokenFile: String)
    }

    /// The values of `credential_source`.
    enum MachineSource: String, Sendable {
        case environment = "Environment"
        case container = "EcsContainer"
        case instance = "Ec2InstanceMetadata"
    }

    private let name: String
    private let values: [String: String]
    private let source: [String: String]
    /// An error message if no file has the profile that was asked for, or its `source_profile`. Otherwise nil.
    private(set) var absence: String?

    /// Files that cannot be read count as empty.
    /// - Parameter name: The profile's name. If empty, `AWS_PROFILE`, `AWS_DEFAULT_PROFILE` or `default` is used.
    /// - Throws: A retryable error if reading a file times out. Continuing could sign with the wrong
    ///   credentials.
    init(named name: String, _ context: IntegrationContext) async throws(DeliveryFailure) {
        var home: String? = context.machine.variable("HOME")
        if home?.isEmpty != false { home = await context.machine.userHome() }
        let variable: (String) -> String? = { [home] in $0 == "HOME" ? home : context.machine.variable($0) }
        var contents: [String: [UInt8]] = [:]
        var readErrors: [String] = []
        for path in AWSProfileFile.all(variable).map(\.path) {
            switch await context.readFile(path) {
            case .success(let bytes): contents[path] = bytes
            case .failure(let failure):
                if failure.isTimeout { throw DeliveryFailure(failure.text, mayRetry: true) }
                if !failure.isMissing { readErrors.append(failure.text) }
            }
        }
        self.init(named: name, variable: variable) { contents[$0] }
        absence = absence.map { ([$0] + readErrors).joined(separator: "; ") }
    }

    /// - Parameter read: Returns the contents of a file, or nil if it cannot be read.
    init(named name: String, variable: (String) -> String?, read: (String) -> [UInt8]?) {
        let names: [String] = [name] + ["AWS_PROFILE", "AWS_DEFAULT_PROFILE"].compactMap(variable)
        self.name = names.first { !$0.isEmpty } ?? "default"
        let files: [AWSProfileFile] = AWSProfileFile.all(variable)
        let texts: [(AWSProfileFile, String)] = files.compactMap { file in
            read(file.path).map { (file, String(decoding: $0, as: UTF8.self)) }
        }
        func values(of name: String) -> [String: String]? {
            let found: [[String: String]] = texts.compactMap { file, text in file.values(of: name, in: text) }
            return found.isEmpty ? nil : found.reduce([:]) { $0.merging($1) { $1 } }
        }
        let own: [String: String]? = values(of: self.name)
        let sourceName: String = own?["source_profile"] ?? ""
        let source: [String: String]? = sourceName.isEmpty ? [:] : values(of: sourceName)
        // As in the SDK, the profile of `AWS_DEFAULT_PROFILE` may be missing, like `default`.
        let isRequired: Bool = !name.isEmpty || variable("AWS_PROFILE")?.isEmpty == false
        let missing: String? = own == nil && isRequired ? self.name : source == nil ? sourceName : nil
        let paths: String = files.map(\.path).joined(separator: " or ")
        self.values = own ?? [:]
        self.source = source ?? [:]
        absence = missing.map {
            "the AWS profile \(Quote.quote($0)) was not found" + (paths.isEmpty ? "" : " in \(paths)")
        }
    }

    /// An error message if the profile has only a kind of credentials that AMServer does not support, such as
    /// SSO. Otherwise nil.
    var unsupportedCredentials: String? {
        guard keys == nil, role == nil else { return nil }
        return unsupportedSource.map {
            "the AWS profile \(Quote.quote(name)) uses \($0), which is not supported"
        }
    }

    /// The source that the profile names, for a profile without a supported one. Nil if it names none.
    private var unsupportedSource: String? {
        let source: String =
            self["role_arn"].isEmpty
            ? "a credential_source without role_arn"
            : "the credential_source \(Quote.quote(self["credential_source"]))"
        let kinds = [
            ("sso_session", "SSO"), ("sso_start_url", "SSO"), ("credential_process", "credential_process"),
            ("credential_source", source), ("login_session", "login_session"),
            ("source_profile", "a source_profile without access keys"),
        ]
        return kinds.first { !self[$0.0].isEmpty }?.1
    }

    /// The value of a key, or an empty string if it is not set.
    subscript(_ key: String) -> String { values[key] ?? "" }

    /// The keys of the profile itself.
    var keys: AWSKeys? { Self.keys(values) }

    /// The role that the profile assumes, or nil if it has none, or no supported source for it.
    var role: Role? {
        guard let name = values["role_arn"], !name.isEmpty, let source = roleSource else { return nil }
        return Role(name: name, externalID: self["external_id"], source: source)
    }

    /// Source: aws-sdk-go-v2 config/resolve_credentials.go resolveCredsFromProfile.
    private var roleSource: RoleSource? {
        if let keys = Self.keys(source) { return .keys(keys) }
        if let machine = MachineSource(rawValue: self["credential_source"]) {
            // As in the SDK, the profile's own keys come before its `credential_source`.
            return keys.map(RoleSource.keys) ?? .machine(machine)
        }
        let tokenFile: String = self["web_identity_token_file"]
        if !tokenFile.isEmpty { return .webIdentity(tokenFile: tokenFile) }
        if let keys { return .keys(keys) }
        return unsupportedSource == nil ? .anyMachine : nil
    }

    private static func keys(_ values: [String: String]) -> AWSKeys? {
        guard let access = values["aws_access_key_id"], let secret = values["aws_secret_access_key"],
            !access.isEmpty, !secret.isEmpty
        else { return nil }
        return AWSKeys(
            accessKey: access, secretKey: secret, sessionToken: values["aws_session_token"] ?? "")
    }
}
