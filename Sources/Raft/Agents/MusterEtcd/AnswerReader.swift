internal import MusterAgent
internal import MusterModel
internal import MusterWire

/// Checks whether the answers of programs and of etcd can be read, with the same decoders as the
/// agent. For tests that send arbitrary bytes to the decoders.
package struct AnswerReader {
    /// The source of an answer.
    package enum Kind: CaseIterable, Hashable, Sendable {
        case status
        case members
        /// The text of etcd's `/metrics`.
        case metrics
        /// What the program `observe` prints.
        case observation
    }

    package init() {}

    /// The error as a part of a sentence; nil if the bytes can be read.
    package func problem(with bytes: [UInt8], _ kind: Kind) -> String? {
        switch kind {
        case .status:
            problem(bytes) { root throws(JSONReadError) in
                var object = try root.object()
                _ = try EtcdStatus(reading: &object)
            }
        case .members:
            problem(bytes) { root throws(JSONReadError) in
                var object = try root.object()
                _ = EtcdView.seats(try EtcdMember.list(&object).members, [:])
            }
        case .metrics:
            problem(ofMetrics: String(decoding: bytes, as: UTF8.self))
        case .observation:
            problem(bytes) { root throws(JSONReadError) in
                _ = try NodeObservation(reading: root)
            }
        }
    }

    private func problem(
        _ bytes: [UInt8], _ read: (JSONValue) throws(JSONReadError) -> Void
    ) -> String? {
        do throws(JSONReadError) {
            try JSONReader().read(bytes, .input, read)
            return nil
        } catch {
            return error.description
        }
    }

    private func problem(ofMetrics text: String) -> String? {
        var contacts = EtcdContacts()
        contacts.look(text, now: .seconds(1))
        contacts.look(text + "\n" + text, now: .seconds(2))
        return nil
    }
}
