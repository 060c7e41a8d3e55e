package share

import (
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/wire"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// shareAdmin takes share groups through their lifetime. Their deliveries are not in the history.
//
//	join -> refused change -> leave -> misuse a session -> alter offsets -> fetch -> delete offsets -> delete
//
// After an error it begins again with a new group, so that no request of unknown outcome can change a later result.
type shareAdmin struct {
	*shareClient
	group     string
	partition kafka.Partition
	version   int64 // of the metadata that all brokers had before the checked requests
}

func (a *shareAdmin) run(s *client.Script) {
	a.script = s
	for !a.Stopped {
		_ = a.playGroup() // faults may interrupt it
		for i := 0; i < 5 && !a.Stopped; i++ {
			s.Sleep(2 * a.Interval)
		}
	}
}

// checkAdministration plays a group to its end, when the faults have ended.
func (x *shareWorkload) checkAdministration() error {
	var problem error
	isDone := !x.Administers || x.play("share-admin", func(c *shareClient) {
		c.repeat(func() error {
			problem = (&shareAdmin{shareClient: c}).playGroup()
			return problem
		})
	})
	return client.ErrorUnless(isDone, fmt.Sprint("a share group could not be altered and deleted: ", problem))
}

func (a *shareAdmin) playGroup() error {
	a.group, a.coordinator = fmt.Sprint("share-", a.NewProcess()), -1
	a.partition = world.OneOf(a.World.Rand, a.Queue...)
	steps := []func() error{
		a.setFirstConfigs, a.join, a.checkMember, a.sendInvalid, a.misuseSession, a.alter, a.remove, a.sendInvalid,
	}
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

func (a *shareAdmin) send(req kmsg.Request) (kmsg.Response, error) {
	return a.callCoordinator(wire.GroupKey, a.group, req)
}

// noteVersion notes the oldest metadata of any broker.
func (a *shareAdmin) noteVersion() {
	a.version = a.World.MetadataVersion()
	for _, n := range a.Nodes {
		if im := n.Image(); im != nil {
			a.version = min(a.version, im.Version())
		}
	}
}

// expect reports an error unless a condition holds, or a broker with old leaders or configs may have responded.
func (a *shareAdmin) expect(holds bool, format string, args ...any) {
	if !holds && a.World.MetadataVersion() == a.version {
		a.ReportError("share-admin: group %s: %s", a.group, fmt.Sprintf(format, args...))
	}
}

func (a *shareAdmin) setFirstConfigs() error {
	reset := world.OneOf(a.World.Rand, "latest", "earliest", "by_duration:PT3S", "by_duration:PT0S")
	return a.setConfigs("share.auto.offset.reset", reset, workload.DeadLetterNameConfig, missingQueue)
}

// setConfigs sets configs of the group: names and values in turn.
func (a *shareAdmin) setConfigs(all ...string) error {
	r := kmsg.IncrementalAlterConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeGroupConfig}
	r.ResourceName = a.group
	for x := range slices.Chunk(all, 2) {
		r.Configs = append(r.Configs, kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: x[0], Value: &x[1]})
	}
	req := &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{r}}
	_, err := a.call(a.RandomNode(), req)
	return err
}

func (a *shareAdmin) heartbeat(member string, epoch int32, topics ...string) (kmsg.Response, error) {
	return a.send(&kmsg.ShareGroupHeartbeatRequest{
		Version: 1, GroupID: a.group, MemberID: member, MemberEpoch: epoch, SubscribedTopicNames: topics,
	})
}

// join adds two members with different subscriptions, and waits until the first has all partitions of the queue.
func (a *shareAdmin) join() error {
	const attempts = 8
	other := a.TopicNames[0]
	if im := a.World.NewestImage(); im != nil {
		other = a.randomOtherTopic(im)
	}
	if _, err := a.heartbeat("second", 0, other, missingQueue); err != nil {
		return err
	}
	epoch := int32(0)
	for range attempts {
		resp, err := a.heartbeat("first", epoch, workload.QueueTopic, other)
		if err != nil {
			return err
		}
		got := resp.(*kmsg.ShareGroupHeartbeatResponse)
		if len(assignedOf(got, a.partition.TopicID)) == len(a.Queue) {
			a.noteVersion()
			return nil
		}
		epoch = got.MemberEpoch
		a.script.Sleep(a.Interval)
	}
	return errors.New("its member does not get all partitions")
}

// randomOtherTopic returns a topic of another workload, which may grow or be deleted.
func (a *shareAdmin) randomOtherTopic(im *meta.Image) string {
	names := []string{a.TopicNames[0]}
	for t := range im.Topics() {
		if len(t.Partitions) <= 4 && !slices.Contains(a.AllTopics(), t.Name) && !meta.HasCoordinators(t.Name) {
			names = append(names, t.Name)
		}
	}
	return world.OneOf(a.World.Rand, names...)
}

