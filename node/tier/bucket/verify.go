package bucket

import (
	"fmt"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/tier"
)

// Verifier finds the records that a checkpoint names, and that the store lacks. It reads all pages, and compares the
// segments with a listing.
type Verifier struct {
	tier.Scanner
	Image *meta.Image
	// ReadsContent reports whether the checksums of a segment are verified, too. nil: of none.
	ReadsContent func(p meta.PartitionKey, segment *meta.RemoteObject) bool

	packs    map[int64]int64 // sizes by nonce
	damage   []meta.RemoteDamage
	verified map[meta.PartitionKey]bool
}

// Run verifies one topic, or with nil all. It returns the damaged ranges; those of a partition ascend.
func (v *Verifier) Run(only *meta.Topic) ([]meta.RemoteDamage, error) {
	dir := tier.TopicsDir
	if only != nil {
		dir += only.ID.String() + "/"
	}
	if _, err := v.listPacks(); err != nil {
		return nil, err
	}
	if err := v.EachPartition(dir, v.verifyPartition); err != nil {
		return nil, err
	}
	return v.finish(only)
}

// listPacks returns all packs, and keeps their sizes for verifyPartition.
func (v *Verifier) listPacks() ([]tier.Listed, error) {
	packs, err := v.ListPacks()
	v.packs = map[int64]int64{}
	for _, o := range packs {
		v.packs[o.Nonce] = o.Size
	}
	return packs, err
}

// finish verifies the partitions of which the listing had no object.
func (v *Verifier) finish(only *meta.Topic) ([]meta.RemoteDamage, error) {
	for t := range v.Image.Topics() {
		for i := range t.Partitions {
			p := meta.PartitionKey{Topic: t.ID, Index: t.Partitions[i].Index}
			if v.verified[p] || (only != nil && t != only) {
				continue
			}
			if err := v.verifyPartition(p, nil); err != nil {
				return nil, err
			}
		}
		if err := v.Task.Yield(); err != nil {
			return nil, err
		}
	}
	return v.damage, nil
}

// verifyPartition verifies a partition that has these objects.
func (v *Verifier) verifyPartition(p meta.PartitionKey, objects []tier.Listed) error {
	t := v.Image.TopicByID(p.Topic)
	if t == nil || !t.RemoteLog(p.Index).HasRecords() {
		return nil
	}
	if v.verified == nil {
		v.verified = map[meta.PartitionKey]bool{}
	}
	v.verified[p] = true
	l, sizes := t.RemoteLog(p.Index), map[int64]int64{} // by nonce
	for _, o := range objects {
		sizes[o.Nonce] = o.Size
	}
	return v.Walk(p, l.Roots(), func(o *meta.RemoteObject, err error) error {
		if o.End <= l.Start {
			return nil
		}
		if o.Level == 0 {
			err = v.verifySegment(p, o, sizes)
		}
		if !tier.IsDamage(err) {
			return err
		}
		v.add(
			meta.RemoteDamage{
				Partition: p,
				From:      max(o.Base, l.Start),
				To:        o.End,
				Version:   l.Version,
				Cause:     err.Error(),
			},
		)
		return nil
	})
}

func (v *Verifier) verifySegment(p meta.PartitionKey, o *meta.RemoteObject, sizes map[int64]int64) (err error) {
	if o.IsInPack() {
		sizes = v.packs
	}
	switch size, exists := sizes[o.Nonce]; {
	case !exists:
		return fmt.Errorf("%s: %w", tier.KeyOf(p, o), env.ErrNoObject)
	case size < int64(o.Position)+o.Bytes+int64(o.IndexBytes):
		return fmt.Errorf("%s has only %d bytes: %w", tier.KeyOf(p, o), size, tier.ErrDamaged)
	case v.ReadsContent != nil && v.ReadsContent(p, o):
		_, err = v.ReadSegment(p, o)
	}
	return err
}

// add adds a range, or extends the last one.
func (v *Verifier) add(d meta.RemoteDamage) {
	if last := len(v.damage) - 1; last >= 0 && v.damage[last].Partition == d.Partition && v.damage[last].To == d.From {
		v.damage[last].To = d.To
		return
	}
	v.damage = append(v.damage, d)
}
