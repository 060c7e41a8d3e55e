package lookups

import (
	"slices"
	"time"

	"odradek/node/record"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/workload/logs"
)

// Phases returns what the clients do in a run.
func Phases(e *client.Env, log *logs.Workload) client.Phases {
	x := &lookups{Env: e, client: e.NewClient("lookups"), starts: map[kafka.Partition]epochOffset{}}
	x.knownLogs, log.Checks.Batch = knownLogs{}, x.noteBatch
	return client.Phases{Start: x.start, Resume: x.resume, CheckStable: x.check}
}

// lookups is the state of the workload.
type lookups struct {
	*client.Env
	client     *client.Client
	partitions []kafka.Partition
	knownLogs  knownLogs
	starts     map[kafka.Partition]epochOffset // the last log start that a leader has reported
	stopped    []*client.Script                // that wait until the workload resumes
	checks     []func()                        // to be made when the logs are known
}

// epochOffset is an offset with a leader epoch.
type epochOffset struct {
	epoch  int32
	offset int64
}

func (x *lookups) start() {
	x.partitions = slices.Concat(x.Env.Partitions, x.TxnPartitions)
	x.client.SetTimeout(time.Second)
	f := &replicaFetcher{lookups: x, client: x.NewClient("replica-reader"), compressor: record.NewCompressor()}
	f.client.SetTimeout(time.Second)
	x.StartScript(f.run)
	x.StartScript(x.run)
}

// resume continues the clients that have stopped.
func (x *lookups) resume() {
	stopped := x.stopped
	x.stopped = nil
	for _, s := range stopped {
		s.Resume()
	}
}

// pause waits between two rounds, and for as long as the workload has stopped.
func (x *lookups) pause(s *client.Script) {
	for {
		s.SleepBetween(0, 2*x.Params.Length/time.Duration(max(x.Params.Lookups.Rounds, 1)))
		if !x.Stopped {
			return
		}
		x.stopped = append(x.stopped, s)
		s.Suspend()
	}
}

// check compares the responses with the logs, and then the state of each replica.
func (x *lookups) check() error {
	for _, check := range x.checks {
		check()
	}
	if x.World.NewestImage() != nil {
		x.Eventually(10*time.Second, x.checkReplicas)
	}
	return nil
}
