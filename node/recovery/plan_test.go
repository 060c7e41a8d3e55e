package recovery

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/storage"
	"odradek/node/storage/epochs"
	"odradek/node/tier/bucket"
)

var (
	ordersID = env.UUID{1: 1}
	otherID  = env.UUID{1: 2}
	original = quorum.Identity{Origin: env.UUID{2: 1}, Generation: 1}
)

func dirOf(node int32) env.UUID { return env.UUID{3: byte(node)} }

// copyOf returns a log of the voters 1 to 3 that ends with an epoch. Partition orders-0 is on the brokers 1 to 3, of
// which 1 and 3 are in sync.
func copyOf(epoch int32, end int64, more ...meta.Record) Copy {
	c := Copy{IsCurrent: true, Copy: quorum.Copy{Epoch: epoch, Term: epoch, End: end, CanVote: true}}
	c.History = quorum.History{Identity: original, Epochs: []quorum.Epoch{{Number: epoch, Start: end - 1, End: end}}}
	records := append(meta.BootstrapRecords(2), meta.LevelRecord(meta.FirstLevel))
	for id := int32(1); id <= 3; id++ {
		c.Voters = append(c.Voters, quorum.Voter{ID: id, Dir: dirOf(id)})
		records = append(records, &meta.RegisterBrokerRecord{
			BrokerID: id, BrokerEpoch: 7, IncarnationID: dirOf(id), LogDirs: []env.UUID{dirOf(id)},
		})
	}
	records = append(records, &meta.TopicRecord{Name: "orders", TopicID: ordersID}, &meta.PartitionRecord{
		TopicID: ordersID, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 3}, Leader: 3, LeaderEpoch: 5,
	})
	for _, r := range append(records, more...) {
		c.Records = append(c.Records, meta.Encode(nil, r))
	}
	return c
}

func ordersLog(epoch int32, end int64) storage.LogSummary {
	return storage.LogSummary{Name: "orders-0", TopicID: ordersID, LastEpoch: epoch, End: end}
}

func surveyOf(node int32, c Copy, logs ...storage.LogSummary) *Survey {
	return &Survey{
		NodeID: node, ClusterID: "c", MetadataDirID: dirOf(node), Copies: []Copy{c},
		LogDirs: []LogDir{{ID: dirOf(node), Logs: logs}},
	}
}

// requestOf returns a request on the node of the first survey.
func requestOf(surveys ...*Survey) Request {
	settings, err := config.Parse("node.id=1\nprocess.roles=controller\nlisteners=CONTROLLER://a:1\n" +
		"controller.listener.names=CONTROLLER\ncontroller.quorum.voters=1@a:1,2@b:1,3@c:1\nlog.dirs=/data")
	b, _, loadErr := config.Load(settings, nil)
	if err := errors.Join(err, loadErr); err != nil {
		panic(err)
	}
	return Request{Config: b, Own: surveys[0], Others: surveys[1:], Force: true}
}

func decide(t rapid.TB, r Request) (*Plan, *meta.Image) {
	t.Helper()
	p, err := Decide(r)
	if err != nil {
		t.Fatal(err)
	}
	return p, meta.ImageFromSnapshot(p.ClusterID, p.Log.Offset, p.Records)
}