// checkMember checks that a group with members refuses changes, and lets them leave.
func (a *shareAdmin) checkMember() error {
	change := world.OneOf(a.World.Rand, a.alterRequest(0), a.deleteOffsetsRequest(), a.deleteRequest())
	_, refusal := a.send(change)
	resp, err := a.send(&kmsg.ShareGroupDescribeRequest{
		Version: 1, GroupIDs: []string{a.group}, IncludeAuthorizedOperations: a.OneIn(2),
	})
	if err != nil {
		return err
	}
	g := resp.(*kmsg.ShareGroupDescribeResponse).Groups[0]
	a.expect(refusal != nil || len(g.Members) == 0, "%s succeeds with members", wire.KeyName(change.Key()))
	if refusal != kerr.NonEmptyGroup {
		return fmt.Errorf("%s with members: %w", wire.KeyName(change.Key()), refusal)
	}
	if _, err := a.heartbeat("first", g.GroupEpoch+100); err != kerr.FencedMemberEpoch {
		return fmt.Errorf("a heartbeat with a wrong epoch: %w", err)
	}
	for _, m := range g.Members {
		if _, err := a.heartbeat(m.MemberID, -1); err != nil {
			return err
		}
	}
	return nil
}

// fetchRequest returns a request that opens a session.
func (a *shareAdmin) fetchRequest(member string) *kmsg.ShareFetchRequest {
	partitions := []kmsg.ShareFetchRequestTopicPartition{{Partition: a.partition.Index}}
	return &kmsg.ShareFetchRequest{
		Version:       2,
		GroupID:       &a.group,
		MemberID:      &member,
		MaxWaitMillis: 50,
		MaxBytes:      1000,
		MaxRecords:    3,
		BatchSize:     3,
		Topics:        []kmsg.ShareFetchRequestTopic{{TopicID: a.partition.TopicID, Partitions: partitions}},
	}
}

// misuseSession opens a session, and sends a request that must be refused. The session stays open.
func (a *shareAdmin) misuseSession() error {
	req := a.fetchRequest("first")
	if _, err := a.callLeader(a.partition, req); err != nil {
		return err
	}
	const unfetched = 1 << 30
	batch := kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch{
		FirstOffset: unfetched, LastOffset: unfetched + a.World.Rand.Int64N(3) - 1,
		AcknowledgeTypes: world.OneOf(a.World.Rand, []int8{1}, []int8{1}, []int8{1, 2}, []int8{4}, []int8{9}),
	}
	p := &req.Topics[0].Partitions[0]
	p.AcknowledgementBatches = append(p.AcknowledgementBatches, batch)
	req.ShareSessionEpoch, req.IsRenewAck = world.OneOf[int32](a.World.Rand, 0, 1, 1, 1, 7), a.OneIn(8)
	req.MaxWaitMillis = 0
	if resp, err := a.callLeader(a.partition, req); err == nil {
		code := resp.(*kmsg.ShareFetchResponse).Topics[0].Partitions[0].AcknowledgeErrorCode
		a.expect(code != 0, "%s succeeds", kafka.AsJSON(req))
	}
	return nil
}

func (a *shareAdmin) alterRequest(start int64) kmsg.Request {
	partitions := []kmsg.AlterShareGroupOffsetsRequestTopicPartition{{Partition: a.partition.Index, StartOffset: start}}
	return &kmsg.AlterShareGroupOffsetsRequest{
		GroupID: a.group,
		Topics:  []kmsg.AlterShareGroupOffsetsRequestTopic{{Topic: a.partition.Topic, Partitions: partitions}},
	}
}

func (a *shareAdmin) deleteOffsetsRequest() kmsg.Request {
	return &kmsg.DeleteShareGroupOffsetsRequest{
		GroupID: a.group, Topics: []kmsg.DeleteShareGroupOffsetsRequestTopic{{Topic: workload.QueueTopic}},
	}
}

func (a *shareAdmin) deleteRequest() kmsg.Request {
	return &kmsg.DeleteGroupsRequest{Version: 2, Groups: []string{a.group}}
}

// alter sets the start offset. A new session must begin there.
func (a *shareAdmin) alter() error {
	end := a.KnownEnds[a.partition]
	start := a.World.Rand.Int64N(end + 1)
	if _, err := a.send(a.alterRequest(start)); err != nil {
		return err
	}
	got, err := a.describeOffset(a.group, a.partition)
	if err != nil {
		return err
	}
	a.expect(got.StartOffset == start, "it is at offset %d after a change to %d", got.StartOffset, start)
	resp, err := a.callLeader(a.partition, a.fetchRequest("second"))
	if err != nil {
		return err
	}
	for _, t := range resp.(*kmsg.ShareFetchResponse).Topics {
		if all := t.Partitions[0].AcquiredRecords; len(all) > 0 {
			maySkip := a.Removes || a.Params.HasTransactions()
			isAtStart := all[0].FirstOffset == start || (maySkip && all[0].FirstOffset > start)
			a.expect(isAtStart && all[0].DeliveryCount == 1,
				"it gets %s after a change to %d", kafka.AsJSON(all), start)
			return a.rejectWithoutTopic(all[0].FirstOffset)
		}
	}
	return nil
}

// remove deletes the offsets or the group or both, and closes the sessions.
func (a *shareAdmin) remove() error {
	both := []kmsg.Request{a.deleteOffsetsRequest(), a.deleteRequest()}
	for _, req := range world.OneOf(a.World.Rand, both, both[:1], both[1:]) {
		if _, err := a.send(req); err != nil {
			return err
		}
		got, err := a.describeOffset(a.group, a.partition)
		a.expect(err != nil || got.StartOffset < 0, "it is at %d after %s", got.StartOffset, wire.KeyName(req.Key()))
	}
	_, _ = a.callLeader(a.partition, a.fetchRequest("third")) // its leader has to find that the state is deleted
	for _, c := range a.client.NodeClients {
		c.Close()
	}
	return nil
}
