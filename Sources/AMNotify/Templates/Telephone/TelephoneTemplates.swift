internal import AMModel

/// The helper templates for SMS and calls. `TelephoneText` makes their summaries.
enum TelephoneTemplates {
    static let source = ##"""

        {{ define "__telephone_summary" -}}
        {{ if \##(BuiltInTemplates.isChange) }}
        {{- print "\n" .CommonAnnotations.summary }}{{ else }}{{ with .Summary }} {{ . }}{{ end }}{{ end }}
        {{- end }}

        {{ define "__telephone_message" -}}
        {{ template "__subject_brief" . }}
        {{- if \##(BuiltInTemplates.arePages) }}:{{ end }}
        {{- template "__telephone_summary" . }}
        {{- if and .Alerts.Firing (not .AckURL) (not (eq (print .NotificationReason) "acknowledged" "silenced")) }}
        {{- with .CommonAnnotations.runbook_url }}{{ if le (len .) 300 }} Runbook: {{ . }}{{ end }}{{ end }}{{ end }}
        {{- with .AckURL }} {{ . }}{{ end }}
        {{- end }}

        {{ define "__telephone_call" -}}
        {{ with .Escalation }}{{ . }} {{ end -}}
        {{ $reason := print .NotificationReason -}}
        {{ if eq $reason "handover" -}}
        {{ if eq .CommonLabels.alertname "\##(NoticeName.reminder)" }}Reminder
        {{- else }}Handover{{ end }}.{{ template "__telephone_summary" . }}
        {{- else -}}
        {{ if eq $reason "acknowledged" }}Acknowledged{{ template "__acknowledged_by" . }}
        {{- else if eq $reason "silenced" }}Silenced{{ template "__silenced_by" . }}
        {{- else }}{{ or .CommonAnnotations.amserver_ended .Status | title }}{{ end }}: {{ .SpokenSummary }}
        {{- end }}
        {{- end }}

        """##
}
