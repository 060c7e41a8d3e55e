package invariant

import (
	"fmt"
	"slices"

	"odradek/node/meta"
)

// snapshotInterval is the number of records after which a snapshot is checked again.
const snapshotInterval = 48

// snapshotChecks decides when a snapshot is checked: at an interval, and whenever the image has a part of a shape that
// no checked image had. Many fields are set only for a few records, such as those of a reassignment.
type snapshotChecks struct {
	version int64 // of the last check
	checked map[shape]bool
}

// shape says which optional fields a part of an image has.
type shape struct {
	part   string
	fields [8]bool
}

func (c *snapshotChecks) check(im *meta.Image) error {
	if c.checked == nil {
		c.checked = map[shape]bool{}
	}
	known := len(c.checked)
	c.addShapes(im)
	if len(c.checked) == known && im.Version() < c.version+snapshotInterval {
		return nil
	}
	c.version = im.Version()
	return checkSnapshot(im)
}

func (c *snapshotChecks) addShapes(im *meta.Image) {
	for t := range im.Topics() {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			c.checked[shape{"partition", [8]bool{len(p.Adding) > 0, len(p.Removing) > 0, len(p.ELR) > 0,
				len(p.LastKnownELR) > 0, p.Leader < 0, p.LeaderRecoveryState != 0, p.UncleanEpoch != 0}}] = true
		}
	}
	for b := range im.Brokers() {
		c.checked[shape{"broker", [8]bool{b.Fenced, b.InControlledShutdown, len(b.CordonedLogDirs) > 0,
			len(b.FullDirs.Scarce) > 0, len(b.FullDirs.Exhausted) > 0, len(b.MissingDirs) > 0}}] = true
	}
	for _, e := range im.Quotas().Entities() {
		c.checked[shape{"quota", [8]bool{e.User.IsSet, e.User.Value == "", e.ClientID.IsSet, e.ClientID.Value == "",
			e.IP.IsSet, e.IP.Value == ""}}] = true
	}
	previous := ""
	for _, user := range im.Credentials() {
		c.checked[shape{"user", [8]bool{user.Mechanism == 1, user.User == previous}}] = true
		previous = user.User
	}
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
		add("topic ", t.Name, t.ID, t.Partitions)
		for i := range t.Partitions {
			if l := t.RemoteLog(t.Partitions[i].Index); *l != (meta.RemoteLog{}) {
				add("remote log ", i, *l)
			}
		}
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
