package admin

import "testing"

func TestAPartitionsHealthIsThatOfKafkaTopics(t *testing.T) {
	for _, c := range []struct {
		minISR       string
		leader       int32
		live, adding []int32
		want         Health
	}{
		{"1", 1, []int32{1, 2}, nil, Health{UnderReplicated: true}},
		{"2", 1, []int32{1, 2}, nil, Health{UnderReplicated: true, AtMinISR: true}},
		{"3", 1, []int32{2}, nil, Health{UnderReplicated: true, Unavailable: true, UnderMinISR: true}},
		{"1", 1, []int32{1, 2}, []int32{3}, Health{}},
		{"1", -1, []int32{1, 2}, []int32{3}, Health{Unavailable: true, UnderMinISR: true}},
	} {
		p := &PartitionInfo{LeaderID: c.leader, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2}}
		d := TopicDetails{
			Configs: map[string]Configs{"t": {Entries: []ConfigEntry{{Name: "min.insync.replicas", Value: &c.minISR}}}},
			Live:    c.live,
			Moving:  map[Partition]Reassignment{{"t", 0}: {AddingReplicas: c.adding}},
		}
		if got := d.Health("t", p); got != c.want {
			t.Errorf("%+v: %+v", c, got)
		}
	}
	if (Health{UnderReplicated: true}).Matches(Health{Unavailable: true}) {
		t.Error("a filter lets through what it does not name")
	}
}
