package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"odradek/faults"
	"odradek/sim/campaign"
	"odradek/sim/sweep"
	"odradek/sim/workload"
)

// simFlagGroups are the headings in the help of sim.
var simFlagGroups = []kong.Group{
	{Key: "seeds", Title: "Which seeds:"},
	{Key: "run", Title: "What happens in a run:"},
	{Key: "failure", Title: "After a failure:"},
	{Key: "output", Title: "Output:"},
	{Key: "speed", Title: "Speed of the simulator:"},
}

// workloadFlags returns a flag for each optional workload, which adds it to every run.
func workloadFlags() kong.Plugins {
	var fields []reflect.StructField
	for i, w := range workload.Options() {
		tag := fmt.Sprintf(`name:%q group:"run" help:"In every run: %s."`, w.Name, w.Help)
		fields = append(fields, reflect.StructField{
			Name: fmt.Sprintf("Workload%d", i), Type: reflect.TypeFor[bool](), Tag: reflect.StructTag(tag),
		})
	}
	return kong.Plugins{reflect.New(reflect.StructOf(fields)).Interface()}
}

// flagSet has the names of the flags on a command line.
type flagSet []string

func flagsOf(parsed *kong.Context) (names flagSet) {
	for _, p := range parsed.Path {
		if p.Flag != nil && parsed.FlagValue(p.Flag) != false {
			names = append(names, p.Flag.Name)
		}
	}
	return names
}

func (f flagSet) has(name string) bool { return slices.Contains(f, name) }

// flagRule says that some flags cannot take effect if a condition holds.
type flagRule struct {
	applies bool
	flags   string // separated by spaces
	reason  string // follows the name of the flag
}

// checkFlags returns an error if a flag cannot take effect.
func (c *simCmd) checkFlags(flags flagSet, s sweep.Spec) error {
	oneSeed := c.Seed != nil
	drawn := "campaign journal small " + strings.Join(s.Forced.Workloads, " ")
	notForSpeed := slices.DeleteFunc(slices.Clone(flags), flagSet{"speed", "profile"}.has)
	for _, rule := range []flagRule{
		{c.Speed != "", strings.Join(notForSpeed, " "), "has no effect with --speed, which has its own runs"},
		{oneSeed, "seeds for shard jobs keep-going", "has no effect with --seed, which is a single run"},
		{!oneSeed, "history inputs", "is about a single run: add --seed"},
		{!c.Shrink, "shrink-runs", "has no effect without --shrink"},
		{s.Params != nil, drawn, "has no effect with --params, which replaces all that is drawn but the faults"},
		{c.Jobs > 1, "logs trace profile", "needs the runs in one process: remove --jobs"},
		{s.Campaign.ExceedsGuarantees() && !oneSeed, "for keep-going shrink report junit json hashes coverage",
			fmt.Sprintf("needs --seed: a sweep of %v only looks for a seed that loses records", s.Campaign)},
	} {
		for name := range strings.FieldsSeq(rule.flags) {
			if rule.applies && flags.has(name) {
				return fmt.Errorf("--%s %s", name, rule.reason)
			}
		}
	}
	if c.ShrinkRuns < 1 || (flags.has("for") && c.For <= 0) {
		return errors.New("--shrink-runs and --for must be above 0")
	}
	return s.Forced.Check(s.Campaign)
}

// spec returns the runs that the flags describe, or an error if they do not go together.
func (c *simCmd) spec(flags flagSet) (s sweep.Spec, err error) {
	s = sweep.Spec{NoInvariants: c.NoInvariants}
	s.Forced = campaign.Forced{Journal: c.Journal, Small: c.Small}
	for _, w := range workload.Options() {
		if flags.has(w.Name) {
			s.Forced.Workloads = append(s.Forced.Workloads, w.Name)
		}
	}
	s.Campaign, err = campaign.Parse(c.Campaign)
	if err != nil {
		return s, err
	}
	if flags.has("params") {
		k, err := campaign.ParseParams(textOrFile(c.Params))
		if err != nil {
			return s, fmt.Errorf("--params: %w; give JSON as --inputs prints it, or a file with it", err)
		}
		s.Params, s.Campaign = &k, k.Campaign
	}
	if c.Plan != nil {
		plan, err := faults.Parse(textOrFile(*c.Plan))
		if err != nil {
			return s, fmt.Errorf("--plan: %w; give faults as --inputs prints them, or a file with them", err)
		}
		for _, f := range plan {
			if f.Kind.IsForApplications() {
				return s, fmt.Errorf("--plan: remove %q: only kafkatest and `odradek dev` have this kind of fault", f)
			}
		}
		s.Plan = append(faults.Plan{}, plan...)
	}
	if c.Logs {
		s.LogTo = os.Stdout
	}
	if c.Trace {
		s.TraceTo = os.Stdout
	}
	if err := c.checkFlags(flags, s); err != nil {
		return s, err
	}
	return s, c.checkPlan(s)
}

// checkPlan returns an error if a fault of --plan names a node that no run has. If the cluster depends on the
// seed, runs ignore the faults of the nodes that they lack.
func (c *simCmd) checkPlan(s sweep.Spec) error {
	nodes := campaign.MaxNodes
	switch {
	case s.Params != nil:
		nodes = s.Params.Cluster.Nodes()
	case c.Seed != nil:
		nodes = s.Campaign.Draw(*c.Seed, s.Forced).Cluster.Nodes()
	}
	for _, f := range s.Plan {
		if f.Kind != faults.Reset && max(f.On, f.To) >= nodes {
			return fmt.Errorf("--plan: %q cannot happen: the last node of the cluster is node %d", f, nodes-1)
		}
	}
	return nil
}

// textOrFile returns the content of the file named by argument, or the argument itself if there
// is no such file.
func textOrFile(argument string) string {
	text, err := os.ReadFile(argument)
	if err != nil {
		return argument
	}
	return string(text)
}

// seeds returns the seeds that the flags select.
func (c *simCmd) seeds() (sweep.Range, error) {
	if c.Seed != nil {
		return sweep.Range{First: *c.Seed, End: *c.Seed + 1}, nil
	}
	seeds, ok := sweep.ParseRange(cmp.Or(c.Seeds, "0..100"))
	if !ok {
		return seeds, fmt.Errorf("--seeds %s is not a range such as 0..100; one seed is run with --seed", c.Seeds)
	}
	if c.For > 0 && (c.Seeds == "" || seeds.Count() == 0) {
		seeds.End = sweep.Endless
	}
	switch {
	case seeds.Count() == 0:
		return seeds, fmt.Errorf("--seeds %s is empty, because the end is not included", c.Seeds)
	case c.Shard == "":
		return seeds, nil
	case seeds.End == sweep.Endless:
		return seeds, errors.New("--shard needs a last seed: add --seeds A..B")
	}
	return seeds.Shard(c.Shard)
}
