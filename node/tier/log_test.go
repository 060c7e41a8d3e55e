package tier

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/decompress"
	"odradek/node/storage/epochs"
	"odradek/sim/world"
)

// fixture is a machine with the remote log of one partition. It commits without a controller.
type fixture struct {
	machine.Machine
	w       *world.World
	body    func(*fixture) error
	log     *Log
	batches []record.Batch // of one record each, from offset 0
}

func (f *fixture) Step(now env.Time, ev env.Event, out *env.Outbox) { f.Run(f, now, ev, out) }

func (f *fixture) Event(ev env.Event) {
	if ev != (env.Started{}) {
		return
	}
	f.Start(func(t *env.Task) error {
		f.log = &Log{RemoteLog: &meta.RemoteLog{}, Requests: Requests{Timeout: time.Second}, Task: t}
		f.emptyCache()
		return f.body(f)
	}, func(err error) { f.Out.Emit(env.Stopped{Err: err}) })
}

func (f *fixture) emptyCache() {
	f.log.Client = &Client{Machine: &f.Machine, Rand: f.w.Rand, MaxUploads: 2}
}

// runFixture runs body as a task of a simulated node.
func runFixture(knobs env.Knobs, body func(*fixture) error) error {
	w, result := world.NewWorld(1), errors.New("the task does not end")
	defer w.Close()
	w.Knobs = knobs
	n := w.AddNode(func(world.Boot) []env.Machine { return []env.Machine{&fixture{w: w, body: body}} })
	n.OnStopped = func(err error) { result = err }
	w.RunUntil(time.Hour, n.Down)
	return errors.Join(result, w.Crash())
}

func (f *fixture) Remaining(from int64) int64 { return 100 * (int64(len(f.batches)) - from) }

func (f *fixture) Producers(int64) []byte { return nil }

func (f *fixture) Read(_ *env.Task, dst []byte, from int64, _ int) (storage.Verified, error) {
	end := min(from+2, int64(len(f.batches)))
	return storage.Verified{Buffer: append(dst, slices.Concat(f.batches[from:end]...)...), End: end}, nil
}

func (f *fixture) append(timestamp int64, epoch int32) {
	b := record.NewBuilder(nil)
	b.BaseOffset, b.LeaderEpoch = int64(len(f.batches)), epoch
	b.Append(record.Record{Timestamp: timestamp})
	batch, _ := b.Build()
	f.batches = append(f.batches, batch)
}

// upload uploads the new batches and deletes those before start. Without isCommitted it only leaves objects behind.
func (f *fixture) upload(start int64, isCommitted bool) error {
	w, err := NewWriter(f.log, f.log.Version, start)
	if err != nil {
		return err
	}
	localFrom, mergeFrom := f.w.Rand.Int64N(f.log.End()+1), f.w.Rand.Int64N(f.log.End()+1)
	from, err := w.Rewind(max(start, f.log.End()), localFrom, mergeFrom)
	if err != nil {
		return err
	}
	if _, err := w.Upload(f, from); err != nil {
		return err
	}
	next, err := w.Finish(meta.Tiered)
	if isCommitted {
		next.Version++
		f.log.RemoteLog = &next
	}
	return err
}

// wholeSource returns all batches of a fixture in one block.
type wholeSource struct{ *fixture }

func (s wholeSource) Read(_ *env.Task, dst []byte, from int64, _ int) (storage.Verified, error) {
	return storage.Verified{Buffer: append(dst, slices.Concat(s.batches[from:]...)...), End: int64(len(s.batches))}, nil
}

// extendTail appends a record and uploads it as a part of the tail, or of a segment if the tail would be too large.
func (f *fixture) extendTail(timestamp int64, epoch int32) error {
	f.append(timestamp, epoch)
	tail, err := ReadTail(f.log, f.log.Version, wholeSource{f}, f.log.TailStart())
	if tail == nil {
		return errors.Join(err, f.upload(f.log.Start, true))
	}
	next, err := tail.Upload(meta.Tiered)
	next.Version++
	f.log.RemoteLog = &next
	return err
}

// rangeSource is the batches of a fixture before an offset.
type rangeSource struct {
	*fixture
	end int64
}

func (s rangeSource) Remaining(from int64) int64 { return 100 * (s.end - from) }

func (s rangeSource) Read(_ *env.Task, dst []byte, from int64, _ int) (storage.Verified, error) {
	return storage.Verified{Buffer: append(dst, s.batches[from]...), End: from + 1}, nil
}

