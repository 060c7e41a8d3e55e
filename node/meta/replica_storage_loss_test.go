package meta

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
)

// registrationRequest returns the request of a broker with these log directories.
func registrationRequest(id int32, dirs ...env.UUID) *kmsg.BrokerRegistrationRequest {
	req := kmsg.NewPtrBrokerRegistrationRequest()
	req.Version, req.BrokerID, req.IncarnationID = 4, id, env.UUID{1}
	for _, dir := range dirs {
		req.LogDirs = append(req.LogDirs, dir)
	}
	for _, f := range SupportedFeatures(LatestLevel) {
		x := kmsg.NewBrokerRegistrationRequestFeature()
		x.Name, x.MinSupportedVersion, x.MaxSupportedVersion = f.Name, f.Min, f.Max
		req.Features = append(req.Features, x)
	}
	return req
}

func testDirOf(id int32) env.UUID { return env.UUID{15: byte(100 + id)} }

// restartBroker1 registers n brokers, creates a partition on them, restarts broker 1 with
// the directory, and returns the partition.
func restartBroker1(t *testing.T, n int32, p PartitionRecord, dir env.UUID) *Partition {
	im := NewImage()
	c := NewController(im, &config.Broker{}, env.RandStream(1, 1, "c"))
	replay(t, im, BootstrapRecords(1)...)
	for id := int32(1); id <= n; id++ {
		records, _ := c.RegisterStandalone(registrationRequest(id, testDirOf(id)), im.Version()+1)
		replay(t, im, records...)
		p.Replicas = append(p.Replicas, id)
		p.Directories = append(p.Directories, testDirOf(id))
	}
	p.TopicID = testTopicID(1)
	replay(t, im, &TopicRecord{"a", testTopicID(1)}, &p)
	records, resp := c.RegisterStandalone(registrationRequest(1, dir), im.Version()+1)
	if resp.ErrorCode != 0 || resp.BrokerEpoch != im.Version()+1 {
		t.Fatalf("%+v", resp)
	}
	replay(t, im, records...)
	return im.Topic("a").Partition(0)
}

func TestAReturnedBrokerLeadsAnewUnlessItLostItsLog(t *testing.T) {
	newDir := testDirOf(50)
	for _, c := range []struct {
		name      string
		n         int32
		isr, elr  []int32
		leader    int32
		dir       env.UUID
		want      string // leader, leader epoch, ISR, ELR, last known
		unchanged bool
	}{
		{"alone, with its log", 1, []int32{1}, nil, 1, testDirOf(1), "1 1 [1] [] []", false},
		{"alone, without its log", 1, []int32{1}, nil, 1, newDir, "-1 1 [] [] [1]", false},
		{"leader, without its log", 3, []int32{1, 3}, nil, 1, newDir, "3 1 [3] [] []", false},
		{"leader, last of its ISR, without its log", 3, []int32{1}, []int32{2}, 1, newDir, "2 1 [2] [] []", false},
		{"follower, with its log", 2, []int32{1, 2}, nil, 2, testDirOf(1), "2 0 [1 2] [] []", true},
		{"follower, without its log", 2, []int32{1, 2}, nil, 2, newDir, "2 0 [2] [] []", false},
		{"outside the ISR, without its log", 2, []int32{2}, nil, 2, newDir, "2 0 [2] [] []", false},
		{"in the ELR, no leader, with its log", 2, nil, []int32{1}, NoLeader, testDirOf(1), "1 1 [1] [] []", false},
		{"in the ELR, no leader, without its log", 2, nil, []int32{1}, NoLeader, newDir, "-1 0 [] [] []", false},
	} {
		p := restartBroker1(t, c.n, PartitionRecord{ISR: c.isr, ELR: c.elr, Leader: c.leader}, c.dir)
		got := fmt.Sprint(p.Leader, p.LeaderEpoch, p.ISR, p.ELR, p.LastKnownELR)
		if got != c.want || (p.PartitionEpoch == 0) != c.unchanged {
			t.Errorf("%s: %s, partition epoch %d; want %s", c.name, got, p.PartitionEpoch, c.want)
		}
	}
}

