package meta

import (
	"fmt"
	"math"

	"odradek/node/config"
)

// LevelFeature is the feature that says which of Odradek's own formats the nodes may write: files, metadata
// records and requests. It is finalized like Kafka's features (KIP-584), and never lowered.
const LevelFeature = "odradek.version"

// Level is a level of LevelFeature. A binary reads all levels up to its LatestLevel. It writes nothing that a binary
// of the finalized level cannot read, so that it can be replaced by that one. See docs/operate/upgrades.md.
type Level int16

// The levels. A release that adds a format adds a level.
const (
	// FirstLevel is the lowest level of a cluster.
	FirstLevel Level = 1
	// LatestLevel is the highest level that this binary supports.
	LatestLevel = FirstLevel
	// TestLevel stands for the next release, so that upgrades can be tested. It adds testRecord.
	TestLevel = LatestLevel + 1
)

// SupportedLevel returns the highest level that a node supports.
func SupportedLevel(settings *config.Broker) Level {
	if settings.HasTestLevel {
		return TestLevel
	}
	return LatestLevel
}

// testRecord is the format of TestLevel. It follows each registration of a broker, and changes nothing.
type testRecord struct{}

const testRecordType = 32000

func (*testRecord) recordType() recordType { return recordType{testRecordType, 0} }
func (*testRecord) fields(c *codec)        { c.taggedFields() }
func (*testRecord) level() Level           { return TestLevel }

// Level returns the finalized level.
func (im *Image) Level() Level { return Level(im.features[LevelFeature]) }

// Finalized reports whether the formats of a level may be written. Once true, it stays true. It is false until the
// record that finalizes the level is replayed, so also early in the start of a node.
func (im *Image) Finalized(l Level) bool { return im.Level() >= l }

// LevelRecord returns the record that finalizes a level.
func LevelRecord(l Level) Record { return &FeatureLevelRecord{LevelFeature, int16(l)} }

// LevelOf returns the lowest level at which a record may be written. A type that FirstLevel does not have
// has a method level.
func LevelOf(r Record) Level {
	if newer, ok := r.(interface{ level() Level }); ok {
		return newer.level()
	}
	return FirstLevel
}

// CheckLevels returns an error if one of the records needs a level that neither the image nor a record before it
// finalizes.
func (im *Image) CheckLevels(records []Record) error {
	finalized := max(im.Level(), FirstLevel)
	for _, r := range records {
		if f, ok := r.(*FeatureLevelRecord); ok && f.Name == LevelFeature {
			finalized = Level(f.Level)
		}
		if needed := LevelOf(r); needed > finalized {
			return fmt.Errorf("%T needs %s %d, and the finalized level is %d", r, LevelFeature, needed, finalized)
		}
	}
	return nil
}

// NeedsNewerBinary returns a phrase such as "a record of type 99" if the value of a record has a type or a version
// that the supported level does not have, or finalizes a higher level. Otherwise it returns "", also for a malformed
// value. It decodes the fields only of a FeatureLevelRecord.
func NeedsNewerBinary(value []byte, supported Level) string {
	c := newDecoder(value)
	frame, key, version := c.uvarint(), c.uvarint(), c.uvarint()
	if c.err != nil || frame < frameVersion {
		return ""
	}
	r := newRecord(int16(min(key, math.MaxInt16)))
	switch {
	case frame > frameVersion:
		return fmt.Sprintf("a record of frame version %d", frame)
	case r == nil || LevelOf(r) > supported:
		return fmt.Sprintf("a record of type %d", key)
	case version > uint64(r.recordType().version):
		return fmt.Sprintf("a record of type %d, version %d", key, version)
	}
	if _, isFeature := r.(*FeatureLevelRecord); isFeature {
		r, _ = Decode(value)
	}
	if f, ok := r.(*FeatureLevelRecord); ok && f.Name == LevelFeature && Level(f.Level) > supported {
		return fmt.Sprintf("the finalized level %d", f.Level)
	}
	return ""
}

// LatestLevel returns the highest level that the broker has registered.
func (b *Broker) LatestLevel() Level {
	for _, f := range b.Features {
		if f.Name == LevelFeature {
			return Level(f.Max)
		}
	}
	return 0
}
