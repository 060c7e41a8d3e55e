package campaign

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
	"odradek/sim/workload"
	"odradek/sim/world"
)

// Params are all settings of a run that are drawn from its seed before it begins. They are printed as JSON when a
// run fails, and "odradek sim --params" reads them again. Durations are in nanoseconds there.
type Params struct {
	Campaign Campaign `json:",omitzero"`
	Cluster  cluster.Params
	Workload workload.Params
	Faults   bool            // faults are drawn
	Triggers bool            // some faults wait for rare events, see drawTriggeredFaults
	Losses   LossLimits      `json:",omitzero"`
	Disaster DisasterParams  `json:",omitzero"`
	Outage   workload.Outage `json:",omitzero"` // during which progress is checked, at the end of the run
	Ending   Ending          // how the nodes are restarted before the final read
	Small    bool            // see makeSmall; the checks in the quiet cluster are left out

	SameDamage   bool `json:",omitzero"` // all nodes lose the same files, see sameDamagePlan
	VoterUpdates bool `json:",omitzero"` // the endpoints of voters change, see drawVoterUpdates

	Knobs         env.Knobs        `json:",omitzero"`  // constants of the nodes, see drawKnobs
	SmallSettings map[string]int64 `json:",omitempty"` // by key; the cluster and the workloads override them
}

// LossLimits limits how much storage the nodes of a run may lose. The fields that name a node
// hold its index plus one; 0 means no node.
type LossLimits struct {
	MaxNodes     int  // nodes that may lose storage before all replicas are in sync again
	HealthyNode  int  // this node has no faults, and the others lose storage only while all replicas are in sync
	OutsideISR   int  // this node is outside every ISR when the others lose their storage
	OnlyNode     int  // only this node may lose storage
	DamagedFiles bool // nodes lose single files instead of disks, and may keep running
}

// AllowLoss reports whether nodes may lose storage.
func (l LossLimits) AllowLoss() bool { return l != LossLimits{} }

// Ending is how all nodes are restarted after the faults have ended and before everything is
// read. "" means that they are not restarted.
type Ending string

// How the nodes are restarted.
const (
	EndByPowerCut Ending = "power-cut"
	EndByCrash    Ending = "crash"
	EndByStop     Ending = "stop"

	// EndOnFullDisks is a crash after which all nodes start with full disks; the disks have space
	// again once the nodes are up. Only the campaign DamageFiles uses it.
	EndOnFullDisks Ending = "full-disks"
)

// Conditions returns what the workloads must know about the run.
func (k Params) Conditions() workload.Conditions {
	return workload.Conditions{
		Cluster: k.Cluster, Small: k.Small, LosesStorage: k.Losses.AllowLoss(), LosesMetadata: k.losesMetadata(),
		ExceedsGuarantees: k.Campaign.ExceedsGuarantees(), FlipsRecords: k.Campaign == BitRot,
		LosesQuorum: k.Disaster.Times > 0, Restarts: k.Ending != "" || k.Workload.IsLong(),
		EndsUncleanly:   k.Ending != "" && k.Ending != EndByStop,
		KeepsRecords:    k.Campaign.ExceedsGuarantees() || k.SameDamage,
		HasLatentDamage: k.Losses.DamagedFiles || k.SameDamage || k.Campaign == BitRot,
	}
}

// Settings returns the configuration of the node with an index.
func (k Params) Settings(node int) []config.Setting {
	all := slices.Concat(k.smallSettings(), k.Cluster.Settings(node), k.Workload.Settings(k.Cluster))
	all = append(all, k.Workload.Lookups.RackSettings(node)...)
	if k.Small && k.Workload.Retention == 0 { // the checks would only take time
		all = slices.DeleteFunc(all, func(s config.Setting) bool { return s.Key == cluster.RetentionCheckKey })
	}
	if k.Losses.DamagedFiles {
		all = append(all, cluster.Millis("odradek.storage.mark.ms", 100*time.Millisecond))
	}
	if k.Losses.DamagedFiles || k.Losses.AllowLoss() { // T2 for __consumer_offsets, which many workloads create
		all = append(all, cluster.Number("min.insync.replicas", int64(k.Cluster.MinISR)))
	}
	return k.Workload.WithDefaultPeriods(all)
}

// String returns the parameters as JSON on one line.
func (k Params) String() string {
	b, err := json.Marshal(k)
	if err != nil {
		panic("sim: " + err.Error())
	}
	return string(b)
}

// ParseParams parses the output of String. It returns an error for an unknown key, and for parameters with which
// no run is possible.
func ParseParams(line string) (k Params, err error) {
	decoder := json.NewDecoder(strings.NewReader(line))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&k); err != nil {
		return k, err
	}
	k.Campaign, err = Parse(string(k.Campaign))
	if err != nil {
		return k, err
	}
	return k, k.check()
}

// check returns an error if no run is possible.
func (k Params) check() error {
	c, w := k.Cluster, k.Workload
	switch {
	case c.Brokers < 1 || c.Controllers < 0 || len(c.Shards) != c.Brokers:
		return errors.New("the cluster needs Brokers, and a number in Shards for each")
	case c.Replicas < 1 || int(c.Replicas) > c.Brokers:
		return errors.New("the cluster needs from 1 to Brokers Replicas")
	case c.LogDirs < 0 || c.LogDirs > len(world.LogDirs):
		return errors.New("a broker can have up to three LogDirs")
	case w.Topics < 1 || w.Partitions < 1 || w.Length <= 0:
		return errors.New("the workload needs Topics, Partitions and a Length")
	case !slices.Contains([]Ending{"", EndByPowerCut, EndByCrash, EndByStop, EndOnFullDisks}, k.Ending):
		return fmt.Errorf("there is no Ending %q", k.Ending)
	}
	if _, err := w.RoundFaults(); err != nil {
		return err
	}
	if err := k.checkKnobs(); err != nil {
		return err
	}
	_, _, err := config.Load(k.Settings(0), nil)
	return err
}

// Clone returns a copy that shares no memory with k.
func (k Params) Clone() (copied Params) {
	if err := json.Unmarshal([]byte(k.String()), &copied); err != nil {
		panic("sim: " + err.Error())
	}
	return copied
}

// Allows reports whether the anomalies of a history are reads of records that the faults of the run have damaged.
func (k Params) Allows(r *checker.Result, plan faults.Plan) bool {
	return (k.Campaign == BitRot && onlyBitRotReads(r)) || (damagesOpenFiles(plan) && onlyCorruptReads(r))
}
