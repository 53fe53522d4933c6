package import AMText

/// What the operator has chosen for the web interface, and what it shows of the server's flags.
package struct InterfaceOptions: Sendable {
    /// Whether requests that change silences are rejected.
    package var isReadOnly = false
    /// Whether the server is read-only because it is a shadow.
    package var isShadow = false
    /// The header in which a proxy names the user, or empty if there is none.
    package var userHeader = ""
    /// The maximum number of open event streams.
    package var maxStreams = 100
    /// The current contents of `--web.ui-defaults`.
    package var defaults: @Sendable () -> JSONValue = { .object([]) }
    /// The value of each flag, without secrets.
    package var flags: [String: String] = [:]
    /// The limits for silences. 0 means no limit.
    package var maxSilences = 0
    package var maxSilenceBytes = 0
    package var peerTimeout = GoDuration.zero
    package var retention = GoDuration.zero
    package var storagePath = ""

    package init() {}
}
