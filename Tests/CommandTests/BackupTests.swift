import Foundation
import MusterBackup
import MusterLog
import MusterModel
import MusterTesting
import Testing

/// `muster backup` and `muster restore`.
@Suite(.timeLimit(.minutes(30)))
struct BackupTests {
    /// The same scene with a new log.
    private func elsewhere(_ scene: Scene, _ name: String = "new.db") -> Scene {
        var other = scene
        other.muster.environment["MUSTER_LOG"] =
            "sqlite:" + scene.folder.appending(path: name).path()
        return other
    }

    /// Runs the body with a stopped manager, and with the path of a backup of its log.
    private func withBackup(_ body: (Scene, String) async throws -> Void) async throws {
        try await Scene.withManager(.file) { _ in
        } then: { scene in
            let file = scene.folder.appending(path: "backup").path()
            try await scene.prepare("backup", file, "--inputs")
            try await body(scene, file)
        }
    }

    @Test func `a manager continues on a restored log, and noted heads still verify`() async throws
    {
        try await withBackup { scene, file in
            let head = try await scene.muster("verify", "-o", "name").lines[0]
            let new = elsewhere(scene)
            try await new.prepare("restore", file, "--reason", "a move")
            try await new.running {
                try await new.publish([Scene.nodeUp(4)] + new.beats)
                try await new.waitUntilDecided()
                try await new.prepare("pause", "--for", "5m")
            }
            #expect(try await new.muster("nodes", "-o", "name").lines == ["n1", "n2", "n3", "n4"])
            let verified = try await new.muster("verify", "--strict", "--expect", head)
            #expect(verified.status == 0, "\(verified.out)")
            let told = try await new.muster("log", "--event", "restored", "-o", "jsonl")
            #expect(told.lines.count == 1 && told.out.contains("a move"), "\(told.out)")
            let again = try await new.muster("restore", file, "-o", "json").json()
            #expect(again["written"] as? Int == 0, "\(again)")
            try new.write(try await new.muster("policy", "-o", "yaml").out, to: "policy.yaml")
            let test = try await new.muster("backtest", "--policy", "policy.yaml", "-o", "json")
            #expect(try test.json()["differences"] as? Int == 0, "\(test.out)")
        }
    }

