package enum FlagHelp {
    /// The suffix of the help for flags that Alertmanager rejects. The flag reference is generated from the
    /// help.
    package static let own = " (AMServer only)"
}
