package record

// TimestampOffset is the largest timestamp seen and the offset of its first record (Kafka's
// TimestampOffset). Both change together, otherwise lookups by time are wrong.
type TimestampOffset struct {
	Timestamp int64 // ms, or NoTimestamp
	Offset    int64 // -1 while Timestamp is NoTimestamp
}

// NoTimestampOffset returns the initial value, before any record was observed.
func NoTimestampOffset() TimestampOffset { return TimestampOffset{Timestamp: NoTimestamp, Offset: -1} }

// Observe updates the value for the timestamp and offset of a record or a batch.
func (m *TimestampOffset) Observe(timestamp, offset int64) {
	if timestamp <= m.Timestamp {
		return
	}
	m.Timestamp = timestamp
	m.Offset = offset
}
