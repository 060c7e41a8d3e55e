// Package mutant has switches for typical bugs of stream processors, so that the simulation can
// prove that it finds them. They exist in builds with the tag streams_mutants only.
//
//	if mutant.Active == mutant.ShortRestore { wrong code }    at the line of the bug
//	mutant.Active = mutant.ShortRestore                       in a test, which must then fail
package mutant

// The mutants.
const (
	EarlyOffsets = "offsets committed before the changelog"
	ShortRestore = "restore ends early"
	WallClock    = "window closed by wall-clock time"
	OneSidedJoin = "join misses the later side"
	EarlyApply   = "store updated before the transaction ended"

	EarlyWatermark   = "watermark overtakes its records"
	AbortedWatermark = "watermark of an aborted transaction"
	FastestInput     = "maximum of the watermarks"
	DeadIsIdle       = "dead instance taken for idle"
)
