package workload

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// tieredParams give the cluster an object store. The topics of the other workloads are tiered or backed up, so their
// clients and checks work across both tiers. One further topic changes its configs all the time.
type tieredParams struct {
	Interval       time.Duration // remote.log.manager.task.interval.ms
	UploadInterval time.Duration // odradek.remote.upload.interval.ms
	LocalRetention time.Duration // local.retention.ms; 0: local.retention.bytes=1 instead
	CacheBytes     int64         // odradek.remote.cache.bytes
	BytesPerSecond int64         // of uploads and of fetches; 0: no limit

	FaultEvery int  // see world.Store; only in runs with other faults
	Outages    int  // the same
	Switches   bool // there is a switchedTopic
	Restores   bool // the cluster is destroyed at the end, and restored from what the store had at some time
}

const (
	switchedTopic = "switched"
	storeTimeout  = 300 * time.Millisecond
)

func (tieredParams) define() definition {
	return definition{
		help: "an object store with faults, and tiered topics",
		draw: drawTiered,
		settings: func(k Params, _ cluster.Params) []config.Setting {
			t := k.Tiered
			all := []config.Setting{
				{Key: "odradek.remote.url", Value: "s3://simulated"},
				cluster.Millis("remote.log.manager.task.interval.ms", t.Interval),
				cluster.Millis("odradek.remote.upload.interval.ms", t.UploadInterval),
				cluster.Millis("odradek.remote.delete.delay.ms", t.UploadInterval/4),
				cluster.Millis("odradek.remote.timeout.ms", storeTimeout),
				cluster.Millis("remote.list.offsets.request.timeout.ms", storeTimeout/2),
				cluster.Millis("remote.fetch.max.wait.ms", storeTimeout/2),
				cluster.Number("odradek.remote.cache.bytes", t.CacheBytes),
			}
			if t.BytesPerSecond > 0 {
				all = append(all, cluster.Number("remote.log.manager.copy.max.bytes.per.second", t.BytesPerSecond),
					cluster.Number("remote.log.manager.fetch.max.bytes.per.second", 10*t.BytesPerSecond))
			}
			return all
		},
		phases: func(e *environment) phases {
			e.tiers = &tiers{environment: e, client: e.newClient("tiers"), codecs: record.NewCompressor()}
			return phases{start: e.tiers.start, check: e.tiers.check}
		},
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){
				func(k *Params) { k.Tiered.FaultEvery = 0 },
				func(k *Params) { k.Tiered.Outages = 0 },
				func(k *Params) { k.Tiered.BytesPerSecond = 0 },
				func(k *Params) { k.Tiered.Switches = false },
				func(k *Params) { k.Tiered.Restores = false },
			}
		},
	}
}

func drawTiered(k *Params, seed uint64, _ Conditions, always bool) {
	const ms = time.Millisecond
	rng := env.RandStream(seed, 0, "tiered")
	if rng.IntN(6) != 0 && !always {
		return
	}
	k.Tiered = tieredParams{
		Interval:       world.OneOf(rng, 50*ms, 100*ms, 200*ms),
		UploadInterval: world.OneOf(rng, 0, 200*ms, 1000*ms),
		LocalRetention: world.OneOf(rng, 0, ms, 100*ms),
		CacheBytes:     world.OneOf[int64](rng, 30_000, 300_000, 1<<28),
		BytesPerSecond: world.OneOf[int64](rng, 0, 0, 0, 200_000),
		FaultEvery:     world.OneOf(rng, 0, 10, 30, 100),
		Outages:        rng.IntN(3),
		Switches:       rng.IntN(2) == 0,
		Restores:       rng.IntN(3) == 0,
	}
}

// IsTiered reports whether the cluster has an object store.
func (k Params) IsTiered() bool { return k.Tiered != tieredParams{} }

// tieredConfigs returns the configs that make a topic tiered: names and values in turn. There are none while the
// upgrade is not finalized; such runs have only backups, and the switchedTopic.
func (k Params) tieredConfigs() []string {
	t := k.Tiered
	switch {
	case !k.IsTiered() || k.Upgrade != (upgradeParams{}):
		return nil
	case t.LocalRetention == 0:
		return []string{"remote.storage.enable", "true", "local.retention.bytes", "1"}
	}
	return []string{"remote.storage.enable", "true", "local.retention.ms", fmt.Sprint(t.LocalRetention.Milliseconds())}
}

// tiers is the state of the workload.
type tiers struct {
	*environment
	client   *client
	codecs   *record.Compressor
	rollBack func() // gives the store the content that it had during the workload; nil: it keeps its last one
}

