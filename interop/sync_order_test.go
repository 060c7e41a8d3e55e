//go:build interop

package interop

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// tracedCalls are the system calls that strace records.
const tracedCalls = "trace=openat,mkdirat,pwrite64,pwritev,pwritev2,fdatasync,fsync," +
	"write,writev,sendto,sendmsg,sendfile"

// Records must be synced before they are acknowledged: in their segment, or in a journal with the
// same bytes.
func TestEveryLogIsSyncedBetweenItsWriteAndTheReply(t *testing.T) {
	t.Run("segments", func(t *testing.T) { checkSyncedBeforeReplies(t, "odradek.journal.bytes=0") })
	t.Run("journal", func(t *testing.T) { checkSyncedBeforeReplies(t, "odradek.journal.bytes=65536") })
}

// checkSyncedBeforeReplies creates a topic, and produces one record at a time.
func checkSyncedBeforeReplies(t *testing.T, config string) {
	strace := requireProgram(t, "strace")
	file := filepath.Join(t.TempDir(), "strace.txt")
	if err := run(strace, "-f", "-o", file, "true"); err != nil {
		t.Skipf("this machine does not let strace trace: %v", err)
	}
	addr, controller := freeAddr(t), freeAddr(t)
	s := newServer(t, 1, addr, controller, "1@"+controller, config)
	s.Wrapper = []string{strace, "-f", "-yy", "-xx", "-s", "65536", "-e", tracedCalls, "-o", file}
	s.startAndWait()
	const topic, produces, firstValue = "synced", 50, 123_456_789_000
	s.create(topic, 1)
	w := s.rawClient(topic)
	for n := range uint64(produces) {
		acks := []int16{1, -1}[n%2]
		base, err := w.produce(testContext(t), 0, acks, firstValue+n)
		must(t, err)
		if base != int64(n) {
			t.Fatalf("produce %d was put at %d", n, base)
		}
	}
	s.stopTraced()
	text, err := os.ReadFile(file)
	must(t, err)

	// The response to CreateTopics has the topic's id, as have those that follow.
	replies := durableAtReplies(s.addr, string(text))
	produced := 0
	for _, r := range replies {
		if !strings.Contains(r.bytes, escaped(w.id[:])) {
			continue
		}
		if !strings.Contains(r.durable, escaped(w.id[:])) {
			t.Errorf("line %d: a response has the topic's id before its creation is durable", r.line)
		}
		// A response to Produce has the topic's id, one partition, 0, no error, and the offset.
		prefix := slices.Concat(w.id[:], []byte{2, 0, 0, 0, 0, 0, 0})
		if strings.Contains(r.bytes, escaped(binary.BigEndian.AppendUint64(prefix, uint64(produced)))) {
			value := valueText(firstValue + uint64(produced))
			if !strings.Contains(r.durable, escaped(value)) {
				t.Errorf("line %d: record %d is acknowledged before it is durable", r.line, produced)
			}
			produced++
		}
	}
	if produced != produces {
		t.Errorf("the trace has %d of %d responses to Produce", produced, produces)
	}
}

// escaped returns bytes in the notation of strace -xx.
func escaped(data []byte) (text string) {
	for _, b := range data {
		text += fmt.Sprintf(`\x%02x`, b)
	}
	return text
}

// stopTraced stops the traced process; strace exits with it.
func (s *server) stopTraced() {
	s.t.Helper()
	children, err := os.ReadFile("/proc/" + itoa(s.Pid()) + "/task/" + itoa(s.Pid()) + "/children")
	must(s.t, err)
	must(s.t, run("kill", "-TERM", strings.Fields(string(children))[0]))
	<-s.Exited()
}

func TestAReplyBeforeTheSyncIsSeen(t *testing.T) {
	lines := map[string]string{
		"create":        `1 openat(AT_FDCWD</>, "/d/a-0/0.log", O_RDWR|O_CREAT|O_CLOEXEC, 0644) = 3</d/a-0/0.log>`,
		"write":         `1 pwritev(3</d/a-0/0.log>, [{iov_base="\x01\x02", iov_len=2}], 1, 0) = 2`,
		"write-begins":  `1 pwritev(3</d/a-0/0.log>, [{iov_base="\x01\x02", iov_len=2}], 1, 0 <unfinished ...>`,
		"write-ends":    `1 <... pwritev resumed>) = 2`,
		"sync":          `2 fdatasync(3</d/a-0/0.log>) = 0`,
		"sync-begins":   `2 fdatasync(3</d/a-0/0.log> <unfinished ...>`,
		"sync-ends":     `2 <... fdatasync resumed>) = 0`,
		"sync-fails":    `2 fdatasync(3</d/a-0/0.log>) = -1 EIO (Input/output error)`,
		"sync-folder":   `2 fsync(6</d/a-0>) = 0`,
		"write-journal": `1 pwritev(5</d/odradek-journal-1>, [{iov_base="\x00\x01\x02", iov_len=3}], 1, 0) = 3`,
		"sync-journal":  `2 fdatasync(5<\x2f\x64/odradek-journal-1>) = 0`,
		"reply":         `3 write(4<TCP:[127.0.0.1:9->127.0.0.1:5]>, ""..., 9) = 9`,
	}
	for calls, want := range map[string]bool{
		"write sync reply":                                    true,
		"create write sync sync-folder reply":                 true,
		"write-journal sync-journal reply":                    true,
		"write reply sync":                                    false,
		"write sync-journal reply":                            false,
		"write sync-fails reply":                              false,
		"write sync-begins reply sync-ends":                   false,
		"write-begins sync-begins write-ends sync-ends reply": false,
		"create write sync reply":                             false,
		"sync-folder create write sync reply":                 false,
		"write-journal reply sync-journal":                    false,
	} {
		trace := ""
		for _, call := range strings.Fields(calls) {
			trace += lines[call] + "\n"
		}
		replies := durableAtReplies("127.0.0.1:9", trace)
		if len(replies) != 1 || strings.Contains(replies[0].durable, `\x01\x02`) != want {
			t.Errorf("%s: got %+v, want durable: %v", calls, replies, want)
		}
	}
}
