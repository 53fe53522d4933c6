import CSQLite

final class Statement {
    private let handle: OpaquePointer
    private let database: Database
    /// The error of a value that could not be bound (one that is too large). The statement must not run then,
    /// since the previous value is still bound.
    private var bindError = SQLITE_OK

    init(_ handle: OpaquePointer, of database: Database) {
        self.handle = handle
        self.database = database
    }

    /// Frees the statement, unless closing the connection has already done that.
    deinit { if database.isOpen { sqlite3_finalize(handle) } }

    func bind(_ index: CInt, _ value: Int64) { check(sqlite3_bind_int64(handle, index, value)) }

    func bind(_ index: CInt, _ value: String) {
        // An empty string has a non-null pointer here, so it is never bound as NULL.
        check(am_sqlite_bind_text(handle, index, value, CInt(clamping: value.utf8.count)))
    }

    private func check(_ code: CInt) { if code != SQLITE_OK { bindError = code } }

    /// Binds bytes without copying them. They must stay valid until the statement has run.
    func borrow(_ index: CInt, _ bytes: UnsafeRawBufferPointer) {
        let code = am_sqlite_bind_blob_borrowed(handle, index, bytes.baseAddress, CInt(clamping: bytes.count))
        check(bytes.count > Int(CInt.max) ? SQLITE_TOOBIG : code)
    }

    /// Steps to the next row.
    /// - Returns: False at the end; the statement can run again then.
    func step() throws(SQLiteFailure) -> Bool {
        let code = runBorrowing()
        if code == SQLITE_ROW { return true }
        try finish(code)
        return false
    }

    /// Runs a statement while its borrowed bytes are valid.
    /// - Returns: SQLite's result code, for `finish`.
    func runBorrowing() -> CInt {
        precondition(database.isOpen, "a closed journal is not used")
        guard bindError == SQLITE_OK else { return bindError }
        return sqlite3_step(handle)
    }

    /// Resets the statement so that it can run again.
    /// - Throws: The error for `code`, unless it is `SQLITE_DONE`.
    func finish(_ code: CInt) throws(SQLiteFailure) {
        bindError = SQLITE_OK
        guard code != SQLITE_DONE else {
            sqlite3_reset(handle)
            return
        }
        let failure = database.failure(code)
        sqlite3_reset(handle)
        throw failure
    }

    /// Runs a statement that returns no rows.
    func run() throws(SQLiteFailure) { try finish(runBorrowing()) }

    /// Binds an encoded row to the parameter at `index`, without copying it, and runs the statement.
    func run(borrowing row: RowWriter, at index: CInt) throws(SQLiteFailure) {
        let code = row.read { bytes in
            borrow(index, bytes)
            return runBorrowing()
        }
        try finish(code)
    }

    /// Resets the statement before its end was reached.
    func reset() { sqlite3_reset(handle) }

    func integer(_ column: CInt) -> Int64 { sqlite3_column_int64(handle, column) }

    /// The bytes of a column, not copied: they are valid until the next step.
    func bytes(_ column: CInt) -> UnsafeRawBufferPointer {
        let base = sqlite3_column_blob(handle, column)
        return UnsafeRawBufferPointer(
            start: base, count: base == nil ? 0 : Int(sqlite3_column_bytes(handle, column)))
    }

    func text(_ column: CInt) -> String { String(decoding: bytes(column), as: UTF8.self) }
}
