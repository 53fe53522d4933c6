/// The helper templates for chat services with a small size limit. They show what the alerts share once,
/// and then one line per alert. Listing all labels, as other templates do, would reach WeCom's limit with a
/// dozen alerts.
enum BriefTemplates {
    /// Paragraphs are separated by empty lines, because DingTalk ignores single line breaks. The `uid` label
    /// is omitted, because it is a Kubernetes pod's longest label and means nothing to a reader. Also omitted
    /// are labels whose names begin with `__`, and long values that the alert's text already contains.
    static let source = ##"""

        {{ define "__subject_brief" -}}
        {{ if eq (print .NotificationReason) "handover" }}{{ template "__handover_subject" . }}{{ else -}}
        {{ with .Escalation }}{{ serviceEscape . }} {{ end }}{{ serviceEscape "[" }}
        {{- if eq (print .NotificationReason) "acknowledged" "silenced" }}{{ template "__notice_status" . }}
        {{- else if eq .Status "resolved" }}{{ template "__resolved_status" . }}
        {{- else }}{{ .Status | toUpper }}{{ if eq .Status "firing" }}:{{ len .Alerts.Firing }}{{ end }}
        {{- end }}{{ serviceEscape "]" }}
        {{- with .CommonLabels.alertname }} {{ serviceEscape . }}{{ end }}
        {{- if \##(BuiltInTemplates.arePages) }}
        {{- print " for " .CommonLabels.amserver_on_call | serviceEscape }}{{ else }}
        {{- range (.GroupLabels.Remove (stringSlice "alertname" "severity")).SortedPairs }}
        {{- if ne (printf "%.2s" .Name) "__" }} {{ serviceEscape .Value }}{{ end }}
        {{- end }}
        {{- with .CommonLabels.severity }} {{ printf "(%s)" . | serviceEscape }}{{ end }}
        {{- end }}
        {{- end }}
        {{- end }}

        {{ define "__brief_text" -}}
        {{ $line := reReplaceAll `\s+` " " . | trimSpace }}{{ $start := shorten 500 $line -}}
        {{ serviceEscape $start }}{{ if ne $start $line }}…{{ end -}}
        {{ end }}

        {{ define "__brief_alerts" -}}
        {{ if eq (print .NotificationReason) "handover" }}{{ template "__handover_text" . }}

        {{ else -}}
        {{ $summary := .CommonAnnotations.summary -}}
        {{ $details := or .CommonAnnotations.description .CommonAnnotations.message -}}
        {{ with \##(BuiltInTemplates.repeatedPageText) }}{{ $details = trimSuffix . $details }}{{ end -}}
        {{ $shared := .CommonLabels.Names }}{{ $hidden := stringSlice "uid" }}{{ $isFirst := true -}}
        {{ $keeper := "" }}{{ with .Alerts.Firing }}{{ $keeper = (index . 0).AcknowledgedBy }}{{ end -}}
        {{ range .Alerts.Firing }}{{ if ne .AcknowledgedBy $keeper }}{{ $keeper = "" }}{{ end }}{{ end -}}
        {{ range $alerts := list .Alerts.Firing .Alerts.Resolved }}{{ if $alerts -}}
        {{ if and $isFirst $keeper }}Acknowledged by {{ template "__brief_text" $keeper }}
        {{- else }}{{ or $.CommonAnnotations.amserver_ended (index $alerts 0).Status | title | serviceEscape }}
        {{- if $isFirst }}{{ with $.FiringFor }} for {{ . }}{{ end }}{{ end }}{{ end }}:
        {{- if $isFirst }}{{ $isFirst = false -}}
        {{ with or $summary $details $.CommonLabels.alertname }} {{ template "__brief_text" . }}{{ end -}}
        {{ if and $summary $details (ne $summary $details) }}

        {{ template "__brief_text" $details }}{{ end -}}
        {{ end -}}
        {{ $gap := "\n\n" -}}
        {{ range $alerts -}}
        {{ $text := "" }}{{ if not $summary }}{{ $text = .Annotations.summary }}{{ end -}}
        {{ if not (or $text $details \##(BuiltInTemplates.isPage(".Labels"))) -}}
        {{ $text = or .Annotations.description .Annotations.message }}{{ end -}}
        {{ $sender := "" }}{{ if and \##(BuiltInTemplates.isPage(".Labels")) (not $details) }}{{ $sender = \##(BuiltInTemplates.pageSender) }}{{ end -}}
        {{ $labels := "" }}{{ range ((.Labels.Remove $shared).Remove $hidden).SortedPairs -}}
        {{ $isName := and $text (ge (len .Value) 10) (le (len .Value) 100) (match `^[\w.:/-]+$` .Value) -}}
        {{ if not (or (eq (printf "%.2s" .Name) "__") (and $isName (match .Value (printf "%.500s" $text)))) -}}
        {{ $labels = print $labels (and $labels ", ") .Name "=" .Value -}}
        {{ end }}{{ end -}}
        {{ $holder := "" }}{{ if and .AcknowledgedBy (not $keeper) -}}
        {{ $holder = print "Acknowledged by " .AcknowledgedBy }}{{ end -}}
        {{ with .SilencedBy }}{{ $holder = print "Silenced by " . }}{{ end -}}
        {{ $before := print $gap (serviceEscape "- ") -}}
        {{ range list $text $sender $labels (and .Unconfirmed "\##(BuiltInTemplates.unconfirmed)") $holder }}{{ if . -}}
        {{ $before }}{{ template "__brief_text" . }}{{ $before = " · " }}{{ $gap = "\n" -}}
        {{ end }}{{ end -}}
        {{ end }}

        {{ end }}{{ end -}}
        {{ $common := "" }}{{ range (.CommonLabels.Remove $hidden).SortedPairs -}}
        {{ if and (ne .Name "alertname") (ne (printf "%.2s" .Name) "__") -}}
        {{ $common = print $common (and $common ", ") .Name "=" .Value -}}
        {{ end }}{{ end -}}
        {{ with and (not \##(BuiltInTemplates.isPage(".CommonLabels"))) $common -}}
        Labels: {{ template "__brief_text" . }}

        {{ end -}}
        {{ with .CommonAnnotations.runbook_url }}Runbook: {{ template "__brief_text" . }}

        {{ end -}}
        {{ end -}}
        {{ end }}

        {{ define "__brief_link_text" -}}
        {{ $isFree := false }}{{ range .Alerts.Firing }}{{ if not .AcknowledgedBy }}{{ $isFree = true }}{{ end }}{{ end -}}
        {{ if \##(BuiltInTemplates.isChange) }}Show the calendar
        {{- else if not .AckURL }}Show the alerts{{ else if $isFree }}Acknowledge{{ else }}Show or extend{{ end -}}
        {{ end }}
        {{ define "__brief_link" -}}
        {{ with .AckURL }}{{ . }}{{ else }}{{ template "__alertmanagerURL" . }}{{ end -}}
        {{ end }}

        {{ define "__alerts_brief" -}}
        {{ template "__brief_alerts" . }}{{ template "__brief_link_text" . }}: {{ template "__brief_link" . }}
        {{- end }}
        {{ define "__alerts_brief_markdown" -}}
        {{ template "__brief_alerts" . -}}
        [{{ template "__brief_link_text" . }}]({{ template "__brief_link" . }})
        {{- end }}

        """##
}
