package sweep

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"

	"odradek/sim"
)

// worker is a process that runs every n-th seed and writes each verdict as a line of JSON.
// Several runs in one process would disturb each other: etcd/raft draws from crypto/rand.Reader,
// a variable of the whole process.
type worker struct {
	process  *exec.Cmd
	verdicts *json.Decoder
}

// workerTask is the work of one worker: the seed First and every Step-th after it, Count seeds in all.
type workerTask struct {
	Spec               Spec
	First, Step, Count uint64
}

// timedVerdict is a verdict with the cost of its run.
type timedVerdict struct {
	sim.Verdict
	CPUTime time.Duration
}

// CPUTime returns the CPU time of this process. Unlike wall time, it does not depend on other
// processes.
func CPUTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		panic("getrusage: " + err.Error())
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func timed(run func() sim.Verdict) timedVerdict {
	start := CPUTime()
	v := run()
	return timedVerdict{v, CPUTime() - start}
}

// runInOrder runs seeds on several cores and yields their verdicts in the order of the seeds. So the output does
// not depend on the number of cores.
func runInOrder(spec Spec, seeds Range, jobs uint64) iter.Seq[timedVerdict] {
	return func(yield func(timedVerdict) bool) {
		all := startWorkers(spec, seeds, min(jobs, seeds.Count()))
		defer stopWorkers(all)
		for i := range seeds.Count() {
			var reported *timedVerdict
			if n := uint64(len(all)); n > 0 {
				reported = all[i%n].nextVerdict()
			}
			if !yield(confirmVerdict(seeds.First+i, spec.Options(), reported)) {
				return
			}
		}
	}
}

// confirmVerdict returns the verdict of a worker if the seed passed there. Otherwise it runs the
// seed in this process: reported is nil if there is no worker or it exited, and a failure carries
// few details. If the seed passes here but failed there, the simulation is not deterministic,
// which is a failure as well.
func confirmVerdict(seed uint64, o sim.RunOptions, reported *timedVerdict) timedVerdict {
	if reported != nil && reported.Outcome == sim.Passed {
		return *reported
	}
	v := timed(func() sim.Verdict { return sim.Run(seed, o) })
	if reported != nil && v.Outcome == sim.Passed {
		v.Outcome = reported.Outcome
		v.Reason = fmt.Sprintf("passed in this process, but failed in another one with trace hash %016x: %s",
			reported.Hash, reported.Reason)
	}
	return v
}

// startWorkers starts n workers. It returns nil if one core is enough, or if a
// worker cannot be started.
func startWorkers(spec Spec, seeds Range, n uint64) (all []*worker) {
	if n < 2 {
		return nil
	}
	for i := range n {
		w, err := startWorker(workerTask{spec, seeds.First + i, n, (seeds.Count()-i-1)/n + 1})
		if err != nil {
			fmt.Fprintln(os.Stderr, "running all seeds in this process:", err)
			stopWorkers(all)
			return nil
		}
		all = append(all, w)
	}
	return all
}

// startWorker starts a process of this binary, which must pass the value of the flag --worker to RunWorker.
func startWorker(task workerTask) (*worker, error) {
	self, selfErr := os.Executable()
	text, jsonErr := json.Marshal(task)
	if err := errors.Join(selfErr, jsonErr); err != nil {
		return nil, err
	}
	w := &worker{process: exec.Command(self, "sim", "--worker="+string(text))}
	w.process.Env, w.process.Stderr = append(os.Environ(), "GOMAXPROCS=1"), os.Stderr
	out, err := w.process.StdoutPipe()
	if err != nil {
		return nil, err
	}
	w.verdicts = json.NewDecoder(out)
	return w, w.process.Start()
}

// nextVerdict returns the verdict of the worker's next seed, or nil if the worker exited.
func (w *worker) nextVerdict() *timedVerdict {
	var v timedVerdict
	if err := w.verdicts.Decode(&v); err != nil {
		fmt.Fprintln(os.Stderr, "a worker exited; running its seed in this process:", err)
		return nil
	}
	return &v
}

// stopWorkers kills the workers, which may still have seeds to run.
func stopWorkers(all []*worker) {
	for _, w := range all {
		_ = w.process.Process.Kill() // it may have exited
		_ = w.process.Wait()         // killed
	}
}

// RunWorker runs the seeds of a workerTask in JSON, and writes their verdicts to out. It ends when they are done,
// or when out is closed.
func RunWorker(text string, out io.Writer) error {
	signal.Ignore(os.Interrupt, syscall.SIGTERM) // sent to the whole process group; the parent ends its workers
	var task workerTask
	if err := json.Unmarshal([]byte(text), &task); err != nil {
		return err
	}
	encoder := json.NewEncoder(out)
	for i := range task.Count {
		v := timed(func() sim.Verdict { return sim.Run(task.First+i*task.Step, task.Spec.Options()) })
		v.Plan, v.Result, v.History = nil, nil, nil
		if err := encoder.Encode(v); err != nil {
			return err
		}
	}
	return nil
}
