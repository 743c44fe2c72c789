import CYAML

/// Reads a YAML document with libyaml. Only this file uses libyaml. The text must be UTF-8, or
/// UTF-16 with a byte order mark.
///
/// The size, depth, number of nodes and number of aliases are limited, because aliases could
/// otherwise create billions of nodes. Tags are refused.
package struct YAMLReader {
    private static let bytesMax = 256 * 1024
    private static let depthMax = 16
    private static let nodesMax = 10_000
    private static let aliasesMax = 16

    private let parser: UnsafeMutablePointer<yaml_parser_t>
    private let bytes: [UInt8]
    private var anchors: [String: YAMLNode] = [:]
    private var hasDocument = false
    private var depth = 0
    private var nodes = 0
    private var aliases = 0

    /// Nil for an empty file.
    ///
    /// - Throws: `YAMLError`, also for duplicate keys and a second document.
    package static func read(_ bytes: [UInt8]) throws(YAMLError) -> YAMLNode? {
        guard bytes.count <= bytesMax else {
            throw YAMLError(line: 1, problem: "the file is larger than \(bytesMax) bytes")
        }
        return try bytes.withUnsafeBufferPointer { buffer throws(YAMLError) -> YAMLNode? in
            // Created, used and deleted on this thread within this call. libyaml keeps pointers to
            // the parser, so its address must not change, and to the input, which lives as long as
            // the closure.
            let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
            defer { parser.deallocate() }
            guard yaml_parser_initialize(parser) == 1 else {
                throw YAMLError(line: 1, problem: "there is not enough memory")
            }
            defer { yaml_parser_delete(parser) }
            yaml_parser_set_input_string(parser, buffer.baseAddress, buffer.count)
            var reader = YAMLReader(parser: parser, bytes: bytes)
            let document = try reader.next()
            // What follows may be wrong, or a second document.
            _ = try reader.next()
            return document
        }
    }

    private init(parser: UnsafeMutablePointer<yaml_parser_t>, bytes: [UInt8]) {
        self.parser = parser
        self.bytes = bytes
    }

    /// The next node; nil at the end of the sequence, the mapping or the text.
    private mutating func next(isKey: Bool = false) throws(YAMLError) -> YAMLNode? {
        var event = yaml_event_t()
        guard yaml_parser_parse(parser, &event) == 1 else { throw syntaxError }
        // The event's strings are copied before they are freed here.
        defer { yaml_event_delete(&event) }
        let line = Int(event.start_mark.line) + 1
        switch event.type {
        case YAML_SCALAR_EVENT:
            let scalar = event.data.scalar
            try refuse(tag: scalar.tag, line)
            let text = UnsafeBufferPointer(start: scalar.value, count: scalar.length)
            let content: YAMLNode.Content = .scalar(
                String(decoding: text, as: UTF8.self),
                isPlain: scalar.style == YAML_PLAIN_SCALAR_STYLE)
            return try counted(YAMLNode(content: content, line: line), scalar.anchor)
        case YAML_SEQUENCE_START_EVENT:
            let start = event.data.sequence_start
            try refuse(tag: start.tag, line)
            try enter(line, isKey: isKey)
            var elements: [YAMLNode] = []
            while let element = try next() { elements.append(element) }
            depth -= 1
            return try counted(YAMLNode(content: .sequence(elements), line: line), start.anchor)
        case YAML_MAPPING_START_EVENT:
            let start = event.data.mapping_start
            try refuse(tag: start.tag, line)
            try enter(line, isKey: isKey)
            let members = try members()
            depth -= 1
            return try counted(YAMLNode(content: .mapping(members), line: line), start.anchor)
        case YAML_ALIAS_EVENT: return try node(named: event.data.alias.anchor, line)
        case YAML_DOCUMENT_START_EVENT where hasDocument:
            throw YAMLError(
                line: line, problem: "a second document begins here, but only one is allowed")
        case YAML_STREAM_START_EVENT, YAML_DOCUMENT_START_EVENT, YAML_DOCUMENT_END_EVENT:
            hasDocument = hasDocument || event.type == YAML_DOCUMENT_START_EVENT
            return try next()
        default: return nil
        }
    }

    private mutating func members() throws(YAMLError) -> [YAMLNode.Member] {
        var members: [YAMLNode.Member] = []
        var keys: Set<[UInt8]> = []
        while let key = try next(isKey: true) {
            guard case .scalar(let text, _) = key.content else { throw Self.wrongKey(key.line) }
            guard keys.insert(Array(text.utf8)).inserted else {
                throw YAMLError(line: key.line, problem: "the key \"\(text)\" is duplicated")
            }
            guard let value = try next() else { break }
            members.append(YAMLNode.Member(key: text, line: key.line, value: value))
        }
        return members
    }

    private mutating func enter(_ line: Int, isKey: Bool) throws(YAMLError) {
        if isKey { throw Self.wrongKey(line) }
        guard depth < Self.depthMax else {
            throw YAMLError(
                line: line, problem: "there are more than \(Self.depthMax) levels of nesting")
        }
        depth += 1
    }

    /// The node that an alias stands for.
    private mutating func node(
        named name: UnsafeMutablePointer<yaml_char_t>, _ line: Int
    ) throws(YAMLError) -> YAMLNode {
        aliases += 1
        guard aliases <= Self.aliasesMax else {
            throw YAMLError(line: line, problem: "there are more than \(Self.aliasesMax) aliases")
        }
        guard let node = anchors[String(cString: name)] else {
            throw YAMLError(line: line, problem: "the alias has no complete anchor before it")
        }
        nodes += node.size - 1
        return try counted(node, nil)
    }

    private mutating func counted(
        _ node: YAMLNode, _ anchor: UnsafeMutablePointer<yaml_char_t>?
    ) throws(YAMLError) -> YAMLNode {
        nodes += 1
        guard nodes <= Self.nodesMax else {
            throw YAMLError(line: node.line, problem: "there are more than \(Self.nodesMax) values")
        }
        if let anchor { anchors[String(cString: anchor)] = node }
        return node
    }

    private static func wrongKey(_ line: Int) -> YAMLError {
        YAMLError(line: line, problem: "a key must be a single word")
    }

    private func refuse(tag: UnsafeMutablePointer<yaml_char_t>?, _ line: Int) throws(YAMLError) {
        if tag == nil { return }
        throw YAMLError(line: line, problem: "tags (words that begin with !) are not supported")
    }

    private var syntaxError: YAMLError {
        let isUndecoded = parser.pointee.error == YAML_READER_ERROR
        let mark = parser.pointee.problem_mark
        return YAMLError(
            saying: parser.pointee.problem.map { String(cString: $0) } ?? "not valid YAML",
            in: bytes, undecoded: isUndecoded ? Int(parser.pointee.problem_offset) : nil,
            at: (Int(mark.line), Int(mark.column)))
    }
}
