package wire

import (
	"errors"
	"math"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	measurementError = 32 << 10 // memory that the measurement itself may allocate
	unlimited        = math.MaxInt64 / 2
)

func emptyRequest(key, version int16) kmsg.Request {
	req := NewRequest(key)
	req.SetVersion(version)
	return req
}

func TestTheWalkEndsWhereTheMessageEnds(t *testing.T) {
	everyVersion(func(key, version int16) {
		for seed := range uint64(50) {
			body := randomRequest(seed, key, version).AppendTo(nil)
			w := walk(emptyRequest(key, version), body, unlimited)
			if err := w.result(); err != nil || len(w.Src) != 0 {
				t.Fatalf("%s v%d: %d bytes left, %v", KeyName(key), version, len(w.Src), err)
			}
		}
	})
}

// shape says how large the parts of a hostile body are.
type shape struct {
	text  int // length of each string
	elems int // elements of each array that is not the target
	tags  int // unknown tagged fields of each struct
}

var shapes = []shape{
	{0, 0, 0}, {1, 0, 0}, {2, 1, 0}, {17, 2, 0}, {0, 0, 1}, {0, 0, 9}, {0, 1, 0}, {1, 9, 2}, {0, 0, 20_000},
}

// hostileWriter writes request bodies in which one array, the target, has as many elements as fit into room bytes.
type hostileWriter struct {
	shape
	version  int16
	flexible bool
	target   *field
	room     int
}

func (h *hostileWriter) writeFields(b []byte, f *fields) []byte {
	for i := range f.list {
		if fd := &f.list[i]; h.version >= fd.min && h.version <= fd.max {
			b = h.writeField(b, fd)
		}
	}
	return b
}

func (h *hostileWriter) writeStruct(b []byte, f *fields) []byte {
	b = h.writeFields(b, f)
	if h.flexible {
		b = kbin.AppendUvarint(b, uint32(h.tags))
		for i := range h.tags {
			b = append(kbin.AppendUvarint(b, uint32(1000+i)), 0)
		}
	}
	return b
}

func (h *hostileWriter) writeField(b []byte, f *field) []byte {
	switch f.kind {
	case kindFixed:
		return append(b, make([]byte, f.size)...)
	case kindString:
		return append(h.writeLength(b, 2, h.text), make([]byte, h.text)...)
	case kindBytes:
		return h.writeLength(b, 4, 0)
	case kindTags:
		return h.writeStruct(b, &fields{})
	case kindOptionalStruct:
		return h.writeStruct(append(b, 1), f.element)
	}
	n := h.elems
	if f == h.target {
		n = h.room/len(h.writeElement(nil, f)) + 1
	} else if containsArray(f, h.target) {
		n = 1
	}
	b = h.writeLength(b, 4, n)
	for range n {
		b = h.writeElement(b, f)
	}
	return b
}

func (h *hostileWriter) writeElement(b []byte, f *field) []byte {
	if f.plainElements {
		return h.writeFields(b, f.element)
	}
	return h.writeStruct(b, f.element)
}

func (h *hostileWriter) writeLength(b []byte, size, n int) []byte {
	switch {
	case h.flexible:
		return kbin.AppendUvarint(b, uint32(n+1))
	case size == 2:
		return kbin.AppendInt16(b, int16(n))
	default:
		return kbin.AppendInt32(b, int32(n))
	}
}

func containsArray(f, target *field) bool {
	for _, a := range arraysIn(f.element) {
		if a == target {
			return true
		}
	}
	return false
}

// arraysIn returns all arrays below some fields.
func arraysIn(f *fields) (all []*field) {
	for i := range f.list {
		if fd := &f.list[i]; fd.kind == kindArray {
			all = append(append(all, fd), arraysIn(fd.element)...)
		}
	}
	return all
}

// hostileBodies calls visit with a body for each array of each API, in the versions in which encodings
// change; with -short for one in 13 of them.
func hostileBodies(room int, visit func(key, version int16, body []byte)) {
	n := 0
	for _, r := range apis {
		s := r.request
		versions := []int16{r.Min, s.flexible - 1, s.flexible, r.Max}
		slices.Sort(versions)
		for _, v := range slices.Compact(versions) {
			if !r.servesVersion(v) {
				continue
			}
			targets := append(arraysIn(&s.fields), nil)
			for _, target := range targets {
				for _, sh := range shapes {
					n++
					if testing.Short() && n%13 != 0 {
						continue
					}
					h := hostileWriter{shape: sh, version: v, flexible: v >= s.flexible, target: target, room: room}
					visit(int16(r.Key), v, h.writeStruct(nil, &s.fields))
				}
			}
		}
	}
}

