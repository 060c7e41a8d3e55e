package tiered

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/sim/exemption"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

const switchedTopic = "switched"

// Workload is the state of the workload.
type Workload struct {
	*client.Env
	client   *client.Client
	codecs   *record.Compressor
	aged     []*agedLog
	rollBack func() // gives the store the content that it had during the workload; nil: it keeps its last one
}

// New returns the workload of a run.
func New(e *client.Env) *Workload {
	return &Workload{Env: e, client: e.NewClient("tiers"), codecs: record.NewCompressor()}
}

// Phases returns what the clients do in a run.
func (x *Workload) Phases() client.Phases {
	return client.Phases{Start: x.start, BeforeRestart: x.checkAudit, Check: x.check}
}

func (x *Workload) start() {
	k, store := x.Params.Tiered, x.World.Store
	if len(x.Plan) > 0 {
		store.FaultEvery = k.FaultEvery
		for range k.Outages {
			x.scheduleOutage()
		}
	}
	store.History = k.History
	for i := 0; i < k.Damages && x.hasDamage(); i++ {
		x.scheduleDamage()
	}
	x.StartScript(x.probeBackup)
	if x.Params.HasAdoption() {
		x.StartScript(x.enableForAdopted)
	}
	if k.Ages.IsUsed {
		x.StartScript(x.writeAged)
	}
	if k.Switches {
		configs := []string{"internal.segment.bytes", "1024", "remote.log.delete.on.disable", "true",
			"min.insync.replicas", strconv.Itoa(x.Conditions.Cluster.MinISR)}
		x.StartScript(func(s *client.Script) { x.switchConfigs(s, x.CreateTopicWith(s, switchedTopic, 1, configs)[0]) })
	}
	if k.Restores && !x.OneIn(4) {
		x.World.After(x.World.RandomDuration(x.Params.Length/2, x.Params.Length), func() {
			if _, hasHead := store.Object("head"); hasHead {
				x.rollBack = store.BackUp()
			}
		})
	}
}

func (x *Workload) scheduleOutage() {
	x.World.After(x.World.RandomDuration(0, x.Params.Length-time.Millisecond), func() {
		x.World.Store.Outage = world.OneOf(x.World.Rand, world.ErrStoreTimeout, world.ErrStoreUnavailable)
		x.World.After(x.World.RandomDuration(0, time.Second), func() { x.World.Store.Outage = nil })
	})
}

// switchedConfigs are the states of the switchedTopic. The last four are refused.
var switchedConfigs = []string{
	"",
	"cleanup.policy=compact",
	"remote.storage.enable=true local.retention.bytes=1",
	"remote.storage.enable=true local.retention.ms=1 retention.bytes=3000",
	"remote.storage.enable=true local.retention.ms=200 remote.copy.lag.ms=-1 remote.copy.lag.bytes=2000",
	"remote.storage.enable=true remote.log.copy.disable=true retention.ms=300",

	"remote.storage.enable=true cleanup.policy=compact",
	"remote.storage.enable=true local.retention.ms=-1 retention.ms=1000",
	"remote.storage.enable=true local.retention.ms=1 remote.copy.lag.ms=2",
	"remote.storage.enable=true local.retention.ms=1 remote.log.copy.disable=true",
}

// switchConfigs writes to a topic, and changes its configs. The invariants check the result.
func (x *Workload) switchConfigs(s *client.Script, t kafka.Partition) {
	for key := 0; !x.Stopped; key++ {
		s.Sleep(40 * time.Millisecond)
		if key%15 == 0 {
			x.alterSwitched(s, x.World.Rand.IntN(len(switchedConfigs)))
		}
		p := x.NewestPartition(t)
		if p == nil || p.Leader < 0 {
			continue
		}
		r := record.Record{Timestamp: x.WallClock(), Key: []byte(strconv.Itoa(key)), Value: make([]byte, 200)}
		req := &kmsg.ProduceRequest{Version: 9, Acks: -1, TimeoutMillis: 100}
		kafka.AddProducePartition(req, t, kafka.BuildBatch(record.NewBuilder(nil), []record.Record{r}))
		_, _ = s.Call(x.client, int(p.Leader)-1, req) // any outcome is allowed
	}
}

