package wire

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Tag is the number of an optional field in our own requests and responses.
type Tag uint32

// The optional fields. A number is never used again.
const (
	// VersionTag has the version of the sender, in Raft and MetadataPull.
	VersionTag Tag = 0
	// PositionTag has the position of the sender's metadata log, see WithPosition.
	PositionTag Tag = 10
)

// Tags are the optional fields after the body of one of our own messages. A node ignores those that it does not
// know, so they may be sent before an upgrade is finalized. Each is:
//
//	uvarint tag | uvarint size | value
type Tags []byte

// Set adds a field. Call it at most once for each tag.
func (t *Tags) Set(tag Tag, value []byte) {
	*t = binary.AppendUvarint(*t, uint64(tag))
	*t = binary.AppendUvarint(*t, uint64(len(value)))
	*t = append(*t, value...)
}

// Get returns the value of a field, which refers to t. It returns nil if the field is absent, or follows one that
// is malformed.
func (t Tags) Get(tag Tag) []byte {
	for r := (kbin.Reader{Src: t}); len(r.Src) > 0; {
		found := Tag(r.Uvarint())
		value := r.Span(int(r.Uvarint()))
		if !r.Ok() {
			return nil
		}
		if found == tag {
			return value
		}
	}
	return nil
}

// TaggedField returns a tagged field that Odradek adds to a message of Kafka, and whether the message has it.
func TaggedField(tags *kmsg.Tags, tag uint32) (field []byte, found bool) {
	tags.Each(func(key uint32, value []byte) {
		if key == tag {
			field, found = value, true
		}
	})
	return field, found
}
