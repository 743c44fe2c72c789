internal import CYAML
import MusterRuntime

/// Writes results as YAML that readers of versions 1.1 and 1.2 understand like the JSON. Everything
/// but plain words is quoted.
package enum YAMLRendering {
    /// Returns a complete document.
    package static func page(_ value: ResultValue) -> String {
        let emitter = YAMLEmitter()
        emitter.emit { yaml_stream_start_event_initialize($0, YAML_UTF8_ENCODING) }
        emitter.emit { yaml_document_start_event_initialize($0, nil, nil, nil, 1) }
        emitter.write(value)
        emitter.emit { yaml_document_end_event_initialize($0, 1) }
        // libyaml leaves marks of the writing direction as they are. They are all in quotes.
        return String(decoding: emitter.output, as: UTF8.self).unicodeScalars.map { scalar in
            if scalar == "\n" || !EscapedText.isHidden(scalar) { return String(scalar) }
            let digits = String(scalar.value, radix: 16, uppercase: true)
            return "\\U" + String(repeating: "0", count: 8 - digits.count) + digits
        }.joined()
    }
}
