package main

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/internal/fusedisk"
)

func TestEachWrongLogIsRefused(t *testing.T) {
	p := &partition{topic: "t"}
	var stored []*kgo.Record
	for offset, o := range []outcome{committed, committed, unknown, hidden} {
		record := p.newRecord(small)
		record.Offset = int64(offset)
		p.records, stored = append(p.records, sentRecord{record, record.Offset, o}), append(stored, record)
	}
	moved, changed := *stored[1], *stored[1]
	moved.Offset, changed.Value = 2, []byte("other")
	for name, c := range map[string]struct {
		start   int64
		found   []*kgo.Record
		isValid bool
	}{
		"only acknowledged records": {0, stored[:2], true},
		"an unacknowledged record":  {0, stored[:3], true},
		"an aborted record":         {0, stored, false},
		"a lost record":             {0, stored[:1], false},
		"a later start":             {1, stored[1:2], false},
		"a duplicate":               {0, []*kgo.Record{stored[0], stored[1], stored[1]}, false},
		"another offset":            {0, []*kgo.Record{stored[0], &moved}, false},
		"another value":             {0, []*kgo.Record{stored[0], &changed}, false},
	} {
		if err := p.compare(c.start, c.found); (err == nil) != c.isValid {
			t.Errorf("%s: the result is %v", name, err)
		}
	}
}

// appendTwice returns a recording in which firstPlace syncs two writes, and another place a third one.
func appendTwice() *recording {
	const file = fusedisk.Root + 1
	write := func(offset int64) fusedisk.Op {
		return fusedisk.Op{Kind: fusedisk.Write, Inode: file, Offset: offset, Data: []byte("x")}
	}
	sync := fusedisk.Op{Kind: fusedisk.Sync, Inode: file}
	return &recording{initial: fusedisk.NewState(), places: map[int][]int{5: {firstPlace}}, log: []fusedisk.Op{
		{Kind: fusedisk.Create, Inode: file, To: fusedisk.Entry{Dir: fusedisk.Root, Name: "f"}},
		{Kind: fusedisk.SyncDir, Inode: fusedisk.Root},
		{Kind: fusedisk.Note, Note: begin{}},
		write(0), write(1), sync, write(2), sync,
	}}
}

func TestThePowerIsCutBeforeEachSyncAndAtTheEnd(t *testing.T) {
	var got []string
	for s := range appendTwice().states(0, 1) {
		got = append(got, string(s.disk.Files()["f"]))
	}
	if want := []string{"", "xx", "xxx"}; !slices.Equal(got, want) {
		t.Errorf("the states are %q, instead of %q", got, want)
	}
}

func TestAMisplacedSyncLeavesLessDurable(t *testing.T) {
	for moves, want := range map[bool]string{false: "", true: "x"} {
		r := appendTwice()
		suspects := new(tool).suspects(r, misplace(r, firstPlace, moves), 1)
		if len(suspects) != 1 {
			t.Fatalf("moved %v: there are %d states", moves, len(suspects))
		}
		got, original := suspects[0].disk.Files()["f"], suspects[0].original.disk.Files()["f"]
		if string(got) != want || string(original) != "xx" {
			t.Errorf("moved %v: the file has %q, and %q without the change", moves, got, original)
		}
	}
}

func TestTheListsNameOnlyPlacesThatExist(t *testing.T) {
	t.Chdir("../..")
	places, _, err := writeOverlay(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if err := checkLists(places); err != nil {
		t.Error(err)
	}
}
