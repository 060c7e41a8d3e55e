package bucket

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kbin"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/storage/diskio"
	"odradek/node/tier"
)

// checkpointsDir has the checkpoints. Each is a sequence of metadata records, with an int32 size before each.
const checkpointsDir = "metadata/"

// Checkpoint describes a copy of all metadata.
type Checkpoint struct {
	Key      string
	Checksum uint32          // CRC-32C of the object
	Source   quorum.Position // of the metadata log from which it was made; differs from Head.Owner after a restore
	Version  int64           // of its image
	Time     int64           // at which it was made, in ms
	IsPinned bool            `json:",omitempty"` // it may be the only one with some deleted records
}

// stepBytes is how much is encoded or decoded before other events get their turn.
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

// Read returns the metadata of the checkpoint. For a missing or damaged one tier.IsDamage holds of the error.
func (c Checkpoint) Read(t *env.Task, r tier.Requests) (image *meta.Image, err error) {
	err = tier.Retry(func() error {
		done, err := r.Do(t, env.Store{Kind: env.GetObject, Key: c.Key})
		if err == nil {
			image, err = c.Decode(done.Data, t.Yield)
		}
		return err
	})
	return image, err
}

// Decode is Read for the content of the object. It calls yield between parts of the work, and stops at its error.
func (c Checkpoint) Decode(data []byte, yield func() error) (*meta.Image, error) {
	if diskio.Checksum(data) != c.Checksum {
		return nil, fmt.Errorf("%s: %w", c.Key, tier.ErrDamaged)
	}
	image, left := meta.NewImage(), len(data) // left: the bytes after the last call of yield
	for in := (kbin.Reader{Src: data}); len(in.Src) > 0; {
		r, err := meta.Decode(in.Bytes())
		if err == nil {
			err = image.Replay(image.Version()+1, r)
		}
		if err == nil && len(in.Src) < left-stepBytes {
			left, err = len(in.Src), yield()
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c.Key, err)
		}
	}
	return image, nil
}
