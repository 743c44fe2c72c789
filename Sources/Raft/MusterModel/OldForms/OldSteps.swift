/// The steps that releases without seats keep in the record of a change. No rule adds any.
package struct OldSteps: Hashable, Sendable {
    /// The step for the whole node; nil if there is none.
    @Boxed package var whole: Step?
    package var byGroup = SortedMap<GroupID, Step>()

    package init() {}

    package var isEmpty: Bool { byGroup.isEmpty && whole == nil }
}
