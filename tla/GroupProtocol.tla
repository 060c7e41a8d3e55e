--------------------------- MODULE GroupProtocol ---------------------------
(**********************************************************************************)
(* Reconciliation of consumer groups (KIP-848) and their committed offsets, as    *)
(* implemented in node/group. TRACES.md maps the actions to functions.            *)
(*                                                                                *)
(*   membership changes --> group epoch --assignor--> target epoch, targets       *)
(*                                                            |                   *)
(*   each member: unrevoked --releases--> unreleased --others release-->          *)
(*                                                              reconciled        *)
(*                                                                                *)
(* Abstractions:                                                                  *)
(*  - One topic, to which all members subscribe.                                  *)
(*  - The assignor returns any balanced assignment.                               *)
(*  - A client reads its position when it gets the partition.                     *)
(*  - Timeouts occur at any time, with or without a cause.                        *)
(*  - Heartbeats and their responses may be lost at any time. Those of one member *)
(*    arrive in the order sent, unless Delayed.                                   *)
(*  - A commit may take any time, and arrive after its sender was fenced.         *)
(* Not included: static members, changes of the subscription, classic members,    *)
(* and loading, which restores the same state.                                    *)
(**********************************************************************************)

EXTENDS Integers, FiniteSets, TLC

CONSTANTS
    Members, Partitions,
    MaxChurn,       \* number of disturbances: joins, unfounded fencing, and topic changes
    MaxOffset,      \* 0: no commits
    Interval,       \* assignments are computed at intervals (group.consumer.assignment.interval.ms)
    Delayed,        \* violates a premise: a heartbeat that its sender gave up on may arrive later
    Hasty,          \* violates a premise: a client that is about to take over partitions reports none meanwhile
    GivenEarly,     \* bug: a partition is free before its owner has released it
    EpochAgain,     \* bug: a member that joins again between two assignments gets its old epoch (F11, Kafka 4.4)
    EpochUnchecked, \* bug: commits with any epoch are accepted (F1)
    SinceUnchecked  \* bug: a previous epoch is valid for all partitions that the member has now (contrary to KIP-1251)

VARIABLES
    epoch,       \* group epoch
    targetEpoch, \* epoch of the target assignment
    target,      \* target assignment by member
    left,        \* members removed since the last assignment
    has,         \* current assignment by member, or NoMember
    committed,   \* committed offset by partition, as new owners would read it
    known,       \* by client: the member epoch last received; Out if not a member, 0 while joining
    owned,       \* by client: the partitions that it consumes
    wanted,      \* by client: the assignment last received
    position,    \* by client: its position
    beat,        \* by client: the heartbeat in transit, or its response
    late,        \* by client: a heartbeat that it has given up on
    commit,      \* by client: the OffsetCommit in transit
    churn

group == <<epoch, targetEpoch, target, left, has>>
client == <<known, owned, wanted, position>>
vars == <<epoch, targetEpoch, target, left, has, committed, known, owned, wanted, position, beat, late, commit, churn>>

Out == -1
NoMember == [epoch |-> -1, previous |-> -1, phase |-> "none", assigned |-> {}, revoking |-> {}, since |-> [p \in Partitions |-> 0]]
Newcomer == [NoMember EXCEPT !.epoch = 0, !.phase = "reconciled"]
NoMessage == [kind |-> "none"]
Ask(e, s, o) == [kind |-> "ask", epoch |-> e, says |-> s, owned |-> IF s THEN o ELSE {}]
Told(e, a) == [kind |-> "told", epoch |-> e, assigned |-> a]
Refused == [kind |-> "refused"]

In(m) == has[m].phase # "none"
Held(h) == h.assigned \cup h.revoking

Init ==
    /\ epoch = 1 /\ targetEpoch = 1
    /\ target = [m \in Members |-> {}]
    /\ left = {}
    /\ has = [m \in Members |-> NoMember]
    /\ committed = [p \in Partitions |-> 0]
    /\ known = [m \in Members |-> Out]
    /\ owned = [m \in Members |-> {}]
    /\ wanted = [m \in Members |-> {}]
    /\ position = [m \in Members |-> [p \in Partitions |-> 0]]
    /\ beat = [m \in Members |-> NoMessage]
    /\ late = [m \in Members |-> NoMessage]
    /\ commit = [m \in Members |-> NoMessage]
    /\ churn = 0

\* The possible results of an assignor: all partitions, evenly distributed over the members.
Targets(roster) ==
    IF roster = {} THEN {[m \in Members |-> {}]}
    ELSE LET given == {g \in [Partitions -> roster] :
                 \A m, n \in roster : Cardinality({p \in Partitions : g[p] = m}) <= Cardinality({p \in Partitions : g[p] = n}) + 1}
         IN {[m \in Members |-> {p \in Partitions : g[p] = m}] : g \in given}

