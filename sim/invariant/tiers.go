package invariant

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/record"
	"odradek/node/tier"
	"odradek/node/tier/bucket"
	"odradek/sim/exemption"
	"odradek/sim/workload/tiered"
	"odradek/sim/world"
)

// Every committed record above the log start is in at least one tier, for the cluster and for a restore:
//
//   - The objects that the newest metadata or any checkpoint of the head name exist, and have the committed batches.
//   - A replica of a tiered topic deletes only what the checkpoint has, or what is deleted in both tiers.
//   - The head lists only damage that has happened, and keeps its checkpoints long enough (tiers_history.go).

// storeView is what the Checker knows about the object store.
type storeView struct {
	checkpoints []checkpointView               // that the head lists, the oldest first
	seen        map[string][]meta.RemoteObject // the objects that were checked, by key, with the entries of pages

	hasLostCheckpoint bool              // one was damaged at rest, so the history may have a gap
	owners            []quorum.Identity // that have written heads
}

func (v *storeView) isSeen(key string) bool {
	_, isSeen := v.seen[key]
	return isSeen
}

// checkpointView is a checkpoint with its metadata.
type checkpointView struct {
	bucket.Checkpoint
	image *meta.Image
}

// remoteView is what the Checker knows about the remote log of a partition.
type remoteView struct {
	newest      meta.RemoteLog
	tail        meta.RemoteObject // the last one that was checked
	deletable   int64             // local records before this offset may be deleted
	restoredEnd int64             // the records before it were committed by the cluster that this one was restored from
	isTiered    bool              // remote.storage.enable, with uploads
	wasTiered   bool              // remote.storage.enable, at any time
	wasLocal    bool              // isTiered was false at some time, so that retention could delete without an upload
}

func (p *partitionState) metaKey() meta.PartitionKey {
	return meta.PartitionKey{Topic: p.topic, Index: p.index}
}

// checkRemote checks the remote log of a partition in the newest metadata.
func (x *Checker) checkRemote(n *world.Node, p *partitionState, l *meta.RemoteLog, configs map[string]string) error {
	v := &p.remote
	v.isTiered = configs["remote.storage.enable"] == "true" && configs["remote.log.copy.disable"] != "true"
	v.wasLocal = v.wasLocal || !v.isTiered
	v.wasTiered = v.wasTiered || configs["remote.storage.enable"] == "true"
	if *l == v.newest {
		return nil
	}
	x.count(Uploads, l.List.End > v.newest.List.End)
	if l.Kind == meta.Tiered && v.newest.Kind == meta.Tiered && l.Start < v.newest.Start && !p.mayLoseCommitted {
		return p.violation("log-start-fell", "the remote log began at %d, and begins at %d", v.newest.Start, l.Start)
	}
	v.newest = *l
	if l.Kind == meta.Tiered {
		v.deletable = max(v.deletable, l.Start)
		keepsAll := x.w.NothingDeleted && !strings.HasPrefix(p.name, tiered.AgedTopic)
		if keepsAll && l.Start > 0 && !v.wasLocal && !p.mayLoseCommitted {
			return p.violation("log-start-moved", "the remote log begins at %d, but no records were deleted", l.Start)
		}
	}
	if l.List.End > max(p.highestWatermark, v.restoredEnd) && !p.mayLoseCommitted {
		return p.violation("uncommitted-uploaded", "the store has records up to %d, and they are committed up to %d",
			l.List.End, p.highestWatermark)
	}
	return x.checkObjects(n, p, l.Roots())
}

// checkObject checks that an object exists. If it is new, it checks its content, and the objects that it lists.
func (x *Checker) checkObject(n *world.Node, p *partitionState, o *meta.RemoteObject) error {
	key := tier.KeyOf(p.metaKey(), o)
	data, exists := x.w.Store.Intact(key)
	if !exists {
		return p.violation("object-missing", "the metadata name %s", key)
	}
	if o.IsInPack() { // the key does not identify it
		if p.remote.tail == *o {
			return nil
		}
		x.count(SharedPacks, x.store.isSeen(key))
		p.remote.tail, data = *o, data[min(int(o.Position), len(data)):]
	} else if x.store.isSeen(key) {
		return nil
	}
	if o.Level == 0 {
		x.store.seen[key] = nil
		return cmp.Or(x.checkSegment(n, p, o, data[:min(int(o.Bytes), len(data))]), x.checkSummary(p, o, data))
	}
	objects, err := tier.DecodePage(data, o)
	if err != nil {
		return p.violation("object-damaged", "%s: %v", key, err)
	}
	x.store.seen[key] = objects
	return x.checkObjects(n, p, objects)
}

