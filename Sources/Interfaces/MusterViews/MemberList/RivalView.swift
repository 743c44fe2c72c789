internal import MusterCommandLine
package import MusterModel

/// A process that waits for the name of a node.
package struct RivalView: ResultObject {
    private let mark: ProcessMark
    private let isRefused: Bool

    package init(_ mark: ProcessMark, isRefused: Bool) {
        self.mark = mark
        self.isRefused = isRefused
    }

    package static let form = ResultForm<RivalView>([
        .init("store", "the identity of its disk") { $0.mark.store },
        .init("start", "the number of its start") { $0.mark.start },
        .init("process", "the name of the process") { $0.mark.process },
        .init("address", "its address") { $0.mark.address.unlessEmpty },
        .init("refused", "whether the node was heard since, and keeps its name") { $0.isRefused },
    ])
}
