/// Words of a line that a person is told to type.
package enum ShellWords {
    /// Quotes a word for the shell, if necessary.
    package static func quoted(_ word: String) -> String {
        let isPlain = word.unicodeScalars.allSatisfy {
            switch $0 {
            case "a"..."z", "A"..."Z", "0"..."9", ".", "_", "-", ":", "/", "=", "@", "+", ",": true
            default: false
            }
        }
        if isPlain && !word.isEmpty { return word }
        // A single quote needs double quotes. For the shell it is one also before a combining mark.
        let parts = word.unicodeScalars.split(separator: "'", omittingEmptySubsequences: false)
        return "'" + parts.map { String($0) }.joined(separator: #"'"'"'"#) + "'"
    }
}
