package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"odradek/checker"
)

// data is what the scripts of a page get. Lists are sorted by time. Times count from Origin, because a number in
// JavaScript holds only 104 days of nanoseconds.
type data struct {
	Origin   int64
	Names    []string // of the partitions
	Ops      operations
	Findings []finding
	Views    []view

	Nodes       []Node
	Annotations []checker.Annotation // other than faults
	Faults      []Fault
	Downtimes   []Downtime
	Partitions  []partitionRow
	Replicas    []replicaRow
	Messages    []Message
	Logs        []LogLine

	indexes map[checker.TP]int // of Names
	omitted []string           // what the page has no room for
}

// finding is an anomaly, or the Failure of the run.
type finding struct {
	Name, Location, Detail, Meaning string
	Partition                       int   // index of data.Names, or -1
	At                              int64 // checker.Unknown: at no known time
	Ops                             []checker.ID
}

// view is a checker.PorcupineView.
type view struct {
	Title, Verdict, HTML string
	Partition            int
	Ops                  []checker.ID
	Processes            []int32
}

// partitionRow is a PartitionState with the index of its partition in data.Names.
type partitionRow struct {
	At            int64
	Partition     int
	Leader, Epoch int32
	ISR, ELR      []int32
}

// replicaRow is a ReplicaState with the index of its partition in data.Names.
type replicaRow struct {
	At                        int64
	Partition                 int
	Node, Epoch               int32
	Role                      Role
	Start, HighWatermark, End int64
	Synced                    int64
}

// Limits of a page.
const (
	maxViews    = 12
	maxMessages = 200_000
	maxLogLines = 100_000
)

func newData(run *Run) (*data, error) {
	d := &data{Origin: originOf(run.Result.History()), Nodes: run.Nodes, indexes: map[checker.TP]int{}}
	for _, m := range run.addAnnotated() {
		m.At -= d.Origin
		d.Annotations = append(d.Annotations, m)
	}
	d.addOperations(run.Result)
	d.addStates(run)
	d.addFindings(run)
	d.addFaults(run)
	d.addMessagesAndLogs(run)
	return d, d.addViews(run.Result)
}

// originOf returns the time from which the page counts: 0, or the first invocation if the history has a clock that
// began long before, such as that of Unix.
func originOf(h *checker.History) int64 {
	first := int64(math.MaxInt64)
	for id := range checker.ID(h.Len()) {
		first = min(first, h.Op(id).Invoke)
	}
	if h.Len() == 0 || (first >= 0 && first < int64(time.Hour)) {
		return 0
	}
	return first
}

// nameIndex returns the index of a partition in d.Names, which it adds if it is new. It is -1 for a whole topic.
func (d *data) nameIndex(tp checker.TP) int {
	if tp.Partition < 0 || tp == (checker.TP{}) {
		return -1
	}
	i, known := d.indexes[tp]
	if !known {
		i = len(d.Names)
		d.indexes[tp], d.Names = i, append(d.Names, tp.String())
	}
	return i
}

// changesOf returns states of partitions sorted by time, without those that equal the one before them.
func changesOf(states []PartitionState) (changes []PartitionState) {
	last := map[checker.TP]PartitionState{}
	for _, s := range sortedCopy(states, func(s PartitionState) int64 { return s.At }) {
		s.ISR, s.ELR = slices.Sorted(slices.Values(s.ISR)), slices.Sorted(slices.Values(s.ELR))
		old, known := last[s.TP]
		hasSameLeader := known && old.Leader == s.Leader && old.Epoch == s.Epoch
		if !hasSameLeader || !slices.Equal(old.ISR, s.ISR) || !slices.Equal(old.ELR, s.ELR) {
			last[s.TP], changes = s, append(changes, s)
		}
	}
	return changes
}

// addStates adds the states of partitions and replicas.
func (d *data) addStates(run *Run) {
	for _, s := range changesOf(run.Partitions) {
		d.Partitions = append(d.Partitions, partitionRow{
			s.At - d.Origin, d.nameIndex(s.TP), s.Leader, s.Epoch, s.ISR, s.ELR,
		})
	}
	for _, s := range sortedCopy(run.Replicas, func(s ReplicaState) int64 { return s.At }) {
		d.Replicas = append(d.Replicas, replicaRow{
			s.At - d.Origin, d.nameIndex(s.TP), s.Node, s.Epoch, s.Role, s.Start, s.HighWatermark, s.End, s.Synced,
		})
	}
}

