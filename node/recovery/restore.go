package recovery

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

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
	Head       *bucket.Head
	Checkpoint bucket.Checkpoint   // one of Head
	Image      *meta.Image         // of Checkpoint
	Damage     []meta.RemoteDamage // see Verify
}

// storeNode stands for the store where a node id is expected.
const storeNode = -1

// ReadStore reads the newest checkpoint. It returns nil if the node has no store, or that has no head.
func ReadStore(t *env.Task, b *config.Broker) (*Store, error) {
	return ReadStoreAsOf(t, b, math.MaxInt64)
}

// ReadStoreAsOf is ReadStore for the last checkpoint that was made until a time, in ms.
func ReadStoreAsOf(t *env.Task, b *config.Broker, time int64) (*Store, error) {
	if !b.HasStore() {
		return nil, nil
	}
	scanner := tier.Scanner{Task: t, Requests: requestsOf(b)}
	head, err := bucket.ReadHead(t, scanner.Requests)
	if head == nil {
		return nil, err
	}
	s := &Store{Head: head}
	s.Checkpoint, s.Image, err = head.ReadAsOf(scanner, time)
	if err != nil {
		return nil, err
	}
	return s, nil
}

// Verify sets the Damage, which a restore has to know. It checks that all objects exist, and reads those that the new
// cluster has to download: a damaged backup would keep its partition offline, and a damaged tail would stop its
// uploads. s may be nil.
func (s *Store) Verify(t *env.Task, b *config.Broker) (err error) {
	if s == nil {
		return nil
	}
	v := bucket.Verifier{Scanner: tier.Scanner{Task: t, Requests: requestsOf(b)}, Image: s.Image}
	v.ReadsContent = func(p meta.PartitionKey, o *meta.RemoteObject) bool {
		return o.IsInPack() || s.Image.TopicByID(p.Topic).RemoteLog(p.Index).Kind == meta.Backup
	}
	s.Damage, err = v.Run(nil)
	return err
}

// isEarlier reports whether the store has a later checkpoint than the one that is restored.
func (s *Store) isEarlier() bool { return s != nil && s.Checkpoint.Version < s.Head.Version }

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
	at := d.Store.Checkpoint.Source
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
	case d.Store.isEarlier() && len(d.logs.topics) > 0 && !d.Force:
		return errors.New("the nodes have records that are newer than this checkpoint, and may have deleted others " +
			"that it lacks. Empty their directories to go back to that time, or add --force to accept gaps")
	case id != "" && id != d.Store.Head.ClusterID:
		return fmt.Errorf("%s has cluster %.100s, and the nodes or their cluster.id have %s. "+
			"Correct the settings, or empty the directories of nodes that were started as a new cluster",
			url, d.Store.Head.ClusterID, id)
	default:
		d.plan.ClusterID, d.plan.Head, d.plan.IsTrial = d.Store.Head.ClusterID, d.Store.Head, d.IsTrial
		d.plan.AsOf, d.keepsRestoredEnds = d.Store.Checkpoint.Time, d.Restore && d.Store.hasUnloweredOffsets()
		d.damage = map[meta.PartitionKey][]meta.RemoteDamage{}
		for _, damage := range d.Store.Damage {
			d.damage[damage.Partition] = append(d.damage[damage.Partition], damage)
		}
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
	if !d.keepsRestoredEnds {
		l.IsRestored, l.RestoredEnd = false, 0
	}
	if d.Store.isEarlier() {
		l.Version = d.plan.Log.Offset // so that the objects are deleted that were uploaded after the checkpoint
	}
	return l
}

// hasUnloweredOffsets reports whether a backup has offsets of groups that the last restore had to lower, and not yet
// the lowered ones. The ends of that restore then still count: the offsets after them belong to other records now.
func (s *Store) hasUnloweredOffsets() bool {
	for _, name := range []string{meta.OffsetsTopic, meta.ShareStateTopic} {
		t := cmp.Or(s.Image.Topic(name), &meta.Topic{})
		for _, p := range t.Partitions {
			if l := t.RemoteLog(p.Index); l.HasRecords() && (l.IsRestored || l.End() < l.RestoredEnd) {
				return true
			}
		}
	}
	return false
}

// skipDamage lets the remote log of a restored partition begin after records that the store lacks. A tiered log keeps
// a gap in its middle: its readers get errors there, and the objects can be put back. A log ends before a
// damaged tail, which would stop its uploads.
func (d *decision) skipDamage(key meta.PartitionKey, outcome *Partition) {
	for _, damage := range d.damage[key] {
		outcome.Missing = append(outcome.Missing, damage)
		l := &outcome.Remote
		if l.HasTail() && damage.To > l.Tail.Base {
			*l = l.WithoutTail()
		}
		if damage.From < l.End() && (l.Kind == meta.Backup || damage.From <= l.Start) {
			l.Start = max(l.Start, min(damage.To, l.End()))
		}
	}
}

// checkDamage returns an error if a restored partition lacks records, unless the request allows that.
func (d *decision) checkDamage() error {
	if missing := d.plan.describeMissing(); missing != "" && !d.AllowsMissing {
		return fmt.Errorf("%sPut the objects back, choose another checkpoint with --as-of, "+
			"or restore the rest with --allow-missing", missing)
	}
	return nil
}

// restore lets a partition without a surviving replica continue with what the store has. One replica becomes
// the leader, and notices that it has to restore its log.
func (d *decision) restore(r *meta.PartitionRecord, outcome *Partition) {
	outcome.Outcome = Restored
	d.skipDamage(meta.PartitionKey{Topic: r.TopicID, Index: r.PartitionID}, outcome)
	isDisabled, _ := d.image.Configs(meta.ResourceTopic, outcome.Topic).Get("remote.log.copy.disable")
	if outcome.Remote.Kind == meta.Backup && strings.EqualFold(strings.TrimSpace(isDisabled), "true") {
		outcome.Remote = meta.RemoteLog{Version: d.plan.Log.Offset} // the old leader was about to drop it
	}
	if l := &outcome.Remote; !l.IsRestored || l.End() < l.RestoredEnd {
		l.IsRestored, l.RestoredEnd = true, l.End()
	}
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
