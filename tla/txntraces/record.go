package main

import (
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/internal/wholebatch"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/node/wire"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/invariant"
	"odradek/sim/production"
	"odradek/sim/tracing"
	"odradek/sim/workload"
	"odradek/sim/world"
)

const stateTopic = "__transaction_state"

// session is a producer id with an epoch. It has at most one transaction.
type session struct {
	id    int64
	epoch int16
}

// recorder records what clients request, and what is committed.
type recorder struct {
	world.Inspector
	written   map[session][]int32 // partitions of Produce requests
	decisions map[session]string  // of EndTxn requests
	logs      map[string]*committedLog
	commits   []position // in the order in which the high watermarks passed them
}

// committedLog is the committed part of a partition.
type committedLog struct {
	topic         string
	index         int32
	batches       map[int64]record.Batch // by base offset
	highWatermark int64                  // the largest of all replicas
	read          int64                  // the batches below are known
}

// position is an offset in a log.
type position struct {
	log    *committedLog
	offset int64
}

// recordRun runs a seed without what the specification lacks: deletion of records, groups, old clients, and
// exhausted epochs, expiry, and other topics and producers.
func recordRun(seed uint64) *recorder {
	k := tracing.SimplifyParams(campaign.Default.DrawBase(seed))
	all := k.Workload
	all.Draw(seed, k.Conditions(), []string{"transactions"})
	k.Workload.RemoveGroups()
	k.Workload.Transactions = all.Transactions
	k.Workload.Transactions.FirstEpoch, k.Workload.Transactions.IDExpiration = 0, 0
	k.Workload.Transactions.TwoTopics, k.Workload.Transactions.Plain = false, nil
	for i := range k.Workload.Transactions.Producers {
		k.Workload.Transactions.Producers[i].V1 = false
	}
	r := &recorder{written: map[session][]int32{}, decisions: map[session]string{}, logs: map[string]*committedLog{}}
	sim.Run(seed, sim.RunOptions{Params: &k, New: production.New, NewInspector: func(w *world.World) world.Inspector {
		w.Recorder, r.Inspector = r, invariant.ForCampaign("")(w)
		return r
	}})
	return r
}

// RecordFault does nothing: faults show in the logs.
func (r *recorder) RecordFault(faults.Fault) {}

// RecordMessage notes the requests of transactional producers.
func (r *recorder) RecordMessage(m world.Message) {
	if m.From != faults.Clients || m.Frame == nil {
		return
	}
	req, err := wire.ParseRequest(m.Frame, wire.DefaultLimits)
	if err != nil {
		return // the node refuses it, too
	}
	switch body := req.Body.(type) {
	case *kmsg.EndTxnRequest:
		r.decisions[session{body.ProducerID, body.ProducerEpoch}] = decision(body.Commit)
	case *kmsg.ProduceRequest:
		if body.TransactionID == nil {
			return
		}
		for _, p := range body.Topics[0].Partitions {
			b := record.Batch(p.Records)
			s := session{b.ProducerID(), b.ProducerEpoch()}
			r.written[s] = append(r.written[s], p.Partition)
		}
	}
}

// Stepped notes what a step has committed.
func (r *recorder) Stepped(n *world.Node, m env.Machine) error {
	if shard, ok := m.(interface{ Inspect(*replicas.State, func()) }); ok {
		var x replicas.State
		shard.Inspect(&x, func() {
			if x.Loaded && (x.TopicName == stateTopic || x.TopicName == workload.TxnTopic) {
				r.observe(n, &x)
			}
		})
	}
	return r.Inspector.Stepped(n, m)
}

// observe notes the high watermark of a replica. Its batches may be in the files only later.
func (r *recorder) observe(n *world.Node, x *replicas.State) {
	l := r.logs[x.Name()]
	if l == nil {
		l = &committedLog{topic: x.TopicName, index: x.Index, batches: map[int64]record.Batch{}}
		r.logs[x.Name()] = l
	}
	for ; l.highWatermark < x.HighWatermark; l.highWatermark++ {
		r.commits = append(r.commits, position{l, l.highWatermark})
	}
	if end := min(x.HighWatermark, x.Written); l.read < end {
		n.Disk().EachWritten(x.Dir+"/"+x.Name(), func(name string, data []byte) {
			if strings.HasSuffix(name, ".log") {
				l.readSegment(data, end)
			}
		})
	}
}

// readSegment copies the next batches below an offset.
func (l *committedLog) readSegment(data []byte, end int64) {
	for b, err := range record.Batches(data) {
		if err != nil || b.NextOffset() > end {
			return
		}
		if b.BaseOffset() == l.read {
			l.batches[l.read] = append(record.Batch(nil), b...)
			l.read = b.NextOffset()
		}
	}
}

// traces returns the trace of each producer id.
func (r *recorder) traces() (map[int64]*trace, error) {
	all := map[int64]*trace{}
	of := func(id int64) *trace {
		if all[id] == nil {
			all[id] = newTrace(r, id)
		}
		return all[id]
	}
	for _, at := range r.commits {
		switch b := at.log.batches[at.offset]; {
		case at.offset >= at.log.read:
			return nil, fmt.Errorf("offset %d of %s-%d is committed, but in no file",
				at.offset, at.log.topic, at.log.index)
		case b == nil: // within a batch
		case at.log.topic == workload.TxnTopic:
			of(b.ProducerID()).addBatch(at.log.index, b)
		default:
			states, err := readStates(b)
			if err != nil {
				return nil, err
			}
			for _, v := range states {
				of(v.ProducerID).addState(v, b.PartitionLeaderEpoch())
			}
		}
	}
	return all, nil
}

// readStates returns the states in a batch of the coordinator's log.
func readStates(b record.Batch) (all []kmsg.TxnMetadataValue, err error) {
	for x, err := range wholebatch.Records(b, record.NewCompressor(), 0) {
		if err == nil && x.Value != nil {
			all = append(all, kmsg.NewTxnMetadataValue())
			err = all[len(all)-1].ReadFrom(x.Value)
		}
		if err != nil {
			return nil, fmt.Errorf("%s at offset %d: %w", stateTopic, b.BaseOffset(), err)
		}
	}
	return all, nil
}
