package import MusterModel

/// The sentences about last copies that are missing or were given up (rule 4.12).
package enum CopyWords {
    /// Which last copies the earlier disks of the node have.
    package static func missing(_ disks: [LastCopies.Disk], of node: NodeID) -> String {
        disks.isEmpty
            ? "no last copy is missing on \(node.text) any more"
            : "an earlier disk of \(node.text) has the last copy of \(disks.harms.subject)"
    }

    /// Who has given up which copies.
    package static func givenUp(_ waiver: LastCopies.Waiver, on node: NodeID) -> String {
        let person = waiver.principal?.text ?? "a request"
        if waiver.disks.isEmpty {
            let named = waiver.risks.groups.joined(separator: ", ")
            return
                "\(person) has accepted the loss of \(named.isEmpty ? "all last copies" : named) "
                + "on the disks of \(node.text)"
        }
        return
            "\(person) has given up the last copy of \(waiver.disks.harms.subject) on \(node.text)"
    }

    /// What is missing on the node, and what was given up there; empty if nothing.
    package static func history(of known: NodeState) -> [String] {
        guard let copies = known.lastCopies else { return [] }
        let node = known.identity.node
        let givenUp =
            "the last copy of \(copies.givenUp.harms.subject) on \(node.text) was given up"
        return (copies.missing.isEmpty ? [] : [missing(copies.missing, of: node)])
            + (copies.givenUp.isEmpty ? [] : [givenUp])
    }
}
