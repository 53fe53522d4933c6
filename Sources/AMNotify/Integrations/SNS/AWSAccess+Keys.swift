internal import AMConfig
internal import AMMessages
internal import AMModel
internal import AMText

// Finds the credentials that sign requests: the configured ones, or the ones that Amazon's SDK would find.
extension AWSAccess {
    /// Returns the credentials of the configured role, or else the base credentials.
    /// - Throws: An error if there are no credentials or the role cannot be assumed. It may always be retried,
    ///   because it is no verdict on the notification. For example, STS responds with 400 while it cannot
    ///   reach an identity provider, and so does an agent while it does not know the container yet.
    func keys() async throws(DeliveryFailure) -> AWSKeys {
        do throws(DeliveryFailure) {
            let own = try await ownKeys()
            guard !signing.roleARN.isEmpty else { return own }
            return try await keys(ofRole: signing.roleARN, externalID: signing.externalID, by: own)
        } catch {
            var failure: DeliveryFailure = error
            if failure.reason != .contextCanceled { failure.mayRetry = true }
            throw failure
        }
    }

    /// Chooses one source from the settings alone, and reports its failure. Another source would have other
    /// permissions, such as those of a container's host, and SNS's rejection of them would be final.
    /// Source: aws-sdk-go-v2 config/resolve_credentials.go.
    private func ownKeys() async throws(DeliveryFailure) -> AWSKeys {
        switch Self.firstSource(signing, variable: context.machine.variable) {
        case .keys(let keys): return keys
        case .webIdentity(let tokenFile, let role):
            return try await keysOfWebIdentity(tokenFile: tokenFile, role: role)
        case .profile: break
        }
        if let keys = try await keysOfProfile() { return keys }
        return try await keysOfMachine()
    }

    private func keysOfMachine() async throws(DeliveryFailure) -> AWSKeys {
        do throws(DeliveryFailure) {
            if let keys = try await keysOfContainer() { return keys }
            if let keys = try await keysOfInstance() { return keys }
        } catch {
            throw error.prefixed(profile.unsupportedCredentials.map { $0 + "; " } ?? "")
        }
        let cause =
            profile.unsupportedCredentials
            ?? "neither in sigv4 nor in the environment, a profile, the container or the instance"
        throw DeliveryFailure("no AWS credentials found: \(cause)", mayRetry: true)
    }

    /// The value of an environment variable, or an empty string if it is not set.
    func variable(_ name: String) -> String { context.machine.variable(name) ?? "" }

    /// Reads a token file.
    func token(in path: String, of source: String) async throws(DeliveryFailure) -> String {
        try await context.secret(of: path, errorPrefix: "failed to read \(source) token: ")
    }

    /// Where the search for credentials begins.
    enum CredentialSource {
        case keys(AWSKeys)
        case webIdentity(tokenFile: String, role: String)
        /// The AWS profile if it has credentials, or else the container's agent if there is one, or else the EC2
        /// instance.
        case profile
    }

    static func firstSource(_ signing: SNSSection.Signing, variable: (String) -> String?) -> CredentialSource
    {
        if !signing.accessKey.isEmpty {
            return .keys(AWSKeys(accessKey: signing.accessKey, secretKey: signing.secretKey.revealed))
        }
        // A profile that only the environment names comes after the other variables.
        guard signing.profile.isEmpty else { return .profile }
        if let keys = keysOfEnvironment(variable) { return .keys(keys) }
        let tokenFile: String = variable("AWS_WEB_IDENTITY_TOKEN_FILE") ?? ""
        return tokenFile.isEmpty
            ? .profile : .webIdentity(tokenFile: tokenFile, role: variable("AWS_ROLE_ARN") ?? "")
    }

    private static func keysOfEnvironment(_ variable: (String) -> String?) -> AWSKeys? {
        func first(_ names: String...) -> String { names.compactMap(variable).first { !$0.isEmpty } ?? "" }
        let keys = AWSKeys(
            accessKey: first("AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY"),
            secretKey: first("AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY"),
            sessionToken: first("AWS_SESSION_TOKEN"))
        return keys.accessKey.isEmpty || keys.secretKey.isEmpty ? nil : keys
    }

