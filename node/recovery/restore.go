package recovery

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/tier"
	"odradek/node/tier/bucket"
)

// The object store is one more copy of the metadata, and the only source of the remote logs: any other copy may name
// objects that are deleted. Replicas have deleted nothing that the store's copy lacks.

// Store is what the object store has.
type Store struct {
	Head  *bucket.Head
	Image *meta.Image
}

// storeNode stands for the store where a node id is expected.
const storeNode = -1

// ReadStore reads the latest checkpoint. It returns nil if the node has no store, or that has no head.
func ReadStore(t *env.Task, b *config.Broker) (*Store, error) {
	if !b.HasStore() {
		return nil, nil
	}
	head, err := bucket.ReadHead(t, requestsOf(b))
	if head == nil {
		return nil, err
	}
	image, err := head.ReadCheckpoint(t, requestsOf(b))
	if errors.Is(err, env.ErrNoObject) {
		err = fmt.Errorf("%w. If the old cluster is running, it has just replaced it: repeat the command", err)
	}
	if err != nil {
		return nil, err
	}
	return &Store{head, image}, nil
}

func requestsOf(b *config.Broker) tier.Requests {
	return tier.Requests{Timeout: b.Duration(config.OdradekRemoteTimeoutMs)}
}

// takeOverStore makes the new log the owner of the store, unless this is a trial.
func (p *Plan) takeOverStore(t *env.Task, b *config.Broker) error {
	if p.Head == nil || p.IsTrial {
		return nil
	}
	err := p.Head.TakeOver(t, requestsOf(b), p.Log.Identity)
	if errors.Is(err, env.ErrCondition) {
		return errors.New("the store has changed since the plan was made, so the old cluster is still running")
	}
	return err
}

// storeSource returns the checkpoint as a copy of the metadata.
func (d *decision) storeSource() source {
	at := d.Store.Head.Source
	history := quorum.History{Identity: at.Identity, Epochs: []quorum.Epoch{at.Epoch}}
	c := &Copy{
		Path: d.Config.Text(config.OdradekRemoteURL),
		Copy: quorum.Copy{History: history, Epoch: at.Epoch.Number, End: at.Epoch.End},
	}
	records := slices.Collect(d.Store.Image.Records())
	return source{&Survey{NodeID: storeNode}, c, meta.ImageFromSnapshot("", int64(len(records)), records)}
}

// checkStore returns an error unless the store fits the request and the surveys.
func (d *decision) checkStore() error {
	url := d.Config.Text(config.OdradekRemoteURL)
	switch id := d.plan.ClusterID; {
	case d.Store == nil && d.Restore:
		return fmt.Errorf("%s has no cluster: the object %q is missing. Check the prefix", url, bucket.HeadKey)
	case len(d.Brokers) > 0 && len(d.logs.topics) > 0:
		return errors.New("--brokers needs empty nodes: leave it out, and move the partitions after the recovery")
	case len(d.Brokers) > 0 && d.Config.IsBroker() && !slices.Contains(d.Brokers, d.Own.NodeID):
		return fmt.Errorf("--brokers lacks this broker, which has node.id=%d", d.Own.NodeID)
	case d.Store == nil:
	case id != "" && id != d.Store.Head.ClusterID:
		return fmt.Errorf("%s has cluster %.100s, and the nodes or their cluster.id have %s. "+
			"Correct the settings, or empty the directories of nodes that were started as a new cluster",
			url, d.Store.Head.ClusterID, id)
	default:
		d.plan.ClusterID, d.plan.Head, d.plan.IsTrial = d.Store.Head.ClusterID, d.Store.Head, d.IsTrial
	}
	return nil
}

