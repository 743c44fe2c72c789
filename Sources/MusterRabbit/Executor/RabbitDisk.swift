package import MusterAgent
internal import MusterModel

/// The files of a broker. RabbitMQ names them after the broker, which has the name of the node.
package enum RabbitDisk {
    /// How the agent recognizes the data of a broker.
    package static let engine = EngineDisk { path, mark throws(LocalProblem) in
        let broker = mark.identity.node.text
        var data = ServerData()
        try data.add(broker, in: path)
        for suffix in ["-feature_flags", "-plugins-expand", ".pid"] {
            try data.addCompanion(broker + suffix, in: path)
        }
        if LocalFile.exists(path + "/msg_stores") {
            data.doubts.append("\(path) is the folder of a broker, and may have other files")
        }
        return data
    }
}
