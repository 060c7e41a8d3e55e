package report

import (
	"encoding/json"

	"odradek/checker"
)

// Kinds of marks whose text is a PartitionState or a LogLine, as JSON.
const (
	partitionMark checker.MarkKind = "partition"
	logMark       checker.MarkKind = "log"
)

// MarkHistory adds the Partitions and Logs of the run to its history as marks. The page of that history then shows
// them, also after it was written to a file and read again.
func (run *Run) MarkHistory() {
	h := run.Result.History()
	for _, s := range changesOf(run.Partitions) {
		h.Mark(s.At, partitionMark, markText(s))
	}
	for _, line := range run.Logs {
		h.Mark(line.At, logMark, markText(line))
	}
}

func markText(value any) string {
	text, _ := json.Marshal(value) // numbers and strings always have a form in JSON
	return string(text)
}

// addMarked sets the lists of a run that are empty to what its history has as marks, and returns the other marks
// that a page shows, sorted by time.
func (run *Run) addMarked() (others []checker.Mark) {
	marks := sortedCopy(run.Result.History().Marks(), func(m checker.Mark) int64 { return m.At })
	if len(run.Faults) == 0 {
		run.Faults = markedFaults(marks)
	}
	if len(run.Partitions) == 0 {
		run.Partitions = markedValues[PartitionState](marks, partitionMark)
	}
	if len(run.Logs) == 0 {
		run.Logs = markedValues[LogLine](marks, logMark)
	}
	for _, m := range marks {
		if !isFault(m) && m.Kind != checker.OptionsMark && m.Kind != partitionMark && m.Kind != logMark {
			others = append(others, m)
		}
	}
	return others
}

// markedValues returns the values in the marks of one kind. It skips a mark with another text, which a different
// program may have written.
func markedValues[T any](marks []checker.Mark, kind checker.MarkKind) (values []T) {
	for _, m := range marks {
		if m.Kind != kind {
			continue
		}
		var value T
		if err := json.Unmarshal([]byte(m.Text), &value); err == nil {
			values = append(values, value)
		}
	}
	return values
}
