package sim

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"strconv"
	"time"

	"odradek/faults"
	"odradek/node/config"
	"odradek/node/record"
)

// Params are all settings of a run that are drawn from its seed before it begins. They are
// printed as JSON when a run fails, and --knobs reads them again. The JSON names must not
// change, so that recorded runs can be repeated.
type Params struct {
	Shards            int
	Topics            int
	Partitions        int32
	SegmentBytes      int64 `json:"Segment"`  // segment.bytes
	IndexInterval     int64 `json:"Interval"` // index.interval.bytes
	Length            time.Duration
	Retention         time.Duration // retention.ms; 0: unlimited
	Faults            bool
	Producers         []producerParams
	Consumers         []consumerParams
	Admin             adminParams
	SnapshotBytes     int64 `json:"Snapshots"` // metadata.log.max.record.bytes.between.snapshots; 0: the default
	SlowReaders       int   `json:"Slow"`      // one client connection in this many reads slowly; 0: none
	Expiry            expiryParams
	Triggers          bool   // some faults wait for rare events, see drawTriggeredFaults
	Small             bool   // see makeSmall; the checks in the quiet cluster are left out
	Ending            Ending // how the nodes are restarted before the final read
	DeleteAll         bool   `json:"Emptied"` // delete all records before the nodes are restarted
	Nodes             int    // brokers
	Controllers       int    // additional nodes that are only controllers; 0: the brokers are also controllers
	Cluster           ClusterParams
	Campaign          Campaign
	Losses            LossLimits
	Groups            []groupParams
	OffsetClients     int   `json:"Loners"`  // clients that commit offsets without being group members
	OffsetsPartitions int32 `json:"Offsets"` // offsets.topic.num.partitions; 0: there are no groups
	LoadBuffer        int32 // offsets.load.buffer.size; 0: the default
	Journal           Journal
	OpenAtStart       int64         `json:"Warm"` // odradek.open.at.start plus one; 0: the default
	IdleTimeout       time.Duration `json:"Rest"` // odradek.rest.ms; 0: the default, which is longer than a run
	Transactions      txnParams
	ACLs              aclParams        `json:",omitzero"`
	Quotas            quotaParams      `json:",omitzero"`
	Compaction        compactionParams `json:",omitzero"`
}

// Journal holds the settings of the journals that each shard keeps.
type Journal struct {
	Bytes      int64 // odradek.journal.bytes; 0: no journals
	BatchBytes int64 `json:"Batch"` // odradek.journal.batch.bytes
}

// journalSizes are the sizes from which a run's journal size is drawn. The largest is enough
// for a whole run.
var journalSizes = [4]int64{4 << 10, 16 << 10, 64 << 10, 8 << 20}

// drawJournal draws the journal settings. A third of the runs have no journals.
func drawJournal(rng *rand.Rand) Journal {
	return Journal{
		Bytes:      append(make([]int64, 2), journalSizes[:]...)[rng.IntN(6)],
		BatchBytes: []int64{300, 1000, 2000, 64 << 10}[rng.IntN(4)],
	}
}

func (j Journal) settings() []config.Setting {
	bytes := config.Setting{Key: "odradek.journal.bytes", Value: strconv.FormatInt(j.Bytes, 10)}
	if j.Bytes == 0 {
		return []config.Setting{bytes}
	}
	return []config.Setting{bytes, {Key: "odradek.journal.batch.bytes", Value: strconv.FormatInt(j.BatchBytes, 10)}}
}

// Ending is how all nodes are restarted after the faults have ended and before everything is
// read. "" means that they are not restarted.
type Ending string

// How the nodes are restarted.
const (
	EndByPowerCut Ending = "power-cut"
	EndByCrash    Ending = "crash"
	EndByStop     Ending = "stop"

	// EndOnFullDisks is a crash after which all nodes start with full disks; the disks have space
	// again once the nodes are up. Only the campaign Files uses it.
	EndOnFullDisks Ending = "full-disks"
)

// String returns the parameters as JSON on one line.
func (k Params) String() string {
	b, err := json.Marshal(k)
	if err != nil {
		panic("sim: " + err.Error())
	}
	return string(b)
}

// ParseParams parses the output of String.
func ParseParams(line string) (k Params, err error) {
	err = json.Unmarshal([]byte(line), &k)
	return k, err
}

// DrawParams draws the parameters of the swarm. A quarter of the runs have no faults.
func DrawParams(rng *rand.Rand) Params {
	k := Params{
		Nodes:         1,
		Shards:        1 + rng.IntN(3),
		Topics:        1 + rng.IntN(2),
		Partitions:    1 + rng.Int32N(4),
		SegmentBytes:  []int64{1 << 10, 4 << 10, 16 << 10, 1 << 20}[rng.IntN(4)],
		IndexInterval: []int64{64, 512, 4096}[rng.IntN(3)],
		Length:        time.Duration(500+rng.IntN(2500)) * time.Millisecond,
		Faults:        rng.IntN(4) != 0,
		Ending:        []Ending{EndByPowerCut, EndByPowerCut, EndByCrash, EndByStop, ""}[rng.IntN(5)],
		SlowReaders:   []int{0, 2, 4}[rng.IntN(3)],
	}
	for range 1 + rng.IntN(3) {
		k.Producers = append(k.Producers, drawProducer(rng))
	}
	for range 1 + rng.IntN(2) {
		k.Consumers = append(k.Consumers, drawConsumer(rng))
	}
	if rng.IntN(4) == 0 {
		k.Retention = time.Duration(100+rng.IntN(1000)) * time.Millisecond
	}
	k.Admin = adminParams{Replicas: 1, Interval: time.Duration(5+rng.IntN(100)) * time.Millisecond}
	if rng.IntN(2) == 0 {
		k.Admin.DeleteRecordsEvery = 1 + rng.IntN(10)
	}
	if rng.IntN(2) == 0 {
		k.Admin.ChangeTopicsEvery = 2 + rng.IntN(6)
	}
	drawCluster(rng, &k)
	k.SnapshotBytes = []int64{0, 0, 400, 3000}[rng.IntN(4)]
	k.DeleteAll = rng.IntN(3) == 0
	drawLayout(rng, &k)
	drawGroups(rng, &k)
	k.Journal = drawJournal(rng)
	k.OpenAtStart = []int64{0, 0, 1, 2}[rng.IntN(4)]
	k.IdleTimeout = []time.Duration{0, time.Millisecond, 20 * time.Millisecond, 300 * time.Millisecond}[rng.IntN(4)]
	return k
}

