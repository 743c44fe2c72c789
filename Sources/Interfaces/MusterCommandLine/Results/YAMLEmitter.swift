internal import CYAML
import MusterRuntime

/// libyaml's emitter, for one document. This object owns its memory, and one thread uses it.
final class YAMLEmitter {
    private let emitter = UnsafeMutablePointer<yaml_emitter_t>.allocate(capacity: 1)
    private(set) var output: [UInt8] = []

    init() {
        yaml_emitter_initialize(emitter)
        yaml_emitter_set_unicode(emitter, 1)
        yaml_emitter_set_width(emitter, -1)
        yaml_emitter_set_output(
            emitter,
            { owner, bytes, count in
                guard let owner else { return 0 }
                Unmanaged<YAMLEmitter>.fromOpaque(owner).takeUnretainedValue().output +=
                    UnsafeBufferPointer(start: bytes, count: count)
                return 1
            }, Unmanaged.passUnretained(self).toOpaque())
    }

    deinit {
        yaml_emitter_delete(emitter)
        emitter.deallocate()
    }

    func emit(_ make: (UnsafeMutablePointer<yaml_event_t>) -> Int32) {
        var event = yaml_event_t()
        let isWritten = make(&event) == 1 && yaml_emitter_emit(emitter, &event) == 1
        precondition(isWritten, "libyaml has no memory")
    }

    func write(_ value: ResultValue) {
        switch value {
        case .object(let members):
            emit { yaml_mapping_start_event_initialize($0, nil, nil, 1, YAML_BLOCK_MAPPING_STYLE) }
            for member in members {
                write(.text(member.name))
                write(member.value)
            }
            emit(yaml_mapping_end_event_initialize)
        case .array(let elements):
            emit {
                yaml_sequence_start_event_initialize($0, nil, nil, 1, YAML_BLOCK_SEQUENCE_STYLE)
            }
            for element in elements { write(element) }
            emit(yaml_sequence_end_event_initialize)
        case .text(let text): write(text, isPlain: Self.isWord(text))
        case .id(let number): write("\(number)", isPlain: false)
        case .time(let time): write(RFC3339.text(milliseconds: time), isPlain: false)
        case .number, .duration, .flag: write(JSONRendering.line(value), isPlain: true)
        }
    }

    private func write(_ text: String, isPlain: Bool) {
        let style = isPlain ? YAML_PLAIN_SCALAR_STYLE : YAML_DOUBLE_QUOTED_SCALAR_STYLE
        emit {
            yaml_scalar_event_initialize($0, nil, nil, text, Int32(text.utf8.count), 1, 1, style)
        }
    }

    /// Whether no reader takes it for a number, a time or a truth value. libyaml does not know about these.
    private static func isWord(_ text: String) -> Bool {
        let reserved = ["y", "n", "yes", "no", "on", "off", "true", "false", "null"]
        return text.first?.isLetter == true && !reserved.contains(text.lowercased())
            && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_-./".contains($0)) }
    }
}
