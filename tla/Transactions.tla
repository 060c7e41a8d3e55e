---------------------------- MODULE Transactions ----------------------------
(**********************************************************************************)
(* Transactions of one transactional id (KIP-98, KIP-890), as implemented in      *)
(* node/txn, node/partition and node/storage.                                     *)
(*                                                                                *)
(*   client --records--> partition --is it in the transaction?--> coordinator     *)
(*      '--EndTxn--> coordinator: decision --marker--> each partition --> complete *)
(*                                                                                *)
(* Abstractions:                                                                  *)
(*  - A transaction has one batch for each of its partitions.                     *)
(*  - The logs lose nothing: the replication is specified by IsrReplication. So a *)
(*    failover of the coordinator forgets only which partitions have answered.    *)
(*  - Messages are never removed from the network: each may arrive late, several  *)
(*    times, or not at all.                                                       *)
(*  - A client that gives up begins again with InitProducerId, as a new process   *)
(*    does.                                                                       *)
(* Not included: offsets of groups, which are a partition like the others, and    *)
(* the change of the producer id after the last epoch.                            *)
(**********************************************************************************)

EXTENDS Integers, FiniteSets, TLC

CONSTANTS
    Partitions,
    MaxTxn,       \* number of transactions that the client begins
    MaxTimeouts,  \* how often the coordinator aborts a transaction that takes too long
    MaxFailovers, \* of the coordinator
    NewEpochs,    \* each transaction has its own epoch (transaction.version 2)
    Bugs          \* names of rules that are left out; "strict": a repeated marker is refused (KAFKA-19999);
                  \* "guard": a verification is still valid after a marker

VARIABLES
    state,     \* of the transaction, in the coordinator's log
    epoch,     \* of the producer, in the coordinator's log
    added,     \* partitions of the transaction, in the coordinator's log
    confirmed, \* partitions that have answered this coordinator that they have the marker
    accepted,  \* transactions whose commit the coordinator has accepted
    timeouts, failovers,
    seen,      \* by partition: the newest epoch
    open,      \* by partition: transactions with records since the last marker
    result,    \* by transaction and partition: what a marker has made of the records
    txn,       \* the client's transaction, counted from 1
    mine,      \* the client's epoch
    decision,  \* by transaction: what the client wants
    batches,   \* network: batches of the client
    verified,  \* network: answers of the coordinator that a batch belongs to the transaction
    ends,      \* network: EndTxn requests
    answers,   \* network: responses to them
    markers    \* network: markers of the coordinator

coordinator == <<state, epoch, added, confirmed, accepted, timeouts, failovers>>
logs == <<seen, open, result>>
client == <<txn, mine, decision>>
network == <<batches, verified, ends, answers, markers>>
vars == <<coordinator, logs, client, network>>

\* The simulator checks each rule, under the same name, for every committed batch (models/txn.go).
Breaks(rule) == rule \in Bugs
Rule(rule, guard) == IF Breaks(rule) THEN TRUE ELSE guard

Txns == 1..MaxTxn
Prepares == {"PrepareCommit", "PrepareAbort"}
Idle == {"Empty", "CompleteCommit", "CompleteAbort"}
Next(e) == IF NewEpochs THEN e + 1 ELSE e

Init ==
    /\ state = "Empty" /\ epoch = 0 /\ added = {} /\ confirmed = {} /\ accepted = {}
    /\ timeouts = 0 /\ failovers = 0
    /\ seen = [p \in Partitions |-> -1]
    /\ open = [p \in Partitions |-> {}]
    /\ result = [t \in Txns |-> [p \in Partitions |-> "none"]]
    /\ txn = 1 /\ mine = 0
    /\ decision = [t \in Txns |-> "none"]
    /\ batches = {} /\ verified = {} /\ ends = {} /\ answers = {} /\ markers = {}

----------------------------------------------------------------------------
(* The client. *)

Produce(p) ==
    /\ decision[txn] = "none"
    /\ batches' = batches \cup {[partition |-> p, txn |-> txn, epoch |-> mine]}
    /\ UNCHANGED <<coordinator, logs, client, verified, ends, answers, markers>>

\* The partitions to which the client has sent records in a transaction.
Written(t) == {b.partition : b \in {b \in batches : b.txn = t}}

Appended(t, p) == t \in open[p] \/ result[t][p] # "none"

\* A client commits only what was acknowledged. It may abort at any time.
End(want) ==
    /\ decision[txn] = "none"
    /\ want = "commit" => Written(txn) # {} /\ \A p \in Written(txn) : Appended(txn, p)
    /\ decision' = [decision EXCEPT ![txn] = want]
    /\ ends' = ends \cup {[txn |-> txn, epoch |-> mine, want |-> want]}
    /\ UNCHANGED <<coordinator, logs, txn, mine, batches, verified, answers, markers>>

\* The client gets the response to its EndTxn, and begins the next transaction.
Ended ==
    /\ txn < MaxTxn
    /\ \E a \in answers :
        /\ a.txn = txn
        /\ mine' = a.epoch
    /\ txn' = txn + 1
    /\ UNCHANGED <<coordinator, logs, decision, network>>

\* The client begins again, with another epoch that fences earlier ones.
InitProducerId ==
    /\ txn < MaxTxn
    /\ Rule("init_when_idle", state \in Idle)
    /\ state' = "Empty" /\ epoch' = epoch + 1
    /\ mine' = epoch + 1 /\ txn' = txn + 1
    /\ decision' = IF decision[txn] = "none" THEN [decision EXCEPT ![txn] = "abort"] ELSE decision
    /\ UNCHANGED <<added, confirmed, accepted, timeouts, failovers, logs, network>>

----------------------------------------------------------------------------
(* The coordinator. *)

\* A partition that got a batch asks whether it belongs to the transaction, and is added to it.
Verify(b) ==
    /\ b \in batches \ verified
    /\ epoch = b.epoch
    /\ Rule("decision_is_final", state \notin Prepares)
    /\ state' = "Ongoing"
    /\ added' = (IF state = "Ongoing" THEN added ELSE {}) \cup {b.partition}
    /\ verified' = verified \cup {b}
    /\ UNCHANGED <<epoch, confirmed, accepted, timeouts, failovers, logs, client, batches, ends, answers, markers>>

Decide(want, e) ==
    /\ state' = IF want = "commit" THEN "PrepareCommit" ELSE "PrepareAbort"
    /\ epoch' = e
    /\ confirmed' = {}

\* The response is sent when the decision is in the log, before the markers are.
EndTxn(x) ==
    /\ x \in ends
    /\ \/ /\ state = "Ongoing" /\ epoch = x.epoch
          /\ Decide(x.want, Next(epoch))
          /\ accepted' = IF x.want = "commit" THEN accepted \cup {x.txn} ELSE accepted
          /\ UNCHANGED added
       \/ /\ state \in Idle /\ epoch = x.epoch /\ x.want = "abort" /\ NewEpochs \* there were no records
          /\ state' = "CompleteAbort" /\ epoch' = epoch + 1
          /\ UNCHANGED <<added, confirmed, accepted>>
    /\ answers' = answers \cup {[txn |-> x.txn, epoch |-> epoch']}
    /\ UNCHANGED <<timeouts, failovers, logs, client, batches, verified, ends, markers>>