func TestDecodingNeverTakesMoreThanTheWalkFound(t *testing.T) {
	if raceDetector {
		t.Skip("memory cannot be measured under the race detector")
	}
	bodies := 0
	try := func(key, version int16, body []byte) {
		w := walk(emptyRequest(key, version), body, unlimited)
		if err := w.result(); err != nil || len(w.Src) != 0 {
			t.Fatalf("%s v%d: %v, %d bytes left", KeyName(key), version, err, len(w.Src))
		}
		took := allocatedBytes(func() {
			req := NewRequest(key)
			req.SetVersion(version)
			if err := req.ReadFrom(body); err != nil {
				t.Fatal(err)
			}
		})
		if found := unlimited - w.budget; took > found+measurementError {
			t.Fatalf("%s v%d: %d bytes decode to %d, found %d", KeyName(key), version, len(body), took, found)
		}
		bodies++
	}
	hostileBodies(128<<10, try)
	everyVersion(func(key, version int16) {
		for seed := range uint64(3) {
			try(key, version, randomRequest(seed, key, version).AppendTo(nil))
		}
	})
	t.Logf("%d bodies", bodies)
}

func TestAFrameOfAMebibyteNeverTakesMoreThanItsBudget(t *testing.T) {
	if raceDetector {
		t.Skip("memory cannot be measured under the race detector")
	}
	refused, worst := 0, int64(0)
	hostileBodies(1<<20, func(key, version int16, body []byte) {
		frame := kbin.AppendInt16(kbin.AppendInt16(nil, key), version)
		frame = append(frame, 0, 0, 0, 1, 0, 0)
		if version >= APIForKey(key).request.flexible {
			frame = append(frame, 0)
		}
		frame = append(frame, body...)
		var err error
		took := allocatedBytes(func() { _, err = parse(frame, DefaultLimits) })
		if took > DefaultLimits.budgetFor(frame)+measurementError {
			t.Fatalf("%s v%d: %d bytes took %d", KeyName(key), version, len(frame), took)
		}
		if err != nil && !errors.Is(err, ErrBudget) {
			t.Fatalf("%s v%d: %v", KeyName(key), version, err)
		}
		worst = max(worst, took)
		if err != nil {
			refused++
		}
	})
	if refused == 0 {
		t.Fatal("no frame was over the budget: the test proves nothing")
	}
	t.Logf("%d refused, the largest of the others took %d bytes", refused, worst)
}

func TestACountWithoutElementsTakesNothing(t *testing.T) {
	body := append([]byte{0x7f, 0xff, 0xff, 0xff}, make([]byte, 1<<20)...)
	frame := append([]byte{0, 3, 0, 4, 0, 0, 0, 1, 0, 0}, body...)
	var err error
	took := allocatedBytes(func() { _, err = ParseRequest(frame, DefaultLimits) })
	if took > measurementError || !errors.Is(err, ErrMalformed) {
		t.Fatalf("%d bytes, %v", took, err)
	}
}

func TestLargeButHonestRequestsPass(t *testing.T) {
	create := kmsg.NewPtrCreateTopicsRequest()
	create.Version = 7
	for range 50_000 {
		create.Topics = append(create.Topics, kmsg.CreateTopicsRequestTopic{Topic: "orders-000001"})
	}
	fetch := kmsg.NewPtrFetchRequest()
	fetch.Version = 17
	fetch.Topics = []kmsg.FetchRequestTopic{{Partitions: make([]kmsg.FetchRequestTopicPartition, 100_000)}}
	produce := kmsg.NewPtrProduceRequest()
	produce.Version = 9
	produce.Topics = []kmsg.ProduceRequestTopic{{Partitions: make([]kmsg.ProduceRequestTopicPartition, 10_000)}}
	for _, req := range []kmsg.Request{create, fetch, produce} {
		frame := AppendRequest(nil, 1, "", req)
		if err := NewSplitter(DefaultFrameLimits).Feed(frame, func(f []byte) {
			if _, err := ParseRequest(f, DefaultLimits); err != nil {
				t.Error(err)
			}
		}); err != nil {
			t.Error(err)
		}
	}
}

// All other clients of a shard wait while a request is parsed and handled.
func TestARequestWithMillionsOfPartitionsIsRefused(t *testing.T) {
	produce := kmsg.NewPtrProduceRequest()
	produce.Version = 9
	produce.Topics = []kmsg.ProduceRequestTopic{{Partitions: make([]kmsg.ProduceRequestTopicPartition, 100_000)}}
	fetch := kmsg.NewPtrFetchRequest()
	fetch.Version = 17
	fetch.Topics = []kmsg.FetchRequestTopic{{Partitions: make([]kmsg.FetchRequestTopicPartition, 300_000)}}
	for _, req := range []kmsg.Request{produce, fetch} {
		if _, err := ParseRequest(AppendRequest(nil, 1, "", req)[4:], DefaultLimits); !errors.Is(err, ErrBudget) {
			t.Errorf("%T: %v", req, err)
		}
	}
}
