package invariant

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/record"
)

// Types of the records in __consumer_offsets, as in Kafka.
const (
	offsetRecord       = 1 // and 0
	classicRecord      = 2
	consumerRecord     = 3
	targetRecord       = 6
	memberRecord       = 8
	shareGroupRecord   = 11
	shareTargetRecord  = 12
	shareMemberRecord  = 14
	lastOfGroupRecords = 16
)

// groupRecords is the recordModel of __consumer_offsets. After each batch:
//
//   - A group that is deleted has no offsets, neither committed nor pending ones.
//   - Member epoch <= target epoch <= group epoch, and none of them falls.
//   - A member of a consumer group that was removed returns with a higher epoch.
//   - A partition of a consumer group has at most one owner.
type groupRecords struct {
	groups  map[string]*storedGroup
	pending map[int64][]groupOffset // by producer id
	changed []string                // groups, in the present batch
	err     error                   // of the present batch
}

// groupOffset identifies an offset by its group, and by the rest of its key.
type groupOffset struct{ group, partition string }

// storedGroup is what the records say about a group.
type storedGroup struct {
	offsets            map[string]bool // the committed ones
	isDeleted          bool            // only tombstones have followed that of the group itself
	epoch, targetEpoch int32
	members            map[string]*storedMember // with those that were removed
}

// storedMember is the current assignment of a member.
type storedMember struct {
	epoch      int32 // the highest that it has had
	owned      []ownedPartition
	isRemoved  bool
	wasRemoved bool // at the end of an earlier batch
}

type ownedPartition struct {
	topic env.UUID
	index int32
}

func newGroupRecords() *groupRecords {
	return &groupRecords{groups: map[string]*storedGroup{}, pending: map[int64][]groupOffset{}}
}

func (m *groupRecords) checkResponse(kmsg.Request, kmsg.Response) error { return nil }

func (m *groupRecords) apply(e logEntry) {
	if e.marker != nil {
		for _, o := range m.pending[e.Producer.ID] {
			if e.marker.Type == record.Commit {
				m.groups[o.group].offsets[o.partition] = true
			}
		}
		delete(m.pending, e.Producer.ID)
		return
	}
	key := kbin.Reader{Src: e.Key}
	kind, name := key.Int16(), key.String()
	if kind > lastOfGroupRecords {
		return
	}
	g := m.groups[name]
	if g == nil {
		g = &storedGroup{offsets: map[string]bool{}, members: map[string]*storedMember{}}
		m.groups[name] = g
	}
	if kind <= offsetRecord {
		m.applyOffset(groupOffset{name, string(key.Src)}, e)
		return
	}
	if !slices.Contains(m.changed, name) {
		m.changed = append(m.changed, name)
	}
	if err := g.apply(kind, key.String(), e.Value); err != nil {
		m.err = cmp.Or(m.err, fmt.Errorf("%w, in group %.200q", err, name))
	}
}

// applyOffset applies an offset. Its tombstone also removes the pending ones.
func (m *groupRecords) applyOffset(o groupOffset, e logEntry) {
	g := m.groups[o.group]
	switch {
	case e.Value == nil:
		delete(g.offsets, o.partition)
		for _, producer := range slices.Sorted(maps.Keys(m.pending)) {
			m.pending[producer] = slices.DeleteFunc(m.pending[producer], func(x groupOffset) bool { return x == o })
		}
		return
	case e.Producer != nil:
		m.pending[e.Producer.ID] = append(m.pending[e.Producer.ID], o)
	default:
		g.offsets[o.partition] = true
	}
	g.isDeleted = false
}

