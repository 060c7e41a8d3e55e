package scenario_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/internal/wholebatch"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/sim/world"
)

// While the cluster is down, two replicas lose their files, and a record of the third one is
// damaged. It must not keep the others out of the ISR for ever.
func TestRecordsThatNoReplicaHasAreSkipped(t *testing.T) {
	c := newRackCluster(t, config.Setting{Key: "log.scrub.interval.ms", Value: "500"})
	c.create()
	for _, value := range []string{"a", "b", "c", "d", "e"} {
		c.produce(value)
	}
	c.stopAll()
	for i, n := range c.w.Nodes() {
		if i != c.leader {
			n.Disk().Do(&env.Disk{Kind: env.Remove, Path: "/data/t-0"})
			continue
		}
		damageBatch(n.Disk(), "/data/t-0/00000000000000000000.log", 2)
	}
	for _, n := range c.w.Nodes() {
		n.Start()
	}
	c.runFor(time.Minute)
	c.conns = nil
	c.connect(3)
	c.findLeader()
	if code := c.tryProduce("f"); code != 0 {
		t.Fatal(code)
	}
	meta := kmsg.NewPtrMetadataRequest()
	meta.Version = 12
	if p := c.request(0, meta).(*kmsg.MetadataResponse).Topics[0].Partitions[0]; len(p.ISR) != 3 {
		t.Errorf("the ISR is %v", p.ISR)
	}
	if got := c.readValues(); !slices.Equal(got, []string{"a", "b", "d", "e", "f"}) {
		t.Errorf("these records are left: %q", got)
	}
}

// The last member of the ISR has a damaged batch that was never committed. If an empty batch took its
// place, the producer's retry would be refused, or taken for a duplicate. Found by the campaign damage-files.
func TestALeaderThatLostUncommittedRecordsHandsOverToTheELR(t *testing.T) {
	if wrong := retryDamagedBatch(t); wrong != "" {
		t.Error(wrong)
	}
}

func retryDamagedBatch(t *testing.T) (wrong string) {
	c := newRackCluster(t, config.Setting{Key: "log.scrub.interval.ms", Value: "500"},
		config.Setting{Key: "min.insync.replicas", Value: "2"})
	c.create([]int32{1, 2})
	c.produce("committed")
	leader, follower := c.w.Nodes()[0], c.w.Nodes()[1]
	follower.Kill()
	c.runFor(10 * time.Second)
	for sequence := range int32(3) {
		req := produceRequest(idempotentBatch(t, sequence, 1))
		req.Acks = 1
		c.request(0, req)
	}
	leader.Stop()
	c.runFor(10 * time.Second)
	damageBatch(leader.Disk(), "/data/t-0/00000000000000000000.log", 1)
	leader.Start()
	c.runFor(15 * time.Second)
	follower.Start()
	c.runFor(time.Minute)
	c.conns = nil
	c.connect(3)
	c.findLeader()
	for sequence := range int32(3) {
		if code := c.produceBatch(idempotentBatch(t, sequence, 1)); code != 0 {
			return fmt.Sprintf("the retry of batch %d gets error %d", sequence, code)
		}
	}
	if got := c.readValues(); len(got) != 4 {
		return fmt.Sprintf("four records were acknowledged, and these are left: %q", got)
	}
	return ""
}

// The first write to a new log fails, and the process dies. Nothing was lost. Found by seed 3233 with transactions.
func TestAFullDiskAndACrashAreNoLossForANewLog(t *testing.T) {
	if wrong := crashAfterFailedFirstWrite(t); wrong != "" {
		t.Error(wrong)
	}
}

func crashAfterFailedFirstWrite(t *testing.T) (wrong string) {
	c := newRackCluster(t)
	c.create([]int32{1})
	c.w.OnLog = func(_ *world.Node, text string) {
		if strings.Contains(text, "STORAGE LOSS") {
			wrong = text
		}
	}
	c.w.ScheduleFaults(faults.Plan{{Kind: faults.NoSpace, At: c.w.Now(), Trigger: "write:log"}})
	if code := c.tryProduce("refused"); code != kerr.KafkaStorageError.Code {
		t.Fatalf("the write to a full disk got error %d", code)
	}
	c.runFor(20 * time.Millisecond)
	c.w.Nodes()[0].Kill()
	c.w.Nodes()[0].Start()
	c.runFor(15 * time.Second)
	c.conns = nil
	c.connect(3)
	c.produce("stored")
	if got := c.readValues(); got[len(got)-1] != "stored" {
		t.Errorf("the log has %q", got)
	}
	return wrong
}

