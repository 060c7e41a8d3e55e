package meta

import "slices"

// updatePartitionsOf updates all partitions with a replica on these brokers after a change
// of their registrations: unavailable replicas leave the ISR, and partitions without an
// available leader elect one. prepare, if not nil, may change the state of each partition
// first.
func (d *draft) updatePartitionsOf(ids []int32, prepare func(t *Topic, p *Partition, next *partitionState)) {
	for t := range d.image.Topics() {
		for i := range t.Partitions {
			p := d.partition(t, &t.Partitions[i])
			if len(intersection(p.Replicas, ids)) == 0 {
				continue
			}
			next := stateOf(p)
			if prepare != nil {
				prepare(t, p, next)
			}
			d.changeWithAvailableISR(t, p, next)
		}
	}
}

// changeWithAvailableISR changes a partition to a state without the unavailable members of
// the ISR.
func (d *draft) changeWithAvailableISR(t *Topic, p *Partition, next *partitionState) {
	next.election = d.automaticElection(t)
	next.isr = slices.DeleteFunc(slices.Clone(next.isr), func(id int32) bool { return !d.isAvailable(next, id) })
	d.changePartition(t, p, next)
}

// fence fences brokers in one decision. All last members of an ISR then stay eligible; if
// they were fenced one after the other, the first ones might not.
func (c *Controller) fence(ids ...int32) []Record {
	d := c.draft()
	for _, id := range ids {
		d.addBrokerRecord(&BrokerRegistrationChangeRecord{BrokerID: id, BrokerEpoch: d.broker(id).Epoch, Fenced: 1})
	}
	d.updatePartitionsOf(ids, nil)
	return d.records
}
