package sim

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/env"
	"odradek/node/record"
)

// Outcome is the kind of result of a run.
type Outcome int

// The numbers of the outcomes are the exit codes of "odradek sim".
const (
	Passed    Outcome = 0
	Violation Outcome = 1 // clients or the Inspector saw something that must not happen
	Crashed   Outcome = 3 // a machine panicked or broke a rule of package env
	Stuck     Outcome = 4 // after all faults ended, the cluster or a client did not finish
)

func (o Outcome) String() string {
	return map[Outcome]string{Passed: "ok", Violation: "wrong", Crashed: "crash", Stuck: "lost liveness"}[o]
}

// Verdict is the result of one run.
type Verdict struct {
	Seed          uint64
	Hash          uint64 // of the trace (World.Hash)
	MessageHash   uint64 // of the messages between machines (World.MessageHash)
	Outcome       Outcome
	Reason        string
	Params        Params
	Plan          faults.Plan
	Result        *checker.Result
	History       *checker.History
	VirtualTime   time.Duration
	Steps         uint64
	Events        uint64
	ProcessStarts int    // by all nodes
	Faults        int    // faults that happened
	StorageLosses int    // how often a node lost storage
	OverBudget    string // why more storage was lost than the campaign allows; "": it was not
	FoundInside   bool   // found by the Inspector, not by clients
	Coverage      map[string]int
}

// RunOptions control how a seed is run.
type RunOptions struct {
	// New creates the machines of a node's process.
	New func(Params, Boot) []env.Machine
	// Campaign selects what parameters and faults are drawn; "": the swarm.
	Campaign Campaign
	// Forced adds features that the seed may not have drawn.
	Forced ForcedFeatures
	// Plan replaces the drawn faults unless it is nil.
	Plan faults.Plan
	// Params replaces the drawn parameters unless it is nil.
	Params *Params
	// NewInspector creates the Inspector of the run; nil: there is none.
	NewInspector func(*World) Inspector
	// OnSituation gets the situations during the workload, see Search. It may be nil.
	OnSituation func(Sighting)
	// LogTo gets the log lines of the nodes, TraceTo every event and effect. Both may be nil.
	LogTo, TraceTo io.Writer
}

// Limits of the phases of a run, in virtual time and in events. The limit of events ends a run
// in which a machine keeps itself busy forever.
const (
	setupTimeout = 30 * time.Second
	phaseTimeout = 300 * time.Second
	maxEvents    = 5_000_000
)

// Run runs one seed: a workload with faults, then without, then a read of all records. It
// returns what the checkers found in the history of the clients.
func Run(seed uint64, o RunOptions) Verdict {
	k := o.paramsOf(seed)
	plan := o.planOf(seed, k)
	w := NewWorld(seed)
	w.SlowReaders = k.SlowReaders
	if k.Triggers {
		w.restartDelay /= 5 // many of these faults end a process
	}
	w.LogTo(o.LogTo)
	w.TraceTo(o.TraceTo)
	if o.NewInspector != nil {
		w.Inspector = o.NewInspector(w)
	}
	defer w.Close()
	r := &run{params: k, plan: plan, workload: &workload{w: w, epochsIntact: k.Campaign != Rot, losesStorage: k.Losses != LossLimits{}, history: checker.NewHistory(), values: &values{}, producerIDs: map[int64]string{}, knownEnds: map[topicPartition]int64{}}}
	for range k.totalNodes() {
		w.AddNode(func(b Boot) []env.Machine { return o.New(k, b) }, k.dirs()...)
	}
	r.nodes = w.nodes[:k.Nodes]
	v := Verdict{Seed: seed, Params: k, Plan: plan, History: r.history}
	r.lossBudget = &lossBudget{run: r, limits: k.Losses, lostNodes: map[int]bool{}, truncatedNodes: map[int]bool{}, incarnations: map[int]env.UUID{}}
	w.AllowLoss = r.lossBudget.allow
	if k.Losses.DamagedFiles {
		w.IsDamaged = func(n *Node) bool { return r.lossBudget.lostNodes[n.index] }
		w.NothingDeleted = k.Retention == 0
	}
	w.OnFault = func(f faults.Fault) {
		v.Faults++
		r.history.Mark(r.now(), markOf(f.Kind), f.String())
	}
	r.reportSituations(o.OnSituation)
	v.Outcome, v.Reason = r.play()
	r.lossBudget.checkHealthyNode()
	v.StorageLosses, v.OverBudget = r.lossBudget.count, r.lossBudget.violation
	v.Hash, v.MessageHash, v.VirtualTime, v.Steps, v.Events = w.Hash(), w.MessageHash(), w.now, w.steps, w.events
	for _, n := range w.nodes {
		v.ProcessStarts += n.incarnation + 1
	}
	if w.Inspector != nil {
		v.Coverage = w.Inspector.Coverage()
	}
	allowed := r.checkerOptions()
	r.history.Mark(r.now(), checker.OptionsMark, r.optionsText(allowed))
	v.Result = checker.CheckWithPorcupine(r.history, allowed)
	switch {
	case w.Crash() != nil:
		v.Outcome, v.Reason = Crashed, w.Crash().Error()
	case w.violation != nil:
		v.Outcome, v.FoundInside, v.Reason = Violation, true, fmt.Sprintf("at %v, invariant violated: %v", w.now, w.violation)
	case !v.Result.Valid() && !(k.Campaign == Rot && onlyBitRotReads(v.Result)) && !(damagesOpenFiles(plan) && onlyCorruptReads(v.Result)):
		v.Outcome, v.Reason = Violation, v.Result.String()
	case len(r.clientErrors) > 0:
		v.Outcome, v.Reason = Violation, strings.Join(r.clientErrors, "\n")
	}
	return v
}

