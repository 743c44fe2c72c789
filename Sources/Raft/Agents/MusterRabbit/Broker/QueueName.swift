internal import MusterLog
package import MusterModel

/// The name of a queue, and of the group that it is for Muster.
///
/// A queue of the virtual host `/` has its own name as a group. Others have the name of their virtual
/// host and a colon before it. Characters that Muster allows in no name are written like `%2F`, and
/// long names end with a hash.
package struct QueueName: Hashable, Sendable {
    package var host: String
    package var queue: String

    package init(host: String, queue: String) {
        self.host = host
        self.queue = queue
    }

    init(_ host: ErlangTerm, _ queue: ErlangTerm) throws(ErlangTerm.Mismatch) {
        self.init(host: try host.string(), queue: try queue.string())
    }

    package var group: GroupID {
        var text = Self.escaped(queue, also: [])
        if host != "/" {
            text = (host.isEmpty ? "%" : Self.escaped(host, also: [":"])) + ":" + text
        } else if text.contains(":") || text.isEmpty {
            text = ":" + text
        }
        if text.utf8.count > NameError.bytesMax {
            let hash = SHA256.hash(of: Array(text.utf8)).description.prefix(16)
            text = text.cut(toBytes: NameError.bytesMax - 20) + "~" + hash
        }
        return GroupID(unchecked: text)
    }

    private static func escaped(_ name: String, also others: [Unicode.Scalar]) -> String {
        var text = ""
        for scalar in name.unicodeScalars {
            let isForbidden =
                scalar == "%" || others.contains(scalar)
                || NameError.forbiddenRanges.contains { $0.contains(scalar.value) }
            if isForbidden {
                for byte in String(scalar).utf8 {
                    text += (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
                }
            } else {
                text.unicodeScalars.append(scalar)
            }
        }
        return text
    }
}
