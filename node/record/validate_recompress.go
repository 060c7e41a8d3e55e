package record

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
)

// recompress gives a valid batch the codec that the topic requires. The bytes of the records are
// the same for every codec; of the header only attributes, length and CRC change.
func recompress(v *Validated, r *Rules) error {
	source := v.Batch.Codec()
	target, err := r.CompressionType.Target(source)
	if err != nil {
		return formatProduceError(err)
	}
	if target == source {
		return nil
	}
	c := r.compressor()
	defer c.release()
	plain, err := c.reader(source, v.Batch[HeaderSize:])
	if err != nil {
		return formatProduceError(err)
	}
	out := append(make([]byte, 0, len(v.Batch)), v.Batch[:HeaderSize]...)
	out, err = c.compressFrom(out, plain, target, r.Levels, r.MaxMessageBytes)
	if errors.Is(err, ErrTooLarge) {
		return newProduceError(kerr.MessageTooLarge,
			"after compression with %v the record batch exceeds max.message.bytes %d", target, r.MaxMessageBytes)
	}
	if err != nil {
		return formatProduceError(err)
	}
	v.Batch, v.Recompressed = sealBatch(out, target), true
	return nil
}

// sealBatch sets length, codec and CRC to match the records that follow the header.
func sealBatch(b Batch, codec Codec) Batch {
	be.PutUint32(b[atLength:], uint32(len(b)-Overhead))
	be.PutUint16(b[atAttributes:], uint16(b.Attributes()&^codecMask|int16(codec)))
	b.setCRC()
	return b
}
