------------------------------ MODULE Journal ------------------------------
(* The journal protocol of Muster. The log orders records, but does not support conditional
   appends. The protocol adds them: a record says which record it extends, and all readers ignore
   the same records.

   This model contains the topics for inputs, the journal, snapshots and commands; any number of
   managers, each with the state of `DecisionLoop`, its `ClusterPipeline`s and its
   `ChainReader`; the messages between them; and one agent. Actions have the names of the
   functions in Sources/Core/MusterManagerCore and Sources/Core/MusterChain.

   Budget limits how often each fault occurs. These faults are possible:

   - A manager crashes at any point and restarts.
   - A manager pauses at any point, for any time. In the model it then takes no step. So a
     manager that lost its partitions long ago may resume and write.
   - An append fails. Its record is not in the log, is added later, or was added in spite of the
     error.
   - A record is appended twice.
   - Appends of one producer arrive in another order. Records that a crash or a replaced producer
     left behind arrive in any order, late or never.
   - An acknowledgement is late.
   - Several managers own the same partition, and partitions change their owner.

   The model omits parts that do not affect correctness: which manager has its turn
   (`isYielding`), the pause after a failed append, the limits of queues, a log that lost its
   end, and the quarantine. A hash is represented by the record itself with everything before it,
   so each record contains its whole chain. The model divides one turn of the loop into single
   steps. This allows more sequences than the program has, and never fewer. *)

EXTENDS Naturals, Sequences, FiniteSets, TLC

(* A world: its managers and clusters, the inputs that arrive, and how often each fault occurs.
   The checked worlds are in Worlds.tla and worlds/. *)
CONSTANTS
    Managers, Clusters, Partitions,
    Home,           \* [Clusters -> Partitions], from the header of the journal
    HomeGrown,      \* the same, computed with the partitions that the topic has later
    Plan,           \* the inputs that arrive: a sequence of [p, cluster, kind]
    Begun,          \* how many of them exist at the beginning
    Budget,         \* the maximum number of each event and fault
    Window,         \* decisions of a cluster in flight: ManagerSettings.windowMax
    Prompt,         \* whether an append is acknowledged immediately
    Shared,         \* whether every manager always owns every partition
    Old,            \* managers that do not know an event of a newer version
    Delay,          \* the duration of a deadline
    Limit,          \* how long after its decision a command may be begun
    Steady          \* managers that take every possible step in the end (fairness)

(* - inputs: the records of each partition, with the length of their cluster's chain (`head`) and
     the time when they were appended. Offsets start at 1. A position n means that n inputs were
     read.
   - journal: the records of each partition, as [cluster, chain].
   - accepted: the accepted records of each cluster, as seen by a reader that reads everything at
     once. Managers are compared with it.
   - orphans: records that nobody waits for, and that may still be appended.
   - checkpoints, snapshots, commands: everything that was ever written, because compaction may
     keep any of it.
   - agent: the commands that it has carried out, and the ids that it has stored before.
   - grown: whether the journal's topic got more partitions.
   - now: the clock of the broker.
   - left: the rest of Budget. *)
VARIABLES
    inputs, journal, accepted, managers, orphans, checkpoints, snapshots, commands, agent,
    grown, now, left

vars == <<inputs, journal, accepted, managers, orphans, checkpoints, snapshots, commands, agent,
          grown, now, left>>

Max(a, b) == IF a > b THEN a ELSE b
Min(a, b) == IF a < b THEN a ELSE b
Least(S) == CHOOSE x \in S : \A y \in S : x <= y
Last(s) == s[Len(s)]
Take(s, n) == SubSeq(s, 1, n)
IsPrefix(s, t) == Len(s) <= Len(t) /\ Take(t, Len(s)) = s
Zero == [p \in Partitions |-> 0]
Upper(a, b) == [p \in Partitions |-> Max(a[p], b[p])]
Without(s, i) == Take(s, i - 1) \o SubSeq(s, i + 1, Len(s))

----------------------------------------------------------------------------
(* THE CORE. A cluster is a switch. That is sufficient for inputs whose effect depends on the
   state.

   - `toggle` always has an effect. `whenOn` and `whenOff` have an effect in one of the two
     states.
   - `order` requests a command, and `done` reports its result. `forget` deletes the cluster.
   - `timer` and `heard` are inputs of the manager itself, without a record. `timer` has an
     effect if the switch was on for Delay. `heard` represents new evidence, such as a heartbeat
     of a silent node. It has an effect if the switch is off.

   The state also contains `next` (for each input partition, how far it was considered), `at`
   (the time of the last decision), the deadline, and the outstanding commands. *)
Nothing == "nothing"

Begin == [on |-> FALSE, next |-> Zero, at |-> 0, due |-> 0, outstanding |-> {}]

(* `ClusterFold.evolve`: a decision contains how far the inputs of each topic and partition were
   considered. This becomes `next`. *)
NextAfter(next, considered) == Upper(next, considered)

Evolve(state, decision, seq) ==
    [on |-> CASE decision.event = "toggled" -> ~state.on
              [] decision.event \in {"noticed", "novel"} -> TRUE
              [] decision.event \in {"expired", "forgotten"} -> FALSE
              [] OTHER -> state.on,
     next |-> NextAfter(state.next, decision.considered),
     at |-> decision.at,
     due |-> IF decision.event \in {"toggled", "noticed", "novel"}
             THEN decision.at + Delay ELSE state.due,
     outstanding |-> CASE decision.event = "ordered" -> state.outstanding \cup {seq}
                       [] decision.event = "finished" -> state.outstanding \ {decision.arg}
                       [] OTHER -> state.outstanding]

RECURSIVE Fold(_)
Fold(chain) ==
    IF chain = <<>> THEN Begin
    ELSE Evolve(Fold(Take(chain, Len(chain) - 1)), Last(chain), Len(chain))

(* A reader keeps the list of accepted decisions of each cluster. The list represents the head,
   because the hash of the last record covers all earlier ones. A reader keeps the head forever,
   also when its cluster was forgotten. *)
Chain(log) == log

StateOf(log) == Fold(Chain(log))

Says(state, kind, arg, at) ==
    CASE kind = "toggle" -> "toggled"
      [] kind = "whenOn" -> IF state.on THEN "marked" ELSE Nothing
      [] kind = "whenOff" -> IF state.on THEN Nothing ELSE "marked"
      [] kind = "order" -> "ordered"
      [] kind = "done" -> IF arg \in state.outstanding THEN "finished" ELSE Nothing
      [] kind = "forget" -> "forgotten"
      [] kind = "timer" -> IF state.on /\ state.due <= at THEN "expired" ELSE Nothing
      [] kind = "heard" -> IF state.on THEN Nothing ELSE "noticed"
      [] kind = "heardNew" -> IF state.on THEN Nothing ELSE "novel"

(* `ClusterState.decide` ignores inputs that the state has already considered. So it does not
   matter which manager reads an input, how often, or from which position. *)
IsPassed(state, x) == x.offset <= state.next[x.p]

Decide(state, x, kind, arg, at) ==
    IF x.offset > 0 /\ IsPassed(state, x) THEN Nothing ELSE Says(state, kind, arg, at)

(* `JournalEnvelope.extends`: the compare-and-swap operation. A record is accepted if its
   sequence number and hash extend the reader's head. Otherwise it is void, for every reader and
   forever. *)
Extends(record, log) ==
    /\ Len(record.chain) = Len(Chain(log)) + 1
    /\ Take(record.chain, Len(record.chain) - 1) = Chain(log)

