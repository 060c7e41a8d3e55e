package adopt

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"odradek/internal/disktest"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/recovery"
)

const (
	metadataSegment = "d/a/__cluster_metadata-0/00000000000000000000.log"
	firstSegment    = "d/b/t-0/00000000000000000000.log"
	lastSegment     = "d/b/t-0/00000000000000000010.log"
)

// kafkaNode has two log directories as Kafka leaves them. The partition t-0 has the offsets 3 to 12.
type kafkaNode struct {
	*disktest.Process
	t         *testing.T
	config    *config.Broker
	metadata  int64 // end of the metadata log
	bytesRead int
}

func batchAt(offset int64, value []byte) []byte {
	b := record.NewBuilder(nil)
	b.BaseOffset, b.LeaderEpoch = offset, 1
	b.Append(record.Record{Timestamp: 1, Value: value})
	batch, _ := b.Build()
	return batch
}

func newKafkaNode(t *testing.T) *kafkaNode {
	settings, _ := config.Parse("node.id=1\nprocess.roles=broker,controller\nlog.dirs=d/a,d/b\n" +
		"listeners=PLAINTEXT://h:1,CONTROLLER://h:2\ncontroller.listener.names=CONTROLLER\n" +
		"controller.quorum.voters=1@h:2")
	b, _, err := config.Load(settings, nil)
	if err != nil {
		t.Fatal(err)
	}
	n := &kafkaNode{Process: disktest.New(), t: t, config: b}
	for i, dir := range b.LogDirs {
		properties := logdir.MetaProperties{ClusterID: "c", NodeID: 1, DirectoryID: env.UUID{byte(i + 1)}}
		n.write(dir+"/meta.properties", "# of Kafka\n"+string(properties.Encode()))
		n.write(dir+"/.kafka_cleanshutdown", "{}")
	}
	n.write("d/a/bootstrap.checkpoint", "of Kafka")
	n.write("d/a/__cluster_metadata-0/partition.metadata", string(recovery.EncodeMetadata(metadataTopicID)))
	n.write("d/b/log-start-offset-checkpoint", "0\n1\nt 0 3\n")
	n.write("d/b/recovery-point-offset-checkpoint", "0\n1\nt 0 13\n")
	n.write("d/b/t-0/leader-epoch-checkpoint", "0\n1\n1 3\n")
	n.write(firstSegment, string(batchAt(5, nil)))
	n.write(lastSegment, string(batchAt(12, nil)))
	n.addRecord(&meta.FeatureLevelRecord{Name: "metadata.version", Level: 25})
	n.addRecord(&meta.FeatureLevelRecord{Name: "eligible.leader.replicas.version", Level: 1})
	n.addRecord(&meta.TopicRecord{Name: "t", TopicID: env.UUID{7}})
	return n
}

func (n *kafkaNode) write(file, text string) { n.Disk.WriteFile(file, []byte(text)) }

func (n *kafkaNode) extend(file string, more []byte) { n.write(file, n.files()[file]+string(more)) }

func (n *kafkaNode) addValue(value []byte) {
	n.extend(metadataSegment, batchAt(n.metadata, value))
	n.metadata++
}

func (n *kafkaNode) addRecord(r meta.Record) { n.addValue(meta.Encode(nil, r)) }

func (n *kafkaNode) files() map[string]string {
	all := map[string]string{}
	for _, file := range n.Disk.Paths() {
		data, _ := n.Disk.Cached(file)
		all[file] = string(data)
	}
	return all
}

// command returns what "odradek adopt" does to reach a state.
func (n *kafkaNode) command(target State) func(*env.Task) error {
	return func(t *env.Task) error {
		state, err := ReadState(t, n.config)
		if err == nil && state == Interrupted {
			state, err = OfKafka, Restore(t, n.config)
		}
		if err != nil || state == target {
			return err
		}
		makePlan := FromKafka
		if target == OfKafka {
			makePlan = ToKafka
		}
		p, err := makePlan(t, n.config, false)
		if err != nil {
			return err
		}
		return p.Apply(t)
	}
}

// cutPowerDuring cuts the power after some operations of a job, and reports whether the job had ended.
func (n *kafkaNode) cutPowerDuring(job func(*env.Task) error, operations int) (hasEnded bool) {
	n.Tasks.Start(n.Now, n.Out, job, func(_ env.Time, err error, _ *env.Outbox) {
		hasEnded = true
		if err != nil {
			n.t.Error(err)
		}
	})
	for operations > 0 && !hasEnded {
		n.Tasks.Poll(n.Now, n.Out)
		for _, effect := range slices.Clone(n.Out.Take()) {
			if op, ok := effect.(*env.Disk); ok && operations > 0 {
				operations--
				done := n.Disk.Do(op)
				n.bytesRead += len(done.Data)
				done.OnDone.Completed(n.Now, done, n.Out)
			}
		}
	}
	n.PowerCut()
	return hasEnded
}

