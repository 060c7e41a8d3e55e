package group

import (
	"encoding/hex"
	"reflect"
	"testing"

	"odradek/node/env"
)

// The bytes are what Kafka 4.4.0's generated classes write for the same values.
func TestRecordsAreBytesOfKafka(t *testing.T) {
	c := New(&Config{}, testTopics{}, env.RandStream(1, 1, "x"))
	id, instance, protocol := "id-1", "i", "range"
	g := newClassicGroup(c, "g")
	g.protocolType, g.generation, g.protocol, g.leader, g.stateSince = "consumer", 1, &protocol, id, 1_700_000_000_000
	m := &classicMember{
		id:                 id,
		instanceID:         &instance,
		client:             Caller{ClientID: "c", Host: "/127.0.0.1"},
		protocolType:       "consumer",
		rebalanceTimeoutMs: 20_000,
		sessionTimeoutMs:   10_000,
		assignment:         []byte{2, 3},
	}
	m.protocols = append(m.protocols, joinProtocol(protocol, 1))
	g.addMember(m)
	g.state = stable
	g.updateSubscribedTopics()
	o := committedOffset{
		offset:      5,
		leaderEpoch: 2,
		metadata:    "m",
		committedAt: 1_700_000_000_000,
		expiresAt:   noExpiry,
		topicID:     env.UUID{15: 0x66},
	}
	old := committedOffset{
		offset: 5, leaderEpoch: -1, metadata: "m", committedAt: 1_700_000_000_000, expiresAt: 1_700_000_100_000,
	}
	for _, one := range []struct {
		name, key, value string
		is               Record
	}{
		{"an offset", "000100016700017400000003",
			"0004000000000000000500000002026d0000018bcfe5680001001000000000000000000000000000000066",
			o.record("g", topicPartition{"t", 3})},
		{"an offset with an expiry", "000100016700017400000003",
			"0001000000000000000500016d0000018bcfe568000000018bcfe6eea0", old.record("g", topicPartition{"t", 3})},
		{"a classic group", "0002000167",
			"00030008636f6e73756d657200000001000572616e6765000469642d310000018bcfe5680000000001000469642d31" +
				"000169000163000a2f3132372e302e302e3100004e20000027100000000101000000020203", g.record()},
	} {
		if k, v := hex.EncodeToString(one.is.Key), hex.EncodeToString(one.is.Value); k != one.key || v != one.value {
			t.Errorf("%s is\n%s %s, and in Kafka\n%s %s", one.name, k, v, one.key, one.value)
		}
	}
	for _, want := range []committedOffset{o, old} {
		if got, err := parseOffset(want.record("g", topicPartition{"t", 3}).Value); err != nil || got != want {
			t.Errorf("%+v is read as %+v, %v", want, got, err)
		}
	}
	err := c.Replay(g.record(), Origin{})
	if err != nil || !reflect.DeepEqual(durableClassicState(g), durableClassicState(c.groups["g"].(*classicGroup))) {
		t.Errorf("the group is read as %+v, %v", c.groups["g"], err)
	}
}

func TestRecordsOfUnknownKindsArePassedOver(t *testing.T) {
	h := newHarness(t)
	for _, key := range []string{"0009", "00110001", "7fff", "ffff00"} {
		b, _ := hex.DecodeString(key)
		if err := h.c.Replay(Record{Key: b, Value: []byte("what a later version says")}, Origin{}); err != nil {
			t.Error(err)
		}
	}
	if len(h.c.groups) != 0 {
		t.Error("they made groups")
	}
}

func TestARecordThatCannotBeReadChangesNothing(t *testing.T) {
	h := newHarness(t)
	for _, r := range []Record{{}, {Key: []byte{0}}, {Key: []byte{0, 1, 0, 1}},
		{Key: offsetTombstone("g", topicPartition{"t", 0}).Key, Value: []byte{0}},
		{Key: classicKey("g").AppendTo(nil), Value: []byte{0, 3, 0}}, {Key: []byte{0, 2, 0}}} {
		if h.c.Replay(r, Origin{}) == nil {
			t.Errorf("%x %x is read", r.Key, r.Value)
		}
	}
	if len(h.c.groups) != 0 || len(h.c.offsets.byGroup) != 0 {
		t.Error("something is there now")
	}
}

func FuzzReplayNeverPanics(f *testing.F) {
	offset := committedOffset{expiresAt: noExpiry}.record("g", topicPartition{"t", 0})
	f.Add(offset.Key, offset.Value)
	f.Add(classicKey("g").AppendTo(nil), []byte{0, 3, 0, 0, 0, 0, 0, 1})
	f.Add(classicKey("g").AppendTo(nil), []byte(nil))
	f.Fuzz(func(t *testing.T, key, value []byte) {
		h := newHarness(t)
		h.c = New(&h.config, h.topics, env.RandStream(1, 1, "fuzz"))
		if h.c.Replay(Record{Key: key, Value: value}, Origin{}) != nil {
			return
		}
		h.step(func(outcome *Outcome) { h.c.Loaded(h.now, outcome) })
		h.advance(h.config.OffsetsRetention + h.config.OffsetsRetentionCheckInterval)
	})
}
