---------------------------- MODULE IsrReplication ----------------------------
(***********************************************************************************)
(* Replication of one partition, as implemented in node/partition and node/meta.   *)
(* README.md maps the actions to functions.                                        *)
(*                                                                                 *)
(*   client -> Write -> Sync ------\                                               *)
(*             leader               AdvanceHW -> published                         *)
(*             follower            /    ^                                          *)
(*             Fetch -> Sync -----/     | maximal ISR = ISR + joining replicas     *)
(*             Truncate    Expand, Shrink -> Commit -> metalog -> Apply            *)
(*   faults: Crash, LoseStorage       controller: Fence, Unfence, Elect,           *)
(*                                              Register, ReportLoss (ReplicaLost) *)
(*                                                                                 *)
(* Abstractions:                                                                   *)
(*  - Messages. A follower may take at any time what the leader of its epoch has   *)
(*    had (led), and the leader may count at any time what a follower has had      *)
(*    durable in its epoch (acks). This covers late, lost and duplicate messages.  *)
(*    IsrMessages models them explicitly.                                          *)
(*  - Time. Replicas may be fenced or removed from the ISR at any time.            *)
(*  - A batch is one record with one offset, and logs start at 0: no retention, no *)
(*    compaction, no corruption within a log.                                      *)
(*  - The metadata quorum is a log that only grows (metalog). Each replica replays *)
(*    it in order, at its own pace (applied).                                      *)
(*  - A process starts, opens its log, registers and replays the registration in   *)
(*    one step (Register), as it does nothing else meanwhile. The same holds for   *)
(*    ReportLoss.                                                                *)
(*  - A broker in controlled shutdown is fenced, and up.                           *)
(*  - min.insync.replicas is constant; no reassignment, no unclean election; the   *)
(*    ELR feature is on.                                                           *)
(*  - Any eligible replica may be elected.                                         *)
(***********************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

\* The comments that begin with "rule" have the names of proof/replication_model.ivy. These rules
\* are about what this specification leaves out:
\* no rule delete_only_committed, restart_only_before_leader_start
\* no rule remove_only_unassigned, removal_ends_epoch, cancel_keeps_min_isr, new_min_isr_clears_elr

CONSTANTS
  Replicas,          \* model values
  Nil,               \* no replica, no value
  MinISR,            \* min.insync.replicas
  MaxRecords,        \* bounds: records,
  MaxLeaderEpoch,    \*   leader epochs, from 0,
  MaxPartitionEpoch, \*   partition epochs, from 0,
  MaxCrashes, MaxLosses,
  Retries,           \* whether a leader retries (Restate)
  Losses,            \* kinds of storage loss: a set of "gone" (a directory) and "cut" (the end of a log)
  Budget,            \* permitted losses: "law" (any), "T2", "T3"; for T1 MaxLosses = 0
  Bugs               \* historical bugs by their ids in BUGZOO.md; {} for none

VARIABLES
  \* the replicas' disks
  log,         \* [Replicas -> Seq(<<leader epoch, value>>)]: the log
  durable,     \* [Replicas -> Nat]: the synced part, which survives a power failure
  storage,     \* [Replicas -> {"kept", "gone", "cut", "refilling"}]: "gone", "cut": lost and not reported yet; "refilling": reported, and not in the ISR since
  \* the replicas' processes
  up,          \* replicas whose process runs and is registered
  hw,          \* [Replicas -> Nat]: high watermark; its checkpoint while the process is down
  applied,     \* [Replicas -> Nat]: index in metalog of the last metadata applied (partition epoch + 1); 0 while down
  pending,     \* [Replicas -> [isr, joins, at] or Nil]: a leader's pending ISR change
  \* the controller
  metalog,     \* Seq([leader, leaderEpoch, isr, elr, last]): state of the partition, by partition epoch
  active,      \* brokers that are neither fenced nor shutting down
  brokerEpoch, \* [Replicas -> Nat]: number of registrations
  asked,       \* requested ISR changes that may still be carried out: requested in the last partition epoch, and not rejected
  \* history variables, for guards and properties
  led,         \* [leader epochs -> [log, hw, start] or Nil]: the most that the leader of the epoch has had
  acks,        \* [Replicas -> [leader epochs -> [broker epochs -> [end, last] or Nil]]]: the most that a replica may have acknowledged to that leader
  published,   \* Seq(record): records that were below the high watermark of any leader
  spared,      \* for T3: the replica that keeps its storage; Nil if there is none
  spent        \* [records, crashes, losses]: counters for the bounds

disks == <<log, durable, storage>>
processes == <<up, hw, applied, pending>>
controller == <<metalog, active, brokerEpoch, asked>>
vars == <<disks, processes, controller, led, acks, published, spared, spent>>

-----------------------------------------------------------------------------
Min(S) == CHOOSE x \in S : \A y \in S : x <= y
Max(S) == CHOOSE x \in S : \A y \in S : x >= y
Prefix(s, n) == SubSeq(s, 1, n)
IsPrefix(s, t) == Len(s) <= Len(t) /\ s = Prefix(t, Len(s))
Epoch(record) == record[1]

LeaderEpochs == 0..MaxLeaderEpoch
BrokerEpochs == 0..MaxCrashes

Part == metalog[Len(metalog)]               \* committed state
View(r) == metalog[applied[r]]              \* state known to replica r, which must be up
Enough(isr) == Cardinality(isr) >= Min({MinISR, Cardinality(Replicas)}) \* enough members to commit

Able(r) == r \in up /\ storage[r] # "cut"   \* up, and its log is not known to lack synced records
\* rule lost_replica_does_not_lead
Leads(r) == Able(r) /\ View(r).leader = r
Follows(r) == Able(r) /\ View(r).leader \notin {r, Nil}
\* A follower fetches only when all its records are durable.
\* rule sync_before_fetch
Asks(r) == Follows(r) /\ (durable[r] = Len(log[r]) \/ "A35" \in Bugs)
MayFetch(r) == Asks(r) /\ led[View(r).leaderEpoch] # Nil \* its leader has started the epoch
Leading(r) == led[View(r).leaderEpoch]      \* state of the leader that r follows
Joins(change) == IF change = Nil \/ change.joins = Nil THEN {} ELSE {change.joins}
MaximalISR(r) == View(r).isr \cup Joins(pending[r])

\* The end of an epoch in log l: the largest epoch in l that is not above e, and its end
\* offset.
EndOffset(l, e, epoch) ==
  LET above == {i \in 1..Len(l) : Epoch(l[i]) > epoch}
      end == IF above = {} THEN Len(l) ELSE Min(above) - 1
  IN [epoch |-> IF epoch = e \/ end = 0 THEN epoch ELSE Epoch(l[end]), end |-> end]

LastEpoch(l) == IF l = <<>> THEN -1 ELSE Epoch(l[Len(l)])
\* The last epoch and end offset that a follower sends with its fetch, and whether they match
\* the log of the leader of epoch e: its last epoch must end there or later.
Claim(l) == [end |-> Len(l), last |-> LastEpoch(l)]
Fits(c, l, e) == c.last # -1 => LET x == EndOffset(l, e, c.last) IN x.epoch = c.last /\ x.end >= c.end
Agrees(r) == Fits(Claim(log[r]), Leading(r).log, View(r).leaderEpoch)
\* rule leader_names_end_of_epoch
Compared(r) == EndOffset(Leading(r).log, View(r).leaderEpoch, LastEpoch(log[r]))

\* Whether m may have acknowledged n records to l. A joining replica counts only with its
\* current process (KAFKA-15221: acknowledgements from before a loss of storage are void).
\* rule no_fetch_from_before_restart
Told(l, m, n) == \E b \in BrokerEpochs : LET c == acks[m][View(l).leaderEpoch][b] IN
  c # Nil /\ c.end >= n /\ (m \in Joins(pending[l]) => b >= pending[l].at \/ "A33" \in Bugs)

-----------------------------------------------------------------------------
FirstAcks(l) == [r \in Replicas |-> [e \in LeaderEpochs |-> [b \in BrokerEpochs |->
  IF e = 0 /\ b = 0 /\ r # l THEN Claim(<<>>) ELSE Nil]]]

Init ==
  /\ log = [r \in Replicas |-> <<>>]
  /\ durable = [r \in Replicas |-> 0]
  /\ storage = [r \in Replicas |-> "kept"]
  /\ up = Replicas
  /\ hw = [r \in Replicas |-> 0]
  /\ applied = [r \in Replicas |-> 1]
  /\ pending = [r \in Replicas |-> Nil]
  /\ \E l \in Replicas :
       metalog = << [leader |-> l, leaderEpoch |-> 0, isr |-> Replicas, elr |-> {}, last |-> Nil] >>
  /\ active = Replicas
  /\ brokerEpoch = [r \in Replicas |-> 0]
  /\ asked = {}
  /\ led = [e \in LeaderEpochs |-> IF e = 0 THEN [log |-> <<>>, hw |-> 0, start |-> 0] ELSE Nil]
  /\ acks = FirstAcks(Part.leader)
  /\ published = <<>>
  /\ spared = Nil
  /\ spent = [records |-> 0, crashes |-> 0, losses |-> 0]

\* A follower whose records are all durable may acknowledge them to its leader. Any step can
\* make this true, so each step records it. The acknowledgement may arrive after the leader has
\* started its epoch; it counts if it matches the leader's initial log. When a replica has
\* joined the ISR, acknowledgements of its earlier processes are void.
Larger(c, d) == IF d = Nil \/ c.end >= d.end THEN c ELSE d
Noted ==
  LET was == Part
      now == Part'
      joined == IF now.leaderEpoch = was.leaderEpoch /\ "A33" \notin Bugs THEN now.isr \ was.isr ELSE {}
      Kept(r, e, joins, told) ==
        IF led'[e] = Nil \/ (led[e] # Nil /\ told = acks[r][e] /\ ~joins)
        THEN told
        ELSE [b \in BrokerEpochs |->
               \* rule count_only_if_logs_agree
               IF told[b] = Nil \/ ~Fits(told[b], led'[e].log, e) \/ (joins /\ b < brokerEpoch[r]) THEN Nil ELSE told[b]]
  IN acks' = [r \in Replicas |->
       LET asks == IF Asks(r)' THEN View(r)'.leaderEpoch ELSE -1 IN
       [e \in LeaderEpochs |->
         LET joins == r \in joined /\ e = now.leaderEpoch IN
         IF e = asks
         THEN Kept(r, e, joins, [acks[r][e] EXCEPT ![brokerEpoch'[r]] = Larger(Claim(log'[r]), @)])
         ELSE IF led[e] = Nil \/ joins THEN Kept(r, e, joins, acks[r][e]) ELSE acks[r][e]]]

-----------------------------------------------------------------------------
\* Steps of a replica.

Write(l, v) ==
  /\ Leads(l)
  /\ log' = [log EXCEPT ![l] = Append(@, <<View(l).leaderEpoch, v>>)] \* rule record_has_leader_epoch
  /\ led' = [led EXCEPT ![View(l).leaderEpoch].log = log'[l]]
  /\ spent' = [spent EXCEPT !.records = @ + 1]
  /\ UNCHANGED <<durable, storage, processes, controller, published, spared>>

Sync(r, n) ==
  /\ r \in up
  /\ durable' = [durable EXCEPT ![r] = n]
  /\ UNCHANGED <<log, storage, processes, controller, led, published, spared, spent>>

Raise(l, n) ==
  /\ hw' = [hw EXCEPT ![l] = n]
  /\ led' = [led EXCEPT ![View(l).leaderEpoch].hw = n]
  /\ published' = IF n > Len(published) THEN Prefix(log[l], n) ELSE published
  /\ UNCHANGED <<disks, up, applied, pending, controller, spared, spent>>

\* The high watermark of a leader is the minimum that all members of the maximal ISR have
\* acknowledged. It does not advance while the committed ISR is too small.
Counted(l) == IF "KIP-497" \in Bugs THEN View(l).isr ELSE MaximalISR(l) \* rule maximal_isr
MayCommit(l) == Enough(IF "A32" \in Bugs THEN MaximalISR(l) ELSE View(l).isr) \/ "A8" \in Bugs
AdvanceHW(l, n) ==
  /\ Leads(l) /\ MayCommit(l) \* rule may_commit
  /\ ~ \E m \in Counted(l) \ {l} : ~Told(l, m, n) \* rule whole_isr_acknowledges
  /\ Raise(l, n)

\* A follower appends records up to n.
Take(f, records) ==
  /\ log' = [log EXCEPT ![f] = @ \o records]
  /\ UNCHANGED <<durable, storage, processes, controller, led, published, spared, spent>>
Fetch(f, n) ==
  /\ MayFetch(f) /\ Agrees(f) \* rule append_only_if_logs_agree
  /\ Take(f, SubSeq(Leading(f).log, Len(log[f]) + 1, n))

\* It truncates the part that its leader does not have, as far as one comparison of epochs
\* shows (KIP-101, KIP-279).
CutAt(f) == Min({Compared(f).end, EndOffset(log[f], LastEpoch(log[f]), Compared(f).epoch).end})
Cut(f, n, instead) ==
  /\ log' = [log EXCEPT ![f] = Prefix(@, n) \o instead]
  /\ durable' = [durable EXCEPT ![f] = Min({@, n})]
  /\ hw' = [hw EXCEPT ![f] = Min({@, n})]
  /\ UNCHANGED <<storage, up, applied, pending, controller, led, published, spared, spent>>
Truncate(f) ==
  /\ MayFetch(f) /\ ~Agrees(f)
  /\ IF "A2" \in Bugs \* continues at the returned end offset without another comparison
     THEN LET n == Min({Compared(f).end, Len(log[f])}) IN Cut(f, n, SubSeq(Leading(f).log, n + 1, Len(Leading(f).log)))
     ELSE Cut(f, CutAt(f), <<>>) \* rule truncate_by_epoch

\* It learns the high watermark with the records, and as they become durable.
Learn(f, n) ==
  /\ hw' = [hw EXCEPT ![f] = n]
  /\ UNCHANGED <<disks, up, applied, pending, controller, led, published, spared, spent>>
LearnHW(f, n) ==
  /\ Follows(f) /\ led[View(f).leaderEpoch] # Nil /\ Agrees(f) \* rule learn_only_if_logs_agree
  /\ n <= Leading(f).hw
  /\ Learn(f, n)

\* A leader has one pending ISR change at a time. With outdated metadata a request can only be
\* rejected, so none is sent.
Ask(l, change) == asked' = IF applied[l] = Len(metalog) THEN asked \cup {change} ELSE asked

Propose(l, change) ==
  /\ pending' = [pending EXCEPT ![l] = change]
  /\ Ask(l, change)
  /\ UNCHANGED <<disks, up, hw, applied, metalog, active, brokerEpoch, led, published, spared, spent>>

Joining(l, f, b) == [isr |-> View(l).isr \cup {f}, joins |-> f, at |-> b]
Staying(isr) == [isr |-> isr, joins |-> Nil, at |-> 0]

Expand(l, f, b) ==
  LET e == View(l).leaderEpoch IN
  /\ Leads(l) /\ pending[l] = Nil \* rule one_change_at_a_time
  /\ f \notin View(l).isr
  \* rule joiner_has_high_watermark, joiner_has_start_of_epoch
  /\ acks[f][e][b] # Nil /\ acks[f][e][b].end >= Max({hw[l], led[e].start})
  /\ Propose(l, Joining(l, f, b))

Shrink(l, isr) ==
  /\ Leads(l) /\ pending[l] = Nil
  /\ l \in isr
  /\ Propose(l, Staying(isr))

\* The request was rejected, but an earlier attempt may still arrive. A new partition epoch
\* with an unchanged ISR invalidates it.
Restate(l) ==
  /\ Leads(l) /\ pending[l] # Nil
  /\ Ask(l, Staying(View(l).isr))
  /\ UNCHANGED <<disks, processes, metalog, active, brokerEpoch, led, published, spared, spent>>

\* The leader knows that all its attempts were rejected, and that no replica has joined by
\* them.
Done(l) ==
  /\ applied[l] < Len(metalog)
  /\ metalog[applied[l] + 1].leaderEpoch = View(l).leaderEpoch
  /\ Joins(pending[l]) \cap metalog[applied[l] + 1].isr # {}
Forget(l) ==
  /\ pending' = [pending EXCEPT ![l] = Nil]
  /\ asked' = IF applied[l] = Len(metalog) /\ "A30" \notin Bugs THEN {} ELSE asked
  /\ UNCHANGED <<disks, up, hw, applied, metalog, active, brokerEpoch, led, published, spared, spent>>
Drop(l) ==
  /\ Leads(l) /\ pending[l] # Nil
  /\ ~Done(l) \/ "A30" \in Bugs \* rule timeout_is_no_rejection
  /\ Forget(l)

\* A replica in neither ISR nor ELR follows again without waiting for its report.
\* rule lost_storage_leaves_isr_and_elr
Excused(r, p) == IF storage[r] = "cut" /\ r \notin p.isr \cup p.elr THEN [storage EXCEPT ![r] = "refilling"] ELSE storage

\* A replica applies the next metadata record, which resolves a pending change. A new leader
\* starts its epoch at the end of its log.
Apply(r) ==
  LET was == View(r)
      p == metalog[applied[r] + 1]
      cut == IF "A1" \in Bugs /\ p.leader # r /\ p.leaderEpoch # was.leaderEpoch THEN hw[r] ELSE Len(log[r]) IN
  /\ r \in up /\ applied[r] < Len(metalog)
  /\ applied' = [applied EXCEPT ![r] = @ + 1]
  /\ pending' = [pending EXCEPT ![r] = Nil]
  /\ led' = IF p.leader = r /\ led[p.leaderEpoch] = Nil /\ storage[r] # "cut"
            THEN [led EXCEPT ![p.leaderEpoch] = [log |-> log[r], hw |-> hw[r], start |-> Len(log[r])]]
            ELSE led
  /\ log' = [log EXCEPT ![r] = Prefix(@, cut)]
  /\ durable' = [durable EXCEPT ![r] = Min({@, cut})]
  /\ storage' = Excused(r, p)
  /\ UNCHANGED <<up, hw, controller, published, spared, spent>>

-----------------------------------------------------------------------------
\* Steps of the controller.

\* The ISR and ELR that result from the requested ISR want, according to KIP-966. Below
\* min.insync.replicas nothing is committed, so a replica that leaves the ISR remains eligible.
\* Otherwise the ELR is empty.
\* rule no_elr_beside_large_isr
Limit(isr, elr) == IF Enough(isr) /\ "A8" \notin Bugs THEN {} ELSE elr
Shapes(p, want, lost, ready, anew, elect) ==
  LET isr == want \ lost
      \* rule members_come_from_members, leavers_stay_eligible
      elr == Limit(isr, ((p.elr \cup p.isr) \ lost) \ isr)
      able == (IF isr = {} THEN elr ELSE isr) \cap ready
      next == IF able = {} THEN {Nil}
              ELSE IF p.leader \in able /\ ~elect THEN {p.leader}
              ELSE able
  IN {[leader |-> l,
       leaderEpoch |-> IF l # p.leader \/ anew THEN p.leaderEpoch + 1 ELSE p.leaderEpoch,
       isr |-> IF l \in isr \cup {Nil} THEN isr ELSE {l}, \* rule leader_is_in_isr
       elr |-> IF l \in isr \cup {Nil} THEN elr ELSE Limit({l}, elr \ {l}),
       last |-> IF l # Nil THEN Nil ELSE IF isr = {} /\ p.leader # Nil THEN p.leader ELSE p.last] : l \in next}

\* A new state of the partition invalidates requests made in the previous one.
Commits(p) ==
  /\ Len(metalog) <= MaxPartitionEpoch
  /\ p.leaderEpoch <= MaxLeaderEpoch
  /\ spared = Nil \/ spared \in p.isr \cup p.elr \* a premise of T3
  /\ metalog' = Append(metalog, p)
  /\ asked' = {} \* rule request_has_partition_epoch

\* The partition's leader, ISR and ELR follow changes of the brokers.
Sweeps(ready, lost, anew) ==
  \E p \in Shapes(Part, Part.isr \cap ready, lost, ready, anew, FALSE) :
    IF p = Part THEN UNCHANGED <<metalog, asked>> ELSE Commits(p)

Fence(gone) ==
  /\ gone # {} /\ gone \subseteq active
  /\ spared \notin gone
  /\ active' = active \ gone
  /\ Sweeps(active', {}, FALSE)
  /\ UNCHANGED <<disks, processes, brokerEpoch, led, published, spared, spent>>

\* This may happen after the process has exited; Step does not include that case.
Unfence(r) ==
  /\ r \notin active
  /\ active' = active \cup {r}
  /\ Sweeps(active', {}, FALSE)
  /\ UNCHANGED <<disks, processes, brokerEpoch, led, published, spared, spent>>

\* A process registers. If it has a new directory, its replica leaves ISR and ELR with the same
\* record.
Register(r) ==
  LET lost == storage[r] = "gone" /\ "A9" \notin Bugs IN
  /\ r \notin up
  /\ up' = up \cup {r}
  /\ active' = active \ {r}
  /\ brokerEpoch' = [brokerEpoch EXCEPT ![r] = @ + 1]
  /\ Sweeps(active', IF lost THEN {r} ELSE {}, Part.leader = r) \* rule restart_ends_epoch
  /\ storage' = IF lost THEN [storage EXCEPT ![r] = "refilling"] ELSE Excused(r, metalog'[Len(metalog')])
  /\ applied' = [applied EXCEPT ![r] = Len(metalog')]
  /\ UNCHANGED <<log, durable, hw, pending, led, published, spared, spent>>

\* A replica reports that its log lacks synced records. A member of ISR or ELR has done nothing
\* else since its start. The report of another replica only begins a new leader epoch, and may
\* arrive when that replica follows again.
ReportLoss(r) ==
  /\ r \in up /\ "cut" \in Losses /\ storage[r] \in {"cut", "refilling"}
  /\ Sweeps(active, {r}, TRUE) \* rule no_fetch_from_before_loss
  /\ IF r \in Part.isr \cup Part.elr
     THEN /\ storage' = [storage EXCEPT ![r] = "refilling"]
          /\ applied' = [applied EXCEPT ![r] = Len(metalog')]
     ELSE UNCHANGED <<storage, applied>>
  /\ UNCHANGED <<log, durable, up, hw, pending, active, brokerEpoch, led, published, spared, spent>>

\* The leader moves to another eligible replica: preferred election, or on request.
Elect ==
  /\ \E p \in Shapes(Part, Part.isr, {}, active, FALSE, TRUE) : p.leader # Part.leader /\ Part.isr # {} /\ Commits(p)
  /\ UNCHANGED <<disks, processes, active, brokerEpoch, led, published, spared, spent>>

\* The controller accepts the ISR that a leader requests (AlterPartition), if the joining
\* replica is not fenced and has the broker epoch that the leader knows.
Whole(isr, kept) == isr = Replicas /\ \A r \in Replicas : kept[r] = "kept"
Admissible(change) ==
  /\ change.isr \subseteq active \/ "A11" \in Bugs
  /\ \A f \in Joins(change) : change.at = brokerEpoch[f] \/ "A10" \in Bugs \* rule broker_epoch_is_checked
Grant(change) ==
  /\ \E p \in Shapes(Part, change.isr, {}, active, FALSE, FALSE) : Commits(p)
  /\ storage' = [r \in Replicas |-> IF r \in Joins(change) /\ storage[r] = "refilling" THEN "kept" ELSE storage[r]]
  /\ spared' = IF Whole(Part.isr', storage') THEN Nil ELSE spared
  /\ UNCHANGED <<log, durable, processes, active, brokerEpoch, led, published, spent>>
Commit(change) == change \in asked /\ Admissible(change) /\ Grant(change)

-----------------------------------------------------------------------------
\* Faults.

\* A power failure leaves the synced records and any part of the others, and the checkpoint of
\* the high watermark.
Crash(r, n, high) ==
  /\ r \in up /\ r # spared
  /\ durable[r] <= n /\ n <= Len(log[r])
  /\ high <= hw[r] /\ high <= n
  /\ up' = up \ {r}
  /\ log' = [log EXCEPT ![r] = Prefix(@, n)]
  /\ durable' = [durable EXCEPT ![r] = n]
  /\ hw' = [hw EXCEPT ![r] = high]
  /\ applied' = [applied EXCEPT ![r] = 0]
  /\ pending' = [pending EXCEPT ![r] = Nil]
  /\ spent' = [spent EXCEPT !.crashes = @ + 1]
  /\ UNCHANGED <<storage, controller, led, published, spared>>

\* The replicas that may lose their storage within T2 or T3.
Lossy == {r \in Replicas : storage[r] # "kept"}
Permitted(r, keeper) ==
  CASE Budget = "law" -> keeper = Nil
    [] Budget = "T2" -> keeper = Nil /\ Cardinality(Lossy \cup {r}) < Min({MinISR, Cardinality(Replicas)})
    [] Budget = "T3" -> keeper # Nil /\ keeper # r /\ keeper \in up \cap active
                        /\ (spared = keeper \/ (spared = Nil /\ Whole(Part.isr, storage)))
    [] Budget = "N-1" -> keeper # Nil /\ keeper # r /\ storage[keeper] = "kept" /\ spared \in {Nil, keeper}

\* The loss may be empty: damage of a journal counts for all logs of its directory.
LoseStorage(r, how, n, keeper) ==
  /\ r \notin up
  /\ how = "cut" => n <= durable[r]
  /\ how = "gone" => n = 0
  /\ Permitted(r, keeper)
  /\ log' = [log EXCEPT ![r] = Prefix(@, n)]
  /\ durable' = [durable EXCEPT ![r] = n]
  /\ hw' = [hw EXCEPT ![r] = Min({@, n})]
  /\ storage' = [storage EXCEPT ![r] = how]
  /\ spared' = IF Budget = "T3" THEN keeper ELSE spared
  /\ spent' = [spent EXCEPT !.losses = @ + 1]
  /\ UNCHANGED <<up, applied, pending, controller, led, published>>

-----------------------------------------------------------------------------
Step ==
  \/ \E r \in Replicas :
       \/ spent.records < MaxRecords /\ Write(r, spent.records + 1)
       \/ durable[r] < Len(log[r]) /\ Sync(r, Len(log[r]))
       \/ \E n \in hw[r] + 1 .. durable[r] : AdvanceHW(r, n) \/ LearnHW(r, n) \* rule leader_syncs_before_commit
       \/ MayFetch(r) /\ \E n \in Len(log[r]) + 1 .. Len(Leading(r).log) : Fetch(r, n)
       \/ Truncate(r)
       \/ \E f \in Replicas \ {r}, b \in BrokerEpochs : Expand(r, f, b)
       \/ r \in up /\ \E isr \in SUBSET View(r).isr \ {View(r).isr} : Shrink(r, isr)
       \/ Drop(r) \/ Apply(r)
       \/ Retries /\ Restate(r)
       \/ r \in up /\ Unfence(r)
       \/ Register(r) \/ ReportLoss(r)
       \/ spent.crashes < MaxCrashes /\ \E n \in durable[r]..Len(log[r]), high \in 0..hw[r] : Crash(r, n, high)
       \/ spent.losses < MaxLosses /\ \E how \in Losses, n \in 0..durable[r], keeper \in Replicas \cup {Nil} :
            LoseStorage(r, how, n, keeper)
  \/ \E gone \in SUBSET active : Fence(gone)
  \/ Elect
  \/ \E change \in asked : Commit(change)

Next == Step /\ Noted
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* Properties, with the names of sim/invariant. Of the committed metadata:

NeverInISRAndELR == Part.isr \cap Part.elr = {}
NeverLeaderOutsideISR == Part.leader # Nil => Part.leader \in Part.isr
NeverLeaderEpochFell == [][Part'.leaderEpoch >= Part.leaderEpoch]_metalog
NeverLeaderWithoutEpoch == [][Part'.leader # Part.leader => Part'.leaderEpoch > Part.leaderEpoch]_metalog
NeverFencedJoinedISR == [][(Part'.isr \ Part.isr) \ Part.elr \subseteq active']_metalog

\* Of the replicas:

NeverTwoLeaders == \A r, s \in Replicas :
  Leads(r) /\ Leads(s) /\ View(r).leaderEpoch = View(s).leaderEpoch => r = s
NeverHighWatermarkOutsideLog == \A r \in Replicas : hw[r] <= Len(log[r])
\* The high watermark of a leader does not decrease, and a log is not truncated below it; here
\* these are the same.
NeverHighWatermarkFell == [][\A r \in up \cap up' : hw'[r] >= hw[r]]_hw

\* Of the durable logs: each member of ISR and ELR that kept its storage has all committed
\* records,

Holds(r) == durable[r] >= Len(published) /\ IsPrefix(published, log[r])
Members == {r \in Part.isr \cup Part.elr : storage[r] = "kept"}
NeverCommittedNotDurable == \A r \in Members : durable[r] >= Len(published)
Same(r, n) == \A i \in 1..Min({n, Len(log[r]), Len(published)}) : log[r][i] = published[i]
NeverLogsDiffer ==
  /\ \A r \in Members : Same(r, durable[r])
  /\ \A r \in Replicas : Same(r, hw[r]) /\ hw[r] <= Len(published)
\* and there is such a member (T1, T2, T3).
NeverCommittedLost == published # <<>> => \E r \in Members : Holds(r)

-----------------------------------------------------------------------------
\* State that can have no effect any more is hidden from the model checker. Metadata and
\* leaders' logs from before the state of the slowest replica are not read. Acknowledgements
\* matter only while their leader leads. When the bounds permit no more decisions, active
\* brokers and requested changes do not matter.
Slowest == IF up = {} THEN Len(metalog) ELSE Min({applied[r] : r \in up})
Decided == Len(metalog) > MaxPartitionEpoch
Seen ==
  <<disks, processes, brokerEpoch, published, spared, spent,
    IF Decided THEN <<>> ELSE <<active, asked>>,
    SubSeq(metalog, Slowest, Len(metalog)), Len(metalog),
    [e \in LeaderEpochs |-> IF e < metalog[Slowest].leaderEpoch THEN Nil ELSE led[e]],
    [e \in LeaderEpochs |-> IF led[e] = Nil \/ \E l \in up : Leads(l) /\ View(l).leaderEpoch = e
                            THEN [r \in Replicas |-> acks[r][e]] ELSE Nil]>>
=============================================================================
