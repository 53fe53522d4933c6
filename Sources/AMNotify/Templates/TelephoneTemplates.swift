/// The built-in templates for text messages and calls. They have no line for each alert: a text message is
/// billed by its length, and nobody listens to a list at night.
enum TelephoneTemplates {
    static let source = ##"""

        {{ define "__telephone_summary" -}}
        {{ $text := or .CommonAnnotations.summary .CommonAnnotations.description -}}
        {{ with or .Alerts.Firing .Alerts.Resolved }}{{ with (index . 0).Annotations -}}
        {{ $text = or $text .summary .description .message }}{{ end }}{{ end -}}
        {{ $line := reReplaceAll `\s+` " " $text | trimSpace }}{{ $start := printf "%.300s" $line -}}
        {{ with $start }} {{ . }}{{ end }}{{ if ne $start $line }}...{{ end -}}
        {{ end }}

        {{ define "twilio.default.message" -}}
        {{ template "__subject_brief" . }}{{ template "__telephone_summary" . }}
        {{- with .AckURL }} {{ . }}{{ end }}
        {{- end }}

        {{ define "twilio.default.call" -}}
        {{ $reason := print .NotificationReason }}{{ $count := len (or .Alerts.Firing .Alerts.Resolved) -}}
        {{ if eq $reason "handover" }}Handover{{ else -}}
        {{ if eq $reason "acknowledged" }}Acknowledged{{ template "__acknowledged_by" . }}
        {{- else }}{{ .Status | title }}{{ end }}:
        {{- with .CommonLabels.alertname }} {{ . }},{{ end }}
        {{- range (.GroupLabels.Remove (stringSlice "alertname")).Values }} {{ . }},{{ end }}
        {{- printf " %d" $count }} {{ if eq $count 1 }}alert{{ else }}alerts{{ end }}
        {{- end }}.{{ template "__telephone_summary" . }}
        {{- end }}

        """##
}
