package wire

import (
	"bytes"
	"encoding/hex"
	"errors"
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

var (
	someID      = [16]byte{0xa0, 15: 0xaf}
	pullRequest = &MetadataPullRequest{
		ClusterID: "c1", NodeID: 3, DirectoryID: someID, FromOffset: 258, MaxBytes: 1 << 20, WaitMillis: 500,
	}
	pullResponse = &MetadataPullResponse{
		ErrorCode:     6,
		LeaderID:      2,
		LeaderEpoch:   7,
		HighWatermark: 260,
		Snapshot:      true,
		SnapshotEnd:   256,
		SnapshotEpoch: 5,
		Payload:       []byte{1, 2, 3},
	}
	lostRequest   = &ReplicaLostRequest{BrokerID: 3, BrokerEpoch: 99, TopicID: someID, Partition: 4, Leader: 5}
	raftRequest   = &RaftRequest{Frame: []byte{1, 0, 9}}
	peerEncodings = []struct {
		message interface{ AppendTo([]byte) []byte }
		hex     string
	}{
		{raftRequest, "00000003 010009"},
		{pullRequest, "0002 6331 00000003 a00000000000000000000000000000af 0000000000000102 00100000 000001f4"},
		{pullResponse, "0006 00000002 00000007 0000000000000104 01 0000000000000100 00000005 00000003 010203"},
		{lostRequest, "00000003 0000000000000063 a00000000000000000000000000000af 00000004 00000005"},
		{&ReplicaLostResponse{ErrorCode: 77}, "004d"},
		{&ConsumerLagRequest{Positions: []LagPosition{{someID, 4, 258, true}}},
			"00000001 a00000000000000000000000000000af 00000004 0000000000000102 01"},
		{&ConsumerLagResponse{Results: []LagResult{{6, 3, 2, 1}}},
			"0000 00000001 0006 0000000000000003 0000000000000002 0000000000000001"},
	}
)

func TestPeerMessagesHaveTheDocumentedLayout(t *testing.T) {
	for _, c := range peerEncodings {
		want, err := hex.DecodeString(string(bytes.ReplaceAll([]byte(c.hex), []byte(" "), nil)))
		if err != nil {
			t.Fatal(err)
		}
		if got := c.message.AppendTo([]byte("x")); !bytes.Equal(got[1:], want) || got[0] != 'x' {
			t.Errorf("%T: % x", c.message, got)
		}
	}
}

func TestARequestOfOurOwnIsFramedLikeKafkas(t *testing.T) {
	frame := AppendRequest(nil, 5, "", raftRequest)
	want := []byte{0, 0, 0, 17, 0x4e, 0x20, 0, 0, 0, 0, 0, 5, 0, 0, 0, 0, 0, 3, 1, 0, 9}
	if !bytes.Equal(frame, want) {
		t.Fatalf("% x", frame)
	}
}

func TestOurOwnRequestsComeThroughAControllersListener(t *testing.T) {
	for _, want := range []kmsg.Request{raftRequest, pullRequest, lostRequest} {
		err := NewSplitter(ControllerFrameLimits).Feed(AppendRequest(nil, 5, "", want), func(frame []byte) {
			got, err := ParseControllerRequest(frame, DefaultLimits)
			if err != nil || !reflect.DeepEqual(got.Body, want) || got.Header != (Header{want.Key(), 0, 5, ""}) {
				t.Errorf("%+v %v", got, err)
			}
		})
		if err != nil {
			t.Error(err)
		}
	}
}

func TestOurOwnResponsesComeBack(t *testing.T) {
	for req, want := range map[kmsg.Request]kmsg.Response{
		pullRequest: pullResponse, lostRequest: &ReplicaLostResponse{ErrorCode: 77},
	} {
		frame := AppendResponse(nil, 5, want)[sizePrefixLen:]
		got, corr, err := ParseResponse(frame, req)
		if err != nil || corr != 5 || !reflect.DeepEqual(got, want) {
			t.Errorf("%+v %d %v", got, corr, err)
		}
		for n := range frame {
			if _, _, err := ParseResponse(frame[:n:n], req); !errors.Is(err, ErrMalformed) {
				t.Errorf("%T cut at %d: %v", want, n, err)
			}
		}
		if reflect.TypeOf(want.RequestKind()) != reflect.TypeOf(req) {
			t.Errorf("%T answers %T", want, want.RequestKind())
		}
	}
}

func TestRaftFramesHaveNoResponse(t *testing.T) {
	req := Request{Body: raftRequest}
	if resp := req.Response(); resp != nil {
		t.Errorf("%v", resp)
	}
	if _, _, err := ParseResponse([]byte{0, 0, 0, 5}, raftRequest); !errors.Is(err, ErrMalformed) {
		t.Errorf("%v", err)
	}
}

func TestPayloadsAliasTheFrame(t *testing.T) {
	frame := AppendRequest(nil, 5, "", raftRequest)[sizePrefixLen:]
	got, err := ParseControllerRequest(frame, DefaultLimits)
	if err != nil {
		t.Fatal(err)
	}
	frame[len(frame)-1] = 42
	if f := got.Body.(*RaftRequest).Frame; f[2] != 42 || cap(f) != 3 {
		t.Errorf("% x with room for %d", f, cap(f))
	}
}

func TestANullFrameOfTheQuorumIsMalformed(t *testing.T) {
	frame := append(AppendRequest(nil, 5, "", &RaftRequest{})[sizePrefixLen:], 0)
	copy(frame[10:], []byte{0xff, 0xff, 0xff, 0xff})
	if _, err := ParseControllerRequest(frame, DefaultLimits); !errors.Is(err, ErrMalformed) {
		t.Errorf("%v", err)
	}
}

func TestOnlyTheQuorumsFramesMayBeLargeAtAController(t *testing.T) {
	size := DefaultFrameLimits.Other + 1
	one := 0
	for _, c := range []struct {
		key    int16
		limits FrameLimits
		ok     bool
	}{
		{Raft, ControllerFrameLimits, true}, {MetadataPull, ControllerFrameLimits, false},
		{Produce, ControllerFrameLimits, false}, {Raft, DefaultFrameLimits, false},
	} {
		err := NewSplitter(c.limits).Feed(frameOf(c.key, size), func([]byte) { one++ })
		if (err == nil) != c.ok {
			t.Errorf("key %d: %v", c.key, err)
		}
	}
	if one != 1 {
		t.Errorf("%d frames", one)
	}
}

func FuzzPeerMessages(f *testing.F) {
	for _, c := range peerEncodings {
		f.Add(c.message.AppendTo(nil))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		for _, m := range []interface {
			AppendTo([]byte) []byte
			ReadFrom([]byte) error
		}{
			new(RaftRequest), new(MetadataPullRequest), new(MetadataPullResponse), new(ReplicaLostRequest),
			new(ReplicaLostResponse), new(ConsumerLagRequest), new(ConsumerLagResponse),
		} {
			if m.ReadFrom(body) != nil {
				continue
			}
			// Encoding the message and decoding it again gives the same message.
			again := reflect.New(reflect.TypeOf(m).Elem()).Interface().(interface{ ReadFrom([]byte) error })
			if err := again.ReadFrom(m.AppendTo(nil)); err != nil || !reflect.DeepEqual(again, m) {
				t.Fatalf("%+v\n%+v\n%v", m, again, err)
			}
		}
	})
}
