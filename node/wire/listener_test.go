package wire

import (
	"errors"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestBothListenersListByAscendingKey(t *testing.T) {
	for _, on := range []Listener{OnBroker, OnController} {
		last := kmsg.Key(-1)
		for _, a := range ListedAPIs(on) {
			if a.Key <= last {
				t.Errorf("%s is out of order, or twice", a.Key.Name())
			}
			last = a.Key
		}
	}
}

// As in the "listeners" and "validVersions" of Kafka 4.4.0's message definitions.
func TestControllerListenerAdvertisesKafkasAPIs(t *testing.T) {
	want := [][3]int16{
		{17, 0, 1}, {18, 0, 5}, {19, 2, 7}, {20, 1, 6}, {29, 1, 3}, {30, 1, 3}, {31, 1, 3}, {32, 1, 4}, {33, 0, 2},
		{36, 0, 2}, {37, 0, 3}, {43, 0, 2}, {44, 0, 1}, {45, 0, 1}, {46, 0, 0}, {49, 0, 1}, {50, 0, 0}, {51, 0, 0},
		{55, 0, 2}, {56, 2, 3}, {57, 0, 2}, {60, 0, 2}, {62, 0, 4}, {63, 0, 2}, {64, 0, 0}, {67, 0, 0}, {73, 0, 0},
		{80, 0, 1}, {81, 0, 0}, {82, 0, 0}, {94, 0, 0},
	}
	var have [][3]int16
	for _, a := range ListedAPIs(OnController) {
		have = append(have, [3]int16{int16(a.Key), a.Min, a.Max})
	}
	if !slices.Equal(have, want) {
		t.Errorf("%v", have)
	}
}

func TestListenersRefuseAPIsOfOtherListeners(t *testing.T) {
	for _, c := range []struct {
		parse func([]byte, Limits) (Request, error)
		req   kmsg.Request
	}{
		{ParseRequest, kmsg.NewPtrBrokerHeartbeatRequest()},
		{ParseRequest, kmsg.NewPtrAllocateProducerIDsRequest()},
		{ParseRequest, &RaftRequest{}},
		{ParseRequest, &MetadataPullRequest{}},
		{ParseRequest, &ReplicaLostRequest{}},
		{ParseControllerRequest, &kmsg.ProduceRequest{Version: 9}},
		{ParseControllerRequest, &kmsg.MetadataRequest{Version: 9}},
	} {
		frame := AppendRequest(nil, 9, "me", c.req)[sizePrefixLen:]
		req, err := c.parse(frame, DefaultLimits)
		if !errors.Is(err, ErrUnknownKey) || req.CorrelationID != 9 || req.Body != nil {
			t.Errorf("%s: %+v %v", KeyName(c.req.Key()), req, err)
		}
	}
}

func TestVersionsThatAControllerNoLongerTakesAreRefused(t *testing.T) {
	frame := AppendRequest(nil, 9, "", &kmsg.AlterPartitionRequest{Version: 1})[sizePrefixLen:]
	if _, err := ParseControllerRequest(frame, DefaultLimits); !errors.Is(err, ErrUnsupportedVersion) {
		t.Errorf("%v", err)
	}
	frame[3] = 0
	newer := append([]byte{0x4e, 0x20, 0, 1}, frame[4:]...)
	if _, err := ParseControllerRequest(newer, DefaultLimits); !errors.Is(err, ErrUnsupportedVersion) {
		t.Errorf("Raft v1: %v", err)
	}
}

func TestCommonAPIsAreParsedAlikeOnBothListeners(t *testing.T) {
	for _, r := range ListedAPIs(OnController) {
		if !r.availableOn(OnBroker) {
			continue
		}
		frame := AppendRequest(nil, 1, "c", randomRequest(7, int16(r.Key), r.Max))[sizePrefixLen:]
		a, errA := ParseRequest(frame, DefaultLimits)
		b, errB := ParseControllerRequest(frame, DefaultLimits)
		if errA != nil || errB != nil || a.Header != b.Header ||
			string(a.Body.AppendTo(nil)) != string(b.Body.AppendTo(nil)) {
			t.Errorf("%s: %v %v", r.Key.Name(), errA, errB)
		}
	}
}

func TestDirectoriesInATagCountAgainstTheBudget(t *testing.T) {
	for _, req := range []*kmsg.BrokerHeartbeatRequest{
		{Version: 2, OfflineLogDirs: make([][16]byte, 10_000)},
		{Version: 2, CordonedLogDirs: make([][16]byte, 10_000)},
	} {
		frame := AppendRequest(nil, 1, "", req)[sizePrefixLen:]
		if _, err := ParseControllerRequest(frame, DefaultLimits); err != nil {
			t.Error(err)
		}
		if _, err := ParseControllerRequest(frame, Limits{Base: 100_000, Max: 100_000}); !errors.Is(err, ErrBudget) {
			t.Errorf("160000 bytes of directories within 100000: %v", err)
		}
	}
}