func TestTheISRIsElectedFromTheLogs(t *testing.T) {
	lost, emptied := ordersLog(5, 10), ordersLog(epochs.None, 50)
	lost.HasLostSynced, emptied.Start = true, 50
	type logs = map[int32]storage.LogSummary
	for _, c := range []struct {
		name          string
		logs          logs
		isr, replicas string
		outcome       Outcome
	}{
		{"the epoch counts before the end", logs{1: ordersLog(5, 10), 2: ordersLog(4, 99)}, "[1]", "[1 2 3]", InSync},
		{"the ISR is stale", logs{1: ordersLog(5, 10), 2: ordersLog(9, 11)}, "[2]", "[1 2 3]", MayLackRecords},
		{"equal logs", logs{1: ordersLog(5, 10), 2: ordersLog(5, 10)}, "[1 2]", "[1 2 3]", InSync},
		{"a missed reassignment", logs{1: ordersLog(5, 10), 4: ordersLog(6, 11)}, "[4]", "[1 2 3 4]", MayLackRecords},
		{"an equal log has lost records", logs{1: lost, 3: ordersLog(5, 10)}, "[3]", "[1 2 3]", InSync},
		{"the only log has lost records", logs{1: lost}, "[1]", "[1 2 3]", Offline},
		{"retention has emptied the best", logs{1: emptied, 2: ordersLog(4, 20)}, "[1]", "[1 2 3]", InSync},
		{"it never had records", logs{1: {}}, "[1]", "[1 2 3]", InSync},
		{"an empty replica was not in sync", logs{2: {}}, "[]", "[1 2 3]", Offline},
	} {
		var surveys []*Survey
		for id := int32(1); id <= 4; id++ {
			if log, survives := c.logs[id]; survives {
				surveys = append(surveys, surveyOf(id, copyOf(1, 20), log))
			}
		}
		plan, image := decide(t, requestOf(surveys...))
		p := image.Topic("orders").Partition(0)
		if fmt.Sprint(p.ISR) != c.isr || fmt.Sprint(p.Replicas) != c.replicas ||
			plan.Partitions[0].Outcome != c.outcome {
			t.Errorf("%s: ISR %v, replicas %v, outcome %v", c.name, p.ISR, p.Replicas, plan.Partitions[0].Outcome)
		}
	}
}

// Seed 98: an old leader had an uncommitted end, and was down while its successor deleted records and wrote none.
func TestThePlanNamesDeletedRecordsThatComeBack(t *testing.T) {
	trimmed := ordersLog(5, 10)
	trimmed.Start = 7
	for end, want := range map[int64]bool{9: false, 10: true, 11: true} {
		outOfSync := surveyOf(2, copyOf(1, 20), ordersLog(5, end))
		plan, _ := decide(t, requestOf(surveyOf(1, copyOf(1, 20), trimmed), outOfSync))
		if strings.Contains(plan.String(), "orders-0 may come back: those before offset 7") != want {
			t.Errorf("with a replica outside the ISR that ends at %d:\n%v", end, plan)
		}
	}
}

func TestAReplacedDirectoryIsNoEmptyReplica(t *testing.T) {
	replaced := surveyOf(1, copyOf(1, 20))
	replaced.LogDirs[0].ID = dirOf(9)
	if plan, _ := decide(t, requestOf(replaced)); !strings.Contains(plan.String(), "stay offline:\n  orders: 0\n") {
		t.Error(plan)
	}
}

// Seed 64201507. Until its first heartbeat the broker would get replicas.
func TestABrokerWithReplacedDirectoriesKeepsItsCordon(t *testing.T) {
	old, other, replaced := dirOf(2), dirOf(8), dirOf(9)
	type ids = []env.UUID
	for _, c := range []struct {
		cordoned, surveyed ids
		isRefused          bool
	}{
		{ids{old, other}, ids{replaced}, true},
		{ids{old, other}, ids{old, replaced}, true},
		{ids{old, other}, nil, true},
		{ids{old}, ids{old, replaced}, false},
		{ids{old}, nil, false},
	} {
		log := copyOf(1, 20, &meta.RegisterBrokerRecord{
			BrokerID: 2, BrokerEpoch: 8, LogDirs: ids{old, other}, CordonedLogDirs: c.cordoned,
		})
		survey := surveyOf(2, log)
		survey.LogDirs = nil
		for _, id := range c.surveyed {
			survey.LogDirs = append(survey.LogDirs, LogDir{ID: id})
		}
		_, image := decide(t, requestOf(surveyOf(1, log, ordersLog(5, 10)), survey))
		b := image.Broker(2)
		isOpen := func(dir env.UUID) bool { return !slices.Contains(b.CordonedLogDirs, dir) }
		if isRefused := len(b.CordonedLogDirs) > 0 &&
			!slices.ContainsFunc(b.LogDirs, isOpen); isRefused != c.isRefused {
			t.Errorf("%v: of %v these are cordoned: %v", c, b.LogDirs, b.CordonedLogDirs)
		}
	}
}

