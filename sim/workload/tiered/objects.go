package tiered

import (
	"bytes"
	"math"
	"slices"
	"strings"

	"odradek/node/meta"
	"odradek/node/tier"
	"odradek/node/tier/bucket"
	"odradek/sim/world"
)

// Object is a page or a segment with records that are not deleted.
type Object struct {
	Key      string
	From, To int // the bytes [From, To) are those that an audit verifies
	IsPage   bool
	Topic    *meta.Topic
	Offsets  meta.RemoteDamage // that are lost with it
}

// Kind returns the kind of the remote log that has the object.
func (o Object) Kind() meta.RemoteKind { return o.Topic.RemoteLog(o.Offsets.Partition.Index).Kind }

// Objects returns the objects that an image names, except those that only a damaged page lists.
func Objects(store *world.Store, image *meta.Image) (all []Object) {
	for t := range image.Topics() {
		for _, p := range t.Partitions {
			key := meta.PartitionKey{Topic: t.ID, Index: p.Index}
			for _, root := range t.RemoteLog(p.Index).Roots() {
				all = appendObjects(all, store, t, key, &root)
			}
		}
	}
	return all
}

func appendObjects(
	all []Object, store *world.Store, t *meta.Topic, p meta.PartitionKey, o *meta.RemoteObject,
) []Object {
	start, key := t.RemoteLog(p.Index).Start, tier.KeyOf(p, o)
	if o.End <= start {
		return all
	}
	offsets := meta.RemoteDamage{Partition: p, From: max(o.Base, start), To: o.End}
	if o.Level == 0 {
		from := int(o.Position)
		return append(all, Object{key, from, from + int(o.Bytes) + int(o.IndexBytes), false, t, offsets})
	}
	all = append(all, Object{key, 0, int(o.IndexBytes), true, t, offsets})
	if store.IsDamaged(key) {
		return all
	}
	data, _ := store.Object(key)
	entries, _ := tier.DecodePage(data, o) // package invariant reports other damage
	for i := range entries {
		all = appendObjects(all, store, t, p, &entries[i])
	}
	return all
}

// DamageOne damages a random object that an image names. Each partition is as likely as the others.
func DamageOne(w *world.World, image *meta.Image) {
	all := Objects(w.Store, image)
	if len(all) == 0 {
		return
	}
	var partitions []meta.PartitionKey
	for _, o := range all {
		partitions = append(partitions, o.Offsets.Partition)
	}
	p := world.OneOf(w.Rand, slices.Compact(partitions)...)
	o := world.OneOf(w.Rand, slices.DeleteFunc(all, func(o Object) bool { return o.Offsets.Partition != p })...)
	w.Store.Damage(o.Key, o.To)
	name, _ := tier.ParseName(o.Key)
	o.Offsets.From = name.Base // an earlier checkpoint may begin there
	w.Store.EverDamaged = append(w.Store.EverDamaged, o.Offsets)
	if !o.IsTail() {
		return
	}
	data, _ := w.Store.Intact(o.Key)
	entries, _ := tier.DecodePackHeader(data)
	for _, e := range entries { // the image need not have their tails
		if e.Partition != p {
			anyOffset := meta.RemoteDamage{Partition: e.Partition, To: math.MaxInt64}
			w.Store.EverDamaged = append(w.Store.EverDamaged, anyOffset)
		}
	}
}

// IsTail reports whether the object is a part of a pack.
func (o Object) IsTail() bool { return strings.HasPrefix(o.Key, tier.PacksDir) }

// IsDamaged reports whether the bytes of the object are damaged. Damage in a pack may hit only other tails.
func (o Object) IsDamaged(store *world.Store) bool {
	data, _ := store.Object(o.Key)
	intact, _ := store.Intact(o.Key)
	return store.IsDamaged(o.Key) && (len(data) < o.To || !bytes.Equal(data[o.From:o.To], intact[o.From:o.To]))
}

// DamageCheckpoint damages a checkpoint.
func DamageCheckpoint(store *world.Store, c bucket.Checkpoint) {
	data, _ := store.Object(c.Key)
	store.Damage(c.Key, len(data))
}

// Covers reports whether some ranges have all offsets of another one.
func Covers(ranges []meta.RemoteDamage, d meta.RemoteDamage) bool {
	for d.From < d.To {
		first := meta.RemoteDamage{Partition: d.Partition, From: d.From, To: d.From + 1}
		at := slices.IndexFunc(ranges, first.Overlaps)
		if at < 0 {
			return false
		}
		d.From = ranges[at].To
	}
	return true
}

// Head returns the head of the store, or nil.
func Head(store *world.Store) *bucket.Head {
	data, _ := store.Object(bucket.HeadKey)
	head, _ := bucket.DecodeHead(data)
	return head
}

// ImageOf returns the metadata of a checkpoint, also of one that was damaged at rest. Package invariant reports other
// damage; the result is then nil.
func ImageOf(store *world.Store, c bucket.Checkpoint) *meta.Image {
	data, _ := store.Intact(c.Key)
	image, _ := c.Decode(data, func() error { return nil })
	return image
}
