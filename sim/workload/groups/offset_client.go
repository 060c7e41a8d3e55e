package groups

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/workload/offsets"
)

// offsetClient commits, fetches and deletes offsets of a group that has no members. Sometimes
// it tries to commit for a group that has members.
type offsetClient struct {
	offsets.Committer
	foreign  *group
	knownEnd func(kafka.Partition) int64
}

// newOffsetClient starts a client that commits offsets without being a group member.
func (gw *groupWorkload) newOffsetClient(name string) *offsetClient {
	l := &offsetClient{Committer: offsets.NewCommitter(gw.env, name), foreign: gw.groups[0], knownEnd: gw.knownEnd}
	l.Client.SetTimeout(time.Second)
	l.StartScript(l.run)
	return l
}

// run takes one action after the other, until the workload stops. After any error the client looks up the
// coordinator again.
func (l *offsetClient) run(s *client.Script) {
	for {
		s.SleepBetween(time.Millisecond, 40*time.Millisecond)
		for l.Node < 0 && !l.Stopped {
			l.FindCoordinator(s)
		}
		if l.Stopped {
			return
		}
		code, err := l.act(s)
		if err != nil || code != 0 {
			l.Node = -1
		}
	}
}

// act takes one random action: commit, fetch, delete, or commit for another group.
func (l *offsetClient) act(s *client.Script) (code int16, err error) {
	rng := l.World.Rand
	t := l.Partitions[rng.IntN(len(l.Partitions))]
	switch n := rng.IntN(20); {
	case n == 0:
		code, err = l.deleteOffset(s, t)
	case n == 1 && l.foreign.params.Transactions == nil: // an empty group would accept it, and process records twice
		l.commitForeignGroup(s, t)
	case n < 10:
		_, code, err = l.FetchOffset(s, t)
	default:
		code, err = l.CommitOffset(s, l.Membership, t, rng.Int64N(l.knownEnd(t)+1))
	}
	return code, err
}

// commitForeignGroup commits an offset for a group that may have members. The coordinator must
// refuse the commit while it has any.
func (l *offsetClient) commitForeignGroup(s *client.Script, t kafka.Partition) {
	other := l.Committer
	other.Membership.Group, other.Node = l.foreign.name, -1
	other.FindCoordinator(s)
	if other.Node >= 0 {
		_, _ = other.CommitOffset(s, other.Membership, t, 0) // the history has the outcome
	}
}

// deleteOffset deletes the committed offset of a partition.
func (l *offsetClient) deleteOffset(s *client.Script, t kafka.Partition) (int16, error) {
	req := kmsg.NewPtrOffsetDeleteRequest()
	req.Group = l.Membership.Group
	x := kmsg.NewOffsetDeleteRequestTopic()
	x.Topic = t.Topic
	p := kmsg.NewOffsetDeleteRequestTopicPartition()
	p.Partition = t.Index
	x.Partitions = append(x.Partitions, p)
	req.Topics = append(req.Topics, x)
	h := l.History
	id := h.InvokeOffsetDelete(l.Process, l.Now(), t.ForChecker(), l.Membership.Group)
	resp, err := s.Call(l.Client, l.Node, req)
	code := int16(0)
	if err == nil {
		code = resp.(*kmsg.OffsetDeleteResponse).ErrorCode
		if code == 0 {
			code = resp.(*kmsg.OffsetDeleteResponse).Topics[0].Partitions[0].ErrorCode
		}
	}
	if err != nil || code != 0 {
		h.Indeterminate(id, l.Now(), kafka.ErrorText(code, err))
	} else {
		h.OK(id, l.Now())
	}
	return code, err
}

// fetchAllOffsets fetches the committed offsets of all partitions, at the end of the run.
func (l *offsetClient) fetchAllOffsets(s *client.Script) {
	for left := l.Partitions; len(left) > 0; {
		for l.Node < 0 {
			l.FindCoordinator(s)
		}
		_, code, err := l.FetchOffset(s, left[0])
		if err != nil || code != 0 {
			l.Node = -1
		} else {
			left = left[1:]
		}
	}
}
