------------------------------ MODULE ShareGroups ------------------------------
(***********************************************************************************)
(* One share partition with key order: acquisition, acknowledgement, dead letters, *)
(* and a change of the leader.                                                     *)
(*                                                                                 *)
(*   Load -> Acquire -> Acknowledge or Expire -> Store -> Written                  *)
(*                           Archive or Skip -> Store -> Written                   *)
(*                                                                                 *)
(* Abstractions:                                                                   *)
(* - The share coordinator is one durable variable. IsrReplication covers its log. *)
(* - A deposed leader never learns of its successor, and keeps all its clients.    *)
(* - A write has one record. It may be stored at any later time, and repeatedly.   *)
(*   The start offset is left out: it only abbreviates finished records.           *)
(* - There is no time. A lock may end at any step, which covers closed sessions.   *)
(*   A backoff or a limit of locks only delays Acquire.                            *)
(* - Any member may send any acknowledgement at any time.                          *)
(* - A leader may find a record removed by retention or compaction at any time,    *)
(*   although the next leader still has it.                                        *)
(* - There is one state epoch: the group's offsets are not altered.                *)
(***********************************************************************************)
EXTENDS Integers

CONSTANTS
  Members,
  Records,        \* number of records
  OtherKey,       \* the offsets of a second key
  Leaders,        \* number of leader epochs
  DeliveryLimit,
  Bugs            \* rules that are switched off

VARIABLES
  stored,    \* [offset -> [state, count]] in the share coordinator
  newest,    \* the highest leader epoch that has read it
  entries,   \* [epoch -> [offset -> [phase, count]]] in the memory of each leader
  writes,    \* all that were sent, and are not fenced
  confirmed, \* <<epoch, offset>> whose last write is stored, which the leader does not know yet
  locks,     \* [epoch, offset, member] on which members rely: neither acknowledged nor expired
  accepted,  \* offsets whose acceptance was reported to a member
  unsent     \* offsets that are stored as rejected, and have no durable dead letter
vars == <<stored, newest, entries, writes, confirmed, locks, accepted, unsent>>

Rule(name, condition) == IF name \in Bugs THEN TRUE ELSE condition
Max(a, b) == IF a > b THEN a ELSE b

Offsets == 1..Records
SameKey(a, b) == (a \in OtherKey) = (b \in OtherKey)
Earlier(o) == {p \in 1..(o - 1) : SameKey(p, o)}

\* Stored states, in the order in which they replace one another.
Available == 0
Archiving == 1
Finished == 2
Initial == [o \in Offsets |-> [state |-> Available, count |-> 0]]

\* The phases that end with a write, and the state in that write.
StateOf == [releasing |-> Available, rejecting |-> Archiving,
            accepting |-> Finished, archiving |-> Finished, skipping |-> Finished]
PhaseOf(state) == CASE state = Available -> "ready" [] state = Archiving -> "rejected" [] OTHER -> "finished"

Phase(e, o) == entries[e][o].phase
WriteOf(e, o, phase) == [epoch |-> e, offset |-> o, state |-> StateOf[phase], count |-> entries[e][o].count]
Lock(e, o, m) == [epoch |-> e, offset |-> o, member |-> m]
Unfenced(some, epoch) == {w \in some : Rule("fence", w.epoch >= epoch)}

Init ==
  /\ stored = Initial /\ newest = 0 /\ entries = <<>>
  /\ writes = {} /\ confirmed = {} /\ locks = {} /\ accepted = {} /\ unsent = {}

-----------------------------------------------------------------------------
\* The share coordinator.

\* A new leader reads the state, and so fences the earlier ones.
Load ==
  /\ newest < Leaders
  /\ newest' = newest + 1
  /\ LET Entry(s) == [phase |-> IF s.state = Archiving /\ "resume" \in Bugs THEN "rejecting" ELSE PhaseOf(s.state),
                      count |-> s.count]
     IN entries' = [e \in 1..newest' |-> IF e = newest' THEN [o \in Offsets |-> Entry(stored[o])] ELSE entries[e]]
  /\ writes' = Unfenced(writes, newest')
  /\ UNCHANGED <<stored, confirmed, locks, accepted, unsent>>

Store(w) ==
  LET e == w.epoch
      o == w.offset
      old == IF "merge" \in Bugs THEN Initial[o] ELSE stored[o]
      isAwaited == Phase(e, o) \in DOMAIN StateOf /\ w = WriteOf(e, o, Phase(e, o))
  IN /\ stored' = [stored EXCEPT ![o] = [state |-> Max(old.state, w.state), count |-> Max(old.count, w.count)]]
     /\ confirmed' = IF isAwaited THEN confirmed \cup {<<e, o>>} ELSE confirmed
     /\ unsent' = IF w.state = Archiving /\ old.state = Available THEN unsent \cup {o} ELSE unsent
     /\ UNCHANGED <<newest, entries, writes, locks, accepted>>

\* A late copy of the request that has initialized the state.
InitializeAgain ==
  /\ "initialize" \in Bugs
  /\ stored' = Initial
  /\ UNCHANGED <<newest, entries, writes, confirmed, locks, accepted, unsent>>

-----------------------------------------------------------------------------
\* The leader in epoch e.

