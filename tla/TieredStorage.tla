----------------------------- MODULE TieredStorage -----------------------------
(***********************************************************************************)
(* Tiered storage of one partition: when local records and objects may be deleted, *)
(* so that the cluster, and a cluster restored from the bucket, find every record. *)
(*                                                                                 *)
(*   Put -> CommitUpload -> SwapHead -> DeleteLocal                                *)
(*       CommitRetention -> SwapHead -> DeleteObject                               *)
(*           DeleteTopic -> SwapHead -> DeleteTopicObject       Restore            *)
(*                                                                                 *)
(* Abstractions:                                                                   *)
(* - There are no nodes and no messages. A step may rely on any earlier image of   *)
(*   its cluster and on any earlier head. This covers stale and deposed nodes, and *)
(*   requests that fail, are repeated, or take effect arbitrarily late.            *)
(* - An object covers one offset. It is read back as soon as its put takes effect, *)
(*   because reading back only enables other steps.                                *)
(* - Tails are not modelled: no object is shared, or replaced by a longer one.     *)
(* - Every offset is committed from the beginning, for the same reason. A cluster  *)
(*   has one local log: that of the replica which has deleted the most.            *)
(* - The head contains its checkpoint: a checkpoint is uploaded before the swap,   *)
(*   and is not deleted. The ETag of the head is its content.                      *)
(* - A topic that is created again has a new id, and so is another topic.          *)
(***********************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS
  MaxChanges,     \* number of metadata records, in all clusters together
  MaxObjects, MaxGenerations,
  Gaps,           \* possible distances from a checkpoint's version to the first one after a restore
  Bugs            \* rules that are switched off

VARIABLES
  metadata,   \* [generation -> Seq(image)]: the image after each record of the metadata log
  localStart, \* [generation -> offset]: start of the local log
  bucket,     \* objects that exist
  verified,   \* objects that a leader has read back
  head,       \* [generation, image]
  heads,      \* all values of head so far: what a node may have read
  changes     \* number of metadata records
vars == <<metadata, localStart, bucket, verified, head, heads, changes>>

Rule(name, condition) == IF name \in Bugs THEN TRUE ELSE condition

Generations == DOMAIN metadata
Images(g) == {metadata[g][i] : i \in DOMAIN metadata[g]}
Current(g) == metadata[g][Len(metadata[g])]
NextVersion(g) == Current(g).version + 1
HasTopic(image) == image.topic = "present"
LeaderViews(g) == {image \in Images(g) : HasTopic(image)}
EmptyRemoteLog == [version |-> 0, start |-> 0, end |-> 0, live |-> {}]

Init ==
  LET image == [version |-> 0, topic |-> "uncreated", epoch |-> 0, remote |-> EmptyRemoteLog] IN
  /\ metadata = << <<image>> >>
  /\ localStart = <<0>>
  /\ bucket = {}
  /\ verified = {}
  /\ head = [generation |-> 1, image |-> image]
  /\ heads = {head}
  /\ changes = 0

-----------------------------------------------------------------------------
\* The metadata log. It also grows in a cluster that no longer owns the head.

Record(g, image) ==
  /\ changes < MaxChanges
  /\ changes' = changes + 1
  /\ metadata' = [metadata EXCEPT ![g] = Append(@, [image EXCEPT !.version = NextVersion(g)])]
  /\ UNCHANGED <<localStart, bucket, verified, head, heads>>

CreateTopic(g) == Current(g).topic = "uncreated" /\ Record(g, [Current(g) EXCEPT !.topic = "present"])

DeleteTopic(g) ==
  /\ HasTopic(Current(g))
  /\ Record(g, [Current(g) EXCEPT !.topic = "deleted", !.remote = EmptyRemoteLog])

\* Without the rule "epoch", this step also stands for any record that is not about the partition.
ElectLeader(g) == HasTopic(Current(g)) /\ Record(g, [Current(g) EXCEPT !.epoch = @ + 1])

\* The controller accepts a RemoteLog that a leader has derived from the image `view`.
CommitRemoteLog(g, view, remote) ==
  /\ HasTopic(Current(g))
  /\ Rule("epoch", view.epoch = Current(g).epoch)
  /\ Rule("base", view.remote.version = Current(g).remote.version)
  /\ Record(g, [Current(g) EXCEPT !.remote = [remote EXCEPT !.version = NextVersion(g)]])

-----------------------------------------------------------------------------
\* Upload and retention.

\* The objects that a leader may upload from `view`: the earlier attempts, and a new one.
Uploads(g, view) ==
  LET earlier == {o \in verified : o.generation = g /\ o.w = view.version} IN
  earlier \cup {[generation |-> g, w |-> view.version, attempt |-> Cardinality(earlier), offset |-> view.remote.end]}

Put(o) ==
  /\ Cardinality(verified \cup {o}) <= MaxObjects
  /\ bucket' = bucket \cup {o}
  /\ verified' = verified \cup {o}
  /\ UNCHANGED <<metadata, localStart, head, heads, changes>>

\* An object is committed only on the RemoteLog from which it got its name.
CommitUpload(g, view, o) ==
  /\ o.generation = g /\ o.offset = view.remote.end
  /\ Rule("rebase", o.w = view.version)
  /\ Rule("read_back", o \in verified)
  /\ CommitRemoteLog(g, view, [view.remote EXCEPT !.end = @ + 1, !.live = @ \cup {o}])

CommitRetention(g, view) ==
  \E start \in (view.remote.start + 1)..view.remote.end :
    CommitRemoteLog(g, view, [view.remote EXCEPT !.start = start, !.live = {o \in @ : o.offset >= start}])

-----------------------------------------------------------------------------
\* The head. `read` is the value that the node read before it sent the swap.

SetHead(g, image) ==
  /\ head' = [generation |-> g, image |-> image]
  /\ heads' = heads \cup {head'}
  /\ UNCHANGED <<bucket, verified, changes>>

