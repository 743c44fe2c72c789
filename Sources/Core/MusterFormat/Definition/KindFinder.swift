/// Finds the name of a union's case. It ignores the fields.
struct KindFinder: FieldVisitor {
    typealias Failure = Never

    private(set) var word: StaticString = ""

    mutating func kind(_ word: StaticString, _ about: StaticString) { self.word = word }

    func callAsFunction<Value>(_: StaticString, _: inout Value, _: StaticString) {}
    func callAsFunction<Value>(_: StaticString, _: inout Value?, _: StaticString) {}
    func callAsFunction<Value>(
        _: StaticString, _: inout Value, default _: Value, _: StaticString
    ) {}
    func callAsFunction<Value>(_: StaticString, keeping _: inout Value, _: StaticString) {}
    func constant(_: StaticString, _: StaticString, _: StaticString) {}
    func union<Union>(_: inout Union) {}
    func set<Value>(_: inout Value, to _: @autoclosure () -> Value) {}
}
