package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// turns is the method in which the shared brokers take turns in each round, so that a change in the speed of the
// machine affects all of them.
type turns struct {
	nodes   int
	kafkas  []string
	warmUps int // time limit for the warm-up of a JVM, in halves of a round
	work    workload
}

// workload is the work of one round. It deletes its records afterwards.
type workload interface {
	runRound(ctx context.Context, o *options, r round) error
}

// round is the turn of one broker.
type round struct {
	*broker
	measurement string
	length      time.Duration
	add         addFigure
}

const (
	firstWarmUps  = 3    // further halves for each node of a cluster that has just started
	idleCompilers = 0.03 // share of a core that the compilers of a warm JVM may use
	maxWriteRate  = 1e9  // bytes per second for which a round needs disk space
)

func (t turns) measure(ctx context.Context, s *session, e *entry) error {
	if free := freeBytes(s.tempDir); free < maxWriteRate*s.duration.Seconds() {
		return fmt.Errorf("only %.0f GB of disk space are free", free/1e9)
	}
	var brokers []*broker
	for _, name := range s.brokerNames(t.kafkas) {
		b, err := s.sharedBroker(ctx, name, t.nodes)
		if err != nil {
			return err
		}
		if b.isKafka() {
			t.warmUp(ctx, s.options, b, e.Name)
		}
		brokers = append(brokers, b)
	}
	for n := range s.rounds {
		for i := range brokers {
			b := brokers[(i+n)%len(brokers)]
			var figures []string
			add := func(detail, figure string, lowerIsBetter bool, value float64) {
				e.adder(b.name)(detail, figure, lowerIsBetter, value)
				figures = append(figures, formatNumber(value)+" "+figure)
			}
			stolen, start := stolenTime(), time.Now()
			if err := t.work.runRound(ctx, s.options, round{b, e.Name, s.duration, add}); err != nil {
				return fmt.Errorf("%s: %w", b.name, err)
			}
			s.logProgress("%s, round %d: %s: %s; the host took %.2f cores", e.Name, n+1, b.name,
				strings.Join(figures, ", "), coresSince(start, stolenTime()-stolen))
		}
	}
	return nil
}

// warmUp runs the workload until the compilers of each JVM are nearly idle, or the time is over. A cold JVM
// may fail under the load.
func (t turns) warmUp(ctx context.Context, o *options, b *broker, name string) {
	halves := t.warmUps
	if !b.isUsed {
		halves += firstWarmUps * t.nodes
	}
	b.isUsed = true
	for end := time.Now().Add(time.Duration(halves) * o.duration / 2); time.Now().Before(end) && ctx.Err() == nil; {
		before, start := b.compilerTime(), time.Now()
		err := t.work.runRound(ctx, o, round{b, name, o.duration / 2, func(string, string, bool, float64) {}})
		cores := coresSince(start, b.compilerTime()-before) / float64(t.nodes)
		o.logProgress("%s, warm-up: the compilers of %s took %.2f cores", name, b.name, cores)
		if err != nil {
			o.logProgress("%s, warm-up: %v", name, err)
		} else if cores < idleCompilers {
			return
		}
	}
}

// coresSince returns how many cores were busy on average, if they have worked for these microseconds since start.
func coresSince(start time.Time, microseconds float64) float64 {
	return microseconds / 1e6 / time.Since(start).Seconds()
}

// freeBytes returns the free space of the file system that contains dir, or 0 if it is unknown.
func freeBytes(dir string) float64 {
	var fs unix.Statfs_t
	if unix.Statfs(dir, &fs) != nil {
		return 0
	}
	return float64(fs.Bavail) * float64(fs.Bsize)
}
