package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/env"
	"odradek/node/wire"
)

// retryAfter is about how long simulated clients wait after a failure. Most draw the pause at random.
const retryAfter = 20 * time.Millisecond

// workload is the state that all clients of a run share.
type workload struct {
	w            *World
	nodes        []*Node  // the brokers; clients do not use other nodes
	topicNames   []string // of the topics that producers and consumers use
	history      *checker.History
	values       *values
	stopped      bool // clients start no new requests
	epochsIntact bool // no fault changes the leader epochs of records, which no checksum covers
	losesStorage bool // nodes may lose storage
	processes    int32

	producerIDs  map[int64]string         // name of the producer that got each producer id
	clientErrors []string                 // wrong responses that the history does not show
	knownEnds    map[topicPartition]int64 // by partition: the largest end of the log that any client has seen
	txns         *transactions            // nil: clients use no transactions
	table        *keyTable                // nil: there is no compacted topic
}

// noteEnd notes that a log has committed records up to end.
func (l *workload) noteEnd(t topicPartition, end int64) { l.knownEnds[t] = max(l.knownEnds[t], end) }

// reportError records a response that a correct broker cannot give, if the history of records
// and offsets does not show the error.
func (l *workload) reportError(format string, args ...any) {
	l.clientErrors = append(l.clientErrors, fmt.Sprintf(format, args...))
}

// now returns the virtual time for the history, in nanoseconds.
func (l *workload) now() int64 { return int64(l.w.now) }

// wallClock returns the clients' wall clock in milliseconds.
func (l *workload) wallClock() int64 { return l.w.WallClock() }

// WallClock returns the time of a correct wall clock in milliseconds.
func (w *World) WallClock() int64 { return wallStart + w.now.Milliseconds() }

// allTopicNames returns the topics of all clients.
func (l *workload) allTopicNames() []string {
	all := slices.Clone(l.topicNames)
	if l.txns != nil {
		all = append(all, l.txns.topic)
	}
	if l.table != nil {
		all = append(all, CompactedTopic)
	}
	return all
}

// newProcess returns a new process number for the history.
func (l *workload) newProcess() int32 {
	l.processes++
	return l.processes
}

// randomVersion returns a random version of the request, at least low, that the broker and the
// client support.
func (l *workload) randomVersion(req kmsg.Request, low int16) int16 {
	api := wire.APIForKey(req.Key())
	low, high := max(low, api.Min), min(api.Max, req.MaxVersion())
	return low + int16(l.w.Rand.IntN(int(high-low)+1))
}

// listOffset looks up one offset with ListOffsets (spec: a timestamp or checker.Latest and so
// on). ok is false if there is no answer.
func (l *workload) listOffset(c *client, process int32, t topicPartition, spec int64, done func(offset int64, ok bool)) {
	node, epoch, known := c.leader(t)
	if !known {
		l.w.After(retryAfter, func() { done(-1, false) })
		return
	}
	req := kmsg.NewPtrListOffsetsRequest()
	req.Version, req.ReplicaID = l.randomVersion(req, 7), -1
	p := kmsg.NewListOffsetsRequestTopicPartition()
	p.Partition, p.CurrentLeaderEpoch, p.Timestamp = t.index, epoch, spec
	x := kmsg.NewListOffsetsRequestTopic()
	x.Topic = t.topic
	x.Partitions = append(x.Partitions, p)
	req.Topics = append(req.Topics, x)
	id := l.history.InvokeListOffsets(process, l.now(), t.forChecker(), spec)
	c.send(node, req, false, func(resp kmsg.Response, err error) {
		code, offset, at := int16(0), int64(-1), int64(-1)
		if err == nil {
			a := resp.(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0]
			code, offset, at = a.ErrorCode, a.Offset, a.Timestamp
		}
		if err != nil || code != 0 {
			c.markStale(t)
			l.history.Fail(id, l.now(), errorText(code, err))
			done(-1, false)
			return
		}
		l.history.OKListOffsets(id, l.now(), offset, at)
		done(offset, true)
	})
}

// errorText returns the text of an error or, if it is nil, of a Kafka error code.
func errorText(code int16, err error) string {
	if err != nil {
		return err.Error()
	}
	return kerr.ErrorForCode(code).Error()
}

// admin creates and deletes topics, deletes records, lists offsets and reassigns partitions
// until the workload stops.
type admin struct {
	*workload
	client     *client
	process    int32
	params     adminParams
	partitions []topicPartition
	knownEnd   map[topicPartition]int64
	created    int // number of topics with long names created and deleted so far
	sideTopics []string
	sideWrites map[env.UUID]*sideWrites // by topic id
}

// adminParams are drawn for the admin client.
type adminParams struct {
	Interval           time.Duration `json:"Pause"`  // between two actions, at most; 0: none after the topics were created
	DeleteRecordsEvery int           `json:"Trims"`  // one action in this many deletes records; 0: none
	ChangeTopicsEvery  int           `json:"Topics"` // one action in this many changes topics; 0: none

	ReassignEvery   int   `json:"Moves"` // one action in this many reassigns a partition or elects a leader; 0: none
	Replicas        int16 // replication factor of the topics
	KeepMinISR      bool  `json:"Fixed"` // never change min.insync.replicas
	TopicNameLength int   `json:"Long"`  // length of the name of one topic that is created and deleted again and again; 0: there is none
}

// step performs one random action and schedules the next one.
func (a *admin) step() {
	if a.stopped {
		return
	}
	rng := a.w.Rand
	next := func() { a.w.After(a.w.randomDuration(a.params.Interval/2, a.params.Interval), a.step) }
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
		a.listOffset(a.client, a.process, t, spec, func(offset int64, ok bool) {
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
	req := kmsg.NewPtrDeleteRecordsRequest()
	req.Version, req.TimeoutMillis = a.randomVersion(req, 0), 5000
	p := kmsg.NewDeleteRecordsRequestTopicPartition()
	p.Partition, p.Offset = t.index, before
	x := kmsg.NewDeleteRecordsRequestTopic()
	x.Topic = t.topic
	x.Partitions = append(x.Partitions, p)
	req.Topics = append(req.Topics, x)
	a.w.NothingDeleted = false
	id := a.history.InvokeDeleteRecords(a.process, a.now(), t.forChecker(), before)
	a.client.send(node, req, false, func(resp kmsg.Response, err error) {
		defer next()
		if err != nil {
			a.client.markStale(t)
			a.history.Indeterminate(id, a.now(), err.Error())
			return
		}
		got := resp.(*kmsg.DeleteRecordsResponse).Topics[0].Partitions[0]
		if got.ErrorCode != 0 {
			a.client.markStale(t)
			a.history.Indeterminate(id, a.now(), errorText(got.ErrorCode, nil))
			return
		}
		a.history.OKDeleteRecords(id, a.now(), got.LowWatermark)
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
	t.Topic, t.NumPartitions, t.ReplicationFactor = topic, partitions, a.params.Replicas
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