func (x *tiers) start() {
	k, store := x.params.Tiered, x.w.Store
	if len(x.plan) > 0 {
		store.FaultEvery = k.FaultEvery
		for range k.Outages {
			x.scheduleOutage()
		}
	}
	if k.Switches {
		configs := []string{"internal.segment.bytes", "1024", "remote.log.delete.on.disable", "true",
			"min.insync.replicas", strconv.Itoa(x.conditions.Cluster.MinISR)}
		x.createTopicWith(switchedTopic, 1, configs, func(all []topicPartition) {
			x.startScript(func(s *script) { x.switchConfigs(s, all[0]) })
		})
	}
	if k.Restores && !x.oneIn(4) {
		x.w.After(x.w.RandomDuration(x.params.Length/2, x.params.Length), func() {
			if _, hasHead := store.Object("head"); hasHead {
				x.rollBack = store.BackUp()
			}
		})
	}
}

func (x *tiers) scheduleOutage() {
	x.w.After(x.w.RandomDuration(0, x.params.Length-time.Millisecond), func() {
		x.w.Store.Outage = world.OneOf(x.w.Rand, world.ErrStoreTimeout, world.ErrStoreUnavailable)
		x.w.After(x.w.RandomDuration(0, time.Second), func() { x.w.Store.Outage = nil })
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
func (x *tiers) switchConfigs(s *script, t topicPartition) {
	for key := 0; !x.stopped; key++ {
		s.sleep(40 * time.Millisecond)
		if key%15 == 0 {
			x.alterSwitched(s, x.w.Rand.IntN(len(switchedConfigs)))
		}
		p := x.newestPartition(t)
		if p == nil || p.Leader < 0 {
			continue
		}
		r := record.Record{Timestamp: x.wallClock(), Key: []byte(strconv.Itoa(key)), Value: make([]byte, 200)}
		req := &kmsg.ProduceRequest{Version: 9, Acks: -1, TimeoutMillis: 100}
		addProducePartition(req, t, buildBatch(record.NewBuilder(nil), []record.Record{r}))
		_, _ = s.call(x.client, int(p.Leader)-1, req) // any outcome is allowed
	}
}

func (x *tiers) alterSwitched(s *script, state int) {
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
	resp, err := s.call(x.client, x.randomNode(), req)
	if err == nil && len(errorCodes(resp)) == 0 && state >= len(switchedConfigs)-4 {
		x.reportError("the configs %q were accepted", switchedConfigs[state])
	}
}

// check reports an error unless all records of the shared topics are uploaded, and leave the disks and the store when
// their retention ends.
func (x *tiers) check() error {
	if x.params.tieredConfigs() == nil || x.conditions.ExceedsGuarantees {
		return nil
	}
	now := x.wallClock()
	x.eventually(30*time.Second, func() string {
		for _, t := range x.partitions {
			if problem := x.findBacklog(t, now); problem != "" {
				return fmt.Sprintf("%s-%d: %s", t.topic, t.index, problem)
			}
		}
		return ""
	})
	return nil
}

// findBacklog describes work on a partition that was due at a time, in ms. It returns "" if there is none.
func (x *tiers) findBacklog(t topicPartition, at int64) string {
	p := x.newestPartition(t)
	if p == nil {
		return "no node runs"
	}
	remote, k := x.w.NewestImage().TopicByID(t.topicID).RemoteLog(t.index), x.params
	isTimed := x.hasExactClocks() && !k.IsLong()
	expires := isTimed && k.Retention > 0 && remote.Oldest.MaxTimestamp > 0
	switch limit := k.Expiry.LogBytes; {
	case remote.End() < x.knownEnds[t]:
		return fmt.Sprintf("the records from %d to %d are not uploaded", remote.End(), x.knownEnds[t])
	case expires && remote.Oldest.MaxTimestamp < at-k.Retention.Milliseconds():
		return fmt.Sprintf("the store keeps offset %d beyond retention.ms", remote.Start)
	case k.Retention > 0 && limit > 0 && remote.List.Bytes-remote.Oldest.Bytes >= limit:
		return fmt.Sprintf("the store keeps offset %d beyond retention.bytes", remote.Start)
	}
	for _, id := range append([]int32{p.Leader}, p.ISR...) {
		if id < 0 {
			continue
		}
		var segments []segmentSummary
		x.eachReplicaFile(t, p, id, func(file string, data []byte) {
			if strings.HasSuffix(file, ".log") && len(data) > 0 {
				segments = append(segments, summarizeSegment(file, data))
			}
		})
		isKept := func(s segmentSummary) bool { return s.maxTimestamp <= 0 || s.maxTimestamp > at }
		isDue := isTimed && k.Tiered.LocalRetention > 0 && !slices.ContainsFunc(segments, isKept)
		if !isDue && id == p.Leader {
			break // followers delete only what their leader has deleted, although their segments may begin elsewhere
		}
		if isDue && len(segments) > 0 {
			return fmt.Sprintf("node %d keeps %s beyond local.retention.ms", id, segments[0].file)
		}
	}
	return ""
}
