package invariant

import (
	"fmt"
	"slices"

	"odradek/node/meta"
)

// snapshotInterval is the least number of records between two checks of a snapshot.
const snapshotInterval = 48

func (x *Checker) checkSnapshotAtTimes(im *meta.Image) error {
	if im.Version() < x.snapshotVersion+snapshotInterval {
		return nil
	}
	x.snapshotVersion = im.Version()
	return checkSnapshot(im)
}

// checkSnapshot checks that an image stays the same if it is written to a snapshot and loaded. Comparing the records
// of snapshots, as compareImages does, cannot show what they leave out.
func checkSnapshot(im *meta.Image) error {
	loaded := meta.NewImage()
	for r := range im.Records() {
		decoded, err := meta.Decode(meta.Encode(nil, r))
		if err == nil {
			err = loaded.Replay(loaded.Version()+1, decoded)
		}
		if err != nil {
			return fmt.Errorf("snapshot-differs: that of version %d cannot be loaded: %w", im.Version(), err)
		}
	}
	want, got := append(describeImage(im), "nothing"), append(describeImage(loaded), "nothing")
	for i := range min(len(want), len(got)) {
		if want[i] != got[i] {
			return fmt.Errorf("snapshot-differs: at version %d it has %s instead of %s", im.Version(), got[i], want[i])
		}
	}
	return nil
}

// describeImage returns a line for each part of an image.
func describeImage(im *meta.Image) (lines []string) {
	add := func(values ...any) { lines = append(lines, fmt.Sprint(values...)) }
	add("features ", slices.Collect(im.FinalizedFeatures()), " next producer id ", im.NextProducerID())
	add(im.PartitionCount(), " partitions")
	for b := range im.Brokers() {
		own := *b
		own.Rack = nil
		if b.Rack != nil {
			add("rack ", *b.Rack)
		}
		add("broker ", own)
	}
	for t := range im.Topics() {
		add("topic ", *t)
	}
	kinds := []int8{meta.ResourceTopic, meta.ResourceBroker, meta.ResourceGroup, meta.ResourceClientMetrics}
	for _, kind := range kinds {
		for _, name := range im.ConfiguredNames(kind) {
			add("configs of ", name, im.Configs(kind, name))
		}
	}
	for _, e := range im.Quotas().Entities() {
		add("quotas of ", e, im.Quotas().Rates(e))
	}
	for _, c := range im.Credentials() {
		add("user ", c.User, c.Mechanism, c.Iterations, c.Salt, c.StoredKey, c.ServerKey)
	}
	for _, e := range im.ACLs().All() {
		add("ACL ", e.ID, e.ACL)
	}
	return lines
}