(* Only the envelope determines whether a record is accepted. If an accepted record contains an
   event that the reader's version does not know, the cluster stops for this reader
   (`Reading.stopped`). The record is never skipped, and later records of the cluster are not
   read. *)
Understands(m, decision) == ~(m \in Old /\ decision.event = "novel")

Stopped(m, log) == log # <<>> /\ ~Understands(m, Last(log))

ReadAs(m, log, record) ==
    IF ~Stopped(m, log) /\ Extends(record, log) THEN Append(log, Last(record.chain)) ELSE log

(* The journal partition of a cluster, as a manager computes it. The number of partitions comes
   from the journal's header. The current number of partitions of the topic does not matter. *)
HomeSeen(mgr, c) == Home[c]

RECURSIVE FoldAs(_, _, _, _)
FoldAs(m, c, h, n) ==
    IF n = 0 THEN <<>>
    ELSE LET log == FoldAs(m, c, h, n - 1)
             record == journal[h][n]
         IN IF record.cluster = c THEN ReadAs(m, log, record) ELSE log

Wanted(cluster, h) == Home[cluster] = h

----------------------------------------------------------------------------
(* A MANAGER.

   For each cluster, as in `ClusterPipeline`:

   - confirmed: the accepted decisions that it has read.
   - ahead: the same and the decisions in flight.
   - places: the offset of each decision in flight, oldest first; 0 before the acknowledgement.
   - waiting: considered inputs that no accepted record covers. Each has the number of its own
     decision (`own`) and of the last decision in `ahead` when it was considered (`basis`).
   - queue: inputs that must be considered.
   - reset: the end of the journal to which a reset must read; 0 without a reset.
   - considered, settled: see `InputLedger`.
   - snapshot: the journal position of its newest snapshot.

   For each partition:

   - owns: whether it works on the partition.
   - catchUp: the end of the journal when this work began.
   - position: how far it has read the journal.
   - positions: how far its worker has read each partition of the inputs.
   - resumed: where that worker has begun in its own partition of the inputs.

   For the whole manager:

   - pending: commands that must be published.
   - sends: submitted appends, in order. isKnown says whether the manager still waits for the
     result.
   - life: the number of the process, so that ids are never used again. *)
Unread == [h \in Partitions |-> Zero]

NoCheckpoint == [of |-> {}, positions |-> Unread, ends |-> Zero]

Absent(life) ==
    [isAlive |-> FALSE, life |-> life, grown |-> FALSE, owns |-> {}, catchUp |-> Zero,
     position |-> Zero, positions |-> Unread, resumed |-> Zero, checkpointing |-> NoCheckpoint,
     pending |-> {}, sends |-> <<>>,
     confirmed |-> [c \in Clusters |-> <<>>], ahead |-> [c \in Clusters |-> <<>>],
     places |-> [c \in Clusters |-> <<>>], waiting |-> [c \in Clusters |-> <<>>],
     queue |-> [c \in Clusters |-> <<>>], reset |-> [c \in Clusters |-> 0],
     considered |-> [c \in Clusters |-> Zero], settled |-> [c \in Clusters |-> Zero],
     snapshot |-> [c \in Clusters |-> 0]]

IsResetting(mgr, c) == mgr.reset[c] > mgr.position[HomeSeen(mgr, c)]
HasRoom(mgr, c) == Len(mgr.places[c]) < Window
IsFree(mgr, c) == mgr.queue[c] = <<>> /\ ~IsResetting(mgr, c)

(* The owner of a journal partition publishes the commands of every accepted record
   (`OwnedPartition.publishes`). It starts when it has read the journal to the end that was known
   when its work began. Then it first publishes all outstanding commands of the state. The id of
   a command depends only on its record. *)
ID(c, log) == [cluster |-> c, chain |-> Chain(log)]

OutstandingAt(mgr, h) ==
    UNION {{ID(c, Take(mgr.confirmed[c], n)) :
                n \in StateOf(mgr.confirmed[c]).outstanding} :
           c \in {c \in Clusters : HomeSeen(mgr, c) = h}}

Publishes(mgr, h) == h \in mgr.owns /\ mgr.position[h] >= mgr.catchUp[h]

StartPublishing(mgr, h) ==
    [mgr EXCEPT !.pending = @ \cup OutstandingAt(mgr, h)]

ClustersOf(h) == {c \in Clusters : Home[c] = h}

(* `assign` and `begin`: a worker begins in each partition of the inputs at the position of that
   partition's checkpoint. All inputs before it were considered, by whichever manager (`start`).
   Decisions may say so. *)
BeginShare(mgr, h, from) ==
    LET started(old) == [c \in Clusters |-> IF Home[c] = h THEN Upper(old[c], from) ELSE old[c]]
        begun == [mgr EXCEPT !.owns = @ \cup {h}, !.catchUp[h] = Len(journal[h]),
                             !.positions[h] = from, !.resumed[h] = from[h],
                             !.settled = started(@), !.considered = started(@)]
    IN IF begun.position[h] >= begun.catchUp[h] THEN StartPublishing(begun, h) ELSE begun

(* Every checkpoint stays valid forever, and without one, inputs are read from the start. So a
   manager may resume at any checkpoint. *)
ResumeAt(p) == {0} \cup {k.position : k \in {k \in checkpoints : k.p = p}}

Resumptions == {from \in [Partitions -> UNION {ResumeAt(p) : p \in Partitions}] :
                   \A p \in Partitions : from[p] \in ResumeAt(p)}

Loaded(m, life) ==
    LET mgr == [Absent(life) EXCEPT !.isAlive = TRUE, !.grown = grown,
                    !.position = [h \in Partitions |-> Len(journal[h])]]
        log(c) == FoldAs(m, c, HomeSeen(mgr, c), Len(journal[HomeSeen(mgr, c)]))
        logs == [c \in Clusters |-> log(c)]
    IN [mgr EXCEPT !.confirmed = logs, !.ahead = logs]

RECURSIVE WithShares(_, _, _)
WithShares(mgr, todo, resume) ==
    IF todo = {} THEN mgr
    ELSE LET p == CHOOSE p \in todo : TRUE
         IN WithShares(BeginShare(mgr, p, resume), todo \ {p}, resume)

(* Start. A process first reads the journal to its current end, and uses snapshots if there are
   any. SnapshotsAgree checks that the result does not depend on the snapshots, so the model
   chooses none here. The process knows nothing of its predecessor, whose records may still
   arrive. In worlds with Shared, it works on all partitions at once, each from any checkpoint.
   Otherwise it waits until it gets a partition. *)
Start(m) ==
    /\ ~managers[m].isAlive
    /\ \E resume \in Resumptions :
        /\ Shared \/ resume = Zero
        /\ managers' = [managers EXCEPT ![m] =
               WithShares(Loaded(m, @.life), IF Shared THEN Partitions ELSE {}, resume)]
    /\ UNCHANGED <<inputs, journal, accepted, orphans, checkpoints, snapshots, commands, agent,
                   grown, now, left>>

----------------------------------------------------------------------------
Spend(what) == left[what] > 0 /\ left' = [left EXCEPT ![what] = @ - 1]

NewInput(c, kind, arg) ==
    [cluster |-> c, kind |-> kind, arg |-> arg, head |-> Len(accepted[c]), appended |-> now]

(* Arrive. The next input of Plan is appended, with the time of the broker. The length of the
   accepted chain at this moment is stored too: the input must be decided on this state or a
   later one. *)