// TopicPrefix is the prefix of the names of all topics that producers and consumers use.
const TopicPrefix = "topic-"

// DataDir is the log directory of every node.
const DataDir = "/data"

// MetadataDir is the directory of the metadata log in campaigns that lose log directories. It
// survives, because the guarantees assume that a majority of the voters keeps its storage.
const MetadataDir = "/metadata"

// checkerOptions returns which anomalies are allowed in a history with these parameters. In a
// cluster leaders change, and therefore: records acknowledged with acks=1 may be lost, a new
// leader may report an older high watermark, a deposed leader may still answer, and a node that
// is cut off may have old metadata.
func (k Params) checkerOptions() checker.Options {
	o := checker.Options{Retention: k.Retention > 0, RetentionBytes: k.Expiry.LogBytes, OffsetsExpire: k.Expiry.Offsets > 0}
	if k.Nodes > 1 {
		o.CoordinatorMayBeDeposed = true
		o.AcksOneMayBeLost, o.EndMayLag, o.LeaderMayBeDeposed, o.MetadataLag = true, true, true, math.MaxInt64/2
	}
	return o
}

// checkerOptions returns which anomalies are allowed in the history of this run.
func (r *run) checkerOptions() checker.Options {
	o := r.params.checkerOptions()
	o.HeartbeatsMayBeBlind = !r.undisturbed() || r.params.Ending != ""
	if r.hasExactClocks() {
		o.RetentionMs, o.WallClock = r.params.Retention.Milliseconds(), wallStart
	}
	if r.txns != nil {
		o.HasTxnMarkers, o.Allow = func(topic string) bool { return topic == r.txns.topic }, checker.AllowedByKafka()
	}
	return o
}

// run is the state of one run.
type run struct {
	*workload
	params        Params
	plan          faults.Plan
	admin         *admin
	partitions    []topicPartition
	producers     []*producer
	expiring      *expiringProducer // nil: no producer expires
	groups        []*group
	offsetClients []*offsetClient
	notInSync     []string // by node index: which partitions are not in sync according to the node; "": none
	lossBudget    *lossBudget
	operator      *operator     // nil: no fault makes a voter lose its vote
	workloadStart time.Duration // virtual time
}

// undisturbed reports whether no leader can change during the workload, because there are
// neither faults nor reassignments.
func (r *run) undisturbed() bool { return len(r.plan) == 0 && r.params.Admin.ReassignEvery == 0 }

// markOf returns how the history marks a fault of kind k.
func markOf(k faults.Kind) checker.MarkKind {
	switch k {
	case faults.PowerCut:
		return checker.PowerCut
	case faults.Crash:
		return checker.Crash
	}
	return checker.Fault
}

