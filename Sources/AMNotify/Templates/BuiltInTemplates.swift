internal import AMConfig
internal import AMModel
internal import AMTemplate
internal import AMText
import Synchronization

/// The templates that every configuration can use without defining them. Their names and output are a public
/// interface. Users may redefine a helper such as `__subject`, so the other templates must keep calling the
/// helpers instead of copying them.
enum BuiltInTemplates {
    /// The helpers, followed by the default templates of each integration.
    private static var files: [String] {
        [blocks, BriefTemplates.source, TelephoneTemplates.source]
            + IntegrationCatalogue.known.kinds.map(\.defaultTemplates)
    }

    /// The mark of an unconfirmed alert. It has no character that a service's markup would need escaped.
    static let unconfirmed = "Unconfirmed: expired, and may have ended"

    // A named template cannot return a value, so the templates share these expressions by interpolation.

    /// Whether these labels, such as `.Labels`, are those of a manual page. It is `LabelSet.isManualPage`.
    static func isPage(_ labels: String) -> String {
        #"(and \#(labels).\#(ManualPage.idLabel) (eq (print \#(labels).alertname) "\#(ManualPage.alertname)"))"#
    }
    /// Whether the notification is about manual pages to one target. It tests the first alert, because two pages
    /// have no common ID.
    static let arePages =
        "(and .CommonLabels.\(ManualPage.targetLabel) .CommonLabels.alertname .Alerts "
        + "\(isPage("(index .Alerts 0).Labels")))"
    /// Whether the notification is a change notice. It is `Notification.isChangeNotice`.
    static let isChange =
        #"and (eq (print .NotificationReason) "handover") (eq (print .CommonLabels.alertname) "\#(NoticeName.change)")"#
    /// The `description` of a manual page without its last line, which repeats its `summary`.
    static let pageSender = #"trimSuffix (print "\n" .Annotations.summary) .Annotations.description"#
    /// The end of the descriptions that repeats the common `summary` of manual pages. Empty for other alerts.
    static let repeatedPageText = #"""
        or (and \#(arePages)
        (print "\n" .CommonAnnotations.summary)) ""
        """#
    /// `.AlertNames`, which is not computed for the usual group with one name.
    static let alertNames: String = "and (not .CommonLabels.alertname) .AlertNames"
    /// An empty line if `__manual_pages` has printed something.
    static let gapAfterPages: String =
        #"{{ range .Alerts }}{{ if and \#(isPage(".Labels")) (eq .Status $.Status) }}{{ "\n\n" }}"#
        + "{{ break }}{{ end }}{{ end }}"
    /// An alert's annotations, without the `description` of a notice, which repeats its `summary`.
    private static let listedAnnotations = #"""
        or (and .Labels.on_call (eq (print .Labels.alertname)
        "\#(NoticeName.handover)" "\#(NoticeName.reminder)" "\#(NoticeName.change)")
        (.Annotations.Remove (stringSlice "description"))) .Annotations
        """#

    /// The helper templates, such as `__subject`, that the integrations' default templates call.
    private static let blocks = ##"""
        {{ define "__alertmanager" }}Alertmanager{{ end }}
        {{ define "__alertmanagerURL" -}}
        {{ .ExternalURL }}/#/
        {{- if \##(isChange) }}on-call
        {{- else if eq (print .NotificationReason) "handover" -}}
        alerts?filter={{ printf "@receiver=%q" (print .CommonLabels.on_call) | urlquery }}
        {{- else }}alerts?receiver={{ .Receiver | urlquery }}{{ end }}
        {{- end }}
        {{ define "__subject" -}}
        {{ if eq (print .NotificationReason) "handover" }}{{ template "__handover_subject" . }}{{ else -}}
        {{ serviceEscape "[" }}
        {{- if eq (print .NotificationReason) "acknowledged" "silenced" }}{{ template "__notice_status" . }}
        {{- else if eq .Status "resolved" }}{{ template "__resolved_status" . }}
        {{- else }}{{ .Status | toUpper }}{{ if eq .Status "firing" }}:{{ len .Alerts.Firing }}{{ end }}
        {{- end }}{{ serviceEscape "]" }} {{ "" -}}
        {{ if \##(arePages) -}}
        {{ template "__manual_page_subject" . }}{{ else -}}
        {{ join " " .GroupLabels.Values | serviceEscape }} {{ "" -}}
        {{ if gt (len .CommonLabels) (len .GroupLabels) -}}
        {{ serviceEscape "(" }}{{ join " " (.CommonLabels.Remove .GroupLabels.Names).Values | serviceEscape }}
        {{- serviceEscape ")" }}
        {{- end }}
        {{- end }}
        {{- end }}
        {{- end }}
        {{ define "__description" }}{{ end }}

        {{ define "__resolved_status" -}}
        {{ or .CommonAnnotations.amserver_ended "resolved" | toUpper | serviceEscape -}}
        {{ with .CommonAnnotations.amserver_resolved_by }} by {{ serviceEscape . }}{{ end -}}
        {{ end }}

        {{ define "__handover_subject" -}}
        {{ $when := "" -}}
        {{ if eq (print .CommonLabels.alertname) "\##(NoticeName.reminder)" }}{{ $when = " SOON" }}{{ end -}}
        {{ if \##(isChange) }}{{ $when = " CHANGE" }}{{ end -}}
        {{ printf "[ON CALL%s] %s (%s)" $when .CommonLabels.member .CommonLabels.on_call | serviceEscape }}
        {{- end }}
        {{ define "__handover_text" -}}
        {{ if eq (print .NotificationReason) "handover" }}{{ $break := "\n" -}}
        {{- /* A service for which a code fence is escaped reads Markdown, and may ignore a single line break. */ -}}
        {{ if ne (serviceEscape "```") "```" }}{{ $break = "\n\n" }}{{ end -}}
        {{ .CommonAnnotations.summary | replace "\n" $break | serviceEscape }}{{ end }}
        {{- end }}
        {{ define "__handover_body" -}}
        {{ template "__handover_text" . }}
        {{- if \##(isChange) }}{{ print "\n\nCalendar: " .ExternalURL "/#/on-call" | serviceEscape }}{{ end }}
        {{- end }}

        {{ define "__manual_page_subject" -}}
        {{ print "ManualPage for " .CommonLabels.amserver_on_call | serviceEscape -}}
        {{ with .CommonAnnotations.summary }}{{ $start := shorten 100 . }}: {{ serviceEscape $start -}}
        {{ if ne $start . }}{{ serviceEscape "..." }}{{ end }}{{ end -}}
        {{ end }}
        {{ define "__manual_page" -}}
        {{ serviceEscape .Annotations.summary }}
        {{ \##(pageSender) | serviceEscape }}
        {{- end }}
        {{ define "__manual_pages" -}}
        {{ if eq (print (or .CommonLabels.alertname "\##(ManualPage.alertname)")) "\##(ManualPage.alertname)" }}{{ $gap := "" -}}
        {{ range .Alerts }}{{ if and \##(isPage(".Labels")) (eq .Status $.Status) -}}
        {{ $gap }}{{ template "__manual_page" . }}{{ $gap = "\n\n" -}}
        {{ end }}{{ end }}{{ end -}}
        {{ end }}
        {{ define "__short_text" -}}
        {{ template "__handover_text" . }}{{ template "__manual_pages" . -}}
        {{ $names := \##(alertNames) }}{{ if $names }}\##(gapAfterPages){{ serviceEscape $names }}{{ end -}}
        {{ end }}

        {{ define "__acknowledged_by" -}}
        {{ $names := list -}}
        {{ range .Alerts }}{{ with $name := .AcknowledgedBy }}{{ $isNew := true -}}
        {{ range $names }}{{ if eq . $name }}{{ $isNew = false }}{{ end }}{{ end -}}
        {{ if $isNew }}{{ $names = append $names $name }}{{ end -}}
        {{ end }}{{ end -}}
        {{ range $i, $name := $names }}{{ if $i }}, {{ else }} by {{ end }}{{ serviceEscape $name }}{{ end -}}
        {{ end }}
        {{ define "__acknowledged_status" -}}
        {{ $free := false -}}
        {{ range .Alerts.Firing }}{{ if not .AcknowledgedBy }}{{ $free = true }}{{ end }}{{ end -}}
        {{ if $free }}PARTLY {{ end }}ACKNOWLEDGED{{ template "__acknowledged_by" . -}}
        {{ end }}
        {{ define "__silenced_by" -}}
        {{ $texts := list -}}
        {{ range .Alerts }}{{ if .SilencedUntil -}}
        {{ $text := printf "by %.100s until %s" .SilencedBy (.SilencedUntil.Local.Format "Mon 2 Jan 15:04 MST") -}}
        {{ with .SilenceComment }}{{ $text = print $text ": " (shorten 200 .) }}{{ end -}}
        {{ $isNew := true }}{{ range $texts }}{{ if eq . $text }}{{ $isNew = false }}{{ end }}{{ end -}}
        {{ if $isNew }}{{ $texts = append $texts $text }}{{ if gt (len $texts) 3 }}{{ break }}{{ end }}{{ end -}}
        {{ end }}{{ end -}}
        {{ range $i, $text := $texts }}{{ if $i }};{{ end }} {{ if eq $i 3 }}and more{{ else -}}
        {{ reReplaceAll `\s+` " " $text | serviceEscape }}{{ end }}{{ end -}}
        {{ end }}
        {{ define "__notice_status" -}}
        {{ if eq (print .NotificationReason) "silenced" }}{{ $others := false -}}
        {{ range .Alerts.Firing }}{{ if not .SilencedUntil }}{{ $others = true }}{{ end }}{{ end -}}
        {{ if $others }}PARTLY {{ end }}SILENCED{{ template "__silenced_by" . -}}
        {{ else }}{{ template "__acknowledged_status" . }}{{ end -}}
        {{ end }}
        {{ define "__firing_heading" -}}
        {{ if eq (print .NotificationReason) "acknowledged" "silenced" }}{{ template "__notice_status" . }}
        {{- else }}Alerts Firing{{ end }}:
        {{- end }}

        {{ define "__annotation_values" -}}
        {{ $isPage := \##(arePages) -}}
        {{ if and (ne (print .NotificationReason) "handover") (not $isPage) -}}
        {{ join " " .CommonAnnotations.Values | serviceEscape }}
        {{- end }}
        {{- end }}

        {{ define "__text_alert_list" -}}
        {{ $item := serviceEscape " - " }}{{ $is := serviceEscape " = " -}}
        {{ range . }}{{ if \##(isPage(".Labels")) }}Page for {{ serviceEscape .Labels.amserver_on_call }}: {{ template "__manual_page" . }}{{ else }}Labels:
        {{ range .Labels.SortedPairs }}{{ $item }}{{ .Name | serviceEscape }}{{ $is }}{{ .Value | serviceEscape }}
        {{ end }}Annotations:
        {{ range (\##(listedAnnotations)).SortedPairs }}{{ $item }}{{ .Name | serviceEscape }}{{ $is }}{{ .Value | serviceEscape }}
        {{ end }}Source: {{ .GeneratorURL | serviceEscape }}{{ end }}
        {{- if .Unconfirmed }}
        \##(unconfirmed){{ end }}
        {{- with .AcknowledgedBy }}
        Acknowledged by {{ serviceEscape . }}{{ end }}
        {{- with .SilencedBy }}
        Silenced by {{ serviceEscape . }}{{ end }}
        {{ if or \##(isPage(".Labels")) .Unconfirmed }}{{ "\n" }}{{ end }}{{ end }}
        {{- end }}

        {{ define "__text_alert_list_markdown" -}}
        {{ range . }}
        {{ if \##(isPage(".Labels")) }}{{ template "__manual_page" . }}{{ else }}Labels:
        {{ range .Labels.SortedPairs }}  - {{ .Name | serviceEscape }} = {{ .Value | serviceEscape }}
        {{ end }}
        Annotations:
        {{ range (\##(listedAnnotations)).SortedPairs }}  - {{ .Name | serviceEscape }} = {{ .Value | serviceEscape }}
        {{ end }}
        Source: {{ .GeneratorURL | serviceEscape }}{{ end }}
        {{- if .Unconfirmed }}

        \##(unconfirmed){{ end }}
        {{- with .AcknowledgedBy }}

        Acknowledged by {{ serviceEscape . }}{{ end }}
        {{- with .SilencedBy }}

        Silenced by {{ serviceEscape . }}{{ end }}
        {{ end }}
        {{ end }}

        {{ define "__alerts_dense" -}}
        {{ if eq (print .NotificationReason) "handover" }}{{ template "__handover_text" . }}{{ else -}}
        {{ with .Alerts.Firing }}{{ template "__firing_heading" $ }}
        {{ template "__text_alert_list" . }}{{ end }}
        {{ with .Alerts.Resolved }}Alerts Resolved:
        {{ template "__text_alert_list" . }}{{ end }}
        {{- end }}
        {{- end }}

        {{ define "__alerts_airy" -}}
        {{ if eq (print .NotificationReason) "handover" }}{{ template "__handover_body" . }}{{ else }}
        {{ with .Alerts.Firing }}
        {{ template "__firing_heading" $ }}
        {{ template "__text_alert_list" . }}
        {{ end }}
        {{ with .Alerts.Resolved }}
        Alerts Resolved:
        {{ template "__text_alert_list" . }}
        {{ end }}
        {{ end }}{{ end }}

        {{ define "__alerts_markdown" -}}
        {{ if eq (print .NotificationReason) "handover" }}{{ template "__handover_body" . }}{{ else }}
        {{ with .Alerts.Firing }}
        # {{ template "__firing_heading" $ }}
        {{ template "__text_alert_list_markdown" . }}
        {{ end }}
        {{ with .Alerts.Resolved }}
        # Alerts Resolved:
        {{ template "__text_alert_list_markdown" . }}
        {{ end }}
        {{ end }}{{ end }}

        {{ define "__color" -}}
        {{ if eq (print .NotificationReason) "acknowledged" "silenced" }}warning
        {{- else if eq (print .NotificationReason) "handover" }}#2f6fde
        {{- else if eq .Status "firing" }}danger{{ else }}good{{ end }}
        {{- end }}

        """##
}

extension BuiltInTemplates {
    /// The first result of `set`. Parsing takes most of the time of loading a small configuration.
    private static let parsed = Mutex<TemplateSet?>(nil)

    /// The set with which every configuration begins. Stops the program if a built-in template does not
    /// compile.
    static func set(zones: ZoneDatabase) -> TemplateSet {
        let functions = AlertmanagerFunctions.table(zones: zones)
        if let first = parsed.withLock({ $0 }) {
            return TemplateSet(templatesOf: first, functions: functions)
        }
        var set = TemplateSet(functions: functions)
        for file in files {
            do throws(TemplateError) {
                try set.parse(file, name: "")
            } catch {
                preconditionFailure("a built-in template is broken: \(error.message)")
            }
        }
        parsed.withLock { [set] in $0 = set }
        return set
    }
}
