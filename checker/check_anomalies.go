package checker

// anomalies explains every name that a Result can contain, in one or two sentences. The README
// has the exact conditions.
var anomalies = []struct{ name, text string }{
	{"lost-write", "A record that was acknowledged or read is gone: a later read of its offset does not return it, " +
		"and neither does any read after that."},
	{"stale-read", "A read that began after an acknowledgement did not return the record, but later reads did. " +
		"The end of the log that it reported was out of date."},
	{"end-went-back",
		"The end of the log that one client saw was larger than the end reported to another client later."},
	{"nonmonotonic-append", "A produce that began after another one was acknowledged got a smaller offset: " +
		"it was not appended at the end of the log."},
	{"append-below-end", "A produce that began after a client had seen the end of the log got an offset below " +
		"that end: the log was truncated or overwritten."},
	{"torn-batch", "The reported end of the log is inside a batch, although batches are appended whole."},
	{"inconsistent-offsets", "One offset was reported to hold two different records."},
	{"duplicate",
		"One record is at more offsets than it was sent times (not counting clients that retry without idempotence)."},
	{"split-batch", "The records of one batch are not next to one another."},
	{"phantom", "A record was read that no client had sent to this partition when the read ended."},
	{"failed-read", "A record was read although its produce had failed (Jepsen: G1a)."},
	{"precommitted-read", "A transaction read a record that it had sent itself. " +
		"No reader of committed records may get it before the transaction ends."},
	{"past-high-watermark", "A fetch returned records at or above the high watermark in the same response."},
	{"hole", "No produce of the history can have written some offsets below the end of the log."},
	{"int-poll-skip", "The records of one fetch leave out offsets."},
	{"int-nonmonotonic-poll", "The offsets of one fetch do not increase."},
	{"poll-skip", "A consumer continued above the position where it had stopped, " +
		"or got records that begin above the requested offset."},
	{"nonmonotonic-poll", "A consumer went back below the position where it had stopped, without a seek, " +
		"or got records below the requested offset."},
	{"nonmonotonic-send", "Records of one producer are not in the partition in the order in which they were sent."},
	{"int-nonmonotonic-send",
		"Records that one transaction sent to one partition are not there in the order in which they were sent."},
	{"int-send-skip", "Between two records that one transaction sent to one partition is a record of another client. " +
		"Kafka's transactions do not isolate writes."},
	{"G0", "Transactions wrote to several partitions in orders that form a cycle: each comes before the next."},
	{"G1c", "Transactions read one another's records in a cycle, although each must have ended before the next " +
		"one could read from it."},
	{"G1c-realtime", "Transactions read one another's records in an order that contradicts the times at which " +
		"they began and ended."},
	{"G1c-ww", "Transactions that read one another's records, or wrote before one another, form a cycle. " +
		"Kafka's transactions do not isolate writes."},
	{"G-single", "The same, and one of them did not see the next one, although it read to the end of the log. " +
		"Kafka shows a transaction to readers one partition at a time."},
	{"G2", "The same, and several of them did not see the next one, although they read to the end of the log."},
	{"unseen",
		"A record that was acknowledged or read is missing from the final read, which did not reach its offset."},
	{"log-start-went-back", "The reported start of the log is smaller than one that a DeleteRecords or another " +
		"response had reported before."},
	{"log-start-too-high",
		"The start of the log moved further than any DeleteRecords had requested: records at the beginning are gone."},
	{"deleted-too-much", "The start of the log moved beyond a record that is younger than retention.ms, " +
		"although less than retention.bytes followed it."},
	{"deleted-too-early", "The start of the log moved beyond a record that is younger than retention.ms, " +
		"and that no DeleteRecords had requested to delete."},
	{"read-below-log-start",
		"A fetch returned records below a start of the log that had been reported before it began."},
	{"false-out-of-range", "The response was OFFSET_OUT_OF_RANGE, but the offset was in the log all the time."},
	{"wrong-timestamp", "A lookup by timestamp returned an offset and a timestamp that do not belong to the " +
		"same record, or an earlier timestamp than requested."},
	{"timestamp-lookup-missed",
		"A lookup by timestamp did not return the first record at or after the requested time."},
	{"max-timestamp-wrong", "The lookup of the largest timestamp returned a record although an older one in " +
		"the log has a larger timestamp."},
	{"inconsistent-timestamp",
		"The record at one offset was read with two different timestamps, or with another one than it was sent with."},
	{"corrupt-read", "A client received data with a wrong checksum."},
	{"acknowledged-topic-missing",
		"A topic did not exist, although its creation had been acknowledged and no client had deleted it."},
	{"deleted-topic-returned", "A topic exists, although its deletion had been acknowledged."},
	{"lost-commit", "An OffsetFetch returned an old committed offset, although a later commit had been acknowledged."},
	{"committed-went-back",
		"An OffsetFetch returned an older committed offset after another client had got a newer one."},
	{"committed-vanished",
		"An OffsetFetch returned no committed offset, although there was one and no client had deleted it."},
	{"phantom-commit", "An OffsetFetch returned an offset that no client had committed by then."},
	{"refused-commit-read", "An OffsetFetch returned an offset whose commit had been refused."},
	{"fenced-commit", "The group accepted a commit from a member that a later generation had removed, " +
		"or that no longer owned the partition."},
	{"fenced-heartbeat", "The group accepted a heartbeat in an old generation."},
	{"outsider-commit", "The group accepted a commit from a client that is not a member, although it had members."},
	{"two-owners", "Two members owned one partition: in the same generation, or before the first had given it up."},
	{"generation-went-back", "A member got a generation or epoch although a later one had been assigned before."},
	{"skipped-records", "Members of a group continued, or committed, beyond records that none of them had read."},
	{"consumed-by-stranger", "A member read a partition in a generation in which it did not own it."},
	{"committed-beyond-end", "The committed offset is beyond the end of the log that was reported later."},
	{"assignment-incomplete", "After the faults had ended, a partition of a group's topic had no owner."},
	{"unprocessed-records", "After the faults had ended, a group had not read a partition to its end."},
	{"uncommitted-records", "After the faults had ended, the committed offset was not at the end of the log."},
	{"two-holders", "A leader delivered a record again while a member of the share group held its lock."},
	{"finished-record-delivered", "A record was delivered again after it had been accepted or rejected."},
	{"fenced-acknowledgement", "A deposed leader confirmed an acknowledgement after its successor had taken over."},
	{"wrong-delivery-count", "A delivery count did not grow, or exceeds the limit or the number of deliveries."},
	{"early-retry", "A record was delivered again before its backoff had passed."},
	{"key-order", "A record was delivered before an earlier one with its key was accepted or archived."},
	{"unfinished-record", "A share group dropped a record that was not accepted, rejected or at the delivery limit."},
	{"lost-dead-letter", "A record was archived, but is not in the dead-letter topic."},
	{"false-dead-letter", "A record has a dead letter, but was neither rejected nor at the delivery limit."},
	{"too-many-maybes", "More produces have an unknown outcome than the run may have, so it proves too little."},
	{"checkers-disagree", "The sweep and Porcupine judge a partition differently: one of them has a bug."},
	{"porcupine-illegal", "Porcupine found no order of a window's operations that the specification accepts."},
	{"porcupine-unknown", "Porcupine did not finish a window in time. An unknown result counts as a failure."},
}

// AnomalyNames returns the name of every anomaly that a Result can contain.
func AnomalyNames() []string {
	var names []string
	for _, a := range anomalies {
		names = append(names, a.name)
	}
	return names
}

// ExplainAnomaly returns a description of an anomaly, or "" for an unknown name.
func ExplainAnomaly(name string) string {
	for _, a := range anomalies {
		if a.name == name {
			return a.text
		}
	}
	return ""
}
