package broker

import (
	"time"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/replicas"
	"odradek/node/storage"
)

// fetch reads the partitions of one Fetch request, which may belong to several shards, until there
// are enough records or the time is up:
//
//	read -> enough? -> done
//	          | no
//	          v
//	read and watch -> enough? -> done
//	          ^          | no
//	          +- changed +- time is up -> done
type fetch struct {
	all          *fetches
	id           uint64
	cause        *env.Cause
	spec         fetchSpec
	done         fetchDone
	plan         fetchPlan             // of the current or last read
	sessionParts []*sessionPart        // partitions of the last read
	results      []replicas.ReadResult // one for each of sessionParts
	reading      bool                  // a read has no result yet
	watched      bool                  // shards watch partitions for this fetch
	woken        bool                  // a partition has changed during the read
	timedOut     bool                  // the wait is over: return the result of the current read
	ended        bool
}

// fetchSpec is what a fetch requests.
type fetchSpec struct {
	context  *fetchContext
	minBytes int
	maxBytes int
	wait     time.Duration
	minOne   bool // the first batch is returned even if it is larger than the limits (KIP-74)
	reader   replicas.Reader
}

// fetchDone gets the partitions of the last read of a fetch, and one result for each.
type fetchDone func([]*sessionPart, []replicas.ReadResult)

// start starts a fetch. done is called when its wait is over, perhaps before start returns.
func (fs *fetches) start(spec fetchSpec, done fetchDone) *fetch {
	f := &fetch{all: fs, id: fs.nextID(), cause: fs.machine.Cause(), spec: spec, done: done}
	fs.byID[f.id] = f
	if ses := spec.context.session; ses != nil {
		ses.idle.fetch = f
	}
	f.read(false)
	return f
}

// read reads all partitions that may have changed. With watch, the fetch is notified of later
// changes.
func (f *fetch) read(watch bool) {
	f.woken, f.reading = false, true
	f.watched = f.watched || watch
	plan := f.spec.plan(f.all.replicas)
	f.plan = plan
	newRequest := func(parts []replicas.ReadPart) replicas.ReadRequest {
		return replicas.ReadRequest{
			Fetch:    f.id,
			Watch:    watch,
			MaxBytes: f.spec.maxBytes,
			Reader:   f.spec.reader,
			MinOne:   f.spec.minOne,
			Parts:    parts,
		}
	}
	scatter(f.all.router, plan.parts, (*replicas.ReadPart).PartitionKey, newRequest,
		func(results []replicas.ReadResult) {
			f.sessionParts, f.results, f.reading = plan.sessionParts, results, false
			if !f.ended {
				f.handleResults(watch)
			}
		})
}

// handleResults ends the fetch, or reads again when a partition has changed.
func (f *fetch) handleResults(watched bool) {
	wait := f.spec.wait
	if f.waitsForStore() && f.spec.minOne { // a throttled fetch could take no records
		wait = max(wait, f.all.replicas.RemoteFetchWait())
	}
	switch {
	case (len(f.results) == 0 && !f.spec.context.hasIdle()) || f.isSatisfied() || f.timedOut || wait <= 0:
		f.finish()
	case !watched:
		f.all.machine.SetTimer(f, wait)
		f.read(true)
	case f.woken:
		f.read(true)
	}
}

// isSatisfied reports whether the response should be sent now: there are enough records, or an
// error or something else that the client must know.
func (f *fetch) isSatisfied() bool {
	n := 0
	for i := range f.results {
		r := &f.results[i]
		if r.Code != 0 || r.Diverged || r.HasPreferred || r.HighWatermarkChanged || (r.IsRemote && r.Slice.Size > 0) {
			return true
		}
		n += r.Slice.Size
	}
	return n >= f.spec.minBytes && !f.waitsForStore()
}

// waitsForStore reports whether there are no records yet, but some are being loaded from the object store.
func (f *fetch) waitsForStore() (isLoading bool) {
	for i := range f.results {
		if f.results[i].Slice.Size > 0 {
			return false
		}
		isLoading = isLoading || f.results[i].IsRemote
	}
	return isLoading
}

// wake is called when a watched partition has changed.
func (f *fetch) wake() {
	f.woken = true
	if !f.reading {
		f.all.machine.Out.For(f.cause, func() { f.read(true) })
	}
}

// Fired is called when the time is up. The response has the results of the last read.
func (f *fetch) Fired() {
	f.timedOut = true
	if !f.reading {
		f.all.machine.Out.For(f.cause, f.finish)
	}
}

// finish ends the fetch with the last results.
func (f *fetch) finish() {
	f.end()
	f.distributeBytes()
	for i := range f.results {
		f.all.replicas.CountRead(f.sessionParts[i].key, &f.spec.reader, &f.results[i])
	}
	f.done(f.sessionParts, f.results)
}

// end removes the fetch with its timer and watches.
func (f *fetch) end() {
	f.ended = true
	delete(f.all.byID, f.id)
	f.all.machine.Timers.Cancel(f)
	if ses := f.spec.context.session; ses != nil && ses.idle.fetch == f {
		ses.idle.fetch = nil // also releases its results
	}
	if f.watched {
		f.unwatch()
	}
}

// unwatch ends the watches in all shards.
func (f *fetch) unwatch() {
	byShard := make([][]meta.PartitionKey, f.all.router.shards+1)
	for i := range f.plan.parts {
		key := f.plan.parts[i].Key
		to := f.all.router.shardOf(key)
		byShard[to] = append(byShard[to], key)
	}
	for to, keys := range byShard {
		if len(keys) > 0 {
			f.all.machine.SendMessage(to, replicas.StopWatching{Fetch: f.id, Keys: keys})
		}
	}
}

// distributeBytes gives each partition, in order, what is left of the request's maximum. The first
// batch of the first partition with records is returned whole (KIP-74).
func (f *fetch) distributeBytes() {
	left, first := f.spec.maxBytes, f.spec.minOne
	for i := range f.results {
		slice := &f.results[i].Slice
		if slice.Size == 0 {
			continue
		}
		limit := min(left, int(f.sessionParts[i].maxBytes))
		switch {
		case first:
			limit = max(limit, slice.FirstBatchSize)
		case slice.FirstBatchSize > limit:
			limit = 0 // a part of a batch cannot be used
		}
		first = false
		truncateSlice(slice, limit)
		left = max(left-slice.Size, 0)
	}
}

// truncateSlice shortens a slice to a maximum of bytes.
func truncateSlice(slice *storage.Slice, limit int) {
	if slice.Size <= limit {
		return
	}
	slice.Size = limit
	var kept []env.Part
	for _, p := range slice.Parts {
		if limit == 0 {
			break
		}
		p.Len, p.Bytes = min(p.Len, limit), p.Bytes[:min(len(p.Bytes), limit)]
		limit -= p.Size()
		kept = append(kept, p)
	}
	slice.Parts = kept
}
