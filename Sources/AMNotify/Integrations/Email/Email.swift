internal import AMBytes
internal import AMConfig
internal import AMMessages
package import AMModel
internal import AMTemplate
internal import AMText

/// Sends each notification as an email, over a connection of its own.
///
/// Connection errors and rejections by the server are retried. Errors in a template or an address are not. If
/// the server temporarily rejects (defers) only some recipients, the retries go only to them. Only the
/// addresses in `to` decide the outcome, and not the copies.
/// Source: notify/email/email.go.
package final class Email: Integration {
    /// How email clients join emails into threads.
    enum Threading: Sendable {
        case none
        /// One thread for each group.
        case perGroup
        /// One thread for each group and day.
        case daily
    }

    struct Header: Sendable {
        var name: String
        var value: MessageTemplate
    }

    let section: EmailSection
    /// Templates are looked up for each email, because most of thousands of receivers get none between two
    /// reloads.
    let templates: TemplateCache
    let tls: HTTPClientOptions.TLS
    /// How tokens for XOAUTH2 are fetched, or nil if it is not used.
    var tokens: OAuth2Options? { indirectTokens?.wrappedValue }
    /// Stored indirectly, because the options are large and few receivers have them.
    let indirectTokens: Indirect<OAuth2Options>?

    /// How long the first attempt waits for the server's greeting, in milliseconds.
    private static let firstGreetingWait = 60_000

    init(_ section: EmailSection, _ resources: IntegrationResources) throws(ConfigError) {
        self.section = section
        templates = resources.cache
        tls = try HTTPClientOptions.TLS(readLater: section.smtp.tls ?? TLSClientSettings())
        indirectTokens = try section.smtp.authXOAuth2.map { (settings) throws(ConfigError) in
            Indirect(wrappedValue: try OAuth2Options(settings, proxy: ProxySettings(), resources.files))
        }
    }

    /// The email of one attempt, and who still needs it.
    private final class Draft {
        let envelope: MailConversation.Envelope
        /// The addresses in `to`.
        let everybody: [String]
        /// The parts of `Cc` and `Bcc` that are not addresses.
        let invalidCopies: [MailCopies.Failure]
        let progress: MailProgress

        init(_ whole: MailConversation.Envelope, _ copies: MailCopies, _ progress: MailProgress) {
            let everybody: [String] = (try? whole.recipients.get()) ?? []
            let isFirst: Bool = !progress.hasReached(anyOf: everybody)
            var envelope: MailConversation.Envelope = whole
            envelope.recipients = whole.recipients.map(progress.waiting)
            envelope.copies = isFirst ? copies.addresses(besides: everybody) : []
            self.envelope = envelope
            self.everybody = everybody
            invalidCopies = isFirst ? copies.invalid : []
            self.progress = progress
        }

        var needsSending: Bool {
            !progress.hasReached(anyOf: everybody) || !progress.waiting(among: everybody).isEmpty
        }
    }

    /// In a storm, thousands of attempts wait here, each with all locals of this function and of `send`. So the
    /// large values are in functions that are not inlined.
    package func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let draft: Draft = makeDraft(notification, context)
        var session = Session()
        if draft.needsSending { session = await send(draft.envelope, notification, context) }
        if session.mayHaveFailedForCopies {
            session = await sendWithoutCopies(draft, after: session, notification, context)
        }
        return try receipt(for: session, draft, notification, context)
    }

    /// Some servers hang up after a bad address, or reject the whole message for it, as Amazon SES does.
    @inline(never)
    private func sendWithoutCopies(
        _ draft: Draft, after failed: Session, _ notification: Notification, _ context: IntegrationContext
    ) async -> Session {
        var envelope: MailConversation.Envelope = draft.envelope
        envelope.copies = []
        var session: Session = await send(envelope, notification, context)
        session.failedCopies = draft.envelope.copies.map {
            MailCopies.Failure(address: $0, reason: failed.failure?.text ?? "")
        }
        return session
    }

    @inline(never)
    private func receipt(
        for session: Session, _ draft: Draft, _ notification: Notification, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> Receipt {
        let everybody: [String] = draft.everybody
        var progress: MailProgress = draft.progress
        let now: Timestamp = progress.lastAttempt
        progress.reached.formUnion(session.accepted)
        guard progress.hasReached(anyOf: everybody) else {
            if let failure = session.failure { throw failure }
            return Receipt()
        }
        for copy in draft.invalidCopies {
            context.log(
                .warn, "Sent no copy to an invalid address", notification,
                notification.entryFields + [
                    LogField("recipient", copy.address), LogField("err", copy.reason),
                ])
        }
        for copy in session.failedCopies {
            context.reportRejectedRecipient(notification, copy.address, copy.reason)
        }
        for recipient in session.refused where !recipient.isDeferred {
            progress.refused[recipient.address] = recipient.reply
            context.reportRejectedRecipient(notification, recipient.address, recipient.reply)
        }
        let waiting = progress.waiting(among: everybody)
        if !waiting.isEmpty, !progress.isOverdue(at: now) {
            var failure = session.partialFailure(waiting)
            // Retry only if the list of recipients who have the email could be stored. Otherwise each retry
            // would send them a duplicate, so wait for the next flush.
            failure.mayRetry = context.mail.unfinished.keep(progress, of: notification)
            throw failure
        }
        context.mail.unfinished.forget(notification)
        for address in waiting {
            let reason = session.reason(for: address)
            progress.refused[address] = "given up: \(reason)"
            context.reportRejectedRecipient(notification, address, reason)
        }
        return Receipt(unreached: progress.unreached(among: everybody))
    }

    /// The result of one SMTP session.
    private struct Session {
        var accepted: [String] = []
        var refused: [MailConversation.RejectedRecipient] = []
        var failure: DeliveryFailure?
        var failedCopies: [MailCopies.Failure] = []
        var mayHaveFailedForCopies: Bool = false

        /// Why a recipient did not get the email.
        func reason(for address: String) -> String {
            refused.first { $0.address == address }?.reply ?? failure?.text ?? ""
        }

        /// The failure of an attempt after which some recipients have the email, and others wait for it.
        func partialFailure(_ waiting: [String]) -> DeliveryFailure {
            let who = waiting[0] + (waiting.count > 1 ? " and \(waiting.count - 1) more" : "")
            var partial = DeliveryFailure(
                "the mail has not reached \(who) yet, the others have it: \(reason(for: waiting[0]))",
                mayRetry: true, reason: failure?.reason ?? .other)
            partial.hasReachedSome = true
            return partial
        }
    }

    @inline(never)
    private func send(
        _ envelope: MailConversation.Envelope, _ notification: Notification, _ context: IntegrationContext
    ) async -> Session {
        let transport: Indirect<EmailTransport> = await transport(notification, context)
        switch await context.mail.connect(server(notification, context)) {
        case .success(let connection):
            return await converse(envelope, over: connection, transport, notification, context)
        case .failure(let failure): return unconnected(failure)
        }
    }

    @inline(never)
    private func unconnected(_ failure: TransportFailure) -> Session {
        if failure.kind == .setup { return Session(failure: failed(failure.text, failure.kind)) }
        let step = isImplicitTLS ? "establish TLS connection to server" : "establish connection to server"
        return Session(failure: failed("\(step): \(failure.text)", failure.kind))
    }

    @inline(never)
    private func converse(
        _ envelope: MailConversation.Envelope, over connection: any MailConnection,
        _ transport: Indirect<EmailTransport>, _ notification: Notification, _ context: IntegrationContext
    ) async -> Session {
        var conversation = MailConversation(connection, transport.wrappedValue)
        if !envelope.copies.isEmpty {
            conversation.millisecondsLeft = { context.millisecondsLeft(notification) }
        }
        var failure: DeliveryFailure?
        do throws(MailConversation.Failure) {
            if let complaint = try await conversation.deliver(envelope) {
                context.log(
                    .warn, "failed to close SMTP connection", notification, [LogField("err", complaint)])
            }
        } catch {
            failure = DeliveryFailure(
                error.text, mayRetry: error.mayRetry,
                reason: error.isTimeout ? .contextDeadlineExceeded : .other,
                isFromTemplate: error.isFromTemplate)
        }
        return Session(
            accepted: conversation.accepted, refused: conversation.refused, failure: failure,
            failedCopies: conversation.failedCopies,
            mayHaveFailedForCopies: conversation.mayHaveFailedForCopies)
    }

    var needsSystemRoots: Bool { (requiresTLS || isImplicitTLS) && tls.ca == nil && !tls.insecureSkipVerify }

    @inline(never)
    private func server(_ notification: Notification, _ context: IntegrationContext) -> MailServer {
        let left = context.millisecondsLeft(notification)
        var server = MailServer(
            host: host, port: port, isImplicitTLS: isImplicitTLS, tls: tls, timeoutMilliseconds: left)
        server.owner = notification.connectionOwner
        // A server that expects implicit TLS never greets a plain connection, so limit the wait, and report
        // that mistake. Other servers are busy or delay their greeting on purpose, so each retry waits longer.
        if !isImplicitTLS {
            server.greetingMilliseconds = Self.firstGreetingWait << min(notification.attempt - 1, 8)
        }
        return server
    }

    private func failed(_ text: String, _ kind: TransportFailure.Kind) -> DeliveryFailure {
        switch kind {
        case .timeout: DeliveryFailure(text, mayRetry: true, reason: .contextDeadlineExceeded)
        case .cancelled: DeliveryFailure(text, mayRetry: false, reason: .contextCanceled)
        case .setup, .connection, .forgotten: DeliveryFailure(text, mayRetry: true)
        }
    }

    /// Reads a login secret. A read error matters only if the server asks for this secret.
    private func read(
        _ secret: HTTPClientOptions.Secret, without padding: SecretFileText.Padding,
        _ context: IntegrationContext
    ) async -> Result<String, TextFailure> {
        switch secret {
        case .inline(let text): return .success(text)
        case .file(let path):
            return await context.readFile(path).secret(of: path, without: padding)
                .mapError { TextFailure("could not read \(path): \($0.text)") }
        }
    }

    @inline(never)
    private func transport(_ notification: Notification, _ context: IntegrationContext) async
        -> Indirect<EmailTransport>
    {
        let password = await read(self.password, without: .whiteSpace, context)
        let secret = await read(self.secret, without: .lineEnds, context)
        var transport = EmailTransport(
            smarthost: smarthost, host: host, hello: smtp.hello, requiresTLS: requiresTLS,
            username: smtp.authUsername,
            identity: smtp.authIdentity, password: { password }, secret: { secret })
        if let tokens {
            transport.token = {
                let fetched = await context.mail.token(
                    tokens, context.userAgent, context.millisecondsLeft(notification))
                if case .success(let token) = fetched { context.recordSecret(token.authorization) }
                return fetched.mapError { TextFailure($0.text) }
            }
        }
        return Indirect(wrappedValue: transport)
    }
}

