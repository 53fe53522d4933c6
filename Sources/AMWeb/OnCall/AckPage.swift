internal import AMBytes
internal import AMCore
internal import AMMessages
internal import AMText

/// The web pages behind an acknowledgement link. The reader may have no login, and so could not load other
/// files from the server. Each page is therefore self-contained, and has no scripts. Times are relative,
/// because the reader's time zone is not known.
struct AckPage {
    let linked: LinkedAlerts
    let now: Timestamp
    /// The linked alerts that a user can resolve.
    let resolvable: [Alert]
    /// When an acknowledgement ends if the reader chooses no duration.
    let defaultEnd: Timestamp
    /// The time left for each unconfirmed alert.
    private let unconfirmed: [Fingerprint: GoDuration]
    private let alerts: AckPageAlerts
    private let externalURL: String
    /// Whom "Escalate now" would notify, or nil if it is not offered.
    private var next: String?
    /// Who has acknowledged the alerts and for how long, or nil unless all are acknowledged.
    private let holder: AckNotice?

    init(_ linked: LinkedAlerts, in view: AlertmanagerView, at now: Timestamp, externalURL: String) {
        (self.linked, self.now, self.externalURL) = (linked, now, externalURL)
        resolvable = ResolvableAlerts(in: view, at: now).all(of: linked)
        defaultEnd = linked.defaultEnd(from: now, view.settings)
        unconfirmed = linked.unconfirmed(in: view, at: now).mapValues { $0 - now }
        alerts = AckPageAlerts(
            linked.sent, groupLabels: linked.groupLabels, resolvable: Set(resolvable.map(\.fingerprint)),
            unconfirmed: unconfirmed, externalURL: externalURL)
        let receivers = EscalationRequest(linked, by: "", in: view, at: now).receivers
        next = receivers.isEmpty ? nil : receivers.joined(separator: ", ")
        holder = linked.acknowledgements.last.map {
            .held(
                by: view.settings.publicName(ofAuthor: $0.createdBy), for: $0.endsAt - now,
                outlastsPages: linked.arePages(endingBy: $0.endsAt))
        }
    }

    /// The main page, with the alerts and the acknowledgement form.
    func formPage(_ status: Int = 200, problem: String? = nil, outcome: String = "Not acknowledged")
        -> HTTPResponse
    {
        var noticeHTML = holder.map(box) ?? ""
        if let problem {
            noticeHTML += "<p class=\"box bad\" role=\"alert\"><b>\(outcome):</b> \(Self.text(problem)).</p>"
        }
        return Self.response(
            status, title, body(noticeHTML, author: linked.receiver, isAcknowledged: holder != nil))
    }

    /// Returns the page that confirms an acknowledgement.
    /// - Parameter isKept: Whether the acknowledgement is on disk.
    func confirmation(_ draft: SilenceDraft, by author: String, isKept: Bool = true) -> HTTPResponse {
        let end = draft.furtherParts.map(\.endsAt).reduce(draft.endsAt, min)
        var noticeHTML = box(.held(by: author, for: end - now, outlastsPages: draft.outlastsPages))
        if !isKept { noticeHTML += "<p class=\"box bad\" role=\"alert\">\(AckNotice.notKept)</p>" }
        return Self.response(
            200, "Acknowledged: " + title, body(noticeHTML, author: author, isAcknowledged: true))
    }

    func escalated(_ request: EscalationRequest, by author: String) -> HTTPResponse {
        var page = self
        page.next = nil
        let isAcknowledged = request.receivers.isEmpty && !linked.acknowledgements.isEmpty
        return Self.response(
            200, "Escalated: " + title,
            page.body(box(request.notice), author: author, isAcknowledged: isAcknowledged))
    }

