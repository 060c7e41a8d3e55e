package storage_test

import (
	"maps"
	"path"
	"testing"

	"pgregory.net/rapid"

	"odradek/node/env"
	"odradek/node/storage"
	"odradek/node/storage/diskio"
)

// readDir returns the contents of the files in a directory, by name.
func (c *compactedLog) readDir(dir string) map[string]string {
	files := map[string]string{}
	c.must(c.run(func(t *env.Task) error {
		list := diskio.ListNames(t, dir)
		for _, e := range list.Entries {
			data, err := diskio.ReadFile(t, path.Join(dir, e.Name))
			if err != nil {
				return err
			}
			files[e.Name] = string(data)
		}
		return list.Err
	}, nil))
	return files
}

func TestACopyIsDurableAndEqualsALogThatHasChangedMeanwhile(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := &cleanerModel{compactedLog: newCompactedLog(t, rapid.Uint64().Draw(t, "seed"))}
		m.config.SegmentBytes = rapid.SampledFrom([]int64{400, 150, 1000}).Draw(t, "segment bytes")
		var copied *storage.Copy
		m.must(m.run(func(t *env.Task) (err error) {
			copied, err = m.log.NewCopy(t, dir+".work")
			return err
		}, nil))
		catchUp := func(t *env.Task) error { return copied.CatchUp(t, func(int) error { return nil }) }
		t.Repeat(map[string]func(*rapid.T){
			"append": m.appendSome, "commit": func(*rapid.T) { m.commit(m.log.End()) },
			"clean": m.cleanSome, "truncate": m.changeLeader, "delete": m.deleteRecords,
			"catch up": func(*rapid.T) { m.must(m.run(catchUp, nil)) },
		})
		m.runUntilIdle()
		rename := func(t *env.Task) error { return copied.Rename(t, dir+".copy") }
		for _, step := range []func(*env.Task) error{m.log.SyncForMove, m.log.CloseForMove, copied.Complete, rename} {
			m.must(m.run(step, nil))
		}
		want := m.readDir(dir)
		m.powerCut()
		if got := m.readDir(dir + ".copy"); !maps.Equal(got, want) {
			t.Fatalf("the copy has %q, want %q", got, want)
		}
	})
}
