// Package diagram records a simulated run for the timeline of its report page (package report):
//
//	every step -> Stepped: processes, replicas, metadata --+
//	every frame -> RecordMessage                           +--> report.Run
//	every log line ----------------------------------------+
//
// The operations and the faults are in the history. A Recorder wraps the Inspector of a run and passes everything on
// to it. Recording does not change the run.
package diagram
