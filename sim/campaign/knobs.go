package campaign

import (
	"fmt"
	"maps"
	"math/bits"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// knob is a size or a period of the nodes that is small in some runs: a field of env.Knobs, or a setting.
type knob struct {
	name      string
	low, high int64 // of the small values, both included
}

// settingKnobs are the sizes and periods among the settings that neither the cluster nor a workload draws. Settings
// that change what clients may see, such as retention.ms, belong to the workloads that check them.
var settingKnobs = []knob{
	{"add.partitions.to.txn.retry.backoff.max.ms", 1, 30},
	{"fetch.max.bytes", 1024, 8000},
	{"group.consumer.assignment.interval.ms", 1, 300},
	{"log.cleaner.io.buffer.size", 1, 2000},
	{"log.index.size.max.bytes", 24, 400},
	{"log.roll.jitter.ms", 1, 500},
	{"log.roll.ms", 200, 3000},
	{"log.scrub.bytes.per.second", 30_000, 300_000},
	{"log.scrub.interval.ms", 1000, 5000},
	{"log.segment.delete.delay.ms", 1, 500},
	{"max.incremental.fetch.session.cache.slots", 1, 6},
	{"offsets.commit.timeout.ms", 200, 2000},
	{"remote.log.manager.copier.thread.pool.size", 1, 3},
	{"replica.fetch.max.bytes", 100, 8000},
	{"replica.fetch.response.max.bytes", 1000, 16_000},
	{"replica.high.watermark.checkpoint.interval.ms", 100, 1000},
	{"share.coordinator.cold.partition.snapshot.interval.ms", 200, 2000},
	{"share.coordinator.load.buffer.size", 1, 1000},
	{"share.coordinator.snapshot.update.records.per.snapshot", 1, 20},
	{"share.coordinator.state.topic.prune.interval.ms", 200, 2000},
	{"share.coordinator.write.timeout.ms", 200, 2000},
	{"transaction.state.log.load.buffer.size", 1, 1000},
	{"unclean.leader.election.interval.ms", 200, 2000},
}

// constantKnobs are the fields of env.Knobs.
var constantKnobs = listConstantKnobs()

func listConstantKnobs() (all []knob) {
	for field := range reflect.TypeFor[env.Knobs]().Fields() {
		low, high, _ := strings.Cut(field.Tag.Get("small"), "..")
		all = append(all, knob{field.Name, parseBound(field, low), parseBound(field, high)})
	}
	return all
}

// parseBound returns one end of the range of a field. It panics if the tag is malformed.
func parseBound(field reflect.StructField, text string) int64 {
	n, err := strconv.ParseInt(text, 10, 64)
	if field.Type == reflect.TypeFor[time.Duration]() {
		var d time.Duration
		d, err = time.ParseDuration(text)
		n = int64(d)
	}
	if err != nil || n < 1 {
		panic("sim: env.Knobs." + field.Name + ` needs a tag such as small:"1..100" or small:"1ms..1s"`)
	}
	return n
}

// in returns the field of a constant knob.
func (x knob) in(k *Params) reflect.Value {
	return reflect.ValueOf(&k.Knobs).Elem().FieldByName(x.name)
}

// draw returns a small value with the given probability, and otherwise 0. All orders of magnitude are equally likely.
func (x knob) draw(seed uint64, probability float64) int64 {
	rng := env.RandStream(seed, 0, "knob "+x.name)
	if rng.Float64() >= probability {
		return 0
	}
	return logUniform(rng, x.low, x.high)
}

// logUniform returns a number from low to high. It uses only integers, whose results are the same on all processors.
func logUniform(rng *rand.Rand, low, high int64) int64 {
	low <<= rng.IntN(bits.Len64(uint64(high / low)))
	return low + rng.Int64N(min(2*low-1, high)-low+1)
}

// drawKnobs makes each knob small in about a quarter of the runs. The share of small knobs differs between runs,
// because one small limit can keep another one from being reached.
func (k *Params) drawKnobs(seed uint64) {
	if k.Small {
		return
	}
	probability := world.OneOf(env.RandStream(seed, 0, "share of small knobs"), 0, 0.15, 0.3, 0.5)
	for _, x := range constantKnobs {
		x.in(k).SetInt(x.draw(seed, probability))
	}
	for _, x := range settingKnobs {
		value := x.draw(seed, probability)
		if value == 0 {
			continue
		}
		if k.SmallSettings == nil {
			k.SmallSettings = map[string]int64{}
		}
		k.SmallSettings[x.name] = value
	}
}

// smallSettings returns Params.SmallSettings, sorted by key.
func (k Params) smallSettings() (all []config.Setting) {
	for _, key := range slices.Sorted(maps.Keys(k.SmallSettings)) {
		all = append(all, cluster.Number(key, k.SmallSettings[key]))
	}
	return all
}

// checkKnobs returns an error if a constant is smaller than a node can work with.
func (k Params) checkKnobs() error {
	for _, x := range constantKnobs {
		if value := x.in(&k).Int(); value != 0 && value < x.low {
			return fmt.Errorf("the knob %s must be at least %d, or 0 for the usual value", x.name, x.low)
		}
	}
	return nil
}

// KnobSimplifications returns a function for each small knob, which gives it its usual value.
func (k Params) KnobSimplifications() (all []func(*Params)) {
	for _, x := range constantKnobs {
		if !x.in(&k).IsZero() {
			all = append(all, func(k *Params) { x.in(k).SetZero() })
		}
	}
	for _, s := range k.smallSettings() {
		all = append(all, func(k *Params) { delete(k.SmallSettings, s.Key) })
	}
	return all
}
