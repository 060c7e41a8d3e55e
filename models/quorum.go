package models

import (
	"fmt"
	"slices"
)

// The rules of the metadata quorum. Each is a guard of an action here and, under the same name, in tla/MetaQuorum.tla.
const (
	quorumVoteOnce          = "vote_once"
	quorumVoteIsDurable     = "vote_is_durable"
	quorumVoteForNewerLog   = "vote_for_newer_log"
	quorumVoterKeptStorage  = "voter_kept_storage"
	quorumElectedByMajority = "elected_by_majority"
	quorumLeadsOwnTerm      = "leads_own_term"
	quorumCopyIsDurable     = "copy_is_durable"
	quorumCommitByMajority  = "commit_by_majority"
	quorumCommittedIsKept   = "committed_is_kept"
	quorumLastCopyIsKept    = "last_copy_is_kept"
	quorumOtherLogIsRefused = "other_log_is_refused"
	quorumDivergedSuspends  = "diverged_voter_suspends"
	quorumSupersededStops   = "superseded_node_stops"
	quorumRecoverNewestCopy = "recover_newest_copy"
)

// QuorumRules returns the names of the rules of the metadata quorum.
func QuorumRules() []string {
	return []string{
		quorumVoteOnce, quorumVoteIsDurable, quorumVoteForNewerLog, quorumVoterKeptStorage, quorumElectedByMajority,
		quorumLeadsOwnTerm, quorumCopyIsDurable, quorumCommitByMajority, quorumCommittedIsKept, quorumLastCopyIsKept,
		quorumOtherLogIsRefused, quorumDivergedSuspends, quorumSupersededStops, quorumRecoverNewestCopy,
	}
}

// quorumNoAction takes the place of a rule if a step is none of the actions.
const quorumNoAction = "no_quorum_action"

// Quorum is the model of the metadata quorum. It has the actions of tla/MetaQuorum.tla, divided into the steps of
// single nodes. Each returns an error that begins with the name of a rule if a guard is false.
//
//	MetaQuorum.tla   here
//	Campaign         Vote of the candidate and of others; the first Append of a term needs a majority
//	Record           Append of a new entry; Lead
//	Copy             Truncate, Append of a known entry, Install; Acknowledge
//	Commit           follows from Acknowledge; Apply needs it
//	Restart          Open, Load, Remember
//	LoseStorage      LoseStorage, also for Join
//	SetAside         SetAside
//	Recover, Meet    Recover, Meet
//
// Unlike the specification it has changes of the voters, observers and snapshots. It also holds while several logs
// exist, because all entries form trees (quorum_entry.go).
type Quorum struct {
	entries    map[QuorumPosition]*quorumEntry
	foundings  map[string]*quorumEntry // the roots of new logs, by their voters
	recoveries []uint32                // see QuorumPosition; those that have a root
	newest     *quorumEntry            // that was committed last
	voters     map[QuorumVoter]*quorumPromises
	losses     map[int32]int        // of storage, by node
	named      map[QuorumVoter]bool // by any entry
	campaigns  map[quorumCandidacy]*quorumCampaign
	lastActive []int64 // by node: when it last was the active controller
	awaitsRoot bool    // the first checkpoint will have the metadata of Kafka
}

// NewQuorum returns the model of a cluster that has not started yet.
func NewQuorum() *Quorum {
	return &Quorum{
		entries: map[QuorumPosition]*quorumEntry{}, foundings: map[string]*quorumEntry{},
		voters: map[QuorumVoter]*quorumPromises{}, named: map[QuorumVoter]bool{},
		campaigns: map[quorumCandidacy]*quorumCampaign{}, losses: map[int32]int{},
	}
}

// NewAdoptedQuorum returns the model of a cluster that is about to continue the metadata of Kafka. Only one checkpoint
// may begin its log.
func NewAdoptedQuorum() *Quorum {
	q := NewQuorum()
	q.awaitsRoot = true
	return q
}

// QuorumVoter identifies a voter. One that has lost its directory is another voter.
type QuorumVoter struct {
	Node int32
	Dir  [16]byte
}

// QuorumVote is a term, with the node that has got the vote in it, or -1.
type QuorumVote struct {
	Term uint64
	For  int32
}

// covers reports whether a voter that has v cannot vote for another candidate in the term of an earlier vote.
func (v QuorumVote) covers(earlier QuorumVote) bool { return v.Term > earlier.Term || v == earlier }

