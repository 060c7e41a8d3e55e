package expiry

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/workload/offsets"
)

// expiringMember is the only member of a classic group that is often empty. It commits an offset
// once, and checks that the offset stays until the group was empty for the retention time:
//
//	join -> sync -> fetch the offset -> commit it if there is none -> stay, or leave for a while -> join ...
//
// Each completed rebalance is written to the log, and so proves that the group was not empty. The
// history has none of these operations.
type expiringMember struct {
	offsets.Committer
	id        string
	joinSent  time.Duration // of the current rebalance
	keptUntil time.Duration // the offset must exist until this time; 0: it need not exist
}

// startMember starts an expiringMember if offsets expire during the run.
func (ew *expiryWorkload) startMember() {
	if ew.expiresOffsets() {
		m := &expiringMember{Committer: offsets.NewCommitter(ew.env, expiringGroup)}
		m.Client.SetTimeout(time.Second)
		m.join()
	}
}

const expiringGroup = "expiring"

func (ew *expiryWorkload) expiresOffsets() bool {
	return ew.env.Params.Expiry.Offsets > 0 && ew.env.Params.HasGroups()
}

// call sends a request to the coordinator. handle returns the error code of the response; after an
// error the member joins again.
func (m *expiringMember) call(req kmsg.Request, handle func(kmsg.Response) int16) {
	m.Client.Send(m.Node, req, false, func(resp kmsg.Response, err error) {
		code := kerr.NetworkException.Code
		if err == nil {
			code = handle(resp)
		}
		if code == kerr.UnknownMemberID.Code {
			m.id = ""
		}
		if code != 0 {
			m.Node = -1
			m.World.After(client.RetryAfter, m.join)
		}
	})
}

// join begins a rebalance.
func (m *expiringMember) join() {
	if m.Stopped {
		return
	}
	if m.Node < 0 {
		m.FindCoordinator(m.join)
		return
	}
	subscription := kmsg.ConsumerMemberMetadata{Topics: m.TopicNames}
	req := kmsg.NewPtrJoinGroupRequest()
	req.Version, req.Group, req.MemberID, req.ProtocolType = 3, expiringGroup, m.id, "consumer"
	req.SessionTimeoutMillis, req.RebalanceTimeoutMillis = 500, int32(workload.RebalanceTimeout.Milliseconds())
	req.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscription.AppendTo(nil)}}
	m.joinSent = m.World.Now()
	m.call(req, func(resp kmsg.Response) int16 {
		got := resp.(*kmsg.JoinGroupResponse)
		if got.ErrorCode == 0 {
			m.id = got.MemberID
			m.sync(got.Generation)
		}
		return got.ErrorCode
	})
}

// sync completes a rebalance.
func (m *expiringMember) sync(generation int32) {
	req := kmsg.NewPtrSyncGroupRequest()
	req.Version, req.Group, req.MemberID, req.Generation = 3, expiringGroup, m.id, generation
	m.call(req, func(resp kmsg.Response) int16 {
		code := resp.(*kmsg.SyncGroupResponse).ErrorCode
		if code == 0 {
			if m.World.Now() < m.keptUntil {
				m.extendRetention()
			}
			m.checkOffset(generation)
		}
		return code
	})
}

// extendRetention notes that the offset existed in the current rebalance. Nodes round times to milliseconds.
func (m *expiringMember) extendRetention() {
	m.keptUntil = m.joinSent + m.Params.Expiry.Offsets - time.Millisecond
}

// checkOffset fetches the offset, and commits it again if it may have expired.
func (m *expiringMember) checkOffset(generation int32) {
	d, t := m.Env, m.Partitions[0]
	req := kmsg.NewPtrOffsetFetchRequest()
	req.Version, req.Group = 7, expiringGroup
	req.Topics = []kmsg.OffsetFetchRequestTopic{{Topic: t.Topic, Partitions: []int32{t.Index}}}
	m.call(req, func(resp kmsg.Response) int16 {
		got := resp.(*kmsg.OffsetFetchResponse)
		switch {
		case got.ErrorCode != 0:
		case d.World.Now() >= m.keptUntil:
			m.commit(t, generation)
		case got.Topics[0].Partitions[0].Offset < 0 && d.OutvotesWrongClocks():
			d.ReportError("at %v the group %s has lost its offset, but it was never empty for %v",
				d.World.Now(), expiringGroup, d.Params.Expiry.Offsets)
		default:
			m.pause()
		}
		return got.ErrorCode
	})
}

func (m *expiringMember) commit(t kafka.Partition, generation int32) {
	p := kmsg.NewOffsetCommitRequestTopicPartition()
	p.Partition = t.Index
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.MemberID, req.Generation = 8, expiringGroup, m.id, generation
	req.Topics = []kmsg.OffsetCommitRequestTopic{
		{Topic: t.Topic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{p}},
	}
	m.call(req, func(resp kmsg.Response) int16 {
		code := resp.(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode
		if code == 0 {
			m.extendRetention()
			m.pause()
		}
		return code
	})
}

// pause waits for the next rebalance, usually outside the group, and sometimes until the offset has expired.
func (m *expiringMember) pause() {
	w, longest := m.World, m.Params.Expiry.Offsets*3/4
	if w.Rand.IntN(6) == 0 {
		longest *= 3
	}
	wait := func() { w.After(w.RandomDuration(0, longest), m.join) }
	if w.Rand.IntN(4) == 0 {
		wait()
		return
	}
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Version, req.Group, req.MemberID, m.id = 2, expiringGroup, m.id, ""
	m.Client.Send(m.Node, req, false, func(kmsg.Response, error) { wait() })
}

// waitForGroup waits until the group of the expiringMember is deleted. It returns false after a timeout.
func (ew *expiryWorkload) waitForGroup() bool {
	if !ew.expiresOffsets() || !ew.env.ExpiresOnTime() {
		return true
	}
	c, isDeleted := offsets.NewCommitter(ew.env, expiringGroup), false
	req := kmsg.NewPtrDescribeGroupsRequest()
	req.Version, req.Groups = 5, []string{expiringGroup}
	var describe func()
	describe = func() {
		if c.Node < 0 {
			c.FindCoordinator(describe)
			return
		}
		c.Client.Send(c.Node, req, false, func(resp kmsg.Response, err error) {
			isDeleted = err == nil && resp.(*kmsg.DescribeGroupsResponse).Groups[0].State == "Dead"
			if !isDeleted {
				c.Node = -1
				ew.env.World.After(workload.ExpiryCheckInterval, describe)
			}
		})
	}
	describe()
	return ew.env.World.RunUntil(client.SetupTimeout, func() bool { return isDeleted })
}
