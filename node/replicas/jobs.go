package replicas

// jobs is the set of background jobs that are queued or running for a replica. Each runs at most once at a time.
type jobs uint32

const (
	jobSync      jobs = 1 << iota // it is in Set.unsynced
	jobPeriodic                   // it is in activeReplicas
	jobIdleCheck                  // it is in idleLogs
	jobRetention                  // it is queued in the loader, because retention has something to delete

	jobAwaitName       // a deleted topic or a journal may still have files with the name of the log
	jobAwaitAssignment // the metadata do not have the log directory yet
	jobReportDir       // the log directory is being reported to the controller
	jobReplayJournal   // the controller replays the journals of earlier processes for this log
	jobUpdateManifest  // the entry that lists the log as closed is being replaced
	jobOpen            // the log is being opened
	jobRetryOpen       // opening the log has failed, and is repeated
	jobClose           // the log is being closed
	jobSwitchDir       // requests wait for the end of a move to another log directory

	jobVerify // records are being verified, or were less than scrubPeriod ago
	jobRepair // a damaged range is being repaired

	jobTiering // a tieringJob is queued or running

	jobSaveHighWatermark // it is in highWatermarks
)

// has reports whether the set has at least one of some jobs.
func (j jobs) has(some jobs) bool { return j&some != 0 }

func (j *jobs) add(some jobs) { *j |= some }

func (j *jobs) remove(some jobs) { *j &^= some }
