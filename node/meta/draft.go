package meta

import (
	"maps"
	"slices"

	"odradek/node/config"
)

// draft is a decision in progress: its records, and the image as it will be with them.
// Later records of a decision can thus depend on earlier ones (KAFKA-13173), while the
// image itself stays the same:
//
//	Image (replayed) <--- reads --- draft{brokers, partitions} <--- addBrokerRecord, addPartitionChange
//	                                             |
//	                                             v
//	                                          records
type draft struct {
	image    *Image
	settings *nodeSettings
	sessions *brokerSessions

	records    []Record
	brokers    map[int32]*Broker           // changed registrations; nil: unregistered
	partitions map[PartitionKey]*Partition // changed partitions
	topicCache map[electionConfigs]config.Topic
	newConfigs ConfigSet // of the topic that the decision creates
}

// draft starts a decision.
func (c *Controller) draft() *draft {
	return &draft{
		image: c.image, settings: c.settings, sessions: &c.sessions,
		brokers: map[int32]*Broker{}, partitions: map[PartitionKey]*Partition{},
		topicCache: map[electionConfigs]config.Topic{},
	}
}

// broker returns a registration as it will be; nil if there is none.
func (d *draft) broker(id int32) *Broker {
	if b, ok := d.brokers[id]; ok {
		return b
	}
	return d.image.Broker(id)
}

// allBrokers returns all registrations as they will be, by id.
func (d *draft) allBrokers() (all []*Broker) {
	ids := append(slices.Sorted(maps.Keys(d.brokers)), d.image.brokerIDs...)
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		if b := d.broker(id); b != nil {
			all = append(all, b)
		}
	}
	return all
}

// partition returns a partition of the image as it will be.
func (d *draft) partition(t *Topic, p *Partition) *Partition {
	if changed := d.partitions[PartitionKey{t.ID, p.Index}]; changed != nil {
		return changed
	}
	return p
}

// addBrokerRecord adds a record that changes a registration.
func (d *draft) addBrokerRecord(r Record) {
	d.records = append(d.records, r)
	switch r := r.(type) {
	case *RegisterBrokerRecord:
		d.brokers[r.BrokerID] = newBroker(r)
	case *BrokerRegistrationChangeRecord:
		b := *d.broker(r.BrokerID)
		b.merge(r)
		d.brokers[r.BrokerID] = &b
	case *UnregisterBrokerRecord:
		d.brokers[r.BrokerID] = nil
	}
}

// addPartitionChange adds a record that changes a partition.
func (d *draft) addPartitionChange(t *Topic, p *Partition, r *PartitionChangeRecord) {
	d.records = append(d.records, r)
	next := *p
	next.merge(r)
	d.partitions[PartitionKey{t.ID, p.Index}] = &next
}

// electionConfigs are the configs of a topic that decide who may lead. Topics with the same
// values share their settings.
type electionConfigs struct {
	minISR, unclean string // "": the default of all topics
}

// topicSettings returns the settings of a topic; only those of electionConfigs are valid.
func (d *draft) topicSettings(name string) config.Topic {
	set := d.image.Configs(ResourceTopic, name)
	if d.image.Topic(name) == nil {
		set = d.newConfigs
	}
	var r electionConfigs
	r.minISR, _ = set.Get(minInsyncReplicas)
	r.unclean, _ = set.Get(uncleanElectionConfig)
	s, ok := d.topicCache[r]
	if !ok {
		s = d.settings.effective().Topic(r.overrides())
		d.topicCache[r] = s
	}
	return s
}

const uncleanElectionConfig = "unclean.leader.election.enable"

// overrides returns the configs that the topic sets.
func (r electionConfigs) overrides() map[string]string {
	set := map[string]string{}
	if r.minISR != "" {
		set[minInsyncReplicas] = r.minISR
	}
	if r.unclean != "" {
		set[uncleanElectionConfig] = r.unclean
	}
	return set
}
