package broker

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
)

// librdkafka drops all connections if the list of brokers is empty.
func TestAllBrokersAreListedIfAllAreFenced(t *testing.T) {
	s := newShard(&node{config: &config.Broker{}, shards: 1}, 1, rand.New(rand.NewPCG(0, 0)))
	listed := func() int {
		resp := kmsg.NewPtrMetadataResponse()
		clusterView{s.image, "PLAINTEXT"}.listBrokers(resp)
		return len(resp.Brokers)
	}
	register(s, 1, true, "PLAINTEXT")
	register(s, 2, true, "PLAINTEXT")
	if n := listed(); n != 2 {
		t.Errorf("%d of 2 fenced brokers are listed", n)
	}
	register(s, 3, false, "PLAINTEXT")
	if n := listed(); n != 1 {
		t.Errorf("%d brokers are listed, and one is not fenced", n)
	}
}

func register(s *shard, id int32, fenced bool, listener string) {
	s.image.MustReplay(s.image.Version()+1,
		&meta.RegisterBrokerRecord{BrokerID: id, BrokerEpoch: int64(id), Fenced: fenced,
			EndPoints: []meta.EndPoint{{Name: listener, Host: "here", Port: 9092}}})
}

func TestReplicasInOfflineDirectoriesAreOffline(t *testing.T) {
	s := newShard(&node{config: &config.Broker{}, shards: 1}, 1, rand.New(rand.NewPCG(0, 0)))
	register(s, 1, false, "PLAINTEXT")
	register(s, 2, false, "PLAINTEXT")
	p := meta.Partition{Leader: 2, Replicas: []int32{1, 2}, ISR: []int32{2}, Directories: []env.UUID{{7}, {}}}
	v := clusterView{s.image, "PLAINTEXT"}
	if offline := v.offlineReplicas(&p); !slices.Equal(offline, []int32{1}) {
		t.Errorf("these are offline: %v", offline)
	}
}

func TestALeaderWithoutTheClientsListenerIsNoLeaderToIt(t *testing.T) {
	s := newShard(&node{config: &config.Broker{}, shards: 1}, 1, rand.New(rand.NewPCG(0, 0)))
	register(s, 1, false, "INSIDE")
	register(s, 2, false, "OUTSIDE")
	p := meta.Partition{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1, 2}}
	v := clusterView{s.image, "OUTSIDE"}
	for version, want := range map[int16]*kerr.Error{
		0: kerr.LeaderNotAvailable, 5: kerr.LeaderNotAvailable, 6: kerr.ListenerNotFound, 13: kerr.ListenerNotFound,
	} {
		var x kmsg.MetadataResponseTopicPartition
		v.describePartition(&kmsg.MetadataRequest{Version: version}, &p, &x)
		if x.ErrorCode != want.Code || x.Leader != meta.NoLeader || !slices.Equal(x.OfflineReplicas, []int32{1}) {
			t.Errorf("version %d: %+v", version, x)
		}
	}
	page := v.describePage(&meta.Topic{Partitions: []meta.Partition{p}}, 0, 1).Partitions[0]
	if page.LeaderID != meta.NoLeader || !slices.Equal(page.OfflineReplicas, []int32{1}) {
		t.Errorf("%+v", page)
	}
}
