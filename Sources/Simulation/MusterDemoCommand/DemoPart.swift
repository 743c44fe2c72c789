/// One part of a demonstration. Each part works alone, because missing machines are added first.
///
/// The cases are in an order that needs few additional machines. The first one is always played.
package protocol DemoPart: CaseIterable, RawRepresentable, Sendable where RawValue == String {
    /// The number of consecutive ports that the servers of the demonstration need.
    static var portCount: Int { get }
    /// The minimum number of members at the start of the part.
    var membersMin: Int { get }
    /// What happens in the part.
    var sentence: String { get }
}

extension DemoPart {
    static var names: [String] { allCases.map { $0.rawValue } }
}
