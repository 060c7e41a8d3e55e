package record

import "fmt"

// ControlType is the type of a control record, stored in its key.
type ControlType int16

// Types of the control records that end a transaction.
const (
	Abort  ControlType = 0
	Commit ControlType = 1
)

// Marker returns the control record that ends a transaction (KIP-98):
//
//	key:   int16 version 0 | int16 type
//	value: int16 version 0 | int32 coordinator epoch
func Marker(t ControlType, coordinatorEpoch int32, timestamp int64) Record {
	key := be.AppendUint16(make([]byte, 2, 4), uint16(t))
	value := be.AppendUint32(make([]byte, 2, 6), uint32(coordinatorEpoch))
	return Record{Timestamp: timestamp, Key: key, Value: value}
}

// ParseControl returns the type of a control record from its key. Callers have to ignore unknown
// types. It returns ErrRecords if the key is malformed.
func ParseControl(key []byte) (ControlType, error) {
	if len(key) < 4 || int16(be.Uint16(key)) < 0 {
		return 0, fmt.Errorf("control record key %x: %w", key, ErrRecords)
	}
	return ControlType(be.Uint16(key[2:])), nil
}

// ParseMarker returns the coordinator epoch from the value of a transaction marker, or ErrRecords
// if the value is malformed.
func ParseMarker(value []byte) (coordinatorEpoch int32, err error) {
	if len(value) < 6 || int16(be.Uint16(value)) < 0 {
		return 0, fmt.Errorf("marker value %x: %w", value, ErrRecords)
	}
	return int32(be.Uint32(value[2:])), nil
}

// NewMarkerBatch returns a batch with the record that ends a producer's transaction. now is in ms.
func NewMarkerBatch(
	producerID int64, epoch int16, t ControlType, coordinatorEpoch int32, now int64,
) (Validated, error) {
	b := NewBuilder(nil)
	b.ProducerID, b.ProducerEpoch, b.Transactional, b.Control = producerID, epoch, true, true
	b.Append(Marker(t, coordinatorEpoch, now))
	built, err := b.Build()
	return Validated{
		Batch: built, Count: 1, Max: TimestampOffset{Timestamp: now}, AppendTime: NoTimestamp, Coordinator: true,
	}, err
}

// ReadMarkerBatch returns how a batch ends a transaction. It reports false for other batches, and for
// control records of other types.
func ReadMarkerBatch(b Batch) (t ControlType, coordinatorEpoch int32, ok bool) {
	if !b.IsControl() || !b.IsTransactional() || b.Codec() != None || b.Count() == 0 || len(b) <= HeaderSize {
		return 0, 0, false
	}
	reader := Reader{batch: b, cur: cursor{buf: b[HeaderSize:]}}
	reader.next()
	r, err := reader.keyAndValue()
	if err == nil {
		t, err = ParseControl(r.Key)
	}
	if err != nil || (t != Commit && t != Abort) {
		return 0, 0, false
	}
	coordinatorEpoch, err = ParseMarker(r.Value)
	return t, coordinatorEpoch, err == nil
}
