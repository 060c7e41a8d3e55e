package campaign

import (
	"math/rand/v2"
	"strconv"
	"time"

	"odradek/faults"
	"odradek/sim/world"
)

// diskOperationTypes is about the number of different operations that the disks of a run get after any moment.
const diskOperationTypes = 70

// drawDiskFaults draws faults for half of the runs with triggers. Some wait for any type of operation, each as likely,
// so that new files get faults without an entry in triggerOperations. Others wait for the deletion of a replica: few
// runs have more than a dozen, and each is one operation that only a start repeats.
func drawDiskFaults(rng *rand.Rand, k Params) (plan faults.Plan) {
	if rng.IntN(2) == 0 {
		return nil
	}
	b := faults.Budget{Nodes: k.Cluster.Brokers, Horizon: k.Workload.Length / 2, MaxDowntime: 300 * time.Millisecond}
	add := func(trigger string, kinds ...faults.Kind) {
		f := b.DrawKind(rng, world.OneOf(rng, kinds...))
		f.On, f.Trigger = faults.AnyNode, trigger
		if f.Kind == faults.Stall {
			f.Change = faults.NoChange
		}
		plan = append(plan, f)
	}
	for range 4 {
		add(world.DiskTrigger+strconv.Itoa(1+rng.IntN(diskOperationTypes)),
			faults.EIO, faults.EIO, faults.NoSpace, faults.Crash, faults.PowerCut)
	}
	if k.Workload.Admin.ChangeTopicsEvery > 0 || k.Workload.Admin.ReassignEvery > 0 {
		b.MaxDuration = time.Second
		for range 2 { // after a crash the second one hits the start
			add("rename:directory", faults.EIO, faults.Crash, faults.Stall)
		}
		add("remove:directory", faults.EIO, faults.Crash)
	}
	return plan
}
