package schema

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kbin"

	"odradek/cmd/odradek/internal/java"
)

// Message is a decoded key or value. After an error only Type and Version are valid.
type Message struct {
	Type, Version int16
	Name          string
	Data          java.Object
}

// ErrUnknownType is returned for records that layouts.txt does not have.
var ErrUnknownType = errors.New("unknown record type")

// decode reads the rest of r with the layout of an id.
func (m Message) decode(id string, r kbin.Reader) (Message, error) {
	l := layouts()[id]
	if l == nil {
		return m, ErrUnknownType
	}
	if !l.versions.contains(m.Version) {
		return m, fmt.Errorf("%s has no version %d", l.name, m.Version)
	}
	d := decoder{r, m.Version, l.flexible.contains(m.Version)}
	m.Name, m.Data = l.name, d.object(l.fields)
	if !d.Ok() {
		return m, fmt.Errorf("%s is cut off", l.name)
	}
	return m, nil
}

// decodeVersioned reads a version of two bytes, and the message after it.
func decodeVersioned(id string, b []byte) (Message, error) {
	r := kbin.Reader{Src: b}
	m := Message{Version: r.Int16()}
	return m.decode(id, r)
}

// Log is the topic of a coordinator.
type Log string

// The logs of coordinators.
const (
	Groups       Log = "group"       // __consumer_offsets
	Transactions Log = "transaction" // __transaction_state
	ShareState   Log = "share"       // __share_group_state
)

// Decode decodes a record of the log. For a tombstone the second message is zero.
func (l Log) Decode(key, value []byte) (k, v Message, err error) {
	r := kbin.Reader{Src: key}
	k.Type = r.Int16()
	k, err = k.decode(fmt.Sprintf("%s/key/%d", l, k.Type), r)
	if err == nil && value != nil {
		v, err = decodeVersioned(fmt.Sprintf("%s/value/%d", l, k.Type), value)
	}
	return k, v, err
}

// Metadata decodes the value of a record in __cluster_metadata.
func Metadata(value []byte) (Message, error) {
	r := kbin.Reader{Src: value}
	if frame := r.Uvarint(); frame != 1 {
		return Message{}, fmt.Errorf("unknown frame version %d", frame)
	}
	m := Message{Type: int16(r.Uvarint()), Version: int16(r.Uvarint())}
	return m.decode(fmt.Sprint("metadata/", m.Type), r)
}

// Control decodes the value of a control record of the metadata quorum. Its version is its first field.
func Control(controlType int16, value []byte) (Message, error) {
	m := Message{Type: controlType, Version: (&kbin.Reader{Src: value}).Int16()}
	return m.decode(fmt.Sprint("control/", controlType), kbin.Reader{Src: value})
}

// Expand makes a value of a coordinator easier to read: it names the state of a transaction, and decodes
// subscriptions and assignments of a classic consumer group.
func (m Message) Expand() {
	states := []string{
		"Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort", "Dead",
		"PrepareEpochFence",
	}
	if state, ok := (*m.Data.Field("transactionStatus")).(int8); ok && uint(state) < uint(len(states)) {
		*m.Data.Field("transactionStatus") = states[state]
	}
	if members, ok := (*m.Data.Field("members")).([]any); ok && *m.Data.Field("protocolType") == "consumer" {
		for _, member := range members {
			expandField(member.(java.Object), "subscription")
			expandField(member.(java.Object), "assignment")
		}
	}
}

func expandField(member java.Object, name string) {
	encoded, _ := (*member.Field(name)).([]byte)
	if m, err := decodeVersioned("consumer/"+name, encoded); err == nil {
		*member.Field(name) = m.Data
	}
}
