package workload

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// rotParams describe damage to all replicas of one partition, at the end of a run. Each replica gets a range of
// damaged batches. Only those that no replica has intact may be lost, and the partition must become healthy again:
//
//	replica 0   a b # # # f g
//	replica 1   a b c # # # g
//	afterwards  a b c - - f g
type rotParams struct {
	Damaged       [][2]int // by position in the list of replicas: the first damaged batch, and the one after the last
	FollowersLose bool     // the followers lose the whole partition instead
}

const (
	rotTopic   = "rot"
	rotBatches = 12 // each has one record
	rotTimeout = 60 * time.Second
)

func (rotParams) define() definition {
	return definition{
		help: "records that are damaged on all replicas",
		conflict: func(c Conditions) string {
			if !c.FlipsRecords {
				return "only the campaign bit-rot allows damaged records in all in-sync replicas"
			}
			return ""
		},
		draw: drawRot,
		settings: func(Params, cluster.Params) []config.Setting {
			return []config.Setting{cluster.Millis("log.scrub.interval.ms", 300*time.Millisecond)}
		},
		phases: func(e *environment) phases {
			return phases{checkStable: (&rot{environment: e, client: e.newClient(rotTopic)}).run}
		},
	}
}

// drawRot adds the damage to half of the runs.
func drawRot(k *Params, seed uint64, c Conditions, always bool) {
	rng := env.RandStream(seed, 0, "damage on all replicas")
	if rng.IntN(2) > 0 && !always {
		return
	}
	k.Rot.FollowersLose = rng.IntN(3) == 0
	middle := 3 + rng.IntN(rotBatches-6)
	for range c.Cluster.Replicas {
		from := middle - rng.IntN(3)
		k.Rot.Damaged = append(k.Rot.Damaged, [2]int{from, from + 2 + rng.IntN(3)})
	}
}

// rot is the state of the workload.
type rot struct {
	*environment
	client    *client
	partition topicPartition
	offsets   []int64 // of the acknowledged records
}

func (r *rot) run() error {
	var created []topicPartition
	k := r.params
	k.Retention, k.Expiry.LogBytes, k.Formats = 0, 0, formatParams{}
	r.createTopicWith(rotTopic, 1, k.topicConfigs(r.conditions.Cluster), func(all []topicPartition) { created = all })
	if !r.w.RunUntil(setupTimeout, func() bool { return created != nil }) {
		return errors.New("the topic to be damaged could not be created")
	}
	r.partition = created[0]
	r.eventually(setupTimeout, func() string { return r.writeUpTo(rotBatches) })
	r.eventually(rotTimeout, func() string { return r.describeProblem(nil) })
	if len(r.clientErrors) > 0 {
		return nil
	}
	r.w.RunFor(cluster.ManifestDelay)
	mayBeLost := r.damage()
	r.eventually(rotTimeout, func() string { return r.describeProblem(mayBeLost) })
	r.eventually(rotTimeout, func() string { return r.writeUpTo(rotBatches + 1) })
	r.eventually(rotTimeout, func() string { return r.describeProblem(mayBeLost) })
	return nil
}

func rotValue(i int) []byte { return fmt.Appendf(nil, "record %02d to be damaged", i) }

// writeUpTo writes records until n are acknowledged. It returns why one is not, or "".
func (r *rot) writeUpTo(n int) string {
	for len(r.offsets) < n {
		build := record.NewBuilder(nil)
		build.Append(record.Record{Timestamp: r.wallClock(), Value: rotValue(len(r.offsets))})
		batch, err := build.Build()
		if err != nil {
			panic("sim: " + err.Error())
		}
		req := r.admin.recordFor(r.partition.topicID, 0)
		req.Topics[0].Partitions[0].Records = batch
		leader, _ := r.replicas()
		if leader == nil {
			return "rot-0 has no leader"
		}
		resp, ok := r.client.call(leader.Index(), req).(*kmsg.ProduceResponse)
		if !ok || resp.Topics[0].Partitions[0].ErrorCode != 0 {
			return fmt.Sprintf("rot-0 does not take record %d: %v", len(r.offsets), resp)
		}
		r.offsets = append(r.offsets, resp.Topics[0].Partitions[0].BaseOffset)
	}
	return ""
}

// replicas returns the leader, which may be nil, and all replicas if all are in sync.
func (r *rot) replicas() (leader *world.Node, all []*world.Node) {
	im := r.w.NewestImage()
	if im == nil || im.Topic(rotTopic) == nil {
		return nil, nil
	}
	p := im.Topic(rotTopic).Partitions[0]
	if p.Leader > 0 {
		leader = r.nodes[p.Leader-1]
	}
	for _, id := range p.Replicas {
		if !slices.Contains(p.ISR, id) {
			return leader, nil
		}
		all = append(all, r.nodes[id-1])
	}
	return leader, all
}

// damage damages the replicas, and returns for each record whether no replica has it intact.
func (r *rot) damage() (isLost []bool) {
	isLost = slices.Repeat([]bool{true}, rotBatches)
	leader, all := r.replicas()
	for i, n := range all {
		if r.params.Rot.FollowersLose && n != leader {
			n.Stop()
			r.w.RunUntil(setupTimeout, n.Down)
			n.Disk().RemoveAll(rotDir(n))
			defer n.Start()
			continue
		}
		damaged := r.params.Rot.Damaged[i%len(r.params.Rot.Damaged)]
		for batch := range isLost {
			if batch < damaged[0] || batch >= damaged[1] {
				isLost[batch] = false
				continue
			}
			defer n.Disk().Garble(rotDir(n), rotValue(batch)) // at once on all replicas
		}
	}
	return isLost
}

func rotDir(n *world.Node) string {
	const name = rotTopic + "-0"
	return n.Disk().LogDirOf(name) + "/" + name
}

// describeProblem returns "" if all replicas are in sync and intact, and have the records that must not be lost.
func (r *rot) describeProblem(mayBeLost []bool) string {
	_, all := r.replicas()
	if all == nil {
		return "not all replicas of rot-0 come in sync"
	}
	for _, n := range all {
		batches, err := rotBatchesOf(n)
		if err != nil {
			return fmt.Sprintf("rot-0 stays damaged on node %d: %v", n.Index(), err)
		}
		for i, offset := range r.offsets {
			isRequired := i >= len(mayBeLost) || !mayBeLost[i]
			if isRequired && !bytes.Contains(batches[offset], rotValue(i)) {
				return fmt.Sprintf("rot-0 on node %d lacks offset %d, which a replica had intact", n.Index(), offset)
			}
		}
	}
	return ""
}

// rotBatchesOf returns the batches in the files of a replica by their offsets, or why one is damaged.
func rotBatchesOf(n *world.Node) (batches map[int64]record.Batch, damage error) {
	batches = map[int64]record.Batch{}
	n.Disk().EachWritten(rotDir(n), func(name string, data []byte) {
		if !strings.HasSuffix(name, ".log") {
			return
		}
		for b, err := range record.Batches(data) {
			if err == nil {
				batches[b.BaseOffset()], err = b, record.Check(b)
			}
			damage = cmp.Or(damage, err)
		}
	})
	return batches, damage
}
