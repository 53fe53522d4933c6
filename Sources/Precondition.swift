// Optimised code drops the sentences of Swift's own preconditions. These functions take their place in each module
// that has a link to this file, and write the sentence and its line to standard error before the program stops.

#if !DEBUG
    @usableFromInline @_transparent
    func precondition(
        _ condition: Bool, _ sentence: @autoclosure () -> String, file: StaticString = #fileID,
        line: UInt = #line
    ) {
        if _slowPath(!condition) { fatalError(sentence(), file: file, line: line) }
    }

    @usableFromInline @_transparent
    func preconditionFailure(_ sentence: String, file: StaticString = #fileID, line: UInt = #line) -> Never {
        fatalError(sentence, file: file, line: line)
    }
#endif
