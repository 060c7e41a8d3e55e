package meta

import (
	"fmt"
	"slices"
)

func (im *Image) register(r *RegisterBrokerRecord) {
	if at, found := slices.BinarySearch(im.brokerIDs, r.BrokerID); !found {
		im.brokerIDs = slices.Insert(im.brokerIDs, at, r.BrokerID)
	}
	im.brokers[r.BrokerID] = newBroker(r)
}

// newBroker returns the registration in a record.
func newBroker(r *RegisterBrokerRecord) *Broker {
	return &Broker{
		ID: r.BrokerID, Epoch: r.BrokerEpoch, Incarnation: r.IncarnationID, EndPoints: r.EndPoints,
		Features: r.Features, Rack: r.Rack, Fenced: r.Fenced, InControlledShutdown: r.InControlledShutdown,
		LogDirs: r.LogDirs, CordonedLogDirs: r.CordonedLogDirs, StorageMark: r.StorageMark,
		FullDirs: r.FullDirs, MissingDirs: r.MissingDirs,
	}
}

// findBroker returns the broker of a record, or an error if its epoch is another one.
func (im *Image) findBroker(id int32, epoch int64) (*Broker, error) {
	b := im.brokers[id]
	if b == nil {
		return nil, fmt.Errorf("%w: no broker %d", ErrReplay, id)
	}
	if b.Epoch != epoch {
		return nil, fmt.Errorf("%w: broker %d has epoch %d, not %d", ErrReplay, id, b.Epoch, epoch)
	}
	return b, nil
}

func (im *Image) unregister(r *UnregisterBrokerRecord) error {
	if _, err := im.findBroker(r.BrokerID, r.BrokerEpoch); err != nil {
		return err
	}
	delete(im.brokers, r.BrokerID)
	im.brokerIDs = slices.DeleteFunc(im.brokerIDs, func(id int32) bool { return id == r.BrokerID })
	return nil
}

func (im *Image) changeBroker(r *BrokerRegistrationChangeRecord) error {
	b, err := im.findBroker(r.BrokerID, r.BrokerEpoch)
	if err != nil {
		return err
	}
	b.merge(r)
	return nil
}

// merge applies a change to the registration.
func (b *Broker) merge(r *BrokerRegistrationChangeRecord) {
	if r.Fenced != 0 {
		b.Fenced = r.Fenced > 0
	}
	if r.InControlledShutdown > 0 {
		b.InControlledShutdown = true
	}
	if len(r.LogDirs) > 0 {
		b.LogDirs = r.LogDirs
	}
	if r.CordonedLogDirs != nil {
		b.CordonedLogDirs = r.CordonedLogDirs
	}
	if r.FullDirs != nil {
		b.FullDirs = *r.FullDirs
	}
	if !r.StorageMark.IsZero() {
		b.StorageMark = r.StorageMark
	}
}

func (im *Image) setConfig(r *ConfigRecord) {
	res := resource{r.ResourceType, r.ResourceName}
	set := im.configs[res].with(r.Name, r.Value)
	im.configs[res] = set
	if len(set) == 0 {
		delete(im.configs, res)
	}
}

func (im *Image) setFeature(r *FeatureLevelRecord) {
	im.features[r.Name] = r.Level
	if r.Level == 0 {
		delete(im.features, r.Name)
	}
}
