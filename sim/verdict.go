package sim

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/meta"
	"odradek/sim/campaign"
	"odradek/sim/exemption"
)

// Outcome is the kind of result of a run.
type Outcome int

// The numbers of the outcomes are the exit codes of "odradek sim".
const (
	Passed    Outcome = 0
	Violation Outcome = 1 // clients or the Inspector saw something that must not happen
	Crashed   Outcome = 3 // a machine panicked or broke a rule of package env
	Stuck     Outcome = 4 // after all faults ended, the cluster or a client did not finish
)

func (o Outcome) String() string {
	return map[Outcome]string{Passed: "ok", Violation: "wrong", Crashed: "crash", Stuck: "lost liveness"}[o]
}

// Verdict is the result of one run.
type Verdict struct {
	Seed          uint64
	Hash          uint64 // of the trace (World.Hash)
	MessageHash   uint64 // of the messages between machines (World.MessageHash)
	Outcome       Outcome
	Reason        string
	Params        campaign.Params
	Plan          faults.Plan
	Result        *checker.Result
	History       *checker.History
	VirtualTime   time.Duration
	Steps         uint64
	Events        uint64
	ProcessStarts int           // by all nodes
	Faults        int           // faults that happened
	FaultNames    []string      // of these faults, each once (campaign.FaultName)
	StorageLosses int           // how often a node lost storage
	OverBudget    string        // why more storage was lost than the campaign allows; "": it was not
	LosesData     bool          // the outcome is a loss of committed data, or a partition without an eligible replica
	FoundInside   bool          // found by the Inspector, not by clients
	Exemptions    exemption.Set // that have applied
	Coverage      map[string]int
	Probes        map[string]int // how often each probe of the node was reached, by its name
}

// IsFailure reports whether the run shows an error. Beyond the loss budget a loss of data is none.
func (v Verdict) IsFailure() bool { return v.Outcome != Passed && (v.OverBudget == "" || !v.LosesData) }

// signsOfLoss are the invariants and anomalies that show a loss of committed data.
var signsOfLoss = []string{
	"committed-not-durable", "cut-below-high-watermark", "logs-differ", "log-start-moved",
	"lost-write", "unseen", "end-went-back", "append-below-end", "inconsistent-offsets",
	"lost-commit", "committed-went-back", "committed-vanished",
}

// showsLoss reports whether the outcome is a loss of data. im is the newest metadata at the end, or nil. A partition
// whose replicas have all lost storage stays offline, so that its clients cannot finish.
func (v Verdict) showsLoss(im *meta.Image) bool {
	if v.Outcome == Stuck && im != nil {
		for t := range im.Topics() {
			if slices.ContainsFunc(t.Partitions, func(p meta.Partition) bool { return p.HasNoEligibleReplica() }) {
				return true
			}
		}
	}
	isSign := func(name string) bool { return slices.Contains(signsOfLoss, name) }
	return v.Outcome == Violation && slices.ContainsFunc(v.FailureNames(), isSign)
}

// FailureNames returns names for the kind of failure: the violated invariant, the anomalies in
// the history, the panic, or what did not finish. Numbers are removed from them. It returns nil
// if the run passed.
func (v Verdict) FailureNames() []string {
	first, _, _ := strings.Cut(v.Reason, "\n")
	switch {
	case v.Outcome == Passed:
		return nil
	case v.FoundInside:
		_, text, _ := strings.Cut(first, "invariant violated: ")
		name, _, _ := strings.Cut(text, ":")
		return []string{name}
	case v.Outcome == Stuck:
		name, _, _ := strings.Cut(first, ":")
		return []string{name}
	case v.Outcome == Crashed:
		_, text, _ := strings.Cut(first, ": ") // the time
		return []string{digits.ReplaceAllString(text, "N")}
	case v.Result.Valid():
		return []string{"wrong response"}
	}
	var names []string
	for _, n := range v.Result.Counts {
		names = append(names, n.Name)
	}
	return names
}

// Finding says in a few words what kind of failure a run has: an invariant, anomalies, a crash, or lost liveness.
func (v Verdict) Finding() string {
	names := strings.Join(v.FailureNames(), ", ")
	switch {
	case v.FoundInside:
		return names + " (invariant)"
	case v.Outcome != Violation:
		return v.Outcome.String()
	}
	return names
}

var digits = regexp.MustCompile(`[0-9]+`)

// SameFailure reports whether v is the same failure as other: both have the same outcome and at
// least one name in common. If other is a failure, v must be one, too.
func (v Verdict) SameFailure(other Verdict) bool {
	if v.Outcome != other.Outcome || v.FoundInside != other.FoundInside || (other.IsFailure() && !v.IsFailure()) {
		return false
	}
	names := other.FailureNames()
	return slices.ContainsFunc(v.FailureNames(), func(name string) bool { return slices.Contains(names, name) })
}