extension Email {
    /// Renders the addresses and the headers. The body is rendered only when the server is ready for it, because
    /// in a storm thousands of attempts wait for a connection.
    @inline(never)
    private func makeDraft(_ notification: Notification, _ context: IntegrationContext) -> Draft {
        let rendering = Rendering(notification, over: context)
        let written: [EmailMessage.Header] = renderedHeaders(rendering)
        let envelope = MailConversation.Envelope(
            from: sender(rendering), recipients: recipients(rendering),
            message: LazyValue { [self] in message(under: written, notification, context) },
            isRetry: notification.attempt > 1)
        let progress: MailProgress = context.mail.unfinished.resume(notification, at: context.machine.now())
        return Draft(envelope, MailCopies(written), progress)
    }

    private func sender(_ rendering: Rendering) -> Result<String, MailConversation.Failure> {
        rendered(from, "execute 'from' template", rendering).flatMap(Self.parseSender)
    }

    private func recipients(_ rendering: Rendering) -> Result<[String], MailConversation.Failure> {
        rendered(to, "execute 'to' template", rendering).flatMap(Self.parseRecipients)
    }

    /// The envelope sender in a rendered `from`.
    static func parseSender(_ text: String) -> Result<String, MailConversation.Failure> {
        addresses(text, "parse 'from' addresses").flatMap { found in
            if found.count == 1 { return .success(found[0]) }
            let message = "must be exactly one 'from' address (got: \(found.count))"
            return .failure(.init(text: message, mayRetry: false))
        }
    }

