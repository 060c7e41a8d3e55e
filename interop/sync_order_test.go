//go:build interop

package interop

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// tracedCalls are the system calls that strace records.
const tracedCalls = "trace=openat,mkdirat,pwrite64,pwritev,pwritev2,fdatasync,fsync,write,writev,sendto,sendmsg,sendfile"

// Records must be synced before they are acknowledged: in their segment, or in a journal with the
// same bytes.
func TestEveryLogIsSyncedBetweenItsWriteAndTheReply(t *testing.T) {
	t.Run("segments", func(t *testing.T) { checkSyncedBeforeReplies(t, "odradek.journal.bytes=0") })
	t.Run("journal", func(t *testing.T) {
		if o := checkSyncedBeforeReplies(t, "odradek.journal.bytes=65536"); o.journaled == "" {
			t.Error("saw nothing in a journal")
		}
	})
}

// checkSyncedBeforeReplies produces one record at a time, so that each response belongs to one
// write.
func checkSyncedBeforeReplies(t *testing.T, config string) *syncChecker {
	strace := requireProgram(t, "strace")
	file := filepath.Join(t.TempDir(), "strace.txt")
	if err := run(strace, "-f", "-o", file, "true"); err != nil {
		t.Skipf("this machine does not let strace trace: %v", err)
	}
	addr, controller := freeAddr(t), freeAddr(t)
	s := newServer(t, 1, addr, controller, "1@"+controller, config)
	s.Wrapper = []string{strace, "-f", "-yy", "-xx", "-s", "4096", "-e", tracedCalls, "-o", file}
	s.startAndWait()
	const produces = 50
	s.create("synced", 1) // this also writes to the metadata log and gets a response
	w := s.rawClient("synced")
	for n := range uint64(produces) {
		acks := []int16{1, -1}[n%2]
		base, err := w.produce(testContext(t), 0, acks, n)
		must(t, err)
		if base != int64(n) {
			t.Fatalf("produce %d was put at %d", n, base)
		}
	}
	s.stopTraced()
	text, err := os.ReadFile(file)
	must(t, err)
	o := checkTrace(s.addr, string(text))
	for _, wrong := range o.violations {
		t.Error(wrong)
	}
	t.Logf("write, sync, reply: %v", o.syncedReplies)
	if n := o.syncedReplies["synced-0"]; n != produces {
		t.Errorf("saw %d of %d produces as write, sync, reply", n, produces)
	}
	if o.syncedReplies["__cluster_metadata-0"] == 0 {
		t.Error("saw no reply that waited for the metadata's log")
	}
	return o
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
	for name, text := range map[string]string{
		"no sync": `1 pwritev(3</d/a-0/0.log>, 1, 1, 0) = 9
2 write(4<TCP:[127.0.0.1:9->127.0.0.1:5]>, ""..., 9) = 9`,
		"sync of another file": `1 pwritev(3</d/a-0/0.log>, 1, 1, 0) = 9
1 fdatasync(5</d/b-0/0.log>) = 0
2 write(4<TCP:[127.0.0.1:9->127.0.0.1:5]>, ""..., 9) = 9`,
		"sync that failed": `1 pwritev(3</d/a-0/0.log>, 1, 1, 0) = 9
1 fdatasync(3</d/a-0/0.log>) = -1 EIO (Input/output error)
2 write(4<TCP:[127.0.0.1:9->127.0.0.1:5]>, ""..., 9) = 9`,
		"sync under way": `1 pwritev(3</d/a-0/0.log>, 1, 1, 0) = 9
1 fdatasync(3</d/a-0/0.log> <unfinished ...>
2 write(4<TCP:[127.0.0.1:9->127.0.0.1:5]>, ""..., 9) = 9
1 <... fdatasync resumed>) = 0`,
		"sync that started before the write ended": `1 pwritev(3</d/a-0/0.log>, 1, 1, 0 <unfinished ...>
2 fdatasync(3</d/a-0/0.log> <unfinished ...>
1 <... pwritev resumed>) = 9
2 <... fdatasync resumed>) = 0
2 write(4<TCP:[127.0.0.1:9->127.0.0.1:5]>, ""..., 9) = 9`,
		"a new file whose folder was not synced": `1 openat(AT_FDCWD</>, "/d/a-0/0.log", O_RDWR|O_CREAT|O_CLOEXEC, 0644) = 3</d/a-0/0.log>
1 pwritev(3</d/a-0/0.log>, 1, 1, 0) = 9
1 fdatasync(3</d/a-0/0.log>) = 0
2 write(4<TCP:[127.0.0.1:9->127.0.0.1:5]>, ""..., 9) = 9`,
		"a journal that holds something else": `1 pwritev(3</d/a-0/0.log>, [{iov_base="\x01\x02", iov_len=2}], 1, 0) = 2
1 pwritev(5</d/odradek-journal-1>, [{iov_base="\x00\x01\x03", iov_len=3}], 1, 0) = 3
1 fdatasync(5</d/odradek-journal-1>) = 0
2 write(4<TCP:[127.0.0.1:9->127.0.0.1:5]>, ""..., 9) = 9`,
		"a journal's sync that started too early": `1 pwritev(3</d/a-0/0.log>, [{iov_base="\x01\x02", iov_len=2}], 1, 0) = 2
1 pwritev(5</d/odradek-journal-1>, [{iov_base="\x00\x01\x02", iov_len=3}], 1, 0 <unfinished ...>
2 fdatasync(5</d/odradek-journal-1>) = 0
1 <... pwritev resumed>) = 3
2 write(4<TCP:[127.0.0.1:9->127.0.0.1:5]>, ""..., 9) = 9`,
		"a journal whose folder was not synced": `1 openat(AT_FDCWD</>, "/d/odradek-journal-1", O_RDWR|O_CREAT|O_CLOEXEC, 0644) = 5</d/odradek-journal-1>
1 pwritev(3</d/a-0/0.log>, [{iov_base="\x01\x02", iov_len=2}], 1, 0) = 2
1 pwritev(5</d/odradek-journal-1>, [{iov_base="\x00\x01\x02", iov_len=3}], 1, 0) = 3
1 fdatasync(5</d/odradek-journal-1>) = 0
2 write(4<TCP:[127.0.0.1:9->127.0.0.1:5]>, ""..., 9) = 9`,
	} {
		if o := checkTrace("127.0.0.1:9", text); len(o.violations) != 1 {
			t.Errorf("%s: found %q", name, o.violations)
		}
	}
}

func TestJournalSyncMakesItsRecordsDurable(t *testing.T) {
	const segment = `1 pwritev(3</d/a-0/0.log>, [{iov_base="\x01\x02", iov_len=2}], 1, 0) = 2` + "\n"
	const journal = `1 pwritev(5</d/odradek-journal-1>, [{iov_base="\x00\x01\x02", iov_len=3}], 1, 0) = 3
1 fdatasync(5<\x2f\x64/odradek-journal-1>) = 0` + "\n"
	const reply = `2 write(4<TCP:[127.0.0.1:9->127.0.0.1:5]>, ""..., 9) = 9`
	for _, text := range []string{segment + journal + reply, journal + segment + reply} {
		if o := checkTrace("127.0.0.1:9", text); len(o.violations) != 0 || o.syncedReplies["a-0"] != 1 {
			t.Errorf("found %q, whole %v", o.violations, o.syncedReplies)
		}
	}
}
