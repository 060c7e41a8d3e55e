package decompress

import (
	"cmp"
	"errors"
	"time"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

// Pacer divides the work on compressed batches into short steps. A batch of some kilobytes may decompress to
// 128 MiB, and a request may concern thousands of batches.
//
//	usual batch: at once, with Quick --ErrPostponed--> in a task, after Drained (Run)
//	                     |
//	                     '--ErrLongWork--> from the beginning in a task, one batch at a time, in slices (RunLong)
//
// So a shard holds the state of at most two decompressions, and usual batches do not wait for long ones. Work is
// in the units of record.Compressor.Meter. It is charged to the quota of the client that causes it.
type Pacer struct {
	Machine *machine.Machine // of the shard; at first one without quotas

	quick, long *record.Compressor
	spent       int  // work of quick since Drained
	left        int  // work that the current use of quick may do
	isLongBusy  bool // a task uses long
}

// Limits of work. One million units take at most about 5 ms.
const (
	maxDrainWork     = 16 << 20 // quick work after which no other begins until Drained
	minQuickWork     = 2 << 20  // what any batch may take at once
	quickWorkPerByte = 32       // what it may take in addition, up to maxDrainWork
	sliceWork        = 1 << 20  // between two pauses of a task
)

// workTime is the processing time that is charged for one unit of work.
const workTime = 2 * time.Nanosecond

// Errors of the Compressor that Quick returns.
var (
	ErrPostponed = errors.New("enough was decompressed for this batch of events")
	ErrLongWork  = errors.New("the record batch takes too long for one step")
)

// NewPacer returns a Pacer for one shard.
func NewPacer() *Pacer {
	p := &Pacer{Machine: &machine.Machine{}, quick: record.NewCompressor(), long: record.NewCompressor()}
	p.quick.Meter = p.meterQuick
	return p
}

// Drained is called at the end of each batch of events.
func (p *Pacer) Drained() { p.spent = 0 }

// Quick returns the Compressor for one batch of this size, in bytes. It must be used in this step.
func (p *Pacer) Quick(size int, knobs *env.Knobs) *record.Compressor {
	p.quick.ChunkBytes, p.long.ChunkBytes = knobs.ChunkBytes, knobs.ChunkBytes
	drainWork := cmp.Or(knobs.DrainWork, maxDrainWork)
	p.left = min(cmp.Or(knobs.QuickWork, minQuickWork+quickWorkPerByte*size), drainWork)
	if p.spent >= drainWork {
		p.left = 0
	}
	return p.quick
}

func (p *Pacer) meterQuick(work int) error {
	if p.left == 0 {
		return ErrPostponed
	}
	p.spent += work
	p.charge(min(work, p.left))
	if work >= p.left {
		return ErrLongWork
	}
	p.left -= work
	return nil
}

func (p *Pacer) charge(work int) { p.Machine.Charge(time.Duration(work) * workTime) }

// Work is work on one batch. It may be started several times, and returns the errors of the Compressor.
type Work func(*record.Compressor) error

// Run does the work on a batch of this size, in bytes. Long work ends with ErrBusy when isAborted reports true. It does
// not wait for the quota, so the caller has to limit how much work it begins.
func (p *Pacer) Run(t *env.Task, size int, isAborted func() bool, work Work) error {
	return p.run(job{t, isAborted, work, false}, size)
}

// RunWithinQuota is Run, but the work begins only while the cause of the task has no excess. That may take minutes, in
// which the work of others goes on.
func (p *Pacer) RunWithinQuota(t *env.Task, size int, isAborted func() bool, work Work) error {
	return p.run(job{t, isAborted, work, true}, size)
}

// RunLong is Run for work that has ended with ErrLongWork.
func (p *Pacer) RunLong(t *env.Task, isAborted func() bool, work Work) error {
	return p.runLong(job{t, isAborted, work, false})
}

// job is the work of a task.
type job struct {
	t             *env.Task
	isAborted     func() bool
	work          Work
	waitsForQuota bool
}

func (p *Pacer) run(j job, size int) error {
	for {
		if err := p.awaitQuota(j); err != nil {
			return err
		}
		err := j.work(p.Quick(size, &j.t.Out().Knobs))
		if errors.Is(err, ErrLongWork) {
			return p.runLong(j)
		}
		if !errors.Is(err, ErrPostponed) {
			return err
		}
		if err := j.t.Yield(); err != nil {
			return err
		}
	}
}

func (p *Pacer) runLong(j job) error {
	for p.isLongBusy || (j.waitsForQuota && p.Machine.ExceedsQuota()) {
		if err := p.awaitQuota(j); err != nil {
			return err
		}
		if err := j.t.Await(func() bool { return !p.isLongBusy }); err != nil {
			return err
		}
	}
	pause := SliceMeter(j.t, j.isAborted)
	p.isLongBusy = true
	p.long.Meter = func(work int) error {
		p.charge(work)
		return pause(work)
	}
	err := j.t.Yield() // otherwise all tasks that wait might do their first slice in one step
	if err == nil {
		err = j.work(p.long)
	}
	p.isLongBusy, p.long.Meter = false, nil
	return err
}

// awaitQuota returns when a job may begin, or with ErrBusy if it is aborted before.
func (p *Pacer) awaitQuota(j job) error {
	if !j.waitsForQuota {
		return nil
	}
	err := p.Machine.AwaitQuota(j.t, j.isAborted)
	if err == nil && p.Machine.ExceedsQuota() {
		return diskio.ErrBusy
	}
	return err
}

// SliceMeter returns a Meter that lets a task pause after each slice of work. It returns ErrBusy when isAborted
// reports true.
func SliceMeter(t *env.Task, isAborted func() bool) func(work int) error {
	done, limit := 0, cmp.Or(t.Out().Knobs.SliceWork, sliceWork)
	return func(work int) error {
		done += work
		if done >= limit {
			done = 0
			if err := t.Yield(); err != nil {
				return err
			}
		}
		if done == 0 && isAborted() {
			return diskio.ErrBusy
		}
		return nil
	}
}
