package import MusterValues

/// The key of a node's records in the topic `members`: CLUSTER/NODE. Names do not contain slashes.
package enum MemberKey {
    package static func bytes(_ cluster: ClusterID, _ node: NodeID) -> [UInt8] {
        ByteWriter.bytes(capacity: 64) { out in
            out.text(cluster.text)
            out.character("/")
            out.text(node.text)
        }
    }

    /// Whether a record of the topic `members` or `commands` with this key belongs to the cluster.
    package static func isKey(_ key: [UInt8], of cluster: ClusterID) -> Bool {
        key.prefix { $0 != UInt8(ascii: "/") }.elementsEqual(cluster.text.utf8)
    }

    /// The node that a key names; nil for a key of another cluster.
    package static func node(of key: [UInt8], in cluster: ClusterID) -> NodeID? {
        let prefix = "\(cluster.text)/".utf8
        guard key.starts(with: prefix) else { return nil }
        return NodeID(unchecked: String(decoding: key.dropFirst(prefix.count), as: UTF8.self))
    }
}
