import AMConfig
import AMCore
import AMNotify
import AMTemplate
import AMText

struct SuiteRun: Sendable {
    struct Resources: Sendable {
        var files: FileAccess
        var environment: DecodingEnvironment
        /// A monotonic clock, in nanoseconds.
        var steady: @Sendable () -> UInt64
        /// Selects tests by name. If nil, all tests run.
        var filter: Regexp?
        var additions = ConfigAdditions()
        var directories: DirectoryMap = DirectoryMap()
        /// Gets a message for standard error that does not affect the exit code.
        var warn: @Sendable (String) -> Void
    }

    let path: String
    let resources: Resources

    /// Why a suite cannot run.
    private struct SuiteErrors: Error {
        var texts: [String]
    }

    /// Runs the selected tests.
    func report(_ bytes: [UInt8]) async -> SuiteReport {
        var report = SuiteReport(path: path)
        do throws(SuiteErrors) {
            let suite = try suite(bytes)
            let configuration = try configuration(suite).mappingTemplates(resources.directories)
            let problems = SuiteBinding(suite, configuration.settings).problems
            guard problems.isEmpty else { throw SuiteErrors(texts: problems.map(text)) }
            let setup = try setup(suite, configuration)
            let routeChecker = RouteChecker(suite: path, settings: configuration.settings)
            for test in suite.routes where isWanted(test.name) {
                report.cases.append(timed { routeChecker.report(test) })
            }
            for test in suite.tests where isWanted(test.name) {
                let begun = resources.steady()
                var simulation = Simulation(test, on: setup)
                let outcome = await simulation.play()
                var one = ExpectationChecker(path, test, outcome, suite.zone).report()
                one.took = resources.steady() &- begun
                report.cases.append(one)
            }
        } catch {
            report.problems = error.texts
        }
        return report
    }

    private func isWanted(_ name: String) -> Bool { resources.filter?.matches(name) ?? true }

    private func timed(_ make: () -> SuiteReport.Case) -> SuiteReport.Case {
        let begun = resources.steady()
        var made = make()
        made.took = resources.steady() &- begun
        return made
    }

    private func text(_ error: SourceError) -> String {
        error.location.map { "\(path):\($0.line):\($0.column): \(error.text)" } ?? "\(path): \(error.text)"
    }

    private func suite(_ bytes: [UInt8]) throws(SuiteErrors) -> TestSuite {
        do throws(SuiteProblems) {
            return try TestSuite.read(bytes, path: path, zones: resources.environment.zones)
        } catch {
            throw SuiteErrors(texts: error.all.map(text))
        }
    }

    private func configuration(_ suite: TestSuite) throws(SuiteErrors) -> Configuration<
        any Integration
    > {
        let loader = ConfigurationLoader<any Integration>(
            catalogue: .known, environment: resources.environment)
        var additions = resources.additions
        additions.directory = suite.configDirectory ?? additions.directory
        switch suite.source {
        case .file(let file, let location):
            do throws(ConfigError) {
                return try loader.load(path: file, adding: additions, files: resources.files)
            } catch {
                throw SuiteErrors(
                    texts: [text(SourceError(location, "the configuration cannot be loaded"))]
                        + error.locatedLines(in: file))
            }
        case .inline(let bytes, _):
            // The inline configuration has the same line numbers as the suite, so errors can point into the
            // suite's file.
            do throws(ConfigError) {
                return try loader.load(
                    try ConfigSources(bytes, path: path, adding: additions, files: resources.files))
            } catch {
                throw SuiteErrors(texts: error.locatedLines(in: path))
            }
        }
    }

    /// Creates the integrations.
    private func setup(
        _ suite: TestSuite, _ configuration: Configuration<any Integration>
    ) throws(SuiteErrors) -> Simulation.Setup {
        let lenient: FileAccess = SimulatedFiles(configuration)
            .reading(resources.directories.reading(resources.files))
        let templates: TemplateSet
        do throws(TextFailure) {
            templates = try TemplateLoading(zones: resources.environment.zones).load(
                configuration.templates, files: resources.files, warn: { resources.warn($1.message(in: $0)) })
        } catch {
            throw SuiteErrors(texts: ["\(path): failed to parse templates: \(error.text)"])
        }
        let loaded: LoadedConfiguration
        do throws(LoadedConfiguration.ReceiverError) {
            loaded = try LoadedConfiguration(
                configuration, IntegrationResources(files: lenient, templates: templates),
                receivers: Set(configuration.receivers.map(\.name)), ackKeys: .simulated, offersLinks: false)
        } catch {
            let receiver = Quote.quote(error.receiver)
            throw SuiteErrors(texts: ["\(path): receiver \(receiver): \(error.text)"])
        }
        return Simulation.Setup(
            configuration: loaded,
            secrets: DryRunSecrets(of: configuration), externalURL: suite.externalURL,
            resend: suite.resend, dialect: resources.environment.dialect,
            localZone: resources.environment.zones.local,
            readFile: { path in
                do throws(FileAccess.Failure) {
                    return .success(try lenient.read(path))
                } catch {
                    return .failure(TextFailure(error.text, isMissing: error.isMissing))
                }
            })
    }
}
