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

// recordsPerStep is how many records are encoded before other events get their turn.
const recordsPerStep = 2000

func encodeCheckpoint(t *env.Task, records []meta.Record) (data []byte, err error) {
	var value []byte
	for i, r := range records {
		value = meta.Encode(value[:0], r)
		data = kbin.AppendBytes(data, value)
		if i%recordsPerStep == recordsPerStep-1 {
			if err := t.Yield(); err != nil {
				return nil, err
			}
		}
	}
	return data, nil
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
