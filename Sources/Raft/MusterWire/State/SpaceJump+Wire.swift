package import MusterModel

extension SpaceJump: WireObject {
    package static let shape = SchemaShape(
        "spaceJump", "A sudden change in the reported space of a disk.")
    package static var zero: SpaceJump { SpaceJump(totalBefore: 0, until: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("totalBefore", &totalBefore, "The size of the disk before the change, in bytes.")
        try field("until", &until, "Until when rebalancing waits for a correction.")
    }
}
