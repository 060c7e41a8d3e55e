------------------------------ MODULE MetaQuorum ------------------------------
(***********************************************************************************)
(* Shows why the metadata log only grows, as the other specifications assume:      *)
(* elections and commits of the quorum, voters that lose their storage, and        *)
(* `odradek cluster recover`.                                                      *)
(*                                                                                 *)
(*   Campaign -> Record -> Copy -> Commit       LoseStorage: stops voting          *)
(*   Recover -> Join                            Return -> Meet: stops              *)
(*                                                                                 *)
(* This is an outline of Raft, which node/quorum takes from a library: an election *)
(* and the replication of a log are one step each. The subject is the premise: a   *)
(* majority of the voters keeps its storage, and a voter that lost it never votes  *)
(* under its old identity (raft id = node id + directory id). A29 violates it.     *)
(*                                                                                 *)
(* A recovery continues the newest copy that it finds, in a new generation with a  *)
(* single voter. Old nodes may return. The margin of terms does not keep them out, *)
(* because an old majority can raise its term without a limit; the generation does *)
(* (MetaQuorum_unfenced). Nothing but the operator keeps an old majority from      *)
(* committing records of its own (Returns >= 2).                                   *)
(*                                                                                 *)
(* The simulator checks each rule, under the same name, in every step of the node  *)
(* (models/quorum.go). A rule whose name is in Bugs is left out.                   *)
(***********************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS
  Voters, MaxTerm, MaxRecords, MaxLosses, Bugs,
  Recovers, \* whether a recovery takes place
  Returns   \* number of old nodes that start after it, although the operator confirmed that they are stopped

VARIABLES
  term,       \* [Voters -> Nat]: term of the last vote
  records,    \* [Voters -> Seq(term)]: the metadata log
  leads,      \* voters that are leaders, each in its term
  lost,       \* voters that lost their storage
  committed,  \* Seq(term), in the newest generation
  losses,     \* number of losses
  generation, \* [Voters -> 1..2]: 2 is that of the recovered log
  recovered,  \* the voters of generation 2
  state,      \* [Voters -> {"running", "stopped", "superseded"}]
  oldCommit   \* generation 1 has committed records after the recovery
recovery == <<generation, recovered, state, oldCommit>>
vars == <<term, records, leads, lost, committed, losses, recovery>>

Breaks(rule) == rule \in Bugs
Rule(rule, guard) == IF Breaks(rule) THEN TRUE ELSE guard

Prefix(s, n) == SubSeq(s, 1, n)
IsPrefix(s, t) == Len(s) <= Len(t) /\ s = Prefix(t, Len(s))
Last(s) == IF s = <<>> THEN 0 ELSE s[Len(s)]
Newer(s, t) == Last(s) > Last(t) \/ (Last(s) = Last(t) /\ Len(s) > Len(t))

Running == {v \in Voters : state[v] = "running"}
Counts == {v \in Running : Rule("voter_kept_storage", v \notin lost)}
IsCurrent(v) == recovered = {} \/ generation[v] = 2

\* The fencing: a node takes messages only from its own generation.
Accepts(u, v) == Rule("other_log_is_refused", generation[u] = generation[v])

VotersOf(v) == IF generation[v] = 1 THEN Voters ELSE recovered
Supporters(v) == SUBSET {u \in Counts \cap VotersOf(v) : Accepts(u, v)}
IsMajority(m, v) == 2 * Cardinality(m) > Cardinality(VotersOf(v))

Init ==
  /\ term = [v \in Voters |-> 0]
  /\ records = [v \in Voters |-> <<>>]
  /\ leads = {} /\ lost = {} /\ committed = <<>> /\ losses = 0
  /\ generation = [v \in Voters |-> 1]
  /\ state = [v \in Voters |-> "running"]
  /\ recovered = {} /\ oldCommit = FALSE

Campaign(v) ==
  /\ v \in Counts /\ term[v] < MaxTerm
  /\ \E m \in Supporters(v) :
       /\ v \in m
       /\ Rule("elected_by_majority", IsMajority(m, v))
       /\ Rule("vote_once", \A u \in m : term[u] <= term[v])
       /\ Rule("vote_for_newer_log", \A u \in m : ~Newer(records[u], records[v]))
       /\ term' = [u \in Voters |-> IF u \in m THEN term[v] + 1 ELSE term[u]]
       /\ leads' = (leads \ m) \cup {v}
  /\ UNCHANGED <<records, lost, committed, losses, recovery>>

Record(v) ==
  /\ v \in leads /\ Len(records[v]) < MaxRecords
  /\ records' = [records EXCEPT ![v] = Append(@, term[v])]
  /\ UNCHANGED <<term, leads, lost, committed, losses, recovery>>

Copy(v, u) ==
  /\ v \in leads /\ u \in Counts \ {v} /\ term[u] <= term[v] /\ Accepts(u, v)
  /\ \E n \in 0..Len(records[v]) :
       /\ Rule("committed_is_kept", n = Len(records[v]))
       /\ records' = [records EXCEPT ![u] = Prefix(records[v], n)]
  /\ term' = [term EXCEPT ![u] = term[v]]
  /\ leads' = IF Breaks("leads_own_term") THEN leads ELSE leads \ {u}
  /\ UNCHANGED <<lost, committed, losses, recovery>>

\* A voter crashes, and starts with what it has on disk. Models with a recovery leave that out, to stay small.
Restart(v) ==
  /\ ~Recovers
  /\ \E t \in Last(records[v])..term[v], n \in 0..Len(records[v]) :
       /\ Rule("vote_is_durable", t = term[v])
       /\ Rule("copy_is_durable", n = Len(records[v]))
       /\ term' = [term EXCEPT ![v] = t]
       /\ records' = [records EXCEPT ![v] = Prefix(@, n)]
  /\ leads' = leads \ {v}
  /\ UNCHANGED <<lost, committed, losses, recovery>>

\* Records are committed when a majority has them, up to one of the leader's own term.
Commit(v) ==
  /\ v \in leads
  /\ \E n \in 1..Len(records[v]) :
       /\ \E m \in Supporters(v) :
            /\ Rule("commit_by_majority", IsMajority(m, v) /\ records[v][n] = term[v])
            /\ \A u \in m : term[u] = term[v] /\ IsPrefix(Prefix(records[v], n), records[u])
       /\ IF IsCurrent(v)
            THEN n > Len(committed) /\ committed' = Prefix(records[v], n) /\ UNCHANGED oldCommit
            ELSE oldCommit' = TRUE /\ UNCHANGED committed
  /\ UNCHANGED <<term, records, leads, lost, losses, generation, recovered, state>>

LoseStorage(v) ==
  /\ losses < MaxLosses /\ recovered = {}
  /\ records' = [records EXCEPT ![v] = <<>>]
  /\ term' = [term EXCEPT ![v] = 0]
  /\ leads' = leads \ {v}
  /\ lost' = lost \cup {v}
  /\ losses' = losses + 1
  /\ UNCHANGED <<committed, recovery>>

\* A voter gives up a damaged log only while another one leads. That matters if the damage has hit a majority.
SetAside(v) == Rule("last_copy_is_kept", leads \ {v} # {}) /\ LoseStorage(v)

\* A leader meets a node with committed records that it lacks, and decides nothing more. This cannot happen under
\* the premise, but after a majority was restored from a copy.
Suspend(v) ==
  /\ v \in leads /\ IsCurrent(v) /\ term[v] >= Last(committed) /\ ~IsPrefix(committed, records[v])
  /\ ~Breaks("diverged_voter_suspends")
  /\ leads' = leads \ {v}
  /\ UNCHANGED <<term, records, lost, committed, losses, recovery>>

\* The operator stops all nodes, and recovers on v from the copies of some. The margin of the term is 1.
Recover(v, copies) ==
  /\ Recovers /\ recovered = {} /\ v \in copies
  /\ \E best, highest \in copies :
       /\ Rule("recover_newest_copy", \A u \in copies : ~Newer(records[u], records[best]))
       /\ \A u \in copies : term[u] <= term[highest]
       /\ term[highest] < MaxTerm
       /\ records' = [records EXCEPT ![v] = records[best]]
       /\ committed' = records[best]
       /\ term' = [term EXCEPT ![v] = term[highest] + 1]
  /\ generation' = [generation EXCEPT ![v] = 2]
  /\ state' = [u \in Voters |-> IF u = v THEN "running" ELSE "stopped"]
  /\ recovered' = {v} /\ lost' = lost \ {v} /\ leads' = {}
  /\ UNCHANGED <<losses, oldCommit>>

\* `recover --join`: the node sets its log aside, and follows the recovered one without a vote.
Join(v) ==
  /\ state[v] # "running"
  /\ records' = [records EXCEPT ![v] = <<>>]
  /\ term' = [term EXCEPT ![v] = 0]
  /\ generation' = [generation EXCEPT ![v] = 2]
  /\ state' = [state EXCEPT ![v] = "running"]
  /\ lost' = lost \ {v}
  /\ UNCHANGED <<leads, committed, losses, recovered, oldCommit>>

\* An old node starts with its old log,
Return(v) ==
  /\ state[v] = "stopped" /\ Cardinality({u \in Running : generation[u] = 1}) < Returns
  /\ state' = [state EXCEPT ![v] = "running"]
  /\ UNCHANGED <<term, records, leads, lost, committed, losses, generation, recovered, oldCommit>>

\* and stops for good when it meets a recovered one. That may take any time.
Meet(v) ==
  /\ v \in Running /\ ~IsCurrent(v) /\ ~Breaks("superseded_node_stops")
  /\ state' = [state EXCEPT ![v] = "superseded"]
  /\ leads' = leads \ {v}
  /\ UNCHANGED <<term, records, lost, committed, losses, generation, recovered, oldCommit>>

Next ==
  \/ \E v \in Voters : Campaign(v) \/ Record(v) \/ Commit(v) \/ Restart(v) \/ Suspend(v)
  \/ \E v \in Voters : LoseStorage(v) \/ SetAside(v) \/ Join(v) \/ Return(v) \/ Meet(v)
  \/ \E v, u \in Voters : Copy(v, u)
  \/ \E v \in Voters, copies \in SUBSET Voters : Recover(v, copies)
Spec == Init /\ [][Next]_vars

\* Committed metadata is never lost: the leader of the last term has it,
NeverMetadataLost ==
  LET current == {v \in leads : IsCurrent(v)} IN
  \A v \in current :
    (\A u \in current : term[u] <= term[v]) /\ term[v] >= Last(committed) => IsPrefix(committed, records[v])
\* and it only grows, except by a recovery.
NeverMetadataDiffers == [][recovered' = recovered => IsPrefix(committed, committed')]_vars

\* A recovery loses nothing if one of its copies is complete.
NeverCompleteCopyIgnored ==
  [][\A v \in Voters, copies \in SUBSET Voters :
       (Recover(v, copies) /\ \E u \in copies : IsPrefix(committed, records[u])) => IsPrefix(committed, committed')]_vars
\* The old quorum never changes the recovered log,
NeverRecoveredLogReplaced == \A v \in recovered : IsPrefix(committed, records[v])
\* and commits nothing, unless a majority of it returns.
NeverOldQuorumCommits == ~oldCommit
=============================================================================
