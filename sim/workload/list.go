package workload

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"odradek/node/config"
	"odradek/sim/cluster"
)

// List is the list of all workloads: each field holds the parameters of one. The lower-case name of the field, or
// its tag, is the name of the workload. The zero value of an optional one means that a run does not have it.
//
// A workload may build on earlier ones. In each phase they take their turns from the first to the last. They are
// drawn from the last to the first, so that one can add or change those that it needs.
type List struct {
	Admin        AdminParams
	Log          LogParams
	Moves        MoveParams       `json:",omitzero"`
	Tiered       TieredParams     `json:",omitzero"`
	Long         LongParams       `json:",omitzero"`
	Formats      FormatParams     `json:",omitzero"`
	Lookups      LookupParams     `json:",omitzero"`
	Fencing      FencingParams    `json:",omitzero"`
	Expiry       ExpiryParams     `json:",omitzero"`
	Groups       GroupsParams     `json:",omitzero"`
	Transactions TxnParams        `json:",omitzero"`
	ACLs         ACLParams        `json:",omitzero"`
	Quotas       QuotaParams      `json:",omitzero"`
	Compaction   CompactionParams `json:",omitzero"`
	ShareGroups  ShareParams      `json:",omitzero" name:"share-groups"`
	Limits       LimitParams      `json:",omitzero"`
	Rot          RotParams        `json:",omitzero"`
	Hostile      HostileParams    `json:",omitzero"`
	Upgrade      UpgradeParams    `json:",omitzero"`
	Scaling      ScalingParams    `json:",omitzero"`
	Management   ManagementParams `json:",omitzero"`
	Unclean      UncleanParams    `json:",omitzero"`
	Restores     RestoreParams    `json:",omitzero"`
	Adoption     AdoptionParams   `json:",omitzero"`
}

// definer is implemented by the fields of List.
type definer interface{ define() definition }

// definition is how the parameters of a workload are drawn, applied and shrunk. All fields are optional.
type definition struct {
	// help says what a run with this workload has, for the flag that forces it. "": every run has it.
	help string
	// conflict returns why a run cannot have the workload, or "".
	conflict func(Conditions) string
	// excludes names earlier workloads that a run cannot have beside this one.
	excludes []string
	// draw sets the parameters in some seeds, or in all if always is true. It uses a random stream of its own, so
	// that a new workload changes only the seeds that have it.
	draw func(k *Params, seed uint64, c Conditions, always bool)
	// settings returns the settings of the brokers that the workload needs.
	settings func(Params, cluster.Params) []config.Setting

	// remove removes what other workloads have of this one, when shrinking sets its parameters to zero.
	remove func(*Params)
	// simplifications returns functions that each set one parameter to a simple value.
	simplifications func(Params) []func(*Params)
	// reductions make the workload smaller step by step.
	reductions []Reduction
}

// Reduction applies the i-th change of one kind, such as the removal of a client. It returns false if there is no
// further one.
type Reduction func(k *Params, i int) bool

// entry is a field of List.
type entry struct {
	definition
	name  string
	index int
}

// entries are the fields of List, in their order.
var entries = listEntries()

func listEntries() (all []entry) {
	for field, value := range reflect.ValueOf(List{}).Fields() {
		name := cmp.Or(field.Tag.Get("name"), strings.ToLower(field.Name))
		all = append(all, entry{value.Interface().(definer).define(), name, len(all)})
	}
	return all
}

func (e entry) isOptional() bool { return e.help != "" }

// in returns the parameters of the workload.
func (e entry) in(k *Params) reflect.Value { return reflect.ValueOf(&k.List).Elem().Field(e.index) }

// conflictWith returns why a run cannot have the workload, or "".
func (e entry) conflictWith(c Conditions) string {
	if e.conflict == nil {
		return ""
	}
	return e.conflict(c)
}

// used returns the workloads that the run has.
func (k *Params) used() []entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return e.isOptional() && e.in(k).IsZero() })
}

// Names returns the names of all workloads that the run has, in the order of List.
func (k Params) Names() (names []string) {
	for _, e := range k.used() {
		names = append(names, e.name)
	}
	return names
}

