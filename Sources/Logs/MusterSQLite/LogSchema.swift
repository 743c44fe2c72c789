// The tables of a log in a SQLite file. `sqlite3` can query them without Muster:
//
//     sqlite3 muster.db "SELECT value FROM records
//                        WHERE topic = 'journal' AND partition = 0 ORDER BY offset"
//
// exports a journal partition, one value per line. `headers ->> 'ce_type'` is the type of an input.
// `value ->> '$.considered'` reads a member of a value if `json_valid(value)`.
//
// - `records`: one row per record, in the order of reading. `time` is the append time in
//   milliseconds since 1970; `datetime(time / 1000, 'unixepoch')` makes it readable. `key` and
//   `value` are TEXT if they are UTF-8 without NUL, otherwise BLOBs. Their bytes are never changed.
//   NULL means no key, or a tombstone. `headers` is a JSON object on one line, in the order of the
//   headers (a BLOB if one is not UTF-8); NULL means none.
// - `topics`: one row per topic. `retention` is in milliseconds; NULL keeps records forever.
// - `cuts`: one row per partition from which retention or compaction has deleted records. `first`
//   is the first offset that can be read. `next` and `time` are the lower limits for the offset and
//   the time of the next record. `compacted` is the offset up to which compaction has come.
// - `leases`: the members of groups, which share the work (advisory). `expires` is in milliseconds
//   of the clock that runs since `boot`. `boot` is empty if the member cannot read the boot id.
//   The only member of a group lets its row expire.
// - `heartbeat_loan`: at most one row, which says that the heartbeats are in a file of their own;
//   see `HeartbeatRoute`. A log of an earlier version lacks the table.
// - `draft`: only in a file that a restore has made; see `SQLiteDraft`.
//
// The table `records` has row ids and a separate index for the offsets. Without row ids, the
// records would be in the index itself. Each search would then read the complete records on its
// way, and snapshots may have megabytes. A log of an earlier version keeps its table, which has the
// same meaning. A page has 4 KiB, like a block of the file system: the commit of one record
// writes at least two whole pages. A log of an earlier version keeps its larger pages.
//
// The first page of the main file contains the application id and the format from the beginning,
// because both are written before the journal mode becomes WAL. Therefore the file of another
// application is recognized without running SQL on it.

import MusterLog

/// The tables of a log, and the settings that the backend's promises depend on.
enum LogSchema {
    /// "Must" in ASCII. `file` and other programs show it.
    static let applicationID: UInt32 = 0x4D75_7374
    /// "MusH", for the file of the heartbeats.
    static let heartbeatsID: UInt32 = 0x4D75_7348
    /// Increased if older programs cannot use the new format.
    static let format = 1

    /// One query for each table, with every column. A query fails if its table or a column is
    /// missing.
    static let queries = [
        "SELECT name, partitions, cleanup, retention FROM topics",
        "SELECT topic, partition, offset, time, key, headers, value FROM records",
        "SELECT topic, partition, first, next, time, compacted FROM cuts",
        #"SELECT "group", member, boot, expires FROM leases"#,
    ]

    /// Creates the tables. Must run in a transaction, in an empty file, and before the switch to
    /// WAL.
    static func create(in database: Database, application: UInt32) throws(LogError) {
        try database.execute(
            """
            CREATE TABLE topics (
              name TEXT PRIMARY KEY,
              partitions INTEGER NOT NULL,
              cleanup TEXT NOT NULL CHECK (cleanup IN ('delete', 'compact')),
              retention INTEGER
            ) STRICT, WITHOUT ROWID;
            CREATE TABLE records (
              topic TEXT,
              partition INTEGER,
              offset INTEGER,
              time INTEGER NOT NULL,
              key ANY,
              headers ANY,
              value ANY,
              PRIMARY KEY (topic, partition, offset)
            ) STRICT;
            CREATE INDEX keys ON records (topic, partition, key, offset)
              WHERE topic IN ('members', 'snapshots');
            CREATE TABLE cuts (
              topic TEXT,
              partition INTEGER,
              first INTEGER NOT NULL,
              next INTEGER NOT NULL,
              time INTEGER NOT NULL,
              compacted INTEGER NOT NULL,
              PRIMARY KEY (topic, partition)
            ) STRICT, WITHOUT ROWID;
            CREATE TABLE leases (
              "group" TEXT,
              member TEXT,
              boot TEXT NOT NULL,
              expires INTEGER NOT NULL,
              PRIMARY KEY ("group", member)
            ) STRICT, WITHOUT ROWID;
            CREATE TABLE heartbeat_loan (
              token INTEGER NOT NULL,
              boot_id TEXT NOT NULL,
              end_offset INTEGER NOT NULL
            ) STRICT;
            PRAGMA application_id = \(application);
            PRAGMA user_version = \(format);
            """)
    }
}
