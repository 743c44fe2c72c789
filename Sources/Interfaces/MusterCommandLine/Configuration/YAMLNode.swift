/// A node of a YAML document.
package struct YAMLNode: Hashable, Sendable {
    /// The content of a node.
    package indirect enum Content: Hashable, Sendable {
        /// `isPlain` means without quotes, so that it may be a number or a truth value.
        case scalar(String, isPlain: Bool)
        case sequence([YAMLNode])
        /// Keys are unique.
        case mapping([Member])
    }

    /// A key with its value.
    package struct Member: Hashable, Sendable {
        package let key: String
        /// The line of the key, from 1.
        package let line: Int
        package let value: YAMLNode
    }

    package let content: Content
    package let line: Int

    /// Whether it is empty or a null value.
    package var isEmpty: Bool {
        guard case .scalar(let text, isPlain: true) = content else { return false }
        return ["", "~", "null", "Null", "NULL"].contains(text)
    }

    /// For messages.
    package var kindName: String {
        switch content {
        case .scalar: "a single value"
        case .sequence: "a list"
        case .mapping: "a mapping"
        }
    }

    /// The number of nodes, including itself.
    var size: Int {
        switch content {
        case .scalar: 1
        case .sequence(let nodes): nodes.reduce(1) { $0 + $1.size }
        case .mapping(let members): members.reduce(1) { $0 + $1.value.size }
        }
    }
}

/// An error in a YAML text.
package struct YAMLError: Error, Hashable, Sendable {
    /// From 1.
    package let line: Int
    /// Without the line.
    package let problem: String
}
