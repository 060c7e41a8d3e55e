package record

import (
	"bytes"
	"testing"
)

// FuzzBothWalksOfARecordAgree compares the fast path of walkRecord with the general one.
func FuzzBothWalksOfARecordAgree(f *testing.F) {
	for _, size := range []int{0, 63, 64, 8191, 8192} {
		b := NewBuilder(nil)
		b.Append(Record{Timestamp: 9000, Key: []byte("key"), Value: bytes.Repeat([]byte{1}, size)})
		b.Append(Record{Timestamp: int64(9000 - size), Headers: []Header{{}}})
		b.Append(Record{Timestamp: int64(9000 + size)})
		batch, err := b.Build()
		if err != nil {
			f.Fatal(err)
		}
		f.Add([]byte(batch[HeaderSize:]))
	}
	f.Fuzz(func(t *testing.T, records []byte) {
		fast, general := cursor{buf: records, consumed: 100}, cursor{buf: records, consumed: 100}
		for {
			got, err := fast.walkRecord()
			want, wantErr := general.walkAnyRecord()
			if got != want || err != wantErr || fast.pos != general.pos {
				t.Fatalf("%+v up to %d, %v; want %+v up to %d, %v", got, fast.pos, err, want, general.pos, wantErr)
			}
			if err != nil {
				return
			}
		}
	})
}
