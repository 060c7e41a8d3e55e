package tiered

import (
	"fmt"
	"time"

	"odradek/node/meta"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// Objects are damaged at rest during the workload, and stay so until the other faults have ended:
//
//	a checkpoint            --> the head drops it
//	records the leader has  --> it uploads them again
//	other records           --> the head lists them --> the operator puts the object back --> the head lists nothing

// auditTimeout is the time for each of these steps.
const auditTimeout = 30 * time.Second

// auditedSegments is the number of segments from which on an audit reads only some, and the others in later hours.
const auditedSegments = 256

// hasDamage reports whether objects are damaged in this run. Nodes that lose storage would need them for their repair.
func (x *Workload) hasDamage() bool {
	return x.Params.Tiered.Damages > 0 && x.World.Knobs.AuditPeriod > 0 && x.Conditions.KeepsStorage()
}

func (x *Workload) scheduleDamage() {
	w := x.World
	w.After(w.RandomDuration(x.Params.Length/4, x.Params.Length-time.Millisecond), func() {
		head, image := Head(w.Store), w.NewestImage()
		switch {
		case head == nil || image == nil || x.Stopped:
		case x.OneIn(5):
			DamageCheckpoint(w.Store, world.OneOf(w.Rand, head.Checkpoint, world.OneOf(w.Rand, head.All()...)))
		default:
			DamageOne(w, image)
		}
	})
}

// checkAudit reports an error unless the cluster notices all damage, and repairs what it can.
func (x *Workload) checkAudit() error {
	if !x.hasDamage() {
		return nil
	}
	if image := x.World.NewestImage(); image != nil && x.OneIn(2) { // the faults may have prevented earlier uploads
		DamageOne(x.World, image)
	}
	x.Eventually(auditTimeout, x.findUnhandledDamage)
	x.World.Store.PutBack()
	x.Eventually(auditTimeout, func() string {
		if head := Head(x.World.Store); head != nil && len(head.Damage) > 0 {
			return fmt.Sprintf("false-damage: all objects are intact again, but the head lists %+v", head.Damage[0])
		}
		return ""
	})
	return nil
}

// findUnhandledDamage describes a damaged object about which the cluster has something to do, or returns "".
func (x *Workload) findUnhandledDamage() string {
	store, image := x.World.Store, x.World.NewestImage()
	head := Head(store)
	if head == nil || image == nil {
		return ""
	}
	for _, c := range head.All() {
		if store.IsDamaged(c.Key) {
			return fmt.Sprintf("damage-not-noticed: the head names the damaged checkpoint %s", c.Key)
		}
	}
	readsAll := countSegments(image) < auditedSegments
	for _, o := range Objects(store, image) {
		switch {
		case !o.IsDamaged(store) || (!readsAll && o.NeedsReading(store)):
		case !Covers(head.Damage, o.Offsets):
			return fmt.Sprintf("damage-not-noticed: %s of %s is damaged, but the head lists %+v",
				o.Key, o.Topic.Name, head.Damage)
		case x.canUploadAgain(image, o):
			return fmt.Sprintf("damage-not-repaired: the leader has the records %d to %d of %s, which %s has lost",
				o.Offsets.From, o.Offsets.To-1, o.Topic.Name, o.Key)
		}
	}
	return ""
}

// NeedsReading reports whether a listing and the pages do not show the damage of an object.
func (o Object) NeedsReading(store *world.Store) bool {
	data, _ := store.Object(o.Key)
	return !o.IsPage && len(data) >= o.To
}

func countSegments(image *meta.Image) (n int64) {
	for t := range image.Topics() {
		for _, p := range t.Partitions {
			n += t.RemoteLog(p.Index).List.Segments
		}
	}
	return n
}

// canUploadAgain reports whether the leader has all records of an object, and may upload.
func (x *Workload) canUploadAgain(image *meta.Image, o Object) bool {
	isDisabled, _ := image.Configs(meta.ResourceTopic, o.Topic.Name).Get("remote.log.copy.disable")
	if isDisabled == "true" || o.Kind() == meta.Backup {
		return isDisabled != "true"
	}
	t := kafka.Partition{Topic: o.Topic.Name, TopicID: o.Topic.ID, Index: o.Offsets.Partition.Index}
	start := x.listOffset(x.client.Call, t, earliestLocal)
	return start >= 0 && start <= o.Offsets.From
}
