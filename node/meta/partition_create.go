package meta

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/mutant"
)

// CreatePartitions decides on more partitions for topics (API key 37, v0 to v3; KIP-195,
// Kafka's ReplicationControlManager). A topic that is named twice is refused with one
// error.
func (c *Controller) CreatePartitions(req *kmsg.CreatePartitionsRequest) ([]Record, *kmsg.CreatePartitionsResponse) {
	resp := req.ResponseKind().(*kmsg.CreatePartitionsResponse)
	resp.Topics = []kmsg.CreatePartitionsResponseTopic{}
	respond := func(name string, err *responseError) {
		t := kmsg.NewCreatePartitionsResponseTopic()
		t.Topic = name
		err.fill(&t.ErrorCode, &t.ErrorMessage)
		resp.Topics = append(resp.Topics, t)
	}
	count := map[string]int{}
	for i := range req.Topics {
		count[req.Topics[i].Topic]++
	}
	if c.addsTooManyPartitions(req.Topics, count) {
		for i := range req.Topics {
			respond(req.Topics[i].Topic, errorf(kerr.PolicyViolation, "a request cannot create more than %d partitions", maxPartitionsPerRequest))
		}
		return nil, resp
	}
	var records []Record
	for i := range req.Topics {
		t := &req.Topics[i]
		switch count[t.Topic] {
		case -1: // a duplicate that has a response already
			continue
		case 1:
			newRecords, err := c.addPartitions(t)
			records = append(records, newRecords...)
			respond(t.Topic, err)
		default:
			respond(t.Topic, errorf(kerr.InvalidRequest, "topic %q is named more than once", t.Topic))
		}
		count[t.Topic] = -1
	}
	if req.ValidateOnly && !mutant.On("J150") { // J150: a request that only validates has an effect
		records = nil
	}
	return records, resp
}

// addsTooManyPartitions reports whether the request would add more than
// maxPartitionsPerRequest partitions.
func (c *Controller) addsTooManyPartitions(topics []kmsg.CreatePartitionsRequestTopic, count map[string]int) bool {
	sum := int64(0)
	for i := range topics {
		if t := c.image.Topic(topics[i].Topic); t != nil && count[t.Name] == 1 {
			sum += max(0, int64(topics[i].Count)-int64(len(t.Partitions)))
		}
	}
	return sum > maxPartitionsPerRequest
}

// addPartitions returns the records of a topic's new partitions.
func (c *Controller) addPartitions(req *kmsg.CreatePartitionsRequestTopic) ([]Record, *responseError) {
	t := c.image.Topic(req.Topic)
	if t == nil {
		return nil, &responseError{code: kerr.UnknownTopicOrPartition}
	}
	first := len(t.Partitions)
	if int(req.Count) <= first {
		return nil, errorf(kerr.InvalidPartitions, "topic %q has %d partitions already", t.Name, first)
	}
	if last := strconv.Itoa(int(req.Count) - 1); len(t.Name)+1+len(last) > maxDirNameLength {
		return nil, errorf(kerr.InvalidPartitions, "the directory name of partition %s of topic %q is longer than %d bytes", last, t.Name, maxDirNameLength)
	}
	lists, err := c.assignAddedReplicas(req, int(req.Count)-first, int16(len(t.Partitions[0].Replicas)))
	if err == nil {
		err = c.countMutations(len(lists))
	}
	if err != nil {
		return nil, err
	}
	var records []Record
	d := c.draft()
	for i, replicas := range lists {
		p, ok := d.newPartitionRecord(t, int32(first+i), replicas)
		if !ok {
			return nil, noActiveReplica(req.Assignment != nil, first+i)
		}
		records = append(records, p)
	}
	return records, nil
}

// assignAddedReplicas chooses the replicas of n new partitions, or checks those in the
// request. Only a null assignment lets the controller choose.
func (c *Controller) assignAddedReplicas(req *kmsg.CreatePartitionsRequestTopic, n int, replicas int16) ([][]int32, *responseError) {
	if req.Assignment == nil {
		return c.placeReplicas(n, replicas)
	}
	if len(req.Assignment) != n {
		return nil, errorf(kerr.InvalidReplicaAssignment, "the request adds %d partitions and assigns the replicas of %d", n, len(req.Assignment))
	}
	var lists [][]int32
	for i := range req.Assignment {
		if err := c.checkReplicas(req.Assignment[i].Replicas, int(replicas)); err != nil {
			return nil, err
		}
		lists = append(lists, req.Assignment[i].Replicas)
	}
	return lists, nil
}