Arrive ==
    LET next == Plan[Len(Plan) - left.arrivals + 1]
        arg == IF next.kind = "order" THEN agent.start ELSE 0
    IN /\ Spend("arrivals")
       /\ inputs' = [inputs EXCEPT ![next.p] = Append(@, NewInput(next.cluster, next.kind, arg))]
       /\ UNCHANGED <<journal, accepted, managers, orphans, checkpoints, snapshots, commands, agent,
                      grown, now>>

----------------------------------------------------------------------------
(* `consideredBeyond`: a decision contains how far its manager had considered each input
   partition for this cluster, and `evolve` stores that in `next`. So an input without an effect
   can have none later, after a decision that was made with its knowledge. `knew` is the same
   value. Only the checks use it. *)
Considered(mgr, c, state, x) == Upper(state.next, mgr.considered[c])

(* `append` and `send`: the decision is applied to `ahead` and submitted. The manager does not
   wait for the result. *)
AfterAppending(m, mgr, c, x, kind, event, arg, at) ==
    LET state == StateOf(mgr.ahead[c])
        decision == [author |-> <<m, mgr.life>>, p |-> x.p, offset |-> x.offset, kind |-> kind,
                     event |-> event, arg |-> arg, at |-> at,
                     considered |-> Considered(mgr, c, state, x),
                     knew |-> Upper(state.next, mgr.considered[c])]
        record == [cluster |-> c, chain |-> Append(Chain(mgr.ahead[c]), decision)]
    IN [mgr EXCEPT !.ahead[c] = Append(@, decision), !.places[c] = Append(@, 0),
                   !.sends = Append(@, [record |-> record, isKnown |-> TRUE, place |-> 0])]

(* `consider`: decides one input on the state `ahead`. The manager remembers the input until an
   accepted record or a checkpoint covers it, even if it had no effect: the decisions on which
   this was based may be lost. An input that the confirmed state covers is ignored. *)
AfterConsidering(m, mgr, c, x) ==
    LET input == inputs[x.p][x.offset]
        state == StateOf(mgr.ahead[c])
        at == Max(input.appended, state.at)
        event == Decide(state, x, input.kind, input.arg, at)
        counted == [mgr EXCEPT !.considered[c][x.p] = Max(@, x.offset)]
        basis == Len(mgr.ahead[c])
        own == IF event = Nothing THEN 0 ELSE basis + 1
        entry == [p |-> x.p, offset |-> x.offset, own |-> own, basis |-> basis]
        said == IF event = Nothing THEN counted
                ELSE AfterAppending(m, counted, c, x, input.kind, event, input.arg, at)
    IN IF IsPassed(StateOf(mgr.confirmed[c]), x) THEN mgr
       ELSE [said EXCEPT !.waiting[c] = Append(@, entry)]

(* ReadInput (`readInputs`, `take`). The worker of h reads its next input of partition p, and passes
   over one that is about a cluster of another worker. It does not matter whether it gets the input
   from the log or from a `Forwarder`: it takes a stretch only if that joins on to its position.

   It considers the input, unless earlier inputs of the cluster wait, a reset is in progress, or too
   many decisions are in flight. In these cases the input goes to the queue. The model does this
   only if inputs of another cluster follow. Otherwise there is no difference between an input in
   the queue and one that was not read. *)
ReadInput(m, h, p) ==
    LET mgr == managers[m]
        x == [p |-> p, offset |-> mgr.positions[h][p] + 1]
        c == inputs[p][x.offset].cluster
        read == [mgr EXCEPT !.positions[h][p] = x.offset]
    IN /\ mgr.isAlive /\ h \in mgr.owns /\ x.offset <= Len(inputs[p])
       /\ p = h \/ ClustersOf(h) # {}
       /\ IF Home[c] # h THEN managers' = [managers EXCEPT ![m] = read]
          ELSE IF ~Stopped(m, mgr.confirmed[c]) /\ IsFree(mgr, c) /\ HasRoom(mgr, c)
          THEN managers' = [managers EXCEPT ![m] = AfterConsidering(m, read, c, x)]
          ELSE /\ \E o \in x.offset..Len(inputs[p]) : inputs[p][o].cluster # c
               /\ managers' = [managers EXCEPT ![m] = [read EXCEPT !.queue[c] = Append(@, x)]]
       /\ UNCHANGED <<inputs, journal, accepted, orphans, checkpoints, snapshots, commands, agent,
                      grown, now, left>>

(* ConsiderQueue (`considerQueue`). When a reset has read the journal far enough (`finishReset`),
   the waiting inputs are considered again, in order. They come before newer inputs and before
   deadlines. *)
ConsiderQueue(m, c) ==
    LET mgr == managers[m]
        taken == [mgr EXCEPT !.queue[c] = Tail(@)]
    IN /\ mgr.isAlive /\ mgr.queue[c] # <<>> /\ ~IsResetting(mgr, c) /\ HasRoom(mgr, c)
       /\ ~Stopped(m, mgr.confirmed[c])
       /\ managers' = [managers EXCEPT ![m] = AfterConsidering(m, taken, c, mgr.queue[c][1])]
       /\ UNCHANGED <<inputs, journal, accepted, orphans, checkpoints, snapshots, commands, agent,
                      grown, now, left>>

(* `LogClock`: the append time of the newest record plus the monotonic time since it was read. So
   it is never ahead of the broker's clock. After a pause of the manager it may be behind. *)
Clock(m) == 0..now

(* Wake (`lookAround`, `wake`). A deadline or new evidence may lead to a decision. It is an input
   of the manager itself, without an offset. Only an owner that has caught up does this, and only
   if no input of the cluster waits. A deadline is a field of the state, so any manager can act
   when it has passed. *)
Wake(m, c, what) ==
    LET mgr == managers[m]
        state == StateOf(mgr.ahead[c])
        kind == IF what = "heard" /\ Old # {} /\ m \notin Old THEN "heardNew" ELSE what
        x == [p |-> HomeSeen(mgr, c), offset |-> 0]
    IN /\ mgr.isAlive /\ IsFree(mgr, c) /\ HasRoom(mgr, c) /\ Publishes(mgr, HomeSeen(mgr, c))
       /\ ~Stopped(m, mgr.confirmed[c])
       /\ Spend(what)
       /\ \E time \in Clock(m) :
           LET at == Max(time, state.at)
               event == Decide(state, x, kind, 0, at)
           IN /\ event # Nothing
              /\ managers' = [managers EXCEPT ![m] =
                                  AfterAppending(m, mgr, c, x, kind, event, 0, at)]
       /\ UNCHANGED <<inputs, journal, accepted, orphans, checkpoints, snapshots, commands, agent,
                      grown, now>>

----------------------------------------------------------------------------
(* `reset`: discards the decisions in flight, so `ahead` equals `confirmed`. All waiting inputs
   are considered again in order, including those without an effect. Nothing is decided before
   the journal was read to its current end. `considered` goes back to `settled`. Submitted
   records may still be appended, but the manager no longer waits for them (Disowned). If one is
   accepted, it is handled like the record of another manager. *)
Redo(waiting) == [queue |-> [i \in 1..Len(waiting) |->
                                [p |-> waiting[i].p, offset |-> waiting[i].offset]],
                  waiting |-> <<>>]

Disowned(sends, c) ==
    LET isLeft(s) == s.place = 0 \/ s.record.cluster # c
        kept == SelectSeq(sends, isLeft)
    IN [i \in 1..Len(kept) |-> IF kept[i].record.cluster = c
                               THEN [kept[i] EXCEPT !.isKnown = FALSE] ELSE kept[i]]

