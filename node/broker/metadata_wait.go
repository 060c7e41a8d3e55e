package broker

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
)

// When a leader fails, clients request the metadata. Some do not repeat that for seconds, so a response
// that still names the failed leader would delay them. Therefore a Metadata request waits until every
// leader that the response would name has responded to a ping:
//
//	request --leaders on other nodes--> ping --all responded, or were replaced--> response
//	                                     \--- maxMetadataWait, or another request behind it --^
//
// If the connection has another request behind it, the wait ends: that client repeats the request soon.
const maxMetadataWait = 3 * time.Second

// metadataWaits are the Metadata requests of a shard that wait for leaders.
type metadataWaits struct {
	machine *machine.Machine
	image   *meta.Image
	links   *brokerLinks

	waiting []*metadataWait
	pingers map[int32]*leaderPinger // by broker id
}

func newMetadataWaits(m *machine.Machine, image *meta.Image, links *brokerLinks) *metadataWaits {
	return &metadataWaits{machine: m, image: image, links: links, pingers: map[int32]*leaderPinger{}}
}

// metadataWait is a Metadata request that waits for leaders.
type metadataWait struct {
	all       *metadataWaits
	topics    []*kmsg.MetadataRequestTopic // the requested ones, without duplicates
	done      func()
	pinged    []int32 // leaders that were sent a ping
	responded []int32 // leaders that have responded
	finished  bool
}

// awaitLeaders calls then when the leaders of all requested topics are known to be alive, or the
// time is up. It returns false, without a call, if there is nothing to wait for.
func (ws *metadataWaits) awaitLeaders(k *call, req *kmsg.MetadataRequest, then func()) bool {
	w := &metadataWait{all: ws, topics: uniqueTopics(req), done: then}
	if !w.pingLeaders() {
		return false
	}
	ws.waiting = append(ws.waiting, w)
	ws.machine.SetTimer(w, cmp.Or(ws.machine.Out.Knobs.MetadataWait, maxMetadataWait))
	k.endWait = w.Fired
	return true
}

// uniqueTopics returns the requested topics without duplicates. A request may name one topic with many
// partitions 100,000 times.
func uniqueTopics(req *kmsg.MetadataRequest) (unique []*kmsg.MetadataRequestTopic) {
	type key struct {
		name string
		id   env.UUID
	}
	seen := map[key]bool{}
	for i := range req.Topics {
		t := &req.Topics[i]
		k := key{id: t.TopicID}
		if t.Topic != nil {
			k = key{name: *t.Topic}
		}
		if !seen[k] {
			seen[k], unique = true, append(unique, t)
		}
	}
	return unique
}

// pingLeaders sends pings to new leaders, and reports whether any leader has not responded yet.
func (w *metadataWait) pingLeaders() (waits bool) {
	w.leaders(func(id int32) {
		if id < 0 || id == w.all.links.self || slices.Contains(w.responded, id) {
			return
		}
		waits = true
		if !slices.Contains(w.pinged, id) {
			w.pinged = append(w.pinged, id)
			w.all.pingLeader(id, w)
		}
	})
	return waits
}

// leaderResponded is called when a leader has responded.
func (w *metadataWait) leaderResponded(id int32) {
	w.responded = append(w.responded, id)
	w.recheck()
}

// recheck ends the wait if there is no leader left to wait for.
func (w *metadataWait) recheck() {
	if !w.finished && !w.pingLeaders() {
		w.Fired()
	}
}

// Fired ends the wait.
func (w *metadataWait) Fired() {
	if w.finished {
		return
	}
	w.finished = true
	w.all.waiting = slices.DeleteFunc(w.all.waiting, func(x *metadataWait) bool { return x == w })
	w.all.machine.Timers.Cancel(w)
	w.done()
}

// recheck is called when metadata was replayed: leaders may have changed.
func (ws *metadataWaits) recheck() {
	for _, w := range slices.Clone(ws.waiting) {
		w.recheck()
	}
}

// leaders calls visit with the leaders of all partitions of the requested topics.
func (w *metadataWait) leaders(visit func(id int32)) {
	for _, t := range w.topics {
		found := w.all.image.TopicByID(t.TopicID)
		if t.Topic != nil {
			found = w.all.image.Topic(*t.Topic)
		}
		if found == nil {
			continue
		}
		for j := range found.Partitions {
			visit(found.Partitions[j].Leader)
		}
	}
}