Change(e, o, phase) ==
  /\ entries' = [entries EXCEPT ![e][o].phase = phase]
  /\ writes' = writes \cup Unfenced({WriteOf(e, o, phase)}, newest)
  /\ UNCHANGED <<stored, newest, confirmed>>

IsFirstOfKey(e, o) ==
  \A p \in Earlier(o) :
    \/ Phase(e, p) = "finished"
    \/ Phase(e, p) = "accepting" /\ "key_durable" \in Bugs
    \/ Phase(e, p) = "skipping" /\ "skip_durable" \in Bugs

Acquire(e, o, m) ==
  /\ \/ Phase(e, o) = "ready"
     \/ Phase(e, o) = "releasing" /\ "release_durable" \in Bugs
  /\ IsFirstOfKey(e, o)
  /\ entries' = [entries EXCEPT ![e][o] = [phase |-> "acquired", count |-> @.count + 1]]
  /\ locks' = locks \cup {Lock(e, o, m)}
  /\ UNCHANGED <<stored, newest, writes, confirmed, accepted, unsent>>

AfterFailure(e, o) == IF entries[e][o].count < DeliveryLimit THEN "releasing" ELSE "rejecting"

\* A release has the same effect as Expire.
Acknowledge(e, o, m, phase) ==
  /\ Phase(e, o) = "acquired"
  /\ Rule("holder", Lock(e, o, m) \in locks)
  /\ Change(e, o, phase)
  /\ locks' = locks \ {Lock(e, o, m)}
  /\ accepted' = IF phase = "accepting" /\ "accept_durable" \in Bugs THEN accepted \cup {o} ELSE accepted
  /\ UNCHANGED unsent

Expire(e, o) ==
  /\ Phase(e, o) = "acquired"
  /\ Change(e, o, AfterFailure(e, o))
  /\ locks' = locks \ {Lock(e, o, m) : m \in Members}
  /\ UNCHANGED <<accepted, unsent>>

\* The record is no longer in the log of this leader.
Skip(e, o) ==
  /\ \/ Phase(e, o) = "ready"
     \/ Phase(e, o) = "acquired" /\ "skip_locked" \in Bugs
  /\ Change(e, o, "skipping")
  /\ UNCHANGED <<locks, accepted, unsent>>

\* An attempt to write the dead letter has ended.
Archive(e, o, isDurable) ==
  /\ Phase(e, o) = "rejected"
  /\ Rule("letter", isDurable)
  /\ Change(e, o, "archiving")
  /\ unsent' = IF isDurable THEN unsent \ {o} ELSE unsent
  /\ UNCHANGED <<locks, accepted>>

Written(e, o) ==
  /\ <<e, o>> \in confirmed /\ Phase(e, o) \in DOMAIN StateOf
  /\ confirmed' = confirmed \ {<<e, o>>}
  /\ entries' = [entries EXCEPT ![e][o].phase = PhaseOf(StateOf[@])]
  /\ accepted' = IF Phase(e, o) = "accepting" THEN accepted \cup {o} ELSE accepted
  /\ UNCHANGED <<stored, newest, writes, locks, unsent>>

\* The steps that need neither an acknowledgement, nor a removed record, nor another leader.
Progress ==
  \/ \E w \in writes : Store(w)
  \/ \E e \in 1..newest, o \in Offsets :
       \/ \E m \in Members : Acquire(e, o, m)
       \/ \E isDurable \in BOOLEAN : Archive(e, o, isDurable)
       \/ Expire(e, o) \/ Written(e, o)

Next ==
  \/ Load \/ InitializeAgain \/ Progress
  \/ \E e \in 1..newest, o \in Offsets :
       \/ \E m \in Members, phase \in {"accepting", "rejecting"} : Acknowledge(e, o, m, phase)
       \/ Skip(e, o)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
IsFinished(o) == stored[o].state = Finished

\* Under one leader, a key is at one member, with one record.
NeverKeyHeldTwice == \A a, b \in locks : a.epoch = b.epoch /\ SameKey(a.offset, b.offset) => a = b

\* Even a deposed leader delivers a record only when the earlier ones of its key are durably finished.
NeverOutOfOrder == \A l \in locks : \A p \in Earlier(l.offset) : IsFinished(p)

\* Only a deposed leader delivers an accepted record.
NeverAcceptedAgain == \A l \in locks : l.epoch = newest => l.offset \notin accepted

\* A change of the leader loses at most one delivery of the count, and the limit holds.
NeverCountLost ==
  \A l \in locks : LET n == entries[l.epoch][l.offset].count IN n <= stored[l.offset].count + 1 /\ n <= DeliveryLimit

NeverLetterLost == \A o \in unsent : ~IsFinished(o)

\* No behaviour has a cycle, so this means that every record is finished in the end.
NeverStuck == newest = 0 \/ (\A o \in Offsets : IsFinished(o)) \/ ENABLED (Progress /\ vars' # vars)

\* This does not hold: a member of a deposed leader may work on a key at the same time as another one.
NeverKeyHeldAcrossLeaders == \A a, b \in locks : SameKey(a.offset, b.offset) => a.offset = b.offset
=============================================================================
