package meta

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// CreatePartitions decides on more partitions for topics (API key 37, v0 to v3; KIP-195,
// Kafka's ReplicationControlManager). A topic that is named twice is refused with one
// error.
func (c *Controller) CreatePartitions(req *kmsg.CreatePartitionsRequest) ([]Record, *kmsg.CreatePartitionsResponse) {
	resp := req.ResponseKind().(*kmsg.CreatePartitionsResponse)
	resp.Topics = []kmsg.CreatePartitionsResponseTopic{}
	respond := func(name string, err *responseError) {
		t := kmsg.CreatePartitionsResponseTopic{Topic: name}
		err.fill(&t.ErrorCode, &t.ErrorMessage)
		resp.Topics = append(resp.Topics, t)
	}
	count := map[string]int{}
	for i := range req.Topics {
		count[req.Topics[i].Topic]++
	}
	if c.addsTooManyPartitions(req.Topics, count) {
		for i := range req.Topics {
			respond(req.Topics[i].Topic, errorf(kerr.PolicyViolation, "a request cannot create more than %d partitions",
				maxPartitionsPerRequest))
		}
		return nil, resp
	}
	var records []Record
	c.partitions.begin()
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
	if req.ValidateOnly {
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
		return nil, errorf(kerr.InvalidPartitions,
			"the directory name of partition %s of topic %q is longer than %d bytes", last, t.Name, maxDirNameLength)
	}
	lists, err := c.assigner.assignAdded(req, int(req.Count)-first, int16(len(t.Partitions[0].Replicas)))
	if err == nil {
		err = c.partitions.check(t.Name, len(lists))
	}
	if err == nil {
		err = c.mutations.count(len(lists))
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
	c.partitions.add(t.Name, len(lists))
	return records, nil
}

// newPartitionRecord returns the record of a new partition. ok is false if none of the
// replicas' brokers is active.
//
// If the ISR is too small to commit records, the other replicas are in the ELR, as if they had
// just left the ISR. Kafka begins with an empty ELR; there, the loss of the ISR's storage leaves
// the partition offline, although no replica lacks a committed record.
func (d *draft) newPartitionRecord(t *Topic, index int32, replicas []int32) (r *PartitionRecord, ok bool) {
	var isr []int32
	dirs := make([]env.UUID, len(replicas))
	for i, id := range replicas {
		b := d.broker(id)
		dirs[i] = b.defaultDir()
		if b.Active() {
			isr = append(isr, id)
		}
	}
	if len(isr) == 0 {
		return nil, false
	}
	isr = d.withoutFullReplicas(t, &partitionState{replicas: replicas, dirs: dirs}, isr)
	r = &PartitionRecord{
		PartitionID: index, TopicID: t.ID, Replicas: replicas, ISR: isr, Leader: isr[0], Directories: dirs,
	}
	if d.image.elrEnabled() && len(isr) < d.minISR(t, replicas) {
		r.ELR = difference(replicas, isr)
		slices.Sort(r.ELR)
	}
	return r, true
}

// defaultDir returns the directory in which the broker puts a new replica. If it has several,
// that is dirUnassigned; if it has registered none, dirMigrating.
func (b *Broker) defaultDir() env.UUID {
	switch len(b.LogDirs) {
	case 0:
		return dirMigrating
	case 1:
		return b.LogDirs[0]
	}
	return dirUnassigned
}
