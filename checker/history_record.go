package checker

// This file contains the methods with which a client records its operations: an Invoke method when it
// sends a request, and exactly one other method when it has the response or gives up. Times are in
// nanoseconds on any one clock, virtual or real.

func (h *History) addInvocation(kind Kind, process int32, at int64, tp TP) *row {
	h.rows = append(h.rows, row{kind: kind, process: process, invoke: at, ret: at, tp: h.tps.intern(tp),
		producer: Unknown, first: len(h.records)})
	return &h.rows[len(h.rows)-1]
}

// lastID returns the ID of the operation added last.
func (h *History) lastID() ID { return ID(len(h.rows) - 1) }

// InvokeProduce records the start of a produce of one batch.
func (h *History) InvokeProduce(process int32, at int64, tp TP, p Produce) ID {
	r := h.addInvocation(ProduceOp, process, at, tp)
	r.producer, r.epoch, r.sequence, r.acks, r.offset = p.Producer, p.Epoch, p.Sequence, p.Acks, Unknown
	r.flags = flagIf(p.Resends, Resends)
	h.setRecords(r, p.Records)
	return h.lastID()
}

// AddAttempt records that the batch of a produce is sent, and its size in bytes. Only
// Options.RetentionBytes needs it.
func (h *History) AddAttempt(id ID, bytes int) {
	r := &h.rows[id]
	r.aux1, r.aux2 = max(r.aux1, int64(bytes)), r.aux2+1
}

// InvokeFetch records the start of a fetch, or of a poll.
func (h *History) InvokeFetch(process int32, at int64, tp TP, f Fetch) ID {
	r := h.addInvocation(FetchOp, process, at, tp)
	r.offset, r.aux1, r.aux2 = f.From, Unknown, Unknown
	r.flags = flagIf(f.Seek, Seek) | flagIf(f.ReadCommitted, ReadCommitted)
	r.membership = h.memberships.intern(f.Membership)
	return h.lastID()
}

// InvokeListOffsets records the start of a ListOffsets for a timestamp, Latest, Earliest or
// MaxTimestamp.
func (h *History) InvokeListOffsets(process int32, at int64, tp TP, spec int64) ID {
	r := h.addInvocation(ListOffsetsOp, process, at, tp)
	r.offset, r.aux1, r.aux2 = Unknown, spec, Unknown
	return h.lastID()
}

// InvokeCreateTopic records the start of a CreateTopics for one topic.
func (h *History) InvokeCreateTopic(process int32, at int64, topic string, partitions int32) ID {
	h.addInvocation(CreateTopicOp, process, at, TP{topic, -1}).aux2 = int64(partitions)
	return h.lastID()
}

// InvokeDeleteTopic records the start of a DeleteTopics for one topic.
func (h *History) InvokeDeleteTopic(process int32, at int64, topic string) ID {
	h.addInvocation(DeleteTopicOp, process, at, TP{topic, -1})
	return h.lastID()
}

// InvokeMetadata records the start of a Metadata request that shows whether a topic exists.
func (h *History) InvokeMetadata(process int32, at int64, topic string) ID {
	h.addInvocation(MetadataOp, process, at, TP{topic, -1})
	return h.lastID()
}

// InvokeDeleteRecords records the start of a DeleteRecords of all records below an offset.
// Unknown means the high watermark.
func (h *History) InvokeDeleteRecords(process int32, at int64, tp TP, before int64) ID {
	r := h.addInvocation(DeleteRecordsOp, process, at, tp)
	r.offset, r.aux1 = before, Unknown
	return h.lastID()
}

// InvokeTxn records the start of a transaction. Its end is recorded with OK if it was committed,
// Fail if it was aborted, and Indeterminate if that is unknown. The number must not be 0, and must be
// unique, also among histories that are merged.
func (h *History) InvokeTxn(process int32, at int64, txn int64) ID {
	h.addInvocation(TxnOp, process, at, TP{"", -1}).txn = txn
	return h.lastID()
}

// SetTxn says that an operation belongs to a transaction.
func (h *History) SetTxn(id ID, txn int64) { h.rows[id].txn = txn }

// complete records the outcome of an operation. It panics if the operation has one already.
func (h *History) complete(id ID, at int64, o Outcome) *row {
	r := &h.rows[id]
	if r.outcome != Pending {
		panic("checker: the operation has an outcome already")
	}
	r.ret, r.outcome = at, o
	return r
}

// OK records the success of an operation without a result of its own: the creation or deletion
// of a topic, a transaction, a commit, a heartbeat, or a produce with acks=0 that was sent.
func (h *History) OK(id ID, at int64) { h.complete(id, at, OK) }

// OKProduce records the success of a produce with its base offset (Unknown if the response has
// none).
func (h *History) OKProduce(id ID, at int64, base int64) { h.complete(id, at, OK).offset = base }

// OKFetch records the response to a fetch. A HighWatermark or LogStart that the client does not
// know must be Unknown.
func (h *History) OKFetch(id ID, at int64, f FetchResult) {
	r := h.complete(id, at, OK)
	r.aux1, r.aux2 = f.HighWatermark, f.LogStart
	r.flags |= flagIf(f.OutOfRange, OutOfRange)
	h.setRecords(r, f.Records)
}

// OKListOffsets records the response to a ListOffsets. Both values are Unknown if no record
// qualified.
func (h *History) OKListOffsets(id ID, at int64, offset, timestamp int64) {
	r := h.complete(id, at, OK)
	r.offset, r.aux2 = offset, timestamp
}

// OKMetadata records whether the topic of a Metadata request exists.
func (h *History) OKMetadata(id ID, at int64, exists bool) {
	h.complete(id, at, OK).flags |= flagIf(exists, Exists)
}

// OKDeleteRecords records the success of a DeleteRecords with the log start of its response.
func (h *History) OKDeleteRecords(id ID, at int64, logStart int64) {
	h.complete(id, at, OK).aux1 = logStart
}

// Fail records that an operation certainly had no effect.
func (h *History) Fail(id ID, at int64, reason string) {
	h.complete(id, at, Fail).reason = h.texts.intern(reason)
}

// Indeterminate records that the outcome of an operation is unknown: it may have had an effect, or may
// still have one later.
func (h *History) Indeterminate(id ID, at int64, reason string) {
	h.complete(id, at, Indeterminate).reason = h.texts.intern(reason)
}

// Corrupt records a fetch whose response had a wrong CRC or could not be parsed.
func (h *History) Corrupt(id ID, at int64, reason string) {
	h.complete(id, at, Corrupt).reason = h.texts.intern(reason)
}

// Annotate adds an event.
func (h *History) Annotate(at int64, kind AnnotationKind, text string) {
	h.annotations = append(h.annotations, Annotation{at, kind, text})
}

// flagIf returns f if on is true, and 0 otherwise.
func flagIf(on bool, f Flags) Flags {
	if on {
		return f
	}
	return 0
}