Timeout ==
    /\ state = "Ongoing" /\ timeouts < MaxTimeouts
    /\ timeouts' = timeouts + 1
    /\ Decide("abort", IF Breaks("new_epoch_fences") THEN epoch ELSE epoch + 1)
    /\ UNCHANGED <<added, accepted, failovers, logs, client, network>>

Marker(p) == [partition |-> p, epoch |-> epoch, want |-> IF state = "PrepareCommit" THEN "commit" ELSE "abort"]

SendMarker(p) ==
    /\ Rule("marker_follows_decision", state \in Prepares)
    /\ p \in added \ confirmed
    /\ markers' = markers \cup {Marker(p)}
    /\ UNCHANGED <<coordinator, logs, client, batches, verified, ends, answers>>

Complete ==
    /\ state \in Prepares
    /\ Rule("complete_after_markers", added \subseteq confirmed)
    /\ state' = IF state = "PrepareCommit" THEN "CompleteCommit" ELSE "CompleteAbort"
    /\ added' = {} /\ confirmed' = {}
    /\ UNCHANGED <<epoch, accepted, timeouts, failovers, logs, client, network>>

Failover ==
    /\ failovers < MaxFailovers
    /\ failovers' = failovers + 1
    /\ confirmed' = {}
    /\ UNCHANGED <<state, epoch, added, accepted, timeouts, logs, client, network>>

