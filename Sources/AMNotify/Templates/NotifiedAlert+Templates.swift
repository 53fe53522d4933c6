internal import AMModel

extension NotifiedAlert {
    /// The decoded alert as templates get it. Many templates print only `description`, so a manual page has its
    /// text there too, as the last line. The built-in templates remove that line again.
    var forTemplates: NotifiedAlert {
        var alert = decoded
        guard alert.labels.isManualPage, let text = alert.annotations["summary"],
            let sender = alert.annotations["description"]
        else { return alert }
        alert.annotations = LabelSet(alert.annotations.labels + [Label("description", sender + "\n" + text)])
        return alert
    }
}

extension [NotifiedAlert] {
    /// The annotations that all alerts have, as templates get them. Ordinary alerts stay encoded.
    var commonAnnotationsForTemplates: LabelSet {
        CommonLabels.annotations(of: first?.labels.isManualPage == true ? map(\.forTemplates) : self)
    }
}