// play runs all phases and returns the outcome. The texts name the phase that did not finish.
func (r *run) play() (Outcome, string) {
	if !r.setup() {
		return Stuck, "the topics could not be created"
	}
	if slices.ContainsFunc(r.plan, damagesQuorum) {
		r.operator = &operator{run: r, client: r.newClient("operator"), inProgress: map[int]bool{}}
	}
	r.w.OnLog = func(n *Node, line string) {
		if r.deleteDivergedReplica(n, line); r.operator != nil {
			r.operator.handleLog(n, line)
		}
	}
	r.w.ScheduleFaults(r.planFromNow())
	r.startClients()
	r.workloadStart = r.w.now
	end := r.workloadStart + r.params.Length
	r.w.Run(end, maxEvents, func() bool { return false })
	if r.w.now < end {
		return Stuck, "the workload did not finish within the limit of events"
	}
	r.stopped = true
	r.history.Mark(r.now(), checker.Heal, "")
	r.w.Heal()
	r.electUnclean()
	if !r.w.Run(r.w.now+phaseTimeout, maxEvents, r.producersIdle) {
		return Stuck, "producers got no responses: " + r.pendingProducers()
	}
	if !r.waitInSync() {
		return Stuck, "after the faults ended, not all replicas came in sync:" + r.notInSyncText()
	}
	if o := r.operator; o != nil && !r.w.Run(r.w.now+inSyncTimeout, maxEvents, func() bool { return len(o.inProgress) == 0 }) {
		return Stuck, "after the faults ended, a voter did not get its vote back"
	}
	if !r.deleteAllRecords() {
		return Stuck, "the records could not be deleted before the restart"
	}
	if !r.restartNodes() {
		return Stuck, "not all nodes stopped and started again"
	}
	if !r.waitInSync() {
		return Stuck, "after the restart, not all replicas came in sync:" + r.notInSyncText()
	}
	if !r.finalWrites() {
		return Stuck, "after the restart, producers got no responses: " + r.pendingProducers()
	}
	if !r.waitForGroups() {
		return Stuck, "groups did not read and commit everything: " + r.incompleteGroups()
	}
	if !r.readTransactions() {
		return Stuck, "a transaction did not end: read_committed consumers did not reach the end of all partitions"
	}
	if !r.finalRead() {
		return Stuck, "the final read did not reach the end of all partitions"
	}
	return r.checkQuietCluster()
}

// checkQuietCluster runs the last phases, in which the clients of the workload have ended.
func (r *run) checkQuietCluster() (Outcome, string) {
	if !r.checkKeys() {
		return Stuck, "the compacted topic could not be read to its end, or was not compacted"
	}
	if !r.params.Small && !r.waitStable() {
		return Stuck, "leaders or ISRs kept changing without faults"
	}
	if !r.waitForExpiry() {
		return Stuck, "an empty group did not expire"
	}
	if !r.params.Small && !r.checkLatency() {
		return Stuck, "a request in the quiet cluster got no response"
	}
	r.checkReplicas()
	return Passed, ""
}

// checkReplicas lets the Inspector check all replicas. If files were damaged under a running
// process it waits until a scrub has found the damage and the replica is repaired.
func (r *run) checkReplicas() {
	w := r.w
	if w.Inspector == nil || w.violation != nil {
		return
	}
	err := w.Inspector.CheckHealed()
	for limit := w.now + repairTimeout; err != nil && w.violation == nil && r.params.Losses.DamagedFiles && w.now < limit; err = w.Inspector.CheckHealed() {
		w.Run(w.now+time.Second, maxEvents, func() bool { return false })
	}
	if w.violation == nil {
		w.violation = err
	}
}

