package import MusterList
package import MusterModel

extension Refusal {
    /// Both have the same codes and values. So the sentences for people are written once, for this type.
    package init(describing refusal: ListRefusal) {
        self.init(
            Code(rawValue: refusal.code.rawValue) ?? .onlyForRaft, nodes: refusal.nodes,
            numbers: refusal.numbers,
            text: refusal.cause.map { Refusal(describing: $0).sentence } ?? refusal.text)
    }
}
