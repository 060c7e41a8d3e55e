package meta

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"odradek/node/env"
)

// ErrReplay is wrapped by all errors of Replay. The record does not fit the image: the log
// is damaged, or was written by a faulty controller.
var ErrReplay = errors.New("record does not fit the metadata image")

// Replay applies the record at offset. Offsets must ascend, but may have gaps, because of
// control records. The cost depends on the change, not on the size of the image. After an
// error the image is unchanged.
func (im *Image) Replay(offset int64, r Record) error {
	if offset <= im.version {
		return fmt.Errorf("%w: offset %d after %d", ErrReplay, offset, im.version)
	}
	res, growth := im.resourceOf(r), im.growth(r)
	if err := im.apply(r); err != nil {
		return fmt.Errorf("offset %d: %T: %w", offset, r, err)
	}
	im.version = offset
	im.owners.charge(res, growth, im.exists(res))
	return nil
}

// MustReplay applies committed records, starting at offset first. It panics if a record
// does not fit, because then the controller is faulty.
func (im *Image) MustReplay(first int64, records ...Record) {
	for i, r := range records {
		if err := im.Replay(first+int64(i), r); err != nil {
			panic("meta: " + err.Error())
		}
	}
}

// apply changes the image by one record.
func (im *Image) apply(r Record) error {
	switch r := r.(type) {
	case *TopicRecord:
		return im.addTopic(r)
	case *RemoveTopicRecord:
		return im.removeTopic(r)
	case *PartitionRecord:
		return im.putPartition(r)
	case *PartitionChangeRecord:
		return im.changePartition(r)
	case *RemoteLogRecord:
		return r.applyTo(im)
	case *ClearELRRecord:
		return im.clearELR(r)
	case *RegisterBrokerRecord:
		im.register(r)
	case *BrokerRegistrationChangeRecord:
		return im.changeBroker(r)
	case *UnregisterBrokerRecord:
		return im.unregister(r)
	case *ConfigRecord:
		im.setConfig(r)
	case *PrefixLimit:
		im.prefixLimits = im.prefixLimits.with(r)
	case *OwnerRecord:
		r.applyTo(im)
	case *AccessControlEntryRecord:
		return im.addACL(r)
	case *RemoveAccessControlEntryRecord:
		return im.removeACL(r)
	case *ClientQuotaRecord:
		return im.setQuota(r)
	case *CredentialRecord:
		im.setCredential(r.Credential)
	case *RemoveCredentialRecord:
		im.removeCredential(r)
	case *FeatureLevelRecord:
		im.setFeature(r)
	case *ProducerIdsRecord:
		if r.NextProducerID <= im.nextProducerID {
			return fmt.Errorf("%w: producer ids below %d were given away before", ErrReplay, r.NextProducerID)
		}
		im.nextProducerID = r.NextProducerID
	}
	return nil
}

func (im *Image) addTopic(r *TopicRecord) error {
	if im.byName[r.Name] != nil || im.topics[r.TopicID] != nil {
		return fmt.Errorf("%w: topic %q (%v) exists", ErrReplay, r.Name, r.TopicID)
	}
	t := &Topic{Name: r.Name, ID: r.TopicID}
	im.topics[t.ID], im.byName[t.Name] = t, t
	im.topicNames.add(t.Name)
	if key, ok := collisionKey(t.Name); ok {
		im.collidingNames[key] = append(im.collidingNames[key], t.Name)
	}
	return nil
}

func (im *Image) removeTopic(r *RemoveTopicRecord) error {
	t, err := im.findTopic(r.TopicID)
	if err != nil {
		return err
	}
	delete(im.topics, t.ID)
	delete(im.byName, t.Name)
	delete(im.configs, resource{ResourceTopic, t.Name})
	im.partitions -= len(t.Partitions)
	for i := range t.Partitions {
		im.leaderless -= t.Partitions[i].leaderlessCount()
	}
	im.topicNames.remove()
	im.topicNames.compact(func(name string) bool { return im.byName[name] != nil })
	if key, ok := collisionKey(t.Name); ok {
		rest := slices.DeleteFunc(im.collidingNames[key], func(name string) bool { return name == t.Name })
		im.collidingNames[key] = rest
		if len(rest) == 0 {
			delete(im.collidingNames, key)
		}
	}
	return nil
}

// findTopic returns the topic of a record, or an error.
func (im *Image) findTopic(id env.UUID) (*Topic, error) {
	if t := im.topics[id]; t != nil {
		return t, nil
	}
	return nil, fmt.Errorf("%w: no topic %v", ErrReplay, id)
}

// Partition returns the partition with an index, or nil.
func (t *Topic) Partition(index int32) *Partition {
	if at, found := t.find(index); found {
		return &t.Partitions[at]
	}
	return nil
}