// restartNodes ends all processes in the way that Params.Ending says, and starts them again. It
// returns false if that takes too long.
func (r *run) restartNodes() bool {
	for _, g := range r.groups {
		g.coordinatorReloads = r.params.Ending != ""
	}
	switch r.params.Ending {
	case EndByPowerCut:
		r.history.Mark(r.now(), checker.PowerCut, "restart before the final read")
		r.forEachNode((*Node).PowerCut)
	case EndByCrash:
		r.history.Mark(r.now(), checker.Crash, "restart before the final read")
		r.forEachNode((*Node).Kill)
	case EndByStop:
		if !r.stopNodes() {
			return false
		}
	case EndOnFullDisks:
		if !r.w.Run(r.w.now+setupTimeout, maxEvents, func() bool { return r.allNodes((*Node).hasReserve) }) {
			return false
		}
		r.history.Mark(r.now(), checker.Crash, "restart on full disks before the final read")
		r.forEachNode(func(n *Node) { n.disk.SetFull(true); n.Kill() })
		defer r.forEachNode(func(n *Node) { n.disk.SetFull(false) })
	}
	r.forEachNode((*Node).Start)
	return r.w.Run(r.w.now+setupTimeout, maxEvents, func() bool { return r.allNodes((*Node).Up) })
}

// hasReserve reports whether each log directory has the space that a node reserves for a full
// disk. After a disk was full the node reserves it again.
func (n *Node) hasReserve() bool {
	return !slices.ContainsFunc(n.dirs, func(dir string) bool {
		file, _ := n.disk.Cached(dir + "/odradek-reserve")
		return len(file) < reserveBytes
	})
}

// stopNodes stops all processes cleanly, and returns false if that takes too long. A node that a
// fault had stopped before may already run again when the last process has ended.
func (r *run) stopNodes() bool {
	ends := map[*Node]int{}
	for _, n := range r.w.nodes {
		if ends[n] = n.Incarnation(); !n.Down() {
			ends[n]++
		}
		n.Stop()
	}
	return r.w.Run(r.w.now+setupTimeout, maxEvents, func() bool {
		return r.allNodes(func(n *Node) bool { return n.Incarnation() >= ends[n] })
	})
}

func (r *run) forEachNode(do func(*Node)) {
	for _, n := range r.w.nodes {
		do(n)
	}
}

// allNodes reports whether holds is true for every node.
func (r *run) allNodes(holds func(*Node) bool) bool {
	return !slices.ContainsFunc(r.w.nodes, func(n *Node) bool { return !holds(n) })
}

// planFromNow returns the plan with its times, operations and connection numbers shifted, so
// that it begins now, together with the workload.
func (r *run) planFromNow() faults.Plan {
	shifted := make(faults.Plan, len(r.plan))
	for i, f := range r.plan {
		f.At += r.w.now
		if f.Kind.HasEnd() {
			f.Until += r.w.now
		}
		if f.Kind.DamagesFiles() && f.File.Action == faults.Restore {
			f.File.CopiedAt += r.w.now
		}
		if f.Kind == faults.Reset {
			f.On += r.w.dialed
		}
		if f.ByOp && f.On < len(r.w.nodes) {
			f.At, f.Op = 0, f.Op+r.w.nodes[f.On].diskOps
		}
		shifted[i] = f
	}
	return shifted
}

// setup waits for the nodes and creates the topics. It returns false if that takes too long.
func (r *run) setup() bool {
	if !r.w.Run(setupTimeout, maxEvents, func() bool { return r.allNodes((*Node).Up) }) {
		return false
	}
	r.admin = &admin{workload: r.workload, client: r.newClient("admin"), process: r.newProcess(), params: r.params.Admin, knownEnd: map[topicPartition]int64{}, sideWrites: map[env.UUID]*sideWrites{}}
	for i := range r.params.Topics {
		r.topicNames = append(r.topicNames, fmt.Sprintf("%s%d", TopicPrefix, i))
	}
	found := make([][]topicPartition, len(r.topicNames))
	for i, name := range r.topicNames {
		r.createTopic(name, r.params.Partitions, func(all []topicPartition) { found[i] = all })
	}
	made := func() bool { return !slices.ContainsFunc(found, func(all []topicPartition) bool { return all == nil }) }
	done := r.w.Run(2*setupTimeout, maxEvents, made)
	r.partitions = slices.Concat(found...)
	return done && r.createTxnTopic() && r.createCompactedTopic()
}

// createTopic creates a topic, retries until it exists, and calls done with its partitions.
func (r *run) createTopic(name string, partitions int32, done func([]topicPartition)) {
	r.createTopicWith(name, partitions, r.params.topicConfigs(), done)
}

