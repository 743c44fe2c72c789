package import MusterModel

extension VacatedSpace: WireObject {
    package static let shape = SchemaShape(
        "vacatedSpace", "The space of replicas that have recently left a disk.")
    package static var zero: VacatedSpace { VacatedSpace(until: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("unreportedBytes", &unreportedBytes, "The bytes that left after the last report.")
        try field("unfreedBytes", &unfreedBytes, "The bytes that the engine has not freed yet.")
        try field("until", &until, "Until when rebalancing waits for the engine.")
    }
}
