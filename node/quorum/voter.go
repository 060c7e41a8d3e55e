package quorum

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"odradek/node/env"
)

// Voter is a member of the quorum. The node id and the directory id together are its identity
// (ReplicaKey in KIP-853).
type Voter struct {
	ID        int32
	Dir       env.UUID // directory id; zero: not known yet
	Endpoints []Endpoint
}

// Endpoint is an address at which a voter is reached by other controllers.
type Endpoint struct {
	Name string // name of the listener, for instance CONTROLLER
	Host string
	Port uint16
}

func (v Voter) String() string { return fmt.Sprintf("%d@%v", v.ID, v.Dir) }

// equals reports whether two voters have the same identity.
func (v Voter) equals(o Voter) bool { return v.ID == o.ID && v.Dir == o.Dir }

// raftID returns the id of a voter in raft: a hash of its identity. It is never one of the values
// with a special meaning in raft (0 and the two largest).
func (v Voter) raftID() uint64 {
	b := binary.BigEndian.AppendUint32(nil, uint32(v.ID))
	b = append(b, v.Dir[:]...)
	sum := sha256.Sum256(b)
	return binary.BigEndian.Uint64(sum[:])%(1<<64-3) + 1
}

// raftIDs returns the sorted raft ids of voters.
func raftIDs(voters []Voter) []uint64 {
	var ids []uint64
	for _, v := range voters {
		ids = append(ids, v.raftID())
	}
	slices.Sort(ids)
	return ids
}

// checkVoters returns ErrVoters if a set of voters is empty, has a node id twice, or has (with a
// probability of 2^-64) two equal raft ids.
func checkVoters(voters []Voter) error {
	ids := map[int32]bool{}
	hashes := map[uint64]bool{}
	for _, v := range voters {
		if ids[v.ID] || hashes[v.raftID()] {
			return fmt.Errorf("%w: %v collides with another voter", ErrVoters, v)
		}
		ids[v.ID], hashes[v.raftID()] = true, true
	}
	if len(voters) == 0 {
		return fmt.Errorf("%w: no voter is left", ErrVoters)
	}
	return nil
}

// containsVoter reports whether a voter is in a set.
func containsVoter(voters []Voter, v Voter) bool { return slices.ContainsFunc(voters, v.equals) }
