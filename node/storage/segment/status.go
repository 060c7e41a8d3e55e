package segment

// Status says which work is running on the files of a log, and whether there may be more. Jobs of one log run as
// tasks that interleave at each disk operation: each records itself here, and checks after a pause that its
// results are still valid.
type Status struct {
	Generation      int   // incremented by failures and truncations: older completions are ignored
	StopErr         error // why the log has stopped for good; nil: it has not
	Truncations     int   // running truncations and state rebuilds: no appends meanwhile
	Writers         int   // running tasks that write to the directory
	Exclusive       bool  // a checkpoint, or another job that excludes it, is running
	RebuildingState bool  // epochs and producers have to be derived from the records again
	Recovered       bool  // the recovery has finished
	Closed          bool  // the files are closed, or are being closed
}
