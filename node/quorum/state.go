package quorum

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"slices"

	"odradek/node/env"
)

// quorumState is the content of the file quorum-state: version 1 of Kafka's QuorumStateData with
// additional fields that Kafka ignores.
type quorumState struct {
	LeaderID    int32  `json:"leaderId"` // always -1: it is not stored, the leader announces itself
	LeaderEpoch int32  `json:"leaderEpoch"`
	VotedID     int32  `json:"votedId"`
	VotedDir    string `json:"votedDirectoryId"`
	Version     int    `json:"data_version"`       // of the format; always 1
	CommitIndex uint64 `json:"commitIndex"`        // additional, see voterState
	Observes    bool   `json:"observes,omitempty"` // additional: the node was a voter and is an observer now
	Outdated    uint64 `json:"outdated,omitempty"` // additional, see voterState.missingIndex
	Sequence    uint64 `json:"sequence"`           // additional, see storedState
}

// stateVersion is the version of the format of quorum-state.
const stateVersion = 1

var errState = errors.New("the file is damaged")

// storedState is the decoded content of quorum-state or of its copy.
type storedState struct {
	voterState
	votedFor Voter  // the voter that got this voter's vote
	observes bool   // the node is an observer now
	sequence uint64 // incremented by each write
}

// checksumKey precedes the last field of the file: the CRC-32 of the text before it.
const checksumKey = `,"checksum":`

// encode returns the content of quorum-state.
func (p storedState) encode() ([]byte, error) {
	s := quorumState{
		LeaderID: -1, LeaderEpoch: int32(p.term), VotedID: -1, VotedDir: env.UUID{}.String(), Version: stateVersion,
		CommitIndex: p.commit, Observes: p.observes, Outdated: p.missingIndex, Sequence: p.sequence,
	}
	if p.vote != 0 {
		s.VotedID, s.VotedDir = p.votedFor.ID, p.votedFor.Dir.String()
	}
	b, err := json.Marshal(s)
	return appendChecksum(bytes.TrimSuffix(b, []byte("}"))), err
}

// appendChecksum completes a JSON object that lacks its closing brace.
func appendChecksum(text []byte) []byte {
	return fmt.Appendf(slices.Clip(text), "%s%d}", checksumKey, crc32.ChecksumIEEE(text))
}

// parseState reads quorum-state.
func parseState(b []byte) (p storedState, err error) {
	s := quorumState{LeaderEpoch: -1, VotedID: -1}
	if err := json.Unmarshal(b, &s); err != nil {
		return p, fmt.Errorf("%w: %w", errState, err)
	}
	text, _, _ := bytes.Cut(b, []byte(checksumKey))
	if !bytes.Equal(appendChecksum(text), bytes.TrimSpace(b)) {
		return p, fmt.Errorf("%w: wrong checksum", errState)
	}
	if s.Version != stateVersion || s.LeaderEpoch < 0 {
		return p, fmt.Errorf("%w: version %d, epoch %d", errState, s.Version, s.LeaderEpoch)
	}
	if s.VotedID >= 0 {
		dir, err := env.ParseUUID(s.VotedDir)
		if err != nil {
			return p, fmt.Errorf("%w: %w", errState, err)
		}
		p.votedFor = Voter{ID: s.VotedID, Dir: dir}
		p.vote = p.votedFor.raftID()
	}
	p.term, p.commit, p.missingIndex = uint64(s.LeaderEpoch), s.CommitIndex, s.Outdated
	p.observes, p.sequence = s.Observes, s.Sequence
	return p, nil
}

// isNewerThan reports whether this state was written after another one. Terms only grow, and a vote
// is not taken back within a term.
func (p storedState) isNewerThan(o storedState) bool {
	return cmp.Or(
		cmp.Compare(p.term, o.term),
		cmp.Compare(min(p.vote, 1), min(o.vote, 1)),
		cmp.Compare(p.sequence, o.sequence),
	) > 0
}

// voterState is what a voter must not forget: its term, the raft id that it voted for in this term
// (0: none), and a commit index at or after the last committed change of voters. Without the
// latter it could start an election among former voters. missingIndex is an entry that this voter
// had acknowledged and has lost; 0: none.
type voterState struct{ term, vote, commit, missingIndex uint64 }

// maxTerm is the largest term that fits into the epoch of a batch.
const maxTerm = math.MaxInt32
