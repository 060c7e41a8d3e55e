package campaign

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"odradek/faults"
	"odradek/sim/world"
)

// Random faults nearly always hit a node that is in service. The faults of this file interrupt it while it changes its
// role: when it starts, loads a coordinator, follows a change of the metadata, or uses the object store.

const (
	startOperations = "list:directory read:odradek-manifest open:odradek-journal read:odradek-journal " +
		"read:metadata-log read:recovery-point open:log read:log send:BrokerRegistration ack:BrokerRegistration"
	loadOperations  = "read:coordinator-log read:coordinator-log open:log read:log read:snapshot sync:log"
	storeOperations = "store:get store:get store:put store:put store:put store:delete store:list"
	roleRequests    = "AddRaftVoter RemoveRaftVoter UpdateFeatures UnregisterBroker AssignReplicasToDirs " +
		"AlterPartitionAssignments CreatePartitions DeleteTopics"
)

// interruptions draws the faults of one run.
type interruptions struct {
	Params
	rng  *rand.Rand
	plan faults.Plan
}

// drawInterruptions draws each kind of interruption in some of the runs that can have it.
func drawInterruptions(rng *rand.Rand, k Params) faults.Plan {
	d := &interruptions{Params: k, rng: rng}
	w, hasPeers := &k.Workload, k.Cluster.Brokers > 1
	for _, kind := range []struct {
		isPossible bool
		oneIn      int
		draw       func()
	}{
		{true, 6, d.interruptStart},
		{true, 8, d.fillDisks},
		{k.hasLogDirFaults(), 3, d.failDirectory},
		{w.IsTiered(), 2, d.interruptStore},
		{w.Admin.DeleteRecordsEvery > 0, 3, d.deleteDuringReads},
		{w.Admin.ChangeTopicsEvery > 0 && hasPeers, 4, d.recreateUnseen},
		{w.Length > longIsolation && len(k.Cluster.Voters()) >= 3 && !k.VoterUpdates, 3, d.isolateController},
	} {
		if rng.IntN(kind.oneIn) == 0 && kind.isPossible {
			kind.draw()
		}
	}
	return d.plan
}

func (d *interruptions) time() time.Duration { return world.RandomBelow(d.rng, d.Workload.Length*3/4) }

func (d *interruptions) oneOf(triggers string) string {
	return world.OneOf(d.rng, strings.Fields(triggers)...)
}

// stall adds a stall of any node.
func (d *interruptions) stall(at time.Duration, change faults.Change, triggers string) {
	f := faults.Fault{Kind: faults.Stall, On: faults.AnyNode, Change: change, Trigger: d.oneOf(triggers)}
	f.Until = 50*time.Millisecond + world.RandomBelow(d.rng, 400*time.Millisecond)
	if change == faults.ChangeController {
		f.Until += 1500 * time.Millisecond // an election takes place
	}
	d.plan = append(d.plan, f.Later(at))
}

// interruptStart restarts a node, and stops it, fills its disk or cuts it off before it is in service.
func (d *interruptions) interruptStart() {
	const down = 20 * time.Millisecond
	node, at := d.rng.IntN(d.Cluster.Brokers), d.time()
	kind := world.OneOf(d.rng, faults.Crash, faults.PowerCut)
	d.plan = append(d.plan, faults.Fault{Kind: kind, On: node, At: at, Delay: down})
	f := faults.Fault{
		On:      node,
		Trigger: d.oneOf(startOperations + " " + world.MessageTrigger + strconv.Itoa(1+d.rng.IntN(6))),
	}
	switch d.rng.IntN(4) {
	case 0:
		d.plan = append(d.plan, cutOffGradually(d.rng, d.Params, node, at+down)...)
		return
	case 1:
		f.Kind, f.Until = faults.DiskFull, world.RandomBelow(d.rng, 500*time.Millisecond)
	default:
		f.Kind, f.Delay = faults.Stop, down
	}
	d.plan = append(d.plan, f.Later(at+down/2))
}

