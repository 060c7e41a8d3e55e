package torture

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// prepare finds the brokers, selects the workloads that they support, and creates their topics.
func (s *Session) prepare(ctx context.Context) error {
	offered, err := s.survey(ctx)
	if err != nil && s.config.Brokers > 0 {
		err = s.await(ctx, func(ctx context.Context) error {
			offered, err = s.survey(ctx)
			return err
		})
	}
	if err != nil {
		return fmt.Errorf("cannot describe the cluster: %w", err)
	}
	name := s.config.Prefix + "-" + strings.ToLower(rand.Text()[:8])
	for _, kind := range workloadKinds {
		if !slices.Contains(s.config.Workloads, kind.name) {
			continue
		}
		w := &workload{clients: &s.clients, kind: kind, topic: name + "-" + kind.name}
		obstacle := s.findObstacle(ctx, w, offered)
		if obstacle == "" && w.hasShareGroup() {
			obstacle, err = s.prepareShareGroup(ctx, w)
			if err != nil {
				return fmt.Errorf("cannot prepare the share group %s: %w", w.topic, err)
			}
		}
		if obstacle == "" {
			obstacle, err = s.prepareTopic(ctx, w)
			if err != nil {
				return fmt.Errorf("cannot create the topic %s: %w", w.topic, err)
			}
		}
		if obstacle != "" {
			s.note("skipped the workload %s: %s", kind.name, obstacle)
			continue
		}
		if kind.name == transactionWorkload {
			w.commitsOffsets = s.canCommitInTransactions(offered)
		}
		s.workloads = append(s.workloads, w)
	}
	if len(s.workloads) == 0 {
		return errors.New("no workload can run: " + strings.Join(s.notes, "; "))
	}
	s.log("brokers %v; topics, groups and transactional ids begin with %s", s.brokers, name)
	return nil
}

func (s *Session) note(format string, args ...any) {
	s.notes = append(s.notes, fmt.Sprintf(format, args...))
}

// apiVersions has the APIs that all brokers offer, each with the highest version that all of them have.
type apiVersions map[kmsg.Key]int16

func (v apiVersions) has(key kmsg.Key) bool {
	_, exists := v[key]
	return exists
}

// canCommitInTransactions reports whether offsets in transactions can be tested, and adds a note if not.
func (s *Session) canCommitInTransactions(offered apiVersions) bool {
	can := offered.has(kmsg.AddOffsetsToTxn) && offered.has(kmsg.TxnOffsetCommit) &&
		offered[kmsg.OffsetFetch] >= stableOffsetsVersion
	if !can {
		s.note("transactions have no offsets: not every broker offers them, with stable reads as of Kafka 2.5")
	}
	return can
}

// survey finds the brokers, and returns their APIs.
func (s *Session) survey(ctx context.Context) (offered apiVersions, _ error) {
	metadata, err := s.describe(ctx, s.admin)
	if err != nil {
		return nil, err
	}
	if len(metadata.Brokers) < max(s.config.Brokers, 1) {
		return nil, fmt.Errorf("it has only %d brokers", len(metadata.Brokers))
	}
	s.brokers = nil
	for _, b := range metadata.Brokers {
		req := kmsg.NewPtrApiVersionsRequest()
		req.ClientSoftwareName, req.ClientSoftwareVersion = "odradek-torture", "1"
		resp, err := s.request(ctx, s.admin.Broker(int(b.NodeID)), req)
		if err != nil {
			return nil, fmt.Errorf("broker %d at %s:%d: %w", b.NodeID, b.Host, b.Port, err)
		}
		common := apiVersions{}
		for _, api := range resp.(*kmsg.ApiVersionsResponse).ApiKeys {
			switch key := kmsg.Key(api.ApiKey); {
			case offered == nil:
				common[key] = api.MaxVersion
			case offered.has(key):
				common[key] = min(offered[key], api.MaxVersion)
			}
		}
		offered = common
		s.brokers = append(s.brokers, b.NodeID)
	}
	slices.Sort(s.brokers)
	return offered, nil
}

