/// The tables of the journal. A change to them, or to the bytes in their rows, raises `version`.
enum Schema {
    /// Marks the file as a journal, in its header: "AMsv".
    static let applicationID: Int64 = 0x414D_7376
    static let version: Int64 = 7

    /// Settings of the file itself; they must come before the first table.
    static let ofNewFile = "PRAGMA page_size = 4096; PRAGMA auto_vacuum = INCREMENTAL;"

    /// Settings of a connection that writes. Builds of SQLite differ in their defaults, so all that matter
    /// are set. Each commit and checkpoint is fsynced; no checkpoint runs inside a commit; a large log
    /// shrinks again; deleted rows are not overwritten; a failing disk gives an error and not a signal.
    static func ofConnection(_ options: JournalOptions) -> String {
        """
        PRAGMA synchronous = FULL; PRAGMA wal_autocheckpoint = 0; PRAGMA mmap_size = 0;
        PRAGMA journal_size_limit = \(options.keptLog * 4096); PRAGMA secure_delete = OFF;
        PRAGMA cache_size = -\(options.cacheKiB); PRAGMA cache_spill = ON; PRAGMA temp_store = MEMORY;
        PRAGMA cell_size_check = ON; PRAGMA trusted_schema = OFF; PRAGMA foreign_keys = OFF;
        PRAGMA max_page_count = \(options.pageLimit > 0 ? options.pageLimit : 1 << 30);
        """
    }

    /// Creates the tables and sets the application ID and the version, all in one transaction.
    static let tables = """
        BEGIN IMMEDIATE;
        CREATE TABLE node(id INTEGER PRIMARY KEY, sequence INTEGER, alive BLOB);
        \(tablesOfAlerts)
        CREATE TABLE grp(number INTEGER PRIMARY KEY, row BLOB);
        CREATE TABLE silence(id INTEGER PRIMARY KEY, name BLOB UNIQUE, row BLOB);
        CREATE TABLE log(id INTEGER PRIMARY KEY, name BLOB UNIQUE, row BLOB);
        CREATE TABLE files(id INTEGER PRIMARY KEY, row BLOB);
        \(tableOfGaps)
        PRAGMA application_id = \(applicationID);
        PRAGMA user_version = \(version);
        COMMIT;
        """

    static let tableOfGaps = "CREATE TABLE gaps(id INTEGER PRIMARY KEY, row BLOB);"

    static let tablesOfAlerts = """
        CREATE TABLE recent(id INTEGER PRIMARY KEY, page BLOB);
        CREATE TABLE record(id INTEGER PRIMARY KEY, entries BLOB);
        """
}

/// The statements of a commit, prepared once.
struct Statements {
    let begin: Statement
    let commit: Statement
    let putNode: Statement
    let putRecent: Statement
    let putRecord: Statement
    let lastRecord: Statement
    let putGroup: Statement
    let dropGroup: Statement
    let putSilence: Statement
    let dropSilence: Statement
    let putLogEntry: Statement
    let dropLogEntry: Statement
    let putFiles: Statement
    let putGaps: Statement
    let freePages: Statement
    let allPages: Statement

    init(_ database: Database) throws(SQLiteFailure) {
        begin = try database.prepare("BEGIN IMMEDIATE")
        commit = try database.prepare("COMMIT")
        putNode = try database.prepare("INSERT OR REPLACE INTO node(id, sequence, alive) VALUES(0, ?1, ?2)")
        putRecent = try database.prepare("INSERT OR REPLACE INTO recent(id, page) VALUES(?1, ?2)")
        putRecord = try database.prepare("INSERT INTO record(id, entries) VALUES(?1, ?2)")
        lastRecord = try database.prepare(
            "SELECT id FROM record WHERE id BETWEEN ?1 AND ?2 ORDER BY id DESC LIMIT 1")
        putGroup = try database.prepare("INSERT OR REPLACE INTO grp(number, row) VALUES(?1, ?2)")
        dropGroup = try database.prepare("DELETE FROM grp WHERE number = ?1")
        putSilence = try database.prepare(
            "INSERT INTO silence(name, row) VALUES(?1, ?2) ON CONFLICT(name) DO UPDATE SET row = excluded.row"
        )
        dropSilence = try database.prepare("DELETE FROM silence WHERE name = ?1")
        putLogEntry = try database.prepare(
            "INSERT INTO log(name, row) VALUES(?1, ?2) ON CONFLICT(name) DO UPDATE SET row = excluded.row")
        dropLogEntry = try database.prepare("DELETE FROM log WHERE name = ?1")
        putFiles = try database.prepare("INSERT OR REPLACE INTO files(id, row) VALUES(0, ?1)")
        putGaps = try database.prepare("INSERT OR REPLACE INTO gaps(id, row) VALUES(0, ?1)")
        freePages = try database.prepare("PRAGMA freelist_count")
        allPages = try database.prepare("PRAGMA page_count")
    }
}
