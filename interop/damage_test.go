//go:build interop

package interop

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// damageProperties make nodes roll, close and scrub files within seconds.
var damageProperties = append([]string{
	"log.roll.ms=3000", "log.max.idle.ms=2000", "odradek.journal.bytes=1048576",
	"log.scrub.interval.ms=3000", "log.scrub.bytes.per.second=50000000", "leader.imbalance.check.interval.seconds=2",
}, fastFailureDetection...)

// envNumber returns a number from an environment variable, or a default.
func envNumber(t *testing.T, name string, defaultValue uint64) uint64 {
	text := os.Getenv(name)
	if text == "" {
		return defaultValue
	}
	n, err := strconv.ParseUint(text, 10, 64)
	must(t, err)
	return n
}

// In each round, files of one node are damaged, or of two if the third has all records; files of
// the metadata quorum on one node at most. After each round every node must run, be a voter, and
// hold every acknowledged record in its own files. ODRADEK_DAMAGE_ROUNDS sets the number of
// rounds, ODRADEK_DAMAGE_SEED selects other damage, and ODRADEK_DAMAGE_FIRST starts with a later
// round.
func TestDamagedFilesLoseNothing(t *testing.T) {
	seed := envNumber(t, "ODRADEK_DAMAGE_SEED", 1)
	first := envNumber(t, "ODRADEK_DAMAGE_FIRST", 0)
	rounds := envNumber(t, "ODRADEK_DAMAGE_ROUNDS", 5)
	c := startCluster(t, 3, damageProperties...)
	c.create("idle", 2, 2, 1, 2, 3)
	idle := c.startLoad("idle")
	idle.awaitAckedRecords(500)
	idle.finish()
	c.create("kept", 3, 2, 1, 2, 3)
	d := &damager{
		c:           c,
		cl:          c.client(),
		loads:       []*clusterLoad{idle, c.startLoad("kept")},
		backups:     make([]string, 3),
		votersAdded: map[int32]int{},
	}
	for n := first; n < first+rounds; n++ {
		d.description = fmt.Sprintf("ODRADEK_DAMAGE_SEED=%d ODRADEK_DAMAGE_FIRST=%d:", seed, n)
		d.loads[1].awaitAckedRecords(100)
		d.damageRound(rand.New(rand.NewPCG(seed, n)), rand.New(rand.NewPCG(seed, n+1<<32)))
		t.Logf("%v %s", time.Now().Format(time.TimeOnly), d.description)
		d.awaitRecovery()
	}
	d.loads[1].finish()
	for _, s := range c.nodes {
		d.checkRunning(s)
	}
}

// damager damages the files of a cluster's nodes.
type damager struct {
	c           *cluster
	cl          *kgo.Client
	loads       []*clusterLoad
	backups     []string      // older copies of the data directories, by node; "" for none
	votersAdded map[int32]int // number of add-voter commands executed, by node
	description string        // what was done in this round
}

// damageRound damages one node or two, which are in one of these states:
//
//	running   the files change under the running process, which is killed later
//	killed    by SIGKILL
//	stopped   by SIGTERM
//	all down  all nodes are stopped
//
// The node whose quorum files are damaged stops first, so that the other two have everything
// that is committed later.
func (d *damager) damageRound(rng, quorum *rand.Rand) {
	order := rng.Perm(3)
	victims := order[:1]
	if rng.IntN(4) == 0 {
		victims = order[:2]
	}
	state := []string{"running", "killed", "stopped", "all down"}[rng.IntN(4)]
	d.description += fmt.Sprintf(" %s,", state)
	down := victims
	if state == "all down" {
		down = order // the undamaged node stops last, so it is in every ISR
	}
	if state != "running" {
		for _, i := range down {
			d.stopNode(rng, i, state == "stopped")
		}
	}
	for _, i := range victims {
		d.damage(rng, i)
	}
	d.damageQuorum(quorum, order[0])
	if state == "running" {
		time.Sleep(time.Duration(rng.IntN(3000)) * time.Millisecond)
		for _, i := range down {
			d.interruptNode(rng, i)
		}
	}
	for _, i := range down {
		d.c.nodes[i].start()
	}
	for _, i := range down {
		d.awaitReady(i)
	}
}

func (d *damager) stopNode(rng *rand.Rand, i int, gracefully bool) {
	s := d.c.nodes[i]
	d.checkRunning(s)
	if gracefully || rng.IntN(2) == 0 {
		s.stop()
	} else {
		s.kill9()
	}
}

// interruptNode ends a node whose files were damaged while it ran. It may exit with an error,
// since it may be unable to save its state.
func (d *damager) interruptNode(rng *rand.Rand, i int) {
	s := d.c.nodes[i]
	d.checkRunning(s)
	if rng.IntN(2) == 0 {
		must(s.t, s.Signal(syscall.SIGTERM))
		select {
		case <-s.Exited():
			return
		case <-time.After(startTimeout):
			s.t.Errorf("%s\nnode %d did not end within %v of SIGTERM:\n%s",
				d.description, s.id, startTimeout, s.LogTail())
		}
	}
	s.kill9()
}

// checkRunning fails the test if a node has exited.
func (d *damager) checkRunning(s *server) {
	select {
	case <-s.Exited():
		d.c.t.Fatalf("%s\nnode %d has ended by itself:\n%s", d.description, s.id, s.LogTail())
	default:
	}
}

func (d *damager) awaitReady(i int) {
	s := d.c.nodes[i]
	select {
	case <-s.Ready():
	case <-s.Exited():
		d.c.t.Fatalf("%s\nnode %d does not start:\n%s", d.description, s.id, s.LogTail())
	case <-time.After(awaitTimeout):
		d.c.t.Fatalf("%s\nnode %d is not ready after %v:\n%s", d.description, s.id, awaitTimeout, s.LogTail())
	}
}

// awaitRecovery waits until all replicas are in sync and have every acknowledged record.
func (d *damager) awaitRecovery() {
	d.c.t.Helper()
	var wrong string
	for start := time.Now(); time.Since(start) < awaitTimeout; time.Sleep(200 * time.Millisecond) {
		for _, s := range d.c.nodes {
			d.checkRunning(s)
		}
		if err := d.addVotersBack(); err != nil {
			wrong = err.Error()
			continue
		}
		wrong = d.firstProblem()
		if wrong == "" {
			return
		}
	}
	d.c.t.Fatalf("%s\nafter %v %s", d.description, awaitTimeout, wrong)
}

// firstProblem describes something that has not recovered yet, or returns "".
func (d *damager) firstProblem() string {
	for _, l := range d.loads {
		all := d.c.partitions(l.topic)
		if len(all) < l.parts || slices.ContainsFunc(all, func(p kadm.PartitionDetail) bool { return len(p.ISR) < 3 }) {
			return fmt.Sprintf("not all are in sync: %+v", all)
		}
	}
	for _, l := range d.loads {
		for p, want := range l.ackedSnapshot() {
			for _, s := range d.c.nodes {
				if err := s.checkStored(fmt.Sprintf("%s-%d", l.topic, p), want); err != nil {
					return fmt.Sprintf("node %d, in sync, lacks records: %v", s.id, err)
				}
			}
		}
	}
	if err := d.c.checkVoters(d.cl); err != nil {
		return err.Error()
	}
	return ""
}