// QuorumDisk is what a replica would have after a power cut.
type QuorumDisk interface {
	// Vote returns the newest term and vote.
	Vote() QuorumVote
	// WrittenVote is Vote for the files as a process reads them.
	WrittenVote() QuorumVote
	// IsDamaged reports whether a fault may have deleted files since the process wrote them.
	IsDamaged() bool
	// End returns the offset after the log.
	End() int64
}

// quorumPromises are what others rely on. They outlast the processes of a voter.
type quorumPromises struct {
	losses       int // of its node, before these promises
	generation   int32
	own          []*quorumCampaign // in which it was the candidate
	vote         QuorumVote        // the last one; term 0: none
	campaign     *quorumCampaign   // that has got it
	acknowledged *quorumEntry      // the last entry that it has acknowledged and not truncated; nil: none
}

// QuorumReplica is the metadata log of a node, from when it is opened until it is closed.
type QuorumReplica struct {
	quorum        *Quorum
	self          QuorumVoter
	disk          QuorumDisk
	promises      *quorumPromises
	hasLostVote   bool         // the disk lacked the last vote when the log was opened
	last, applied *quorumEntry // nil: none
}

// Open returns a replica with an empty log. Call Load next. An observer has no promises: it votes only after it has
// been added again.
func (q *Quorum) Open(self QuorumVoter, isVoter bool, disk QuorumDisk) *QuorumReplica {
	if p := q.voters[self]; p == nil || p.losses != q.losses[self.Node] || !isVoter {
		q.voters[self] = &quorumPromises{losses: q.losses[self.Node]}
	}
	r := &QuorumReplica{quorum: q, self: self, disk: disk, promises: q.voters[self]}
	r.hasLostVote = r.promises.vote.Term > 0 && !disk.WrittenVote().covers(r.promises.vote)
	for _, c := range r.promises.own {
		c.isLost = c.isLost || r.hasLostVote
	}
	return r
}

// SetGeneration notes the generation that a node follows. A recovery ends the promises of the one before.
func (r *QuorumReplica) SetGeneration(generation int32) {
	if p := r.promises; p.generation != 0 && p.generation < generation {
		*p = quorumPromises{losses: p.losses}
	}
	r.promises.generation = generation
}

// LoseStorage is the step in which a fault or an operator deletes the metadata log of a stopped node, or replaces it by
// an older copy.
func (q *Quorum) LoseStorage(node int32) { q.losses[node]++ }

// SetAside is the step in which a node gives up a damaged log. Its process has started at the time since.
func (q *Quorum) SetAside(node int32, since int64) error {
	for other, at := range q.lastActive {
		if int32(other) != node && at >= since {
			q.LoseStorage(node)
			return nil
		}
	}
	return fmt.Errorf("%s: node %d gives up its metadata log, but no other controller has been active since its start",
		quorumLastCopyIsKept, node)
}

// violation returns the error for a step that breaks a rule.
func (r *QuorumReplica) violation(rule, format string, args ...any) error {
	return fmt.Errorf("%s: node %d %s", rule, r.self.Node, fmt.Sprintf(format, args...))
}

// checkNamed checks that the replica has the identity of a voter, and not only its node id.
func (r *QuorumReplica) checkNamed() error {
	if !r.quorum.named[r.self] {
		return r.violation(quorumVoterKeptStorage, "acts as a voter, but no log names its directory")
	}
	return nil
}

// quorumConfig is a set of voters.
type quorumConfig struct {
	voters   []QuorumVoter
	previous *quorumConfig
}

// newConfig returns the voters that follow previous, which may be nil.
func (q *Quorum) newConfig(voters []QuorumVoter, previous *quorumConfig) *quorumConfig {
	for _, v := range voters {
		q.named[v] = true
	}
	return &quorumConfig{voters, previous}
}

// hasMajority reports whether a majority agrees, of these voters or of earlier ones back to oldest. A change of the
// voters takes effect at some time between its Append and its Apply.
func (c *quorumConfig) hasMajority(oldest *quorumConfig, agrees func(QuorumVoter) bool) bool {
	count := 0
	for _, v := range c.voters {
		if agrees(v) {
			count++
		}
	}
	return 2*count > len(c.voters) || (c != oldest && c.previous != nil && c.previous.hasMajority(oldest, agrees))
}

// hasHad reports whether these voters and all earlier ones back to oldest include v.
func (c *quorumConfig) hasHad(v QuorumVoter, oldest *quorumConfig) bool {
	return slices.Contains(c.voters, v) && (c == oldest || c.previous == nil || c.previous.hasHad(v, oldest))
}