// loseAndReplace deletes a page or a segment of the log, uploads its records again, and reads all objects.
func (f *fixture) loseAndReplace(rng *rand.Rand) error {
	s, all := Scanner{f.log.Task, f.log.Requests}, []meta.RemoteObject(nil)
	read := func(o *meta.RemoteObject, err error) error {
		all = append(all, *o)
		if o.Level == 0 {
			_, err = s.ReadSegment(f.log.Key, o)
		}
		return err
	}
	if err := s.Walk(f.log.Key, f.log.Roots(), read); err != nil {
		return err
	}
	lost := all[rng.IntN(len(all))]
	f.w.Store.Set(KeyOf(f.log.Key, &lost), nil)
	f.emptyCache()
	w := NewUnreadWriter(f.log, f.log.Version)
	damage := meta.RemoteDamage{From: max(lost.Base, f.log.Start), To: lost.End, Version: f.log.Version}
	_, err := w.Replace(damage, 0, func(_, to int64) Source { return rangeSource{f, to} })
	if err != nil {
		return err
	}
	next, err := w.Finish(meta.Tiered)
	next.Version++
	f.log.RemoteLog = &next
	return errors.Join(err, s.Walk(f.log.Key, next.Roots(), read))
}

// check compares a read, and the lookups by time and by epoch, with the batches.
func (f *fixture) check(rng *rand.Rand) error {
	l, end := f.log, int64(len(f.batches))
	from := l.Start + rng.Int64N(end-l.Start)
	r, err := l.Read(from, end)
	if err != nil || r.End <= from || !slices.Equal(r.Batches, slices.Concat(f.batches[from:r.End]...)) {
		return fmt.Errorf("offset %d: other records up to %d, %v", from, r.End, err)
	}
	first := TimeSearch{Offsets: record.Range{From: l.Start, To: end}, Best: NoMatch, Pacer: decompress.NewPacer()}
	latest := first
	first.Timestamp, latest.WantsLatest = rng.Int64N(30), true
	wantFirst, wantLatest, cache := NoMatch, NoMatch, epochs.Cache{}
	for _, b := range f.batches[l.Start:] {
		m := Match{b.BaseOffset(), b.MaxTimestamp(), b.PartitionLeaderEpoch()}
		cache.Assign(m.Epoch, m.Offset)
		if wantFirst == NoMatch && m.Timestamp >= first.Timestamp {
			wantFirst = m
		}
		if m.Timestamp > wantLatest.Timestamp {
			wantLatest = m
		}
	}
	err = errors.Join(first.Run(l), latest.Run(l))
	if err != nil || first.Best != wantFirst || latest.Best != wantLatest {
		return fmt.Errorf("found %v and %v, want %v and %v: %v", first.Best, latest.Best, wantFirst, wantLatest, err)
	}
	epoch := rng.Int32N(l.List.LastEpoch)
	wantEpoch, wantEnd := cache.EndOffset(epoch, end)
	if found, at, err := l.EpochEnd(epoch); err != nil || found != wantEpoch || at != wantEnd {
		return fmt.Errorf("epoch %d: %d ends at %d, want %d at %d: %v", epoch, found, at, wantEpoch, wantEnd, err)
	}
	return nil
}

func TestARemoteLogEqualsItsBatchesAfterUploadsAndRepairs(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		type change struct {
			Records, Deleted, Tails uint8
			FailsOnce, LosesObject  bool
		}
		changes := rapid.SliceOfN(rapid.Make[change](), 1, 15).Draw(t, "changes")
		rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 0))
		knobs := env.Knobs{
			PageEntries: rapid.IntRange(2, 4).Draw(t, "entries"), ListedNames: rapid.IntRange(1, 9).Draw(t, "names"),
			RemoteBlockBytes: 1, RemoteSegmentBytes: rapid.IntRange(1, 900).Draw(t, "bytes"),
		}
		err := runFixture(knobs, func(f *fixture) (err error) {
			epoch := int32(1)
			for _, c := range changes {
				for range 1 + c.Records%32 {
					epoch += max(rng.Int32N(9)-6, 0)
					f.append(rng.Int64N(30), epoch)
				}
				start := min(f.log.Start+int64(c.Deleted%24), int64(len(f.batches)-1))
				if c.FailsOnce {
					err = f.upload(start, false)
				}
				err = errors.Join(err, f.upload(start, true))
				for range c.Tails % 4 {
					epoch += rng.Int32N(2)
					err = errors.Join(err, f.extendTail(rng.Int64N(30), epoch))
				}
				if c.LosesObject {
					err = errors.Join(err, f.loseAndReplace(rng))
				}
				f.emptyCache()
				if err := errors.Join(err, f.check(rng)); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	})
}

