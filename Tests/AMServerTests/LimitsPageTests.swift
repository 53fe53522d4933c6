import AMConfig
import AMCore
import AMGossip
import AMNet
import AMStore
import AMSystem
import AMTemplate
import AMText
import Testing

@testable import AMServer

/// docs/limits.md agrees with the code.
@Suite struct LimitsPageTests {
    private static let lines = text("docs/limits.md").split(separator: "\n")

    /// A file of the project.
    private static func text(_ path: String) -> String {
        let root = "\(#filePath)".split(separator: "/", omittingEmptySubsequences: false).dropLast(3)
        let bytes = try? FileAccess.system(limit: ConfigLimits.documentBytes).read(
            root.joined(separator: "/") + "/" + path)
        return String(decoding: bytes ?? [], as: UTF8.self)
    }

    /// A number in the style of the page: 10,000.
    private static func count(_ number: Int) -> String {
        let digits = Array(String(number))
        return digits.indices.reduce(into: "") { text, place in
            if place > 0, (digits.count - place).isMultiple(of: 3) { text += "," }
            text.append(digits[place])
        }
    }

    private static func mebibytes(_ bytes: Int) -> String {
        bytes % (1 << 30) == 0 ? "\(bytes >> 30) GiB" : "\(bytes >> 20) MiB"
    }

    private static func seconds(_ milliseconds: Int) -> String { "\(milliseconds / 1_000) s" }

    /// The beginning of a row, and the numbers that it must contain.
    private static var rows: [(String, [String])] {
        let (server, client, gossip) = (HTTPServerLimits(), ClientLimits(), GossipTransportLimits())
        let (engine, journal, templates) = (Limits(), JournalOptions(), RenderLimits.standard)
        return [
            ("body of a request", [mebibytes(server.bodyBytes)]),
            ("bodies of all requests", [mebibytes(server.allBodiesBytes)]),
            ("header section", [mebibytes(server.headBytes), count(server.headFields)]),
            ("connections of clients", [count(server.connections)]),
            ("time for a header section", [seconds(server.headMilliseconds)]),
            ("requests of one connection", [count(server.pipelined)]),
            ("HTTP/2: open requests", [count(server.streams)]),
            ("inputs that wait", [count(engine.waitingInputs)]),
            ("lines that wait for a reader", [mebibytes(LogWriter.queueBytes)]),
            ("a file |", [mebibytes(ConfigLimits.documentBytes)]),
            ("one scalar", [mebibytes(ConfigLimits.scalarBytes)]),
            ("nesting |", [count(ConfigLimits.depth)]),
            ("scalars, sequences", [count(ConfigLimits.nodes)]),
            ("values that come out of aliases", [count(ConfigLimits.aliasedValues)]),
            ("output, and each text", [mebibytes(templates.output)]),
            ("steps of the evaluation", [count(templates.steps)]),
            ("calls within each other", [count(templates.depth)]),
            ("requests under way to one host", [count(client.perHost)]),
            ("requests under way at all", [count(client.total)]),
            ("requests that wait", [count(client.waiting)]),
            ("reading a secret", [seconds(client.fileMilliseconds), count(BlockingCalls<Int>.mostThreads)]),
            (
                "downloads at a time",
                [count(Downloads.places), "\(Downloads.patience.nanoseconds / 1_000_000_000) s"]
            ),
            ("connecting, TLS included", ["\(client.connectSeconds) s"]),
            ("header of an answer", ["\(client.headerBytes >> 10) KiB"]),
            ("an attempt", ["\(engine.shortestFlush.nanoseconds / 1_000_000_000) s"]),
            ("pause between attempts", ["0.5 s", "\(engine.longestRetry.nanoseconds / 1_000_000_000) s"]),
            ("`--cluster.label`", [count(GossipLimits.label)]),
            ("`--cluster.peer-name`", [count(GossipLimits.name)]),
            ("members that are known", [count(GossipLimits.knownNodes)]),
            ("a stream |", [mebibytes(GossipLimits.stream), mebibytes(GossipLimits.userState)]),
            ("packets that wait", [count(gossip.waitingPackets), mebibytes(gossip.waitingPacketBytes)]),
            ("streams of others", [count(gossip.accepted)]),
            ("members that share alerts", [count(engine.sharing.peers)]),
            ("changes that wait for the disk", [count(journal.waitingChanges)]),
            ("write-ahead log", [count(journal.longestLog)]),
        ]
    }

