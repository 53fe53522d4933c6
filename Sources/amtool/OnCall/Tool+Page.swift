import AMBytes
import AMClient
import AMCore
import AMText

extension ToolCommand {
    static var page: ToolCommand {
        leaf(
            "page",
            """
            Page whoever is on call for a schedule, or a person. Prints the ID of the page.

                amtool page db --summary='Checkout cannot write orders' --link=https://status.example.org/42
                amtool page --status=ID
                amtool page --resolve=ID

            The page is the alert ManualPage. It is sent at once, and escalates until somebody acknowledges it. It ends \
            when somebody resolves it, or after a day.
            """,
            flags: [
                .string(
                    "summary", \.summary,
                    help: "What is wrong, in at most \(ManualPage.maxSummaryLength) characters."
                ).short("s"),
                .string("link", \.link, help: "An HTTP or HTTPS URL with details."),
                .toggle("dry-run", \.isDryRun, help: "Only show who would be notified and when."),
                .toggle(
                    "require-recipient", \.requiresRecipient,
                    help: "Create no page and fail if nobody would be notified before it times out."),
                .string(
                    "request-id", \.requestID,
                    help: "Requests with the same ID make one page. Default: a random one."),
                .string(
                    "status", \.pageToShow, help: "Show whether this page was delivered and acknowledged."
                ).placeholder("ID"),
                .string("resolve", \.pageToResolve, help: "End this page.").placeholder("ID"),
                .string("author", \.author, help: "Without a login: who pages. Default: the current user.")
                    .short("a"),
            ],
            arguments: [.one("receiver", \.argument, help: "A schedule or a person.")],
            action: Tool.page)
    }
}

// `amtool page`.
extension Tool {
    func page() async throws(ToolError) {
        let target = options.argument
        guard [target, options.pageToShow, options.pageToResolve].count(where: { !$0.isEmpty }) == 1 else {
            throw ToolError("give one of these: a schedule or person to page, --status=ID or --resolve=ID")
        }
        if target.isEmpty, options.isDryRun { throw ToolError("--dry-run needs a schedule or person") }
        if target.isEmpty, options.requiresRecipient {
            throw ToolError("--require-recipient needs a schedule or person")
        }
        if !target.isEmpty, !options.isDryRun, options.summary.isEmpty {
            throw ToolError("say what is wrong, with --summary")
        }
        let client = try await client()
        if options.requiresRecipient { try await requireRecipient(of: target, client) }
        let requestID = options.requestID.isEmpty ? Hex.encode(SecureRandom.bytes(16)) : options.requestID
        do throws(ClientError) {
            if !options.pageToShow.isEmpty {
                write(formats.text(try await client.page(id: options.pageToShow)))
            } else if !options.pageToResolve.isEmpty {
                try await client.resolvePage(id: options.pageToResolve, createdBy: pageAuthor)
            } else if options.isDryRun {
                let outlook = try await client.previewPage(to: target)
                write(options.output == .json ? OutputFormats.line(outlook.json) : formats.lines(outlook))
            } else {
                report(
                    try await client.page(
                        target, summary: options.summary, link: options.link, requestID: requestID,
                        createdBy: pageAuthor))
            }
        } catch {
            let isSending = !target.isEmpty && !options.isDryRun
            throw ToolError(
                Self.cause(of: error, requestID: isSending ? requestID : nil), hasBlankLine: false)
        }
    }

    private func requireRecipient(of target: String, _ client: AlertmanagerClient) async throws(ToolError) {
        let outlook: APIPageOutlook
        do throws(ClientError) {
            outlook = try await client.previewPage(to: target)
        } catch {
            throw ToolError("not paged: " + Self.cause(of: error, requestID: nil), hasBlankLine: false)
        }
        // While the target's routes are muted, the forecast may still have a copy, such as for an archive.
        let intervals = outlook.obstacles.filter { $0.type == "timeInterval" }
        guard outlook.forecast.isEmpty || !intervals.isEmpty && intervals.allSatisfy(\.outlastsPage) else {
            return
        }
        let causes = outlook.obstacles.map { formats.reason($0) }.joined(separator: ", and ")
        throw ToolError(
            "not paged: nobody would be notified"
                + (causes.isEmpty ? "" : ", because " + VisibleText.line(causes)),
            hasBlankLine: false)
    }

