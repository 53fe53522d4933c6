import AMBytes
import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText

/// Decoders of files and of data from peers.
enum Files {
    private static let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })

    static func config(_ input: [UInt8]) {
        let loader = ConfigurationLoader<any Integration>(catalogue: .known, environment: environment)
        let loaded: Configuration<any Integration>
        do throws(ConfigError) { loaded = try loader.load(input, directory: "/nowhere") } catch {
            let findings = ErrorReview(of: error, in: input).findings
            return must(
                !findings.isEmpty && findings.allSatisfy { $0.location != nil }, "an error has a location")
        }
        _ = loaded.routeWarnings()
        _ = loaded.usedReceivers
        let nothing = FileAccess(
            read: { (path) throws(FileAccess.Failure) in throw FileAccess.Failure("open \(path)") },
            glob: { (_) throws(FileAccess.Failure) in [] })
        let findings = loaded.review(ReviewOptions(year: 2026), files: nothing)
        must(findings.allSatisfy { $0.location != nil }, "a finding has a location")
        let value = Alertmanager(
            options: EngineOptions(dispatchAt: SteadyTime(nanoseconds: 0)), settings: loaded.settings,
            randomSource: SeededRandom(seed: 1),
            now: Now(wall: Timestamp(seconds: 1_795_248_000), steady: SteadyTime(nanoseconds: 0)))
        _ = value.generation
    }

    static func web(_ input: [UInt8]) {
        _ = try? InterfaceDefaults.read(input, zones: ZoneDatabase { _ in nil })
        _ = try? ClusterTLSSettings(input, directory: "/nowhere")
        guard let loaded = try? WebConfiguration(input, directory: "/nowhere") else { return }
        _ = try? loaded.checkUsers()
    }

    static func mesh(_ input: [UInt8]) {
        if let silences = try? ClusterCodec.decodeSilences(input) {
            for record in silences {
                let written = ClusterCodec.encode([record.silence()])
                must((try? ClusterCodec.decodeSilences(written)) != nil, "an encoded silence is decoded")
            }
        }
        if let entries = try? ClusterCodec.decodeLogEntries(input) {
            for entry in entries {
                let written = ClusterCodec.encode([entry])
                must((try? ClusterCodec.decodeLogEntries(written)) != nil, "an encoded log entry is decoded")
            }
        }
        _ = try? ClusterCodec.decodePart(input)
        if let parts = try? ClusterCodec.decodeFullState(input) {
            let again = try? ClusterCodec.decodeFullState(ClusterCodec.encodeFullState(parts))
            must(again?.count == parts.count, "an encoded state keeps its number of parts")
        }
    }

    static func zone(_ input: [UInt8]) {
        guard let zone = try? Zone(name: "Test/Zone", tzif: input) else { return }
        for seconds in [Int64.min / 2, -62_135_596_800, -1, 0, 1_795_248_000, 4_102_444_800, Int64.max / 2] {
            let moment = Timestamp(seconds: seconds)
            _ = zone.civil(at: moment)
            _ = zone.abbreviation(at: moment)
            let period = zone.period(at: moment)
            must(period.contains(moment), "the period of a time contains the time")
        }
    }

    static func bytes(_ input: [UInt8]) {
        let text = String(decoding: input, as: UTF8.self)
        for form in [Base64.standard, .url, .unpaddedURL] {
            if let decoded = try? form.decode(text) {
                must((try? form.decode(form.encode(decoded))) == decoded, "encoded data is decoded")
            }
            must((try? form.decode(form.encode(input))) == input, "encoded data is decoded")
        }
        must(Hex.decode(Hex.encode(input)) == input, "hexadecimal data is decoded")
        _ = Hex.decode(text)
        _ = try? Bcrypt.cost(ofHash: text)
    }
}
