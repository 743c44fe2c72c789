package import MusterFormat
package import MusterValues

/// Who has a credential.
package struct CredentialOwner: Hashable, Sendable, CustomStringConvertible {
    package private(set) var role: Role
    package private(set) var name: Principal
    /// Nil for a reader or an operator.
    package private(set) var cluster: ClusterID?

    /// What somebody may do. docs/reference/api.md has the table.
    package enum Role: String, CaseIterable, Sendable {
        case node, observer, reader, `operator`, machine

        /// Whether it writes only about one cluster.
        package var isOfCluster: Bool { self != .reader && self != .operator }
        /// Whether it reads all records. Whoever sends a request needs them for the answer.
        package var readsEverything: Bool { self != .node && self != .observer }
    }

    package init(_ role: Role, _ name: Principal, of cluster: ClusterID? = nil) {
        self.role = role
        self.name = name
        self.cluster = cluster
    }

    /// For example "node e1 of orders".
    package var description: String {
        "\(role.rawValue) \(name)" + (cluster.map { " of \($0)" } ?? "")
    }
}

extension CredentialOwner.Role: WireWord {
    package static let words = JSONWords(allCases.map { ($0.rawValue, $0) })
}

extension CredentialOwner: WireObject {
    package static var zero: Self { Self(.node, .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("role", &role, "The role.")
        try field("name", &name, "The name.")
        try field("cluster", &cluster, "The cluster.")
    }
}
