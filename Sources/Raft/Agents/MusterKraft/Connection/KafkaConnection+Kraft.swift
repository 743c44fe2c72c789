internal import MusterModel

// The requests about controllers.

extension KafkaConnection {
    private static let topic = "__cluster_metadata"
    private static let controllerType: Int8 = 2

    /// The quorum, as its leader sees it.
    ///
    /// - Throws: `notLeader` if this controller does not lead.
    func quorum() throws(KafkaProblem) -> KraftQuorum {
        try abilities.require(.describeQuorum)
        var answer = try call(.describeQuorum) { request in
            request.length(1)
            request.text(Self.topic)
            request.length(1)
            request.number(Int32(0))
            for _ in 0..<3 { request.end() }
        }
        return try KraftQuorum(reading: &answer)
    }

    /// The controllers that this one knows.
    func controllers() throws(KafkaProblem) -> KraftControllers {
        try abilities.require(.describeCluster)
        var answer = try call(.describeCluster) { request in
            request.bool(false)
            request.number(Self.controllerType)
            request.end()
        }
        return try KraftControllers(reading: &answer)
    }

    /// Makes a running controller a voter. Returns when a majority has written it.
    ///
    /// - Parameter endpoints: its listeners for controllers, with the first one of the leader.
    func add(
        _ seat: KraftSeat, of cluster: String, at endpoints: [KraftEndpoint]
    ) throws(KafkaProblem) {
        try abilities.require(.addRaftVoter)
        let limit = Int32(clamping: (left * 4 / 5).milliseconds)
        try change(.addRaftVoter) { request in
            request.text(cluster)
            request.number(limit)
            request.number(seat.id)
            request.directory(seat.directory)
            request.length(endpoints.count)
            for endpoint in endpoints {
                request.text(endpoint.listener)
                request.text(endpoint.address.host)
                request.number(endpoint.address.port)
                request.end()
            }
            request.end()
        }
    }

    /// Removes a voter, which may be the leader. While it runs, it stays an observer.
    func remove(_ seat: KraftSeat, of cluster: String) throws(KafkaProblem) {
        try abilities.require(.removeRaftVoter)
        try change(.removeRaftVoter) { request in
            request.text(cluster)
            request.number(seat.id)
            request.directory(seat.directory)
            request.end()
        }
    }

    private func change(
        _ request: KafkaRequest, _ write: (inout RequestWriter) -> Void
    ) throws(KafkaProblem) {
        var answer = try call(request, write)
        let _: Int32 = try answer.number()
        let code: Int16 = try answer.number()
        let message = try answer.text()
        // A leader that resigns also answers this for a change that it has written already.
        if code == KafkaError.notLeader {
            throw .unknown("the controller does not lead any more, and may have written the change")
        }
        if code != KafkaError.none { throw KafkaError.problem(code, message) }
    }
}
