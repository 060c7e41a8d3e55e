package bucket

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kbin"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/storage/diskio"
	"odradek/node/tier"
)

// checkpointsDir has the checkpoints. Each is a sequence of metadata records, with an int32 size before each.
const checkpointsDir = "metadata/"

// stepBytes is how much is encoded before other events get their turn.
const stepBytes = 256 << 10

// encodeCheckpoint encodes the records twice: the first pass finds the size, so that the result is allocated once.
func encodeCheckpoint(t *env.Task, records []meta.Record) ([]byte, error) {
	const sizeBytes = 4
	size := 0
	if err := eachEncoded(t, records, func(value []byte) { size += sizeBytes + len(value) }); err != nil {
		return nil, err
	}
	data := make([]byte, 0, size)
	err := eachEncoded(t, records, func(value []byte) { data = kbin.AppendBytes(data, value) })
	return data, err
}

// eachEncoded calls visit with the value of each record, which is valid during the call.
func eachEncoded(t *env.Task, records []meta.Record, visit func(value []byte)) error {
	var value []byte
	bytes := 0
	for _, r := range records {
		value = meta.Encode(value[:0], r)
		visit(value)
		bytes += len(value)
		if bytes < stepBytes {
			continue
		}
		bytes = 0
		if err := t.Yield(); err != nil {
			return err
		}
	}
	return nil
}

// ReadCheckpoint returns the metadata that the head names.
func (h *Head) ReadCheckpoint(t *env.Task, r tier.Requests) (*meta.Image, error) {
	done, err := r.Do(t, env.Store{Kind: env.GetObject, Key: h.Checkpoint})
	if err != nil {
		return nil, err
	}
	return h.DecodeCheckpoint(done.Data)
}

// DecodeCheckpoint is ReadCheckpoint for the content of the object.
func (h *Head) DecodeCheckpoint(data []byte) (*meta.Image, error) {
	if diskio.Checksum(data) != h.Checksum {
		return nil, fmt.Errorf("%s: %w", h.Checkpoint, tier.ErrDamaged)
	}
	image := meta.NewImage()
	for in := (kbin.Reader{Src: data}); len(in.Src) > 0; {
		r, err := meta.Decode(in.Bytes())
		if err == nil {
			err = image.Replay(image.Version()+1, r)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", h.Checkpoint, err)
		}
	}
	return image, nil
}