// addFindings adds the Failure of the run, and then the anomalies.
func (d *data) addFindings(run *Run) {
	if run.Failure != "" {
		f := finding{Name: "failure", Detail: run.Failure, Partition: d.firstNameIn(run.Failure), At: checker.Unknown}
		if run.FailedAt != 0 {
			f.At = run.FailedAt - d.Origin
		}
		d.Findings = append(d.Findings, f)
	}
	for _, a := range run.Result.Anomalies {
		f := finding{
			Name: a.Name, Location: a.Location(), Detail: a.Detail, Meaning: checker.ExplainAnomaly(a.Name),
			Partition: d.nameIndex(a.TP), At: checker.Unknown, Ops: a.Ops,
		}
		if len(a.Ops) > 0 {
			last := a.Ops[len(a.Ops)-1]
			f.At = d.Ops.Invoke[last] + d.Ops.Duration[last]
		}
		d.Findings = append(d.Findings, f)
	}
}

// firstNameIn returns the index of the partition that a text names first, or -1.
func (d *data) firstNameIn(text string) int {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" \n:;,/()[]\"", r) }
	for word := range strings.FieldsFuncSeq(text, isSeparator) {
		if i := slices.Index(d.Names, strings.TrimSuffix(word, ".")); i >= 0 {
			return i
		}
	}
	return -1
}

// addFaults adds the faults and the downtimes.
func (d *data) addFaults(run *Run) {
	for _, f := range sortedCopy(run.Faults, func(f Fault) int64 { return f.From }) {
		f.From, f.To = f.From-d.Origin, max(f.From, f.To)-d.Origin
		d.Faults = append(d.Faults, f)
	}
	for _, x := range run.Downtimes {
		d.Downtimes = append(d.Downtimes, Downtime{x.Node, x.From - d.Origin, x.To - d.Origin})
	}
}

// addMessagesAndLogs adds the messages and log lines. If there are too many, it takes those around the first finding.
func (d *data) addMessagesAndLogs(run *Run) {
	focus := int64(0)
	if len(d.Findings) > 0 {
		focus = d.Findings[0].At + d.Origin
	}
	d.Messages = nearest(run.Messages, func(m Message) int64 { return m.Sent }, focus, maxMessages)
	for i := range d.Messages {
		m := &d.Messages[i]
		m.Sent -= d.Origin
		if m.Arrived != checker.Unknown {
			m.Arrived -= d.Origin
		}
	}
	d.Logs = nearest(run.Logs, func(l LogLine) int64 { return l.At }, focus, maxLogLines)
	for i := range d.Logs {
		d.Logs[i].At -= d.Origin
	}
	if n := len(run.Messages) - len(d.Messages); n > 0 {
		d.omitted = append(d.omitted, count(n, "message"))
	}
	if n := len(run.Logs) - len(d.Logs); n > 0 {
		d.omitted = append(d.omitted, count(n, "log line"))
	}
}

func (d *data) addViews(r *checker.Result) error {
	views, err := r.PorcupineViews(maxViews)
	if err != nil {
		return fmt.Errorf("drawing Porcupine's view: %w", err)
	}
	for _, v := range views {
		title := "log of " + v.TP.String()
		if v.Group != "" {
			title = fmt.Sprintf("offsets of group %s in %v", v.Group, v.TP)
		}
		d.Views = append(d.Views, view{title, string(v.Verdict), v.HTML, d.nameIndex(v.TP), v.Ops, v.Processes})
	}
	return nil
}

// sortedCopy returns a copy of a list, sorted by time.
func sortedCopy[T any](list []T, timeOf func(T) int64) []T {
	return slices.SortedStableFunc(slices.Values(list), func(a, b T) int { return cmp.Compare(timeOf(a), timeOf(b)) })
}

// nearest returns a sorted copy of at most limit consecutive elements. If possible, four fifths of them are before
// the time at.
func nearest[T any](list []T, timeOf func(T) int64, at int64, limit int) []T {
	list = sortedCopy(list, timeOf)
	i, _ := slices.BinarySearchFunc(list, at, func(x T, at int64) int { return cmp.Compare(timeOf(x), at) })
	first := max(0, min(i-limit*4/5, len(list)-limit))
	return list[first:min(first+limit, len(list))]
}