func TestAnInterruptedCommandCanBeRepeatedOrUndone(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*kafkaNode)
		target  State
	}{
		"adoption": {func(*kafkaNode) {}, OfOdradek},
		"undo":     {func(n *kafkaNode) { n.Run(t, n.command(OfOdradek)) }, OfKafka},
		"way back": {(*kafkaNode).adoptAndRun, OfKafka},
	} {
		reference := newKafkaNode(t)
		if name == "way back" {
			c.prepare(reference)
			reference.Run(t, reference.command(OfKafka))
		}
		want := map[State]map[string]string{OfKafka: reference.files()}
		reference.Run(t, reference.command(OfOdradek))
		want[OfOdradek] = reference.files()
		for operations, hasEnded := 0, false; !hasEnded; operations++ {
			for _, then := range slices.Compact([]State{c.target, OfKafka}) {
				n := newKafkaNode(t)
				c.prepare(n)
				hasEnded = n.cutPowerDuring(n.command(c.target), operations)
				n.Run(t, n.command(then))
				got := n.files()
				if !maps.Equal(got, want[then]) {
					t.Fatalf("%s, cut after %d operations:\n%q, want\n%q", name, operations, got, want[then])
				}
			}
		}
	}
}

// adoptAndRun leaves a node with a metadata log of Odradek.
func (n *kafkaNode) adoptAndRun() {
	n.Run(n.t, n.command(OfOdradek))
	n.Run(n.t, func(t *env.Task) error {
		log := quorum.Recovered{Identity: quorum.Adopted, Epoch: 2, Offset: 9}
		return log.Write(t, metadataLog(n.config), quorum.Voter{ID: 1}, slices.Values(adoptedRecords(meta.NewImage())))
	})
}

func TestTheWayBackKeepsTheLogStartAndDropsOurLevel(t *testing.T) {
	n := newKafkaNode(t)
	n.adoptAndRun()
	n.Run(t, n.command(OfKafka))
	files := n.files()
	if files["d/b/log-start-offset-checkpoint"] != "0\n1\nt 0 3\n" || strings.Contains(fmt.Sprint(files), "odradek") {
		t.Errorf("%q", files)
	}
}

// expectRefusedUndo checks that "odradek adopt --undo" fails, and changes nothing.
func (n *kafkaNode) expectRefusedUndo(name string) {
	before := n.files()
	n.Run(n.t, func(t *env.Task) error {
		err := n.command(OfKafka)(t)
		if err == nil || !maps.Equal(before, n.files()) {
			n.t.Errorf("%s: the files were changed: %v", name, err)
		}
		return nil
	})
}

func TestAnUndoNeedsAllDirectories(t *testing.T) {
	for _, dir := range []string{"d/a", "d/b"} {
		for _, isInterrupted := range []bool{false, true} {
			n := newKafkaNode(t)
			n.Run(t, n.command(OfOdradek))
			if isInterrupted {
				n.write("d/a/"+MarkerFile, n.files()["d/a/odradek-kafka-files/"+MarkerFile])
			}
			n.config.LogDirs = []string{dir}
			n.expectRefusedUndo(fmt.Sprint(dir, isInterrupted))
		}
	}
}

func TestTheWayBackRefusesDirectoriesThatStopKafka(t *testing.T) {
	n := newKafkaNode(t)
	n.adoptAndRun()
	n.write("d/b/backup/x", "")
	n.expectRefusedUndo("backup")
	n.Disk.RemoveAll("d/b/backup")
	n.write("d/b/t-1.0123-stray/x", "")
	n.Run(t, n.command(OfKafka))
}

func TestTheLogStartOutlastsAStartOfKafkaWithoutTheWayBack(t *testing.T) {
	n := newKafkaNode(t)
	n.adoptAndRun()
	n.write("d/a/__cluster_metadata-0/partition.metadata", "")
	n.adoptAndRun()
	n.Run(t, n.command(OfKafka))
	if got := n.files()["d/b/log-start-offset-checkpoint"]; got != "0\n1\nt 0 3\n" {
		t.Errorf("%q", got)
	}
}

