//go:build interop

package verify

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/streams"
	"odradek/torture/local"
)

var (
	chaos    = flag.Duration("chaos", time.Minute, "how long instances are killed")
	external = flag.String("external", "",
		"address of an empty cluster to use instead of Odradek, such as Apache Kafka")
)

const (
	brokerBinary    = "../../bin/odradek"
	appVariable     = "STREAMS_TEST_APP" // makes the test binary an instance
	instanceTimeout = 6 * time.Second
)

func init() {
	options := streams.Options{ExactlyOnce: true, Timeout: instanceTimeout, CacheBytes: 64 << 10}
	switch name := os.Getenv(appVariable); name {
	case "wordcount":
		addWordCount(streams.New(name)).Main(options)
	case "join":
		options.Standbys = 1
		addWindows(streams.New(name), time.Minute).Main(options)
	case "rekeyed":
		options.Timeout = 10 * time.Second
		newRekeyedWindows().Main(options)
	default:
		return
	}
	os.Exit(0)
}

func startBrokers(t *testing.T, n int) *local.Cluster {
	dir := t.TempDir()
	for id := 1; id <= n; id++ {
		printLogOnFailure(t, filepath.Join(dir, fmt.Sprint(id)))
	}
	brokers, err := local.Start(t.Context(),
		local.Setup{Binary: brokerBinary, Dir: dir, Nodes: n, Properties: map[string]string{
			"default.replication.factor": fmt.Sprint(n), "min.insync.replicas": fmt.Sprint(n/2 + 1),
			"offsets.topic.num.partitions": "3", "transaction.state.log.num.partitions": "3",
		}})
	must(t, err)
	t.Cleanup(func() { must(t, brokers.Stop()) })
	return brokers
}

// Three instances each of the word count and of the windowed join run at the same time.
func TestOutputIsExactThroughKill9AndRebalances(t *testing.T) {
	brokers := startBrokers(t, 3)
	c := useCluster(t, cmp.Or(*external, brokers.Nodes[0].Addr))
	f := &faultyRun{cluster: c, brokers: brokers, writer: c.newClient(), faults: map[string]int{}}
	for i := range 6 {
		p := &instanceProcess{t: t, app: []string{"wordcount", "join"}[i%2], addr: c.addr, dir: t.TempDir()}
		printLogOnFailure(t, p.dir)
		t.Cleanup(p.cleanUp)
		f.processes = append(f.processes, p)
	}
	for start := time.Now(); time.Since(start) < *chaos; {
		for round := time.Now(); time.Since(round) < min(*chaos, time.Minute); time.Sleep(250 * time.Millisecond) {
			f.tick()
		}
		for _, p := range f.processes {
			p.resume()
		}
		c.awaitCorrectOutput(f.written)
		t.Logf("correct after %v: %d counts, %d pairs, %d windows; %v", time.Since(start).Round(time.Second),
			len(c.logs.all("counts")), len(c.logs.all("pairs")), len(c.logs.all("windows")), f.faults)
	}
}

type faultyRun struct {
	*cluster
	brokers   *local.Cluster
	writer    *kgo.Client
	processes []*instanceProcess
	written   int
	faults    map[string]int
}

// tick writes input, and starts and ends faults.
func (f *faultyRun) tick() {
	must(f.t, f.writer.ProduceSync(f.t.Context(), inputRecords(time.Now().UnixMilli(), 5)...).FirstErr())
	f.written += 5
	time.Sleep(rand.N(150 * time.Millisecond)) // faults hit all parts of a transaction
	for _, p := range f.processes {
		if time.Now().Before(p.resumeAt) {
			continue
		}
		p.resume()
		if rand.IntN(50) == 0 {
			f.faults[p.disturb()]++
		}
	}
	if n := f.brokers.Nodes[1+rand.IntN(2)]; rand.IntN(150) == 0 && *external == "" { // instances start at node 1
		f.faults["kill -9 of a broker"]++
		must(f.t, cmp.Or(n.Signal(syscall.SIGKILL), n.Wait(), n.Start()))
	}
}

// instanceProcess is an instance that is started again after each fault.
type instanceProcess struct {
	t              *testing.T
	command        []string // nil for this test binary, which then runs app
	app, addr, dir string
	cmd            *exec.Cmd // nil while there is no process
	resumeAt       time.Time
}

func (p *instanceProcess) resume() {
	if p.cmd != nil {
		must(p.t, p.cmd.Process.Signal(syscall.SIGCONT))
		return
	}
	log, err := os.OpenFile(filepath.Join(p.dir, "log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	must(p.t, err)
	defer log.Close() // the process has its own descriptor
	if p.command == nil {
		p.command = os.Args[:1]
	}
	p.cmd = exec.Command(p.command[0], append([]string{"-brokers", p.addr, "-dir", p.dir}, p.command[1:]...)...)
	p.cmd.Env, p.cmd.Stderr = append(os.Environ(), appVariable+"="+p.app), log
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	must(p.t, p.cmd.Start())
}

func (p *instanceProcess) disturb() (fault string) {
	p.resumeAt = time.Now().Add(rand.N(instanceTimeout * 3 / 2))
	switch rand.IntN(5) {
	case 0:
		must(p.t, p.cmd.Process.Signal(syscall.SIGSTOP))
		p.resumeAt = p.resumeAt.Add(instanceTimeout / 2)
		return "SIGSTOP"
	case 1:
		p.kill()
		must(p.t, os.RemoveAll(filepath.Join(p.dir, p.app)))
		return "kill -9 and lost disk"
	}
	p.kill()
	return "kill -9"
}

func (p *instanceProcess) kill() {
	cmd := p.cmd
	p.cmd = nil
	must(p.t, cmd.Process.Kill())
	if err := cmd.Wait(); cmd.ProcessState.Exited() {
		p.t.Errorf("an instance of %s had ended by itself: %v", p.app, err)
	}
}

func (p *instanceProcess) cleanUp() {
	if p.cmd != nil {
		p.kill()
	}
}

func printLogOnFailure(t *testing.T, dir string) {
	t.Cleanup(func() {
		if log, err := os.ReadFile(filepath.Join(dir, "log")); t.Failed() && err == nil {
			t.Logf("%s:\n%s", dir, log[max(0, len(log)-20_000):])
		}
	})
}
