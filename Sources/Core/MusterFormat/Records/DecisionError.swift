package import MusterValues

/// Why an accepted record cannot be read. The cluster stops there.
package indirect enum DecisionError: Error, Hashable, Sendable {
    /// The format is unknown. A newer program reads it.
    case upgrade(format: String)
    /// A later version wrote something unknown.
    case newer(version: String, JSONReadError)
    /// The record is damaged, or was written by hand.
    case damaged(JSONReadError)
    /// The record skips the previous one as damaged, although this program can read it. The writer
    /// has another state.
    case disputed(SequenceNumber)
}

extension DecisionError: CustomStringConvertible {
    /// The rest of a sentence that starts with "the record". It is safe to show in a terminal.
    package var description: String {
        switch self {
        case .upgrade(let format):
            "has the format \(JSONExcerpt.quoted(format)), which this version cannot read; "
                + "use the version of Muster that wrote it"
        case .newer(let version, let error):
            "was written by Muster \(JSONExcerpt.escaped(version, charactersMax: 60)) and holds "
                + "what version \(Release.version) does not know; upgrade this program (\(error))"
        case .damaged(let error):
            "is damaged: \(error)"
        case .disputed(let sequence):
            "passes over decision \(sequence) as damaged, which this version can read; look at it "
                + "with the version that could not"
        }
    }
}

extension DecisionError {
    /// The formats of records that this program reads.
    private static let formats = ["1", "2"]

    /// Tells whether an unreadable record is damaged or was written by a later version.
    package init(_ error: JSONReadError, in value: UnsafeRawBufferPointer, _ json: JSONReader) {
        // A record without these members is damaged.
        let origin = try? json.read(value, .exact) {
            root throws(JSONReadError) -> (format: String, version: String?) in
            var record = try root.object()
            var content = try record.required("decision").object()
            let format = try content.required("format").string()
            var manager = try content.member("manager")?.object()
            return (format, try manager?.member("version")?.string())
        }
        if let origin, !Self.formats.contains(where: { NameOrder.areEqual($0, origin.format) }) {
            self = .upgrade(format: origin.format)
        } else if error.isUnknown, let version = origin?.version, Release.isBefore(version) {
            self = .newer(version: version, error)
        } else {
            self = .damaged(error)
        }
    }
}
