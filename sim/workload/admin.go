package workload

import (
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// admin creates and deletes topics, deletes records, lists offsets and reassigns partitions
// until the workload stops.
type admin struct {
	*environment
	client     *client
	process    int32
	params     AdminParams
	partitions []topicPartition
	knownEnd   map[topicPartition]int64
	created    int // number of topics with long names created and deleted so far
	sideTopics []string
	sideWrites map[env.UUID]*sideWrites // by topic id
	throttle   throttleState
}

// AdminParams are the parameters of the admin client.
type AdminParams struct {
	Interval           time.Duration // between two actions, at most; 0: none after the topics were created
	DeleteRecordsEvery int           // one action in this many deletes records; 0: none
	ChangeTopicsEvery  int           // one action in this many changes topics; 0: none
	ReassignEvery      int           // one action in this many reassigns a partition or elects a leader; 0: none
	Throttles          bool          // throttle some reassignments for a while
	KeepMinISR         bool          // never change min.insync.replicas
	TopicNameLength    int           // of one topic that is created and deleted again and again; 0: there is none
	DeleteAll          bool          // delete all records before the nodes are restarted
}

// ChangesMinISR reports whether the admin client may change min.insync.replicas of topics.
func (k AdminParams) ChangesMinISR() bool {
	return k.Interval > 0 && k.ReassignEvery > 0 && !k.KeepMinISR
}

func (AdminParams) define() definition {
	return definition{
		settings: func(Params, cluster.Params) []config.Setting { // directories of side topics are removed within a run
			return []config.Setting{cluster.Millis("log.segment.delete.delay.ms", 300*time.Millisecond)}
		},
		phases: func(e *environment) phases {
			return phases{start: e.admin.start, beforeRestart: e.admin.beforeRestart, checkStable: e.admin.checkCleanup}
		},
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){
				func(k *Params) { k.Admin.DeleteAll = false },
				func(k *Params) { k.Admin.DeleteRecordsEvery = 0 },
				func(k *Params) { k.Admin.ChangeTopicsEvery = 0 },
				func(k *Params) { k.Admin.Throttles = false },
				func(k *Params) { k.Admin.ReassignEvery = 0 },
				func(k *Params) { k.Admin.Interval = 0 },
			}
		},
	}
}

// DrawAdmin draws the actions that the admin client can take in any cluster.
func DrawAdmin(rng *rand.Rand) AdminParams {
	k := AdminParams{Interval: time.Duration(5+rng.IntN(100)) * time.Millisecond}
	if rng.IntN(2) == 0 {
		k.DeleteRecordsEvery = 1 + rng.IntN(10)
	}
	if rng.IntN(2) == 0 {
		k.ChangeTopicsEvery = 2 + rng.IntN(6)
	}
	return k
}

// newAdmin returns the admin client. Every run has one, also to create its topics.
func (e *environment) newAdmin() *admin {
	return &admin{
		environment: e, client: e.newClient("admin"), process: e.newProcess(), params: e.params.Admin,
		knownEnd: map[topicPartition]int64{}, sideWrites: map[env.UUID]*sideWrites{},
	}
}

func (a *admin) start() {
	a.partitions = a.environment.partitions
	if a.txns != nil && !a.environment.params.hasTransactionalGroup() {
		a.partitions = slices.Concat(a.partitions, a.txns.partitions)
	}
	if a.params.Interval > 0 {
		a.step()
	}
}

// deleteAllRecords deletes all records if AdminParams.DeleteAll is set. The restarted nodes then know the
// idempotent producers from the saved producer state alone.
func (a *admin) deleteAllRecords() error {
	if !a.params.DeleteAll {
		return nil
	}
	left := len(a.partitions)
	for _, t := range a.partitions {
		a.deleteRecordsBefore(t, -1, func() { left-- })
	}
	if !a.w.RunUntil(phaseTimeout, func() bool { return left == 0 }) {
		return errors.New("the records could not be deleted before the restart")
	}
	if slices.ContainsFunc(a.nodes, (*world.Node).RunsOnDamagedFiles) {
		a.w.RunFor(cluster.ManifestDelay) // without its recovery point, only the manifest has the new start
	}
	return nil
}

// step performs one random action and schedules the next one.
func (a *admin) step() {
	if a.stopped {
		a.removeLateThrottle()
		return
	}
	rng := a.w.Rand
	next := func() { a.w.After(a.w.RandomDuration(a.params.Interval/2, a.params.Interval), a.step) }
	t := a.partitions[rng.IntN(len(a.partitions))]
	switch {
	case a.params.DeleteRecordsEvery > 0 && rng.IntN(a.params.DeleteRecordsEvery) == 0:
		a.deleteRecords(t, next)
	case a.params.ChangeTopicsEvery > 0 && rng.IntN(a.params.ChangeTopicsEvery) == 0:
		a.changeTopics(next)
	case a.params.ReassignEvery > 0 && rng.IntN(a.params.ReassignEvery) == 0:
		a.reassign(next)
	default:
		specs := []int64{checker.Latest, checker.Earliest, checker.MaxTimestamp, a.wallClock() - rng.Int64N(10000)}
		spec := specs[rng.IntN(len(specs))]
		a.client.listOffset(a.process, t, spec, func(offset int64, ok bool) {
			if ok && spec == checker.Latest {
				a.knownEnd[t] = max(a.knownEnd[t], offset)
			}
			next()
		})
	}
}