// Found by the campaign damage-files.
func TestANodeNoticesThatItsLogDirectoryIsMissing(t *testing.T) {
	if wrong := renameLogDir(t); wrong != "" {
		t.Error(wrong)
	}
}

func renameLogDir(t *testing.T) (wrong string) {
	c := newRackCluster(t, config.Setting{Key: "odradek.reserve.bytes", Value: "65536"})
	c.create([]int32{1, 2, 3})
	c.produce("first")
	c.runFor(5 * time.Second)
	var stopped error
	n := c.w.Nodes()[2]
	n.OnStopped = func(err error) { stopped = err }
	if done := n.Disk().Do(&env.Disk{Kind: env.Rename, Path: "/data", To: "/data.bak"}); done.Err != nil {
		t.Fatal(done.Err)
	}
	c.runFor(3 * time.Second)
	if stopped == nil || !strings.Contains(stopped.Error(), "deleted, renamed or unmounted") {
		return fmt.Sprint("the node continues with its open files: ", stopped)
	}
	return ""
}

// No client reads the segment, so only a scrub can notice that it is missing. Found by the campaign damage-files.
func TestASegmentThatVanishesIsCopiedAgain(t *testing.T) {
	if wrong := removeUnreadSegment(t); wrong != "" {
		t.Error(wrong)
	}
}

func removeUnreadSegment(t *testing.T) (wrong string) {
	c := newRackCluster(t, config.Setting{Key: "log.segment.bytes", Value: "1048576"},
		config.Setting{Key: "log.scrub.interval.ms", Value: "20000"})
	c.create([]int32{1, 2, 3})
	for _, value := range []string{"a", "b", "c"} {
		c.produce(strings.Repeat(value, 600_000)) // a segment for each
	}
	follower := c.w.Nodes()[2]
	for _, end := range []func(){follower.Stop, follower.Kill} { // the last process does not open the sealed segments
		end()
		c.runFor(5 * time.Second)
		follower.Start()
		c.runFor(5 * time.Second)
		c.produce("opens the log")
		c.runFor(5 * time.Second)
	}
	had := segmentBytes(follower)
	follower.Disk().Do(&env.Disk{Kind: env.Remove, Path: "/data/t-0/00000000000000000001.log"})
	if segmentBytes(follower) == had {
		t.Fatal("no segment was removed")
	}
	c.runFor(time.Minute)
	if segmentBytes(follower) != had {
		return fmt.Sprintf("the follower had %d bytes, and has %d", had, segmentBytes(follower))
	}
	return ""
}

func segmentBytes(n *world.Node) (bytes int) {
	n.Disk().EachWritten("/data/t-0", func(name string, data []byte) {
		if strings.HasSuffix(name, ".log") {
			bytes += len(data)
		}
	})
	return bytes
}

// damageBatch changes the last byte of a file's batch with this number.
func damageBatch(d *world.Disk, path string, number int) {
	const file = 1 << 40 // no process has it open
	data, _ := d.Cached(path)
	at := 0
	for b := range record.Batches(data) {
		at += len(b)
		if number == 0 {
			break
		}
		number--
	}
	for _, op := range []env.Disk{
		{Kind: env.Open, Path: path}, {Kind: env.Write, Off: int64(at - 1), Data: []byte{^data[at-1]}},
		{Kind: env.Sync}, {Kind: env.Close},
	} {
		op.File = file
		d.Do(&op)
	}
}

// stopAll shuts down all nodes, the leader last, so that it remains in the ISR.
func (c *rackCluster) stopAll() {
	for i := range 3 {
		n := c.w.Nodes()[(c.leader+1+i)%3]
		n.Stop()
		if !c.w.Run(c.w.Now()+time.Minute, 10_000_000, n.Down) {
			c.t.Fatal("a node does not stop")
		}
	}
}

// readValues returns the values of all records that a consumer gets from the leader.
func (c *rackCluster) readValues() (values []string) {
	for next, end := int64(0), int64(1); next < end; {
		p := c.fetch(c.leader, c.leader, 13, next, -1, time.Second)
		end = p.HighWatermark
		before := next
		for b, err := range record.Batches(p.RecordBatches) {
			if err != nil {
				c.t.Fatal(err)
			}
			for r, err := range wholebatch.Records(b, record.NewCompressor(), 0) {
				if err != nil {
					c.t.Fatal(err)
				}
				values = append(values, string(r.Value))
			}
			next = b.NextOffset()
		}
		if next == before {
			c.t.Fatalf("offset %d of %d cannot be read: error %d", next, end, p.ErrorCode)
		}
	}
	return values
}
