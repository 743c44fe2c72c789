extension GroupEvidence {
    /// A leader's view, with its place in the log. Every condition of a proof reads it.
    package struct Observation: Hashable, Sendable {
        private var fields: CopyOnWrite<Fields>

        private struct Fields: Hashable, Sendable {
            var heard: Evidence.Heard
            var leader: NodeIdentity
            var term: Term
            var view: LeaderView
            var commitBefore: LogIndex?
        }

        package init(
            heard: Evidence.Heard, leader: NodeIdentity, term: Term, view: LeaderView,
            commitBefore: LogIndex?
        ) {
            fields = CopyOnWrite(
                Fields(
                    heard: heard, leader: leader, term: term, view: view,
                    commitBefore: commitBefore))
        }

        package var heard: Evidence.Heard {
            get { fields.shared.value.heard }
            _modify { yield &fields.own.value.heard }
        }

        package var leader: NodeIdentity {
            get { fields.shared.value.leader }
            _modify { yield &fields.own.value.leader }
        }

        package var term: Term {
            get { fields.shared.value.term }
            _modify { yield &fields.own.value.term }
        }

        package var view: LeaderView {
            get { fields.shared.value.view }
            _modify { yield &fields.own.value.view }
        }

        /// The commit index of the previous confirmed view of the same term; nil for the first.
        package var commitBefore: LogIndex? {
            get { fields.shared.value.commitBefore }
            _modify { yield &fields.own.value.commitBefore }
        }
    }
}
