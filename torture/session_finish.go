package torture

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/checker"
)

// Anomalies besides those of package checker.
const (
	notRecovered       = "not-recovered"
	tooLittleProgress  = "too-little-progress"
	changedKey         = "changed-key"
	changedHeaders     = "changed-headers"
	changedTimestamp   = "changed-timestamp"
	deletedKeyReturned = "deleted-key-returned"
)

// A run proves too little if a workload succeeds in a smaller share of its seconds, or if a larger share of its
// records has an unknown outcome.
const (
	minActiveShare  = 0.1
	maxUnknownShare = 0.5
)

// Finish waits for the recovery from the faults of Follow, stops the workloads, reads all partitions and committed
// offsets, and judges the history. If ctx has ended, it only stops and judges.
func (s *Session) Finish(ctx context.Context) *Result {
	isHealed := !s.hasFault()
	if s.to != 0 && isHealed && len(s.anomalies) == 0 {
		s.expectRecovery(ctx)
	}
	end := s.history.now()
	timeout := s.config.RecoveryTimeout
	if ctx.Err() != nil || !isHealed || len(s.anomalies) > 0 {
		timeout = s.config.RequestTimeout
	}
	if ctx.Err() != nil {
		s.stopWithin(context.Background(), timeout) // members still leave, and transactions end
	} else {
		s.stopWithin(ctx, timeout)
	}
	s.measureUnavailability(end)
	if isHealed && ctx.Err() == nil {
		s.leaders.poll(ctx, s.admin)
		s.readEverything(ctx)
		s.checkActivity()
	}
	return s.check()
}

// checkActivity notes an anomaly for each workload that hardly ever succeeded.
func (s *Session) checkActivity() {
	for _, w := range s.workloads {
		slot := max(time.Second, 2*maxTransactionRecords*w.interval)
		share := w.progress.activeShare(s.from, s.to, slot)
		if time.Duration(s.to-s.from) >= slot && share < minActiveShare {
			detail := fmt.Sprintf("the workload %s succeeded in only %.0f %% of the run's time", w.kind.name, 100*share)
			s.anomalies = append(s.anomalies, checker.Anomaly{Name: tooLittleProgress, Detail: detail})
		}
	}
}

// readEverything is the final read. The history gets its annotation only if it is complete: otherwise the checker would
// report records as lost that may only be unavailable.
func (s *Session) readEverything(ctx context.Context) {
	s.log("reading everything")
	timeout := s.config.RecoveryTimeout
	if len(s.anomalies) > 0 { // the run is invalid anyway, and the cluster may be down
		timeout = min(timeout, 6*s.config.RequestTimeout)
	}
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	start := s.history.now()
	err := forEach(int32(len(s.workloads)), func(i int32) error { return s.workloads[i].readAll(limited, s.admin) })
	if err != nil {
		if ctx.Err() == nil {
			s.anomalies = append(s.anomalies, checker.Anomaly{Name: notRecovered, Detail: "final read: " + err.Error()})
		}
		return
	}
	s.history.annotate(start, checker.FinalRead, "")
	for _, w := range s.workloads {
		if w.table == nil {
			continue
		}
		s.anomalies = append(s.anomalies, w.table.check(w.topic)...)
		if w.table.kept >= w.progress.count() {
			s.note("compaction removed no record; its cleaner needs a longer run")
		}
	}
}

// readAll reads the partitions of a workload, and the offsets of its group.
func (w *workload) readAll(ctx context.Context, cl *kgo.Client) error {
	if w.hasShareGroup() {
		return w.finishShareGroup(ctx, cl)
	}
	use := func(*kgo.Record) {}
	if w.table != nil {
		use = w.table.addRead
	}
	return forEach(w.partitions, func(partition int32) error {
		if err := w.newReader(cl, w.newProcess(), partition, 0).readToEnd(ctx, use); err != nil || !w.hasGroup() {
			return err
		}
		for m := w.newMember(cl); ; {
			_, err := m.fetchOffset(ctx, partition)
			if err == nil {
				return nil
			}
			if !sleep(ctx, retryPause) {
				return fmt.Errorf("offsets of the group %s: %w", w.topic, err)
			}
		}
	})
}

// checkerOptions returns what a correct cluster may do in this run, in the form of checker.ParseOptions.
func (s *Session) checkerOptions() string {
	mayBeStale := !s.config.Strict || len(s.brokers) > 1
	words := []string{checker.Options{
		EndMayLag: mayBeStale, LeaderMayBeDeposed: mayBeStale, CoordinatorMayBeDeposed: mayBeStale,
		MaxIndeterminateShare: maxUnknownShare, Allow: checker.AllowedByKafka(),
	}.String()}
	var withMarkers []string
	for _, w := range s.workloads {
		if w.hasTransactions() {
			withMarkers = append(withMarkers, w.topic)
		}
		if w.kind.name == compactionWorkload {
			words = append(words, "gaps="+w.topic)
		}
		if w.hasShareGroup() {
			g := w.shareGroup()
			g.Lock -= g.Lock / 100 // the clock of a broker may be faster, and coarser
			words = append(words, checker.Options{ShareGroups: []checker.ShareGroup{g}}.String())
		}
	}
	if len(withMarkers) > 0 {
		words = append(words, "markers="+strings.Join(withMarkers, ","))
	}
	return strings.Join(words, " ")
}

// check gives the history to the checker and to Porcupine.
func (s *Session) check() *Result {
	text := s.checkerOptions()
	s.history.annotate(0, checker.OptionsAnnotation, text)
	// The text is valid: brokers accept no topic with a space or a comma in its name.
	options, _ := checker.ParseOptions(text, checker.Options{KeepPerName: 3, WindowSeconds: 120})
	r := &Result{Brokers: s.brokers, Faults: s.faults, Notes: s.notes}
	r.Started, r.End, r.Partitions = s.history.Started, time.Duration(s.history.now()), s.leaders.changes
	r.Result = checker.CheckWithPorcupine(s.history.sorted(), options)
	for _, a := range append(s.history.reported(), s.anomalies...) {
		r.Add(a)
	}
	for _, w := range s.workloads {
		r.Workloads = append(r.Workloads, WorkloadResult{w.kind.name, w.progress.count(), w.kind.unit})
	}
	return r
}
