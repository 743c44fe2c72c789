internal import MusterModel

extension SeatEvent: EventPart {
    static let all: [Self] = [.wanted([], of: .zero)]

    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .wanted(var seats, var node):
            try field.kind("seatsWanted", &node, "The change of the node wants other seats.")
            try field("seats", &seats, "The seats, each with its first step.")
            field.set(&self, to: .wanted(seats, of: node))
        }
    }
}