// The segments of these histories exist only in their lists.
func TestTheCostOfALookupAndOfAnUploadHardlyGrowsWithTheHistory(t *testing.T) {
	for _, segments := range []int64{1000, 1_000_000} {
		err := runFixture(env.Knobs{}, func(f *fixture) error {
			w := NewEmptyWriter(f.log, 0, 0)
			for i := range segments {
				err := w.Add(meta.RemoteObject{Base: i, End: i + 1, Bytes: SegmentBytes, Segments: 1, IndexBytes: 1})
				if err != nil {
					return err
				}
			}
			list, err := w.Finish(meta.Tiered)
			if err != nil {
				return err
			}
			var traffic Traffic
			f.log.RemoteLog, f.log.Requests.Traffic = &list, []*Traffic{&traffic}
			found, err := f.log.segmentAt(segments / 2)
			t.Logf("%d segments: a root of %d bytes, a lookup with %+v", segments, list.List.IndexBytes, traffic.Fetch)
			if err != nil || found.Base != segments/2 || traffic.Fetch.Requests > 3 || traffic.Fetch.Bytes > 120_000 {
				return fmt.Errorf("found %+v with %+v: %v", found, traffic.Fetch, err)
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	}
}

func TestTheFormatsAreThoseOfEarlierReleases(t *testing.T) {
	page := encodePage([]meta.RemoteObject{{
		Version: 1, Nonce: 2, Level: 3, Base: 4, End: 5, Bytes: 6, Segments: 7, MaxTimestamp: 8,
		FirstEpoch: 9, LastEpoch: 10, IndexBytes: 11, Checksum: 12,
	}})
	x := index{
		blocks:  []block{{Base: 1, End: 2, MaxTimestamp: 3, Position: 4, Size: 5, Checksum: 6}},
		epochs:  []epochs.Entry{{Epoch: 7, Start: 8}},
		aborted: []Aborted{{ProducerID: 9, FirstOffset: 10, Marker: 11}}, snapshotBytes: 12,
	}
	const long, short = "%016x", "%08x"
	for layout, got := range map[string][]byte{
		"000000000001" + long + long + "%02x" + long + long + long + long + long + short + short + short + short +
			"00000000": page,
		"000000000001" + long + long + long + short + short + short + "00000001" + short + long +
			"00000001" + long + long + long + short: x.appendTo(nil),
	} {
		if want := fmt.Sprintf(layout, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12); fmt.Sprintf("%x", got) != want {
			t.Errorf("got %x, want %s", got, want)
		}
	}
}

func TestTheHeaderOfAPackHasAFixedFormatAndAChecksum(t *testing.T) {
	b := encodePackHeader([]PackEntry{{meta.PartitionKey{Topic: env.UUID{15: 1}, Index: 2}, 3}})
	if want := fmt.Sprintf("000000000001%032x%08x%016x", 1, 2, 3); fmt.Sprintf("%x", b[:len(b)-4]) != want {
		t.Errorf("got %x, want %s and a checksum", b, want)
	}
	for i := range b {
		damaged := slices.Clone(b)
		damaged[i] ^= 1
		if _, err := DecodePackHeader(damaged); !IsDamage(err) {
			t.Errorf("with damage in byte %d: %v", i, err)
		}
	}
}

func FuzzDecode(f *testing.F) {
	o := meta.RemoteObject{End: 2, Bytes: 5, IndexBytes: 1}
	f.Add(encodePage([]meta.RemoteObject{o}))
	f.Add((&index{blocks: []block{{End: 2, Size: 5}}}).appendTo(nil))
	f.Add(encodePackHeader([]PackEntry{{Version: 1}}))
	o.Level = 1
	f.Fuzz(func(t *testing.T, b []byte) {
		if entries, err := DecodePackHeader(b); err == nil && !bytes.HasPrefix(b, encodePackHeader(entries)) {
			t.Errorf("accepted %+v", entries)
		}
		if objects, err := DecodePage(b, &o); err == nil && objects[len(objects)-1].End != o.End {
			t.Errorf("accepted %+v", objects)
		}
		if x, err := decodeIndex(b, &o); err == nil && len(x.blocksFrom(o.End-1)) != 1 {
			t.Errorf("accepted %+v", x)
		}
	})
}
