// A node that keeps one file: FileService LOG CLUSTER NODE FOLDER. It leaves when its standard input ends.
import Foundation
import MusterMember

struct FileService: ClusterService {
    let file: URL

    var hasData: Bool { FileManager.default.fileExists(atPath: file.path) }

    /// A real service would download the data. The address of these nodes is the path of their file.
    func copy(from source: CopySource) throws {
        try Data(contentsOf: URL(filePath: source.address)).write(to: file, options: .atomic)
    }

    func membersChanged(to membership: Membership) {
        say("members: " + membership.members.map(\.name).joined(separator: " "))
    }

    func stop() { say("stopped") }
}

func say(_ line: String) { FileHandle.standardOutput.write(Data("\(line)\n".utf8)) }

let words = CommandLine.arguments
guard words.count == 5 else { fatalError("usage: FileService LOG CLUSTER NODE FOLDER") }
let service = FileService(file: URL(filePath: words[4]).appending(path: "data"))
let node = try await LocalNode(
    Node(words[3], data: words[4], address: service.file.path), in: words[2], log: words[1])
Thread.detachNewThread { [node] in
    while readLine() != nil { say(node.syncStatus.rawValue) }
    Task {
        do { try await node.leave() } catch { say("\(error)") }
    }
}
try await node.run(service)