    /// Explains why the link has nothing to acknowledge. A button press is shown as failed, unless the alerts
    /// are resolved.
    func noAlertsPage(_ absence: LinkedAlerts.Absence, isPressed: Bool) -> HTTPResponse {
        let notice = AckNotice(absence, .link)
        let title = notice.title
        let body = "<h1>\(title)</h1><p>\(notice.advice)</p>\(newer)<p>\(flappingAdvice)</p>"
        if absence == .resolved {
            return Self.response(200, title, "<p class=\"state\"><b class=\"good\">Resolved</b></p>" + body)
        }
        guard isPressed else { return Self.response(200, title, body) }
        let failure = "<p class=\"state\" role=\"alert\"><b class=\"bad\">Not acknowledged</b></p>"
        return Self.response(409, title, failure + body)
    }

    static func notice(_ status: Int, _ content: AckNotice) -> HTTPResponse {
        notice(status, content.title, content.advice)
    }

    static func notice(_ status: Int, _ title: String, _ advice: String) -> HTTPResponse {
        response(status, title, "<h1>\(text(title))</h1><p>\(text(advice))</p>")
    }

    private var title: String { alerts.name ?? linked.groupLabels["alertname"] ?? "Alerts" }

    /// The content above the form has a limited height, so that a phone shows the buttons without scrolling.
    private func body(_ noticeHTML: String, author: String, isAcknowledged: Bool) -> String {
        let count = linked.labelSets.count
        let timeLeft: GoDuration? = unconfirmed.count == count ? unconfirmed.values.max() : nil
        let state: String =
            timeLeft != nil
            ? " unconfirmed" : unconfirmed.isEmpty ? " firing" : ", \(unconfirmed.count) unconfirmed"
        let look: String =
            timeLeft != nil ? " class=\"unconfirmed\"" : isAcknowledged ? " class=\"held\"" : ""
        let age: String = AckNotice.written(now - (linked.since ?? now))
        let outlook: String =
            timeLeft.map { "<p class=\"summary\">\(AckPageAlerts.noLongerSent(count, resolvingIn: $0))</p>" }
            ?? ""
        let chips = AckPageAlerts.chips(
            linked.groupLabels.labels.filter { $0.name != "alertname" && !LabelOrder.isHidden($0.name) })
        return """
            <header><p class="state"><i\(look) aria-hidden="true">!</i>
            <b class="bad">\(count) \(count == 1 ? "alert" : "alerts")\(state)</b>
            \(unconfirmed.isEmpty ? "for \(age)" : "\(age) old") \(alerts.severity)</p>
            <h1>\(Self.text(title))</h1>\(alerts.summary)\(outlook)</header>
            \(noticeHTML)\(form(author, isAcknowledged: isAcknowledged))\(newer)\(chips)\(alerts.details)
            """
    }

    private func box(_ notice: AckNotice) -> String {
        return """
            <p class="box" role="status"><b class="good">\(Responses.escapeHTML(notice.title))</b><br>
            \(notice.advice)</p>
            """
    }

    private var newer: String {
        guard linked.newerCount > 0 else { return "" }
        let alerts = linked.newerCount == 1 ? "1 newer alert fires" : "\(linked.newerCount) newer alerts fire"
        return
            "<p class=\"box\"><b>\(alerts) in this group.</b><br>Use the link of a later message.</p>"
    }

    /// An acknowledgement ends when its alerts resolve, so only a silence stops an alert that flaps. The link
    /// leads to the receiver's page, which also lists resolved alerts. Unlike a link to the silence form, it
    /// reveals no labels.
    private var flappingAdvice: String {
        let pattern = URLEscape.queryComponent(Regexp.quoteMeta(linked.receiver))
        let url = "\(externalURL)/#/alerts" + (pattern.isEmpty ? "" : "?receiver=\(pattern)")
        let silence = AckPageAlerts.link(to: url, "silence in the web interface")
        return "An alert that resolves notifies again if it returns. A \(silence) stops that."
    }