    @Test func `each row names the limit in the code`() {
        var failures: [String] = []
        for (beginning, numbers) in Self.rows {
            let found = Self.lines.filter { $0.hasPrefix("| " + beginning) }
            for number in numbers where found.count != 1 || !found[0].contains(number) {
                failures.append("\(beginning): \(number), not \(found)")
            }
        }
        #expect(failures == [])
    }

    /// Limits that are private to a file.
    /// Shape: the file, its code; the beginning of the row, and its text.
    private static let hidden = """
        AMClient/AlertmanagerClient.swift | bodyLimit = 1 << 30 | an answer of the server | 1 GiB
        AMNet/Client/HeaderBlock.swift | limit = 1_000 | header of an answer | 1,000 fields
        AMNet/Client/OAuth2/TokenCache.swift | maximumBytes = 1 << 20 | fetching a token | 1 MiB
        AMNet/Client/OAuth2/TokenCache.swift | defaultTimeout = 30_000 | fetching a token | 30 s
        AMNet/Client/RedirectRule.swift | limit = 10 | redirects | 10
        AMNet/Client/SecretFiles.swift | largest = 4 << 20 | a file with a secret | 4 MiB
        AMNotify/Delivery/DeliveryAttempt.swift | = GoDuration.seconds(3_600) | `Retry-After` | 1 h
        AMNotify/Integrations/Discord/Discord.swift | toRunes: 2000 | Discord | content 2,000
        AMNotify/Integrations/Discord/Discord.swift | toRunes: 256 | Discord | title 256
        AMNotify/Integrations/Discord/Discord.swift | toRunes: 4096 | Discord | message 4,096
        AMNotify/Integrations/Incidentio/Incidentio.swift | largestBody = 512 << 10 | incident.io | 512 KiB
        AMNotify/Integrations/Jira/JiraTemplates.swift | = 32_767 | Jira | description 32,767
        AMNotify/Integrations/Jira/JiraTemplates.swift | longestLabel = 255 | Jira | label 255
        AMNotify/Integrations/Jira/JiraTemplates.swift | longestSummary = 255 | Jira | summary 255
        AMNotify/Integrations/MSTeams/MSTeams.swift | longestSummary = 1_000 | Microsoft Teams | summary 1,000
        AMNotify/Integrations/Mattermost/Mattermost.swift | toRunes: 16383 | Mattermost | text 16,383
        AMNotify/Integrations/OpsGenie/OpsGenie.swift | mostActions = 10 | OpsGenie | 10 actions
        AMNotify/Integrations/OpsGenie/OpsGenie.swift | mostTags = 20 | OpsGenie | 20 tags
        AMNotify/Integrations/OpsGenie/OpsGenie.swift | static let message = 130 | OpsGenie | message 130
        AMNotify/Integrations/PagerDuty/PagerDuty+Events.swift | = 512_000 | PagerDuty | event 512,000 bytes
        AMNotify/Integrations/PagerDuty/PagerDuty+Events.swift | = 1024 | PagerDuty | summary 1,024
        AMNotify/Integrations/Pushover/Pushover.swift | longestMessage = 1024 | Pushover | message 1,024
        AMNotify/Integrations/Pushover/Pushover.swift | longestTitle = 250 | Pushover | title 250
        AMNotify/Integrations/Pushover/Pushover.swift | longestURL = 512 | Pushover | URL 512
        AMNotify/Integrations/Pushover/Pushover.swift | longestURLTitle = 100 | Pushover | the URL 100
        AMNotify/Integrations/Rocketchat/Rocketchat.swift | toRunes: 1024 | Rocket.Chat | title 1,024
        AMNotify/Integrations/SNS/SNS.swift | longestMessage = 256 * 1024 | SNS | 256 KiB
        AMNotify/Integrations/SNS/SNS.swift | longestText = 1600 | SNS | SMS 1,600 bytes
        AMNotify/Integrations/SNS/SNSSubject.swift | longest = 99 | SNS | subject 99
        AMNotify/Integrations/Slack/SlackLayout.swift | longestTitle = 1024 | Slack | title 1,024
        AMNotify/Integrations/TeamsCard.swift | largest = 28_000 | Microsoft Teams | card 28,000 bytes
        AMNotify/Integrations/Telegram/TelegramText.swift | 4_096 | Telegram | message 4,096
        AMNotify/Integrations/VictorOps/VictorOps.swift | = 20_480 | VictorOps | state message 20,480
        AMNotify/Integrations/Webex/Webex.swift | 7439 | Webex | message 7,439 bytes
        AMServer/Cluster/ClusterConnection.swift | mostWaitingBytes = 64 << 20 | states of peers | 64 MiB
        AMServer/HTTP/RequestQueue.swift | capacity: Int = 1_024 | requests below | 1,024
        AMCore/Views/AlertRevisions.swift | keptRemovals: Int = 32_768 | removed alerts | 32,768
        AMServer/Process/LogWriter.swift | longestFlush = GoDuration.seconds(10) | wait for the reader | 10 s
        AMServer/Process/LogWriter.swift | patience = GoDuration.seconds(2) | wait for the reader | 2 s
        AMServer/Engine/EngineLoop.swift | longestGoodbye = GoDuration.seconds(12) | goodbye | 12 s
        AMServer/Server.swift | drainMilliseconds = 5_000 | requests at an orderly stop | 5 s
        AMText/Flags/FlagTokens.swift | maximumFiles = 1000 | files that `@FILE` | 1,000
        AMText/JSON/JSONReader.swift | maximumDepth: Int = 1000 | JSON values | 1,000 levels
        AMText/Regexp/Regexp.swift | 64 << 20 | a regular expression | 64 MiB
        AMText/Regexp/RegexpNode.swift | (128 << 20) / 40 | a regular expression | 3,355,443
        AMTemplate/HTMLEscapePass.swift | maximumWork = 1_000_000 | templates of HTML | 1,000,000
        AMTemplate/RenderContext.swift | maximumNesting = 100 | texts that are rendered | 100
        AMTemplate/RenderContext.swift | maximumValueDepth = 500 | nesting of values | 500
        AMTemplate/TemplateParser.swift | maximumDepth = 500 | nesting of structures | 500
        AMText/URL/URLQuery.swift | maximumParameters = 10_000 | parameters of a query | 10,000
        amtool/ConfigDiff/SampleAlerts.swift | maxCount = 5_000 | label sets | 5,000
        amtool/ConfigTest/SuiteClock.swift | longestTest = GoDuration.hours(400 * 24) | a test of | 400 days
        amtool/ConfigTest/SuiteClock.swift | mostMoments = 10_000 | a test of | 10,000
        amtool/ToolEnvironment+System.swift | wholeFileLimit = 1 << 30 | a file, or standard input | 1 GiB
        """