----------------------------------------------------------------------------
(* A partition. *)

Append(b) ==
    LET p == b.partition IN
    /\ b \in batches
    /\ b.epoch >= seen[p]
    /\ ~Appended(b.txn, p) \* or it is a duplicate
    /\ Rule("batch_is_verified", b \in verified \/ (open[p] # {} /\ seen[p] = b.epoch))
    /\ seen' = [seen EXCEPT ![p] = b.epoch]
    /\ open' = [open EXCEPT ![p] = @ \cup {b.txn}]
    /\ UNCHANGED <<coordinator, result, client, network>>

\* The partition accepts a marker.
Accepts(x) ==
    LET p == x.partition IN
    \/ x.epoch > seen[p]
    \/ /\ x.epoch = seen[p]
       /\ \/ ~NewEpochs \/ Breaks("marker_is_not_late") \/ Breaks("new_epoch_fences")
          \/ open[p] = {} /\ "strict" \notin Bugs

\* The response reaches the coordinator, or is lost.
WriteMarker(x) ==
    LET p == x.partition IN
    /\ x \in markers
    /\ Accepts(x)
    /\ seen' = [seen EXCEPT ![p] = x.epoch]
    /\ open' = [open EXCEPT ![p] = {}]
    /\ result' = [t \in Txns |-> [result[t] EXCEPT ![p] = IF t \in open[p] THEN x.want ELSE @]]
    /\ \/ UNCHANGED confirmed
       \/ state \in Prepares /\ x = Marker(p) /\ confirmed' = confirmed \cup {p}
    \* Without a new epoch that fences them, the marker ends the verifications of the partition.
    /\ verified' = IF NewEpochs \/ "guard" \in Bugs THEN verified ELSE {b \in verified : b.partition # p}
    /\ UNCHANGED <<state, epoch, added, accepted, timeouts, failovers, client, batches, ends, answers, markers>>

----------------------------------------------------------------------------
Step ==
    \/ \E p \in Partitions : Produce(p) \/ SendMarker(p)
    \/ \E want \in {"commit", "abort"} : End(want)
    \/ Ended \/ InitProducerId \/ Timeout \/ Complete \/ Failover
    \/ \E b \in batches : Verify(b) \/ Append(b)
    \/ \E x \in ends : EndTxn(x)
    \/ \E x \in markers : WriteMarker(x)

Spec == Init /\ [][Step]_vars

Symmetry == Permutations(Partitions)

----------------------------------------------------------------------------
(* Properties. *)

\* Only records that the client wanted to commit are committed.
NeverCommittedUnwanted == \A t \in Txns, p \in Partitions : result[t][p] = "commit" => decision[t] = "commit"

\* All records of an accepted commit are committed, or will be by the next marker.
NeverCommitLost == \A t \in accepted : \A p \in Written(t) :
    \/ result[t][p] = "commit"
    \/ t \in open[p] /\ state = "PrepareCommit"

\* Without a running transaction no partition has an open one: its readers would wait forever.
NeverHanging == state \in Idle => \A p \in Partitions : open[p] = {}

\* The transaction can be completed: each partition accepts the marker that it still has to get.
NeverStuck == state \in Prepares => \A p \in added \ confirmed : Accepts(Marker(p))
============================================================================
