package streams

import (
	"errors"
	"time"

	"odradek/streams/internal/core"
)

// Partitioner maps encoded keys to partitions. It has the fields Name and Partition.
type Partitioner = core.Partitioner

// The default partitioners of common clients.
var (
	Murmur2 = core.Murmur2 // Java, franz-go, and this package
	CRC32   = core.CRC32   // librdkafka: kcat, and Confluent's clients for Go, Python and .NET
	FNV1a   = core.FNV1a   // sarama
)

// Topic is a topic with keys of type K and values of type V. Its methods return changed copies.
type Topic[K, V any] struct {
	name        string
	keys        Codec[K]
	values      Codec[V]
	partitioner Partitioner
	eventTime   func(V) time.Time
}

// NewTopic declares a topic with default codecs. It does not create the topic.
func NewTopic[K, V any](name string) Topic[K, V] {
	return Topic[K, V]{name: name, keys: defaultCodec[K](), values: defaultCodec[V](), partitioner: Murmur2}
}

// Name returns the name of the topic.
func (t Topic[K, V]) Name() string { return t.name }

// Codec sets the codecs. A zero Codec changes nothing.
func (t Topic[K, V]) Codec(keys Codec[K], values Codec[V]) Topic[K, V] {
	t.keys, t.values = keys.or(t.keys), values.or(t.values)
	return t
}

// JSON sets the codec of the values to JSON, so that numbers are readable in a terminal.
func (t Topic[K, V]) JSON() Topic[K, V] { return t.Codec(t.keys, JSON[V]()) }

// PartitionedBy declares the partitioner of the topic's producers. Stream.To uses it, too.
func (t Topic[K, V]) PartitionedBy(p Partitioner) Topic[K, V] {
	t.partitioner = p
	return t
}

// EventTime takes the time of records from their values instead of their timestamps.
func (t Topic[K, V]) EventTime(of func(V) time.Time) Topic[K, V] {
	t.eventTime = of
	return t
}

// Stream returns the records of a topic. A new application starts with the oldest ones.
func (a *App) Stream[K, V any](topic Topic[K, V]) Stream[K, V] {
	return Stream[K, V]{topic.read(a, a.newOperator("Stream"))}
}

// Table returns the latest value of each key of a topic. It is Stream(topic).ToTable(store).
func (a *App) Table[K, V any](topic Topic[K, V], store Store[K, V]) Table[K, V] {
	return a.Stream(topic).ToTable(store)
}

func (t *Topic[K, V]) read(a *App, op *core.Operator) *node[K, V] {
	source := t.source(a, op)
	out := &node[K, V]{app: a, op: op, values: t.values}
	out.placement = placement[K]{sources: []*core.Source{source}, keys: t.keys}
	source.Readers = append(source.Readers, core.Reader{Operator: op, Read: func(task *core.Task, r *core.Record) {
		if e, err := t.decode(r); err != nil {
			task.Reject(err)
		} else {
			out.send(task, e)
		}
	}})
	return out
}

// source returns the source of the topic, which all of its readers share.
func (t *Topic[K, V]) source(a *App, op *core.Operator) *core.Source {
	a.checkName(op, t.name)
	topology := a.topology()
	for _, s := range topology.Sources {
		if s.Topic != t.name {
			continue
		}
		if s.Partitioner.Name != t.partitioner.Name || s.Time != nil || t.eventTime != nil {
			a.mistake(op, "a topic has one partitioner and one event time: reuse the result of %v",
				s.Readers[0].Operator)
		}
		return s
	}
	s := &core.Source{Topic: t.name, Partitioner: t.partitioner, IsDecodable: t.isDecodable}
	if t.eventTime != nil {
		s.Time = t.timeOf
	}
	topology.Sources = append(topology.Sources, s)
	return s
}

// timeOf returns the event time of a record. A deletion has its timestamp.
func (t *Topic[K, V]) timeOf(r *core.Record) (ms int64, kind core.TimeKind) {
	switch e, err := decodeEvent(&t.keys, &t.values, r); {
	case err != nil:
		return r.Time, core.InvalidTime
	case e.deleted:
		return r.Time, core.FallbackTime
	default:
		return t.eventTime(e.value).UnixMilli(), core.EventTime
	}
}

func (t *Topic[K, V]) isDecodable(r *core.Record) bool {
	_, err := t.decode(r)
	return err == nil
}

var errBadTime = errors.New("the event time is not between 1970 and 2261")

func (t *Topic[K, V]) decode(r *core.Record) (e event[K, V], err error) {
	if r.Time < 0 || r.Time >= core.MaxTime {
		return e, errBadTime
	}
	return decodeEvent(&t.keys, &t.values, r)
}

// write lets an operator send the events of a node to the topic.
func (t *Topic[K, V]) write(in *node[K, V], op *core.Operator) {
	sink := in.app.newSink(op, t.name, t.partitioner)
	keys, values := t.keys.checked(in.app, op), t.values.checked(in.app, op)
	in.subscribe(op, func(task *core.Task, e event[K, V]) {
		if r, ok := encodeEvent(task, &keys, &values, e); ok {
			task.Send(sink, r)
		}
	})
}