// topicConfigs returns the configuration of the run's topics: names and values in turn.
func (k Params) topicConfigs() []string {
	all := []string{
		"internal.segment.bytes", strconv.FormatInt(k.SegmentBytes, 10),
		"index.interval.bytes", strconv.FormatInt(k.IndexInterval, 10),
	}
	if k.Nodes > 1 {
		all = append(all, "min.insync.replicas", strconv.Itoa(k.Cluster.MinISR))
	}
	if k.Retention > 0 && k.Expiry.LogBytes > 0 {
		all = append(all, "retention.bytes", strconv.FormatInt(k.Expiry.LogBytes, 10))
	}
	if k.Retention > 0 {
		all = append(all, "retention.ms", strconv.FormatInt(k.Retention.Milliseconds(), 10))
	}
	return all
}

func drawProducer(rng *rand.Rand) producerParams {
	k := producerParams{
		Version:         []int16{3, 7, 9, 11, 12, 13}[rng.IntN(6)],
		Acks:            []int16{-1, -1, -1, 1, 1, 0}[rng.IntN(6)],
		Idempotent:      rng.IntN(2) == 0,
		InFlight:        1 + rng.IntN(5),
		Records:         1 + rng.IntN(8),
		Padding:         []int{0, 20, 200, 900}[rng.IntN(4)],
		Codec:           record.Codec(rng.IntN(5)),
		Interval:        time.Duration(1+rng.IntN(20)) * time.Millisecond,
		DeliveryTimeout: []time.Duration{300 * time.Millisecond, 3 * time.Second, 30 * time.Second}[rng.IntN(3)],
		RetryBackoff:    []time.Duration{40 * time.Millisecond, 100 * time.Millisecond, 500 * time.Millisecond}[rng.IntN(3)],
		RequestTimeout:  []time.Duration{150 * time.Millisecond, time.Second, 10 * time.Second}[rng.IntN(3)],
	}
	if k.Idempotent {
		k.Acks = -1
	}
	if k.Idempotent && rng.IntN(3) == 0 {
		k.FirstSequence = math.MaxInt32 - rng.Int32N(40)
	}
	k.SetsOffsets = !k.Idempotent && rng.IntN(4) == 0
	k.IdleTime = []time.Duration{0, 300 * time.Millisecond, 900 * time.Millisecond, 2 * time.Second}[rng.IntN(4)]
	k.Retries = k.Idempotent || k.Acks != 0 && rng.IntN(2) == 0
	if k.Version < 7 && k.Codec == record.Zstd {
		k.Codec = record.LZ4
	}
	return k
}

func drawConsumer(rng *rand.Rand) consumerParams {
	k := consumerParams{
		Version:           []int16{4, 7, 11, 12, 13, 16, 17, 18}[rng.IntN(8)],
		MaxBytes:          []int32{100, 2000, 1 << 20}[rng.IntN(3)],
		MaxPartitionBytes: []int32{100, 2000, 1 << 20}[rng.IntN(3)],
		MaxWait:           time.Duration(rng.IntN(200)) * time.Millisecond,
		Interval:          time.Duration(1+rng.IntN(30)) * time.Millisecond,
		SeekEvery:         []int{0, 5, 20}[rng.IntN(3)],
	}
	k.FetchSessions = k.Version >= 7 && rng.IntN(2) == 0
	return k
}

// DrawPlan draws the faults of a run. A single node gets only faults that it can survive
// without replicas: bits flip only in offset indexes, which can be rebuilt from the records.
func DrawPlan(rng *rand.Rand, k Params) faults.Plan {
	if !k.Faults {
		return nil
	}
	if k.Campaign != "" {
		return drawCampaignPlan(rng, k)
	}
	if k.Nodes > 1 {
		return faults.Draw(rng, clusterBudget(k))
	}
	return faults.Draw(rng, faults.Budget{
		Nodes: 1, Conns: 12, DiskOps: 3000, Horizon: k.Length, MaxDowntime: 300 * time.Millisecond,
		Max: map[faults.Kind]int{
			faults.PowerCut: 4, faults.Crash: 3, faults.Stop: 2, faults.EIOSync: 1, faults.EIOWrite: 1, faults.EIORead: 1,
			faults.FlipIndex: 80, faults.DiskFull: 3, faults.DiskSlow: 1, faults.Clock: 1, faults.Reset: 4,
		},
	})
}
