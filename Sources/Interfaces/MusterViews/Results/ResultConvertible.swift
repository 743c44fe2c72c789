package import MusterCommandLine
package import MusterJournal
package import MusterList
package import MusterLog
package import MusterModel
package import MusterWire

/// A type whose values can be members of a result.
package protocol ResultConvertible: SendableMetatype {
    /// The type of the member, for schemas and tables.
    static var resultDescription: ResultDescription { get }
    /// Nil: the object lacks the member.
    var resultValue: ResultValue? { get }
}

/// A type whose values are objects in results.
package protocol ResultObject: ResultConvertible {
    /// All members, in their order.
    static var form: ResultForm<Self> { get }
}

extension ResultObject {
    package static var resultDescription: ResultDescription { form.description }
    package var resultValue: ResultValue? { Self.form.value(of: self) }
}

extension Optional: ResultConvertible where Wrapped: ResultConvertible {
    package static var resultDescription: ResultDescription {
        var description = Wrapped.resultDescription
        description.isOptional = true
        return description
    }
    // A key path of a generic type would be built anew for each value, here and in arrays.
    package var resultValue: ResultValue? { self?.resultValue }
}

extension Array: ResultConvertible where Element: ResultConvertible {
    package static var resultDescription: ResultDescription {
        var description = Element.resultDescription
        description.shape = .array(description.shape)
        return description
    }
    package var resultValue: ResultValue? { .array(compactMap { $0.resultValue }) }
}

extension String: ResultConvertible {
    package static var resultDescription: ResultDescription { .init(shape: .text) }
    package var resultValue: ResultValue? { .text(self) }
    /// Nil for an empty text, so that the member is left out.
    package var unlessEmpty: String? { isEmpty ? nil : self }
}

extension Bool: ResultConvertible {
    package static var resultDescription: ResultDescription { .init(shape: .flag) }
    package var resultValue: ResultValue? { .flag(self) }
}

extension Duration: ResultConvertible {
    package static var resultDescription: ResultDescription { .init(shape: .duration) }
    package var resultValue: ResultValue? { .duration(milliseconds) }
}

extension Timestamp: ResultConvertible {
    package static var resultDescription: ResultDescription { .init(shape: .time) }
    package var resultValue: ResultValue? { .time(milliseconds) }
}

extension Labels: ResultConvertible {
    package static var resultDescription: ResultDescription { .init(shape: .any) }

    package var resultValue: ResultValue? {
        .object(all.map { .init(name: $0.key, value: .text($0.value)) })
    }
}

// MARK: Counts

extension ResultConvertible where Self: BinaryInteger {
    package static var resultDescription: ResultDescription { .init(shape: .number) }
    package var resultValue: ResultValue? { .number(Int64(clamping: self)) }
}

extension Int: ResultConvertible {}
extension Int32: ResultConvertible {}
extension Int64: ResultConvertible {}
extension UInt32: ResultConvertible {}
extension UInt64: ResultConvertible {}

// MARK: Numbers that may need 64 bits

extension ResultConvertible where Self: MusterModel.Number {
    package static var resultDescription: ResultDescription { .init(shape: .id) }
    package var resultValue: ResultValue? { .id(Int64(clamping: value)) }
}

extension SequenceNumber: ResultConvertible {}
extension Offset: ResultConvertible {}
extension Incarnation: ResultConvertible {}
extension Term: ResultConvertible {}
extension LogIndex: ResultConvertible {}
extension MembershipVersion: ResultConvertible {}

// MARK: Names and other values that are texts

extension ResultConvertible where Self: CustomStringConvertible {
    package static var resultDescription: ResultDescription { .init(shape: .text) }
    package var resultValue: ResultValue? { .text(description) }
}

extension ClusterID: ResultConvertible {}
extension NodeID: ResultConvertible {}
extension GroupID: ResultConvertible {}
extension RequestID: ResultConvertible {}
extension Principal: ResultConvertible {}
extension ProcessName: ResultConvertible {}
extension Hash: ResultConvertible {}
extension Identifier: ResultConvertible {}
extension CommandID: ResultConvertible {}
extension ConfigurationVersion: ResultConvertible {}

// MARK: One of several words

extension ResultConvertible where Self: RawRepresentable<String> & CaseIterable {
    package static var resultDescription: ResultDescription {
        .init(
            shape: .named(ResultDescription.name(of: Self.self), .word(allCases.map(\.rawValue))))
    }
    package var resultValue: ResultValue? { .text(rawValue) }
}

extension Membership: ResultConvertible {}
extension NodeState.Liveness: ResultConvertible {}
extension NodeProblem.Code: ResultConvertible {}
extension NotReady: ResultConvertible {}
extension Role: ResultConvertible {}
extension MemberRole: ResultConvertible {}
extension ServerState: ResultConvertible {}
extension Rule: ResultConvertible {}
extension Change.Kind: ResultConvertible {}
extension Change.Reason: ResultConvertible {}
extension Step.Name: ResultConvertible {}
extension Refusal.Code: ResultConvertible {}
extension Proof.Change: ResultConvertible {}
extension Tombstone.Reason: ResultConvertible {}
extension LogReport.Severity: ResultConvertible {}
extension AuditFinding.Kind: ResultConvertible {}
extension VoidKind: ResultConvertible {}

// MARK: The name of a case with values

/// A value that is shown by the name of its case.
package protocol NamedCase: ResultConvertible, WireUnion {}

extension NamedCase {
    package static var resultDescription: ResultDescription {
        .init(shape: .named(ResultDescription.name(of: Self.self), .word(cases.all)))
    }
    package var resultValue: ResultValue? { .text("\(kind)") }
}

extension Change.Phase: NamedCase {}
extension Step.Phase: NamedCase {}
extension SyncStatus: NamedCase {}