// checkUploads returns an error if a recovery from this copy would lose records that only the store has.
func (d *decision) checkUploads(chosen source) error {
	if d.Store == nil {
		if t := bucket.FirstTiered(chosen.image); t != nil && !d.Force {
			return fmt.Errorf("topic %s has records in an object store: set %v as the cluster had it. "+
				"If the store is lost, add --force", t.Name, config.OdradekRemoteURL)
		}
		return nil
	}
	owner := d.Store.Head.Owner
	isOwner := chosen.node != nil && chosen.node.NodeID != storeNode && chosen.History.Check(owner) == nil
	switch {
	case isOwner && d.IsTrial:
		return fmt.Errorf("node %d belongs to the cluster that owns the store: a trial needs empty nodes",
			chosen.node.NodeID)
	case isOwner && chosen.End >= owner.Epoch.End:
		return nil // it follows the checkpoint, so topics that it lacks were deleted
	case chosen.History.Generation > owner.Generation && !d.hasSameUploads(chosen):
		return fmt.Errorf("node %d belongs to a trial, and the old cluster has uploaded other records since: "+
			"empty the directories of all nodes of the trial, and repeat the command", chosen.node.NodeID)
	case chosen.History.Generation > owner.Generation:
		d.isStale = !d.IsTrial // the trial takes over
	}
	for t := range d.Store.Image.Topics() {
		if t.HasTiered() && chosen.image.TopicByID(t.ID) == nil {
			return fmt.Errorf("the store has records of topic %s, which the metadata of node %d do not know, so they "+
				"would be deleted. Use the store's metadata with --metadata-of=%d",
				t.Name, chosen.node.NodeID, storeNode)
		}
	}
	return nil
}

// hasSameUploads reports whether a copy has the same lists of segments as the store.
func (d *decision) hasSameUploads(c source) bool {
	for t := range d.Store.Image.Topics() {
		own := cmp.Or(c.image.TopicByID(t.ID), &meta.Topic{})
		for _, p := range t.Partitions {
			if own.RemoteLog(p.Index).List != t.RemoteLog(p.Index).List {
				return false
			}
		}
	}
	return true
}

// remoteLogOf returns the remote log with which a partition continues.
func (d *decision) remoteLogOf(key meta.PartitionKey) meta.RemoteLog {
	chosen := d.image.TopicByID(key.Topic).RemoteLog(key.Index)
	l := *chosen
	if d.Store != nil {
		l = meta.RemoteLog{}
		if t := d.Store.Image.TopicByID(key.Topic); t != nil {
			l = *t.RemoteLog(key.Index)
		}
	}
	if l.Kind == meta.Tiered && chosen.Kind == meta.Tiered {
		l.Start = max(l.Start, chosen.Start)
	}
	isComplete := func(x replica) bool { return x.End >= l.End() }
	l.IsDownloading = chosen.IsDownloading && !slices.ContainsFunc(d.logs.byPartition[key], isComplete)
	l.IsRestored, l.RestoredEnd = false, 0
	return l
}

// restore lets a partition without a surviving replica continue with what the store has. One replica becomes
// the leader, and notices that it has to restore its log.
func (d *decision) restore(r *meta.PartitionRecord, outcome *Partition) {
	outcome.Outcome = Restored
	outcome.Remote.IsRestored, outcome.Remote.RestoredEnd = true, outcome.Remote.End()
	r.Replicas = slices.DeleteFunc(r.Replicas, func(id int32) bool { return slices.Contains(r.Removing, id) })
	if len(d.Brokers) > 0 {
		r.Replicas = r.Replicas[:min(len(r.Replicas), len(d.Brokers))]
		for i := range r.Replicas {
			r.Replicas[i] = d.Brokers[(len(d.plan.Partitions)+i)%len(d.Brokers)]
		}
	}
	r.Directories, r.Adding, r.Removing = make([]env.UUID, len(r.Replicas)), nil, nil
	first := slices.IndexFunc(r.Replicas, func(id int32) bool { return d.image.Broker(id) != nil })
	if first < 0 { // the controller does not trust a broker that it does not know
		first = 0
		d.plan.Records = append(d.plan.Records, &meta.RegisterBrokerRecord{BrokerID: r.Replicas[0], Fenced: true})
	}
	r.ISR, r.ELR, r.LastKnownELR, r.LeaderRecoveryState = []int32{r.Replicas[first]}, nil, nil, 0
	r.UncleanEpoch = r.LeaderEpoch
}

// replaceBrokers registers Request.Brokers instead of the old ones.
func (d *decision) replaceBrokers() error {
	if len(d.Brokers) == 0 {
		return nil
	}
	var records []meta.Record
	for b := range d.image.Brokers() {
		records = append(records, &meta.UnregisterBrokerRecord{BrokerID: b.ID, BrokerEpoch: b.Epoch})
	}
	for i, id := range d.Brokers {
		if id < 0 || slices.Contains(d.Brokers[:i], id) {
			return fmt.Errorf("--brokers: %d is negative, or given twice", id)
		}
		records = append(records, &meta.RegisterBrokerRecord{BrokerID: id})
	}
	return d.add(records...)
}