    @Test func `a backup is continued with new records, but not from another history`() async throws
    {
        try await withBackup { scene, file in
            let first = try Data(contentsOf: URL(filePath: file))
            try await scene.running { try await scene.prepare("pause", "--for", "5m") }
            // An interrupted run has left these bytes.
            try scene.write(first + Data(repeating: 7, count: 100_000), to: "backup")
            try await scene.prepare("verify", "--file", file)
            let more = try await scene.muster("backup", file, "-o", "json").json()
            let (added, all) = (more["added"] as? Int ?? 0, more["records"] as? Int ?? 0)
            #expect(added >= 2 && added < all, "\(more)")
            let head = try await scene.muster("verify", "-o", "name").lines[0]
            let audit = try await scene.muster(
                "verify", "--file", file, "--expect", head, "-o", "json")
            #expect((try audit.json()["inputs"] as? [String: Any])?["decided"] as? Int == 6)
            try scene.write(first, to: "older")
            let old = elsewhere(scene)
            try await old.prepare("restore", scene.folder.appending(path: "older").path())
            let whole = try Data(contentsOf: URL(filePath: file))
            let refused = try await old.muster("backup", file)
            #expect(
                refused.status == 6 && refused.err.contains("cannot be continued"), "\(refused.err)"
            )
            #expect(try Data(contentsOf: URL(filePath: file)) == whole)
        }
    }

    @Test func `a cut, damaged or foreign file gets one sentence and changes nothing`() async throws
    {
        try await withBackup { scene, file in
            let whole = try Data(contentsOf: URL(filePath: file))
            var random = SeededGenerator(seed: 65)
            var files = [(Data("a letter\n".utf8), "not a backup")]
            files += [50, 128, whole.count / 2, whole.count - 1].map {
                (whole.prefix($0), "is missing")
            }
            for _ in 0..<60 {
                var changed = whole
                changed[Int.random(in: 24..<whole.count, using: &random)] ^= 0xFF
                files.append((changed, "is damaged"))
            }
            let (bad, new) = (scene.folder.appending(path: "bad"), elsewhere(scene))
            for (bytes, sentence) in files {
                try bytes.write(to: bad)
                for (place, command) in [(new, "restore"), (scene, "backup")] {
                    let run = await place.muster.runInProcess([command, bad.path()])
                    #expect(run.status != 0 && run.err.contains(sentence), "\(command): \(run.err)")
                }
                #expect(try Data(contentsOf: bad) == bytes)
            }
            let names = try FileManager.default.contentsOfDirectory(atPath: scene.folder.path())
            #expect(!names.contains { $0.hasPrefix("new.db") }, "\(names)")
        }
    }

    @Test func `a run that has ended leaves the file to the next one`() async throws {
        try await withBackup { scene, file in
            try Data(contentsOf: URL(filePath: file)).prefix(50).write(to: URL(filePath: file))
            try await scene.withLog { log in
                for _ in 0..<500 {
                    await #expect(throws: BackupError.cut(file)) {
                        try await Backup.write(log, to: file, withInputs: false, now: .zero) {
                            _, _ in
                        }
                    }
                }
            }
        }
    }

    @Test func `a new file gets the same records as an empty log, whatever was left before`()
        async throws
    {
        try await withBackup { scene, file in
            let (empty, new, lost) = (
                elsewhere(scene, "empty.db"), elsewhere(scene), elsewhere(scene, "lost.db")
            )
            try await empty.withLog { _ in }
            try scene.write("notes", to: "new.db-muster-draft-journal")
            try scene.write("the rest of a deleted log", to: "lost.db-wal")
            var copies: [[Hash]] = []
            for each in [empty, new, lost] {
                let result = try await each.muster("restore", file, "-o", "json").json()
                let records = try await each.records(.journal)
                #expect(result["written"] as? Int == records.count)
                try await each.prepare("verify", "--strict")
                let copied = records.filter {
                    !String(decoding: $0.value ?? [], as: UTF8.self).contains("\"restored\"")
                }
                copies.append(copied.map(\.contentHash))
            }
            #expect(copies[0].count > 5 && Set(copies).count == 1)
            #expect(
                !FileManager.default.fileExists(
                    atPath: scene.folder.path() + "/new.db-muster-draft"))
            let notes = scene.folder.appending(path: "new.db-muster-draft-journal")
            #expect(try Data(contentsOf: notes) == Data("notes".utf8))
        }
    }

    @Test func `an interrupted new file is continued, and no other file is taken for it`()
        async throws
    {
        try await withBackup { scene, file in
            let (new, path) = (elsewhere(scene), scene.folder.path() + "/new.db")
            let draft = URL(filePath: path + "-muster-draft")
            let stopped = Task {
                _ = try await Restore.prepare(BackupLog.open(file), for: path) { _, _ in
                    withUnsafeCurrentTask { $0?.cancel() }
                }
            }
            await #expect(throws: CancellationError.self) { try await stopped.value }
            let kept = try Data(contentsOf: draft)
            #expect(try await new.muster("manager").err.contains("half restored"))
            try await scene.running { try await scene.prepare("pause", "--for", "5m") }
            try await scene.prepare("backup", file + "2")
            let log = try Data(contentsOf: scene.folder.appending(path: "muster.db"))
            for content in [Data(), Data("notes".utf8), log, kept] {
                try content.write(to: draft)
                #expect(try await new.muster("restore", file + "2").err.contains("same backup"))
                #expect(try Data(contentsOf: draft) == content)
            }
            let result = try await new.muster("restore", file, "-o", "json").json()
            let count = try await new.records(.journal).count
            #expect(try #require(result["written"] as? Int) < count / 2)
            try await new.prepare("verify", "--strict")
            try Data("notes".utf8).write(to: draft)
            try await new.prepare("restore", file)
            #expect(try Data(contentsOf: draft) == Data("notes".utf8))
        }
    }

    @Test func `a second name of a log is not taken for its draft`() async throws {
        try await withBackup { scene, file in
            let (new, path) = (elsewhere(scene), scene.folder.path() + "/new.db")
            try await new.withLog { _ in }
            try FileManager.default.linkItem(atPath: path, toPath: path + "-muster-draft")
            try await new.prepare("restore", file)
            #expect(FileManager.default.fileExists(atPath: path + "-muster-draft"))
        }
    }

    @Test func `a log with another journal is refused and stays as it is`() async throws {
        try await withBackup { scene, file in
            let before = try await scene.counts()
            let run = try await scene.muster("restore", file)
            #expect(run.status == 6 && run.err.contains("another journal"), "\(run.err)")
            #expect(try await scene.counts() == before)
        }
    }

    @Test func `nobody uses a half restored log, and the restore continues at any record`()
        async throws
    {
        try await withBackup { scene, file in
            let whole = elsewhere(scene)
            try await whole.prepare("restore", file)
            // In the order of a restore: first all headers.
            let all = try await whole.records(.journal)
            let records =
                all.filter { $0.position.offset == .zero }
                + all.filter { $0.position.offset > .zero }
            for count in 1..<records.count {
                let half = elsewhere(scene, "half-\(count).db")
                try await half.withLog { log in
                    try await log.createTopics(TopicSettings.standard(partitions: 2))
                    for each in records.prefix(count) {
                        let place = each.position.partition
                        _ = try await log.append(
                            NewRecord(
                                place, key: each.key, headers: each.headers, value: each.value))
                    }
                }
                for words in [
                    ["nodes"], ["verify"], ["topics", "create"], ["backup", file + "2"],
                ] {
                    let run = await half.muster.runInProcess(words)
                    #expect(
                        run.status == 4 && run.err.contains("half restored"), "\(words): \(run.err)"
                    )
                }
                if count == 3 {
                    #expect(try await half.muster("manager").err.contains("half restored"))
                }
                try await half.prepare("restore", file)
                try await half.prepare("verify", "--strict")
                #expect(try await half.records(.journal).count == records.count)
            }
        }
    }

    @Test func `a command in progress at the time of the backup is not sent again`() async throws {
        try await Scene.withManager(.file) { scene in
            try await scene.prepare("remove", "n3", "--no-wait")
            _ = try await scene.command("removeMember")
        } then: { scene in
            let (file, new) = (scene.folder.appending(path: "backup").path(), elsewhere(scene))
            try await scene.prepare("backup", file)
            #expect(try await new.muster("restore", file).out.contains("n3"))
            try await new.running {
                try await eventually("the views are there") {
                    try await new.records(.members).count >= 3
                }
            }
            #expect(try await new.outstanding().count == 1)
            #expect(try await new.records(.commands).isEmpty)
        }
    }

    @Test func `an input that is changed after a restore is found, also with a later time`()
        async throws
    {
        try await withBackup { scene, file in
            let new = elsewhere(scene)
            try await new.prepare("restore", file)
            try await new.running {
                try await new.prepare("pause", "--reason", "AAAA")
                try await new.prepare("resume")
            }
            try await new.prepare("verify", "--strict")
            for change in ["value = replace(value, 'AAAA', 'ZZZZ')", "time = time + 1000"] {
                try scene.sqlite(
                    "UPDATE records SET \(change) WHERE topic = 'requests' AND offset = 0",
                    file: "new.db")
                #expect(try await new.muster("verify").status == 9)
            }
        }
    }

    @Test func `a cluster whose last record is damaged continues after a restore`() async throws {
        try await withBackup { scene, file in
            try scene.sqlite(
                """
                UPDATE records SET value = replace(value, '"events":', '"evenzs":') WHERE topic = \
                'journal' AND offset = (SELECT max(offset) FROM records WHERE topic = 'journal')
                """)
            try await scene.prepare("backup", file + "2")
            let new = elsewhere(scene)
            let run = try await new.muster("restore", file + "2")
            #expect(run.status == 0 && run.err.contains("no usable record"), "\(run.err)")
            try await new.running { try await new.prepare("configure", "--cluster", "orders") }
        }
    }

    @Test func `the journal is continued even if the inputs cannot be`() async throws {
        try await withBackup { scene, file in
            try await scene.running { try await scene.prepare("pause", "--for", "5m") }
            try scene.sqlite("UPDATE records SET value = 'other' WHERE topic = 'events'")
            let run = try await scene.muster("backup", file)
            #expect(run.status == 6 && run.err.contains("not the inputs"), "\(run.err)")
            let log = try await scene.muster("log", "--file", file, "-n", "3")
            #expect(log.out.contains("aused"), "\(log.out)")
        }
    }

    @Test func `an emptied journal is a loss for an auditor`() async throws {
        try await withBackup { scene, _ in
            try scene.sqlite("DELETE FROM records WHERE topic = 'journal'")
            let run = try await scene.muster("verify")
            #expect(run.status == 9 && run.err.contains("muster restore"), "\(run.err)")
            for (words, code) in [(["nodes"], 4), (["doctor"], 3), (["topics", "check"], 3)] {
                let run = await scene.muster.runInProcess(words + ["-o", "json"])
                #expect(
                    run.status == code && (run.out + run.err).contains("was deleted"), "\(words)")
            }
        }
    }

    @Test func `a request records who sent it, and that its name is only claimed`() async throws {
        try await Scene.withManager(.file) { scene in
            try await scene.prepare("hold", "n2", "--as", "alice")
            let why = try await scene.muster("why", "n2", "--all").out
            #expect(why.contains(/sender +\S+ on \S+, which claims the name alice/), "\(why)")
        }
    }
}