    private func keysOfProfile() async throws(DeliveryFailure) -> AWSKeys? {
        guard let role = profile.role else { return profile.keys }
        let own: AWSKeys
        switch role.source {
        case .keys(let keys): own = keys
        case .machine(let source): own = try await keys(of: source)
        case .anyMachine: own = try await keysOfMachine()
        case .webIdentity(let tokenFile):
            return try await keysOfWebIdentity(tokenFile: tokenFile, role: role.name)
        }
        return try await keys(ofRole: role.name, externalID: role.externalID, by: own)
    }

    private func keys(of source: AWSProfile.MachineSource) async throws(DeliveryFailure) -> AWSKeys {
        let cause: String
        switch source {
        case .environment:
            if let keys = Self.keysOfEnvironment(context.machine.variable) { return keys }
            cause = "AWS_ACCESS_KEY_ID or AWS_SECRET_ACCESS_KEY is not set"
        case .container:
            if let keys = try await keysOfContainer() { return keys }
            cause =
                "neither AWS_CONTAINER_CREDENTIALS_RELATIVE_URI nor AWS_CONTAINER_CREDENTIALS_FULL_URI is set"
        case .instance:
            if let keys = try await keysOfInstance() { return keys }
            cause = "AWS_EC2_METADATA_DISABLED is true"
        }
        throw DeliveryFailure(
            "no AWS credentials found: the profile's credential_source is \(source.rawValue), but \(cause)",
            mayRetry: true)
    }

    // MARK: The token service

    /// Gets temporary credentials for a role from AWS STS. They are not cached between attempts.
    private func keys(
        ofRole role: String, externalID: String, by own: AWSKeys
    ) async throws(DeliveryFailure) -> AWSKeys {
        var form = AWSForm(action: "AssumeRole", version: "2011-06-15")
        form.add("DurationSeconds", "900")
        if !externalID.isEmpty { form.add("ExternalId", externalID) }
        form.add("RoleArn", role)
        form.add("RoleSessionName", sessionName)
        return try await keys(form, by: own)
    }

    private func keysOfWebIdentity(
        tokenFile: String, role: String
    ) async throws(DeliveryFailure) -> AWSKeys {
        let token: String = try await self.token(in: tokenFile, of: "web identity")
        var form = AWSForm(action: "AssumeRoleWithWebIdentity", version: "2011-06-15")
        form.add("RoleArn", role)
        let name = variable("AWS_ROLE_SESSION_NAME")
        form.add("RoleSessionName", name.isEmpty ? sessionName : name)
        form.add("WebIdentityToken", token)
        return try await keys(form, by: nil)
    }

    private var sessionName: String {
        let now = context.machine.now()
        let nanoseconds = String(now.nanoseconds)
        let padding = String(repeating: "0", count: 9 - nanoseconds.count)
        return "aws-go-sdk-\(now.seconds)\(padding)\(nanoseconds)"
    }

    private func keys(_ form: AWSForm, by own: AWSKeys?) async throws(DeliveryFailure) -> AWSKeys {
        let url: GoURL
        do throws(URLError) {
            url = try GoURL(parsing: endpoint(of: "sts", requiresFIPS: signing.usesFIPSEndpoint))
        } catch {
            throw DeliveryFailure(error.text, mayRetry: true)
        }
        let body: [UInt8]
        do throws(DeliveryFailure) {
            body = try await call(url, service: "sts", form, with: own)
        } catch {
            throw error.prefixed("failed to get AWS credentials from STS: ")
        }
        func text(_ name: String) -> String { AWSResponse.text(of: name, in: body) ?? "" }
        let keys = AWSKeys(
            accessKey: text("AccessKeyId"), secretKey: text("SecretAccessKey"),
            sessionToken: text("SessionToken"))
        guard !keys.accessKey.isEmpty && !keys.secretKey.isEmpty else {
            throw DeliveryFailure("the AWS STS response has no credentials", mayRetry: true)
        }
        return keys
    }
}