func (x *Workload) alterSwitched(s *client.Script, state int) {
	values := map[string]*string{}
	for _, setting := range strings.Fields(switchedConfigs[state]) {
		name, value, _ := strings.Cut(setting, "=")
		values[name] = &value
	}
	resource := kmsg.IncrementalAlterConfigsRequestResource{
		ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: switchedTopic,
	}
	for _, name := range strings.Fields("cleanup.policy remote.storage.enable remote.log.copy.disable retention.ms " +
		"retention.bytes local.retention.ms local.retention.bytes remote.copy.lag.ms remote.copy.lag.bytes") {
		c := kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: name, Value: values[name]}
		if c.Value == nil {
			c.Op = kmsg.IncrementalAlterConfigOpDelete
		}
		resource.Configs = append(resource.Configs, c)
	}
	req := &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{resource}}
	resp, err := s.Call(x.client, x.RandomNode(), req)
	if err == nil && len(kafka.ErrorCodes(resp)) == 0 && state >= len(switchedConfigs)-4 {
		x.ReportError("the configs %q were accepted", switchedConfigs[state])
	}
}

// check reports an error unless all records of the shared topics are uploaded, and leave the disks and the store when
// their retention ends.
func (x *Workload) check() error {
	if x.Params.TieredConfigs() == nil || x.Exempts(exemption.NoCopyLeft, x.Conditions.ExceedsGuarantees) {
		return nil
	}
	now := x.WallClock()
	x.Eventually(30*time.Second, func() string {
		for _, t := range x.Partitions {
			if problem := x.findBacklog(t, now); problem != "" {
				return fmt.Sprintf("%s-%d: %s", t.Topic, t.Index, problem)
			}
		}
		return x.findOverdue()
	})
	return nil
}

// wasEmptiedBeforeTiering reports whether all records of a partition were deleted before its topic became tiered.
func (x *Workload) wasEmptiedBeforeTiering(t kafka.Partition, p *meta.Partition, remote *meta.RemoteLog) bool {
	start := int64(0)
	if remote.Kind == meta.NotRemote && p.Leader >= 0 {
		x.EachReplicaFile(t, p, p.Leader, func(file string, data []byte) {
			if strings.HasSuffix(file, checkpoint.PointFile) {
				start, _ = checkpoint.SyncedOffsets(data)
			}
		})
	}
	return start >= x.KnownEnds[t]
}

// findBacklog describes work on a partition that was due at a time, in ms. It returns "" if there is none.
func (x *Workload) findBacklog(t kafka.Partition, at int64) string {
	p := x.NewestPartition(t)
	if p == nil {
		return "no node runs"
	}
	remote, k := x.World.NewestImage().TopicByID(t.TopicID).RemoteLog(t.Index), x.Params
	isTimed := x.ExpiresOnTime() && !k.IsLong()
	expires := isTimed && k.Retention > 0 && remote.List.Segments > 0 &&
		(remote.Oldest.MaxTimestamp >= 0 || k.HasShortRetention())
	switch limit := k.Expiry.LogBytes; {
	case remote.End() < x.KnownEnds[t] && !x.wasEmptiedBeforeTiering(t, p, remote):
		return fmt.Sprintf("the records from %d to %d are not uploaded", remote.End(), x.KnownEnds[t])
	case expires && remote.Oldest.MaxTimestamp < at-k.Retention.Milliseconds():
		return fmt.Sprintf("the store keeps offset %d beyond retention.ms", remote.Start)
	case k.Retention > 0 && limit > 0 && remote.List.Bytes-remote.Oldest.Bytes >= limit:
		return fmt.Sprintf("the store keeps offset %d beyond retention.bytes", remote.Start)
	}
	for _, id := range append([]int32{p.Leader}, p.ISR...) {
		if id < 0 {
			continue
		}
		var segments []string
		x.EachReplicaFile(t, p, id, func(file string, data []byte) {
			if strings.HasSuffix(file, ".log") && len(data) > 0 {
				segments = append(segments, file)
			}
		})
		isDue := isTimed && k.Tiered.LocalRetention > 0 // whatever the timestamps are
		if !isDue && id == p.Leader {
			break // followers delete only what their leader has deleted, although their segments may begin elsewhere
		}
		if isDue && len(segments) > 0 {
			return fmt.Sprintf("node %d keeps %s beyond local.retention.ms", id, segments[0])
		}
	}
	return ""
}
