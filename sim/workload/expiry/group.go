package expiry

import (
	"errors"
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
		m.StartScript(m.run)
	}
}

const expiringGroup = "expiring"

func (ew *expiryWorkload) expiresOffsets() bool {
	return ew.env.Params.Expiry.Offsets > 0 && ew.env.Params.HasGroups()
}

// run takes part in one rebalance after the other, until the workload stops.
func (m *expiringMember) run(s *client.Script) {
	for !m.Stopped {
		if m.Node < 0 {
			m.FindCoordinator(s)
			continue
		}
		err := m.rebalance(s)
		if err == nil {
			m.pause(s)
			continue
		}
		if errors.Is(err, kerr.UnknownMemberID) {
			m.id = ""
		}
		m.Node = -1
		s.SleepFor(client.RetryAfter)
	}
}

// rebalance joins the group, and checks the offset.
func (m *expiringMember) rebalance(s *client.Script) error {
	generation, err := m.join(s)
	if err != nil {
		return err
	}
	if err := m.sync(s, generation); err != nil {
		return err
	}
	return m.checkOffset(s, generation)
}

// join begins a rebalance.
func (m *expiringMember) join(s *client.Script) (generation int32, err error) {
	subscription := kmsg.ConsumerMemberMetadata{Topics: m.TopicNames}
	req := kmsg.NewPtrJoinGroupRequest()
	req.Version, req.Group, req.MemberID, req.ProtocolType = 3, expiringGroup, m.id, "consumer"
	req.SessionTimeoutMillis, req.RebalanceTimeoutMillis = 500, int32(workload.RebalanceTimeout.Milliseconds())
	req.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscription.AppendTo(nil)}}
	m.joinSent = m.World.Now()
	resp, err := s.Call(m.Client, m.Node, req)
	if err != nil {
		return 0, err
	}
	got := resp.(*kmsg.JoinGroupResponse)
	if got.ErrorCode == 0 {
		m.id = got.MemberID
	}
	return got.Generation, kerr.ErrorForCode(got.ErrorCode)
}

// sync completes a rebalance.
func (m *expiringMember) sync(s *client.Script, generation int32) error {
	req := kmsg.NewPtrSyncGroupRequest()
	req.Version, req.Group, req.MemberID, req.Generation = 3, expiringGroup, m.id, generation
	resp, err := s.Call(m.Client, m.Node, req)
	if err != nil {
		return err
	}
	code := resp.(*kmsg.SyncGroupResponse).ErrorCode
	if code == 0 && m.World.Now() < m.keptUntil {
		m.extendRetention()
	}
	return kerr.ErrorForCode(code)
}

// extendRetention notes that the offset existed in the current rebalance. Nodes round times to milliseconds.
func (m *expiringMember) extendRetention() {
	m.keptUntil = m.joinSent + m.Params.Expiry.Offsets - time.Millisecond
}

// checkOffset fetches the offset, and commits it again if it may have expired.
func (m *expiringMember) checkOffset(s *client.Script, generation int32) error {
	t := m.Partitions[0]
	req := kmsg.NewPtrOffsetFetchRequest()
	req.Version, req.Group = 7, expiringGroup
	req.Topics = []kmsg.OffsetFetchRequestTopic{{Topic: t.Topic, Partitions: []int32{t.Index}}}
	resp, err := s.Call(m.Client, m.Node, req)
	if err != nil {
		return err
	}
	got := resp.(*kmsg.OffsetFetchResponse)
	switch {
	case got.ErrorCode != 0:
		return kerr.ErrorForCode(got.ErrorCode)
	case m.World.Now() >= m.keptUntil:
		return m.commit(s, t, generation)
	case got.Topics[0].Partitions[0].Offset < 0 && m.OutvotesWrongClocks():
		m.ReportError("at %v the group %s has lost its offset, but it was never empty for %v",
			m.World.Now(), expiringGroup, m.Params.Expiry.Offsets)
		m.keptUntil = 0
	}
	return nil
}

func (m *expiringMember) commit(s *client.Script, t kafka.Partition, generation int32) error {
	p := kmsg.NewOffsetCommitRequestTopicPartition()
	p.Partition = t.Index
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.MemberID, req.Generation = 8, expiringGroup, m.id, generation
	req.Topics = []kmsg.OffsetCommitRequestTopic{
		{Topic: t.Topic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{p}},
	}
	resp, err := s.Call(m.Client, m.Node, req)
	if err != nil {
		return err
	}
	code := resp.(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode
	if code == 0 {
		m.extendRetention()
	}
	return kerr.ErrorForCode(code)
}

// pause waits for the next rebalance, usually outside the group, and sometimes until the offset has expired.
func (m *expiringMember) pause(s *client.Script) {
	longest := m.Params.Expiry.Offsets * 3 / 4
	if m.OneIn(6) {
		longest *= 3
	}
	if !m.OneIn(4) {
		req := kmsg.NewPtrLeaveGroupRequest()
		req.Version, req.Group, req.MemberID, m.id = 2, expiringGroup, m.id, ""
		_, _ = s.Call(m.Client, m.Node, req) // any outcome is allowed
	}
	s.SleepBetween(0, longest)
}

// waitForGroup waits until the group of the expiringMember is deleted. It returns false after a timeout.
func (ew *expiryWorkload) waitForGroup() bool {
	if !ew.expiresOffsets() || !ew.env.ExpiresOnTime() {
		return true
	}
	c := offsets.NewCommitter(ew.env, expiringGroup)
	req := kmsg.NewPtrDescribeGroupsRequest()
	req.Version, req.Groups = 5, []string{expiringGroup}
	return ew.env.RunScript(client.SetupTimeout, func(s *client.Script) {
		for {
			for c.Node < 0 {
				c.FindCoordinator(s)
			}
			resp, err := s.Call(c.Client, c.Node, req)
			if err == nil && resp.(*kmsg.DescribeGroupsResponse).Groups[0].State == "Dead" {
				return
			}
			c.Node = -1
			s.SleepFor(workload.ExpiryCheckInterval)
		}
	})
}
