/// The built-in templates for text messages and calls. They have no line for each alert: a text message is
/// billed by its length, and nobody listens to a list at night.
enum TelephoneTemplates {
    /// `__telephone_summary` says what is wrong, and then where: by the label that tells the alerts apart, and
    /// by the host that they share unless the text or the group's labels have named it.
    static let source = ##"""

        {{ define "__telephone_summary" -}}
        {{ $alerts := or .Alerts.Firing .Alerts.Resolved -}}
        {{ $details := or .CommonAnnotations.description .CommonAnnotations.message -}}
        {{ $text := or .CommonAnnotations.summary $details -}}
        {{ with $alerts }}{{ with (index . 0).Annotations -}}
        {{ $text = or $text .summary .description .message }}{{ end }}{{ end -}}
        {{ if and $details (ne $details $text) }}{{ $text = print $text " " $details }}{{ end -}}
        {{ $line := reReplaceAll `\s+` " " $text | trimSpace }}{{ $start := printf "%.300s" $line -}}
        {{ with $start }} {{ . }}{{ end }}{{ if ne $start $line }}...{{ end -}}
        {{ if $alerts -}}
        {{ $places := stringSlice "node" "host" "hostname" "instance" "pod" -}}
        {{ $own := ((index $alerts 0).Labels.Remove .CommonLabels.Names).Remove (stringSlice "uid") -}}
        {{ $telling := "" }}{{ range $places }}{{ if index $own . }}{{ $telling = or $telling . }}{{ end }}{{ end -}}
        {{ $host := "" }}{{ $isNamed := ne $telling "" -}}
        {{ range $name := $places }}{{ with $value := index $.CommonLabels $name -}}
        {{ $host = or $host $name -}}
        {{ if index $.GroupLabels $name }}{{ $isNamed = true -}}
        {{ else if and (le (len $value) 100) (match `^[\w.:/-]+$` $value) (match $value $start) -}}
        {{ $isNamed = true }}{{ end -}}
        {{ end }}{{ end -}}
        {{ if and $host (not $isNamed) }} On {{ $host }} {{ printf "%.100s" (index .CommonLabels $host) }}.{{ end -}}
        {{ range $own.Names }}{{ $telling = or $telling . }}{{ end -}}
        {{ if $telling -}}
        {{ $values := list }}{{ $more := false -}}
        {{ range $alerts }}{{ with $value := index .Labels $telling }}{{ $isNew := true -}}
        {{ range $values }}{{ if eq . $value }}{{ $isNew = false }}{{ end }}{{ end -}}
        {{ if and $isNew (ge (len $values) 5) }}{{ $more = true }}{{ break -}}
        {{ else if $isNew }}{{ $values = append $values $value }}{{ end -}}
        {{ end }}{{ end }} For {{ $telling }}
        {{- range $i, $value := $values }}{{ if $i }},{{ end }} {{ printf "%.100s" $value }}{{ end -}}
        {{ if $more }} and more{{ end }}.
        {{- end }}
        {{- end }}
        {{- end }}

        {{ define "twilio.default.message" -}}
        {{ template "__subject_brief" . }}{{ template "__telephone_summary" . }}
        {{- if and .Alerts.Firing (ne (print .NotificationReason) "acknowledged") }}
        {{- with .CommonAnnotations.runbook_url }} Runbook: {{ printf "%.300s" . }}
        {{- if $.AckURL }} Acknowledge:{{ end }}{{ end }}{{ end }}
        {{- with .AckURL }} {{ . }}{{ end }}
        {{- end }}

        {{ define "twilio.default.call" -}}
        {{ $reason := print .NotificationReason }}{{ $count := len (or .Alerts.Firing .Alerts.Resolved) -}}
        {{ if eq $reason "handover" }}Handover{{ else -}}
        {{ if eq $reason "acknowledged" }}Acknowledged{{ template "__acknowledged_by" . }}
        {{- else }}{{ or .CommonAnnotations.amserver_ended .Status | title }}{{ end }}:
        {{- with .CommonLabels.alertname }} {{ . }},{{ end }}
        {{- range (.GroupLabels.Remove (stringSlice "alertname" "severity")).Values }} {{ . }},{{ end }}
        {{- with .CommonLabels.severity }} {{ . }},{{ end }}
        {{- printf " %d" $count }} {{ if eq $count 1 }}alert{{ else }}alerts{{ end }}
        {{- end }}.{{ template "__telephone_summary" . }}
        {{- end }}

        """##
}
