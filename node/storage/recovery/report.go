package recovery

import (
	"fmt"
	"strings"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/loss"
)

// Report says what a recovery or a replay found and did.
type Report struct {
	Loss           loss.Reason    // why records that had been synced are missing; the log has the loss flag then
	TruncatedBytes int64          // bytes of a torn write that were removed at the end
	Rebuilt        []string       // names of damaged files that were rebuilt
	RecoveredBytes int64          // bytes past the recovery point that were read
	ReplayedBytes  int64          // bytes that were in a journal and not in the segments
	Damaged        []record.Range // synced records that are damaged; reads fail until they are repaired
	Skipped        record.Range   // missing records at the start that no other replica has
	FoundTopic     env.UUID       // topic that the directory was created for; zero: unknown
}

// HasLoss reports whether records that had been synced are missing.
func (r Report) HasLoss() bool { return r.Loss != loss.None }

// String returns one line for the operator, or "" if there is nothing to report.
func (r Report) String() string {
	var parts []string
	add := func(format string, args ...any) { parts = append(parts, fmt.Sprintf(format, args...)) }
	if r.HasLoss() {
		add("STORAGE LOSS: the log lacks records that had been synced (%v); other replicas may still have them", r.Loss)
	}
	if r.TruncatedBytes > 0 {
		add("removed %d bytes of an incomplete write at the end", r.TruncatedBytes)
	}
	if r.ReplayedBytes > 0 {
		add("replayed %d bytes from the journal", r.ReplayedBytes)
	}
	for _, d := range r.Damaged {
		add("DAMAGED: offsets %d to %d cannot be read until they are repaired from another replica", d.From, d.To-1)
	}
	if r.Skipped.To > 0 {
		add("STORAGE LOSS: the files of offsets %d to %d are missing and there is no other replica; "+
			"the log now starts at %d", r.Skipped.From, r.Skipped.To-1, r.Skipped.To)
	}
	if len(r.Rebuilt) > 0 {
		add("rebuilt %s", strings.Join(r.Rebuilt, ", "))
	}
	return strings.Join(parts, "; ")
}

// Log logs the report, if there is anything to report. It is a warning only if records are missing:
// the rest is normal after a crash.
func (r Report) Log(out *env.Outbox, dir string) {
	text, level := r.String(), env.Info
	if r.HasLoss() || len(r.Damaged) > 0 || r.Skipped.To > 0 {
		level = env.Warn
	}
	if text != "" {
		out.Logf(level, "%s: %s", dir, text)
	}
}