AfterReset(mgr, c) ==
    LET redo == Redo(mgr.waiting[c])
        h == HomeSeen(mgr, c)
    IN [mgr EXCEPT !.ahead[c] = mgr.confirmed[c], !.places[c] = <<>>,
                   !.waiting[c] = redo.waiting, !.queue[c] = redo.queue \o @,
                   !.considered[c] = mgr.settled[c], !.sends = Disowned(@, c),
                   !.reset[c] = IF mgr.position[h] < Len(journal[h]) THEN Len(journal[h]) ELSE 0]

(* A reset also follows when a record in flight can no longer be accepted. Otherwise all later
   decisions would extend a record that does not exist. *)
AfterLoss(mgr, c) == AfterReset(mgr, c)

(* `acknowledge`: stores the offset of a decision in flight. If the journal was already read
   beyond this offset, the record was not accepted, so it is void. *)
Flying(mgr, record) ==
    {i \in 1..Len(mgr.places[record.cluster]) :
        /\ mgr.places[record.cluster][i] = 0
        /\ Chain(Take(mgr.ahead[record.cluster], Len(mgr.confirmed[record.cluster]) + i))
           = record.chain}

AfterAcknowledging(mgr, record, place) ==
    LET c == record.cluster
        i == Least(Flying(mgr, record))
        noted == [mgr EXCEPT !.places[c][i] = place]
    IN IF Flying(mgr, record) = {} THEN mgr
       ELSE IF place <= mgr.position[HomeSeen(mgr, c)] THEN AfterLoss(noted, c) ELSE noted

Where(mgr, record) == HomeSeen(mgr, record.cluster)

(* The log appends a record. Its position determines forever whether it is accepted. So the order
   of the log decides between managers. *)
AppendToJournal(h, record) ==
    /\ journal' = [journal EXCEPT ![h] = Append(@, record)]
    /\ accepted' = IF Wanted(record.cluster, h) /\ Extends(record, accepted[record.cluster])
                   THEN [accepted EXCEPT ![record.cluster] = Append(@, Last(record.chain))]
                   ELSE accepted

NotLanded(mgr) == {i \in 1..Len(mgr.sends) : mgr.sends[i].place = 0}

(* Land. The log receives an append: the oldest one or, as often as Budget allows (`reorder`), a
   later one. In worlds without Prompt, the acknowledgement may take any time, and the manager
   may read the record before it arrives. *)
Land(m) ==
    LET mgr == managers[m]
        open == NotLanded(mgr)
    IN /\ mgr.isAlive /\ open # {}
       /\ \E i \in open :
           LET send == mgr.sends[i]
               h == Where(mgr, send.record)
               place == Len(journal[h]) + 1
           IN /\ IF i = Least(open) THEN UNCHANGED left ELSE Spend("reorder")
              /\ AppendToJournal(h, send.record)
              /\ managers' = [managers EXCEPT ![m] =
                     IF ~send.isKnown THEN [mgr EXCEPT !.sends = Without(@, i)]
                     ELSE IF Prompt
                     THEN AfterAcknowledging([mgr EXCEPT !.sends = Without(@, i)],
                                             send.record, place)
                     ELSE [mgr EXCEPT !.sends[i].place = place]]
       /\ UNCHANGED <<inputs, orphans, checkpoints, snapshots, commands, agent, grown, now>>

(* Acknowledge (`acknowledge`). The result of an append arrives. The order of the results does
   not matter. A result from before a reset is ignored. *)
Acknowledge(m) ==
    LET mgr == managers[m]
    IN /\ mgr.isAlive
       /\ \E i \in (1..Len(mgr.sends)) \ NotLanded(mgr) :
           managers' = [managers EXCEPT ![m] =
               AfterAcknowledging([mgr EXCEPT !.sends = Without(@, i)], mgr.sends[i].record,
                                  mgr.sends[i].place)]
       /\ UNCHANGED <<inputs, journal, accepted, orphans, checkpoints, snapshots, commands, agent,
                      grown, now, left>>

(* LandTwice. A record is appended twice: once here, and the append is still in progress. Muster
   does not depend on an idempotent producer, because the second copy does not extend the current
   head. *)
LandTwice(m) ==
    LET mgr == managers[m]
    IN /\ mgr.isAlive /\ NotLanded(mgr) # {}
       /\ Spend("duplicate")
       /\ LET send == mgr.sends[Least(NotLanded(mgr))]
          IN AppendToJournal(Where(mgr, send.record), send.record)
       /\ UNCHANGED <<inputs, managers, orphans, checkpoints, snapshots, commands, agent, grown,
                      now>>

(* LandLate. A record arrives that a crash, a failed append or a replaced producer left behind.
   If it extends the current head, it is accepted. This is correct, because it was decided on
   exactly this state. *)
LandLate ==
    /\ \E orphan \in orphans :
        /\ AppendToJournal(orphan.home, orphan.record)
        /\ orphans' = orphans \ {orphan}
    /\ UNCHANGED <<inputs, managers, checkpoints, snapshots, commands, agent, grown, now, left>>

LeftBehind(mgr, which) ==
    {[home |-> Where(mgr, mgr.sends[i].record), record |-> mgr.sends[i].record] :
        i \in which \cap NotLanded(mgr)}

(* Fail (`fail`). The manager is told that an append failed. The record may be in the log
   nevertheless, may arrive later, or never. So the manager resets the cluster. *)
Fail(m) ==
    LET mgr == managers[m]
    IN /\ mgr.isAlive
       /\ Spend("fail")
       /\ \E i \in 1..Len(mgr.sends) :
           LET send == mgr.sends[i]
               told == [mgr EXCEPT !.sends = Without(@, i)]
           IN /\ orphans' = orphans \cup LeftBehind(mgr, {i})
              /\ managers' = [managers EXCEPT ![m] =
                     IF send.isKnown /\ Flying(mgr, send.record) # {}
                     THEN AfterLoss(told, send.record.cluster) ELSE told]
       /\ UNCHANGED <<inputs, journal, accepted, checkpoints, snapshots, commands, agent, grown,
                      now>>

RECURSIVE AfterLosses(_, _)
AfterLosses(mgr, todo) ==
    IF todo = {} THEN mgr
    ELSE LET c == CHOOSE c \in todo : TRUE
         IN AfterLosses(IF mgr.places[c] = <<>> THEN mgr ELSE AfterLoss(mgr, c), todo \ {c})

(* ReplaceProducer (`producerReplaced`). After a fatal error the log's client is replaced. The
   result of all submitted appends is unknown, so every cluster with decisions in flight is
   reset. *)
ReplaceProducer(m) ==
    LET mgr == managers[m]
    IN /\ mgr.isAlive /\ mgr.sends # <<>>
       /\ Spend("replace")
       /\ orphans' = orphans \cup LeftBehind(mgr, 1..Len(mgr.sends))
       /\ managers' = [managers EXCEPT ![m] = AfterLosses([mgr EXCEPT !.sends = <<>>], Clusters)]
       /\ UNCHANGED <<inputs, journal, accepted, checkpoints, snapshots, commands, agent, grown,
                      now>>

(* Crash. The process ends at any point and loses its memory. Decisions that it had not read back
   had no effect yet. Commands that it had not published are published by the next owner. *)
Crash(m) ==
    LET mgr == managers[m]
    IN /\ mgr.isAlive
       /\ Spend("crash")
       /\ orphans' = orphans \cup LeftBehind(mgr, 1..Len(mgr.sends))
       /\ managers' = [managers EXCEPT ![m] = Absent(mgr.life + 1)]
       /\ UNCHANGED <<inputs, journal, accepted, checkpoints, snapshots, commands, agent, grown,
                      now>>

