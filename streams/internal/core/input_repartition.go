package core

import "slices"

// The last header of a record in a repartition topic has the lane of its sender and a position. Lane
// 0 has no sender, and its records are processed when they arrive.
const (
	positionHeader  = "__p" // the position of the record
	watermarkHeader = "__w" // no later record of the lane is before the position; the record has no data
	maxLanes        = 1 << 16
)

// route is the way from a task to a repartition topic.
type route struct {
	sink *Sink
	lane int64
}

// findRoutes notes the repartition topics that a task writes, and their other senders.
func (t *Task) findRoutes(id TaskID) {
	plan := t.worker.Plan
	for _, s := range plan.Sources {
		if !slices.ContainsFunc(t.spec.Stage.Sources, func(own *Source) bool { return own.feeds(s) }) {
			continue
		}
		senders := plan.Senders[s]
		sink := plan.Sinks[slices.IndexFunc(plan.Sinks, func(sink *Sink) bool { return sink.Topic == s.Topic })]
		t.routes = append(t.routes, route{sink, int64(slices.Index(senders, id) + 1)})
		for _, peer := range senders {
			if peer != id && !slices.Contains(t.alignment.peers, peer) {
				t.alignment.peers = append(t.alignment.peers, peer)
			}
		}
	}
}

// withPosition returns the record with a further header.
func (t *Task) withPosition(r Record, header string, lane int64, at Position) Record {
	n := len(r.Headers) + 1
	if len(t.freeHeaders) < n {
		t.freeHeaders = make([]Header, max(n, 256))
	}
	headers := t.freeHeaders[:n:n]
	t.freeHeaders = t.freeHeaders[n:]
	copy(headers, r.Headers)
	headers[n-1] = Header{header, t.Keep(at.appendTo(appendNumbers(t.Buffer(), lane), r.Time))}
	r.Headers = headers
	return r
}

// sendWatermarks adds the task's position to the outputs, for each partition that waits for it.
func (t *Task) sendWatermarks() {
	at := t.now
	for _, r := range t.routes {
		if r.lane == 0 {
			continue
		}
		record := t.withPosition(Record{Time: at.Time}, watermarkHeader, r.lane, at)
		for i := range t.worker.sinkPartitions[r.sink.Index] {
			t.outputs = append(t.outputs, Output{Partition{r.sink.Topic, i}, record})
		}
	}
}

// IsWatermark reports whether a record of a repartition topic only carries a watermark.
func (r *Record) IsWatermark() bool {
	return len(r.Headers) > 0 && r.Headers[len(r.Headers)-1].Key == watermarkHeader
}

// cutPosition removes the header with the lane and the position. Without one they are zero.
func (r *Record) cutPosition() (lane int, at Position) {
	last := len(r.Headers) - 1
	if last < 0 || (r.Headers[last].Key != positionHeader && r.Headers[last].Key != watermarkHeader) {
		return 0, at
	}
	reader := numberReader{rest: r.Headers[last].Value}
	n, at := reader.number(), reader.position(r.Time)
	r.Headers = r.Headers[:last:last]
	if last == 0 {
		r.Headers = nil
	}
	if reader.failed || n <= 0 || n >= maxLanes {
		return 0, Position{}
	}
	return int(n), at
}

// enqueueRepartitioned sorts records into the lanes of their senders.
func (t *Task) enqueueRepartitioned(in *input, records []Record) {
	for i := range records {
		r := &records[i]
		isWatermark := r.IsWatermark()
		n, at := r.cutPosition()
		if !t.spec.Stage.IsOrdered { // an earlier version may have used several lanes
			at = Position{Offset: r.Offset}
		}
		l := in.lane(n)
		switch {
		case r.Offset < l.next:
		case isWatermark:
			l.setWatermark(at)
		default:
			l.add(r, at)
		}
	}
	lowest := Position{Time: Never}
	for _, l := range in.lanes {
		if l.blocks && l.bound.isBefore(lowest) {
			lowest = l.bound
		}
	}
	if len(records) > 0 && lowest.Time != Never {
		in.batchBounds = append(in.batchBounds, lowest)
		in.lastBatch = t.Host().Now()
		for _, l := range in.lanes {
			l.copyWaiting(records[0].Offset, lowest)
		}
	}
}

// setWatermark sets the bound of a lane. It goes back if the sender does, after an upgrade.
func (l *lane) setWatermark(at Position) {
	if at.isBefore(l.bound) {
		l.input.batchBounds = nil
	}
	l.bound = at
}

// lane returns a lane by its number. Those of the senders of an earlier version do not block.
func (in *input) lane(n int) *lane {
	for len(in.lanes) <= n {
		in.lanes = append(in.lanes, &lane{input: in})
	}
	return in.lanes[n]
}
