package report

import (
	"encoding/json"

	"odradek/checker"
)

// Kinds of annotations whose text is a PartitionState or a LogLine, as JSON.
const (
	partitionAnnotation checker.AnnotationKind = "partition"
	logAnnotation       checker.AnnotationKind = "log"
)

// AnnotateHistory adds the Partitions and Logs of the run to its history as annotations. The page of that history then
// shows them, also after it was written to a file and read again.
func (run *Run) AnnotateHistory() {
	h := run.Result.History()
	for _, s := range changesOf(run.Partitions) {
		h.Annotate(s.At, partitionAnnotation, annotationText(s))
	}
	for _, line := range run.Logs {
		h.Annotate(line.At, logAnnotation, annotationText(line))
	}
}

func annotationText(value any) string {
	text, _ := json.Marshal(value) // numbers and strings always have a form in JSON
	return string(text)
}

// addAnnotated sets the lists of a run that are empty to what its history has as annotations, and returns the other
// annotations that a page shows, sorted by time.
func (run *Run) addAnnotated() (others []checker.Annotation) {
	annotations := sortedCopy(run.Result.History().Annotations(), func(m checker.Annotation) int64 { return m.At })
	if len(run.Faults) == 0 {
		run.Faults = annotatedFaults(annotations)
	}
	if len(run.Partitions) == 0 {
		run.Partitions = annotatedValues[PartitionState](annotations, partitionAnnotation)
	}
	if len(run.Logs) == 0 {
		run.Logs = annotatedValues[LogLine](annotations, logAnnotation)
	}
	for _, m := range annotations {
		if !isFault(m) && m.Kind != checker.OptionsAnnotation && m.Kind != partitionAnnotation &&
			m.Kind != logAnnotation {
			others = append(others, m)
		}
	}
	return others
}

// annotatedValues returns the values in the annotations of one kind. It skips an annotation with another text, which a
// different program may have written.
func annotatedValues[T any](annotations []checker.Annotation, kind checker.AnnotationKind) (values []T) {
	for _, m := range annotations {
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