----------------------------------------------------------------------------
(* The hash determines whether a record is the manager's own, not its author: an own record from
   before a reset may be accepted. *)
IsOwn(m, mgr, c, decision) ==
    mgr.places[c] # <<>> /\ mgr.ahead[c][Len(mgr.confirmed[c]) + 1] = decision

Uncovered(log, waiting) ==
    LET next == StateOf(log).next
        isOpen(w) == w.offset > next[w.p]
    IN SelectSeq(waiting, isOpen)

(* `confirm`: if an accepted record is the first one in flight, the confirmed state advances. Any
   other accepted record comes from another manager, which extended the same head. Then the
   cluster is reset. Inputs that the new state covers need not wait any more. *)
Confirm(m, mgr, c, log) ==
    LET moved == [mgr EXCEPT !.confirmed[c] = log]
        after == IF IsOwn(m, mgr, c, Last(log)) THEN [moved EXCEPT !.places[c] = Tail(@)]
                 ELSE IF mgr.places[c] # <<>> \/ mgr.waiting[c] # <<>> THEN AfterReset(moved, c)
                 ELSE [moved EXCEPT !.ahead[c] = log]
    IN [after EXCEPT !.waiting[c] = Uncovered(log, @)]

(* `publish`: the owner of the journal partition publishes the commands of every accepted record,
   whoever wrote it. *)
IsMine(m, mgr, h, decision) == Publishes(mgr, h)

Publish(m, mgr, c, h, log) ==
    IF IsMine(m, mgr, h, Last(log)) /\ Last(log).event = "ordered"
    THEN [mgr EXCEPT !.pending = @ \cup {ID(c, log)}] ELSE mgr

(* `stop`: the inputs in the queue are left to other managers. No checkpoint of this manager
   passes them. *)
Stop(mgr, c) ==
    [AfterReset(mgr, c) EXCEPT !.ahead[c] = mgr.confirmed[c], !.reset[c] = 0]

(* `noteVoid`: a void record at an offset that was acknowledged for an own decision in flight.
   The offset matters, not the author: otherwise each record that follows a lost one would cause
   another reset. *)
IsLost(m, mgr, c, record, place) ==
    \E i \in 1..Len(mgr.places[c]) : mgr.places[c][i] = place

Step(m, mgr, c, h, record, place) ==
    LET log == IF HomeSeen(mgr, c) = h THEN ReadAs(m, mgr.confirmed[c], record)
               ELSE mgr.confirmed[c]
    IN IF log # mgr.confirmed[c]
       THEN LET confirmed == Confirm(m, mgr, c, log)
            IN IF Stopped(m, log) THEN Stop(confirmed, c)
               ELSE Publish(m, confirmed, c, h, log)
       ELSE IF IsLost(m, mgr, c, record, place) THEN AfterLoss(mgr, c) ELSE mgr

(* ReadJournal (`readJournal`). A manager may read any journal partition. One that it has dropped
   and loaded again is like one that it has read late. An accepted record is
   confirmed, and its owner publishes the commands. A void record is ignored, unless it has the
   offset of an own decision in flight. A reset ends when the journal was read to its end. An
   owner that has caught up for the first time publishes all outstanding commands. *)
ReadJournal(m, h) ==
    LET mgr == managers[m]
        place == mgr.position[h] + 1
        record == journal[h][place]
        moved == [mgr EXCEPT !.position[h] = place]
        read == Step(m, moved, record.cluster, h, record, place)
        ended == [read EXCEPT !.reset = [c \in Clusters |->
                     IF IsResetting(read, c) THEN read.reset[c] ELSE 0]]
        isCaughtUp == h \in mgr.owns /\ mgr.position[h] < mgr.catchUp[h]
                      /\ place = mgr.catchUp[h]
    IN /\ mgr.isAlive /\ place <= Len(journal[h])
       /\ managers' = [managers EXCEPT ![m] =
                           IF isCaughtUp THEN StartPublishing(ended, h) ELSE ended]
       /\ UNCHANGED <<inputs, journal, accepted, orphans, checkpoints, snapshots, commands, agent,
                      grown, now, left>>

(* PublishCommand. A command is appended to its topic. This may happen twice, and by different
   managers. The ids are equal, so the agent recognizes repetitions. *)
PublishCommand(m) ==
    LET mgr == managers[m]
    IN /\ mgr.isAlive
       /\ \E id \in mgr.pending :
           /\ commands' = commands \cup {id}
           /\ managers' = [managers EXCEPT ![m].pending = @ \ {id}]
       /\ UNCHANGED <<inputs, journal, accepted, orphans, checkpoints, snapshots, agent, grown, now,
                      left>>

----------------------------------------------------------------------------
(* `lower`: the position before the oldest input of a list. *)
Below(position, entries, p) ==
    LET offsets == {entries[i].offset : i \in {i \in 1..Len(entries) : entries[i].p = p}}
    IN IF offsets = {} THEN position ELSE Min(position, Least(offsets) - 1)

RECURSIVE BelowAll(_, _, _, _)
BelowAll(position, lists, todo, p) ==
    IF todo = {} THEN position
    ELSE LET c == CHOOSE c \in todo : TRUE
         IN BelowAll(Below(position, lists[c], p), lists, todo \ {c}, p)

(* An input is open while its own decision is in flight, or the decision on which it was based.
   The second case includes inputs without an effect, because that state may never be accepted. *)
IsOpen(mgr, c, w) ==
    \/ w.own > Len(mgr.confirmed[c])
    \/ w.basis > Len(mgr.confirmed[c])

Lowered(mgr, position, h, p) ==
    LET open == [c \in Clusters |->
                    LET isOpen(w) == IsOpen(mgr, c, w) IN SelectSeq(mgr.waiting[c], isOpen)]
    IN BelowAll(BelowAll(position, mgr.queue, ClustersOf(h), p), open, ClustersOf(h), p)

(* The current end of each journal partition, as reported by the log. The manager's own reading
   position would not show how much is left to read. *)
Fence == [h \in Partitions |-> Len(journal[h])]

(* CheckpointIfDue (`checkpointIfDue`). Starts a checkpoint: notes the positions of the
   considered inputs, before all inputs in the queue, and asks the log for the end of the
   journal. *)
CheckpointIfDue(m) ==
    LET mgr == managers[m]
    IN /\ mgr.isAlive /\ mgr.checkpointing.of = {} /\ mgr.owns # {}
       /\ Spend("checkpoint")
       /\ managers' = [managers EXCEPT ![m].checkpointing =
              [of |-> mgr.owns,
               positions |-> [h \in Partitions |-> [p \in Partitions |->
                   BelowAll(mgr.positions[h][p], mgr.queue, ClustersOf(h), p)]],
               ends |-> [h \in Partitions |-> IF h \in mgr.owns THEN Fence[h] ELSE 0]]]
       /\ UNCHANGED <<inputs, journal, accepted, orphans, checkpoints, snapshots, commands, agent,
                      grown, now>>

(* `write`: the floor is a journal offset from which all clusters can be read, because each has a
   snapshot of this offset or a later one. The checkpoint names these clusters. If one of them
   has no snapshot, there is no floor. *)