SwapHead(g, read) ==
  /\ Rule("swap_match", read = head)
  /\ Rule("swap_owner", read.generation = g)
  /\ \E image \in Images(g) : Rule("swap_newer", read.image.version < image.version) /\ SetHead(g, image)
  /\ UNCHANGED <<metadata, localStart>>

Restore(read) ==
  /\ Len(metadata) < MaxGenerations
  /\ Rule("restore_match", read = head)
  /\ SetHead(Len(metadata) + 1, read.image)
  /\ \E first \in IF "restore_version" \in Bugs THEN {0} ELSE {read.image.version + gap : gap \in Gaps} :
       metadata' = Append(metadata, <<[read.image EXCEPT !.version = first]>>)
  /\ localStart' = Append(localStart, read.image.remote.end)

-----------------------------------------------------------------------------
\* Deletion. A condition for a deletion stays true, so the step is the moment when it takes effect.

IsSaved(g, remote) == \E h \in heads : Rule("saved_owner", h.generation = g) /\ h.image.version >= remote.version

DeleteLocal(g, remote) ==
  LET limit == IF "local_end" \in Bugs THEN remote.end + 1 ELSE remote.end IN
  /\ localStart[g] < limit
  /\ Rule("local_saved", IsSaved(g, remote))
  /\ localStart' = [localStart EXCEPT ![g] = limit]
  /\ UNCHANGED <<metadata, bucket, verified, head, heads, changes>>

Remove(o) == bucket' = bucket \ {o} /\ UNCHANGED <<metadata, localStart, verified, head, heads, changes>>

DeleteObject(g, remote, o) ==
  /\ IF "object_version" \in Bugs THEN o.w <= remote.version ELSE o.w < remote.version
  /\ Rule("object_live", o \notin remote.live)
  /\ Rule("object_saved", IsSaved(g, remote))
  /\ Remove(o)

DeleteTopicObject(g, image, o) ==
  /\ ~HasTopic(image)
  /\ Rule("topic_version", o.w <= image.version)
  /\ Rule("topic_published", [generation |-> g, image |-> image] \in heads)
  /\ Remove(o)

Step(g) ==
  \/ CreateTopic(g) \/ DeleteTopic(g) \/ ElectLeader(g)
  \/ \E view \in LeaderViews(g) :
       \/ \E o \in Uploads(g, view) : Put(o)
       \/ \E o \in Uploads(g, view) \cup verified : CommitUpload(g, view, o)
       \/ CommitRetention(g, view)
       \/ DeleteLocal(g, view.remote)
       \/ \E o \in bucket : DeleteObject(g, view.remote, o)
  \/ \E read \in heads : SwapHead(g, read)
  \/ \E image \in Images(g), o \in bucket : DeleteTopicObject(g, image, o)

Next == (\E g \in Generations : Step(g)) \/ (\E read \in heads : Restore(read))
Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* Every object that the head's checkpoint names exists.
NeverCheckpointObjectMissing == head.image.remote.live \subseteq bucket

\* In the cluster that owns the head, every offset from Start on is local or in an existing live object.
NeverOffsetUnreadable ==
  LET image == Current(head.generation) IN
  HasTopic(image) =>
    \A offset \in image.remote.start..(localStart[head.generation] - 1) :
      \E o \in image.remote.live \cap bucket : o.offset = offset

\* A record that a cluster wrote and deleted locally is in the head's checkpoint, unless that
\* checkpoint has a later Start or follows the deletion of the topic.
NeverDeletedUnsaved ==
  head.image.topic # "deleted" =>
    \A g \in Generations : \A offset \in metadata[g][1].remote.end..(localStart[g] - 1) :
      \/ offset < head.image.remote.start
      \/ \E o \in head.image.remote.live : o.offset = offset /\ o.generation = g
=============================================================================
