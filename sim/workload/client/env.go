package client

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/config"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/wire"
	"odradek/sim/exemption"
	"odradek/sim/workload"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// Env is what the clients of a run share: the world, the parameters, the history and the topics. It has no state
// of single workloads. The driver runs the phases, and sets Stopped at the end of each that sends requests.
type Env struct {
	World      *world.World
	Nodes      []*world.Node // the brokers; clients do not use other nodes
	Params     workload.Params
	Conditions workload.Conditions
	Plan       faults.Plan
	config     *config.Broker // see Setting
	clocks     clockFaults
	Stopped    bool      // clients start no new requests
	HasEnded   bool      // clients do nothing any more, see End
	Generation int       // how often the cluster was restored before its clients started
	scripts    []*Script // that may be waiting

	// NeedsAllNodes means that an adoption or a restore is not complete, and so no node may be removed.
	NeedsAllNodes bool

	History   *checker.History
	processes int32    // of the history
	Errors    []string // wrong responses that the history does not show

	Topics
	Admin       *Admin // creates the topics; workloads also send single requests with it
	Values      *Values
	producerIDs map[int64]string          // name of the producer that got each producer id
	KnownEnds   map[kafka.Partition]int64 // by partition: the largest end of the log that any client has seen
}

// NewEnv returns the Env of a world that has its nodes. plan has all faults of the run.
func NewEnv(w *world.World, k workload.Params, c workload.Conditions, plan faults.Plan) *Env {
	e := &Env{
		World: w, Nodes: w.Nodes()[:c.Cluster.Brokers], Params: k, Conditions: c, Plan: plan,
		clocks:  clockFaultsOf(plan),
		History: checker.NewHistory(), Values: &Values{format: k.Formats},
		producerIDs: map[int64]string{}, KnownEnds: map[kafka.Partition]int64{},
	}
	e.Admin = e.NewAdmin()
	return e
}

// RetryAfter is about how long simulated clients wait after a failure. Most draw the pause at random.
const RetryAfter = 20 * time.Millisecond

// NoteEnd notes that a log has committed records up to end.
func (e *Env) NoteEnd(t kafka.Partition, end int64) { e.KnownEnds[t] = max(e.KnownEnds[t], end) }

// NoteProducerID reports an error if a producer id was given before, unless that was for the same transactional id.
// owner is that id, or else a unique name.
func (e *Env) NoteProducerID(id int64, owner string) {
	if other, isGiven := e.producerIDs[id]; isGiven && other != owner {
		e.ReportError("%s got producer id %d, which %s has already", owner, id, other)
	}
	e.producerIDs[id] = owner
}

// ReportError records a response that a correct broker cannot give, if the history of records
// and offsets does not show the error.
func (e *Env) ReportError(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	e.Errors = append(e.Errors, text)
	e.History.Annotate(e.Now(), checker.WrongResponse, text)
}

// Now returns the virtual time for the history, in nanoseconds.
func (e *Env) Now() int64 { return int64(e.World.Now()) }

// WallClock returns the clients' wall clock in milliseconds.
func (e *Env) WallClock() int64 { return e.World.WallClock() }

// NewProcess returns a new process number for the history.
func (e *Env) NewProcess() int32 {
	e.processes++
	return e.processes
}

// RandomVersion returns a random version of the request, at least low, that the broker and the
// client support.
func (e *Env) RandomVersion(req kmsg.Request, low int16) int16 {
	api := wire.APIForKey(req.Key())
	low, high := max(low, api.Min), min(api.Max, req.MaxVersion())
	return low + int16(e.World.Rand.IntN(int(high-low)+1))
}

// Exempts is World.Exempts.
func (e *Env) Exempts(x *exemption.Exemption, applies bool) bool { return e.World.Exempts(x, applies) }

// FlipsRecords reports whether the base offsets and leader epochs of batches may be wrong.
func (e *Env) FlipsRecords() bool {
	return e.Exempts(exemption.FlippedHeader, e.Conditions.FlipsRecords)
}

// MayBeDeposed reports whether a response may come from a leader or coordinator that has a successor.
func (e *Env) MayBeDeposed() bool { return e.Exempts(exemption.DeposedNode, len(e.Nodes) > 1) }

// MayHaveReloaded reports whether a fault or a restart may have replaced the coordinator of an earlier tenure.
func (e *Env) MayHaveReloaded(was, is world.Tenure) bool {
	isSameProcess := was.Node == is.Node && was.Incarnation == is.Incarnation
	return e.Exempts(exemption.ReloadedCoordinator, was != is && !(isSameProcess && e.HasStableLeaders()))
}