func TestTheWayBackHasOnlyRecordsOfKafka40(t *testing.T) {
	for version, r := range map[byte]meta.Record{
		3: &meta.RegisterBrokerRecord{CordonedLogDirs: []env.UUID{{1}}}, 2: &meta.BrokerRegistrationChangeRecord{},
	} {
		value := recordForKafka(meta.Encode(nil, r))
		if _, err := meta.Decode(value); err != nil || value[2] != version {
			t.Errorf("%T: %x, %v", r, value, err)
		}
	}
	n := newKafkaNode(t)
	n.Run(t, n.command(OfOdradek))
	if strings.Contains(fmt.Sprint(n.files()), "share.version") {
		t.Error("a cluster of Kafka 4.0 has got share.version")
	}
}

func TestASecondAdoptionDiscardsOurOldFiles(t *testing.T) {
	n := newKafkaNode(t)
	for _, file := range []string{
		"odradek-manifest", "odradek-journal-0", "odradek-metadata-history", "t-0/recovery-point", "t-0/storage-lost",
		"t-0/segment-summaries", "t-0/cleaner-checkpoint", "t-0/damaged-ranges", "odradek-kafka-files/x",
	} {
		n.write("d/b/"+file, "stale")
	}
	n.write("d/b/odradek-topic-0/00000000000000000000.log", "")
	n.Run(t, n.command(OfOdradek))
	files := fmt.Sprintf("%q", n.files())
	if strings.Contains(files, "stale") || !strings.Contains(files, "odradek-topic") {
		t.Error(files)
	}
}

func TestTheWorkOfAnAdoptionDoesNotDependOnTheBytes(t *testing.T) {
	n := newKafkaNode(t)
	n.extend(firstSegment, batchAt(7, make([]byte, 1<<20)))
	n.write("d/b/t-0/00000000000000000013.snapshot", "\x00\x01\x48\x67\x4b\xc7\x00\x00\x00\x00") // no producers
	n.cutPowerDuring(n.command(OfOdradek), 1e6)
	n.cutPowerDuring(func(task *env.Task) error {
		l, report, err := storage.Open(task, storage.Options{
			Dir: "d/b/t-0", Config: new(storage.DefaultConfig()), Tasks: n.Tasks, Rand: n.Rand,
		})
		if err == nil && (l.Start() != 3 || l.End() != 13 || report.HasLoss() || len(report.Damaged) > 0) {
			err = fmt.Errorf("offsets %d to %d, %+v", l.Start(), l.End(), report)
		}
		return err
	}, 1e6)
	if n.bytesRead > 20_000 {
		t.Errorf("the adoption and the first start have read %d bytes", n.bytesRead)
	}
}

// tokenRecord is a DelegationTokenRecord of the owner "o", with the id "i".
var tokenRecord = slices.Concat([]byte("\x01\x0a\x00\x02o\x02r\x02\x02n"), make([]byte, 24), []byte("\x02i\x00"))

func TestAPlanListsProblemsAndChangesNothing(t *testing.T) {
	adding := func(r meta.Record) func(*kafkaNode) { return func(n *kafkaNode) { n.addRecord(r) } }
	writing := func(file, text string) func(*kafkaNode) { return func(n *kafkaNode) { n.write(file, text) } }
	setting := func(name string) func(*kafkaNode) {
		return adding(&meta.ConfigRecord{
			ResourceType: meta.ResourceTopic, ResourceName: "t", Name: name, Value: new("true"),
		})
	}
	for i, c := range []struct {
		want   Finding
		change func(*kafkaNode)
	}{
		{uncleanKafka, func(n *kafkaNode) { n.Disk.RemoveAll("d/b/.kafka_cleanshutdown") }},
		{incompleteKafkaLog, func(n *kafkaNode) { n.extend(lastSegment, batchAt(13, nil)[:40]) }},
		{incompleteKafkaLog, func(n *kafkaNode) { n.Disk.RemoveAll(lastSegment) }},
		{missingReplica, func(n *kafkaNode) { n.Disk.RemoveAll("d/b/t-0") }},
		{invalidConfig, setting("retention.ms")},
		{incompleteKafkaMetadata, writing("d/a/__cluster_metadata-0/00000000000000000004.snapshot", "")},
		{incompleteKafkaMetadata, func(n *kafkaNode) { n.extend(metadataSegment, batchAt(9, nil)) }},
		{incompleteKafkaLog, writing(firstSegment+".swap", "")},
		{oldRecordFormat, writing(firstSegment, "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x16crc.\x01")},
		{movingReplica, writing("d/a/t-0.0123-future/x", "")},
		{secondMetadataLog, writing("d/b/__cluster_metadata-0/x", "")},
		{missingLogDir, adding(&meta.RegisterBrokerRecord{BrokerID: 1, LogDirs: []env.UUID{{1}, {2}, {3}}})},
		{oldMetadata, adding(&meta.FeatureLevelRecord{Name: "metadata.version", Level: 21})},
		{unknownFeature, adding(&meta.FeatureLevelRecord{Name: "metadata.version", Level: 99})},
		{tieredTopic, setting("remote.storage.enable")},
		{ignoredConfig, setting("preallocate")},
		{delegationTokens, func(n *kafkaNode) { n.addValue(tokenRecord) }},
	} {
		n := newKafkaNode(t)
		c.change(n)
		before := n.Disk.Summary()
		n.Run(t, func(task *env.Task) error {
			p, err := FromKafka(task, n.config, false)
			if err != nil {
				return err
			}
			isApplied := c.want.Severity == Refused && !errors.Is(p.Apply(task), ErrRefused)
			if len(p.Findings) != 1 || p.Findings[0].Problem != c.want.Problem || isApplied ||
				n.Disk.Summary() != before {
				t.Errorf("case %d: %v, want %q", i, p.Findings, c.want.Problem)
			}
			return nil
		})
	}
}

