internal import CConsoleFiles
package import MusterHTTP

/// The files of the web console. They are part of the program.
package enum ConsolePage {
    /// One file, ready to be sent.
    package struct Asset: Sendable {
        package let type: String
        /// The entity tag. It changes with the content.
        package let tag: String
        package let body: HTTPBody

        fileprivate init(_ file: console_file) {
            type = String(cString: file.type)
            let bytes = Array(String(cString: file.bytes).utf8)
            body = HTTPBody(bytes)
            // FNV-1a is sufficient, because the tag only has to differ between versions of the
            // program.
            let digest = bytes.reduce(0xCBF2_9CE4_8422_2325 as UInt64) {
                ($0 ^ UInt64($1)) &* 0x0000_0100_0000_01B3
            }
            tag = "\"" + String(digest, radix: 16) + "\""
        }
    }

    private static let assets: [String: Asset] = {
        var assets: [String: Asset] = [:]
        while let file = console_file_at(assets.count)?.pointee {
            assets[String(cString: file.path)] = Asset(file)
        }
        return assets
    }()

    /// Returns the file at a path of the server; nil if there is none.
    package static func asset(at path: [String]) -> Asset? {
        path.count > 1 ? nil : assets[path.first ?? ""]
    }
}
