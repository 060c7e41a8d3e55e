package watchdog

import (
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

const childVariable = "WATCHDOG_TEST_HANGS"

func TestAMutexThatStopsTheClockEndsTheProcess(t *testing.T) {
	if os.Getenv(childVariable) != "" {
		synctest.Test(t, func(t *testing.T) {
			defer Watch(t.Name())()
			var mu sync.Mutex
			mu.Lock()
			time.AfterFunc(time.Second, mu.Unlock)
			mu.Lock()
		})
		return
	}
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=1m")
	child.Env = append(os.Environ(), childVariable+"=1")
	output, err := child.CombinedOutput()
	want := t.Name() + " hangs in virtual time: a goroutine waits for a mutex"
	if err == nil || !strings.Contains(string(output), want) || !strings.Contains(string(output), "watchdog_test.go") {
		t.Errorf("%v:\n%s", err, output)
	}
}

const dump = `goroutine 1 [running]:
main.main()

goroutine 7 [select (durable), synctest bubble 1]:
main.wait()

goroutine 8 [sync.Mutex.Lock, 2 minutes, synctest bubble 1]:
sync.(*Mutex).Lock(...)
	/go/src/sync/mutex.go:46
github.com/IBM/sarama.(*Broker).Connected(0xc000)
	/mod/github.com/!i!b!m/sarama@v1.62.0/broker.go:1

goroutine 9 [sync.Mutex.Lock, synctest bubble 2]:
main.lock()

goroutine 10 [runnable, synctest bubble 2]:
main.work()

goroutine 11 [IO wait, synctest bubble 3]:
main.read()`

func TestOnlyABubbleWithoutWorkHangs(t *testing.T) {
	causes := map[string]string{"1": "sarama holds a mutex", "2": "", "3": "waits for a socket", "4": ""}
	for bubble, want := range causes {
		got := ""
		if blockers := findBlockers(parseGoroutines(dump), bubble); blockers != nil {
			got = explain(blockers)
		}
		if !strings.Contains(got, want) || (want == "" && got != "") {
			t.Errorf("bubble %s: %q, want %q", bubble, got, want)
		}
	}
}
