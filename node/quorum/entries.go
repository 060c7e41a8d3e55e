package quorum

import (
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"odradek/node/record"
)

// entries holds the log after the last checkpoint in memory. Raft reads it through the interface
// raft.Storage, observers through ReadCommitted.
//
//	index   base        base+1     base+2         last
//	        checkpoint  [batch]    [batch]  ...   [batch]
//	offset              |startOffset                     |endOffset
//
// Invariant: the entries in list have consecutive indexes and their batches have consecutive
// offsets.
type entries struct {
	snapshot          *checkpoint              // nil: this replica has no data yet
	list              []*entry                 // the first one has index base+1
	initialState      voterState               // the term, vote and commit index that raft starts with
	snapshotRequested bool                     // raft needs a snapshot that contains all current voters
	coversVoters      func(c *checkpoint) bool // reports whether a snapshot contains all current voters
}

// entry is one raft entry with its batch.
type entry struct {
	raft   *pb.Entry // as raft stores and sends it
	batch  record.Batch
	voters []Voter // the voters that it sets; nil for other entries
}

// latestVoters returns the voters of the last entry that sets them, or else those of the
// checkpoint.
func (s *entries) latestVoters() []Voter {
	for _, e := range slices.Backward(s.list) {
		if e.voters != nil {
			return e.voters
		}
	}
	if s.snapshot == nil {
		return nil
	}
	return s.snapshot.voters
}

// namesVoterAfter reports whether an entry after an index sets voters that include v.
func (s *entries) namesVoterAfter(index uint64, v Voter) bool {
	return slices.ContainsFunc(s.list, func(e *entry) bool {
		return e.raft.GetIndex() > index && containsVoter(e.voters, v)
	})
}

// newEntry returns the raft entry for a batch of the log.
func newEntry(index uint64, batch record.Batch) (*entry, error) {
	voters, err := votersIn(batch)
	if err != nil {
		return nil, err
	}
	e := &entry{batch: batch, voters: voters}
	e.raft = &pb.Entry{
		Index: &index, Term: new(uint64(batch.PartitionLeaderEpoch())), Type: pb.EntryNormal.Enum(), Data: batch,
	}
	if voters != nil {
		e.raft.Type, e.raft.Data = pb.EntryConfChangeV2.Enum(), changeData(batch, nil)
	}
	return e, nil
}

// changeData returns the data of an entry that changes the voters: raft's ConfChangeV2 message
// with the batch as its context.
func changeData(batch record.Batch, changes []*pb.ConfChangeSingle) []byte {
	b, err := proto.Marshal(&pb.ConfChangeV2{Changes: changes, Context: batch})
	if err != nil {
		panic("quorum: " + err.Error())
	}
	return b
}

// batchIn returns the batch in a raft entry. It is empty in the first entry of a leader (see
// leaderChangeBatch).
func batchIn(e *pb.Entry) (record.Batch, error) {
	if e.GetType() == pb.EntryNormal {
		return e.Data, nil
	}
	var change pb.ConfChangeV2
	if err := proto.Unmarshal(e.Data, &change); err != nil {
		return nil, fmt.Errorf("entry %d: %w", e.GetIndex(), err)
	}
	return change.Context, nil
}

// base returns the index and the term of the last entry in the checkpoint.
func (s *entries) base() (index, term uint64) {
	if s.snapshot == nil {
		return 0, 0
	}
	return s.snapshot.index, uint64(s.snapshot.epoch)
}

// last returns the index of the last entry.
func (s *entries) last() uint64 {
	base, _ := s.base()
	return base + uint64(len(s.list))
}

// lastTerm returns the term of the last entry; 0 if there never was one.
func (s *entries) lastTerm() uint64 {
	term, _ := s.Term(s.last())
	return term
}

// startOffset returns the offset of the first entry in memory.
func (s *entries) startOffset() int64 {
	if s.snapshot == nil {
		return 0
	}
	return s.snapshot.offset
}

// endOffset returns the offset after the last entry.
func (s *entries) endOffset() int64 {
	if n := len(s.list); n > 0 {
		return s.list[n-1].batch.NextOffset()
	}
	return s.startOffset()
}

// at returns the entry with an index, or nil if it is not in memory.
func (s *entries) at(index uint64) *entry {
	base, _ := s.base()
	if index <= base || index > s.last() {
		return nil
	}
	return s.list[index-base-1]
}

