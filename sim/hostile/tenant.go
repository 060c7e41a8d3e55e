package hostile

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// TenantOptions configure the second act.
type TenantOptions struct {
	Seed         uint64
	Scenes       []int         // the numbers of those that are played; a scene does not depend on the others
	MaxBytes     int           // of a decompressed batch, and of the requests of a scene that stores state
	MaxMemory    int64         // that a node may use in addition, in bytes
	MaxRemaining int64         // of that, after the tenant has left
	Stay         time.Duration // after this time the tenant leaves
	Timeout      time.Duration // for a request of the other users; four times that for the return to normal

	OnPhase func(Phase) // is called at the start of each phase; it may be nil
}

// MaxTenantBytes is just below the size to which a node decompresses a batch.
const MaxTenantBytes = 127 << 20

// Phase is a part of the second act.
type Phase string

// The phases, in their order.
const (
	Before    Phase = "measuring the normal work"
	During    Phase = "the tenant is there"
	After     Phase = "the tenant has left"
	Restarted Phase = "restarting"
)

// TenantReport says what the tenant has done, and what that has cost.
type TenantReport struct {
	Scenes            []string
	Accepted, Refused int           // requests of the tenant
	CPU               time.Duration // of all nodes while the tenant was there, beyond the normal
	Peak, Remaining   int64         // additional memory, in bytes
	LongestWait       time.Duration // for a request of another user
}

func (r TenantReport) String() string {
	return fmt.Sprintf("%d requests accepted and %d refused, %v of CPU time, %d MiB at most, %d MiB remain, "+
		"others waited up to %v", r.Accepted, r.Refused, r.CPU.Round(time.Millisecond), r.Peak>>20, r.Remaining>>20,
		r.LongestWait.Round(time.Millisecond))
}

// scene is what one client of the tenant does. All that takes time to compute is drawn before the act begins.
type scene interface {
	fmt.Stringer
	play(*actor)
}

// Times of the second act.
const (
	tick         = 10 * time.Millisecond // between two turns of an actor
	normalWindow = 4 * time.Second
	quietWindow  = 12 * time.Second // longer than the pauses between the retries of a node
)

// tenantRun is one run of the second act.
type tenantRun struct {
	TenantOptions
	cluster MeteredCluster
	others  *otherUsers
	tenant  []*actor
	report  TenantReport

	normal                 workRate
	normalPeak, normalLive int64
}

// RunTenant plays the second act on a cluster with the TenantSettings. It returns an error if the tenant has done
// harm, with a line for each check that has failed, and with the scenes.
func RunTenant(cluster MeteredCluster, o TenantOptions) (TenantReport, error) {
	r := &tenantRun{TenantOptions: o, cluster: cluster}
	var scenes []scene
	for _, n := range o.Scenes {
		scenes = append(scenes, drawScene(o, n, cluster.Now()))
		r.report.Scenes = append(r.report.Scenes, fmt.Sprintf("scene %d: %v", n, scenes[len(scenes)-1]))
	}
	r.others = newOtherUsers(cluster, o.Timeout)
	err := r.run(scenes)
	r.leave()
	r.others.stop()
	r.report.LongestWait = r.others.longestWait
	if r.report.Peak > o.MaxMemory {
		err = errors.Join(fmt.Errorf("too-much-memory: %d MiB more than before the tenant", r.report.Peak>>20), err)
	}
	if err != nil {
		err = fmt.Errorf("%w\nseed %d:\n%s", err, o.Seed, strings.Join(r.report.Scenes, "\n"))
	}
	return r.report, err
}

// drawScene returns the scene with a number. Two of three store records.
func drawScene(o TenantOptions, n int, now time.Time) scene {
	rng, name := rand.New(rand.NewPCG(o.Seed, uint64(n))), fmt.Sprintf("%s-%d", OwnPrefix, n)
	if n%3 == 2 {
		return drawStateScene(rng, name, o.MaxBytes)
	}
	return drawRecordScene(rng, name, o.MaxBytes, now)
}

func (r *tenantRun) run(scenes []scene) (err error) {
	if err := r.runUntil(4*r.Timeout, r.others.isReady); err != nil || !r.others.isReady() {
		return errors.Join(errors.New("setup: the cluster does not serve its users"), err)
	}
	r.begin(Before)
	r.normal, err = r.measure(normalWindow)
	if err != nil {
		return err
	}
	r.normalLive, r.normalPeak = r.cluster.LiveBytes(), r.cluster.PeakBytes()
	if err := r.play(scenes); err != nil {
		return err
	}
	remains, err := r.awaitNormal()
	if err == nil {
		err = r.restart()
	}
	return errors.Join(remains, err)
}

