internal import MusterModel
internal import MusterWire

extension StartProspect {
    /// Reads the output of the program `checkStart`. Only a line of the form `{"settings":[…]}` has a meaning.
    init(printed lines: [String], by program: String) {
        self.init()
        let line = lines.last { $0.filter { !$0.isWhitespace }.hasPrefix(#"{"settings":["#) }
        guard let line else { return }
        do throws(JSONReadError) {
            settings = try JSONReader().read(Array(line.utf8), .input) {
                root throws(JSONReadError) -> [EngineSetting] in
                var object = try root.object()
                return try [EngineSetting](reading: object.required("settings"))
            }
        } catch {
            problems = [
                NodeProblem(
                    .other, kind: "settingsInvalid", "\(program) prints invalid settings: \(error)")
            ]
        }
    }
}
