package quorum_test

import (
	"slices"
	"testing"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

func TestAVoteSurvivesAPowerCut(t *testing.T) {
	if votesTwice(t) {
		t.Fatal("a voter has voted for two candidates in one term")
	}
}

// votesTwice reports whether a voter grants its vote to a second candidate of a term, if it loses
// power as soon as it has sent its first vote.
func votesTwice(t *testing.T) bool { return votesTwiceAfter(t, func(*node, []byte) {}) }

// votesTwiceAfter is votesTwice with an accident after the first vote. older is quorum-state before it.
func votesTwiceAfter(t *testing.T, accident func(voter *node, older []byte)) bool {
	w := quorumOf(t, 3)
	voter := w.leader()
	var requests [][]byte
	for _, n := range w.nodes {
		if n != voter {
			requests = append(requests, voteRequest(t, w, n, voter))
		}
	}
	older, _ := voter.disk.Cached(statePath)
	older = slices.Clone(older)
	if !grantsAfterPowerCut(t, voter, requests[0]) {
		t.Fatal("the first candidate got no vote")
	}
	voter.kill(true)
	accident(voter, older)
	return grantsAfterPowerCut(t, voter, requests[1])
}

// envelopeSize is the size of a frame of these tests without its raft message.
const envelopeSize = 44

func raftMessage(t *testing.T, frame []byte) *pb.Message {
	m := &pb.Message{}
	if err := proto.Unmarshal(frame[envelopeSize:], m); err != nil {
		t.Fatal(err)
	}
	return m
}

// voteRequest returns the request of a candidate with a long log for term 100. It takes the addresses
// from the next frame of the candidate to the leader.
func voteRequest(t *testing.T, w *world, candidate, leader *node) []byte {
	for range maxEvents {
		if !w.processEvent() {
			w.tickWith(0)
		}
		i := slices.IndexFunc(w.inFlight, func(m message) bool {
			return m.from == candidate.self.ID && m.to == leader.self.ID
		})
		if i < 0 {
			continue
		}
		frame := w.inFlight[i].frame
		m := raftMessage(t, frame)
		payload, err := proto.Marshal(&pb.Message{
			Type:    pb.MsgVote.Enum(),
			From:    m.From,
			To:      m.To,
			Term:    new(uint64(100)),
			LogTerm: new(uint64(99)),
			Index:   new(uint64(1000)),
		})
		if err != nil {
			t.Fatal(err)
		}
		return slices.Concat(frame[:envelopeSize], payload)
	}
	t.Fatal("the follower sends nothing")
	return nil
}

// grantsAfterPowerCut restarts a voter alone, and reports whether it grants a request for its vote.
func grantsAfterPowerCut(t *testing.T, voter *node, request []byte) bool {
	w := voter.w
	for _, n := range w.nodes {
		n.kill(true)
	}
	w.inFlight = nil
	for voter.start(); w.processEvent(); {
	}
	voter.q.Receive(w.now, request, voter.out)
	for voter.drained(); len(w.inFlight) == 0; {
		if !w.processEvent() {
			t.Fatal("the request for a vote got no response")
		}
	}
	m := raftMessage(t, w.inFlight[0].frame)
	return m.GetType() == pb.MsgVoteResp && !m.GetReject()
}

// A voter that has lost an election has voted for itself. It saves that vote again with each change of the voters.
func TestADefeatedCandidateIsRemovedAndAddedInTheSameTerm(t *testing.T) {
	w := quorumOf(t, 3)
	defeated := splitVote(t, w)
	leader, v := w.leader(), w.configured()[defeated.self.ID-1]
	v.Dir = defeated.self.Dir
	if err := leader.q.RemoveVoter(w.now, v, leader.out); err != nil {
		t.Fatal(err)
	}
	leader.drained()
	if !w.tickUntil(5, defeated.q.IsRemoved) {
		t.Fatal("the voter does not learn of its removal")
	}
	if err := leader.q.AddVoter(w.now, v, leader.out); err != nil {
		t.Fatal(err)
	}
	if !w.tickUntil(10, func() bool { return len(defeated.q.Voters()) == 3 }) {
		t.Errorf("the voter is not added again: %v", w.err)
	}
}

// splitVote holds elections until one has two candidates, and returns the one that has lost.
func splitVote(t *testing.T, w *world) *node {
	for range 50 {
		for range 30 {
			w.tickWith(0)
		}
		awaitLeader(t, w)
		commit(t, w, 1)
		for _, n := range w.nodes {
			if n != w.leader() && n.q.Status().Vote == n.self.ID {
				return n
			}
		}
	}
	t.Fatal("no election has two candidates")
	return nil
}
