import Glibc
import MusterRuntime

extension ProcessContext {
    /// The real process. A closed pipe and a file at its size limit become errors instead of
    /// signals, and the standard streams are open.
    package static func live() -> ProcessContext {
        signal(SIGPIPE, SIG_IGN)
        signal(SIGXFSZ, SIG_IGN)
        holdStandardStreams()
        var context = ProcessContext(words: Array(CommandLine.arguments.dropFirst()))
        var entry = environ
        // The C library's array of variables, read once at start, before there are other threads.
        while let variable = entry.pointee {
            let text = String(cString: variable)
            let name = text.prefix { $0 != "=" }
            context.environment[String(name)] = String(text.dropFirst(name.count + 1))
            entry += 1
        }
        context.outputIsTerminal = isatty(STDOUT_FILENO) == 1
        context.errorIsTerminal = isatty(STDERR_FILENO) == 1
        context.tableWidth = columns()
        context.width = min(context.tableWidth ?? 80, 120)
        context.readFile = read(path:)
        context.writeOutput = { (text) throws(OutputProblem) in try write(text, to: STDOUT_FILENO) }
        // Messages are lost if standard error is closed.
        context.writeError = { text in try? write(text, to: STDERR_FILENO) }
        context.writeFile = write(path:text:)
        context.stopSignals = [.interrupt, .terminate]
        return context
    }

    /// Replaces closed standard streams by one that cannot be written. Otherwise the next opened
    /// file or socket would get the output.
    private static func holdStandardStreams() {
        for descriptor in STDIN_FILENO...STDERR_FILENO where fcntl(descriptor, F_GETFD) < 0 {
            // `open` uses the lowest free number, which is the missing one.
            _ = open("/dev/null", O_RDONLY)
        }
    }

    /// Nil without a terminal, or if its width is unknown.
    private static func columns() -> Int? {
        var size = winsize()
        guard ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0, size.ws_col >= 20 else {
            return nil
        }
        return Int(size.ws_col)
    }

    private static func write(_ text: String, to descriptor: Int32) throws(OutputProblem) {
        var bytes = Array(text.utf8)[...]
        while !bytes.isEmpty {
            let written = bytes.withUnsafeBytes {
                Glibc.write(descriptor, $0.baseAddress, $0.count)
            }
            if written >= 0 {
                bytes.removeFirst(written)
            } else if errno == EPIPE {
                throw .readerGone
            } else if errno == EAGAIN {
                // Another process made the terminal or pipe non-blocking.
                var poller = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
                poll(&poller, 1, -1)
            } else if errno != EINTR {
                throw .failed(String(cString: strerror(errno)))
            }
        }
    }

    private static func read(path: String) throws(FileProblem) -> [UInt8] {
        let count = 256 * 1024 + 1
        do {
            return path == "-"
                ? try FileContent.read(from: STDIN_FILENO, upTo: count)
                : try FileContent.read(path, upTo: count)
        } catch {
            throw FileProblem(code: error.code)
        }
    }

    private static func write(path: String, text: String) throws(FileProblem) {
        var folder = path.hasPrefix("/") ? "/" : ""
        for name in path.split(separator: "/").dropLast() {
            folder += name + "/"
            guard mkdir(folder, 0o777) == 0 || errno == EEXIST else { throw .ofSystem }
        }
        let descriptor = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o666)
        guard descriptor >= 0 else { throw .ofSystem }
        defer { close(descriptor) }
        do {
            try write(text, to: descriptor)
        } catch {
            throw .failed("\(error)")
        }
    }
}
