// Package diagram records a simulated run for the space-time diagram of a report
// (checker.Diagram):
//
//	every step -> Stepped: processes, leaders, high watermarks --+
//	every frame -> RecordMessage: arrows                         +--> Diagram
//	every fault -> RecordFault: bars and points -----------------+
//
// A Recorder wraps the Inspector of a run and passes everything on to it. Recording does not
// change the run.
package diagram
