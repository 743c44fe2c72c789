import MusterCommandLine
import MusterHTTP
import MusterReading
import MusterRuntime
import MusterViews

extension APICall {
    /// Runs the command. If there are more rows or decisions after the requested part, the header
    /// Link contains the address of the next part.
    func answer(by program: Program, on log: SharedLog) async -> HTTPResponse {
        do {
            var next: HTTPRequest.Field?
            // Checked before the command runs. Otherwise, a decision that is made in between could
            // be missing from this answer and from the next part.
            if let number = following, await log.hasDecision(number, of: cluster) {
                next = .init("from", "\(number)")
            }
            let (code, results) = try await log.results(of: input, rows: page.window, by: program)
            var value = ResultValue.array(results)
            let command = program.command(at: [input.command])
            if let layout = command?.layout, let only = results.first {
                value = layout.rows.map { part(of: only, $0, &next) } ?? only
            }
            // A dry run that predicts a rejection was still successful.
            let status = isDry && !results.isEmpty ? 200 : code.status
            let download = wantsCSV ? command.flatMap { csv(value, of: $0, status: status) } : nil
            let response = download ?? HTTPResponse.json(value, status: status)
            return next.map { response.with("Link", link(to: $0)) } ?? response
        } catch {
            return .problem(CommandError.of(error))
        }
    }

    /// Nil for a command without a result.
    private func csv(_ value: ResultValue, of command: Command, status: Int) -> HTTPResponse? {
        guard let csv = command.csv else { return nil }
        // A command without a layout has an array of items.
        let rows =
            command.layout.map { layout in layout.rows.map { value[$0]?.elements ?? [] } ?? [value]
            }
            ?? value.elements
        return HTTPResponse(status, "text/csv", csv.header + csv.lines(rows))
            .with("Content-Disposition", "attachment; filename=\"\(command.name).csv\"")
    }

    /// Returns the result without the row after the page.
    private func part(
        of value: ResultValue, _ rows: ResultPath, _ next: inout HTTPRequest.Field?
    ) -> ResultValue {
        guard let count = page.count else { return value }
        return value.changingRows(at: rows) { rows in
            if rows.count > count { next = .init("skip", "\(page.from + count)") }
            return rows.prefix(count)
        }
    }

    private func link(to next: HTTPRequest.Field) -> String {
        let fields = query.filter { $0.name != next.name } + [next]
        let texts = fields.map { HTTPTarget.encode($0.name) + "=" + HTTPTarget.encode($0.value) }
        return "<?\(texts.joined(separator: "&"))>; rel=\"next\""
    }
}

extension HTTPResponse {
    /// Creates the error response for an error of a command.
    static func problem(_ error: any Error) -> HTTPResponse {
        guard let error = error as? CommandError else { return .problem(500, "the request failed") }
        return .problem(error.exitCode.status, error.message.text, advice: error.advice?.text)
    }
}

extension ExitCode {
    /// The HTTP status for the exit code of a command.
    fileprivate var status: Int {
        switch self {
        case .ok, .unhealthy: 200
        case .timedOut: 202
        case .usage: 400
        case .notPermitted: 403
        case .notFound: 404
        case .conflict, .altered, .unconfirmed: 409
        case .unreachable: 503
        case .failed, .interrupted, .terminated: 500
        }
    }
}