    /// The envelope recipients in a rendered `to`. An empty group such as `team:;` has none, which is an error.
    static func parseRecipients(_ text: String) -> Result<[String], MailConversation.Failure> {
        let step = "parse 'to' addresses"
        return addresses(text, step).flatMap { found in
            found.isEmpty
                ? .failure(.init(text: "\(step): mail: no address", mayRetry: false)) : .success(found)
        }
    }

    private func renderedHeaders(_ rendering: Rendering) -> [EmailMessage.Header] {
        var written: [EmailMessage.Header] = []
        for header in headers {
            do throws(DeliveryFailure) {
                written.append(.init(name: header.name, value: try rendering.text(header.value)))
            } catch {
                let value = standard(header.name, rendering)
                rendering.note(error, in: "headers.\(header.name)", isReplaced: value != nil)
                if let value { written.append(.init(name: header.name, value: value)) }
            }
        }
        return written
    }

    private func message(
        under headers: [EmailMessage.Header], _ notification: Notification, _ context: IntegrationContext
    ) -> [UInt8] {
        let rendering = Rendering(notification, over: context)
        var written: [EmailMessage.Header] = headers.filter { $0.name != "Bcc" }
        let now = context.machine.now()
        var plain = rendering.message(text, "text")
        var page = rendering.message(html, "html")
        if let subject = written.firstIndex(where: { $0.name == "Subject" }),
            rendering.isBlank(written[subject].value)
        {
            let isAllBlank: Bool = rendering.isBlank(plain) && rendering.isBlank(page, isHTML: true)
            // A constant empty subject is intended, for example for a gateway to SMS.
            let isTemplate: Bool = section.headers["Subject"]?.containsBytes(of: "{{") == true
            if isAllBlank || isTemplate { written[subject].value = rendering.plainTitle }
            if isAllBlank { (plain, page) = (rendering.fallbackText(for: text, error: nil), "") }
        }
        let boundary = (0..<4).flatMap { _ in
            withUnsafeBytes(of: context.machine.randomSource(), Array.init)
        }
        return EmailMessage(
            headers: written, sentAt: now, zone: context.mail.zone, number: context.machine.randomSource(),
            hostname: context.mail.hostname, thread: thread(notification, now, context.mail.zone),
            boundary: Hex.encode(boundary.prefix(30)), text: plain, html: page
        ).bytes()
    }

