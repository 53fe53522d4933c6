import AMCore
import AMText

/// Debian's build of Alertmanager has different default paths and one more flag. This program behaves the
/// same way when it is run under Debian's program name, so that existing systemd units and arguments keep
/// working.
enum DebianFlags {
    static let program = "prometheus-alertmanager"
    static let uiPathWarning = LogLine(.warn, "--web.ui-path has no effect: the web interface is built in")

    static func adapt(_ flags: [Flag<ServerOptions>]) -> [Flag<ServerOptions>] {
        let adapted = flags.map { flag -> Flag<ServerOptions> in
            switch flag.name {
            case "config.file":
                .string(flag.name, \.configFile, default: "/etc/prometheus/alertmanager.yml", help: flag.help)
            case "storage.path":
                .string(
                    flag.name, \.storagePath, default: "/var/lib/prometheus/alertmanager/", help: flag.help)
            default: flag
            }
        }
        let uiPath = Flag<ServerOptions>.value("web.ui-path", \.namesUIPath, help: "") { _ in true }
        return adapted + [uiPath.hidden()]
    }
}