func TestTheNewestCopyOfTheClusterIsUsed(t *testing.T) {
	foreign := copyOf(9, 99)
	foreign.History.Origin, foreign.Records = env.UUID{2: 2}, foreign.Records[:2]
	recovered := copyOf(1, 5)
	recovered.History.Generation = 2
	for _, c := range []struct {
		name        string
		loser, best Copy
	}{
		{"a shorter one", copyOf(2, 20), copyOf(2, 21)},
		{"a tail of an old leader", copyOf(2, 99), copyOf(3, 21)},
		{"that of a new cluster", foreign, copyOf(1, 20)},
		{"that of restored controllers", copyOf(7, 15), copyOf(2, 20)},
		{"that before a recovery", copyOf(2, 20), recovered},
	} {
		controller, broker := surveyOf(1, c.loser), surveyOf(2, c.best, ordersLog(5, 10))
		controller.LogDirs, broker.MetadataDirID = nil, dirOf(9) // the broker is an observer
		plan, _ := decide(t, requestOf(controller, broker))
		isExplained := strings.Contains(plan.String(), "A copy with a higher epoch is not used")
		if !plan.Copies[1].IsChosen || isExplained != (c.loser.Epoch > c.best.Epoch) {
			t.Errorf("%s is used:\n%v", c.name, plan)
		}
		r := requestOf(controller, broker)
		r.MetadataOf = &controller.NodeID
		if plan, _ := decide(t, r); !plan.Copies[0].IsChosen {
			t.Errorf("%s cannot be chosen:\n%v", c.name, plan)
		}
	}
}

func TestUnknownPartitionsAreAddedAndUnknownTopicsOnlyOnRequest(t *testing.T) {
	r := requestOf(surveyOf(1, copyOf(1, 20),
		storage.LogSummary{Name: "orders-2", TopicID: ordersID, End: 1},
		storage.LogSummary{Name: "__consumer_offsets-7", TopicID: otherID, End: 1},
		storage.LogSummary{Name: "orders-5", TopicID: env.UUID{1: 3}, End: 1},
	))
	plan, image := decide(t, r)
	if len(image.Topic("orders").Partitions) != 3 || fmt.Sprint(plan.UnknownTopics) != "[__consumer_offsets orders]" {
		t.Error(plan)
	}
	r.AdoptTopics = true
	plan, image = decide(t, r)
	offsets := image.TopicByID(otherID)
	if len(offsets.Partitions) != 50 || len(offsets.Partitions[49].ISR) != 1 ||
		fmt.Sprint(plan.UnknownTopics) != "[orders]" {
		t.Error(plan)
	}
}

