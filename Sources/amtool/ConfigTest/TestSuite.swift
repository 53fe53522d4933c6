import AMConfig
import AMCore
import AMText

/// A file with tests of one configuration.
struct TestSuite: Sendable {
    /// Where the configuration under test comes from.
    enum Source: Sendable {
        /// A file, with its path relative to the working directory.
        case file(String, SourceLocation)
        /// In the suite itself, with the line numbers of the suite.
        case inline([UInt8], SourceLocation)
    }

    var source: Source
    /// The value of `--web.external-url`.
    var externalURL: String
    /// The interval at which firing alerts are sent again.
    var resend: GoDuration
    var zone: Zone
    var routes: [RouteTest]
    var tests: [Test]
    /// `config_dir`, relative to the working directory, or nil to use `--config.dir`.
    var configDirectory: String?

    /// A test in simulated time.
    struct Test: Sendable {
        var name: String
        var location: SourceLocation
        var start: Timestamp
        var end: Timestamp
        var alerts: [Alert]
        var silences: [Silence]
        /// Receivers whose notifications are not checked.
        var ignored: [Named]
        var expected: [Expectation]
        var outages: [Outage] = []
        var presses: [Press] = []
        var calls: [Call] = []
        var beats: [Beats] = []
    }

    /// A time in which every attempt to notify a receiver fails.
    struct Outage: Sendable {
        var receiver: Named
        /// `slack` or `slack[1]`, or nil for all integrations of the receiver.
        var integration: Named?
        var window: SuiteClock.Window

        func hits(_ id: IntegrationID, at moment: Timestamp) -> Bool {
            receiver.text == id.receiver && window.isActive(at: moment)
                && integration.map { [id.kind, "\(id.kind)[\(id.index)]"].contains($0.text) } ?? true
        }
    }

    /// A test of routing only.
    struct RouteTest: Sendable {
        var name: String
        var location: SourceLocation
        var labels: LabelSet
        /// The time at which time intervals are evaluated, or nil to ignore them.
        var at: Timestamp?
        /// In the order of the routes.
        var receivers: [Named]
        /// The group labels for each receiver, or nil if they are not checked.
        var groups: [LabelSet]?
    }

    struct Named: Sendable, Hashable {
        var text: String
        var location: SourceLocation
    }

    /// An alert, and when a client posts it.
    struct Alert: Sendable {
        var location: SourceLocation
        var labels: LabelSet
        var annotations: LabelSet
        var generatorURL: String
        /// When the alert fires. It is posted and repeated the way Prometheus does.
        var fires: [SuiteClock.Window]
        /// Single posts, instead of `fires`.
        var posts: [Post]
    }

    /// One POST request by a client other than Prometheus.
    struct Post: Sendable {
        var at: Timestamp
        var startsAt: Timestamp?
        var endsAt: Timestamp?
    }

    /// A silence, an acknowledgement or an override that is created at its start.
    struct Silence: Sendable {
        var location: SourceLocation
        var matchers: [SilenceDraft.DraftMatcher]
        var window: SuiteClock.Window
        var comment: String
        var createdBy: String
        var annotations = LabelSet()
    }

    /// An expected notification.
    struct Expectation: Sendable {
        var location: SourceLocation
        var window: SuiteClock.Window
        var receiver: Named
        /// `slack` or `slack[1]`, or nil for all integrations of the receiver.
        var integration: Named?
        var group: LabelSet?
        /// Nil if the alerts are not checked.
        var firing: Alerts?
        var resolved: Alerts?
        var reason: NotifyReason?
        var texts: [TextCondition]
    }

    /// The expected alerts in a notification.
    enum Alerts: Sendable {
        case count(Int)
        /// Labels that the alerts must have, one set for each alert.
        case each([LabelSet])
    }

    /// A condition on a field of the message.
    struct TextCondition: Sendable {
        enum Check: String, Sendable, CaseIterable { case equals, contains, lacks, matches }

        var location: SourceLocation
        /// The path of the field in the message, or nil for any field that users read.
        var path: String?
        var check: Check
        var value: String
        /// For `matches`.
        var regexp: Regexp?
    }
}