func (r *tenantRun) begin(p Phase) {
	if r.OnPhase != nil {
		r.OnPhase(p)
	}
}

// play lets the tenant play all scenes at once.
func (r *tenantRun) play(scenes []scene) error {
	r.begin(During)
	for _, s := range scenes {
		r.tenant = append(r.tenant, newActor(r.cluster, Attacker, r.Stay/3, s.play))
	}
	start, before := r.cluster.Now(), r.cluster.Work()
	err := r.runUntil(r.Stay, func() bool { return !slices.ContainsFunc(r.tenant, isPlaying) })
	r.leave()
	usual := time.Duration(r.normal.cores * float64(r.cluster.Now().Sub(start)))
	r.report.CPU = max(0, r.cluster.Work().CPU-before.CPU-usual)
	return err
}

func isPlaying(a *actor) bool { return !a.isStopped }

// leave ends the scenes where they are, and closes their connections.
func (r *tenantRun) leave() {
	for _, a := range r.tenant {
		a.stop()
		r.report.Accepted += a.accepted
		r.report.Refused += a.refused
	}
	r.tenant = nil
}

// awaitNormal waits until work and memory are normal. remains says which of them are not in time.
func (r *tenantRun) awaitNormal() (remains, err error) {
	r.begin(After)
	for deadline := r.cluster.Now().Add(4 * r.Timeout); ; {
		rate, err := r.measure(quietWindow)
		if err != nil {
			return nil, err
		}
		remains = nil
		if rate.exceeds(r.normal, r.cluster.Nodes()) {
			remains = fmt.Errorf("work-remains: %v; before the tenant: %v", rate, r.normal)
		}
		r.report.Remaining = r.cluster.LiveBytes() - r.normalLive
		if r.report.Remaining > r.MaxRemaining {
			remains = errors.Join(remains, fmt.Errorf("memory-remains: %d MiB", r.report.Remaining>>20))
		}
		if remains == nil || r.cluster.Now().After(deadline) {
			return remains, nil
		}
	}
}

// restart checks that the nodes can load what the tenant has stored.
func (r *tenantRun) restart() error {
	r.begin(Restarted)
	r.others.stop()
	if err := r.cluster.Restart(); err != nil {
		return fmt.Errorf("restart: %w", err)
	}
	r.others.start()
	if err := r.runUntil(4*r.Timeout, r.others.isReady); err != nil || !r.others.isReady() {
		return errors.Join(errors.New("restart: the cluster does not serve its users"), err)
	}
	return nil
}

// measure lets some time pass, and returns the work in it.
func (r *tenantRun) measure(window time.Duration) (workRate, error) {
	start, before := r.cluster.Now(), r.cluster.Work()
	err := r.runUntil(window, func() bool { return false })
	return rateOf(before, r.cluster.Work(), r.cluster.Now().Sub(start)), err
}

// runUntil gives the actors turns until a condition holds, a time has passed, or the run cannot continue.
func (r *tenantRun) runUntil(limit time.Duration, isDone func() bool) error {
	for deadline := r.cluster.Now().Add(limit); !isDone() && r.cluster.Now().Before(deadline); {
		for _, a := range slices.Concat(r.others.actors, r.tenant) {
			_, isRunning := a.resume()
			a.isStopped = !isRunning
		}
		r.cluster.Sleep(tick)
		if r.normalPeak > 0 {
			r.report.Peak = max(r.report.Peak, r.cluster.PeakBytes()-r.normalPeak)
		}
		switch stopped := r.cluster.Err(); {
		case stopped != nil:
			return fmt.Errorf("node-stopped: %w", stopped)
		case r.others.err != nil:
			return r.others.err
		case r.report.Peak > 4*r.MaxMemory:
			return errors.New("the run has ended early, to protect the machine")
		}
	}
	return nil
}

// tenantQuotas returns the request that gives the tenant its small quotas.
func tenantQuotas() kmsg.Request {
	return &kmsg.AlterClientQuotasRequest{Version: 1, Entries: []kmsg.AlterClientQuotasRequestEntry{{
		Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: "user", Name: new(Attacker)}},
		Ops: []kmsg.AlterClientQuotasRequestEntryOp{
			{Key: "producer_byte_rate", Value: 100_000},
			{Key: "consumer_byte_rate", Value: 100_000},
			{Key: "request_percentage", Value: 100 * tenantCores},
			{Key: "controller_mutation_rate", Value: 10},
		},
	}}}
}
