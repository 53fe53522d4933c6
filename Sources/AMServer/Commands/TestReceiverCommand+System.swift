import AMConfig
import AMCore
import AMNotify
import AMSystem
import AMText

extension TestReceiverCommand.Environment {
    /// The real environment. Log lines of integrations go to standard error, as in the server.
    static func system() -> TestReceiverCommand.Environment {
        let zones = ZoneFiles.database()
        let local = zones.local
        let sink = LogSink(form: .logfmt, level: .info) { local.offset(at: $0) }
        let log: @Sendable (LogLine) -> Void = { sink.write($0) }
        return TestReceiverCommand.Environment(
            files: .system, zones: zones, now: { SystemClock.now() },
            context: { externalURL in
                IntegrationContext(
                    NetworkClients(environment: ProcessEnvironment.proxiesAndTrust),
                    TemplateFallbacks(log: log),
                    RejectedRecipients(log: log), externalURL: externalURL, zone: local, log: log)
            }, warn: { log(LogLine(.warn, $0)) })
    }
}
