package journal_test

import (
	"reflect"
	"slices"
	"testing"

	"odradek/node/storage/journal"
)

func TestATailHasTheRecordsThatReadFinds(t *testing.T) {
	file, at := newFile(t, 4)
	earlier := slices.Clone(file)
	clear(earlier[at[2]:])
	tail := journal.NewTail(earlier, dirID)
	want, _ := journal.Read(file, dirID)
	if !tail.Advance(file, 2) || !reflect.DeepEqual(tail.Logs(), want) {
		t.Fatalf("it has %+v instead of %+v", tail.Logs(), want)
	}
	if tail.Advance(file, 1) {
		t.Fatal("it has found a frame after the last one")
	}
}
