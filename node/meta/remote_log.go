package meta

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/access/limit"
	"odradek/node/env"
)

// RemoteKind says why the object store has records of a partition.
type RemoteKind int8

// The kinds of a RemoteLog.
const (
	NotRemote RemoteKind = iota
	Tiered               // the older part of the log, which replicas may delete (KIP-405)
	Backup               // a copy of a compacted log, which is only read to restore it
)

// RemoteLog is what the object store has of a partition. Its size does not depend on that of the log: the list of
// segments is in the store, too. See package tier. Kafka has the topic __remote_log_metadata for this.
type RemoteLog struct {
	Kind    RemoteKind
	Version int64        // above that of the image before this List; its record may have a higher offset
	Start   int64        // records before this offset are deleted, even if List still has them
	List    RemoteObject // the root page of the list of segments; zero: there are none. See Roots
	Oldest  RemoteObject // the first segment of List, by which retention decides without a request to the store

	// Tail is the last segment if that is in a pack, and otherwise zero. No page lists it: BeforeTail is the root page
	// of the other segments, or zero, and List is no object, but only the summary of both.
	Tail, BeforeTail RemoteObject

	// IsDownloading means that the leader's log is incomplete, because it is being copied from the Backup.
	IsDownloading bool
	// IsRestored means that the last "odradek cluster recover" has found no replica, and continued at RestoredEnd. A
	// Backup of group offsets has it only until they are lowered to these ends in the local log. RestoredEnd is then
	// the offset after the lowered ones.
	IsRestored  bool
	RestoredEnd int64
}

// RemoteObject names and summarizes an immutable object: a segment, or a page that lists other objects. Pages store
// it with encoding/binary, so its fields and their order are a format.
type RemoteObject struct {
	Version int64 // of the image of its writer
	Nonce   int64 // random
	Level   int8  // 0: a segment; otherwise a page of objects with lower levels

	Base, End             int64 // it has the offsets [Base, End)
	Bytes, Segments       int64 // sums; Bytes counts only record batches
	MaxTimestamp          int64 // no record has a later one; in ms. Negative: none; see Time
	FirstEpoch, LastEpoch int32 // leader epochs

	IndexBytes int32  // size of the page, or of the index of the segment
	Checksum   uint32 // CRC-32C of these bytes
	Position   int32  // of a segment in a pack, an object that it shares with other partitions; 0: it is in none
}

// IsInPack reports whether a segment is only a part of the object with its Version and Nonce.
func (o *RemoteObject) IsInPack() bool { return o.Position > 0 }

// Summarize returns the fields of a page that follow from its entries. There must be at least one.
func Summarize(entries []RemoteObject) RemoteObject {
	page := RemoteObject{Base: entries[0].Base, FirstEpoch: entries[0].FirstEpoch, MaxTimestamp: -1}
	for _, o := range entries {
		page.Level, page.MaxTimestamp = max(page.Level, o.Level+1), max(page.MaxTimestamp, o.MaxTimestamp)
		page.End, page.LastEpoch = o.End, o.LastEpoch
		page.Bytes += o.Bytes
		page.Segments += o.Segments
	}
	return page
}

// Time returns the time in ms from which retention counts the age of a segment. If its records have no timestamp, that
// is the time of its upload, which MaxTimestamp has with a negative sign.
func (o *RemoteObject) Time() int64 {
	if o.MaxTimestamp < -1 {
		return -o.MaxTimestamp
	}
	return o.MaxTimestamp
}

// RemoteDamage is a range of records that a RemoteLog has, and that cannot be read from the store.
type RemoteDamage struct {
	Partition PartitionKey
	From, To  int64  // the offsets [From, To)
	Version   int64  // of the RemoteLog
	Cause     string // the error of the first object
}

// Overlaps reports whether two ranges have a record in common.
func (d RemoteDamage) Overlaps(other RemoteDamage) bool {
	return d.Partition == other.Partition && d.From < other.To && other.From < d.To
}

// End returns the offset below which all records are uploaded or deleted.
func (l *RemoteLog) End() int64 { return max(l.List.End, l.Start) }

// HasRecords reports whether the store has records that are not deleted.
func (l *RemoteLog) HasRecords() bool { return l.List.End > l.Start }

// HasTiered reports whether the store may have the only copy of some records.
func (l *RemoteLog) HasTiered() bool { return l.Kind == Tiered && l.HasRecords() }

// HasTail reports whether the last segment is in a pack.
func (l *RemoteLog) HasTail() bool { return l.Tail.IsInPack() }

// TailStart returns the first offset of the tail that is not deleted, or End if there is none.
func (l *RemoteLog) TailStart() int64 {
	if l.HasTail() {
		return max(l.Tail.Base, l.Start)
	}
	return l.End()
}

// Roots returns the objects that no page lists, in the order of their offsets: the root page and the tail, as far as
// the log has them.
func (l *RemoteLog) Roots() []RemoteObject {
	switch {
	case l.HasTail() && l.BeforeTail.Level > 0:
		return []RemoteObject{l.BeforeTail, l.Tail}
	case l.HasTail():
		return []RemoteObject{l.Tail}
	case l.List.Level > 0:
		return []RemoteObject{l.List}
	}
	return nil
}

// WithoutTail returns the log up to its tail.
func (l RemoteLog) WithoutTail() RemoteLog {
	if l.HasTail() {
		l.List, l.BeforeTail, l.Tail = l.BeforeTail, RemoteObject{}, RemoteObject{}
	}
	if !l.HasRecords() {
		l.List, l.Oldest = RemoteObject{}, RemoteObject{}
	}
	return l
}

