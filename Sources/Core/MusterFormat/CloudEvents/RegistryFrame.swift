/// The frame that serializers of a schema registry add before the JSON: a zero byte and the id of
/// the schema, together five bytes.
package enum RegistryFrame {
    /// The size of the frame of a value: 5 or 0. JSON never starts with a zero byte.
    package static func size(of value: UnsafeRawBufferPointer) -> Int {
        value.count >= 5 && value[0] == 0 ? 5 : 0
    }

    /// The value without its frame.
    package static func document(in value: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(rebasing: value.dropFirst(size(of: value)))
    }
}
