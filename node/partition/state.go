package partition

import (
	"slices"

	"odradek/node/storage"
)

// State is the metadata of a partition, as last replayed.
type State struct {
	Leader         int32 // -1: none
	LeaderEpoch    int32
	PartitionEpoch int32 // incremented by every change of the partition, unlike the leader epoch
	Replicas       []int32
	ISR            []int32
	ELR            []int32 // eligible leader replicas (KIP-966), which may be elected beside the ISR
	MinISR         int     // min.insync.replicas, but at most the number of replicas
	UncleanEpoch   int32   // leader epoch of the last unclean election: committed records of earlier epochs may be lost

	// AwaitsRegistration means that the metadata do not have the registration of this process yet. Leader is -1 then.
	AwaitsRegistration bool

	// BrokerStatus returns the epoch of a broker, and whether it is active: neither fenced nor
	// shutting down. It uses the metadata replayed so far.
	BrokerStatus func(id int32) (epoch int64, active bool)
	// HasNoDisk reports whether the replica of a broker is in a log directory that is offline or full. It uses the
	// metadata replayed so far. nil: none is.
	HasNoDisk func(id int32) bool
	// LacksUploaded reports whether a log has to be restored from the object store before it can be a leader's. nil:
	// the store has nothing of the partition.
	LacksUploaded func(*storage.Log) bool
}

// IsElectable reports whether a broker is in the ISR or the ELR, so that a clean election may choose it.
func (s State) IsElectable(id int32) bool {
	return slices.Contains(s.ISR, id) || slices.Contains(s.ELR, id)
}

// NumElectable returns the number of replicas in ISR and ELR. If it is 0, only an unclean election is possible.
func (s State) NumElectable() int { return len(s.ISR) + len(s.ELR) }

// Owner connects a replica to the controller and to its leader. Its methods must not call the
// replica before they return.
type Owner interface {
	// Name returns what log messages call the replica: the path of its log's directory.
	Name() string
	// AlterPartition sends a proposed ISR to the controller (KIP-497). Each proposal needs one call
	// of Leader.HandleProposalResponse.
	AlterPartition(Proposal)
	// FetchReady is called when Follower.NextFetch has something to fetch, after it had nothing.
	FetchReady()
	// LeaderLacksRecords is called when the leader's log ends before records that are committed.
	LeaderLacksRecords(leader, epoch int32)
}

// Proposal is an ISR that a leader proposes to the controller.
type Proposal struct {
	Attempt        uint64 // increases each time that a proposal is sent, or sent again
	LeaderEpoch    int32
	PartitionEpoch int32    // current partition epoch
	ISR            []Member // the leader included
}

// Member is a broker in a proposed ISR.
type Member struct {
	ID    int32
	Epoch int64 // broker epoch of the fetch that shows that the replica is caught up (KIP-903); -1: not known
}

// IDs returns the broker ids of the proposed ISR.
func (p Proposal) IDs() []int32 {
	ids := make([]int32, len(p.ISR))
	for i, m := range p.ISR {
		ids[i] = m.ID
	}
	return ids
}
