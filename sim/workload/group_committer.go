package workload

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
)

// committer commits offsets at a group's coordinator and fetches committed offsets.
type committer struct {
	*environment
	client     *client
	process    int32
	membership checker.Membership // sent with each commit; its group is the one whose offsets are fetched
	node       int                // index of the coordinator; -1: unknown
	commits    *int               // so far; the number makes the metadata of each commit unique

	// wait for the transactions that commit offsets, instead of reading the offsets before (require_stable)
	stableOffsets bool
}

// newCommitter returns a committer for a group, without a member id.
func (e *environment) newCommitter(group string) committer {
	process := e.newProcess()
	by := checker.Membership{Group: group, Generation: int32(checker.Unknown)}
	return committer{
		environment: e,
		client:      e.newClient(fmt.Sprintf("%s-%d", group, process)),
		process:     process,
		membership:  by,
		node:        -1,
		commits:     new(int),
	}
}

// findCoordinator asks a random node for the coordinator and then calls next, later if the
// coordinator was not found.
func (m *committer) findCoordinator(next func()) {
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.Version, req.CoordinatorKeys = m.randomVersion(req, 4), []string{m.membership.Group}
	m.client.send(m.randomNode(), req, false, func(resp kmsg.Response, err error) {
		if err == nil {
			x := resp.(*kmsg.FindCoordinatorResponse).Coordinators[0]
			m.node = nodeIndex(x.NodeID, x.ErrorCode)
		}
		if m.node < 0 {
			m.w.After(m.w.RandomDuration(retryAfter, 2*retryAfter), next)
			return
		}
		next()
	})
}

// fetchOffset fetches the committed offset of a partition.
func (m *committer) fetchOffset(t topicPartition, done func(offset int64, code int16, err error)) {
	req := kmsg.NewPtrOffsetFetchRequest()
	req.Version, req.RequireStable = 8, m.w.Rand.IntN(2) == 0 || m.stableOffsets
	x := kmsg.NewOffsetFetchRequestGroup()
	x.Group = m.membership.Group
	topic := kmsg.NewOffsetFetchRequestGroupTopic()
	topic.Topic, topic.Partitions = t.topic, []int32{t.index}
	x.Topics = append(x.Topics, topic)
	req.Groups = append(req.Groups, x)
	id := m.history.InvokeOffsetFetch(m.process, m.now(), t.forChecker(), m.membership, int64(m.node))
	m.client.send(m.node, req, false, func(resp kmsg.Response, err error) {
		code, offset, metadata := int16(0), checker.Unknown, ""
		if err == nil {
			got := resp.(*kmsg.OffsetFetchResponse).Groups[0]
			code = got.ErrorCode
			if code == 0 && len(got.Topics) > 0 {
				p := got.Topics[0].Partitions[0]
				code, offset = p.ErrorCode, p.Offset
				if p.Metadata != nil {
					metadata = *p.Metadata
				}
			}
		}
		if err != nil || code != 0 {
			m.history.Fail(id, m.now(), errorText(code, err))
		} else {
			m.history.OKOffsetFetch(id, m.now(), offset, metadata)
		}
		done(offset, code, err)
	})
}

// commitOffset commits an offset for a partition, as the member that membership describes.
func (m *committer) commitOffset(
	membership checker.Membership, partition topicPartition, offset int64, done func(code int16, err error),
) {
	*m.commits++
	metadata := fmt.Sprintf("%d-%d", m.process, *m.commits)
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version = 9
	req.Group = membership.Group
	req.MemberID = membership.MemberID
	req.Generation = membership.Generation
	if membership.InstanceID != "" {
		req.InstanceID = &membership.InstanceID
	}
	t := kmsg.NewOffsetCommitRequestTopic()
	t.Topic = partition.topic
	p := kmsg.NewOffsetCommitRequestTopicPartition()
	p.Partition, p.Offset, p.Metadata = partition.index, offset, &metadata
	t.Partitions = append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	l := m.environment
	id := l.history.InvokeOffsetCommit(m.process, l.now(), partition.forChecker(),
		checker.Commit{Membership: membership, Node: int64(m.node), Offset: offset, Metadata: metadata})
	m.client.send(m.node, req, false, func(resp kmsg.Response, err error) {
		code := int16(0)
		if err == nil {
			code = resp.(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode
		}
		switch {
		case mayHaveTakenEffect(code, err):
			l.history.Indeterminate(id, l.now(), errorText(code, err))
		case err != nil || code != 0:
			l.history.Fail(id, l.now(), errorText(code, err))
		default:
			l.history.OK(id, l.now())
		}
		done(code, err)
	})
}

// mayHaveTakenEffect reports whether a request to a coordinator may have taken effect although
// it was not answered with success.
func mayHaveTakenEffect(code int16, err error) bool {
	kafkaErr := kerr.ErrorForCode(code)
	return (err != nil && !errors.Is(err, errRefused)) || errors.Is(kafkaErr, kerr.RequestTimedOut) ||
		errors.Is(kafkaErr, kerr.NotCoordinator) || errors.Is(kafkaErr, kerr.CoordinatorNotAvailable) ||
		errors.Is(kafkaErr, kerr.UnknownServerError)
}
