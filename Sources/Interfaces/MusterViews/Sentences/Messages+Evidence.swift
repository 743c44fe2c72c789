package import MusterModel

// The evidence behind decisions: the times of heartbeats, and the progress that leaders observed.

extension Messages {
    /// Returns one line for each piece of evidence.
    ///
    /// - Parameters:
    ///   - nodes: selects the evidence about these nodes and their leaders; nil: all evidence.
    ///   - moment: the time of the decision. Ages are relative to it.
    package static func seen(
        _ evidence: Evidence, of nodes: Set<NodeID>?, at moment: Timestamp
    ) -> [String] {
        func isWanted(_ node: NodeID) -> Bool { nodes.map { $0.contains(node) } ?? true }
        var lines: [String] = []
        if let newest = evidence.newest, let behind = evidence.behind {
            let back = length(max(.zero, newest.appended - behind.appended))
            lines.append("the clock of the log had gone back by \(back)")
        }
        for (name, known) in evidence.nodes where isWanted(name) {
            lines += heard(name, known, at: moment)
        }
        for (group, seen) in evidence.groups {
            guard let view = seen.view else { continue }
            var parts = [leader(view, of: group, at: moment)]
            for member in view.view.members where isWanted(member.member.node) {
                let node = member.member.node
                if node == view.leader.node { continue }
                parts.append(standing(of: member, seen.members[node], at: moment))
            }
            lines.append(parts.joined(separator: "; "))
        }
        return lines
    }

    private static func heard(
        _ name: NodeID, _ known: NodeEvidence, at moment: Timestamp
    ) -> [String] {
        var text = "\(name.text) was last heard \(before(known.heard.appended, moment))"
        if let rival = known.rival {
            text +=
                ", and another process or disk with its name "
                + before(rival.heard.appended, moment)
        }
        return [text]
            + known.copies.map { copy in
                "\(name.text) had \(copy.progress.bytes) bytes"
                    + (copy.progress.bytesTotal.map { " of \($0)" } ?? "")
                    + " of \(copy.progress.group.text); the last progress was "
                    + before(copy.moved, moment)
            }
    }

    private static func leader(
        _ seen: GroupEvidence.Observation, of group: GroupID, at moment: Timestamp
    ) -> String {
        var text =
            "\(seen.leader.node.text) led \(group.text) in term \(seen.term), as it reported "
            + "\(before(seen.heard.appended, moment))"
        if !seen.view.missing[.commit] { text += "; entry \(seen.view.commit) was committed" }
        if !seen.view.confirmed { text += ", no majority had confirmed the leader" }
        if seen.view.pending || !seen.view.changePermitted {
            text += ", the engine did not allow a change yet"
        }
        return text
    }

    /// A leader's view of a member: its progress, and whether they had contact.
    private static func standing(
        of member: MemberView, _ known: MemberEvidence?, at moment: Timestamp
    ) -> String {
        var text = member.member.node.text
        if member.member.role == .learner { text += " (learner)" }
        text += member.match.map { " at entry \($0)" } ?? " at an unknown entry"
        if let since = known?.outOfContactSince {
            text += ", without contact for \(length(max(.zero, moment - since)))"
        } else if known != nil, member.contactAge != nil {
            text += ", in contact"
        }
        if let since = known?.caughtUpSince {
            text += ", caught up for \(length(max(.zero, moment - since)))"
        }
        return text
    }

    /// `1.2 s before`. Records that are read together may be a little newer than the decision.
    private static func before(_ heard: Timestamp, _ moment: Timestamp) -> String {
        "\(length(max(.zero, moment - heard))) before"
    }
}
