import CSQLite
import Glibc

/// SQLite with the journal's settings and nothing around it.
final class BareDatabase {
    private let path: String
    private var handle: OpaquePointer?

    /// Its table `numbered` is like those of alerts and groups, and `named` like those of silences and the
    /// log.
    init(path: String) throws(BenchError) {
        self.path = path
        let flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX
        let schema = """
            PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;
            PRAGMA cache_size = -4096; PRAGMA temp_store = MEMORY; PRAGMA secure_delete = OFF;
            CREATE TABLE numbered(id INTEGER PRIMARY KEY, row BLOB);
            CREATE TABLE named(id INTEGER PRIMARY KEY, name BLOB UNIQUE, row BLOB);
            """
        guard sqlite3_open_v2(path, &handle, flags, nil) == SQLITE_OK,
            sqlite3_exec(handle, schema, nil, nil, nil) == SQLITE_OK
        else { throw failure }
    }

    deinit {
        sqlite3_close(handle)
        unlink(path)
    }

    private var failure: BenchError { BenchError("\(path): \(String(cString: sqlite3_errmsg(handle)))") }

    /// Runs statements a number of times, in transactions of `batch` times.
    func run(_ texts: [String], times: Int, batch: Int) throws(BenchError) {
        let statements = (["BEGIN IMMEDIATE"] + texts + ["COMMIT"]).map { text in
            var statement: OpaquePointer?
            sqlite3_prepare_v2(handle, text, -1, &statement, nil)
            return statement
        }
        defer { for statement in statements { sqlite3_finalize(statement) } }
        for i in 0..<times {
            let (begins, ends) = (i % batch == 0, i % batch == batch - 1 || i == times - 1)
            for statement in statements.dropFirst(begins ? 0 : 1).dropLast(ends ? 0 : 1) {
                guard sqlite3_step(statement) == SQLITE_DONE else { throw failure }
                sqlite3_reset(statement)
            }
        }
    }
}
