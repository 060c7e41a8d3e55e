package txn_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
)

// scripts are short courses of events that have shown bugs of transaction coordinators. They return what went
// wrong, or "".
var scripts = map[string]func(h *harness) string{
	"unknown partition": func(h *harness) string { // the topic is newer than the coordinator's metadata
		p := h.newProducer("a")
		h.deleted["new"] = true
		if err, _ := h.add("a", p, false, "new", 0); !coordinator.Retriable(err) {
			return "a partition that would get no marker has joined the transaction"
		}
		return ""
	},
	"delayed end": func(h *harness) string { // an EndTxn that was delayed arrives during the next transaction
		p := h.newProducer("a")
		h.add("a", p, false, "x", 0)
		next := h.end("a", p, true, 5).Producer
		h.writeMarkers()
		h.add("a", next, false, "x", 0)
		if got := h.end("a", p, true, 5); got.err == nil && h.state("a") != "Ongoing" {
			return "a delayed EndTxn ends the next transaction"
		}
		return ""
	},
	"add after timeout": func(h *harness) string {
		p := h.newProducer("a")
		h.add("a", p, false, "x", 0)
		h.advanceClock(2 * timeout * time.Millisecond)
		h.writeMarkers()
		if err, _ := h.add("a", p, false, "x", 0); err == nil {
			return "a producer continues after its timeout"
		}
		return ""
	},
	"failed marker": func(h *harness) string {
		p := h.newProducer("a")
		h.add("a", p, false, "x", 0)
		h.end("a", p, true, 5)
		h.writeMarker(0, kerr.KafkaStorageError.Code)
		h.advanceClock(time.Minute)
		h.writeMarkers()
		if s := h.state("a"); s != "CompleteCommit" {
			return "the transaction stays in " + s
		}
		return ""
	},
	"repeated commit": func(h *harness) string {
		p := h.newProducer("a")
		h.add("a", p, false, "x", 0)
		next := h.end("a", p, true, 5)
		h.writeMarkers()
		if again := h.end("a", p, true, 5); again != next {
			return "a repeated commit has another response"
		}
		return ""
	},
	"repeated commit of last epoch": func(h *harness) string {
		p := h.startAtEpoch("a", 32766)
		h.add("a", p, false, "x", 0)
		next := h.end("a", p, true, 5)
		h.writeMarkers()
		h.restart()
		if again := h.end("a", p, true, 5); again != next {
			return "the producer cannot repeat its last commit"
		}
		return ""
	},
	"end with higher epoch": func(h *harness) string {
		p := h.newProducer("a")
		h.addOld("a", p, "x", 0)
		p.Epoch++
		if h.end("a", p, true, 4).err == nil {
			return "an epoch that no producer got ends the transaction"
		}
		return ""
	},
	"restart in second transaction": restartInSecondTransaction,
	"restart in last epoch": func(h *harness) string {
		p := h.startAtEpoch("a", 32766)
		h.add("a", p, false, "x", 0)
		next := h.end("a", p, true, 5).Producer
		h.restart()
		h.writeMarkers()
		if err, _ := h.add("a", next, false, "x", 0); err != nil {
			return "the new producer id is refused: " + err.Error()
		}
		return ""
	},
	"timeout in last epoch": func(h *harness) string { // the timeout comes before the node has producer ids
		p := h.startAtEpoch("a", 32766)
		h.add("a", p, false, "x", 0)
		h.noIDs = true
		h.advanceClock(timeout * time.Millisecond)
		h.noIDs = false
		h.advanceClock(time.Second)
		h.writeMarkers()
		if got := h.init("a", p); got.err != nil || got.Epoch != 0 {
			return "the producer gets no new id"
		}
		return ""
	},
	"init in last epoch": func(h *harness) string {
		h.add("a", h.startAtEpoch("a", 32766), false, "x", 0)
		h.init("a", none)
		if h.messages[0].Body.(*kmsg.WriteTxnMarkersRequest).Markers[0].ProducerEpoch != 32767 {
			return "the marker does not fence the producer"
		}
		return ""
	},
	"add while ending": func(h *harness) string { // the client got its new epoch; markers are still being written
		p := h.newProducer("a")
		h.addOld("a", p, "x", 0)
		h.init("a", none)
		if errs := h.addOld("a", p, "x", 0); errs[0] != kerr.ConcurrentTransactions {
			return "the client gets an error that ends it: " + errs[0].Error()
		}
		return ""
	},
}

// restartInSecondTransaction begins a transaction while the markers of the first are being written.
func restartInSecondTransaction(h *harness) string {
	p := h.newProducer("a")
	h.add("a", p, false, "x", 0)
	h.add("a", h.end("a", p, true, 5).Producer, false, "x", 0)
	h.writeMarkers()
	h.restart()
	if h.state("a") != "Ongoing" {
		return "the next coordinator does not know the transaction"
	}
	return ""
}

func TestScripts(t *testing.T) {
	for name, script := range scripts {
		t.Run(name, func(t *testing.T) {
			if wrong := script(newHarness(t)); wrong != "" {
				t.Error(wrong)
			}
		})
	}
}
