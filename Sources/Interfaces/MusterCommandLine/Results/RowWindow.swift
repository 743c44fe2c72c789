/// The rows of a result that its receiver wants. A command need not make the others.
package struct RowWindow: Hashable, Sendable {
    /// How many rows are left out at the start.
    package var skip: Int
    /// How many follow at most.
    package var count: Int

    /// All rows.
    package static let all = RowWindow(skip: 0, count: .max)

    package init(skip: Int, count: Int) {
        self.skip = skip
        self.count = count
    }

    /// The wanted ones among all rows.
    package func part<Rows: Collection>(of rows: Rows) -> Rows.SubSequence {
        rows.dropFirst(skip).prefix(count)
    }
}