    /// The choice of the duration. For manual pages, the preselected one has an empty value, which is no choice.
    private func durationField(isAcknowledged: Bool) -> String {
        func choice(_ value: String, _ label: String, isChecked: Bool) -> String {
            """
            <label><input type="radio" name="duration" value="\(value)"\
            \(isChecked ? " checked" : "")><span>\(label)</span></label>
            """
        }
        let (arePages, lasts) = (linked.endOfPages != nil, linked.arePages(endingBy: defaultEnd))
        var durations: [GoDuration] = [.minutes(30), .hours(1), .hours(4), .hours(12)]
        if arePages { durations = durations.dropLast().filter { lasts || now + $0 < defaultEnd } }
        var choices: [String] = durations.map {
            choice(
                $0.prometheusText, AckNotice.written($0),
                isChecked: !arePages && $0 == DefaultAcknowledgement.duration)
        }
        if arePages {
            choices.append(
                choice("", lasts ? "Until it ends" : AckNotice.written(defaultEnd - now), isChecked: true))
        }
        return
            "<fieldset><legend>\(isAcknowledged ? "From now, for" : "For")</legend>\(choices.joined())</fieldset>"
    }

    private func form(_ author: String, isAcknowledged: Bool) -> String {
        let escalate = """
            <input type="hidden" name="shownAt" value="\(now.rfc3339Nano())">\
            <button name="action" value="escalate">Escalate now</button>
            """
        return """
            <form method="post">
            \(Self.nameField(author))
            <label class="name">Comment<input name="comment" placeholder="optional" \
            maxlength="\(AckEndpoint.maxCommentLength)" autocomplete="off"></label>
            \(durationField(isAcknowledged: isAcknowledged))
            <div class="answers">\(isAcknowledged ? "<button>Extend</button>" : "<button class=\"main\">Acknowledge</button>")
            \(next == nil ? "" : escalate)</div>
            <p>\(next.map { "Escalating notifies \(Self.text($0))." } ?? "")
            Acknowledging saves the comment, and stops repeats and escalation. New alerts are still notified.</p>
            <p>\(flappingAdvice)</p>
            </form>
            """
    }

    static func nameField(_ author: String) -> String {
        """
        <label class="name">Your name<input name="createdBy" value="\(text(author))" \
        maxlength="\(AckEndpoint.maxNameLength)" autocomplete="name"></label>
        """
    }

    static func text(_ text: String) -> String { Responses.escapeHTML(VisibleText.line(text)) }

    static func response(_ status: Int, _ title: String, _ body: String) -> HTTPResponse {
        let page = """
            <!doctype html>
            <html lang="en"><meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>\(text(title)) · AMServer</title><link rel="icon" href="data:,"><style>\(style)</style>
            <main>\(body)</main></html>

            """
        return HTTPResponse(status: status, headers: headers, body: .bytes(Array(page.utf8)))
    }

    private static let headers = HTTPFields([
        .init("Content-Type", "text/html; charset=utf-8"), .init("Cache-Control", "no-store"),
        .init("Referrer-Policy", "no-referrer"), .init("X-Content-Type-Options", "nosniff"),
        .init("X-Robots-Tag", "noindex"),
        .init(
            "Content-Security-Policy",
            "default-src 'none'; style-src 'sha256-\(Base64.standard.encode(Digest.sha256(style)))'; "
                + "img-src data:; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"),
    ])

