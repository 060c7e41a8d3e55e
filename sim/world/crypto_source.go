package world

import (
	crand "crypto/rand"
	"io"
	"math/rand/v2"
)

// cryptoSource replaces crypto/rand.Reader while a machine runs, which makes its random numbers
// reproducible. It is needed because etcd/raft draws its election timeouts from that reader and
// accepts no other source. The reader is a global variable of the process, so only one world of
// a process can run at a time.
type cryptoSource struct{ *rand.Rand }

// Read fills b and never fails.
func (c cryptoSource) Read(b []byte) (int, error) {
	for i := range b {
		b[i] = byte(c.Uint32())
	}
	return len(b), nil
}

// replaceCryptoReader sets crypto/rand.Reader and returns the previous reader.
func replaceCryptoReader(source io.Reader) io.Reader {
	was := crand.Reader
	crand.Reader = source
	return was
}