// Kafka keeps an unregistered broker in the ELR, too. What the partition's record
// says about its directory still has to hold when the broker registers again.
func TestAnUnregisteredBrokerIsEligibleOnlyWithItsDirectory(t *testing.T) {
	other := testDirOf(50)
	for _, c := range []struct {
		name      string
		known     env.UUID // directory of the replica in the partition's record
		dirs      []env.UUID
		untrusted []env.UUID
		want      string // leader, ISR, ELR after the registration
	}{
		{"with its directory", testDirOf(1), []env.UUID{testDirOf(1)}, nil, "1 [1] []"},
		{"with its directory and a new one", testDirOf(1), []env.UUID{other, testDirOf(1)}, nil, "1 [1] []"},
		{"with an empty directory", testDirOf(1), []env.UUID{other}, nil, "-1 [] []"},
		{"with a directory that may lack records, as the sole replica", testDirOf(1), []env.UUID{testDirOf(1)},
			[]env.UUID{testDirOf(1)}, "1 [1] []"},
		{"the record names no directory", env.UUID{}, []env.UUID{testDirOf(1)}, nil, "-1 [] []"},
		{"the record names a directory that was offline", dirLost, []env.UUID{testDirOf(1)}, nil, "-1 [] []"},
	} {
		im := NewImage()
		ctl := NewController(im, &config.Broker{}, env.RandStream(1, 1, "c"))
		replay(t, im, BootstrapRecords(1)...)
		records, _ := ctl.RegisterStandalone(registrationRequest(1, testDirOf(1)), im.Version()+1)
		replay(t, im, records...)
		replay(t, im, &TopicRecord{"a", testTopicID(1)}, &PartitionRecord{
			TopicID: testTopicID(1), Replicas: []int32{1}, ISR: []int32{1}, Leader: 1, Directories: []env.UUID{c.known},
		})
		req := kmsg.NewPtrUnregisterBrokerRequest()
		req.BrokerID = 1
		records, _ = ctl.UnregisterBroker(req)
		replay(t, im, records...)
		if p := im.Topic("a").Partition(0); fmt.Sprint(p.Leader, p.ISR, p.ELR) != "-1 [] [1]" {
			t.Fatalf("%s: unregistered, %+v", c.name, p)
		}
		registration := registrationRequest(1, c.dirs...)
		UntrustedStorage{Dirs: c.untrusted}.AddTo(registration)
		records, _ = ctl.RegisterStandalone(registration, im.Version()+1)
		replay(t, im, records...)
		if p := im.Topic("a").Partition(0); fmt.Sprint(p.Leader, p.ISR, p.ELR) != c.want {
			t.Errorf("%s: %+v, want %s", c.name, p, c.want)
		}
	}
}

func TestARegistrationIsRefused(t *testing.T) {
	im := NewImage()
	im.ClusterID = "c"
	c := NewController(im, &config.Broker{}, env.RandStream(1, 1, "c"))
	replay(t, im, &RegisterBrokerRecord{BrokerID: 2, LogDirs: []env.UUID{dirA}})
	for _, bad := range []struct {
		name    string
		cluster string
		dirs    []env.UUID
		want    *kerr.Error
	}{
		{"another cluster's", "d", []env.UUID{dirB}, kerr.InconsistentClusterID},
		{"without directories", "c", nil, kerr.InvalidRegistration},
		{"with another broker's directory", "c", []env.UUID{dirB, dirA}, kerr.InvalidRegistration},
	} {
		req := registrationRequest(1, bad.dirs...)
		req.ClusterID = bad.cluster
		if records, resp := c.RegisterBroker(0, req, 5); resp.ErrorCode != bad.want.Code || records != nil {
			t.Errorf("%s: %+v", bad.name, resp)
		}
	}
}

func TestANewClusterHasTheFeaturesThatItsBrokersSupport(t *testing.T) {
	im := NewImage()
	replay(t, im, append(BootstrapRecords(1), LevelRecord(LatestLevel))...)
	for _, f := range SupportedFeatures(LatestLevel) {
		if im.FeatureLevel(f.Name) != f.Max {
			t.Errorf("%s is at level %d of %d", f.Name, im.FeatureLevel(f.Name), f.Max)
		}
	}
	if first := BootstrapRecords(1)[0].(*FeatureLevelRecord); first.Name != metadataVersion {
		t.Errorf("the log begins with %v", first)
	}
}
