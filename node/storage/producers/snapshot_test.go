package producers

import (
	"bytes"
	"encoding/hex"
	"math"
	"strings"
	"testing"

	"odradek/node/record"
	"odradek/node/storage/diskio"
)

// golden is a snapshot written by Kafka with one producer: id 9, epoch 2, last sequence 11 at offset 41,
// offset delta 1, time 1001, no transaction.
const golden = "0001 f3c18ce8 00000001" +
	"0000000000000009 0002 0000000b 0000000000000029 00000001 00000000000003e9 ffffffff ffffffffffffffff"

// decodeHex decodes hexadecimal digits with spaces between them.
func decodeHex(t testing.TB, text string) []byte {
	t.Helper()
	b, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestASnapshotIsByteForByteKafkas(t *testing.T) {
	p := New()
	p.Update(sent{id: 9, epoch: 2, first: 10, count: 2, offset: 40, time: 1001}.batch(t))
	if got, want := p.Encode(nil), decodeHex(t, golden); !bytes.Equal(got, want) {
		t.Fatalf("\n got %x\nwant %x", got, want)
	}
}

func TestEncodeAppendsToTheBuffer(t *testing.T) {
	got := New().Encode([]byte("before"))
	if p, err := Decode(got[len("before"):]); err != nil || p.Len() != 0 {
		t.Fatal(err)
	}
}

func TestTransactionFieldsAndProducersWithoutABatchSurviveASnapshot(t *testing.T) {
	p := New()
	p.byID[3] = &producer{epoch: 4, lastTimestamp: 55, txn: txnState{coordinatorEpoch: 6, firstOffset: -1}}
	back, err := Decode(p.Encode(nil))
	if err != nil {
		t.Fatal(err)
	}
	x := back.byID[3]
	if x == nil || x.epoch != 4 || x.lastTimestamp != 55 || x.txn != (txnState{6, -1}) || len(x.window) != 0 {
		t.Fatalf("%+v", x)
	}
	expect(t, back, sent{id: 3, epoch: 4, first: 1, count: 1}, outOfOrder)
	expect(t, back, sent{id: 3, epoch: 4, first: 0, count: 1}, "")
}

func TestOfSeveralEntriesTheNewestEpochCounts(t *testing.T) {
	p := New()
	appends(t, p, 1, 0, 0)
	old := p.Encode(nil)[snapshotHead:]
	q := New()
	appends(t, q, 1, 1, 0)
	joined := sealSnapshot(append(old, q.Encode(nil)[snapshotHead:]...))
	back, err := Decode(joined)
	if err != nil || len(back.byID[1].window) != 1 || back.byID[1].epoch != 1 {
		t.Fatalf("%v %+v", err, back)
	}
}

// sealSnapshot adds a correct header to entries.
func sealSnapshot(entries []byte) []byte {
	b := append(make([]byte, snapshotHead), entries...)
	be.PutUint16(b, snapshotVersion)
	be.PutUint32(b[snapshotBody:], uint32(len(entries)/snapshotEntry))
	be.PutUint32(b[2:], diskio.Checksum(b[snapshotBody:]))
	return b
}

func TestEveryDamageOfASnapshotIsSeen(t *testing.T) {
	whole := decodeHex(t, golden)
	for n := range whole {
		if _, err := Decode(whole[:n]); err == nil {
			t.Errorf("cut to %d bytes, it is taken", n)
		}
	}
	for i := range whole {
		bad := bytes.Clone(whole)
		bad[i] ^= 0x10
		if _, err := Decode(bad); err == nil {
			t.Errorf("byte %d changed, it is taken", i)
		}
	}
	if _, err := Decode(append(whole, 0)); err == nil {
		t.Error("with a byte more, it is taken")
	}
}

func TestEntriesThatNoLogCanHaveAreRefusedUnderARightChecksum(t *testing.T) {
	for name, change := range map[string]func(e []byte){
		"negative id":            func(e []byte) { e[0] = 0x80 },
		"negative epoch":         func(e []byte) { e[8] = 0x80 },
		"negative sequence":      func(e []byte) { e[10] = 0x80 },
		"negative delta":         func(e []byte) { e[22] = 0x80 },
		"offsets from before 0":  func(e []byte) { be.PutUint32(e[22:], 42) },
		"sequence of no records": func(e []byte) { be.PutUint32(e[10:], math.MaxUint32-1) },
	} {
		entry := decodeHex(t, golden)[snapshotHead:]
		change(entry)
		if _, err := Decode(sealSnapshot(entry)); err == nil {
			t.Errorf("%s: taken", name)
		}
	}
}

func FuzzDecodeProducers(f *testing.F) {
	f.Add(decodeHex(f, golden))
	f.Add(New().Encode(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		for _, in := range [][]byte{b, sealSnapshot(b[:len(b)/snapshotEntry*snapshotEntry])} {
			p, err := Decode(in)
			if err != nil {
				continue
			}
			first := p.Encode(nil)
			q, err := Decode(first)
			if err != nil || !bytes.Equal(first, q.Encode(nil)) {
				t.Fatalf("%v: %x", err, first)
			}
		}
	})
}

// From seed 5 with --lookups --transactions: after a restart, a producer expired by its last batch.
func TestASnapshotKeepsTheTimeOfTheLastMarker(t *testing.T) {
	build := record.NewBuilder(nil)
	build.ProducerID, build.ProducerEpoch, build.BaseSequence, build.Transactional = 1, 0, 0, true
	build.Append(record.Record{Timestamp: 100})
	b, err := build.Build()
	if err != nil {
		t.Fatal(err)
	}
	marker, err := record.NewMarkerBatch(1, 0, record.Commit, 0, 900)
	if err != nil {
		t.Fatal(err)
	}
	marker.Assign(1, 0)
	p := New()
	p.Update(b)
	p.Update(marker.Batch)
	loaded, err := Decode(p.Encode(nil))
	if err != nil {
		t.Fatal(err)
	}
	loaded.Expire(1000, 500, &Transactions{}, 0)
	if loaded.Len() != 1 {
		t.Error("the producer has expired 100 ms after its marker, with a limit of 500 ms")
	}
}
