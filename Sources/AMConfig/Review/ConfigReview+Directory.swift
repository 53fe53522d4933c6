internal import AMModel
internal import AMText

// Checks of how the main file and the files of `--config.dir` fit together.
extension ConfigReview {
    /// Finds placeholders (receivers of the main file that have only a name) that a route uses, but that no
    /// file of `--config.dir` replaces.
    mutating func reviewPlaceholders() {
        guard !written.sources.additions.directory.isEmpty else { return }
        for (index, receiver) in silentReceivers where isPlaceholder(index) {
            add(
                .warning, "placeholder-empty", at: ConfigPath().key("receivers").index(index),
                "receiver \(Quote.quote(receiver.name)) notifies nobody: no file of --config.dir fills it",
                suggestion: "Define it in the folder, or call it \"null\" if its alerts are to be dropped.")
        }
    }

    /// Whether a receiver of the main file has only a name. Receivers of `AlertmanagerConfig` objects do not
    /// count, because their owner may have left them empty on purpose.
    func isPlaceholder(_ index: Int) -> Bool {
        guard !written.sources.additions.directory.isEmpty, !written.document.added.receivers.contains(index),
            !ObjectReferences.isOfObject(settings.receivers[index].name),
            let node = written.locations.node(at: ConfigPath().key("receivers").index(index))
        else { return false }
        return written.locations.document.nodes[Int(node)].children.count == 2
    }

    /// Finds routes of `--config.dir` that intercept alerts meant for Kubernetes `AlertmanagerConfig`
    /// objects. prometheus-operator puts the objects' routes first, with `continue`, so that they see all
    /// alerts of their namespace. But routes of `--config.dir` are inserted before them.
    mutating func reviewRoutesBeforeObjects() {
        guard !written.sources.added.isEmpty else { return }
        let routes = settings.route.children.enumerated().map { index, route in
            (route: route, path: ConfigPath().key("route").key("routes").index(index))
        }
        let added = routes.prefix {
            written.locations.location(of: $0.path)?.file != written.sources.main.path
        }
        let objects = routes.dropFirst(added.count).map(\.route)
            .filter { $0.continues && ObjectReferences.isOfObject($0.receiver) }
            .map { (receiver: $0.receiver, clauses: $0.matchers.map(Clause.init)) }
        guard !objects.isEmpty else { return }
        for (route, path) in added where !route.continues {
            let conditions = LabelConditions(route.matchers.map(Clause.init))
            guard let loser = objects.first(where: { !conditions.excludes($0.clauses) }),
                loser.receiver != route.receiver
            else { continue }
            add(
                .warning, "route-takes-alerts", at: path,
                "this route comes before those of AlertmanagerConfig objects, and takes alerts from "
                    + Quote.quote(loser.receiver),
                suggestion: "Set `continue: true`, or move it to the main file.")
        }
    }
}
