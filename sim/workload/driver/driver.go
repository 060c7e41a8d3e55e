package driver

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/sim/workload"
	"odradek/sim/workload/admin"
	"odradek/sim/workload/client"
	"odradek/sim/workload/health"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// Driver takes the workloads of a run through their phases (phases.go), and checks the cluster as a whole.
type Driver struct {
	env       *client.Env
	workloads *workloads
	added     []string         // the workloads that have their phases
	phases    []client.Phases  // of these
	started   int              // so many of the phases have started their clients
	adopted   *workload.Params // after the adoption; nil: none is to come
	startedAt time.Duration    // when the clients started; 0: they have not
	allowed   []string         // anomalies that a command has announced
}

// NewDriver returns a Driver for a world that has its nodes. plan has the faults of the run; the caller
// schedules them.
func NewDriver(w *world.World, k workload.Params, c workload.Conditions, plan faults.Plan) *Driver {
	later, _ := k.RoundFaults() // the round with the error reports it
	e := client.NewEnv(w, k.BeforeAdoption(), c, slices.Concat(plan, later))
	d := &Driver{env: e, workloads: newWorkloads(e)}
	if k.HasAdoption() {
		d.adopted, e.NeedsAllNodes = &k, true
	}
	return d
}

// History returns the operations of all clients so far.
func (d *Driver) History() *checker.History { return d.env.History }

// Errors returns the wrong responses that the history does not show.
func (d *Driver) Errors() []string { return d.env.Errors }

// ReportError adds a wrong result of a command to the Errors.
func (d *Driver) ReportError(format string, args ...any) { d.env.ReportError(format, args...) }

// StartedAt returns the virtual time at which the clients started; 0 if they have not.
func (d *Driver) StartedAt() time.Duration { return d.startedAt }

// KnownEnd returns the largest end of a partition's log that any client has seen.
func (d *Driver) KnownEnd(topic string, id env.UUID, partition int32) int64 {
	return d.env.KnownEnds[kafka.Partition{Topic: topic, TopicID: id, Index: partition}]
}

// Sender sends a request to a random broker, and calls done exactly once, with the response or an error.
type Sender func(req kmsg.Request, done func(kmsg.Response, error))

// NewSender returns the Sender of a new client whose operations are not in the history.
func (d *Driver) NewSender(clientID string) Sender {
	c := d.env.NewClient(clientID)
	return func(req kmsg.Request, done func(kmsg.Response, error)) { c.Send(d.env.RandomNode(), req, false, done) }
}

// createTopics creates the shared topics. It returns false if that takes too long.
func (d *Driver) createTopics() bool {
	found := make([][]kafka.Partition, d.env.Params.Topics)
	done := d.env.RunScripts(client.SetupTimeout, len(found), func(s *client.Script, i int) {
		name := fmt.Sprintf("%s%d", workload.TopicPrefix, i)
		d.env.TopicNames = append(d.env.TopicNames, name)
		found[i] = d.env.CreateTopic(s, name, d.env.Params.Partitions)
	})
	d.env.Partitions = slices.Concat(found...)
	return done
}

// TopicNames returns the topics of all clients.
func (d *Driver) TopicNames() []string { return d.env.AllTopics() }

// WaitInSync waits until every node reports that every partition has a leader and all replicas in sync.
func (d *Driver) WaitInSync() error { return health.NewCheck(d.env).WaitInSync() }

// WaitStable waits until no leader and no ISR has changed for a while and all nodes report the
// same. The result of metadataVersion must not change either.
func (d *Driver) WaitStable(metadataVersion func() int64) error {
	return health.NewCheck(d.env).WaitStable(metadataVersion)
}

// CheckDiagnosis checks what "odradek cluster describe" says after CheckProgress. See health.CheckDiagnosis.
func (d *Driver) CheckDiagnosis(o workload.Outage) error { return health.CheckDiagnosis(d.env, o) }

// Close ends the clients that wait. It is called at the end of a run.
func (d *Driver) Close() { d.env.StopScripts() }

// NewRecreator returns a second admin client. It is called after Setup.
func (d *Driver) NewRecreator() *admin.Recreator { return d.workloads.admin.NewRecreator() }

// CheckRestore reads all topics, calls restore, and compares them with what the new cluster has. See
// tiered.Workload.CheckRestore.
func (d *Driver) CheckRestore(restore func(destroyed func()) (*meta.Image, error)) error {
	return d.workloads.tiers.CheckRestore(restore)
}

// ElectUnclean elects leaders uncleanly, and repeats this until the end of the run, as an operator does when no
// eligible replica has kept its storage.
func (d *Driver) ElectUnclean() {
	req := kmsg.NewPtrElectLeadersRequest()
	req.Version, req.TimeoutMillis, req.ElectionType = d.env.RandomVersion(req, 1), 1000, 1
	again := func(kmsg.Response, error) { d.env.World.After(time.Second, d.ElectUnclean) }
	d.env.Admin.Send(d.env.RandomNode(), req, false, again)
}
