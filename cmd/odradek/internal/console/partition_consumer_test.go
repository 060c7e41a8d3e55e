package console

import (
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// fetchedPartition returns fetched records of partition 0 with consecutive offsets from first on.
func fetchedPartition(err error, first int64, values ...string) kgo.FetchTopicPartition {
	p := kgo.FetchPartition{Err: err}
	for i, v := range values {
		p.Records = append(p.Records, &kgo.Record{Topic: "t", Offset: first + int64(i), Value: []byte(v)})
	}
	return kgo.FetchTopicPartition{Topic: "t", FetchPartition: p}
}

func newTestConsumer(end int64) *PartitionConsumer {
	text, _ := NewTextPrinter(nil)
	return &PartitionConsumer{
		Topic: "t", Ranges: map[int32]OffsetRange{0: {0, end}}, Printer: text, positions: map[int32]int64{},
	}
}

func TestACorruptRecordIsReportedWithItsOffsetBehindThoseBeforeIt(t *testing.T) {
	var out strings.Builder
	err := newTestConsumer(9).printPartition(fetchedPartition(errors.New("bad crc"), 3, "c", "d"), &out)
	var corrupt *CorruptError
	if !errors.As(err, &corrupt) || corrupt.Offset != 5 || corrupt.Partition != 0 {
		t.Errorf("the error is %v", err)
	}
	if out.String() != "c\nd\n" {
		t.Errorf("printed %q", out.String())
	}
}

func TestCorruptMessageErrorsAreReported(t *testing.T) {
	var corrupt *CorruptError
	err := newTestConsumer(9).printPartition(fetchedPartition(kerr.CorruptMessage, 0), nil)
	if !errors.As(err, &corrupt) {
		t.Errorf("the error is %v", err)
	}
}

func TestARefusalIsNoCorruption(t *testing.T) {
	err := newTestConsumer(9).printPartition(fetchedPartition(kerr.OffsetOutOfRange, 0), nil)
	var corrupt *CorruptError
	if errors.As(err, &corrupt) || !errors.Is(err, kerr.OffsetOutOfRange) {
		t.Errorf("the error is %v", err)
	}
}

func TestNothingIsPrintedBeyondTheEndOrTheMost(t *testing.T) {
	var out strings.Builder
	end := newTestConsumer(2)
	end.StopAtEnd = true
	err := end.printPartition(fetchedPartition(nil, 0, "a", "b", "c"), &out)
	if err != nil || out.String() != "a\nb\n" || !end.done() {
		t.Errorf("printed %q, done %v, %v", out.String(), end.done(), err)
	}
	out.Reset()
	limited := newTestConsumer(9)
	limited.MaxRecords = 1
	err = limited.printPartition(fetchedPartition(errors.New("beyond"), 0, "a", "b"), &out)
	if err != nil || out.String() != "a\n" || !limited.done() {
		t.Errorf("printed %q, done %v, %v", out.String(), limited.done(), err)
	}
}

func TestControlRecordsMoveThePositionUnseen(t *testing.T) {
	f := fetchedPartition(nil, 0, "marker")
	f.Records[0].Attrs = controlAttrs()
	c := newTestConsumer(1)
	c.StopAtEnd = true
	var out strings.Builder
	if err := c.printPartition(f, &out); err != nil || out.Len() > 0 || !c.done() {
		t.Errorf("printed %q, done %v, %v", out.String(), c.done(), err)
	}
}

// controlAttrs returns the attributes of a control record. Only decoding can set them.
func controlAttrs() kgo.RecordAttrs {
	for _, r := range decode(controlBatch()) {
		return r.Attrs
	}
	return kgo.RecordAttrs{}
}

func TestAWaitInVainSaysWhereItIsStuck(t *testing.T) {
	c := newTestConsumer(9)
	c.StopAtEnd, c.positions = true, map[int32]int64{0: 4}
	err := c.idleError()
	if !errors.Is(err, ErrIdleTimeout) || !strings.Contains(err.Error(), "t-0 is at offset 4 of 9") {
		t.Errorf("the error is %v", err)
	}
}

func TestACorruptRecordIsNotSkipped(t *testing.T) {
	client, err := kgo.NewClient() // it does not connect
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	c := newTestConsumer(9)
	c.Client, c.positions[0] = client, 4
	if err := c.printPartition(fetchedPartition(errors.New("bad crc"), 0), nil); err == nil || c.positions[0] != 4 {
		t.Errorf("at %d: %v", c.positions[0], err)
	}
}
