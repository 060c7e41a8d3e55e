package torture

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/checker/shareclient"
)

const (
	shareMembers = 4                // more than partitions
	shareLock    = 15 * time.Second // the least that a broker allows by default
	shareKeys    = 20

	deliveryLimit = 5 // the default: kfake ignores the config of the group
)

var shareAPIs = []kmsg.Key{
	kmsg.ShareFetch, kmsg.ShareAcknowledge, kmsg.ShareGroupHeartbeat, kmsg.DescribeShareGroupOffsets,
	kmsg.FindCoordinator, kmsg.IncrementalAlterConfigs, kmsg.ListOffsets, kmsg.InitProducerID, kmsg.EndTxn,
}

func (w *workload) hasShareGroup() bool {
	return w.kind.name == shareWorkload || w.kind.name == keyOrderWorkload
}

// shareGroup returns the configuration of the group. That of the workload share has only what Kafka has.
func (w *workload) shareGroup() checker.ShareGroup {
	g := checker.ShareGroup{Name: w.topic, Lock: shareLock, DeliveryLimit: deliveryLimit, ReadCommitted: true}
	if w.kind.name == keyOrderWorkload {
		g.KeyOrder, g.DeadLetters, g.Backoff, g.MaxBackoff = true, true, 200*time.Millisecond, 500*time.Millisecond
	}
	return g
}

// deadLetters returns the dead-letter topic as a workload without clients.
func (w *workload) deadLetters() *workload {
	c := &clients{config: w.config, history: newRecorder()} // the history of the run lacks its produces
	return &workload{clients: c, topic: "dlq." + w.topic}
}

// alterShareConfigs sets or deletes the configs of the group.
func (s *Session) alterShareConfigs(ctx context.Context, w *workload, op kmsg.IncrementalAlterConfigOp) error {
	var more []string
	if w.shareGroup().DeadLetters {
		more = []string{"errors.deadletterqueue.topic.name", w.deadLetters().topic}
	}
	req := shareclient.ConfigRequest(w.shareGroup(), more...)
	for i := range req.Resources[0].Configs {
		req.Resources[0].Configs[i].Op = op
	}
	resp, err := s.request(ctx, s.admin.Broker(int(s.brokers[rand.IntN(len(s.brokers))])), req)
	if err != nil {
		return err
	}
	results := resp.(*kmsg.IncrementalAlterConfigsResponse).Resources
	if len(results) != 1 {
		return errIncomplete
	}
	return kerr.ErrorForCode(results[0].ErrorCode)
}

// prepareShareGroup configures the group, or says why the brokers cannot have it. It precedes the creation of the
// topic, so that each leader has the configs.
func (s *Session) prepareShareGroup(ctx context.Context, w *workload) (obstacle string, _ error) {
	leave := &kmsg.ShareGroupHeartbeatRequest{GroupID: w.topic, MemberID: newShareMemberID(), MemberEpoch: -1}
	resp, err := s.request(ctx, s.admin.Broker(int(s.brokers[0])), leave)
	if err == nil && resp.(*kmsg.ShareGroupHeartbeatResponse).ErrorCode == kerr.UnsupportedVersion.Code {
		return "share groups are disabled", nil
	}
	err = s.await(ctx, func(ctx context.Context) error {
		// it must not overtake the deletion
		err := s.alterShareConfigs(context.WithoutCancel(ctx), w, kmsg.IncrementalAlterConfigOpSet)
		if code, hasCode := errors.AsType[*kerr.Error](err); hasCode && !code.Retriable {
			obstacle = "the broker refuses the configs of its group with " + code.Message
			return nil
		}
		return err
	})
	if obstacle != "" {
		return obstacle, nil
	}
	s.configured = append(s.configured, w)
	if err != nil || !w.shareGroup().DeadLetters {
		return "", err
	}
	configs := map[string]string{"errors.deadletterqueue.group.enable": "true"}
	maps.Copy(configs, keepForAWeek)
	return "", s.createTopic(ctx, w.deadLetters().topic, "delete", configs)
}

func startShareGroup(w *workload) {
	w.startShareMembers()
	w.startTransactionalProducers(func(int32, int64, *Recorder) {})
}

