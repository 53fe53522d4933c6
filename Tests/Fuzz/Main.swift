import AMText
import Glibc

/// The main loop of libFuzzer, for programs with their own `main`.
@_silgen_name("LLVMFuzzerRunDriver")
private func runDriver(
    _ count: UnsafeMutablePointer<CInt>,
    _ arguments: UnsafeMutablePointer<UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>>,
    _ one: @convention(c) (UnsafePointer<UInt8>?, Int) -> CInt
) -> CInt

/// The leak detector ignores what a thread allocates between these two calls.
@_silgen_name("__lsan_disable") private func beginIgnoringLeaks()
@_silgen_name("__lsan_enable") private func endIgnoringLeaks()

/// libFuzzer calls the function with this name for each input.
@_cdecl("LLVMFuzzerTestOneInput")
func fuzzOne(_ start: UnsafePointer<UInt8>?, _ count: Int) -> CInt {
    Program.target?.body(Array(UnsafeBufferPointer(start: start, count: count)))
    return 0
}

/// `amfuzz TARGET [options of libFuzzer]`: tests a decoder with generated input. Without a target it prints
/// the list of targets.
enum Program {
    /// The target of this run. It is global because the callback of libFuzzer has no context.
    static let target: FuzzTarget? = {
        let arguments = ProgramArguments.all
        return arguments.count > 1 ? FuzzTarget.all.first { $0.name == arguments[1] } : nil
    }()

    static func run() -> Int32 {
        // The list of targets needs the server. Its configuration leaves objects in the catalogue of
        // integrations for ever, behind tagged pointers, which the leak detector does not recognise.
        beginIgnoringLeaks()
        _ = FuzzServer.shared
        endIgnoringLeaks()
        guard target != nil else {
            let list = FuzzTarget.all.map { "\($0.name): \($0.summary)\n" }.joined()
            let bytes = Array(list.utf8)
            bytes.withUnsafeBytes { _ = write(1, $0.baseAddress, $0.count) }
            return ProgramArguments.all.count > 1 ? 2 : 0
        }
        // libFuzzer gets the arguments without the target.
        var kept: [UnsafeMutablePointer<CChar>?] = ProgramArguments.all.enumerated()
            .filter { $0.offset != 1 }.map { strdup($0.element) }
        var count = CInt(kept.count)
        kept.append(nil)
        return kept.withUnsafeMutableBufferPointer { all in
            guard var arguments = all.baseAddress else { return 2 }
            return runDriver(&count, &arguments) { fuzzOne($0, $1) }
        }
    }
}

@main struct Main {
    static func main() { exit(Program.run()) }
}
