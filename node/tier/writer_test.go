package tier

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"odradek/node/env"
	"odradek/node/meta"
)

// Seeds 64200568 and 64202778. The leader has deleted the records of the lost page, but has those of the tail.
func TestALostPageStopsNeitherRepairsNorUploads(t *testing.T) {
	changes := map[string]func(*fixture) error{
		"a repair": func(f *fixture) error {
			f.w.Store.Set(KeyOf(f.log.Key, &f.log.Tail), nil)
			w := NewUnreadWriter(f.log, f.log.Version)
			damage := meta.RemoteDamage{To: f.log.End(), Version: f.log.Version}
			_, err := w.Replace(damage, f.log.TailStart(), func(_, to int64) Source { return rangeSource{f, to} })
			next, finishErr := w.Finish(meta.Tiered)
			next.Version++
			f.log.RemoteLog = &next
			return errors.Join(err, finishErr)
		},
		"uploads": func(f *fixture) (err error) {
			for range 9 {
				f.append(1, 1)
				err = errors.Join(err, f.upload(0, true))
			}
			return err
		},
	}
	for name, change := range changes {
		err := runFixture(env.Knobs{PageEntries: 2}, func(f *fixture) error { return changeWithoutRoot(f, change) })
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// changeWithoutRoot changes a log whose root page is missing. Then it puts the page back, and checks the log.
func changeWithoutRoot(f *fixture, change func(*fixture) error) error {
	f.append(1, 1)
	if err := errors.Join(f.upload(0, true), f.extendTail(1, 1)); err != nil {
		return err
	}
	oldest, key := f.log.Oldest, KeyOf(f.log.Key, &f.log.BeforeTail)
	page, _ := f.w.Store.Object(key)
	f.w.Store.Set(key, nil)
	f.emptyCache()
	if err := change(f); err != nil {
		return err
	}
	if f.log.Oldest != oldest || f.log.Start != 0 || f.log.End() != int64(len(f.batches)) {
		return fmt.Errorf("the log is %+v", *f.log.RemoteLog)
	}
	f.w.Store.Set(key, page)
	f.emptyCache()
	return f.check(rand.New(rand.NewPCG(1, 0)))
}
