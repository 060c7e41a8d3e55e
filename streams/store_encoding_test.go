package streams

import "testing"

func FuzzDecodersDoNotPanic(f *testing.F) {
	valid := item{1, appendTime(nil, 2)}.appendTo(nil)
	for n := range len(valid) + 1 {
		f.Add(valid[:n])
		f.Add(valid[n:])
	}
	changes := changeCodec(defaultCodec[int16]())
	f.Fuzz(func(_ *testing.T, data []byte) {
		_, _ = parseSessions(data)
		_, _ = changes.Decode(data)
		splitHead(data)
	})
}
