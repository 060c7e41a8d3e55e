package console

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kadm"

	"odradek/admin"
)

func TestAGroupIsShownAsKafkaShowsIt(t *testing.T) {
	m := admin.Member{ID: "m-1", Host: "/127.0.0.1", Client: "c", Epoch: 3,
		Assigned: kadm.TopicsSet{"t": {1: {}, 0: {}}, "s": {2: {}}}, Target: kadm.TopicsSet{}}
	g := &admin.Group{
		Name: "g", State: "Stable", Strategy: "uniform", Epoch: 4, TargetEpoch: 4, Members: []admin.Member{m},
		Coordinator: kadm.BrokerDetail{NodeID: 2, Host: "h", Port: 9092},
	}
	all := []admin.Position{
		{Topic: "t", Committed: 3, LogEnd: 10, Owner: &g.Members[0]},
		{Topic: "t", Partition: 1, Committed: -1, LogEnd: 5},
		{Topic: "gone", Committed: 7, LogEnd: -1},
	}
	var b strings.Builder
	if err := PrintPositions(&b, g, all); err != nil {
		t.Fatal(err)
	}
	if err := PrintMembers(&b, g, true); err != nil {
		t.Fatal(err)
	}
	if err := PrintGroupState(&b, g); err != nil {
		t.Fatal(err)
	}
	want := `GROUP  TOPIC  PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG  CONSUMER-ID  HOST        CLIENT-ID
g      t      0          3               10              7    m-1          /127.0.0.1  c
g      t      1          -               5               -    -            -           -
g      gone   0          7               -               -    -            -           -
GROUP  CONSUMER-ID  GROUP-INSTANCE-ID  HOST        CLIENT-ID  #PARTITIONS  CURRENT-EPOCH  CURRENT-ASSIGNMENT  TARGET-EPOCH  TARGET-ASSIGNMENT
g      m-1          -                  /127.0.0.1  c          3            3              s:2;t:0,1           4             -
GROUP  COORDINATOR (ID)  ASSIGNMENT-STRATEGY  STATE   GROUP-EPOCH  TARGET-ASSIGNMENT-EPOCH  #MEMBERS
g      h:9092 (2)        uniform              Stable  4            4                        1
`
	if diff := cmp.Diff(want, b.String()); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}
