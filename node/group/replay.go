package group

import "fmt"

// Replay applies one record: of the log while the coordinator is loading, later those that
// it writes itself. Offsets of a transaction are pending until its marker (see ReplayMarker).
// If the record cannot be parsed, Replay returns an error and changes nothing. It keeps no
// reference to the record's bytes.
//
// Records of unknown types are ignored, as in Kafka.
func (c *Coordinator) Replay(r Record, from Origin) error {
	kind, err := recordType(r.Key)
	if err != nil {
		return err
	}
	switch kind {
	case keyOffsetV0, keyOffset:
		err = c.replayOffset(r, from.Producer)
	case keyClassicMetadata:
		err = c.replayClassic(r)
	case keyConsumerMetadata, keyConsumerPartitionMetadata, keyMemberMetadata, keyTargetMetadata, keyTargetAssignment,
		keyCurrentAssignment, keyResolvedRegex:
		err = c.replayConsumer(kind, r)
	case keyShareMemberMetadata, keyShareMetadata, keyShareTargetMetadata, keyShareTargetAssignment,
		keyShareCurrentAssignment, keyShareStatePartitions:
		err = c.shares.replay(kind, r)
	default:
		return nil
	}
	if err != nil {
		return fmt.Errorf("record type %d: %w", kind, err)
	}
	if kind > keyOffset {
		c.countRecord(kind, r)
	}
	return nil
}

// write adds a record to the step's batch and applies it. The caller has checked that it
// fits (fitsBatch).
func (c *Coordinator) write(r Record) {
	c.assertStored(r)
	c.room.Take(r)
	c.out.Records = append(c.out.Records, r)
	if err := c.Replay(r, Origin{Timestamp: c.now.Wall, Producer: c.out.Producer}); err != nil {
		panic("group: cannot replay a record that this coordinator wrote: " + err.Error())
	}
}
