package workload

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// offsetClient commits, fetches and deletes offsets of a group that has no members. Sometimes
// it tries to commit for a group that has members.
type offsetClient struct {
	committer
}

// newOffsetClient starts a client that commits offsets without being a group member.
func (e *environment) newOffsetClient(name string) *offsetClient {
	l := &offsetClient{committer: e.newCommitter(name)}
	l.client.setTimeout(time.Second)
	l.schedule()
	return l
}

func (l *offsetClient) schedule() {
	l.w.After(l.w.RandomDuration(time.Millisecond, 40*time.Millisecond), l.step)
}

// step performs one random action: commit, fetch, delete, or commit for another group.
func (l *offsetClient) step() {
	w := l.w
	if l.stopped {
		return
	}
	if l.node < 0 {
		l.findCoordinator(l.step)
		return
	}
	t := l.partitions[w.Rand.IntN(len(l.partitions))]
	switch n := w.Rand.IntN(20); {
	case n == 0:
		l.deleteOffset(t)
		// an empty group accepts the commit, and would process records twice
	case n == 1 && l.groups[0].params.Transactions == nil:
		l.commitForeignGroup(t)
	case n < 10:
		l.fetchOffset(t, func(_ int64, code int16, err error) { l.handleResult(code, err) })
	default:
		l.commitOffset(l.membership, t, w.Rand.Int64N(l.admin.knownEnd[t]+1), l.handleResult)
	}
}

// handleResult schedules the next step. After any error the client looks up the coordinator
// again.
func (l *offsetClient) handleResult(code int16, err error) {
	if err != nil || code != 0 {
		l.node = -1
	}
	l.schedule()
}

// commitForeignGroup commits an offset for a group that may have members. The coordinator must
// refuse the commit while it has any.
func (l *offsetClient) commitForeignGroup(t topicPartition) {
	other := l.committer
	other.membership.Group, other.node = l.groups[0].name, -1
	other.findCoordinator(func() {
		if other.node < 0 {
			l.schedule()
			return
		}
		other.commitOffset(other.membership, t, 0, func(int16, error) { l.schedule() })
	})
}

// deleteOffset deletes the committed offset of a partition.
func (l *offsetClient) deleteOffset(t topicPartition) {
	req := kmsg.NewPtrOffsetDeleteRequest()
	req.Group = l.membership.Group
	x := kmsg.NewOffsetDeleteRequestTopic()
	x.Topic = t.topic
	p := kmsg.NewOffsetDeleteRequestTopicPartition()
	p.Partition = t.index
	x.Partitions = append(x.Partitions, p)
	req.Topics = append(req.Topics, x)
	h := l.history
	id := h.InvokeOffsetDelete(l.process, l.now(), t.forChecker(), l.membership.Group)
	l.client.send(l.node, req, false, func(resp kmsg.Response, err error) {
		code := int16(0)
		if err == nil {
			code = resp.(*kmsg.OffsetDeleteResponse).ErrorCode
			if code == 0 {
				code = resp.(*kmsg.OffsetDeleteResponse).Topics[0].Partitions[0].ErrorCode
			}
		}
		if err != nil || code != 0 {
			h.Indeterminate(id, l.now(), errorText(code, err))
		} else {
			h.OK(id, l.now())
		}
		l.handleResult(code, err)
	})
}

// fetchAllOffsets fetches the committed offsets of all partitions, at the end of the run.
func (l *offsetClient) fetchAllOffsets() {
	var next func(i int)
	next = func(i int) {
		switch {
		case i == len(l.partitions):
		case l.node < 0:
			l.findCoordinator(func() { next(i) })
		default:
			l.fetchOffset(l.partitions[i], func(_ int64, code int16, err error) {
				if err != nil || code != 0 {
					l.node = -1
				} else {
					i++
				}
				next(i)
			})
		}
	}
	next(0)
}