Floor(mgr, h) ==
    LET known == {c \in Clusters : HomeSeen(mgr, c) = h /\ mgr.confirmed[c] # <<>>}
        marks == {mgr.snapshot[c] : c \in known}
    IN IF known = {} \/ 0 \in marks THEN [floor |-> 0, known |-> {}]
       ELSE [floor |-> Least(marks), known |-> known]

(* `forget`: inputs before the checkpoint need not wait any more, but still count as considered. *)
Forget(mgr, positions, of) ==
    LET home(w) == Home[inputs[w.p][w.offset].cluster]
        isPassed(w) == home(w) \in of /\ w.offset <= positions[home(w)][w.p]
        isLeft(w) == ~isPassed(w)
        passed(c, p) == {w.offset : w \in {mgr.waiting[c][i] : i \in
                            {i \in 1..Len(mgr.waiting[c]) :
                                isPassed(mgr.waiting[c][i]) /\ mgr.waiting[c][i].p = p}}}
        most(s) == CHOOSE x \in s : \A y \in s : y <= x
    IN [mgr EXCEPT
            !.waiting = [c \in Clusters |-> SelectSeq(mgr.waiting[c], isLeft)],
            !.settled = [c \in Clusters |-> [p \in Partitions |->
                IF passed(c, p) = {} THEN @[c][p] ELSE Max(@[c][p], most(passed(c, p)))]]]

(* `MisplacedInputs`: a checkpoint stays before each input of another worker's cluster, until that
   worker has given a receipt for it. *)
HasReceipt(p, o, considered) ==
    LET h == Home[inputs[p][o].cluster]
    IN considered[h][p] >= o \/ \E k \in checkpoints : k.p = h /\ k.receipts[p] >= o

HeldBack(mgr, considered, p) ==
    LET open == {o \in (mgr.resumed[p] + 1)..considered[p][p] : ~HasReceipt(p, o, considered)}
    IN IF open = {} THEN considered[p][p] ELSE Least(open) - 1

(* FinishCheckpointIfRead (`finishCheckpointIfRead`). When the journal was read to the noted
   ends, the positions are written, before all inputs that are still open. If a record of another
   manager was read meanwhile, the cluster was reset, and its inputs were considered again or are
   in the queue. So every input before the position is covered by an accepted record, or had no
   effect on an accepted state that was current when the input was appended, or later. This stays
   true forever. *)
FinishCheckpointIfRead(m) ==
    LET mgr == managers[m]
        current == mgr.checkpointing
        positions == [h \in Partitions |-> [p \in Partitions |->
                         Lowered(mgr, current.positions[h][p], h, p)]]
    IN /\ mgr.isAlive /\ current.of # {}
       /\ \A h \in Partitions : mgr.position[h] >= current.ends[h]
       /\ checkpoints' = checkpoints \cup
              {[p |-> p, position |-> HeldBack(mgr, positions, p), receipts |-> positions[p],
                floor |-> Floor(mgr, p).floor, known |-> Floor(mgr, p).known] : p \in current.of}
       /\ managers' = [managers EXCEPT ![m] =
              [Forget(mgr, positions, current.of) EXCEPT !.checkpointing = NoCheckpoint]]
       /\ UNCHANGED <<inputs, journal, accepted, orphans, snapshots, commands, agent, grown, now,
                      left>>

(* WriteSnapshot (`writeSnapshots`). The state of a cluster at a journal offset: how far the
   journal was read, not the offset of the head. *)
WriteSnapshot(m, c) ==
    LET mgr == managers[m]
        h == HomeSeen(mgr, c)
    IN /\ mgr.isAlive /\ mgr.confirmed[c] # <<>> /\ ~Stopped(m, mgr.confirmed[c])
       /\ mgr.snapshot[c] < mgr.position[h]
       /\ Spend("snapshot")
       /\ snapshots' = snapshots \cup
              {[cluster |-> c, from |-> mgr.position[h], log |-> mgr.confirmed[c]]}
       /\ managers' = [managers EXCEPT ![m].snapshot[c] = mgr.position[h]]
       /\ UNCHANGED <<inputs, journal, accepted, orphans, checkpoints, commands, agent, grown, now>>

(* `ChainLoader.readSnapshots` and `use`: compaction may have deleted snapshots. The others
   are used only if every cluster that the floor names has one. The journal is then read from the
   lowest offset of a snapshot, but not from a later offset than the floor. Records of a cluster
   before the offset of its own snapshot are ignored, because the snapshot contains their effect.
   (Here, a cluster without a snapshot has one of offset 0.) *)
Usable(found, checkpoint) ==
    \A c \in checkpoint.known : found[c].from > 0

StartOffset(found, checkpoint) ==
    LET marks == {found[c].from : c \in {c \in Clusters : found[c].from > 0}}
    IN IF marks = {} THEN 0 ELSE Min(Least(marks), checkpoint.floor)

IsBelowSnapshot(place, from) == place <= from

RECURSIVE FoldFrom(_, _, _, _, _)
FoldFrom(c, h, found, start, n) ==
    IF n <= start THEN found[c].log
    ELSE LET log == FoldFrom(c, h, found, start, n - 1)
             record == journal[h][n]
         IN IF record.cluster # c \/ IsBelowSnapshot(n, found[c].from) THEN log
            ELSE IF Extends(record, log) THEN Append(log, Last(record.chain)) ELSE log

LoadedFrom(c, found, checkpoint) ==
    LET h == Home[c]
        none == [d \in Clusters |-> [cluster |-> d, from |-> 0, log |-> <<>>]]
        here == [d \in Clusters |-> IF Home[d] = h THEN found[d] ELSE none[d]]
    IN IF Usable(found, checkpoint)
       THEN FoldFrom(c, h, here, StartOffset(here, checkpoint), Len(journal[h]))
       ELSE FoldFrom(c, h, none, 0, Len(journal[h]))

----------------------------------------------------------------------------
(* Assign (`assign`, `begin`). A manager gets a partition, even if others work on it: duplicate
   owners cost work, but do no harm. It resumes at any checkpoint, whatever it has read of the
   journal. *)
Assign(m, p) ==
    LET mgr == managers[m]
    IN /\ mgr.isAlive /\ p \notin mgr.owns
       /\ m \in Steady \/ left.move > 0
       /\ left' = IF m \in Steady THEN left ELSE [left EXCEPT !.move = @ - 1]
       /\ \E from \in Resumptions : managers' = [managers EXCEPT ![m] = BeginShare(mgr, p, from)]
       /\ UNCHANGED <<inputs, journal, accepted, orphans, checkpoints, snapshots, commands, agent,
                      grown, now>>

(* Inputs that no longer wait must not count as considered, unless a checkpoint has passed them.
   If the state on which they had no effect is lost, this manager does not consider them again. *)
ConsideredAfterRelease(mgr, c, p) == mgr.settled[c][p]

Released(mgr, h) ==
    LET emptied(old) == [c \in Clusters |-> IF Home[c] = h THEN <<>> ELSE old[c]]
    IN [mgr EXCEPT !.owns = @ \ {h}, !.positions[h] = Zero, !.resumed[h] = 0, !.catchUp[h] = 0,
                   !.checkpointing = IF @.of \subseteq {h} THEN NoCheckpoint
                                     ELSE [@ EXCEPT !.of = @ \ {h}, !.positions[h] = Zero],
                   !.queue = emptied(@), !.waiting = emptied(@),
                   !.considered = [c \in Clusters |-> IF Home[c] # h THEN @[c] ELSE
                                      [p \in Partitions |-> ConsideredAfterRelease(mgr, c, p)]]]

(* Release (`release`). A manager loses a partition. The inputs of its clusters no longer wait.
   Decisions in flight continue, and the new owner publishes their commands. *)
Release(m, p) ==
    LET mgr == managers[m]
    IN /\ mgr.isAlive /\ p \in mgr.owns
       /\ Spend("move")
       /\ managers' = [managers EXCEPT ![m] = Released(mgr, p)]
       /\ UNCHANGED <<inputs, journal, accepted, orphans, checkpoints, snapshots, commands, agent,
                      grown, now>>

