// Generated from docs/GLOSSARY.md by `MUSTER_REWRITE=1 scripts/test guides`.

extension Glossary {
    /// One term on each line: its words, a bar, and its meaning.
    static let rows = """
        cluster | the unit of consistency: one chain of decisions in one journal partition
        group | one Raft group, for example one shard
        node | a process with a name, a disk and a start
        engine | the system that replicates the data and has the Raft groups: etcd, RabbitMQ, \
        Kafka's controllers or your own
        disk, store | a node's data directory, known by a random id of 32 hex digits. A node that \
        has lost its data has a new disk. JSON and options call the id `store`
        start | the incarnation of a node: a counter in its data directory
        incarnation of a group | a text that tells a group from earlier and later groups with its \
        name
        stray server | a server that leads a separate group with a known name. Its view does not \
        count
        process, boot | one run of a node, known by a random id of 32 hex digits. JSON and options \
        call the id `boot`
        role | voter; replica: a learner that is promoted only by request; readonly: a learner \
        that is never promoted
        learner, voter | a member of a Raft configuration without or with a vote
        configuration, version | the list of the members of a group. Its version is the Raft term \
        and the log entry as of which it holds: `3.4267` is entry 4267 of term 3
        membership, standing | how far a node is in or out: known, joining, member, leaving, \
        removing, removed
        tombstone, tombstoned | the record of why a disk was removed. It is kept forever. The \
        refusal `tombstoned` means that this disk returns only by request, with the command `add`
        policy | the settings of a cluster: who may join, delays, limits, and what automation may \
        do. The command `configure` sets it
        standalone | a cluster without a policy: facts are recorded, nothing is commanded. The \
        command `configure` ends this
        event | a fact that was published, or a part of a decision: one change of the state
        fact | an event reported by a node, an agent or an observer
        observation, view, confirmed, unconfirmed | a leader's report about its group. Confirmed: \
        the leader checked with a majority. Usable: valid for a proof. Settled: valid to resolve \
        an unknown outcome
        evidence | soft state: the last heartbeats and the observations of leaders. It is stored \
        in the journal only as part of decisions
        heard, suspected, down | a node is heard while its heartbeats arrive. After one lease of \
        silence it is suspected, after three it is down
        needed, spare | how many voters of a group are a majority; how many healthy ones may fail \
        before it is lost
        lease | how long a heartbeat counts as a sign of life
        probe | a check of a service from outside, without an agent
        trust delay | how long a node that came back is neither promoted nor given a leadership \
        (rule 4.6)
        flap score, damped, unstable | a measure of how often a node went down recently. A node \
        with a high score is unstable, in JSON and options `damped`: automation does not rely on \
        it (rule 3.8)
        drift | a change of a group that Muster did not make. It is adopted and reported
        blind | the state of a manager that may be cut off: too many of its nodes fell silent \
        together, or it reads late. No node is removed meanwhile
        manager | the process that decides
        decision | one journal record: an input and all events that follow from it
        journal | the topic with all decisions
        append, appended | to write a record to the end of a topic. In JSON, `appended` is the \
        time of that, or the outcome of a request that was sent without waiting for its answer
        chain, head | the accepted records of a cluster, each with the hash of the previous one; \
        the last of them
        accepted, void | a journal record that extends the head of its cluster is accepted. Every \
        reader ignores all other records: they are void
        seq | the number of a decision in the chain of its cluster
        snapshot | a stored projection, which saves reading the whole journal
        state hash | a checksum of a projection. Readers with the same state have the same one
        projection | the current state, computed from the journal
        ahead | a manager's state of a cluster with its own decisions that were not read back yet
        reset | a manager discards its decisions in flight and decides their inputs again
        considered | the position up to which a manager had processed the inputs when it made a \
        decision
        checkpoint | the positions from which a manager resumes reading inputs
        wake-up, subject | a check because of time or new evidence; the item that it checks: \
        liveness, a removal, a change, or the seats of a group
        quarantine | the topic for malformed input, with its bytes and the reason
        request | a change that an operator or a program asks for. In `MusterClient`, a wish is \
        the content of a request, without requester and reason
        answer | the outcome of a request, as reported to the program that sent it
        change, saga | the record of who wants which change of a node, and which requests wait for \
        it. JSON and the names of events call it `saga`. A move is the same for one replica of a \
        group
        seat | what is wanted of a node in a group, such as to vote or to be out: see wanted seats
        step | the current work on a seat, for example the copy of the data or the promotion
        proof | the calculation that allows or forbids a change. It is stored in the decision
        target size, desired | the wanted number of voters of a group
        minimum, floor | the number of voters that a removal must leave. Only a request can \
        override it, with `--below-floor`
        refusal | the reason why something is not done: a code and a sentence
        rule | a numbered section of membership-rules.md, such as 5.2. In proposals: a kind of \
        automation
        mode | whether a kind of automation, such as join or removal, observes, proposes or acts
        proposal | a request that automation has prepared and an operator may approve
        hold, pause | automation ignores one node; all automation of a cluster only observes. Both \
        expire
        permit | one owner's permission to stop a node. The node counts as away until its last \
        permit has ended (rule 7.11)
        protected group | a group that the engine places itself, such as a stream. Muster does not \
        change it, but checks it before a node stops or leaves
        veto, vetoed | the refusal of a stop by the engine's own check. The agent asks that check \
        in addition to Muster's proof
        agent | the process beside a node that publishes its facts and carries out commands
        command | a task for an agent, with an id, an executor, a deadline and requirements for \
        the leader's state
        executor | the part of an agent that controls the engine: by hooks, or through the API of \
        etcd
        hook | a local program that carries out one kind of command
        note | an entry in the agent's local journal: a command was begun, ended or reported
        in doubt | a command with an unknown outcome. Its group is closed until a settled \
        observation
        binding | the disk that a member of etcd uses, recorded in etcd
        supervisor | the program that started the process and waits for its readiness, for example \
        systemd
        audit, finding | a check whether the journal contains what was decided; a difference that \
        it found
        auditor | whoever checks the journal: with the commands `replay`, `verify` and `at`
        repeated decisions | the decisions that an audit has made again from their inputs, to \
        compare the results
        pending, unproved | an input that no manager has read yet; one of which an audit cannot \
        tell whether it needed a decision. Neither is an error
        back-test | a replay of the recorded inputs under another policy
        """
}