// createTopicWith is createTopic with a configuration: names and values in turn.
func (r *run) createTopicWith(name string, partitions int32, configs []string, done func([]topicPartition)) {
	again := func() { r.w.After(retryAfter, func() { r.createTopicWith(name, partitions, configs, done) }) }
	r.admin.createTopicWith(name, partitions, configs, func(ok bool) {
		if !ok {
			again()
			return
		}
		r.admin.describeTopic(name, func(t *kmsg.MetadataResponseTopic) {
			if t == nil || len(t.Partitions) < int(partitions) {
				again() // the node that answered does not have the new metadata yet
				return
			}
			var all []topicPartition
			for p := range t.Partitions {
				all = append(all, topicPartition{name, t.TopicID, int32(p)})
			}
			done(all)
		})
	})
}

// startClients starts all clients.
func (r *run) startClients() {
	if r.admin.partitions = r.partitions; r.txns != nil && !r.params.hasTransactionalGroup() {
		r.admin.partitions = slices.Concat(r.partitions, r.txns.partitions)
	}
	if r.params.Admin.Interval > 0 {
		r.admin.step()
	}
	for i, k := range r.params.Producers {
		p := &producer{workload: r.workload, client: r.newClient(fmt.Sprintf("producer-%d", i)), process: r.newProcess(),
			params: k, producerID: -1, compressor: record.NewCompressor(), inFlightByNode: make([]int, len(r.nodes))}
		p.client.setTimeout(k.RequestTimeout)
		for _, t := range r.randomPartitions() {
			p.partitions = append(p.partitions, &partitionQueue{topicPartition: t})
		}
		r.producers = append(r.producers, p)
		p.start()
	}
	for i, k := range r.params.Consumers {
		r.newConsumer(consumerName(i), k, r.randomPartitions()).start()
	}
	r.startExpiringProducer()
	r.startExpiringMember()
	r.startGroups()
	r.startTransactions()
	r.changeACLs(0)
	r.changeQuotas(0)
	r.startKeyClients()
}

func consumerName(i int) string { return fmt.Sprintf("consumer-%d", i) }

// newConsumer returns a consumer of some partitions.
func (r *run) newConsumer(name string, k consumerParams, parts []topicPartition) *consumer {
	c := &consumer{workload: r.workload, client: r.newClient(name), process: r.newProcess(), params: k, compressor: record.NewCompressor()}
	for _, t := range parts {
		c.cursors = append(c.cursors, &cursor{topicPartition: t, seeked: true})
	}
	return c
}

// randomPartitions returns a random choice of partitions, at least one.
func (r *run) randomPartitions() []topicPartition {
	var some []topicPartition
	for _, t := range r.partitions {
		if r.w.Rand.IntN(3) > 0 {
			some = append(some, t)
		}
	}
	if len(some) == 0 {
		some = append(some, r.partitions[r.w.Rand.IntN(len(r.partitions))])
	}
	return some
}

// producersIdle reports whether all batches of all producers have an outcome.
func (r *run) producersIdle() bool {
	for _, p := range r.producers {
		if !p.isIdle() {
			return false
		}
	}
	return r.expiring.isIdle() && r.transactionsIdle() && r.keyWritersIdle()
}

// pendingProducers lists the producers that wait for responses.
func (r *run) pendingProducers() string {
	var b strings.Builder
	for _, p := range r.producers {
		if !p.isIdle() {
			fmt.Fprintf(&b, "%s has %d requests in flight; ", p.client.name, p.inFlight)
		}
	}
	if !r.expiring.isIdle() {
		b.WriteString("a producer id did not expire; ")
	}
	b.WriteString(r.pendingTransactions())
	if !r.keyWritersIdle() {
		b.WriteString("a write to the compacted topic has no result")
	}
	return b.String()
}

// finalRead reads every partition from its start to its end. It returns false if that takes too
// long.
func (r *run) finalRead() bool {
	r.history.Mark(r.now(), checker.FinalRead, "")
	all := []*consumer{r.finalConsumer("final", r.partitions, false)}
	if r.txns != nil {
		all[0].onRecord = r.checkProcessed
		all = append(all, r.finalConsumer("final-committed", r.txns.partitions, true))
	}
	return r.readToEnd(all...)
}
