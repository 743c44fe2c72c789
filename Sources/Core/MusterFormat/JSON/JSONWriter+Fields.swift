// Writes the fields of a message. Most functions are not inlined, as for reading.

extension JSONWriter: FieldVisitor {
    package typealias Failure = Never

    @inline(never)
    package mutating func callAsFunction<Value: WireForm>(
        _ name: StaticString, _ value: inout Value, _ about: StaticString
    ) {
        self.name(name)
        value.write(to: &self)
    }

    @inline(never)
    package mutating func callAsFunction<Value: WireForm>(
        _ name: StaticString, _ value: inout Value?, _ about: StaticString
    ) {
        if value == nil { return }
        self.name(name)
        value?.write(to: &self)
    }

    @inline(never)
    package mutating func callAsFunction<Value: WireForm & Equatable>(
        _ name: StaticString, _ value: inout Value, default initial: Value,
        _ about: StaticString
    ) {
        if value != initial { self(name, &value, about) }
    }

    @inline(__always)
    package mutating func callAsFunction<Value: WireForm>(
        _ name: StaticString, keeping value: inout Value, _ about: StaticString
    ) {
        self(name, &value, about)
    }

    @inline(__always)
    package mutating func constant(
        _ name: StaticString, _ text: StaticString, _ about: StaticString
    ) {
        self.name(name)
        string(word: text)
    }

    @inline(__always)
    package mutating func union<Union: WireUnion>(_ value: inout Union) {
        tag = Union.tag
        value.visitCase(&self)
    }

    @inline(__always)
    package mutating func kind(_ word: StaticString, _ about: StaticString) {
        guard let tag else { return }
        self.tag = nil
        constant(tag, word, about)
    }

    @inline(__always)
    package mutating func set<Value>(_ value: inout Value, to new: @autoclosure () -> Value) {}
}