// findObstacle returns the reason why the brokers cannot run a workload, or "".
func (s *Session) findObstacle(ctx context.Context, w *workload, offered apiVersions) string {
	for _, key := range append([]kmsg.Key{kmsg.Produce, kmsg.Fetch, kmsg.CreateTopics}, w.kind.needs...) {
		if !offered.has(key) {
			return "not every broker offers " + key.Name()
		}
	}
	if w.kind.name != consumerWorkload {
		return ""
	}
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest() // Kafka offers it even if it is disabled
	req.Group, req.MemberID, req.MemberEpoch = w.topic, "none", -1
	resp, err := s.request(ctx, s.admin.Broker(int(s.brokers[0])), req)
	if err == nil && resp.(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode == kerr.UnsupportedVersion.Code {
		return "the group protocol of KIP-848 is disabled"
	}
	return ""
}

// prepareTopic creates the topic of a workload, and waits until it is known. obstacle says why the broker cannot have
// such a topic.
func (s *Session) prepareTopic(ctx context.Context, w *workload) (obstacle string, err error) {
	isRejected := func(err error) bool {
		return errors.Is(err, kerr.InvalidConfig) || errors.Is(err, kerr.PolicyViolation)
	}
	switch {
	case w.kind.name == logWorkload && s.config.LogTopic != "":
		w.topic = s.config.LogTopic
	case w.kind.name == compactionWorkload:
		err = s.createTopic(ctx, w.topic, "compact", eagerCompaction)
		if isRejected(err) {
			err = s.createTopic(ctx, w.topic, "compact", nil)
		}
		if isRejected(err) {
			return err.Error(), nil
		}
	default:
		err = s.createTopic(ctx, w.topic, "delete", keepForAWeek)
		if isRejected(err) {
			s.note("the broker rejects retention settings, so records that it deletes from %s count as lost", w.topic)
			err = s.createTopic(ctx, w.topic, "delete", nil)
		}
	}
	if err != nil {
		return "", err
	}
	return "", s.await(ctx, func(ctx context.Context) error {
		metadata, err := s.describe(ctx, s.admin, w.topic)
		if err != nil {
			return err
		}
		w.topicID, w.partitions = metadata.Topics[0].TopicID, int32(len(metadata.Topics[0].Partitions))
		if w.partitions == 0 {
			return errIncomplete
		}
		return nil
	})
}

// keepForAWeek replaces the broker's retention, which may be shorter than a run.
var keepForAWeek = map[string]string{"retention.ms": "604800000", "retention.bytes": "-1"}

// adminTimeout limits an attempt to create a topic.
const adminTimeout = 30 * time.Second

func (s *Session) createTopic(ctx context.Context, topic, policy string, defaults map[string]string) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	configs := map[string]*string{"cleanup.policy": &policy}
	sources := []map[string]string{defaults, s.config.TopicConfigs}
	if policy == "delete" {
		sources = append(sources, s.config.TieringConfigs)
	}
	for _, from := range sources {
		for key, value := range from {
			configs[key] = &value
		}
	}
	factor := cmp.Or(s.config.ReplicationFactor, int16(min(3, len(s.brokers))))
	var refusal error
	err := s.await(ctx, func(ctx context.Context) error {
		// it must not overtake the deletion
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), adminTimeout)
		defer cancel()
		response, err := kadm.NewClient(s.admin).CreateTopic(ctx, s.config.Partitions, factor, configs, topic)
		code, hasCode := errors.AsType[*kerr.Error](err)
		switch {
		case code == kerr.TopicAlreadyExists: // the name is random, so an earlier attempt has created it
			return nil
		case hasCode && !code.Retriable:
			refusal = err
			if !strings.Contains(err.Error(), response.ErrMessage) {
				refusal = fmt.Errorf("%w %s", err, response.ErrMessage)
			}
			return nil
		}
		return err
	})
	if refusal == nil {
		s.created = append(s.created, topic)
	}
	return cmp.Or(refusal, err)
}

// Close stops the workloads, and deletes the groups and topics of the run. Its error names what is left.
func (s *Session) Close() (err error) {
	s.stopWithin(context.Background(), s.config.RequestTimeout)
	defer s.admin.Close()
	if s.config.KeepTopics {
		return nil
	}
	admin := kadm.NewClient(s.admin)
	for _, topic := range s.created {
		deleteErr := retryDeletion(func(ctx context.Context) error {
			_, err := admin.DeleteTopic(ctx, topic)
			return err
		})
		if deleteErr != nil {
			return fmt.Errorf("delete the topics and groups %v by hand: %w", s.created, deleteErr)
		}
	}
	for _, w := range s.configured {
		deleteErr := retryDeletion(func(ctx context.Context) error {
			return s.alterShareConfigs(ctx, w, kmsg.IncrementalAlterConfigOpDelete)
		})
		if deleteErr != nil {
			err = errors.Join(err, fmt.Errorf("delete the configs of the group %s by hand: %w", w.topic, deleteErr))
		}
	}
	for _, w := range s.workloads {
		if !w.hasGroup() || w.progress == nil {
			continue
		}
		deleteErr := retryDeletion(func(ctx context.Context) error {
			_, err := admin.DeleteGroup(ctx, w.topic)
			return err
		})
		neverExisted := isDenied(deleteErr) && w.progress.count() == 0
		if deleteErr != nil && !neverExisted {
			err = errors.Join(err, fmt.Errorf("delete the group %s by hand: %w", w.topic, deleteErr))
		}
	}
	return err
}

// deletionTimeout outlasts the session of a member that could not leave its group.
const deletionTimeout = time.Minute

// retryDeletion repeats a deletion until its object does not exist.
func retryDeletion(attempt func(context.Context) error) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), deletionTimeout)
	defer cancel()
	for {
		result := attempt(ctx)
		if result == nil || errors.Is(result, kerr.UnknownTopicOrPartition) || errors.Is(result, kerr.GroupIDNotFound) {
			return nil
		}
		if err == nil || ctx.Err() == nil {
			err = result
		}
		code, hasCode := errors.AsType[*kerr.Error](result)
		if (hasCode && !code.Retriable && code != kerr.NonEmptyGroup) || !sleep(ctx, 5*retryPause) {
			return err
		}
	}
}