// HasStableLeaders reports whether no leader can change during the workload, because there are no faults,
// reassignments or gaps. A move between log directories restarts a coordinator. This is the premise of upper bounds
// on delays, and no exemption: the documents promise no such bound under faults.
func (e *Env) HasStableLeaders() bool {
	hasMoves := e.Params.Admin.ReassignEvery > 0 || e.Params.Scaling.Broker > 0
	hasMoves = hasMoves || (e.Params.Moves.Pause > 0 && e.Conditions.Cluster.LogDirs > 1)
	hasFaults := len(e.Plan) > 0 || e.Conditions.LosesQuorum || e.Params.HasRestores() || e.Params.HasAdoption()
	return !hasFaults && !hasMoves && !e.Params.IsLong()
}

// OneIn reports true in one of n cases, and never if n is 0.
func (e *Env) OneIn(n int) bool { return n > 0 && e.World.Rand.IntN(n) == 0 }

// Setting returns a period in the static configuration of the brokers.
func (e *Env) Setting(key config.DurationKey) time.Duration {
	if e.config == nil {
		c := e.Conditions.Cluster
		loaded, _, err := config.Load(append(c.Settings(0), e.Params.Settings(c)...), nil)
		if err != nil {
			panic("sim: " + err.Error())
		}
		e.config = loaded
	}
	return e.config.Duration(key)
}

// Eventually runs the world until check returns "". After the timeout it reports the result of check as an error.
func (e *Env) Eventually(timeout time.Duration, check func() string) {
	limit := e.World.Now() + timeout
	for problem := check(); problem != ""; problem = check() {
		before := e.World.Now()
		if before >= limit {
			e.ReportError("%s", problem)
			return
		}
		e.World.RunFor(timeout / 50)
		if e.World.Now() == before { // the run has failed
			return
		}
	}
}

// NewestPartition returns the newest metadata of a partition that any node has, or nil.
func (e *Env) NewestPartition(t kafka.Partition) *meta.Partition {
	im := e.World.NewestImage()
	if im == nil || im.TopicByID(t.TopicID) == nil {
		return nil
	}
	return im.TopicByID(t.TopicID).Partition(t.Index)
}

// EachReplicaFile calls visit for each file of a broker's replica of the partition p, ordered by name.
func (e *Env) EachReplicaFile(
	t kafka.Partition, p *meta.Partition, id int32, visit func(file string, data []byte),
) {
	disk, name := e.Nodes[kafka.NodeIndex(id, 0)].Disk(), logdir.DirName(t.Topic, t.Index)
	assigned, _ := p.DirOf(id)
	disk.EachWritten(disk.AssignedLogDirOf(name, assigned)+"/"+name, visit)
}

// MayLoseOwnTopics reports whether the topics that a workload creates for itself may lose records. The loss budget
// waits for them only if files are damaged, not if disks are lost.
func (e *Env) MayLoseOwnTopics() bool {
	return e.Exempts(exemption.LossBudget, e.Conditions.LosesStorage && e.World.IsDamaged == nil)
}

// LosesMetadata reports whether committed changes of the metadata are lost.
func (e *Env) LosesMetadata() bool {
	return e.Exempts(exemption.LostMetadata, e.Conditions.LosesMetadata)
}

// IsLost reports whether a partition stays offline, because the replicas with all its records have lost files.
func (e *Env) IsLost(p *meta.Partition) bool {
	hasLostFiles := func(id int32) bool { return e.Nodes[kafka.NodeIndex(id, 0)].HasLostFiles() }
	return e.Exempts(exemption.NoCopyLeft, p.HasNoEligibleReplica() && slices.ContainsFunc(p.Replicas, hasLostFiles))
}

// RunsOnRestoredFiles reports whether files of a node may have been restored since its process started.
func (e *Env) RunsOnRestoredFiles(n *world.Node) bool {
	restores := func(f faults.Fault) bool {
		return f.On == n.Index() && f.Kind == faults.FileDamage && f.File.Action == faults.Restore
	}
	return n.RunsOnDamagedFiles() && slices.ContainsFunc(e.Plan, restores)
}

// MayHaveExpired reports whether a partition may have removed a producer whose last batch has a timestamp, in ms.
func (e *Env) MayHaveExpired(timestamp int64) bool {
	limit := e.Setting(config.ProducerIDExpirationMs)
	if e.Params.Expiry.Producers > 0 {
		limit = workload.ProducerExpiration
	}
	return !e.OutvotesWrongClocks() ||
		e.Exempts(exemption.ExpiredProducer, e.WallClock()-timestamp >= limit.Milliseconds())
}