// checkObjects checks the roots of a log, or the entries of a page.
func (x *Checker) checkObjects(n *world.Node, p *partitionState, objects []meta.RemoteObject) error {
	mayHaveGaps := p.remote.wasLocal || p.mayLoseCommitted || x.w.Exempts(exemption.LostMetadata, x.w.LosesMetadata)
	for i := range objects {
		if i > 0 && objects[i].Base != objects[i-1].End && !mayHaveGaps {
			return p.violation("gap-in-store", "the offsets %d to %d are missing", objects[i-1].End, objects[i].Base-1)
		}
		if err := x.checkObject(n, p, &objects[i]); err != nil {
			return err
		}
	}
	return nil
}

// checkSegment compares uploaded batches with those of the replicas.
func (x *Checker) checkSegment(n *world.Node, p *partitionState, o *meta.RemoteObject, batches []byte) (err error) {
	next := o.Base
	for b, bad := range record.Batches(batches) {
		if bad != nil || record.Check(b) != nil || b.BaseOffset() > next || b.NextOffset() <= next {
			break
		}
		next = b.NextOffset()
		if p.remote.newest.Kind == meta.Tiered && !p.mayLoseCommitted && !p.remote.wasLocal {
			x.checkBatch(p, b, n, &err)
		}
	}
	if next != o.End {
		return p.violation("object-damaged", "the uploaded batch at offset %d is damaged", next)
	}
	return err
}

// names reports whether one of some objects has a name, or lists an object that has it.
func (x *Checker) names(p *partitionState, objects []meta.RemoteObject, name tier.Name) bool {
	return slices.ContainsFunc(objects, func(o meta.RemoteObject) bool {
		mayList := o.Base <= name.Base && name.Base < o.End
		return o.Nonce == name.Nonce || (mayList && x.names(p, x.store.seen[tier.KeyOf(p.metaKey(), &o)], name))
	})
}

// storeChanged checks a change of the store.
func (x *Checker) storeChanged(key string) error {
	data, exists := x.w.Store.Object(key)
	if key == bucket.HeadKey {
		return x.checkHead(data)
	}
	if exists || !x.store.isSeen(key) {
		return nil
	}
	name, _ := tier.ParseName(key)
	x.count(RemoteDeletions, true)
	for _, c := range x.store.checkpoints {
		if c.Key == key {
			return fmt.Errorf("needed-object-deleted: the head names %s", key)
		}
	}
	for _, p := range x.inOrder {
		if !strings.HasPrefix(key, tier.TopicsDir+p.topic.String()) && !strings.HasPrefix(key, tier.PacksDir) {
			continue
		}
		if x.topicExists(p) && x.names(p, p.remote.newest.Roots(), name) {
			return p.violation("needed-object-deleted", "the metadata name %s", key)
		}
		for _, c := range x.store.checkpoints {
			if t := c.image.TopicByID(p.topic); t != nil && x.names(p, t.RemoteLog(p.index).Roots(), name) {
				return p.violation("needed-object-deleted", "the checkpoint %s names %s", c.Key, key)
			}
		}
	}
	return nil
}