// find returns the position of a partition in the slice, or where it belongs. Usually that
// is its index.
func (t *Topic) find(index int32) (int, bool) {
	if at := int(index); at >= 0 && at < len(t.Partitions) && t.Partitions[at].Index == index {
		return at, true
	}
	if n := len(t.Partitions); n > 0 && t.Partitions[n-1].Index < index {
		return n, false // partitions are replayed in ascending order
	}
	return slices.BinarySearchFunc(t.Partitions, index, func(p Partition, i int32) int {
		return cmp.Compare(p.Index, i)
	})
}

// putPartition creates a partition, or replaces it.
func (im *Image) putPartition(r *PartitionRecord) error {
	t, err := im.findTopic(r.TopicID)
	if err != nil {
		return err
	}
	p := Partition{
		Index: r.PartitionID, Replicas: r.Replicas, ISR: r.ISR, Adding: r.Adding, Removing: r.Removing,
		Directories: r.Directories, Leader: r.Leader, LeaderRecoveryState: r.LeaderRecoveryState,
		LeaderEpoch: r.LeaderEpoch, PartitionEpoch: r.PartitionEpoch, UncleanEpoch: r.UncleanEpoch,
	}
	setIfPresent(&p.ELR, r.ELR)
	setIfPresent(&p.LastKnownELR, r.LastKnownELR)
	im.leaderless += p.leaderlessCount()
	at, found := t.find(p.Index)
	if found {
		im.leaderless -= t.Partitions[at].leaderlessCount()
		t.Partitions[at] = p
		return nil
	}
	t.Partitions = slices.Insert(t.Partitions, at, p)
	im.partitions++
	return nil
}

// changePartition applies a change, like Kafka's PartitionRegistration.merge.
func (im *Image) changePartition(r *PartitionChangeRecord) error {
	t, err := im.findTopic(r.TopicID)
	if err != nil {
		return err
	}
	p := t.Partition(r.PartitionID)
	if p == nil {
		return fmt.Errorf("%w: topic %q has no partition %d", ErrReplay, t.Name, r.PartitionID)
	}
	im.leaderless -= p.leaderlessCount()
	p.merge(r)
	im.leaderless += p.leaderlessCount()
	return nil
}

// leaderlessCount returns 1 for a partition without a leader, and otherwise 0.
func (p *Partition) leaderlessCount() int {
	if p.Leader == NoLeader {
		return 1
	}
	return 0
}

// With returns a copy of the partition with a change applied.
func (p *Partition) With(r *PartitionChangeRecord) Partition {
	next := *p
	next.merge(r)
	return next
}

// merge applies a change to the partition.
func (p *Partition) merge(r *PartitionChangeRecord) {
	isUnclean := p.electsUncleanly(r)
	setIfPresent(&p.Replicas, r.Replicas)
	setIfPresent(&p.ISR, r.ISR)
	setIfPresent(&p.ELR, r.ELR)
	setIfPresent(&p.LastKnownELR, r.LastKnownELR)
	setIfPresent(&p.Adding, r.Adding)
	setIfPresent(&p.Removing, r.Removing)
	setIfPresent(&p.Directories, r.Directories)
	if r.LeaderRecoveryState != -1 {
		p.LeaderRecoveryState = r.LeaderRecoveryState
	}
	if r.Leader != LeaderUnchanged {
		p.Leader = r.Leader
	}
	if r.Leader != LeaderUnchanged {
		p.LeaderEpoch++
		if isUnclean {
			p.UncleanEpoch = p.LeaderEpoch
		}
	}
	p.PartitionEpoch++
}

// electsUncleanly reports whether a change is an unclean election. A partition is recovering until its ISR changes,
// and may have clean elections before that. Kafka does not repeat the state for another unclean one, which therefore
// shows only in a leader that was not eligible.
func (p *Partition) electsUncleanly(r *PartitionChangeRecord) bool {
	if r.LeaderRecoveryState != -1 {
		return r.LeaderRecoveryState == recovering
	}
	isEligible := slices.Contains(p.ISR, r.Leader) || slices.Contains(p.ELR, r.Leader)
	return p.LeaderRecoveryState == recovering && r.Leader >= 0 && !isEligible
}

// setIfPresent sets a field unless the value is nil. An empty value is stored as nil.
func setIfPresent[T any](field *[]T, with []T) {
	if with == nil {
		return
	}
	*field = with
	if len(with) == 0 {
		*field = nil
	}
}

func (im *Image) clearELR(r *ClearELRRecord) error {
	if r.TopicName == "" {
		for t := range im.Topics() {
			t.clearELR()
		}
		return nil
	}
	t := im.byName[r.TopicName]
	if t == nil {
		return fmt.Errorf("%w: no topic %q", ErrReplay, r.TopicName)
	}
	t.clearELR()
	return nil
}

// clearELR clears the ELR of the topic's partitions and increases the partition epoch of
// those that had one.
func (t *Topic) clearELR() {
	for i := range t.Partitions {
		if p := &t.Partitions[i]; len(p.ELR)+len(p.LastKnownELR) > 0 {
			p.ELR, p.LastKnownELR = nil, nil
			p.PartitionEpoch++
		}
	}
}