// Optional returns the names of the optional workloads that the run has.
func (k Params) Optional() (names []string) {
	for _, e := range k.used() {
		if e.isOptional() {
			names = append(names, e.name)
		}
	}
	return names
}

// Option describes a workload that only some runs have.
type Option struct {
	Name     string
	Excludes []string // the workloads that a run cannot have beside it
	Help     string   // what a run with the workload has, for example "consumer groups"
	// Conflict returns why a run cannot have the workload, or "".
	Conflict func(Conditions) string
}

// Options returns the workloads that only some runs have.
func Options() (all []Option) {
	for _, e := range entries {
		if e.isOptional() {
			all = append(all, Option{e.name, e.excludes, e.help, e.conflictWith})
		}
	}
	return all
}

// onlyWithinGuarantees is the conflict of workloads whose checks need all committed records.
func onlyWithinGuarantees(c Conditions) string {
	if c.ExceedsGuarantees {
		return "its checks assume that no committed record is lost"
	}
	return ""
}

// onlyWithAllMetadata is the conflict of workloads that check changes of the metadata.
func onlyWithAllMetadata(c Conditions) string {
	if c.LosesMetadata {
		return "its checks assume that no change of the metadata is lost"
	}
	return ""
}

// Draw adds the optional workloads of a seed, and those that forced names. It leaves out those that conflict with
// the conditions, and in a small run all that are not forced.
func (k *Params) Draw(seed uint64, c Conditions, forced []string) {
	var excluded []string
	isForced := func(name string) bool { return slices.Contains(forced, name) }
	for _, e := range slices.Backward(entries) {
		isAllowed := !c.Small && !slices.Contains(excluded, e.name) && !slices.ContainsFunc(e.excludes, isForced)
		if e.draw != nil && e.conflictWith(c) == "" && (isForced(e.name) || isAllowed) {
			e.draw(k, seed, c, isForced(e.name))
		}
		if !e.in(k).IsZero() {
			excluded = append(excluded, e.excludes...)
		}
	}
}

// Settings returns the settings of the brokers that the workloads need.
func (k Params) Settings(c cluster.Params) (all []config.Setting) {
	for _, e := range k.used() {
		if e.settings != nil {
			all = append(all, e.settings(k, c)...)
		}
	}
	return all
}

// Simplifications returns functions that each remove an optional workload or set a parameter to a simple value.
// They may be applied in any combination and order.
func (k Params) Simplifications() []func(*Params) {
	all := []func(*Params){
		func(k *Params) { k.SlowReaders = 0 },
		func(k *Params) { k.Retention = 0 },
		func(k *Params) { k.SegmentBytes, k.IndexInterval = 1<<20, 4096 },
	}
	for _, e := range k.used() {
		if e.simplifications != nil {
			for _, set := range e.simplifications(k) {
				all = append(all, e.unlessRemoved(set))
			}
		}
		if e.isOptional() {
			all = append(all, e.removeFrom)
		}
	}
	return all
}

// unlessRemoved returns a function that calls set if the run still has the workload.
func (e entry) unlessRemoved(set func(*Params)) func(*Params) {
	return func(k *Params) {
		if !e.in(k).IsZero() {
			set(k)
		}
	}
}

func (e entry) removeFrom(k *Params) {
	e.in(k).SetZero()
	if e.remove != nil {
		e.remove(k)
	}
}

// Reductions returns the ways to make the workloads smaller.
func Reductions() (all []Reduction) {
	for _, e := range entries {
		all = append(all, e.reductions...)
	}
	return append(all,
		func(k *Params, i int) bool { return Reduce(&k.Topics, i, 1) },
		func(k *Params, i int) bool { return Reduce(&k.Partitions, i, 1) })
}

// Reduce makes a number smaller, down to minimum: by three quarters (i=0), by a half (1), or by an eighth (2).
// It returns false if it changes nothing.
func Reduce[T int | int32 | int64](n *T, i int, minimum T) bool {
	if *n <= minimum || i >= 3 {
		return false
	}
	*n = max(minimum, *n-max(1, []T{*n / 4 * 3, *n / 2, *n / 8}[i]))
	return true
}
