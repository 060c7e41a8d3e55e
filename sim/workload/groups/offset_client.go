package groups

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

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
	l.schedule()
	return l
}

func (l *offsetClient) schedule() {
	l.World.After(l.World.RandomDuration(time.Millisecond, 40*time.Millisecond), l.step)
}

// step performs one random action: commit, fetch, delete, or commit for another group.
func (l *offsetClient) step() {
	w := l.World
	if l.Stopped {
		return
	}
	if l.Node < 0 {
		l.FindCoordinator(l.step)
		return
	}
	t := l.Partitions[w.Rand.IntN(len(l.Partitions))]
	switch n := w.Rand.IntN(20); {
	case n == 0:
		l.deleteOffset(t)
		// an empty group accepts the commit, and would process records twice
	case n == 1 && l.foreign.params.Transactions == nil:
		l.commitForeignGroup(t)
	case n < 10:
		l.FetchOffset(t, func(_ int64, code int16, err error) { l.handleResult(code, err) })
	default:
		l.CommitOffset(l.Membership, t, w.Rand.Int64N(l.knownEnd(t)+1), l.handleResult)
	}
}

// handleResult schedules the next step. After any error the client looks up the coordinator
// again.
func (l *offsetClient) handleResult(code int16, err error) {
	if err != nil || code != 0 {
		l.Node = -1
	}
	l.schedule()
}

// commitForeignGroup commits an offset for a group that may have members. The coordinator must
// refuse the commit while it has any.
func (l *offsetClient) commitForeignGroup(t kafka.Partition) {
	other := l.Committer
	other.Membership.Group, other.Node = l.foreign.name, -1
	other.FindCoordinator(func() {
		if other.Node < 0 {
			l.schedule()
			return
		}
		other.CommitOffset(other.Membership, t, 0, func(int16, error) { l.schedule() })
	})
}

// deleteOffset deletes the committed offset of a partition.
func (l *offsetClient) deleteOffset(t kafka.Partition) {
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
	l.Client.Send(l.Node, req, false, func(resp kmsg.Response, err error) {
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
		l.handleResult(code, err)
	})
}

// fetchAllOffsets fetches the committed offsets of all partitions, at the end of the run.
func (l *offsetClient) fetchAllOffsets() {
	var next func(i int)
	next = func(i int) {
		switch {
		case i == len(l.Partitions):
		case l.Node < 0:
			l.FindCoordinator(func() { next(i) })
		default:
			l.FetchOffset(l.Partitions[i], func(_ int64, code int16, err error) {
				if err != nil || code != 0 {
					l.Node = -1
				} else {
					i++
				}
				next(i)
			})
		}
	}
	next(0)
}