----------------------------------------------------------------------------
(* AgentBegins. The agent begins a published command unless it has already begun the same id, the
   command names another start of the node, or its deadline has passed. It stores the id first
   and then acts. Each condition is necessary: a command may arrive late or twice, and after a
   restart of the agent or the node. *)
AgentBegins ==
    /\ \E id \in commands :
        LET order == Last(id.chain)
        IN /\ id \notin agent.began
           /\ order.arg = agent.start
           /\ now <= order.at + Limit
           /\ agent' = [agent EXCEPT !.began = @ \cup {id},
                  !.carried = Append(@, [id |-> id, start |-> agent.start, at |-> now])]
    /\ UNCHANGED <<inputs, journal, accepted, managers, orphans, checkpoints, snapshots, commands,
                   grown, now, left>>

(* AgentReports. The result of a command is an input like any other. *)
AgentReports ==
    /\ Spend("report")
    /\ \E i \in 1..Len(agent.carried) :
        LET c == agent.carried[i].id.cluster
        IN inputs' = [inputs EXCEPT ![Home[c]] =
               Append(@, NewInput(c, "done", Len(agent.carried[i].id.chain)))]
    /\ UNCHANGED <<journal, accepted, managers, orphans, checkpoints, snapshots, commands, agent,
                   grown, now>>

(* What the agent knows after a restart: all ids that it has begun, because they are on its disk. *)
Remembered(began) == began

(* AgentRestarts. The agent is restarted, the node is not. *)
AgentRestarts ==
    /\ Spend("agent")
    /\ agent' = [agent EXCEPT !.began = Remembered(@)]
    /\ UNCHANGED <<inputs, journal, accepted, managers, orphans, checkpoints, snapshots, commands,
                   grown, now>>

(* NodeRestarts. The node is restarted and gets the next start. Commands for the previous start
   are void. *)
NodeRestarts ==
    /\ Spend("node")
    /\ agent' = [agent EXCEPT !.start = @ + 1]
    /\ UNCHANGED <<inputs, journal, accepted, managers, orphans, checkpoints, snapshots, commands,
                   grown, now>>

(* TimePasses. The clock of the broker advances. *)
TimePasses ==
    /\ Spend("time")
    /\ now' = now + 1
    /\ UNCHANGED <<inputs, journal, accepted, managers, orphans, checkpoints, snapshots, commands,
                   agent, grown>>