    /// Resolves the manual pages among `alerts`. It uses the page API, because that requires only the
    /// permission `page`.
    /// - Returns: The fingerprints of the alerts that the caller was allowed to resolve.
    func resolveOwnPages(among alerts: [APIAlert], _ client: AlertmanagerClient) async throws(ToolError)
        -> Set<String>
    {
        var resolved = Set<String>()
        for alert in alerts {
            guard let id = alert.labels[ManualPage.idLabel] else { continue }
            do throws(ClientError) {
                try await client.resolvePage(id: id, createdBy: pageAuthor)
                resolved.insert(alert.fingerprint)
            } catch {
                guard error.kind == .refused(status: 403) else { throw ToolError(error.description) }
            }
        }
        return resolved
    }

    /// The author of a page. It has a fallback, because a container may run under a user ID without a name.
    private var pageAuthor: String { author.isEmpty ? "amtool" : author }

    private func report(_ page: APIPage) {
        if options.output == .json { return write(formats.text(page)) }
        write(page.id + "\n")
        warn(formats.text(page) + "Follow it with: amtool page --status=\(page.id)")
    }

    /// - Parameter requestID: The request ID of the page that was being sent, if any.
    private static func cause(of error: ClientError, requestID: String?) -> String {
        if error.kind == .setup { return error.description }
        guard case .refused(let status) = error.kind, status < 500 else {
            let advice = requestID.map {
                ". The page may have been sent; retry with --request-id=\($0) to page only once"
            }
            return error.description + (advice ?? "")
        }
        return error.missingRouteMessage ?? (requestID == nil ? "" : "not paged: ") + error.message
    }
}

extension OutputFormats {
    fileprivate func text(_ page: APIPage) -> String {
        if output == .json { return Self.line(page.json) }
        let state =
            switch page.state {
            case "pending": "not delivered yet"
            case "failing": "not delivered"
            case "delivered": "delivered, not acknowledged yet"
            case "acknowledged": "acknowledged by \(page.acknowledgedBy)"
            case "resolved": page.resolvedBy.isEmpty ? "ended" : "resolved by \(page.resolvedBy)"
            default: page.state
            }
        let deliveries = page.deliveries.map { delivery in
            let medium = delivery.medium.isEmpty ? delivery.integration : delivery.medium
            let cause = delivery.error.isEmpty ? "" : ": " + delivery.error
            return
                "\(delivery.isDelivered ? "Delivered to" : "Failed to reach") \(delivery.receiver) (\(medium)) at \(date(delivery.at))\(cause)"
        }
        let acknowledgement =
            page.acknowledgementComment.isEmpty
            ? [] : ["\(page.acknowledgedBy) wrote: \(page.acknowledgementComment)"]
        let own = ["Page to \(page.outlook.receiver): \(state)."] + acknowledgement + deliveries
        return own.map { VisibleText.line($0) + "\n" }.joined()
            + (["acknowledged", "resolved"].contains(page.state) ? "" : lines(page.outlook))
    }

    fileprivate func lines(_ outlook: APIPageOutlook) -> String {
        var lines = outlook.forecast.map { page in
            let name = page.member.isEmpty ? page.receiver : page.member
            let unless =
                page.condition == "failed"
                ? ", unless it is delivered" : page.condition.isEmpty ? "" : ", unless it is acknowledged"
            return
                "Notifies \(name) (\(page.medium.isEmpty ? page.integration : page.medium)) at \(date(page.at))\(unless)"
        }
        if outlook.isNotOnCall { lines.append("Warning: \(outlook.receiver) is not on call now.") }
        lines += outlook.obstacles.map {
            "Warning: \(reason($0))." + ($0.outlastsPage ? " The page times out first." : "")
        }
        if outlook.forecast.isEmpty { lines.append("Warning: as things stand, nobody will be notified.") }
        if outlook.isOnlyOnThisNode {
            lines.append("Warning: this node does not share alerts, so only it holds the page.")
        }
        return lines.map { VisibleText.line($0) + "\n" }.joined()
    }

    fileprivate func reason(_ obstacle: APIPageOutlook.Obstacle) -> String {
        let until = obstacle.until.map { " until " + date($0) } ?? ""
        let cause = obstacle.cause
        return switch obstacle.type {
        case "silence": "a silence\(cause.isEmpty ? "" : " of " + cause) mutes the page\(until)"
        case "inhibition":
            "\(cause.isEmpty ? "another alert" : "the alert " + cause) inhibits the page while it fires"
        case "timeInterval": "its route is muted\(until) by the time interval \(cause)"
        default: obstacle.type + until
        }
    }
}