// checkHead checks that a restore would find all that it needs.
func (x *Checker) checkHead(data []byte) error {
	head, err := bucket.DecodeHead(data)
	if err != nil {
		return fmt.Errorf("object-damaged: %w", err)
	}
	for _, d := range head.Damage {
		if !tiered.Covers(x.w.Store.EverDamaged, d) {
			return fmt.Errorf("false-damage: the head lists %+v", d)
		}
	}
	if !slices.Contains(x.store.owners, head.Owner.Identity) {
		x.store.owners = append(x.store.owners, head.Owner.Identity)
	}
	x.count(NoticedDamage, len(head.Damage) > 0)
	old := x.store.checkpoints
	isDamaged := func(c checkpointView) bool { return x.w.Store.IsDamaged(c.Key) }
	x.store.hasLostCheckpoint = x.store.hasLostCheckpoint || slices.ContainsFunc(old, isDamaged)
	if len(old) > 0 && head.Version < old[len(old)-1].Version {
		return fmt.Errorf("checkpoint-went-back: from version %d to %d", old[len(old)-1].Version, head.Version)
	}
	x.store.checkpoints = nil
	for _, c := range head.All() {
		view := checkpointView{Checkpoint: c}
		if at := slices.IndexFunc(old, func(v checkpointView) bool { return v.Key == c.Key }); at >= 0 {
			view.image = old[at].image
		} else {
			data, _ = x.w.Store.Intact(c.Key)
			view.image, err = c.Decode(data, func() error { return nil })
		}
		if err != nil {
			return fmt.Errorf("object-damaged: %w", err)
		}
		x.store.checkpoints, x.store.seen[c.Key] = append(x.store.checkpoints, view), nil
	}
	image := x.store.checkpoints[len(head.Earlier)].image
	for _, p := range x.inOrder {
		if t := image.TopicByID(p.topic); t != nil && t.RemoteLog(p.index).Kind == meta.Tiered {
			p.remote.deletable = max(p.remote.deletable, t.RemoteLog(p.index).End())
		}
	}
	return x.checkHistory(old)
}

// checkLocalStart checks the start of a replica whose topic has always been tiered.
func (x *Checker) checkLocalStart(n *world.Node, p *partitionState, start int64) error {
	x.count(LocalDeletions, start > max(p.start, p.remote.newest.Start))
	if start > p.remote.deletable && !p.remote.wasLocal && !p.mayLoseCommitted && x.topicExists(p) {
		return p.violation("deleted-before-upload", "the log of node %d begins at %d, but a restore would end at %d",
			id(n), start, p.remote.deletable)
	}
	p.start = max(p.start, start)
	return nil
}

// checkGarbage checks, after all faults have ended, that dropped objects were deleted. Leftovers of failed uploads
// count if audits are frequent.
func (x *Checker) checkGarbage() error {
	for _, p := range x.inOrder {
		l := &p.remote.newest
		for _, key := range x.w.Store.Keys(fmt.Sprintf("%s%v/%d/", tier.TopicsDir, p.topic, p.index)) {
			name, _ := tier.ParseName(key)
			isUnused := !x.topicExists(p) || (name.Version < l.Version && !x.names(p, l.Roots(), name))
			if isUnused && (x.store.isSeen(key) || x.w.Knobs.AuditPeriod > 0) {
				return p.violation("object-not-deleted", "nothing needs %s", key)
			}
		}
	}
	return x.checkUnusedPacks()
}

// checkUnusedPacks is checkGarbage for packs. One with a damaged header stays.
func (x *Checker) checkUnusedPacks() error {
	for _, key := range x.w.Store.Keys(tier.PacksDir) {
		name, _ := tier.ParseName(key)
		data, _ := x.w.Store.Object(key)
		entries, err := tier.DecodePackHeader(data)
		mayBeNeeded := func(e tier.PackEntry) bool {
			at := slices.IndexFunc(x.inOrder, func(p *partitionState) bool { return p.metaKey() == e.Partition })
			if at < 0 {
				return true
			}
			l := &x.inOrder[at].remote.newest
			return x.topicExists(x.inOrder[at]) && (e.Version >= l.Version || l.Tail.Nonce == name.Nonce)
		}
		isUnused := err == nil && !slices.ContainsFunc(entries, mayBeNeeded)
		if isUnused && (x.store.isSeen(key) || x.w.Knobs.AuditPeriod > 0) {
			return fmt.Errorf("object-not-deleted: nothing needs %s", key)
		}
	}
	return nil
}