(* TopicGrows. Somebody adds partitions to the journal's topic. This must have no effect. *)
TopicGrows ==
    /\ Spend("grow")
    /\ grown' = TRUE
    /\ UNCHANGED <<inputs, journal, accepted, managers, orphans, checkpoints, snapshots, commands,
                   agent, now>>

----------------------------------------------------------------------------
There(p) ==
    LET isHere(next) == next.p = p
        here == SelectSeq(Take(Plan, Begun), isHere)
    IN [i \in 1..Len(here) |->
           [cluster |-> here[i].cluster, kind |-> here[i].kind,
            arg |-> IF here[i].kind = "order" THEN 1 ELSE 0, head |-> 0, appended |-> 0]]

Init ==
    /\ inputs = [p \in Partitions |-> There(p)]
    /\ journal = [h \in Partitions |-> <<>>]
    /\ accepted = [c \in Clusters |-> <<>>]
    /\ managers = [m \in Managers |-> Absent(0)]
    /\ orphans = {} /\ checkpoints = {} /\ snapshots = {} /\ commands = {}
    /\ agent = [start |-> 1, began |-> {}, carried |-> <<>>]
    /\ grown = FALSE /\ now = 0
    /\ left = [Budget EXCEPT !.arrivals = Len(Plan) - Begun]

(* The steps that a manager takes by itself. Managers in Steady take them whenever they are
   possible, forever, and restart after a crash. This is the only fairness condition. Other
   managers may pause forever at any point. Orphans and faults need not occur. *)
Works(m) ==
    \/ \E h, p \in Partitions : ReadInput(m, h, p)
    \/ \E c \in Clusters : ConsiderQueue(m, c)
    \/ Land(m)
    \/ Acknowledge(m)
    \/ \E h \in Partitions : ReadJournal(m, h)
    \/ FinishCheckpointIfRead(m)
    \/ PublishCommand(m)
    \/ Start(m)
    \/ m \in Steady /\ \E p \in Partitions : Assign(m, p)

Next ==
    \/ Arrive \/ LandLate \/ TimePasses \/ TopicGrows
    \/ AgentBegins \/ AgentReports \/ AgentRestarts \/ NodeRestarts
    \/ \E m \in Managers :
        \/ Works(m)
        \/ \E c \in Clusters, what \in {"timer", "heard"} : Wake(m, c, what)
        \/ LandTwice(m) \/ Fail(m) \/ ReplaceProducer(m) \/ Crash(m)
        \/ CheckpointIfDue(m)
        \/ \E c \in Clusters : WriteSnapshot(m, c)
        \/ \E p \in Partitions : Assign(m, p) \/ Release(m, p)

Spec == Init /\ [][Next]_vars /\ WF_vars(Arrive) /\ \A m \in Steady : WF_vars(Works(m))

----------------------------------------------------------------------------
(* INVARIANTS AND PROPERTIES. docs/internals/spec/README.md lists where else each of them is checked. *)
Silent(state, input) == Says(state, input.kind, input.arg, 0) = Nothing

Caused(c, p, o) == {k \in 1..Len(accepted[c]) : accepted[c][k].p = p /\ accepted[c][k].offset = o}

Covering(c, p, o) ==
    {k \in 1..Len(accepted[c]) : StateOf(Take(accepted[c], k)).next[p] >= o}

(* Every input of the cluster from offset o on has had its effect, or had none on an accepted
   state. These states are not older than `from`, and never go back. With isFinal, this also
   includes inputs that no record covers yet. *)
RECURSIVE Accounts(_, _, _, _, _)
Accounts(c, p, o, from, isFinal) ==
    IF o > Len(inputs[p]) THEN TRUE
    ELSE LET input == inputs[p][o]
             caused == Caused(c, p, o)
             covering == Covering(c, p, o)
             last == IF covering = {} THEN Len(accepted[c]) ELSE Least(covering) - 1
             silent == {k \in Max(from, input.head)..last :
                           Silent(StateOf(Take(accepted[c], k)), input)}
         IN IF input.cluster # c THEN Accounts(c, p, o + 1, from, isFinal)
            ELSE IF caused # {}
            THEN from < Least(caused) /\ Accounts(c, p, o + 1, Least(caused), isFinal)
            ELSE IF covering = {} /\ ~isFinal THEN Accounts(c, p, o + 1, from, isFinal)
            ELSE silent # {} /\ Accounts(c, p, o + 1, Least(silent), isFinal)

(* Each input leads to at most one accepted record of its cluster. *)
NoInputTwice ==
    \A c \in Clusters : \A j, k \in 1..Len(accepted[c]) :
        j < k /\ accepted[c][j].offset > 0 /\ accepted[c][j].p = accepted[c][k].p
            => accepted[c][j].offset # accepted[c][k].offset

(* Inputs of a partition lead to accepted records in their order. *)
InputsInOrder ==
    \A c \in Clusters : \A j, k \in 1..Len(accepted[c]) :
        j < k /\ accepted[c][j].offset > 0 /\ accepted[c][k].offset > 0
              /\ accepted[c][j].p = accepted[c][k].p
            => accepted[c][j].offset <= accepted[c][k].offset

(* If an input was covered without a record of its own, it had no effect on some accepted
   state. This state is not older than the input, and it is older than the record that covers the
   input. The states of successive inputs do not go back. *)
NoInputSkipped == \A c \in Clusters, p \in Partitions : Accounts(c, p, 1, 0, FALSE)

(* Each accepted record can be decided again on the state that it extends, with the same
   result. Neither its time nor the considered positions go back. *)
DecidedOnWhatItExtends ==
    \A c \in Clusters : \A k \in 1..Len(accepted[c]) :
        LET d == accepted[c][k]
            before == StateOf(Take(accepted[c], k - 1))
        IN /\ Says(before, d.kind, d.arg, d.at) = d.event
           /\ d.at >= before.at
           /\ \A p \in Partitions : d.considered[p] >= before.next[p]

(* If the manager that made an accepted decision had considered an input before, this input
   has no effect afterwards. *)
NoStaleInput ==
    \A c \in Clusters : \A j, k \in 1..Len(accepted[c]) :
        j < k /\ accepted[c][k].offset > 0
            => accepted[c][k].offset > accepted[c][j].knew[accepted[c][k].p]

(* The confirmed state of every manager consists of the accepted records up to its reading
   position. *)
Known(m, c) ==
    LET h == Home[c]
        RECURSIVE Read(_)
        Read(n) == IF n = 0 THEN <<>>
                   ELSE LET log == Read(n - 1)
                            record == journal[h][n]
                        IN IF record.cluster = c /\ Extends(record, log)
                           THEN Append(log, Last(record.chain)) ELSE log
    IN Read(managers[m].position[h])

ReadersAgree ==
    \A m \in Managers, c \in Clusters :
        managers[m].isAlive =>
            \/ managers[m].confirmed[c] = Known(m, c)
            \/ /\ Stopped(m, managers[m].confirmed[c])
               /\ IsPrefix(managers[m].confirmed[c], Known(m, c))

(* `ahead` consists of the confirmed decisions and those in flight. Waiting inputs are not
   covered, were considered, and are in order. *)
BooksAreRight ==
    \A m \in Managers, c \in Clusters :
        LET mgr == managers[m]
            w == mgr.waiting[c]
            next == StateOf(mgr.confirmed[c]).next
        IN mgr.isAlive =>
            /\ IsPrefix(mgr.confirmed[c], mgr.ahead[c])
            /\ Len(mgr.ahead[c]) = Len(mgr.confirmed[c]) + Len(mgr.places[c])
            /\ \A i \in 1..Len(w) : /\ w[i].offset > next[w[i].p]
                                    /\ w[i].offset <= mgr.considered[c][w[i].p]
            /\ \A i, j \in 1..Len(w) : i < j /\ w[i].p = w[j].p => w[i].offset < w[j].offset
            /\ \A p \in Partitions : mgr.settled[c][p] <= mgr.considered[c][p]

(* The first decision in flight will still be read, acknowledged or reported as failed. *)
NobodyWaitsForNothing ==
    \A m \in Managers, c \in Clusters :
        LET mgr == managers[m]
            front == Chain(Take(mgr.ahead[c], Len(mgr.confirmed[c]) + 1))
        IN mgr.isAlive /\ mgr.places[c] # <<>> =>
            \/ mgr.places[c][1] > mgr.position[HomeSeen(mgr, c)]
            \/ mgr.places[c][1] = 0 /\ \E i \in 1..Len(mgr.sends) :
                   mgr.sends[i].isKnown /\ mgr.sends[i].record = [cluster |-> c, chain |-> front]

(* This applies to every checkpoint ever written. Each input before its position is covered,
   or had no effect on an accepted state that is not older than the input. *)
CheckpointsAreTrue ==
    \A k \in checkpoints : \A o \in 1..k.position :
        LET input == inputs[k.p][o]
            c == input.cluster
        IN \/ StateOf(accepted[c]).next[k.p] >= o
           \/ \E n \in input.head..Len(accepted[c]) : Silent(StateOf(Take(accepted[c], n)), input)

(* Compaction may leave any of the snapshots and checkpoints ever written. A reader that
   starts with them gets the same state as one that reads the whole journal. *)
SnapshotsAgree ==
    LET of(c) == {s \in snapshots : s.cluster = c}
                     \cup {[cluster |-> c, from |-> 0, log |-> <<>>]}
        none == {[p |-> 0, position |-> 0, floor |-> 0, known |-> {}]}
    IN snapshots # {} =>
        \A found \in {f \in [Clusters -> UNION {of(c) : c \in Clusters}] :
                         \A c \in Clusters : f[c] \in of(c)} :
            \A c \in Clusters : \A k \in {k \in checkpoints : k.p = Home[c]} \cup none :
                LoadedFrom(c, found, k) = accepted[c]

(* Only commands of accepted decisions are published. *)
OnlyAcceptedCommands ==
    \A id \in commands : \E k \in 1..Len(accepted[id.cluster]) :
        /\ accepted[id.cluster][k].event = "ordered"
        /\ Chain(Take(accepted[id.cluster], k)) = id.chain

(* No command is carried out twice, after its deadline, or by another start. *)
NoCommandTwice ==
    /\ \A i, j \in 1..Len(agent.carried) : i < j => agent.carried[i].id # agent.carried[j].id
    /\ \A i \in 1..Len(agent.carried) :
        LET order == Last(agent.carried[i].id.chain)
        IN agent.carried[i].start = order.arg /\ agent.carried[i].at <= order.at + Limit

(* The time of a decision is never ahead of the broker's clock. Together with
   DecidedOnWhatItExtends, this means that no deadline is early. *)
NoDeadlineEarly ==
    /\ \A c \in Clusters : \A k \in 1..Len(accepted[c]) : accepted[c][k].at <= now
    /\ \A m \in Managers, c \in Clusters : \A k \in 1..Len(managers[m].ahead[c]) :
        managers[m].ahead[c][k].at <= now

RECURSIVE Total(_, _)
Total(lists, todo) ==
    IF todo = {} THEN 0
    ELSE LET x == CHOOSE x \in todo : TRUE IN Len(lists[x]) + Total(lists, todo \ {x})

FaultsMade == LET names == {"crash", "fail", "replace", "duplicate", "reorder", "move"}
                  RECURSIVE Sum(_)
                  Sum(todo) == IF todo = {} THEN 0
                               ELSE LET x == CHOOSE x \in todo : TRUE
                                    IN Budget[x] - left[x] + Sum(todo \ {x})
              IN Sum(names)

(* A fault makes at most two windows of decisions void: those that it loses, and those that
   its leftover records make void. An accepted record makes at most one window of each other
   process void. *)
NoStorm ==
    LET taken == Total(accepted, Clusters)
        void == Total(journal, Partitions) - taken
        processes == Cardinality(Managers) + Budget.crash - left.crash
    IN void <= Window * (2 * FaultsMade + (processes - 1) * taken)

(* With fairness: every input is decided in the end, and this stays so. (The comparison with
   TRUE is necessary. Without it, TLC expands the recursive definition forever.) *)
AllAreDecided ==
    left.arrivals = 0 /\ \A c \in Clusters, p \in Partitions : Accounts(c, p, 1, 0, TRUE)

EveryInputIsDecided == <>[](AllAreDecided = TRUE)

(* With fairness: every outstanding command is published in the end. *)
AllArePublished ==
    \A c \in Clusters : \A n \in StateOf(accepted[c]).outstanding :
        ID(c, Take(accepted[c], n)) \in commands

EveryCommandIsPublished == <>[](AllArePublished = TRUE)
=============================================================================
