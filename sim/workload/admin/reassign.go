package admin

import (
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// reassign moves a partition to other replicas, or to the same ones in another order, and
// usually has the preferred leader elected afterwards: leadership changes although no node
// fails. Sometimes it changes min.insync.replicas or sets a throttle instead. It concentrates on the
// first two partitions and those of coordinators, so that one reassignment often begins, or is
// cancelled, before the previous one is complete. The responses are ignored.
func (a *Workload) reassign(s *client.Script) {
	rng := a.World.Rand
	if req := a.requestInTransition(); req != nil && rng.IntN(2) == 0 {
		_, _ = s.Call(a.Client, a.RandomNode(), req)
		return
	}
	if !a.params.KeepMinISR && rng.IntN(4) == 0 {
		_, _ = s.Call(a.Client, a.RandomNode(), a.minISRRequest(world.OneOf(rng, a.TopicNames...)))
		return
	}
	if a.params.Throttles && !a.params.KeepMinISR && !a.throttle.isSet && rng.IntN(4) == 0 {
		a.setThrottle(s)
		return
	}
	t := a.partitions[rng.IntN(min(2, len(a.partitions)))]
	if a.Compacted != nil && rng.IntN(2) == 0 {
		t = a.Compacted[0]
	}
	if a.Queue != nil && rng.IntN(2) == 0 {
		t = a.Queue[0]
	}
	if internal, exists := a.randomInternalPartition(); exists && rng.IntN(4) == 0 {
		t = internal
	}
	_, _ = s.Call(a.Client, a.RandomNode(), a.reassignmentRequest(t))
	if rng.IntN(4) > 0 {
		_, _ = s.Call(a.Client, a.RandomNode(), a.electionRequest(t))
	}
}

// ReassignDuringRestore reassigns the shared partitions and those of coordinators until the restore is complete.
func (a *Workload) ReassignDuringRestore() {
	if a.params.Interval == 0 || a.params.ReassignEvery == 0 {
		return
	}
	second := New(a.NewAdmin())
	second.partitions = a.Env.Partitions
	a.StartScript(func(s *client.Script) {
		for a.NeedsAllNodes {
			second.reassign(s)
			s.Sleep(a.params.Interval * time.Duration(a.params.ReassignEvery))
		}
	})
}

// requestInTransition returns a request for a partition whose state is short-lived, or nil. It cancels a reassignment
// that has brought a new replica into the ISR, or changes min.insync.replicas while there is an ELR.
func (a *Workload) requestInTransition() kmsg.Request {
	im := a.World.NewestImage()
	if im == nil {
		return nil
	}
	for _, t := range a.partitions {
		p := im.Partition(meta.PartitionKey{Topic: t.TopicID, Index: t.Index})
		switch {
		case p == nil:
		case slices.ContainsFunc(p.Adding, func(id int32) bool { return slices.Contains(p.ISR, id) }):
			return kafka.ReassignmentOf(t, nil)
		case len(p.ELR) > 0 && !a.params.KeepMinISR:
			return a.minISRRequest(t.Topic)
		}
	}
	return nil
}

// minISRRequest returns a request that sets min.insync.replicas of a topic.
func (a *Workload) minISRRequest(topic string) kmsg.Request {
	rng := a.World.Rand
	value := strconv.Itoa(1 + rng.IntN(int(a.Conditions.Cluster.Replicas)))
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Version = a.RandomVersion(req, 0)
	r := kmsg.NewIncrementalAlterConfigsRequestResource()
	r.ResourceType, r.ResourceName = kmsg.ConfigResourceTypeTopic, topic
	c := kmsg.NewIncrementalAlterConfigsRequestResourceConfig()
	c.Name, c.Op, c.Value = "min.insync.replicas", kmsg.IncrementalAlterConfigOpSet, &value
	r.Configs = append(r.Configs, c)
	req.Resources = append(req.Resources, r)
	return req
}

// electionRequest returns a request to elect the preferred leader of a partition.
func (a *Workload) electionRequest(t kafka.Partition) kmsg.Request {
	req := kmsg.NewPtrElectLeadersRequest()
	req.Version, req.TimeoutMillis = a.RandomVersion(req, 1), 1000
	x := kmsg.NewElectLeadersRequestTopic()
	x.Topic, x.Partitions = t.Topic, []int32{t.Index}
	req.Topics = append(req.Topics, x)
	return req
}

// reassignmentRequest returns a request to reassign a partition to random replicas, at times to one more than it was
// created with, or to cancel its reassignment.
func (a *Workload) reassignmentRequest(t kafka.Partition) kmsg.Request {
	var replicas []int32
	if n := a.World.Rand.IntN(6); n > 0 {
		count := int(a.Conditions.Cluster.Replicas)
		if n == 1 {
			count = min(count+1, len(a.Nodes))
		}
		replicas = kafka.RandomNodeIDs(a.World.Rand, len(a.Nodes), count)
	}
	req := kafka.ReassignmentOf(t, replicas)
	req.Version = a.RandomVersion(req, 0)
	return req
}

// randomInternalPartition returns one of the first partitions of the topics of coordinators, if there are any.
func (a *Workload) randomInternalPartition() (_ kafka.Partition, exists bool) {
	im := a.World.NewestImage()
	if im == nil || len(kafka.CoordinatorTopics(im)) == 0 {
		return kafka.Partition{}, false
	}
	t := im.Topic(world.OneOf(a.World.Rand, kafka.CoordinatorTopics(im)...))
	index := a.World.Rand.Int32N(int32(min(len(t.Partitions), 3)))
	return kafka.Partition{Topic: t.Name, TopicID: t.ID, Index: index}, true
}