func TestMistakesAreRefused(t *testing.T) {
	intact := func(node int32) *Survey { return surveyOf(node, copyOf(1, 20), ordersLog(5, 10)) }
	foreign, withoutLog := intact(2), intact(1)
	foreign.ClusterID, withoutLog.Copies = "d", nil
	for want, surveys := range map[string][]*Survey{
		"start them instead":     {intact(1), intact(2)},
		"given twice":            {intact(1), intact(1)},
		"belongs to cluster":     {intact(1), foreign},
		"with --adopt-topics":    {withoutLog},
		"neither metadata nor":   {{NodeID: 1}},
		"which cannot be raised": {surveyOf(1, copyOf(1, 20), ordersLog(math.MaxInt32, 1))},
	} {
		r := requestOf(surveys...)
		r.Force = false
		if _, err := Decide(r); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	r := requestOf(intact(1), surveyOf(2, copyOf(1, 20), ordersLog(6, 11)))
	r.Force = false
	decide(t, r) // the voters are intact, but the logs show that they were restored
	r = requestOf(intact(1), intact(2))
	r.Force, r.Own.History = false, copyOf(2, 20).History
	decide(t, r) // so does the history of one of them
}

func TestRestoredVotersThatHaveRepeatedAnEpochAreNotIntact(t *testing.T) {
	electedAs := func(checksum uint32) Copy {
		c := copyOf(2, 20)
		c.History.Epochs[0].Checksum = checksum
		return c
	}
	voter := func(node int32) *Survey {
		s := surveyOf(node, electedAs(1))
		s.LogDirs = nil
		return s
	}
	broker := func(node int32, c Copy) *Survey { return surveyOf(node, c, ordersLog(5, 10)) }
	store := &Store{Image: meta.NewImage(), Head: &bucket.Head{ClusterID: "c"}}
	lost := electedAs(2)
	store.Head.Owner = lost.History.Position()
	for name, c := range map[string]struct {
		brokers []*Survey
		store   *Store
	}{
		"all brokers": {brokers: []*Survey{broker(4, lost)}},
		"one broker":  {brokers: []*Survey{broker(4, electedAs(1)), broker(5, electedAs(1)), broker(6, lost)}},
		"the store":   {brokers: []*Survey{broker(4, electedAs(1))}, store: store},
	} {
		r := requestOf(append([]*Survey{voter(1), voter(2)}, c.brokers...)...)
		r.Force, r.Store = false, c.store
		if _, err := Decide(r); err != nil {
			t.Errorf("with the lost epoch on %s: %v", name, err)
		}
	}
}

func TestCountersJumpBeyondAllSurveysInAnyOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var surveys []*Survey
		for id := range int32(rapid.IntRange(1, 4).Draw(t, "nodes")) {
			log := ordersLog(rapid.Int32Range(0, 50_000).Draw(t, "leader epoch"), rapid.Int64Range(1, 3).Draw(t, "end"))
			log.MaxProducerID = rapid.Int64Range(-1, 1<<40).Draw(t, "producer id")
			c := copyOf(rapid.Int32Range(1, 50_000).Draw(t, "term"), rapid.Int64Range(20, 1<<40).Draw(t, "offset"))
			c.History.Generation = rapid.Int32Range(1, 3).Draw(t, "generation")
			surveys = append(surveys, surveyOf(id+1, c, log))
		}
		plan, image := decide(t, requestOf(surveys...))
		for _, s := range surveys {
			c, log := s.Copies[0], s.LogDirs[0].Logs[0]
			if plan.Log.Epoch < c.Term+EpochMargin || plan.Log.Offset < c.End+OffsetMargin ||
				plan.Log.Identity.Generation <= c.History.Generation ||
				image.Topic("orders").Partitions[0].LeaderEpoch < log.LastEpoch+EpochMargin ||
				image.NextProducerID() <= log.MaxProducerID+ProducerIDMargin || !image.Broker(1).Fenced {
				t.Fatalf("%v is not beyond %+v", plan, s)
			}
		}
		slices.Reverse(surveys[1:])
		if again, _ := decide(t, requestOf(surveys...)); again.String() != plan.String() {
			t.Fatalf("%v\ndiffers from\n%v", again, plan)
		}
	})
}

func TestADamagedSurveyIsRefused(t *testing.T) {
	file, err := surveyOf(1, copyOf(1, 20)).Encode()
	if _, decodeErr := Decode(file, meta.LatestLevel); err != nil || decodeErr != nil {
		t.Fatal(err, decodeErr)
	}
	for size := range len(file) {
		if _, err := Decode(file[:size], meta.LatestLevel); err == nil {
			t.Errorf("%d of %d bytes are accepted", size, len(file))
		}
	}
}

func FuzzDecideOnAnyFile(f *testing.F) {
	text, _ := json.Marshal(surveyOf(2, copyOf(1, 20), ordersLog(5, 10)))
	f.Add(text)
	f.Fuzz(func(_ *testing.T, text []byte) {
		var other Survey
		if json.Unmarshal(text, &other) != nil {
			return
		}
		r := requestOf(&Survey{NodeID: 1}, &other)
		r.AdoptTopics = true
		if plan, err := Decide(r); err == nil {
			meta.ImageFromSnapshot(plan.String()+plan.NextSteps(), plan.Log.Offset, plan.Records)
		}
	})
}
