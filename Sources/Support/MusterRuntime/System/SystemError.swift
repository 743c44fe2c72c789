internal import Glibc

/// Why a call of the system has failed.
package struct SystemError: Error, Hashable, CustomStringConvertible {
    /// A value of `errno`.
    package let code: Int32

    /// The error of this thread's last call.
    static var last: SystemError { SystemError(code: errno) }

    package var description: String { String(cString: strerror(code)) }
}