// cutOffGradually blocks the links of a node that starts: some at once, the others when it has had time to use them.
func cutOffGradually(rng *rand.Rand, k Params, node int, start time.Duration) (plan faults.Plan) {
	until := start + 500*time.Millisecond + world.RandomBelow(rng, 2*time.Second)
	for other := range k.Cluster.Nodes() {
		at := start + world.OneOf(rng, 0, world.RandomBelow(rng, 300*time.Millisecond))
		if other != node {
			plan = append(plan, faults.Fault{Kind: faults.Block, On: other, To: node, At: at, Until: until})
		}
	}
	return plan
}

// cutOffWrongClocks cuts off half of the nodes that restart with a wrong clock.
func cutOffWrongClocks(rng *rand.Rand, k Params, plan faults.Plan) (blocks faults.Plan) {
	for i, f := range plan[min(1, len(plan)):] {
		if was := plan[i]; f.Kind == faults.Crash && was.Kind == faults.Clock && was.At == f.At && rng.IntN(2) == 0 {
			blocks = append(blocks, cutOffGradually(rng, k, f.On, f.At+f.Delay)...)
		}
	}
	return blocks
}

// fillDisks fills all disks when changes are acknowledged, and the nodes have yet to carry them out.
func (d *interruptions) fillDisks() {
	for _, name := range strings.Fields(roleRequests) {
		f := faults.Fault{Kind: faults.DiskFull, On: faults.AllNodes, Trigger: world.AckTrigger + name}
		f.Until = 20*time.Millisecond + world.RandomBelow(d.rng, 200*time.Millisecond)
		if d.rng.IntN(2) == 0 {
			d.plan = append(d.plan, f.Later(d.time()/2))
		}
	}
}

// failDirectory lets a log directory fail while one of its files is being loaded.
func (d *interruptions) failDirectory() {
	at := d.time()
	d.plan = append(d.plan, faults.Fault{ // so that coordinators load their logs
		Kind: faults.Fence, On: faults.AnyNode, At: at, Trigger: "write:coordinator-log", Delay: 10 * time.Millisecond,
	})
	d.stall(at, faults.ChangeDirectory, loadOperations)
}

// interruptStore changes leaders, the controller or a topic during requests to the store, and ends a process at one.
func (d *interruptions) interruptStore() {
	for range 1 + d.rng.IntN(4) {
		change := world.OneOf(d.rng, faults.ChangeLeaders, faults.ChangeLeaders, faults.ChangeFollower)
		d.stall(d.time(), change, storeOperations)
	}
	if len(d.Cluster.Voters()) >= 3 && d.rng.IntN(3) == 0 {
		d.stall(d.time()/2, faults.ChangeController, "store:head")
	}
	if d.Workload.Admin.ChangeTopicsEvery > 0 {
		d.stall(d.time(), faults.ChangeTopic, storeOperations)
	}
	if d.Workload.Admin.DeleteRecordsEvery > 0 {
		d.stall(d.time(), faults.ChangeRecords, storeOperations)
	}
	failure := d.drawFailure(d.rng, false)
	failure.Trigger = d.oneOf(storeOperations + " store:head")
	d.plan = append(d.plan, failure.Later(d.time()))
}

// deleteDuringReads deletes the records of a topic while its files are in use.
func (d *interruptions) deleteDuringReads() {
	for range 3 {
		d.stall(d.time(), faults.ChangeRecords, "read:log read:log read:index open:log sync:log")
	}
}

// recreateUnseen creates a topic again while a node gets no metadata, or its fetches are on their way.
func (d *interruptions) recreateUnseen() {
	for range 2 {
		d.stall(d.time(), faults.ChangeTopic, "ack:MetadataPull send:RaftAppend send:ReplicaFetch ack:ReplicaFetch")
	}
}

// longIsolation is longer than an active controller may go on without a majority.
const longIsolation = 2500 * time.Millisecond

// isolateController cuts the active controller off for the whole workload.
func (d *interruptions) isolateController() {
	d.plan = append(d.plan, faults.Fault{
		Kind: faults.Stall, On: faults.AnyNode, Change: faults.ChangeController, Trigger: "send:RaftAppend",
		Until: 2 * longIsolation,
	})
}
