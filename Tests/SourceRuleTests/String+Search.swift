import Glibc

extension String {
    /// Like `contains`, but by bytes. In a debug build, `contains` takes seconds for the sources of the package.
    func includes(_ part: String) -> Bool { withCString { strstr($0, part) != nil } }
}
