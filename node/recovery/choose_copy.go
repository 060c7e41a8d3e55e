package recovery

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"odradek/node/meta"
	"odradek/node/quorum"
)

// source is a copy of the metadata log that a recovery can begin with.
type source struct {
	node *Survey
	*Copy
	image *meta.Image
}

// sourcesOf returns the copies that contain metadata.
func sourcesOf(surveys []*Survey) (all []source, err error) {
	for _, s := range surveys {
		for i := range s.Copies {
			c := source{s, &s.Copies[i], meta.NewImage()}
			if err := replay(c.image, 0, c.Records); err != nil {
				return nil, fmt.Errorf("the metadata of node %d cannot be read: %w", s.NodeID, err)
			}
			if len(c.Records) > 0 {
				all = append(all, c)
			}
		}
	}
	return all, nil
}

// newest returns the best of at least one source. In this order:
//
//  1. It is of the cluster that the partitions belong to, and not of one that empty controllers founded.
//  2. It has the highest generation: an earlier recovery stands.
//  3. The fewest brokers contradict it. Controllers that were restored from an old copy go on to higher terms.
//  4. It has the highest last epoch, then the highest end, as in a Raft election. So it has every committed
//     record that any of the others has. Records at its end that were not committed yet are taken, too.
func newest(sources []source, surveys []*Survey, logs *survivingLogs) source {
	known := slices.MaxFunc(sources, func(a, b source) int {
		return cmp.Or(
			cmp.Compare(logs.countIn(a.image), logs.countIn(b.image)),
			cmp.Compare(a.image.TopicCount(), b.image.TopicCount()),
		)
	})
	sources = slices.DeleteFunc(slices.Clone(sources), func(c source) bool { return !c.isRelatedTo(known) })
	return slices.MaxFunc(sources, func(a, b source) int {
		return cmp.Or(
			cmp.Compare(a.History.Generation, b.History.Generation),
			cmp.Compare(b.contradictions(surveys), a.contradictions(surveys)),
			cmp.Compare(a.Epoch, b.Epoch),
			cmp.Compare(a.End, b.End),
		)
	})
}

// isRelatedTo reports whether two sources are of the same cluster, or the other one has no topic to tell.
func (c source) isRelatedTo(other source) bool {
	if origin := c.History.Origin; !origin.IsZero() && origin == other.History.Origin {
		return true
	}
	for t := range other.image.Topics() {
		if c.image.TopicByID(t.ID) != nil {
			return true
		}
	}
	return other.image.TopicCount() == 0
}

// contradictions returns the number of brokers that have replayed other records than the source has.
func (c source) contradictions(surveys []*Survey) (n int) {
	for _, s := range surveys {
		if len(s.LogDirs) > 0 && errors.Is(c.History.Compare(s.committed()), quorum.ErrDivergedLog) {
			n++
		}
	}
	return n
}

// isContradicted reports whether a broker or the store has other committed records than a source. They would refuse
// voters that go on with it.
func (d *decision) isContradicted(c source) bool {
	return c.contradictions(d.surveys) > 0 ||
		(d.Store != nil && errors.Is(c.History.Check(d.Store.Head.Owner), quorum.ErrDivergedLog))
}

// committed returns the longest history that the node knows to be committed. All records of an observer are.
func (s *Survey) committed() *quorum.History {
	c := s.current()
	if c != nil && len(c.Voters) > 0 && !s.isAmong(c.Voters) && c.End > s.History.End() {
		return &c.History
	}
	return &s.History
}

// hasIntactQuorum reports whether a majority of the source's voters can vote, and one of them has its records.
func (c source) hasIntactQuorum(surveys []*Survey) bool {
	intact, hasRecords := 0, false
	for _, s := range surveys {
		own := s.current()
		if own == nil || !own.CanVote || !s.isAmong(c.Voters) {
			continue
		}
		if own.History.Check(quorum.Position{Identity: c.History.Identity}) != nil {
			continue
		}
		isUnstarted := own.History.Generation > s.History.Generation // the history is from before a recovery
		if !isUnstarted && (own.End < s.History.End() || own.History.Compare(&s.History) != nil) {
			continue // the node knows that its log was replaced by an old copy
		}
		intact++
		// Restored voters use the numbers of epochs again, so an equal end is not enough.
		hasRecords = hasRecords || (own.Epoch == c.Epoch && own.End == c.End && own.History.Compare(&c.History) == nil)
	}
	return hasRecords && intact > len(c.Voters)/2
}

// isAmong reports whether the node, with the directory that it has now, is one of the voters.
func (s *Survey) isAmong(voters []quorum.Voter) bool {
	isSelf := func(v quorum.Voter) bool { return v.ID == s.NodeID && v.Dir == s.MetadataDirID }
	return slices.ContainsFunc(voters, isSelf)
}
