/// How strictly a document is read.
package enum JSONStrictness: UInt8, Hashable, Sendable {
    /// An input. The whole document is checked first: no duplicate members, at most 256 members in
    /// an object, and a depth of at most 32. Unknown members are ignored.
    case input
    /// An input without this first check, which is faster. Unknown members are errors, so duplicate
    /// ones are, too, if every object is read to its end. After an error, the document must be read
    /// again as `input`.
    case common
    /// A record of the journal or a snapshot. Unknown and duplicate members are errors, reported by
    /// `JSONObject.finish`. The depth is at most 64, without an empty object or array at the end.
    case exact
    /// An input in the journal, as a structured CloudEvent. It is read like `input`, with a depth
    /// of 33, because the data of a binary event was the whole document.
    case journaled

    /// The maximum number of nested objects and arrays, including the outermost one.
    package var depthMax: Int {
        switch self {
        case .input, .common: 32
        case .exact: 64
        case .journaled: 33
        }
    }

    /// The error for a document that is nested more deeply.
    var depthSentence: String { "more than \(depthMax) objects and arrays inside each other" }

    /// The maximum number of members in an object of an input.
    package static let membersMax = 256
}
