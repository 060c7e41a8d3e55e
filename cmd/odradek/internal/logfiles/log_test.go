package logfiles

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"odradek/node/record"
)

// segment returns a batch for each word: a value, "1:value" in the transaction of producer 1, "1:commit" or "1:abort".
func segment(t *testing.T, base int64, words string) (file []byte) {
	for i, word := range strings.Fields(words) {
		b := record.NewBuilder(nil)
		if producer, value, found := strings.Cut(word, ":"); found {
			b.ProducerID, b.ProducerEpoch, b.BaseSequence, b.Transactional, word = int64(producer[0]), 0, 0, true, value
		}
		b.Append(record.Record{Timestamp: 1, Value: []byte(word)})
		batch, err := b.Build()
		markers := map[string]record.ControlType{"commit": record.Commit, "abort": record.Abort}
		if kind, isMarker := markers[word]; isMarker {
			var marker record.Validated
			marker, err = record.NewMarkerBatch(b.ProducerID, 0, kind, 0, 1)
			batch = marker.Batch
		}
		if err != nil {
			t.Fatal(err)
		}
		record.Assign(batch, base+int64(i), 0)
		file = append(file, batch...)
	}
	return file
}

// readValues returns the values in a directory with these segments.
func readValues(t *testing.T, segments ...[]byte) (values []string, _ error) {
	dir := t.TempDir()
	for i, data := range segments {
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("%020d.log", i)), data, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	l, err := Open(dir)
	if err != nil {
		return nil, err
	}
	for r, err := range l.Records() {
		if err != nil {
			return values, err
		}
		values = append(values, string(r.Value))
	}
	return values, nil
}

func TestAbortedAndOpenTransactionsAreLeftOut(t *testing.T) {
	got, err := readValues(t, segment(t, 0, "a 1:b 2:x 1:c 2:abort"), segment(t, 5, "2:d 1:commit 1:y 2:commit e"))
	if want := strings.Fields("a b c d e"); err != nil || !slices.Equal(got, want) {
		t.Errorf("%v, %v", got, err)
	}
}

func TestOnlyTheLastBatchMayBeIncomplete(t *testing.T) {
	whole := segment(t, 0, "a b")
	cut := whole[:len(whole)-1]
	if got, err := readValues(t, cut); err != nil || len(got) != 1 {
		t.Errorf("%v, %v", got, err)
	}
	if _, err := readValues(t, cut, segment(t, 2, "c")); err == nil {
		t.Error("a missing record is not noticed")
	}
	whole[len(whole)-2]++
	if _, err := readValues(t, whole); err == nil {
		t.Error("a changed record is not noticed")
	}
}
