package import MusterModel

extension Term: WireForm {
    package static let shape = SchemaShape("term", "A Raft term.")
}

extension LogIndex: WireForm {
    package static let shape = SchemaShape("index", "An index in a Raft log.")
}