    /// Returns the fallback value for a header whose template fails, or nil to omit the header.
    private func standard(_ header: String, _ rendering: Rendering) -> String? {
        switch header {
        case "Subject": rendering.plainTitle
        // If the `from` or `to` template fails too, the attempt fails with that error when it is sent.
        case "From": try? rendering.text(from)
        case "To": try? rendering.text(to)
        default: nil
        }
    }

    private func thread(_ notification: Notification, _ now: Timestamp, _ zone: Zone) -> String? {
        let day: String
        switch threading {
        case .none: return nil
        case .perGroup: day = ""
        case .daily:
            day = GoTimeLayout("2006-01-02").format(now, in: zone)
        }
        let key = Hex.encode(Digest.sha256(notification.groupKey)).prefix(16)
        return "<alert-\(key)-\(day)@alertmanager>"
    }

    private func rendered(
        _ template: MessageTemplate, _ step: String, _ rendering: Rendering
    ) -> Result<String, MailConversation.Failure> {
        do throws(DeliveryFailure) {
            return .success(try rendering.text(template))
        } catch {
            return .failure(.init(text: "\(step): \(error.text)", mayRetry: false, isFromTemplate: true))
        }
    }

    private static func addresses(_ text: String, _ step: String) -> Result<
        [String], MailConversation.Failure
    > {
        do throws(MailAddressList.Corruption) {
            return .success(try MailAddressList.addresses(in: text))
        } catch {
            return .failure(.init(text: "\(step): \(error.text)", mayRetry: false))
        }
    }
}
