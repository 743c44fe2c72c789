internal import CLibcrypto

/// Which members have founded the cluster? They were never learners, so they have a vote.
///
/// etcd derives the id of a cluster from the ids of its founders: it is the beginning of the SHA-1 of these ids,
/// in ascending order. So the founders can be recognized as long as all of them are members.
enum EtcdFounders {
    /// Each subset of the members is tried.
    private static let membersMax = 12

    /// Empty if a founder has left.
    static func among(_ members: [UInt64], of cluster: UInt64) -> [UInt64] {
        guard members.count <= membersMax else { return [] }
        let subsets = members.sorted().reduce([[UInt64]()]) { subsets, member in
            subsets + subsets.map { $0 + [member] }
        }
        return subsets.first { clusterID(foundedBy: $0) == cluster } ?? []
    }

    private static func clusterID(foundedBy members: [UInt64]) -> UInt64 {
        let bytes = members.flatMap { id in
            (0..<8).reversed().map { UInt8(truncatingIfNeeded: id >> ($0 * 8)) }
        }
        var digest = [UInt8](repeating: 0, count: Int(SHA_DIGEST_LENGTH))
        SHA1(bytes, bytes.count, &digest)
        return digest.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }
}
