package tier

import (
	"encoding/binary"
	"fmt"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/storage/diskio"
)

// A pack is an object with the tails of several partitions:
//
//	pack      header | segment | segment | ...
//	header    int16 version | []PackEntry | uint32 CRC-32C of the bytes before it
//
// Readers find a tail by its position in the metadata. The header only serves to decide when the pack may be deleted.

// MaxPackEntries is how many tails a pack has at most. It is a part of the format.
const MaxPackEntries = 128

// PackEntry describes a tail in a pack.
type PackEntry struct {
	Partition meta.PartitionKey
	Version   int64 // of the image of its writer; see meta.RemoteObject
}

// pack collects tails, and uploads them.
type pack struct {
	entries []PackEntry
	tails   []*segmentBuilder
	isDone  bool
	err     error
}

// putInPack uploads a segment together with those that are added within PackDelay, and gives it the name of the pack.
func (l *Log) putInPack(s *segmentBuilder) error {
	c, bytes := l.Client, len(s.data)
	isFirst := c.pack == nil || len(c.pack.tails) == MaxPackEntries
	if isFirst {
		c.startPack(Requests{Timeout: l.Requests.Timeout})
	}
	p := c.pack
	p.entries, p.tails = append(p.entries, PackEntry{l.Key, s.object.Version}), append(p.tails, s)
	if err := l.Task.Await(func() bool { return p.isDone }); err != nil {
		return err
	}
	for _, traffic := range l.Requests.Traffic {
		if isFirst { // the request counts once
			traffic.Copy.add(bytes, p.err)
		} else if p.err == nil {
			traffic.Copy.Bytes += int64(bytes)
		}
	}
	return p.err
}

// startPack starts the next pack. It has a task of its own, because it belongs to no partition.
func (c *Client) startPack(r Requests) {
	p := &pack{}
	c.pack = p
	c.Machine.Start(func(t *env.Task) error {
		if err := c.Machine.Sleep(t, c.PackDelay); err != nil {
			return err
		}
		if c.pack == p {
			c.pack = nil
		}
		data := p.encode(c.Rand.Int64())
		return r.Create(t, KeyOf(meta.PartitionKey{}, &p.tails[0].object), data)
	}, func(err error) { p.isDone, p.err = true, err })
}

// encode returns the content of the pack, and sets the names and positions of its tails.
func (p *pack) encode(nonce int64) []byte {
	data, version := encodePackHeader(p.entries), int64(0)
	for _, e := range p.entries {
		version = max(version, e.Version)
	}
	for _, s := range p.tails {
		s.object.Version, s.object.Nonce, s.object.Position = version, nonce, int32(len(data))
		data, s.data = append(data, s.data...), nil
	}
	return data
}

func encodePackHeader(entries []PackEntry) []byte {
	b := encode(nil, uint32(len(entries)), entries)
	return binary.BigEndian.AppendUint32(b, diskio.Checksum(b))
}

// DecodePackHeader returns the entries of the pack that begins with some bytes.
func DecodePackHeader(b []byte) ([]PackEntry, error) {
	d := newDecoder(b)
	entries := decodeArray[PackEntry](d)
	want, got := diskio.Checksum(b[:len(b)-len(d.rest)]), uint32(0)
	d.decode(&got)
	if d.err != nil || got != want { // also with another format: the version may be the damaged part
		return nil, ErrDamaged
	}
	return entries, nil
}

// ListPacks returns all packs.
func (s Scanner) ListPacks() (packs []Listed, _ error) {
	err := s.eachName(PacksDir, func(name string, size int64) error {
		if n, _ := ParseName(name); n.String() == name {
			packs = append(packs, Listed{Name: n, Size: size})
		}
		return nil
	})
	return packs, err
}

// ReadPackHeader returns the entries of a pack.
func (s Scanner) ReadPackHeader(name Name) (entries []PackEntry, err error) {
	size := len(encodePackHeader(nil)) + MaxPackEntries*binary.Size(PackEntry{})
	err = s.read(PacksDir+name.String(), 0, size, func(key string, data []byte) error {
		entries, err = DecodePackHeader(data)
		if err != nil {
			return fmt.Errorf("%s: %w", key, err)
		}
		return nil
	})
	return entries, err
}