// WithTail returns the log followed by a segment in a pack. The log must be a result of WithoutTail.
func (l RemoteLog) WithTail(tail RemoteObject) RemoteLog {
	if !l.HasRecords() {
		l.Start, l.Oldest = max(l.Start, tail.Base), tail
	}
	l.BeforeTail, l.Tail = l.List, tail
	l.List = Summarize(l.Roots())
	return l
}

// noRemoteLog is shared by all partitions that have never had one.
var noRemoteLog RemoteLog

// RemoteLog returns what the store has of a partition. It is never nil, and never changed in place.
func (t *Topic) RemoteLog(index int32) *RemoteLog {
	if l := t.remoteLogs[index]; l != nil {
		return l
	}
	return &noRemoteLog
}

// HasTiered reports whether the store may have the only copy of some records of the topic.
func (t *Topic) HasTiered() bool {
	for i := range t.Partitions {
		if t.RemoteLog(t.Partitions[i].Index).HasTiered() {
			return true
		}
	}
	return false
}

// HasRemoteRecords reports whether the store has records of the topic.
func (t *Topic) HasRemoteRecords() bool {
	return slices.ContainsFunc(t.Partitions, func(p Partition) bool { return t.RemoteLog(p.Index).HasRecords() })
}

// RemoteLogRecord replaces the RemoteLog of a partition (type 20000, not in Kafka).
type RemoteLogRecord struct {
	TopicID     env.UUID
	PartitionID int32
	Log         RemoteLog
}

const (
	remoteLogType  = 20000
	remoteLogBytes = 390 // in a snapshot
)

func (*RemoteLogRecord) recordType() recordType { return recordType{remoteLogType, 0} }

func (r *RemoteLogRecord) fields(c *codec) {
	c.uuid(&r.TopicID)
	c.int32(&r.PartitionID)
	c.int8((*int8)(&r.Log.Kind))
	c.int64(&r.Log.Version)
	c.int64(&r.Log.Start)
	r.Log.List.fields(c)
	r.Log.Oldest.fields(c)
	r.Log.Tail.fields(c)
	r.Log.BeforeTail.fields(c)
	c.bool(&r.Log.IsDownloading)
	c.bool(&r.Log.IsRestored)
	c.int64(&r.Log.RestoredEnd)
	c.taggedFields()
}

func (o *RemoteObject) fields(c *codec) {
	c.int64(&o.Version)
	c.int64(&o.Nonce)
	c.int8(&o.Level)
	for _, x := range []*int64{&o.Base, &o.End, &o.Bytes, &o.Segments, &o.MaxTimestamp} {
		c.int64(x)
	}
	c.int32(&o.FirstEpoch)
	c.int32(&o.LastEpoch)
	c.int32(&o.IndexBytes)
	field(c, &o.Checksum, kbin.AppendUint32, (*kbin.Reader).Uint32)
	c.int32(&o.Position)
}

// applyTo replays the record.
func (r *RemoteLogRecord) applyTo(im *Image) error {
	t, err := im.findTopic(r.TopicID)
	if err != nil {
		return err
	}
	if t.Partition(r.PartitionID) == nil {
		return fmt.Errorf("%w: topic %q has no partition %d", ErrReplay, t.Name, r.PartitionID)
	}
	if t.remoteLogs == nil {
		t.remoteLogs = map[int32]*RemoteLog{}
	}
	t.remoteLogs[r.PartitionID] = &r.Log
	return nil
}

// OnlyStart is the Version of a proposed RemoteLog that only raises the Start of a tiered log. That needs no request
// to the store, and does not make an upload in progress fail.
const OnlyStart = -1

// AlterRemoteLog decides on a leader's proposal. Its Version is that of the RemoteLog which it replaces. So an object
// that one version of the list lacks is in no later one, unless its writer knew that version.
//
// Errors: those of ReplicaLost, FENCED_LEADER_EPOCH, INVALID_REQUEST, POLICY_VIOLATION (see Charge), and
// INVALID_UPDATE_VERSION, also for a repetition.
func (c *Controller) AlterRemoteLog(
	broker int32, epoch int64, leaderEpoch int32, proposal *RemoteLogRecord,
) ([]Record, *kerr.Error) {
	t, p, err := c.findReplica(broker, epoch, proposal.TopicID, proposal.PartitionID)
	if err != nil {
		return nil, err
	}
	old, next := t.RemoteLog(p.Index), proposal.Log
	switch {
	case p.Leader != broker || p.LeaderEpoch != leaderEpoch:
		return nil, kerr.FencedLeaderEpoch
	case next.Kind < NotRemote || next.Kind > Backup || next.Start < 0:
		return nil, kerr.InvalidRequest
	case next.Version == OnlyStart && old.Kind != Backup:
		next = *old
		next.Kind, next.Start = Tiered, proposal.Log.Start
	case next.Version == OnlyStart || next.Version == old.Version:
		next.Version = c.image.Version() + 1
	default:
		return nil, kerr.InvalidUpdateVersion
	}
	if old.Kind == Tiered && next.Kind == Tiered {
		next.Start = max(next.Start, old.Start)
	}
	owner := limit.Tenant(c.image.Owners().Of(ResourceTopic, t.Name))
	records, refusal := c.Charge(owner, []Record{&RemoteLogRecord{t.ID, p.Index, next}})
	if refusal != nil {
		return nil, kerr.PolicyViolation
	}
	return records, nil
}
