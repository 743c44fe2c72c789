/// Lets Swift Testing run four tests at a time, unless the environment or an option says otherwise.
///
/// `swift test` runs all suites in one process, and would begin all their tests at once. Those that
/// compute would then starve those that wait for a lease. A manifest cannot set that limit, so this
/// function runs when the program of the tests is loaded.
void muster_limit_test_width(void);