// deleteRecords deletes the records of a partition before a random committed offset, or all
// committed records.
func (a *admin) deleteRecords(t topicPartition, next func()) {
	before := a.w.Rand.Int64N(a.knownEnd[t] + 1)
	if a.w.Rand.IntN(3) == 0 {
		before = checker.Unknown // also Kafka's value for "up to the high watermark"
	}
	a.deleteRecordsBefore(t, before, next)
}

// deleteRecordsBefore deletes the records of a partition before an offset; checker.Unknown
// deletes all committed ones.
func (a *admin) deleteRecordsBefore(t topicPartition, before int64, next func()) {
	node, _, known := a.client.leader(t)
	if !known {
		next()
		return
	}
	req := deleteRecordsRequest(t, before, 5000)
	req.Version = a.randomVersion(req, 0)
	a.w.NothingDeleted = false
	was := a.newestPartition(t)
	id := a.history.InvokeDeleteRecords(a.process, a.now(), t.forChecker(), before)
	a.client.send(node, req, false, func(resp kmsg.Response, err error) {
		defer next()
		if err != nil {
			a.client.setLeaderStale(t)
			a.history.Indeterminate(id, a.now(), err.Error())
			return
		}
		got := resp.(*kmsg.DeleteRecordsResponse).Topics[0].Partitions[0]
		if got.ErrorCode != 0 {
			a.client.setLeaderStale(t)
			a.history.Indeterminate(id, a.now(), errorText(got.ErrorCode, nil))
			return
		}
		a.history.OKDeleteRecords(id, a.now(), got.LowWatermark)
		a.checkDeleted(t, node, was, got.LowWatermark)
	})
}

func (a *admin) createTopic(topic string, partitions int32, done func(ok bool)) {
	a.createTopicWith(topic, partitions, nil, done)
}

// createTopicWith creates a topic. configs holds names and values in turn.
func (a *admin) createTopicWith(topic string, partitions int32, configs []string, done func(ok bool)) {
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version, req.TimeoutMillis = a.randomVersion(req, 0), 5000
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = topic, partitions, a.conditions.Cluster.Replicas
	for i := 0; i < len(configs); i += 2 {
		c := kmsg.NewCreateTopicsRequestTopicConfig()
		c.Name, c.Value = configs[i], &configs[i+1]
		t.Configs = append(t.Configs, c)
	}
	req.Topics = append(req.Topics, t)
	id := a.history.InvokeCreateTopic(a.process, a.now(), topic, partitions)
	a.client.send(a.randomNode(), req, false, func(resp kmsg.Response, err error) {
		ok := false
		if err != nil {
			a.history.Indeterminate(id, a.now(), err.Error())
		} else if code := resp.(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode; code != 0 {
			a.history.Indeterminate(id, a.now(), errorText(code, nil))
			ok = code == kerr.TopicAlreadyExists.Code
		} else {
			a.history.OK(id, a.now())
			ok = true
		}
		done(ok)
	})
}

func (a *admin) deleteTopic(topic string, next func()) {
	req := kmsg.NewPtrDeleteTopicsRequest()
	req.Version, req.TimeoutMillis, req.TopicNames = a.randomVersion(req, 0), 5000, []string{topic}
	x := kmsg.NewDeleteTopicsRequestTopic()
	x.Topic = &topic
	req.Topics = append(req.Topics, x) // used from version 6 on
	id := a.history.InvokeDeleteTopic(a.process, a.now(), topic)
	a.client.send(a.randomNode(), req, false, func(resp kmsg.Response, err error) {
		defer next()
		if err != nil {
			a.history.Indeterminate(id, a.now(), err.Error())
			return
		}
		if code := resp.(*kmsg.DeleteTopicsResponse).Topics[0].ErrorCode; code != 0 {
			a.history.Indeterminate(id, a.now(), errorText(code, nil))
			return
		}
		a.history.OK(id, a.now())
	})
}

// addPartitions adds partitions to a topic. No client uses them; the change itself is the test.
func (a *admin) addPartitions(topic string, next func()) {
	req := kmsg.NewPtrCreatePartitionsRequest()
	req.Version, req.TimeoutMillis = a.randomVersion(req, 0), 5000
	t := kmsg.NewCreatePartitionsRequestTopic()
	t.Topic, t.Count = topic, int32(2+a.w.Rand.IntN(5))
	req.Topics = append(req.Topics, t)
	a.client.send(a.randomNode(), req, false, func(kmsg.Response, error) { next() })
}

// describeTopic requests the metadata of a topic without creating it.
func (a *admin) describeTopic(topic string, done func(*kmsg.MetadataResponseTopic)) {
	req := kmsg.NewPtrMetadataRequest()
	req.Version, req.AllowAutoTopicCreation = a.randomVersion(req, 10), false // versions with topic ids
	t := kmsg.NewMetadataRequestTopic()
	t.Topic = &topic
	req.Topics = append(req.Topics, t)
	id := a.history.InvokeMetadata(a.process, a.now(), topic)
	a.client.send(a.randomNode(), req, false, func(resp kmsg.Response, err error) {
		if err != nil {
			a.history.Fail(id, a.now(), err.Error())
			done(nil)
			return
		}
		got := resp.(*kmsg.MetadataResponse).Topics[0]
		switch got.ErrorCode {
		case 0, kerr.UnknownTopicOrPartition.Code:
			a.history.OKMetadata(id, a.now(), got.ErrorCode == 0)
		default:
			a.history.Fail(id, a.now(), errorText(got.ErrorCode, nil))
		}
		done(&got)
	})
}