// offsetAfter returns the offset after the entry with an index, or -1 if it is unknown.
func (s *entries) offsetAfter(index uint64) int64 {
	if e := s.at(index); e != nil {
		return e.batch.NextOffset()
	}
	if base, _ := s.base(); index == base {
		return s.startOffset()
	}
	return -1
}

// conflicts reports whether new entries replace some that are in the log.
func (s *entries) conflicts(next []*pb.Entry) bool {
	return len(next) > 0 && next[0].GetIndex() <= s.last()
}

// truncate removes the entry with this index and all later ones.
func (s *entries) truncate(index uint64) {
	base, _ := s.base()
	clear(s.list[index-base-1:])
	s.list = s.list[:index-base-1]
}

// compact replaces the entries that a new checkpoint contains by the checkpoint.
func (s *entries) compact(c *checkpoint) {
	base, _ := s.base()
	n := min(c.index-base, uint64(len(s.list)))
	s.list = append([]*entry(nil), s.list[n:]...)
	s.snapshot = c
}

// reset replaces all entries by a checkpoint.
func (s *entries) reset(c *checkpoint) { s.list, s.snapshot = nil, c }

// InitialState returns the state that raft starts with.
func (s *entries) InitialState() (*pb.HardState, *pb.ConfState, error) {
	conf := &pb.ConfState{}
	base, _ := s.base()
	if s.snapshot != nil {
		conf.Voters = raftIDs(s.snapshot.voters)
	}
	// The commit index is saved before the entries are written, so it can be beyond the last
	// entry.
	commit := max(base, min(s.initialState.commit, s.last()))
	return &pb.HardState{Term: new(s.initialState.term), Vote: new(s.initialState.vote), Commit: &commit}, conf, nil
}

// Entries returns the entries in [lo, hi): as many as fit into max bytes, but at least one.
func (s *entries) Entries(lo, hi, max uint64) ([]*pb.Entry, error) {
	base, _ := s.base()
	switch {
	case lo <= base:
		return nil, raft.ErrCompacted
	case hi > s.last()+1:
		return nil, raft.ErrUnavailable
	}
	var all []*pb.Entry
	size := uint64(0)
	for ; lo < hi; lo++ {
		e := s.at(lo).raft
		size += uint64(proto.Size(e))
		if size > max && len(all) > 0 {
			break
		}
		all = append(all, e)
	}
	return all, nil
}

// Term returns the term of an entry, or of the last entry in the checkpoint.
func (s *entries) Term(index uint64) (uint64, error) {
	base, term := s.base()
	switch {
	case index < base:
		return 0, raft.ErrCompacted
	case index == base:
		return term, nil
	case index > s.last():
		return 0, raft.ErrUnavailable
	}
	return s.at(index).raft.GetTerm(), nil
}

// LastIndex returns the index of the last entry.
func (s *entries) LastIndex() (uint64, error) { return s.last(), nil }

// FirstIndex returns the index after the last one in the checkpoint.
func (s *entries) FirstIndex() (uint64, error) {
	base, _ := s.base()
	return base + 1, nil
}

// Snapshot returns the checkpoint for a voter that lags behind. If the checkpoint is older than
// the last change of voters, it requests a new one and returns ErrSnapshotTemporarilyUnavailable,
// because the receiver might not find itself among the voters.
func (s *entries) Snapshot() (*pb.Snapshot, error) {
	if s.snapshot == nil || !s.coversVoters(s.snapshot) {
		s.snapshotRequested = true
		return nil, raft.ErrSnapshotTemporarilyUnavailable
	}
	return s.snapshot.snapshotMessage(), nil
}

// fillEmptyEntries puts the batches of empty entries (see leaderChangeBatch) into a message to
// another voter. It returns false if the entries were replaced in the meantime because this voter
// lost the leadership; the message must then not be sent.
func (s *entries) fillEmptyEntries(m *pb.Message) bool {
	for i, r := range m.Entries {
		if len(r.Data) > 0 {
			continue
		}
		e := s.at(r.GetIndex())
		if e == nil || e.raft.GetTerm() != r.GetTerm() {
			return false
		}
		m.Entries = slices.Clone(m.Entries) // the slice may be shared with raft
		m.Entries[i] = e.raft
	}
	return true
}

// addCommittedTerm adds the term of the committed entry to a heartbeat, in a field that raft does not
// use there. An outdated voter may have another entry at that index, which was truncated later.
func (s *entries) addCommittedTerm(m *pb.Message) {
	if term, err := s.Term(m.GetCommit()); err == nil && m.GetType() == pb.MsgHeartbeat {
		m.LogTerm = &term
	}
}