func startKeyOrder(w *workload) {
	w.startShareMembers()
	next := func(partition int32) *kgo.Record {
		r := w.newRecord(partition)
		r.Key = nil
		if key := rand.IntN(shareKeys); key > 0 {
			r.Key = []byte{byte('a' + key)}
		}
		return r
	}
	w.startProducers(1, next, func(*kgo.Record, int64, error) {})
}

func (w *workload) startShareMembers() {
	w.progress = newProgress(int(w.partitions))
	for range shareMembers {
		w.spawn(func(cl *kgo.Client) { w.newShareMember(w.connected, cl).run() })
	}
}

// finishShareGroup lets the group finish all records, and adds these and their dead letters to the history.
func (w *workload) finishShareGroup(ctx context.Context, cl *kgo.Client) error {
	kept := make([][]checker.ShareRecord, w.partitions)
	err := forEach(w.partitions, func(partition int32) error {
		use := func(r *kgo.Record) { kept[partition] = append(kept[partition], shareRecord(r)) }
		return w.newReader(cl, w.newProcess(), partition, 0).readToEnd(ctx, use)
	})
	if err != nil {
		return err
	}
	if err := w.drain(ctx); err != nil {
		return fmt.Errorf("the share group %s does not finish its records: %w", w.topic, err)
	}
	return forEach(w.partitions, func(partition int32) error {
		op := w.newMember(cl).newOp(checker.DeadLettersOp, w.partition(partition))
		letters, err := w.readDeadLetters(ctx, cl, partition)
		if err != nil {
			return err
		}
		op.Shared = letters
		w.history.complete(op, nil, checker.OK)
		op.Kind, op.Shared = checker.DrainedOp, kept[partition]
		w.history.complete(op, nil, checker.OK)
		return nil
	})
}

// drain accepts records until the group has no lag.
func (w *workload) drain(ctx context.Context) error {
	cl, err := w.config.newClient()
	if err != nil {
		return err
	}
	defer cl.Close()
	m := w.newShareMember(ctx, cl)
	m.behavior = m.behavior.Accepting()
	defer m.close()
	for {
		problem := errors.Join(m.poll(), m.checkLag())
		if problem == nil || !sleep(ctx, retryPause/2) {
			return problem
		}
	}
}

// checkLag returns an error unless the group has no lag in any partition.
func (m *shareMember) checkLag() error {
	req := &kmsg.DescribeShareGroupOffsetsRequest{
		Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{{GroupID: m.topic}},
	}
	resp, err := call(m.ctx, m.member, req, 0, func(r *kmsg.DescribeShareGroupOffsetsResponse) int16 {
		if len(r.Groups) != 1 {
			return kerr.UnknownServerError.Code
		}
		return r.Groups[0].ErrorCode
	})
	if err != nil {
		return err
	}
	topics := resp.Groups[0].Topics
	if len(topics) != 1 || len(topics[0].Partitions) != int(m.partitions) {
		return errIncomplete
	}
	for _, p := range topics[0].Partitions {
		if p.ErrorCode != 0 || (p.Lag != 0 && p.StartOffset < m.history.knownEnd(m.partition(p.Partition))) {
			return fmt.Errorf("partition %d is at offset %d, with a lag of %d", p.Partition, p.StartOffset, p.Lag)
		}
	}
	return nil
}

// readDeadLetters returns the records of a partition that have dead letters. Both topics have the same partitions.
func (w *workload) readDeadLetters(
	ctx context.Context, cl *kgo.Client, partition int32,
) (all []checker.ShareRecord, _ error) {
	if !w.shareGroup().DeadLetters {
		return nil, nil
	}
	letters := w.deadLetters()
	metadata, err := w.describe(ctx, cl, letters.topic)
	if err != nil {
		return nil, err
	}
	letters.topicID = metadata.Topics[0].TopicID
	err = letters.newReader(cl, 0, partition, 0).readToEnd(ctx, func(r *kgo.Record) {
		i := slices.IndexFunc(r.Headers, func(h kgo.RecordHeader) bool { return h.Key == "__dlq.errors.offset" })
		if i < 0 {
			return
		}
		if offset, err := strconv.ParseInt(string(r.Headers[i].Value), 10, 64); err == nil {
			all = append(all, checker.ShareRecord{Offset: offset})
		}
	})
	return all, err
}

func shareRecord(r *kgo.Record) checker.ShareRecord {
	return checker.ShareRecord{Offset: r.Offset, Value: numberOf(r), Key: shareclient.KeyOf(r.Key)}
}
