package bucket

import (
	"errors"
	"slices"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/tier"
)

// deletePacks deletes the packs of which all tails could be deleted if they were objects of their own: see
// deleteUnused. Only the metadata name tails, so no page is read.
func deletePacks(s tier.Scanner, packs []tier.Listed, roots []Checkpoint, images map[string]*meta.Image) error {
	used := map[string]bool{}
	for _, root := range roots {
		addPacksOf(images[root.Key], used)
	}
	mayBeNeeded := func(e tier.PackEntry) bool { return e.Version >= firstKeptVersion(e.Partition, roots[0], images) }
	var unused []string
	for _, pack := range packs {
		key := tier.PacksDir + pack.Name.String()
		if used[key] || pack.Version > roots[0].Version {
			continue
		}
		entries, err := s.ReadPackHeader(pack.Name)
		switch {
		case errors.Is(err, env.ErrNoObject):
		case errors.Is(err, tier.ErrDamaged):
			s.Task.Out().LogLimited(env.Warn, "%v. It is kept, because its partitions are unknown. Delete it by hand "+
				"if this message is repeated for longer than odradek.remote.delete.delay.ms", err)
		case err != nil:
			return err
		case !slices.ContainsFunc(entries, mayBeNeeded):
			unused = append(unused, key)
		}
	}
	return tier.Retry(func() error { return s.Requests.Delete(s.Task, unused) })
}

// addPacksOf adds the keys of the packs that an image names to a set.
func addPacksOf(image *meta.Image, keys map[string]bool) {
	for t := range image.Topics() {
		for i := range t.Partitions {
			if l := t.RemoteLog(t.Partitions[i].Index); l.HasTail() {
				keys[tier.KeyOf(meta.PartitionKey{}, &l.Tail)] = true
			}
		}
	}
}
