package meta

import (
	"iter"
	"slices"

	"odradek/node/access"
	"odradek/node/access/quota"
	"odradek/node/env"
)

// Image is the state of the cluster that follows from the replayed records. Only Replay
// changes it.
//
// Results of its methods are read-only. A *Topic or *Broker is valid until the next Replay.
// The slices in them are never changed in place: they may be kept, and passed to other
// shards.
type Image struct {
	// ClusterID is not in the log: Kafka keeps it in meta.properties. The owner sets it before the
	// first Replay.
	ClusterID string

	version        int64 // offset of the last record
	topics         map[env.UUID]*Topic
	byName         map[string]*Topic
	topicNames     topicNameIndex
	collidingNames map[string][]string         // topic names with '.' or '_', by collisionKey
	partitions     int                         // number of all partitions
	leaderless     int                         // number of those without a leader
	credentials    map[string][]env.Credential // of SCRAM, by user
	brokers        map[int32]*Broker
	brokerIDs      []int32 // ascending
	quotas         quota.Limits
	prefixLimits   PrefixLimits
	configs        map[resource]ConfigSet
	features       map[string]int16 // finalized levels
	nextProducerID int64
	acls           *access.Set

	owners Owners // with the estimated size of a snapshot; see growth
}

// Topic is a topic and its partitions, by ascending index (0, 1, 2, ...).
type Topic struct {
	Name       string
	ID         env.UUID
	Partitions []Partition

	remoteLogs map[int32]*RemoteLog // by index
}

// Partition is the state of one partition in the metadata log.
type Partition struct {
	Index               int32
	Replicas            []int32 // the first one is the preferred leader
	ISR                 []int32
	ELR, LastKnownELR   []int32    // KIP-966
	Adding, Removing    []int32    // of a reassignment in progress
	Directories         []env.UUID // of each replica; zero: unknown
	Leader              int32      // or NoLeader
	LeaderRecoveryState int8
	LeaderEpoch         int32
	PartitionEpoch      int32
	UncleanEpoch        int32 // leader epoch of the last unclean election; 0: none
}

// Broker is the registration of a broker.
type Broker struct {
	ID                   int32
	Epoch                int64
	Incarnation          env.UUID // of the process
	EndPoints            []EndPoint
	Features             []FeatureRange
	Rack                 *string
	Fenced               bool
	InControlledShutdown bool
	LogDirs              []env.UUID // online ones
	CordonedLogDirs      []env.UUID // online, but closed for new replicas (KIP-1066)
	FullDirs             FullDirs   // not in Kafka
	MissingDirs          []env.UUID // not in Kafka; had replicas when the broker registered without them

	// StorageMark is the id that the manifest of each log directory has, unless the directory was
	// restored from an older copy. Zero: the broker has not reported one. A new registration keeps it.
	StorageMark env.UUID
}

// EndPoint returns the address of a listener.
func (b *Broker) EndPoint(listener string) (e EndPoint, ok bool) {
	for _, e := range b.EndPoints {
		if e.Name == listener {
			return e, true
		}
	}
	return e, false
}

// Active reports whether the broker may lead partitions and be in an ISR.
func (b *Broker) Active() bool { return !b.Fenced && !b.InControlledShutdown }

// NewImage returns the image of an empty log. Its version is -1.
func NewImage() *Image {
	return &Image{
		acls:           access.NewSet(),
		version:        -1,
		topics:         map[env.UUID]*Topic{},
		byName:         map[string]*Topic{},
		collidingNames: map[string][]string{},
		credentials:    map[string][]env.Credential{},
		brokers:        map[int32]*Broker{},
		configs:        map[resource]ConfigSet{},
		owners:         Owners{byResource: map[resource]string{}},
		features:       map[string]int16{},
	}
}

// Version returns the offset of the last replayed record.
func (im *Image) Version() int64 { return im.version }

// Topic returns the topic with a name, or nil.
func (im *Image) Topic(name string) *Topic { return im.byName[name] }

// TopicByID returns the topic with an id, or nil.
func (im *Image) TopicByID(id env.UUID) *Topic { return im.topics[id] }

// Partition returns a partition, or nil.
func (im *Image) Partition(key PartitionKey) *Partition {
	if t := im.topics[key.Topic]; t != nil {
		return t.Partition(key.Index)
	}
	return nil
}

// TopicCount returns the number of topics.
func (im *Image) TopicCount() int { return len(im.topics) }

// PartitionCount returns the number of partitions of all topics.
func (im *Image) PartitionCount() int { return im.partitions }

// LeaderlessPartitions iterates over the partitions without a leader, by the names of their topics. It costs nothing if
// there are none.
func (im *Image) LeaderlessPartitions() iter.Seq2[*Topic, *Partition] {
	return func(yield func(*Topic, *Partition) bool) {
		if im.leaderless == 0 {
			return
		}
		for t := range im.Topics() {
			for i := range t.Partitions {
				if p := &t.Partitions[i]; p.Leader == NoLeader && !yield(t, p) {
					return
				}
			}
		}
	}
}

// Topics iterates over all topics by name.
func (im *Image) Topics() iter.Seq[*Topic] { return im.TopicsFrom("") }

// TopicsFrom iterates by name over the topics whose name is not less than first. Do not
// call Replay during the iteration.
func (im *Image) TopicsFrom(first string) iter.Seq[*Topic] {
	return func(yield func(*Topic) bool) {
		all := im.topicNames.sorted()
		at, _ := slices.BinarySearch(all, first)
		for _, name := range all[at:] {
			if t := im.byName[name]; t != nil && !yield(t) {
				return
			}
		}
	}
}

// ScanTopics is like Topics, but records may be replayed between two topics.
func (im *Image) ScanTopics() iter.Seq[*Topic] {
	return func(yield func(*Topic) bool) {
		for t := im.topicAfter(""); t != nil && yield(t); {
			t = im.topicAfter(t.Name)
		}
	}
}

// topicAfter returns the first topic with a greater name, or nil.
func (im *Image) topicAfter(name string) *Topic {
	for t := range im.TopicsFrom(name) {
		if t.Name != name {
			return t
		}
	}
	return nil
}

// Broker returns the registration of a broker, or nil.
func (im *Image) Broker(id int32) *Broker { return im.brokers[id] }

// Brokers iterates over all registrations by id.
func (im *Image) Brokers() iter.Seq[*Broker] {
	return func(yield func(*Broker) bool) {
		for _, id := range im.brokerIDs {
			if !yield(im.brokers[id]) {
				return
			}
		}
	}
}

// FeatureLevel returns the finalized level of a feature; 0 if it is not finalized.
func (im *Image) FeatureLevel(name string) int16 { return im.features[name] }

// NextProducerID returns the first producer id that has not been given to a broker.
func (im *Image) NextProducerID() int64 { return im.nextProducerID }
