import AMConfig
import AMMessages
import AMText

extension WebURL? {
    /// The host with its port, or an empty string if there is no URL.
    var host: String { self?.url.host.lowercased() ?? "" }
}