\* All clients are members, and each has its target assignment.
Settled ==
    /\ epoch = 2 /\ targetEpoch = 2
    /\ left = {}
    /\ \E t \in Targets(Members) :
        /\ target = t /\ owned = t /\ wanted = t
        /\ has = [m \in Members |-> [Newcomer EXCEPT !.epoch = 2, !.previous = 0, !.assigned = t[m],
                                       !.since = [p \in Partitions |-> IF p \in t[m] THEN 2 ELSE 0]]]
    /\ committed = [p \in Partitions |-> 0]
    /\ known = [m \in Members |-> 2]
    /\ position = [m \in Members |-> [p \in Partitions |-> 0]]
    /\ beat = [m \in Members |-> NoMessage]
    /\ late = [m \in Members |-> NoMessage]
    /\ commit = [m \in Members |-> NoMessage]
    /\ churn = 0

----------------------------------------------------------------------------
(* The coordinator. *)

\* No other member has the partition or still has to release it.
Free(m, p) ==
    \A n \in Members \ {m} : p \notin (IF GivenEarly THEN has[n].assigned ELSE Held(has[n]))

\* The member epochs that an existing member may send.
MayGoOn(h, x) ==
    \/ x.epoch = 0
    \/ x.epoch = h.epoch
    \/ x.epoch < h.epoch /\ x.epoch = h.previous /\ x.says /\ x.owned \subseteq h.assigned

\* The member still owns some of these partitions, according to its heartbeat.
Owns(x, goes) == IF x.says THEN goes \cap x.owned # {} ELSE goes # {}

\* The next step of a member towards its target.
Compute(m, h, e, t, x) ==
    LET stays == h.assigned \cap t
        goes == h.assigned \ t
        missing == t \ stays
        free == {p \in missing : Free(m, p)}
    IN IF Owns(x, goes)
       THEN [h EXCEPT !.previous = h.epoch, !.phase = "unrevoked", !.assigned = stays, !.revoking = goes]
       ELSE [epoch |-> e, previous |-> h.epoch,
             phase |-> IF free = missing THEN "reconciled" ELSE "unreleased",
             assigned |-> stays \cup free, revoking |-> {},
             since |-> [p \in Partitions |-> IF p \in stays THEN h.since[p] ELSE IF p \in free THEN e ELSE 0]]

\* The new current assignment of a member.
Reconcile(m, h, e, t, x) ==
    IF \/ h.phase = "reconciled" /\ h.epoch = e
       \/ h.phase = "unrevoked" /\ Owns(x, h.revoking)
    THEN h
    ELSE Compute(m, h, e, t, x)

\* When a partition is taken from a member, a commit in transit is flagged as one of a former
\* owner.
Expire(m, h) ==
    commit' = IF commit[m].kind = "commit" /\ commit[m].partition \notin Held(h)
              THEN [commit EXCEPT ![m].live = FALSE] ELSE commit

\* The epoch of the current target assignment.
LastTargets(m) == IF m \in left /\ ~EpochAgain THEN epoch ELSE targetEpoch

