/// An API or keyword that code must not use.
struct ForbiddenAPI: Sendable {
    var name: String
    /// What to use instead.
    var instead: String
    /// Files and directories that may use it.
    var except: [String] = []
    /// Whether all files other than those of `SourceFile.isProduct` may use it.
    var isAllowedInTests: Bool = false
    /// Whether an occurrence of the word is the forbidden one.
    var isMeant: @Sendable (Word) -> Bool

    static let all: [ForbiddenAPI] = [
        ForbiddenAPI(name: "Foundation", instead: "types of the project, or Glibc where it is allowed") { _ in
            true
        },
        ForbiddenAPI(name: "FoundationEssentials", instead: "types of the project") { _ in true },
        ForbiddenAPI(name: "Date", instead: "a `Now` parameter") { $0.isFollowed(by: "()") },
        ForbiddenAPI(name: "random", instead: "a generator as a parameter: `random(in:using:)`") {
            $0.before == 0x2E && $0.isFollowed(by: "(") && !$0.rest.contains("using:")
        },
        ForbiddenAPI(name: "randomElement", instead: "`randomElement(using:)`") {
            !$0.rest.contains("using:")
        },
        ForbiddenAPI(name: "shuffled", instead: "`shuffled(using:)`") { $0.isFollowed(by: "()") },
        ForbiddenAPI(name: "shuffle", instead: "`shuffle(using:)`") {
            $0.before == 0x2E && $0.isFollowed(by: "()")
        },
        ForbiddenAPI(
            name: "SystemRandomNumberGenerator", instead: "`SeededRandom`",
            except: ["Sources/AMServer/"], isAllowedInTests: true
        ) { _ in true },
        ForbiddenAPI(
            name: "Task", instead: "`Tasks`, which works without /proc",
            except: ["Sources/AMSystem/Tasks.swift"], isAllowedInTests: true
        ) { use in
            use.isFollowed(by: "{") || use.isFollowed(by: "(")
                || [".detached", ".sleep"].contains { use.rest.hasPrefix($0) }
        },
        ForbiddenAPI(
            name: "Tasks",
            instead: "an effect that the engine returns; only the senders of requests start tasks",
            except: [
                "Sources/AMHTTPClient/OAuth2/TokenCache.swift", "Sources/AMServer/Buttons/",
                "Sources/AMServer/Delivery/NotificationSender.swift",
                "Sources/AMServer/Delivery/StatusInquiries.swift",
                "Sources/AMServer/Events/WebhookEventOutput.swift", "Sources/amtool/Main.swift",
            ], isAllowedInTests: true
        ) { $0.rest.hasPrefix(".start") || $0.rest.hasPrefix(".wait") },
        ForbiddenAPI(
            name: "CommandLine", instead: "`ProgramArguments`, which works without /proc",
            except: ["Tests/AMServerTests/ProgramTests.swift"]
        ) { _ in true },
        ForbiddenAPI(
            name: "DispatchQueue", instead: "a thread of the project",
            except: ["Sources/AMNet/ThreadShutdown.swift", "Tests/Support/Watchdog.swift"]
        ) { _ in true },
        ForbiddenAPI(
            name: "shutdownGracefully", instead: "`stop`", except: ["Sources/AMNet/ThreadShutdown.swift"]
        ) { _ in true },
        ForbiddenAPI(name: "syncShutdownGracefully", instead: "`stop`", isAllowedInTests: true) { _ in true },
        ForbiddenAPI(
            name: "readdir", instead: "`SystemFile.names`, which does not read past an entry's name",
            except: ["Sources/AMSystem/FileAccess+System.swift"], isAllowedInTests: true
        ) { _ in true },
        ForbiddenAPI(name: "NSLock", instead: "`Mutex` or `ConditionLock`") { _ in true },
        ForbiddenAPI(name: "print", instead: "a log line, or bytes written to descriptor 1") {
            $0.before != 0x2E && $0.isFollowed(by: "(")
        },
        ForbiddenAPI(name: "debugPrint", instead: "a log line") { $0.isFollowed(by: "(") },
        ForbiddenAPI(name: "try", instead: "`try`, and an error that the caller handles") {
            $0.rest.hasPrefix("!")
        },
        ForbiddenAPI(name: "as", instead: "`as?`, and code for the other case") { $0.rest.hasPrefix("!") },
        ForbiddenAPI(
            name: "fatalError", instead: "`precondition` with a text", except: ["Sources/Precondition.swift"]
        ) { $0.isFollowed(by: "(") },
        ForbiddenAPI(
            name: "unchecked", instead: "a value type, or a `Mutex`",
            except: [
                "Sources/AMServer/HTTP/RequestHandler.swift",
                "Sources/AMServer/HTTP/WebAccessControl.swift",
                "Sources/AMSystem/ConditionLock.swift",
                "Sources/AMSystem/ThreadWork.swift",
            ]
        ) { $0.before == 0x40 },
        ForbiddenAPI(
            name: "nonisolated", instead: "isolated state or a `Mutex`",
            except: [
                "Sources/AMBytes/Certificates/CertificateAuthorities.swift",
                "Sources/AMText/Regexp/Regexp.swift",
            ]
        ) { $0.rest.hasPrefix("(unsafe)") },
        ForbiddenAPI(
            name: "_read",
            instead:
                "`unsafeAddress` or `get`, because Swift 6.3 may read freed memory (swiftlang/swift#89836)",
            except: ["Sources/AMSupport/Indirect.swift"], isAllowedInTests: true
        ) { _ in true },
        ForbiddenAPI(
            name: "sleep", instead: "a clock that the test controls",
            except: [
                "Sources/", "Tests/AMServerTests/TasksTests.swift", "Tests/Support/ProcessActivity.swift",
            ]
        ) {
            $0.isFollowed(by: "(")
        },
    ]
}