    @Test func `private limits are those of the page`() {
        var failures: [String] = []
        for line in Self.hidden.split(separator: "\n") {
            let parts = line.split(separator: " | ").map(String.init)
            let isInForce = Self.text("Sources/" + parts[0]).contains(parts[1])
            let row = Self.lines.first { $0.hasPrefix("| " + parts[2]) } ?? ""
            if !isInForce || !row.contains(parts[3]) { failures.append("\(line); the page: \(row)") }
        }
        #expect(failures == [])
    }

    @Test func `the table of descriptors matches the program`() {
        let least = [false, true].map(DescriptorBudget.least)
        let refusal = "Below \(least[0]), and \(least[1]) in a cluster, the start is refused."
        // The sentence may be wrapped.
        var failures = Self.lines.joined(separator: " ").contains(refusal) ? [] : [refusal]
        for descriptors in [64, 1_024, 4_096, 65_536] {
            for hasPeers in [false, true] {
                let budget = DescriptorBudget(descriptors: descriptors, hasPeers: hasPeers)
                let shares = [
                    Self.count(descriptors) + (hasPeers ? ", in a cluster" : ""), Self.count(budget.clients),
                    Self.count(budget.requests), "\(budget.clientLimits.perHost)", "\(budget.mails)",
                    Self.count(budget.peers), "\(budget.files)",
                ]
                let row = "| " + shares.joined(separator: " | ") + " |"
                if !Self.lines.contains(row[...]) { failures.append(row) }
            }
        }
        #expect(failures == [])
    }
}
