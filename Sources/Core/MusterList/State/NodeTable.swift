package import MusterValues

/// The nodes of a list. Finding, adding and removing a node costs the same in a list of any size.
///
/// The order of `all` follows from the decisions alone, so it is the same in every process. The hash table
/// is never iterated.
package struct NodeTable: Equatable, Sendable {
    package private(set) var all: [ListedNode] = []
    private var places: [NodeID: Int] = [:]

    /// A later node replaces an earlier one with the same name.
    package init(_ nodes: [ListedNode] = []) {
        all.reserveCapacity(nodes.count)
        places.reserveCapacity(nodes.count)
        for node in nodes { insert(node) }
    }

    package subscript(name: NodeID) -> ListedNode? { places[name].map { all[$0] } }

    /// The matching nodes, in the order of their names.
    package func sorted(where isIncluded: (ListedNode) -> Bool = { _ in true }) -> [ListedNode] {
        all.filter(isIncluded).sorted { $0.name < $1.name }
    }

    mutating func insert(_ node: ListedNode) {
        if let place = places[node.name] {
            all[place] = node
        } else {
            places[node.name] = all.count
            all.append(node)
        }
    }

    /// Changes a node in place; nothing happens if there is none with this name.
    mutating func update(_ name: NodeID, _ change: (inout ListedNode) -> Void) {
        if let place = places[name] { change(&all[place]) }
    }

    /// The last node takes the place of the removed one.
    mutating func remove(_ name: NodeID) {
        guard let place = places.removeValue(forKey: name), let last = all.popLast(),
            place < all.count
        else { return }
        all[place] = last
        places[last.name] = place
    }

    package static func == (left: Self, right: Self) -> Bool { left.all == right.all }
}
