import MusterFindings
import MusterJournal
import MusterLog
import MusterModel
import MusterReading
import MusterViews
import MusterWire

/// Finds the publishers' inputs that managers have lately put into quarantine.
enum RejectedInputs {
    /// The log cannot show that a publisher is mended, so its last mistake counts for this long.
    private static let memory = Duration.seconds(5 * 60)
    /// A publisher may send thousands in a second. So many of the newest in each partition are read.
    private static let readMax: UInt64 = 1000

    /// One problem for each cluster, and one for the inputs that name no known cluster.
    ///
    /// - Parameter named: the one requested cluster; nil: all clusters.
    /// - Returns: none if this user may not read the quarantine.
    static func problems(_ query: Query, named: ClusterID?) async throws -> [Problem] {
        let recent: [QuarantinedInput]
        do {
            recent = try await QuarantinedInput.all(
                in: query.log, since: query.now - memory, newest: readMax)
        } catch LogError.permission {
            return []
        }
        let json = JSONReader()
        var byCluster: [ClusterID?: [QuarantinedInput]] = [:]
        for input in recent where input.record.position.partition.topic.isInput {
            let cluster = input.cluster(json)
            if let named, cluster ?? named != named { continue }
            let isShown = cluster.flatMap(query.decidedFold)?.isKept == true || named != nil
            byCluster[isShown ? cluster : nil, default: []].append(input)
        }
        return byCluster.sorted { $0.key?.text ?? "" < $1.key?.text ?? "" }.compactMap {
            cluster, inputs in
            problem(inputs, in: cluster, isComplete: recent.count < readMax)
        }
    }

    private static func problem(
        _ inputs: [QuarantinedInput], in cluster: ClusterID?, isComplete: Bool
    ) -> Problem? {
        guard let first = inputs.first, let last = inputs.last else { return nil }
        let count = (isComplete ? "" : "at least ") + counted(Set(inputs.map(\.id)).count, "input")
        return Problem(
            .inputsRejected,
            "managers have rejected \(count) within \(Messages.length(memory)), the last for this reason: \(last.mistake)",
            steps: [
                "`muster quarantine show \(last.id)` shows that input",
                "correct its publisher, and publish the events again",
            ], cluster: cluster, since: first.appended)
    }
}
