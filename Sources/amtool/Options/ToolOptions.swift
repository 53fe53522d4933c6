import AMConfig
import AMNotify
import AMText

/// The values of all flags and arguments, for all commands.
struct ToolOptions {
    enum Output: String { case simple, extended, json }

    // For all commands.
    var isVerbose = false
    var url = ""
    var output = Output.simple
    var color = TerminalStyle.Choice.auto
    var dateFormat = ""
    var timeout = GoDuration.zero
    var httpConfigFile = ""
    var tokenFile = ""
    var checksVersion = true
    var features = ""
    /// The long names of the flags that are on the command line.
    var givenFlags: Set<String> = []

    /// Matchers, labels, ids or files, depending on the command.
    var arguments: [String] = []
    /// For commands with one or two separate arguments.
    var argument = ""
    var secondArgument = ""

    // For alerts.
    var showsActive = false
    var showsSilenced = false
    var showsInhibited = false
    var showsUnprocessed = false
    var isOnlyUnconfirmed = false
    var receiver = ""
    var generatorURL = ""

    // For alerts and silences.
    var annotations: [String] = []
    var start = ""
    var end = ""

    // For silences.
    var showsExpired = false
    var isQuiet = false
    var createdBy = ""
    var id = ""
    var within = GoDuration.zero
    var author = ""
    var comment = ""
    var duration = ""
    var untilResolved = ""
    var repetition = ""
    var requiresComment = true
    var createsAll = false
    var workers = 32

    // For overrides and calendars.
    var member = ""
    var month = ""
    var otherReceiver = ""
    var otherStart = ""
    var otherEnd = ""
    var showsOverrides = false
    var showsOwnShifts = false

    // For manual pages.
    var summary = ""
    var link = ""
    var requestID = ""
    var pageToShow = ""
    var pageToResolve = ""
    var requiresRecipient = false
    var isDryRun = false

    var history = HistoryFlags()

    /// For `ping`.
    var findsServer = false

    /// For all commands that read a configuration file.
    var additions = ConfigAdditions()

    // For routes.
    var configFile = ""
    var expectedReceivers = ""
    var showsTree = false

    // For tests and comparisons of configurations.
    var junitFile = ""
    var testFilter = ""
    var alertsFile = ""
    var asksServer = true
    /// The `--config.dir` of the old configuration, or nil if both use the directory in `additions`.
    var oldConfigDirectory: String?
    var replaySpan: String?
    var replayFile = ""
    var failsOnUnnotified = false
    var check = CheckConfigOptions()

    // For templates.
    var templateGlobs: [String] = []
    var templateText = ""
    var templateType = ""
    var templateDataFile = ""
}