// apply applies a record that is no offset. All values that have an epoch begin with it.
func (g *storedGroup) apply(kind int16, member string, value []byte) error {
	in := kbin.Reader{Src: value}
	in.Int16() // the version
	epoch := in.Int32()
	g.isDeleted = g.isDeleted && value == nil
	switch kind {
	case classicRecord:
		g.isDeleted = value == nil && g.epoch == 0
	case consumerRecord, shareGroupRecord:
		g.isDeleted = value == nil
		if g.isDeleted {
			clear(g.members)
		}
		return raise(&g.epoch, epoch, value, "group")
	case targetRecord, shareTargetRecord:
		return raise(&g.targetEpoch, epoch, value, "target")
	case memberRecord, shareMemberRecord:
		if g.members[member] == nil {
			g.members[member] = &storedMember{}
		}
		if value == nil && kind == shareMemberRecord { // it commits nothing, so its old epoch is harmless
			delete(g.members, member)
			return nil
		}
		return g.members[member].apply(epoch, &in, kind == memberRecord)
	}
	return nil
}

// raise sets an epoch from the value of a record. A tombstone resets it.
func raise(epoch *int32, to int32, value []byte, name string) error {
	was := *epoch
	*epoch = to
	if value != nil && to < was {
		return fmt.Errorf("group-epoch-fell: the %s epoch falls from %d to %d", name, was, to)
	}
	return nil
}

// apply applies a current assignment, which was read up to its epoch.
func (m *storedMember) apply(epoch int32, in *kbin.Reader, isExclusive bool) error {
	m.isRemoved, m.owned = !in.Ok(), nil
	if m.isRemoved {
		return nil
	}
	if isExclusive {
		in.Span(5) // the previous epoch and the state
		m.owned = append(readOwned(in), readOwned(in)...)
	}
	was, wasRemoved := m.epoch, m.wasRemoved
	if epoch <= 0 { // it has not joined yet, or has left for a time
		return nil
	}
	m.epoch, m.wasRemoved = epoch, false
	if epoch < was || (epoch == was && wasRemoved) {
		return fmt.Errorf("member-epoch-reused: a member had epoch %d and gets %d; it was removed: %t",
			was, epoch, wasRemoved)
	}
	return nil
}

// readOwned reads an array of topics with partitions.
func readOwned(in *kbin.Reader) (all []ownedPartition) {
	for range in.CompactArrayLen() {
		topic := in.Uuid()
		for range in.CompactArrayLen() {
			all = append(all, ownedPartition{topic, in.Int32()})
		}
		kmsg.SkipTags(in)
	}
	return all
}

func (m *groupRecords) checkBatch() error {
	err := m.err
	for _, name := range m.changed {
		g := m.groups[name]
		bad := g.checkMembers()
		if g.isDeleted && (len(g.offsets) > 0 || m.hasPending(name)) {
			bad = fmt.Errorf("offsets-without-group: %d committed ones, or pending ones, remain", len(g.offsets))
		}
		if bad != nil {
			err = cmp.Or(err, fmt.Errorf("%w, in group %.200q", bad, name))
		}
	}
	m.changed, m.err = m.changed[:0], nil
	return err
}

func (m *groupRecords) hasPending(group string) bool {
	return slices.ContainsFunc(slices.Sorted(maps.Keys(m.pending)), func(producer int64) bool {
		return slices.ContainsFunc(m.pending[producer], func(o groupOffset) bool { return o.group == group })
	})
}

// checkMembers checks the epochs and the partitions of all members at the end of a batch.
func (g *storedGroup) checkMembers() (err error) {
	const firstEpoch = 1 // of a group or target without a record
	target := max(g.targetEpoch, firstEpoch)
	if target > max(g.epoch, firstEpoch) {
		err = fmt.Errorf("epochs-out-of-order: the target epoch is %d, and the group epoch %d", target, g.epoch)
	}
	owners := map[ownedPartition]string{}
	for _, id := range slices.Sorted(maps.Keys(g.members)) {
		m := g.members[id]
		m.wasRemoved = m.wasRemoved || m.isRemoved
		if !m.isRemoved && m.epoch > target {
			err = fmt.Errorf("epochs-out-of-order: a member has epoch %d, and the target %d", m.epoch, target)
		}
		for _, p := range m.owned {
			if other, isOwned := owners[p]; isOwned && other != id {
				err = fmt.Errorf("two-owners: %.200q and %.200q own partition %d of %v", other, id, p.index, p.topic)
			}
			owners[p] = id
		}
	}
	return err
}
