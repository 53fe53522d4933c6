// Optimised builds drop the messages of Swift's own preconditions. These functions shadow them in each module
// that has a symlink to this file, and write the message and its line to standard error before trapping.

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
