package cluster

import (
	"net"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/ports"
)

func TestDialFailsAtOnceWithoutAListener(t *testing.T) {
	unusedAddr := freeAddr(t)
	start := time.Now()
	_, err := Flags{BootstrapServer: []string{unusedAddr}, RequestTimeout: time.Minute}.Dial(t.Context())
	if err == nil || !strings.Contains(err.Error(), "refused") || !strings.Contains(err.Error(), unusedAddr) {
		t.Errorf("the error is %v", err)
	}
	if elapsed := time.Since(start); elapsed > time.Second {
		t.Errorf("it took %v", elapsed)
	}
}

func TestASilentBootstrapServerIsNamed(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, err = Flags{BootstrapServer: []string{l.Addr().String()}, RequestTimeout: time.Millisecond}.Dial(t.Context())
	if err == nil || !strings.Contains(err.Error(), l.Addr().String()+": no response") {
		t.Errorf("the error is %v", err)
	}
}

func TestAHostWithoutPortHasKafkas(t *testing.T) {
	for in, want := range map[string]string{"a": "a:9092", "a:1": "a:1", "::1": "[::1]:9092"} {
		if got := withDefaultPort(in); got != want {
			t.Errorf("%q becomes %q", in, got)
		}
	}
}

func TestAPartitionWithoutLeaderIsNotPlaced(t *testing.T) {
	response := &kmsg.MetadataResponse{
		Brokers: []kmsg.MetadataResponseBroker{{NodeID: 1, Host: "h", Port: 2}},
		Topics: []kmsg.MetadataResponseTopic{{Partitions: []kmsg.MetadataResponseTopicPartition{
			{Partition: 1, Leader: 1}, {Partition: 0, Leader: 1},
		}}},
	}
	got, err := topicFromMetadata("t", response)
	if err != nil || len(got.Leaders) != 2 || got.Leaders[1] != "h:2" {
		t.Errorf("%v, %v", got, err)
	}
	response.Topics[0].Partitions[1].Leader = -1
	if _, err := topicFromMetadata("t", response); err == nil ||
		!strings.Contains(err.Error(), "LEADER_NOT_AVAILABLE") {
		t.Errorf("the error is %v", err)
	}
}

// freeAddr returns a loopback address with a free port.
func freeAddr(t *testing.T) string {
	t.Helper()
	addrs, err := ports.ReserveAddrs(1)
	if err != nil {
		t.Fatal(err)
	}
	return addrs[0]
}
