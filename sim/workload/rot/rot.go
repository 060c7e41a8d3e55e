package rot

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/sim/cluster"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

const (
	rotTopic   = "rot"
	rotTimeout = 60 * time.Second
)

// Phases returns what the clients do in a run.
func Phases(e *client.Env) client.Phases {
	return client.Phases{CheckStable: (&rot{Env: e, client: e.NewClient(rotTopic)}).run}
}

// rot is the state of the workload.
type rot struct {
	*client.Env
	client    *client.Client
	partition kafka.Partition
	offsets   []int64 // of the acknowledged records
}

func (r *rot) run() error {
	k := r.Params
	k.Retention, k.Expiry.LogBytes, k.Formats = 0, 0, workload.FormatParams{}
	created := r.RunScript(client.SetupTimeout, func(s *client.Script) {
		r.partition = r.CreateTopicWith(s, rotTopic, 1, k.TopicConfigs(r.Conditions.Cluster))[0]
	})
	if !created {
		return errors.New("the topic to be damaged could not be created")
	}
	r.Eventually(client.SetupTimeout, func() string { return r.writeUpTo(workload.RotBatches) })
	r.Eventually(rotTimeout, func() string { return r.describeProblem(nil) })
	if len(r.Errors) > 0 {
		return nil
	}
	r.World.RunFor(cluster.ManifestDelay)
	mayBeLost := r.damage()
	r.Eventually(rotTimeout, func() string { return r.describeProblem(mayBeLost) })
	r.Eventually(rotTimeout, func() string { return r.writeUpTo(workload.RotBatches + 1) })
	r.Eventually(rotTimeout, func() string { return r.describeProblem(mayBeLost) })
	return nil
}

func rotValue(i int) []byte { return fmt.Appendf(nil, "record %02d to be damaged", i) }

// writeUpTo writes records until n are acknowledged. It returns why one is not, or "".
func (r *rot) writeUpTo(n int) string {
	for len(r.offsets) < n {
		build := record.NewBuilder(nil)
		build.Append(record.Record{Timestamp: r.WallClock(), Value: rotValue(len(r.offsets))})
		batch, err := build.Build()
		if err != nil {
			panic("sim: " + err.Error())
		}
		req := r.RecordFor(r.partition.TopicID, 0)
		req.Topics[0].Partitions[0].Records = batch
		leader, _ := r.replicas()
		if leader == nil {
			return "rot-0 has no leader"
		}
		resp, ok := r.client.Call(leader.Index(), req).(*kmsg.ProduceResponse)
		if !ok || resp.Topics[0].Partitions[0].ErrorCode != 0 {
			return fmt.Sprintf("rot-0 does not take record %d: %v", len(r.offsets), resp)
		}
		r.offsets = append(r.offsets, resp.Topics[0].Partitions[0].BaseOffset)
	}
	return ""
}

// replicas returns the leader, which may be nil, and all replicas if all are in sync.
func (r *rot) replicas() (leader *world.Node, all []*world.Node) {
	im := r.World.NewestImage()
	if im == nil || im.Topic(rotTopic) == nil {
		return nil, nil
	}
	p := im.Topic(rotTopic).Partitions[0]
	if p.Leader > 0 {
		leader = r.Nodes[p.Leader-1]
	}
	for _, id := range p.Replicas {
		if !slices.Contains(p.ISR, id) {
			return leader, nil
		}
		all = append(all, r.Nodes[id-1])
	}
	return leader, all
}

// damage damages the replicas, and returns for each record whether no replica has it intact.
func (r *rot) damage() (isLost []bool) {
	isLost = slices.Repeat([]bool{true}, workload.RotBatches)
	leader, all := r.replicas()
	for i, n := range all {
		if r.Params.Rot.FollowersLose && n != leader {
			n.Stop()
			r.World.RunUntil(client.SetupTimeout, n.Down)
			n.Disk().RemoveAll(rotDir(n))
			defer n.Start()
			continue
		}
		damaged := r.Params.Rot.Damaged[i%len(r.Params.Rot.Damaged)]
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