    /// The style sheet, with the same colours and sizes as the web interface.
    private static let style = """
        :root { color-scheme: light dark; --sheet: #fcfdfc; --raised: #fff; --tint: #f3f5f3;
          --select: #e3e8e4; --ink: #141917; --ink-2: #4a534f; --edge: #7c8680; --good: #1c7347;
          --critical: #c4170c; }
        @media (prefers-color-scheme: dark) { :root { --sheet: #131817; --raised: #1b2220; --tint: #1a201e;
          --select: #26302c; --ink: #e6ebe8; --ink-2: #aab4af; --edge: #6f7b75; --good: #6ac893;
          --critical: #ff7468; } }
        * { box-sizing: border-box; margin: 0; padding: 0; min-width: 0; }
        html { font: 100%/1.5 system-ui, "Segoe UI", "Noto Sans", sans-serif; background: var(--sheet);
          color: var(--ink); overflow-wrap: anywhere; }
        main { display: grid; gap: 1rem; }
        main { max-width: 28rem; margin: auto; padding: 1rem 1rem 2rem; }
        header, form { display: grid; gap: .5rem; }
        header h1, .summary { display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 2;
          overflow: hidden; }
        .counts { max-height: max(4rem, 100svh - 31rem); overflow-y: auto; font-size: .875rem; }
        .counts p:not(:only-child) { padding-left: .75rem; text-indent: -.75rem; }
        .name { grid-template-columns: 5rem 1fr; align-items: center; gap: .5rem; }
        .name input { min-height: 2.75rem; }
        ::placeholder { color: var(--ink-2); }
        .answers { display: flex; gap: .5rem; }
        .answers button { flex: auto; padding: 0 .5rem; overflow-wrap: normal; min-width: min-content; }
        h2 { font-size: 1rem; font-weight: 600; }
        h1 { font-size: 1.5rem; line-height: 1.875rem; letter-spacing: -.018em; }
        h1, b { font-weight: 600; }
        p { color: var(--ink-2); }
        form p { font-size: .8125rem; }
        .state { display: flex; flex-wrap: wrap; align-items: center; gap: .5rem; }
        i { width: 1.125rem; border: 1px solid var(--critical); border-radius: 50%; text-align: center;
          background: var(--critical); color: var(--sheet); font: 700 .75rem/1rem sans-serif; }
        i.held, i.unconfirmed { background: none; color: var(--critical); }
        i.unconfirmed { border-style: dashed; }
        .bad { color: var(--critical); }
        .good { color: var(--good); }
        .box { padding: .75rem 1rem; border-radius: 10px; background: var(--tint); }
        .summary { color: var(--ink); -webkit-line-clamp: 3; }
        .alert { display: flex; align-items: center; gap: .75rem; padding-left: .75rem;
          border-left: 2px solid var(--edge); }
        .alert.unconfirmed { border-left-style: dashed; }
        .alert div { flex: 1; display: grid; gap: .375rem; }
        .alert > a { margin: 0; padding: .625rem .75rem; border: 1px solid var(--edge); border-radius: 5px;
          text-decoration: none; }
        .alert p { color: var(--ink); }
        details > :not(summary) { margin-top: 1rem; }
        a, summary { padding: .625rem 0; margin: -.625rem 0; color: inherit; font-weight: 500; cursor: pointer; }
        p a { font-weight: inherit; }
        ul { display: flex; flex-wrap: wrap; gap: .375rem; list-style: none; }
        ul:empty { display: none; }
        li { padding: .25rem .5rem; border-radius: 4px; background: var(--select);
          font: .8125rem/1rem ui-monospace, "Noto Sans Mono", monospace; }
        label, legend { display: grid; gap: .25rem; font-size: .875rem; font-weight: 500; }
        legend { margin-bottom: .25rem; }
        fieldset { display: grid; grid-template-columns: repeat(4, 1fr); gap: .5rem; border: 0; }
        input, label span, button { min-height: 3rem; border: 1px solid var(--edge); border-radius: 5px;
          background: var(--raised); color: inherit; font: inherit; font-size: 1rem; }
        input { padding: 0 .75rem; font-weight: 400; }
        label span, button { display: grid; place-content: center; cursor: pointer; font-weight: 500; }
        [value=""] + span { text-align: center; line-height: 1.125rem; }
        [type=radio] { position: absolute; opacity: 0; }
        :checked + span { border: 2px solid var(--ink); background: var(--select); font-weight: 600; }
        :focus-visible, :focus-visible + span { outline: 2px solid var(--ink); outline-offset: 2px; }
        .main { min-height: 3.5rem; border-color: var(--ink); background: var(--ink); color: var(--sheet); }
        """
}
