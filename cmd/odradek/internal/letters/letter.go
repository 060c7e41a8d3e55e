package letters

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/console"
)

// Position is the place of a record.
type Position struct {
	Topic     string
	Partition int32
	Offset    int64
}

func (p Position) String() string { return fmt.Sprintf("%s-%d@%d", p.Topic, p.Partition, p.Offset) }

// Letter is a dead letter.
type Letter struct {
	Position
	Time       time.Time
	Original   Position
	Group      string
	Deliveries string
	Cause      string
	Omitted    string // the parts that were too large, such as "value"

	copied kgo.Record // key, value, and the original's own headers
}

// HasCopy reports whether the letter has the whole record. With a key and without a value that is a tombstone.
func (l *Letter) HasCopy() bool {
	return l.Omitted == "" && (l.copied.Key != nil || l.copied.Value != nil)
}

// headerPrefix begins the names of the headers that a broker adds.
const headerPrefix = "__dlq.errors."

// splitHeaders returns the headers that a broker has added by their last names, and the others.
func splitHeaders(all []kgo.RecordHeader) (added map[string]string, own []kgo.RecordHeader) {
	added = map[string]string{}
	for _, h := range all {
		if name, isAdded := strings.CutPrefix(h.Key, headerPrefix); isAdded {
			added[name] = string(h.Value)
		} else {
			own = append(own, h)
		}
	}
	return added, own
}

// parse returns the letter in a record, or nil if the record is none.
func parse(r *kgo.Record) *Letter {
	added, own := splitHeaders(r.Headers)
	partition, partitionErr := strconv.ParseUint(added["partition"], 10, 31)
	offset, offsetErr := strconv.ParseUint(added["offset"], 10, 63)
	if errors.Join(partitionErr, offsetErr) != nil || added["topic"] == "" {
		return nil
	}
	l := &Letter{
		Position: Position{r.Topic, r.Partition, r.Offset}, Time: r.Timestamp,
		Original: Position{added["topic"], int32(partition), int64(offset)},
		Group:    added["group"], Deliveries: added["delivery.count"], Cause: added["message"],
		Omitted: added["omitted"], copied: kgo.Record{Key: r.Key, Value: r.Value, Headers: own},
	}
	if string(r.Key) == l.Group+"/"+l.Original.String() { // a compacted topic has needed a key
		l.copied.Key = nil
		if len(r.Value) == 0 {
			l.copied.Value = nil
		}
	}
	return l
}

// visitor is a console.Printer that passes the records on.
type visitor func(*kgo.Record) error

func (v visitor) Print(_ io.Writer, r *kgo.Record) error { return v(r) }

// Read calls visit for the letters in ranges of a topic, and returns the number of other records in them. The client
// needs console.PartitionConsumerOptions, and must not consume anything else.
func Read(
	ctx context.Context, cl *kgo.Client, topic string, ranges map[int32]console.OffsetRange, timeout time.Duration,
	visit func(*Letter) error,
) (others int, err error) {
	defer cl.PurgeTopicsFromConsuming(topic)
	var failure error
	c := console.PartitionConsumer{Client: cl, Topic: topic, Ranges: ranges, StopAtEnd: true, IdleTimeout: timeout}
	c.Printer = visitor(func(r *kgo.Record) error {
		if l := parse(r); l != nil {
			failure = visit(l)
		} else {
			others++
		}
		return failure
	})
	_, err = c.Run(ctx, io.Discard)
	if failure != nil {
		return others, failure
	}
	return others, err
}