\* The coordinator handles heartbeat x of member m and responds.
Beats(m, x, answer(_)) ==
    IF (IF In(m) THEN ~MayGoOn(has[m], x) ELSE x.epoch # 0)
    THEN answer(Refused) /\ UNCHANGED <<group, commit>>
    ELSE LET h == IF In(m) THEN has[m] ELSE Newcomer
             e == IF In(m) THEN epoch ELSE epoch + 1
             roster == {n \in Members : In(n)} \cup {m}
         IN /\ epoch' = e
            /\ \/ /\ targetEpoch < e         \* a new target is computed
                  /\ targetEpoch' = e
                  /\ target' \in Targets(roster)
               \/ /\ targetEpoch = e \/ Interval \* the assignment interval has passed
                  /\ targetEpoch' = LastTargets(m)
                  /\ UNCHANGED target
            /\ left' = IF targetEpoch' = targetEpoch THEN left ELSE {}
            /\ has' = [has EXCEPT ![m] = Reconcile(m, h, targetEpoch', target'[m], x)]
            /\ answer(Told(has'[m].epoch, has'[m].assigned))
            /\ Expire(m, has'[m])

Heartbeat(m) ==
    /\ beat[m].kind = "ask"
    /\ Beats(m, beat[m], LAMBDA a : beat' = [beat EXCEPT ![m] = a])
    /\ UNCHANGED <<committed, client, late, churn>>

LateHeartbeat(m) ==
    /\ late[m].kind = "ask"
    /\ late' = [late EXCEPT ![m] = NoMessage]
    /\ Beats(m, late[m], LAMBDA a : beat' = beat)
    /\ UNCHANGED <<committed, client, churn>>

\* A member is removed: its session or revocation timed out, or it left.
Dismiss(m) ==
    /\ In(m)
    /\ epoch' = epoch + 1
    /\ has' = [has EXCEPT ![m] = NoMember]
    /\ target' = [target EXCEPT ![m] = {}]
    /\ LET alone == ~\E n \in Members \ {m} : In(n) IN
        /\ targetEpoch' = IF alone THEN epoch + 1 ELSE targetEpoch
        /\ left' = IF alone THEN {} ELSE left \cup {m}
    /\ Expire(m, NoMember)
    /\ UNCHANGED <<committed, client, beat, late>>

Fence(m) == known[m] = Out /\ Dismiss(m) /\ UNCHANGED churn
FenceWrongly(m) == known[m] # Out /\ churn < MaxChurn /\ Dismiss(m) /\ churn' = churn + 1

\* The coordinator notices that the topic has changed.
Refresh ==
    /\ churn < MaxChurn /\ churn' = churn + 1
    /\ \E m \in Members : In(m)
    /\ epoch' = epoch + 1
    /\ UNCHANGED <<targetEpoch, target, left, has, committed, client, beat, late, commit>>

\* The coordinator handles a commit.
MayCommit(m, c) ==
    /\ In(m)
    /\ \/ EpochUnchecked
       \/ c.epoch = has[m].epoch
       \/ /\ c.epoch < has[m].epoch
          /\ c.partition \in Held(has[m])
          /\ SinceUnchecked \/ c.epoch >= has[m].since[c.partition]

Commit(m) ==
    /\ commit[m].kind = "commit"
    /\ commit' = [commit EXCEPT ![m] = NoMessage]
    /\ committed' = IF MayCommit(m, commit[m]) THEN [committed EXCEPT ![commit[m].partition] = commit[m].offset] ELSE committed
    /\ UNCHANGED <<group, client, beat, late, churn>>

----------------------------------------------------------------------------
(* The clients. *)

Start(m) ==
    /\ known[m] = Out /\ churn < MaxChurn /\ churn' = churn + 1
    /\ known' = [known EXCEPT ![m] = 0]
    /\ UNCHANGED <<group, committed, owned, wanted, position, beat, late, commit>>

End(m) ==
    /\ known[m] # Out
    /\ known' = [known EXCEPT ![m] = Out]
    /\ owned' = [owned EXCEPT ![m] = {}]
    /\ wanted' = [wanted EXCEPT ![m] = {}]
    /\ position' = [position EXCEPT ![m] = [p \in Partitions |-> 0]]
    /\ beat' = [beat EXCEPT ![m] = NoMessage]
    /\ UNCHANGED <<group, committed, late, commit, churn>>

\* A client that is about to take over partitions does not report its partitions. The
\* coordinator assumes that it has them.
Send(m) ==
    /\ known[m] # Out /\ beat[m].kind = "none"
    /\ beat' = [beat EXCEPT ![m] = Ask(known[m], Hasty \/ wanted[m] \subseteq owned[m], owned[m])]
    /\ UNCHANGED <<group, committed, client, late, commit, churn>>

\* A request or its response is lost, and the client retries.
Lose(m) ==
    /\ beat[m].kind # "none"
    /\ beat' = [beat EXCEPT ![m] = NoMessage]
    /\ late' = IF Delayed /\ beat[m].kind = "ask" THEN [late EXCEPT ![m] = beat[m]] ELSE late
    /\ UNCHANGED <<group, committed, client, commit, churn>>

Answered(m) ==
    /\ beat[m].kind = "told"
    /\ known' = [known EXCEPT ![m] = beat[m].epoch]
    /\ wanted' = [wanted EXCEPT ![m] = beat[m].assigned]
    /\ beat' = [beat EXCEPT ![m] = NoMessage]
    /\ UNCHANGED <<group, committed, owned, position, late, commit, churn>>

\* The client was fenced or is unknown: it releases all partitions and joins again.
Abandon(m) ==
    /\ beat[m].kind = "refused"
    /\ known' = [known EXCEPT ![m] = 0]
    /\ owned' = [owned EXCEPT ![m] = {}]
    /\ wanted' = [wanted EXCEPT ![m] = {}]
    /\ position' = [position EXCEPT ![m] = [p \in Partitions |-> 0]]
    /\ beat' = [beat EXCEPT ![m] = NoMessage]
    /\ UNCHANGED <<group, committed, late, commit, churn>>

LetGo(m) ==
    /\ ~(owned[m] \subseteq wanted[m])
    /\ owned' = [owned EXCEPT ![m] = @ \cap wanted[m]]
    /\ position' = [position EXCEPT ![m] = [p \in Partitions |-> IF p \in wanted[m] THEN @[p] ELSE 0]]
    /\ UNCHANGED <<group, committed, known, wanted, beat, late, commit, churn>>

Take(m) ==
    /\ owned[m] \subseteq wanted[m] /\ owned[m] # wanted[m]
    /\ owned' = [owned EXCEPT ![m] = wanted[m]]
    /\ position' = [position EXCEPT ![m] = [p \in Partitions |-> IF p \in wanted[m] \ owned[m] THEN committed[p] ELSE @[p]]]
    /\ UNCHANGED <<group, committed, known, wanted, beat, late, commit, churn>>

\* The client reads the next record and commits its offset.
Consume(m) == \E p \in owned[m] :
    /\ commit[m].kind = "none" /\ position[m][p] < MaxOffset
    /\ position' = [position EXCEPT ![m][p] = @ + 1]
    /\ commit' = [commit EXCEPT ![m] = [kind |-> "commit", epoch |-> known[m], partition |-> p, offset |-> position'[m][p],
                                         live |-> p \in Held(has[m])]]
    /\ UNCHANGED <<group, committed, known, owned, wanted, beat, late, churn>>

----------------------------------------------------------------------------

Next ==
    \/ Refresh
    \/ \E m \in Members :
        \/ Heartbeat(m) \/ LateHeartbeat(m) \/ Fence(m) \/ FenceWrongly(m) \/ Commit(m)
        \/ Start(m) \/ End(m) \/ Send(m) \/ Lose(m) \/ Answered(m) \/ Abandon(m) \/ LetGo(m) \/ Take(m) \/ Consume(m)

\* The assignment interval has passed, so the next heartbeat may compute an assignment.
Assigns(m) == Heartbeat(m) /\ (In(m)' => targetEpoch' = epoch')

Fairness == \A m \in Members :
    /\ SF_vars(Heartbeat(m)) /\ SF_vars(Assigns(m)) /\ SF_vars(Answered(m)) /\ SF_vars(Abandon(m))
    /\ WF_vars(Send(m)) /\ WF_vars(LetGo(m)) /\ WF_vars(Take(m)) /\ WF_vars(Fence(m)) /\ WF_vars(Commit(m))

Spec == Init /\ [][Next]_vars
FairSpec == Spec /\ Fairness

----------------------------------------------------------------------------
(* Properties. *)

\* Each partition has one owner: a member to which it is assigned, or that still has to release
\* it.
OneOwner == \A m, n \in Members : m # n => Held(has[m]) \cap Held(has[n]) = {}

\* No two members of the group consume the same partition. (A fenced member may still do so,
\* which cannot be prevented.)
OneConsumer == \A m, n \in Members : m # n /\ In(m) /\ In(n) => owned[m] \cap owned[n] = {}

\* A member consumes only partitions that the coordinator has assigned to it.
ConsumesWhatItHas == \A m \in Members : In(m) => owned[m] \subseteq Held(has[m])

EpochsInOrder ==
    /\ targetEpoch <= epoch
    /\ \A m \in Members : has[m].epoch <= targetEpoch /\ has[m].previous <= has[m].epoch

PhasesAreTrue == \A m \in Members :
    /\ (has[m].phase = "unrevoked") = (has[m].revoking # {})
    /\ has[m].phase = "reconciled" /\ has[m].epoch = targetEpoch => has[m].assigned = target[m]
    /\ has[m].assigned \cap has[m].revoking = {}

MemberEpochsNeverFall == [][\A m \in Members : In(m) /\ In(m)' => has'[m].epoch >= has[m].epoch]_vars

OffsetsNeverGoBack == [][\A p \in Partitions : committed'[p] >= committed[p]]_vars

\* A commit that a member sent while it owned the partition has no effect after the partition
\* was taken from it.
NoCommitOfTheFenced == [][\A m \in Members :
    commit[m].kind = "commit" /\ commit'[m].kind = "none" /\ ~commit[m].live => committed' = committed]_vars

Stable ==
    LET roster == {m \in Members : In(m)} IN
    /\ targetEpoch = epoch
    /\ \A m \in Members \ roster : owned[m] = {}
    /\ \A m \in roster : /\ has[m].phase = "reconciled" /\ has[m].epoch = targetEpoch
                         /\ owned[m] = target[m] /\ known[m] = targetEpoch
    /\ roster # {} => UNION {owned[m] : m \in roster} = Partitions

\* Members are interchangeable, and so are partitions: for safety, one order of each is enough.
Symmetry == Permutations(Members) \cup Permutations(Partitions)

\* When there are no more disturbances, every group becomes stable.
Converges == <>[]Stable
============================================================================
