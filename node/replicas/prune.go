package replicas

import "time"

// Prune begins to delete the committed records before an offset, for the coordinator of a replica that leads. The
// followers learn the new start with their next fetch. A failure needs no report: the log handles errors of its disk,
// and the coordinator prunes again.
func Prune(r *Replica, before int64) {
	const timeout = 10 * time.Second // matters only if the topic is tiered
	if r.Leads() && before > r.logStart() {
		r.deleteRecords(min(before, r.partition.HighWatermark()), timeout, func(error) {})
	}
}
