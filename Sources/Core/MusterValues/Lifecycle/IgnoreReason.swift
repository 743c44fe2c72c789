/// Why a lifecycle event has no effect.
package enum IgnoreReason: String, CaseIterable, Hashable, Sendable {
    case unknownNode, otherProcess, nothingNew, noOpenCopy, otherCommand
    /// The process that it announces has ended.
    case endedProcess
    /// A later event on another partition was read first.
    case outdated
}

/// Why an open copy does not count any more.
package enum CopyEnd: String, CaseIterable, Hashable, Sendable {
    case sourceGone, targetGone, targetRestarted, request, suspended, sourceRestarted
}

/// Why a node counts as having the data.
package enum DataGain: String, CaseIterable, Hashable, Sendable {
    case founded, copied, adopted
}

/// Why the data of a member does not count any more.
package enum DataLoss: String, CaseIterable, Hashable, Sendable {
    case otherDisk, blank, request
}
