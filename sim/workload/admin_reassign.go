package workload

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/sim/world"
)

// reassign moves a partition to other replicas, or to the same ones in another order, and
// usually has the preferred leader elected afterwards: leadership changes although no node
// fails. Sometimes it changes min.insync.replicas or sets a throttle instead. It concentrates on the
// first two partitions and those of coordinators, so that one reassignment often begins, or is
// cancelled, before the previous one is complete. The responses are ignored.
func (a *admin) reassign(next func()) {
	rng := a.w.Rand
	if !a.params.KeepMinISR && rng.IntN(4) == 0 {
		a.client.send(a.randomNode(), a.minISRRequest(), false, func(kmsg.Response, error) { next() })
		return
	}
	if a.params.Throttles && !a.params.KeepMinISR && !a.throttle.isSet && rng.IntN(4) == 0 {
		a.setThrottle(next)
		return
	}
	t := a.partitions[rng.IntN(min(2, len(a.partitions)))]
	if a.table != nil && rng.IntN(2) == 0 {
		t = a.table.topicPartition
	}
	if a.queue != nil && rng.IntN(2) == 0 {
		t = a.queue[0]
	}
	if internal, exists := a.randomInternalPartition(); exists && rng.IntN(4) == 0 {
		t = internal
	}
	elect := func(kmsg.Response, error) {
		if rng.IntN(4) == 0 {
			next()
			return
		}
		a.client.send(a.randomNode(), a.electionRequest(t), false, func(kmsg.Response, error) { next() })
	}
	a.client.send(a.randomNode(), a.reassignmentRequest(t), false, elect)
}

// minISRRequest returns a request that sets min.insync.replicas of a random topic.
func (a *admin) minISRRequest() kmsg.Request {
	rng := a.w.Rand
	value := strconv.Itoa(1 + rng.IntN(int(a.conditions.Cluster.Replicas)))
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Version = a.randomVersion(req, 0)
	r := kmsg.NewIncrementalAlterConfigsRequestResource()
	r.ResourceType, r.ResourceName = kmsg.ConfigResourceTypeTopic, a.topicNames[rng.IntN(len(a.topicNames))]
	c := kmsg.NewIncrementalAlterConfigsRequestResourceConfig()
	c.Name, c.Op, c.Value = "min.insync.replicas", kmsg.IncrementalAlterConfigOpSet, &value
	r.Configs = append(r.Configs, c)
	req.Resources = append(req.Resources, r)
	return req
}

// electionRequest returns a request to elect the preferred leader of a partition.
func (a *admin) electionRequest(t topicPartition) kmsg.Request {
	req := kmsg.NewPtrElectLeadersRequest()
	req.Version, req.TimeoutMillis = a.randomVersion(req, 1), 1000
	x := kmsg.NewElectLeadersRequestTopic()
	x.Topic, x.Partitions = t.topic, []int32{t.index}
	req.Topics = append(req.Topics, x)
	return req
}

// reassignmentRequest returns a request to reassign a partition to random replicas, at times to one more than it was
// created with, or to cancel its reassignment.
func (a *admin) reassignmentRequest(t topicPartition) kmsg.Request {
	var replicas []int32
	if n := a.w.Rand.IntN(6); n > 0 {
		count := int(a.conditions.Cluster.Replicas)
		if n == 1 {
			count = min(count+1, len(a.nodes))
		}
		replicas = randomNodeIDs(a.w.Rand, len(a.nodes), count)
	}
	req := reassignmentOf(t, replicas)
	req.Version = a.randomVersion(req, 0)
	return req
}

// reassignmentOf returns a request to reassign a partition. Without replicas it cancels the reassignment.
func reassignmentOf(t topicPartition, replicas []int32) *kmsg.AlterPartitionAssignmentsRequest {
	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	req.TimeoutMillis = 1000
	p := kmsg.AlterPartitionAssignmentsRequestTopicPartition{Partition: t.index, Replicas: replicas}
	req.Topics = []kmsg.AlterPartitionAssignmentsRequestTopic{{Topic: t.topic}}
	req.Topics[0].Partitions = append(req.Topics[0].Partitions, p)
	return req
}

// randomInternalPartition returns one of the first partitions of the topics of coordinators, if there are any.
func (a *admin) randomInternalPartition() (_ topicPartition, exists bool) {
	im := a.w.NewestImage()
	if im == nil || len(coordinatorTopics(im)) == 0 {
		return topicPartition{}, false
	}
	t := im.Topic(world.OneOf(a.w.Rand, coordinatorTopics(im)...))
	return topicPartition{t.Name, t.ID, a.w.Rand.Int32N(int32(min(len(t.Partitions), 3)))}, true
}

// coordinatorTopics returns the internal topics that exist.
func coordinatorTopics(im *meta.Image) []string {
	isMissing := func(name string) bool { return !im.HasTopic(name) }
	return slices.DeleteFunc([]string{meta.OffsetsTopic, meta.TransactionsTopic, meta.ShareStateTopic}, isMissing)
}

// randomNodeIDs returns the ids of n different nodes in random order.
func randomNodeIDs(rng *rand.Rand, total, n int) []int32 {
	var ids []int32
	for _, i := range rng.Perm(total)[:n] {
		ids = append(ids, int32(i)+1)
	}
	return ids
}

// ElectUnclean elects leaders uncleanly, and repeats this until the end of the run, as an operator does when no
// eligible replica has kept its storage.
func (d *Driver) ElectUnclean() {
	req := kmsg.NewPtrElectLeadersRequest()
	req.Version, req.TimeoutMillis, req.ElectionType = d.env.randomVersion(req, 1), 1000, 1
	again := func(kmsg.Response, error) { d.env.w.After(time.Second, d.ElectUnclean) }
	d.env.admin.client.send(d.env.randomNode(), req, false, again)
}