func TestTheSummaryHasTheEndOfKafkasMetadata(t *testing.T) {
	n := newKafkaNode(t)
	n.Run(t, func(task *env.Task) error {
		p, err := FromKafka(task, n.config, false)
		if err == nil && !strings.Contains(p.Summary(), "epoch 1, offset 3.") {
			t.Error(p.Summary())
		}
		return err
	})
}

func TestOnlyCompleteMetadataTransactionsCount(t *testing.T) {
	m := newKafkaMetadata(meta.NewImage())
	marker := func(kind byte) []byte { return []byte{1, kind, 0, 0} }
	topic := func(name string) []byte {
		return meta.Encode(nil, &meta.TopicRecord{Name: name, TopicID: env.UUID{name[0]}})
	}
	for _, value := range [][]byte{
		marker(beginTransaction), topic("aborted"), marker(abortTransaction),
		marker(beginTransaction), topic("complete"), tokenRecord, marker(endTransaction),
		{1, removeToken, 0, 2, 'i', 0},
		marker(beginTransaction), topic("open"),
	} {
		if err := m.replay(value); err != nil {
			t.Fatal(err)
		}
	}
	if m.image.TopicCount() != 1 || !m.image.HasTopic("complete") || len(m.owners()) > 0 {
		t.Errorf("%d topics, tokens of %v", m.image.TopicCount(), m.owners())
	}
}

func FuzzKafkaFiles(f *testing.F) {
	f.Add(tokenRecord)
	f.Add([]byte("0\n1\nt 0 3\n"))
	f.Fuzz(func(_ *testing.T, data []byte) {
		_, _ = parseOffsets(string(data))
		_ = newKafkaMetadata(meta.NewImage()).replay(data)
		recordForKafka(data)
	})
}

func TestStreamsGroupsAreNamedAndRefused(t *testing.T) {
	n := newKafkaNode(t)
	n.addRecord(&meta.FeatureLevelRecord{Name: "streams.version", Level: 1})
	findings := func() (text string) {
		n.Run(t, func(task *env.Task) error {
			p, err := FromKafka(task, n.config, true)
			if err == nil {
				text = fmt.Sprint(p.Findings, p.Check())
			}
			return err
		})
		return text
	}
	if got := findings(); got != "[] <nil>" {
		t.Errorf("without groups: %s", got)
	}
	b := record.NewBuilder(nil)
	for _, r := range []record.Record{
		{Key: []byte("\x00\x11\x00\x07billing"), Value: []byte{0}},
		{Key: []byte("\x00\x11\x00\x09converted"), Value: []byte{0}},
		{Key: []byte("\x00\x11\x00\x09converted")},
		{Key: []byte("\x00\x03\x00\x08consumer"), Value: []byte{0}},
	} {
		b.Append(r)
	}
	batch, _ := b.Build()
	n.write("d/b/__consumer_offsets-7/00000000000000000000.log", string(batch))
	got := findings()
	for _, want := range []string{"does not have: billing\n", "group.protocol=classic", ErrRefused.Error()} {
		if !strings.Contains(got, want) {
			t.Errorf("no %q in: %s", want, got)
		}
	}
}
