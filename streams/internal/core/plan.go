package core

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
)

// Plan is a topology on a cluster: its stages and their tasks.
type Plan struct {
	*Topology
	Stages     []*Stage             // ordered by their first topic
	Tasks      []TaskSpec           // indexed by TaskID
	Partitions map[string]int32     // of all topics, internal ones included
	TopicIDs   map[string][16]byte  // filled by the code that creates the internal topics
	Limits     map[string]Limits    // of the topics that are written; filled by the same code
	Senders    map[*Source][]TaskID // the tasks whose watermarks the readers of a repartition topic wait for
	Version    *Version
	Earlier    Versions // must be complete when the first tasks are assigned
	graph      *graph
}

// Stage is a set of sources that are processed together, with their stores.
type Stage struct {
	Sources    []*Source // in the order of their declaration
	Stores     []*StoreSpec
	Partitions int32
	FirstTask  TaskID // that of partition 0; the others follow
	Timers     []*Timer
	IsOrdered  bool  // its tasks wait for their slowest input
	depth      int32 // the most repartitionings that lead to it
}

// TaskID identifies a task among instances with the same Plan.Layout.
type TaskID int

// TaskSpec is a partition of a stage.
type TaskSpec struct {
	Stage     *Stage
	Partition int32
}

// Inputs returns the partitions that the task processes.
func (t TaskSpec) Inputs() (inputs []Partition) {
	for _, s := range t.Stage.Sources {
		inputs = append(inputs, Partition{s.Topic, t.Partition})
	}
	return inputs
}

// ExternalTopics returns the topics that the application uses and does not create, in order.
func (t *Topology) ExternalTopics() (topics []string) {
	for _, s := range t.Sources {
		topics = append(topics, s.Topic)
	}
	for _, s := range t.Sinks {
		topics = append(topics, s.Topic)
	}
	internal := t.Schemas()
	slices.Sort(topics)
	return slices.DeleteFunc(slices.Compact(topics), func(topic string) bool { return internal[topic] != Schema{} })
}

// Check returns the mistakes that show without a cluster.
func (t *Topology) Check() error {
	t.Finish()
	if len(t.Sources) == 0 {
		return fmt.Errorf("application %s reads no topic: call Stream or Table", t.Name)
	}
	return errors.Join(t.Mistakes...)
}

// NewPlan divides a topology into tasks. partitions returns the count of an external topic.
func NewPlan(t *Topology, partitions func(topic string) int32) (*Plan, error) {
	if err := t.Check(); err != nil {
		return nil, err
	}
	p := &Plan{
		Topology: t, Partitions: map[string]int32{}, TopicIDs: map[string][16]byte{}, Limits: map[string]Limits{},
		Senders: map[*Source][]TaskID{},
	}
	for _, topic := range t.ExternalTopics() {
		p.Partitions[topic] = partitions(topic)
	}
	for _, s := range t.Sources {
		p.Stages = append(p.Stages, &Stage{Sources: []*Source{s}, Partitions: p.Partitions[s.Topic]})
	}
	for _, link := range t.Links {
		for _, s := range link.Sources[1:] {
			if err := p.mergeStages(link.Sources[0], s); err != nil {
				return nil, fmt.Errorf("%v: %w", link.Operator, err)
			}
		}
	}
	p.sizeInternalTopics()
	p.numberTasks()
	p.planOrder()
	p.graph = newGraph(t)
	p.Version = p.describe()
	return p, nil
}

// StageOf returns the stage that reads a source.
func (p *Plan) StageOf(s *Source) *Stage {
	return p.Stages[slices.IndexFunc(p.Stages, func(stage *Stage) bool { return slices.Contains(stage.Sources, s) })]
}

func (p *Plan) mergeStages(left, right *Source) error {
	a, b := p.StageOf(left), p.StageOf(right)
	if a == b {
		return nil
	}
	if a.Partitions != b.Partitions && a.Partitions != 0 && b.Partitions != 0 {
		return fmt.Errorf("%s has %d partitions, %s %d: call Repartition on one of them",
			left.Topic, a.Partitions, right.Topic, b.Partitions)
	}
	a.Partitions = max(a.Partitions, b.Partitions)
	a.Sources = append(a.Sources, b.Sources...)
	slices.SortFunc(a.Sources, func(x, y *Source) int {
		return slices.Index(p.Sources, x) - slices.Index(p.Sources, y)
	})
	p.Stages = slices.DeleteFunc(p.Stages, func(s *Stage) bool { return s == b })
	return nil
}

// sizeInternalTopics gives internal topics the partition count of their stage. A stage without
// external topics gets the highest count of those that its records come from.
func (p *Plan) sizeInternalTopics() {
	for _, stage := range p.Stages {
		stage.Partitions = cmp.Or(stage.Partitions, p.mostPartitions(stage.Sources))
		for _, s := range stage.Sources {
			p.Partitions[s.Topic] = stage.Partitions
		}
	}
	for _, store := range p.Stores {
		stage := p.StageOf(store.Source)
		stage.Stores = append(stage.Stores, store)
		p.Partitions[store.Changelog] = stage.Partitions
	}
	if len(p.Stores) > 0 {
		p.Partitions[p.ProgressPartition().Topic] = 1
	}
}

func (p *Plan) mostPartitions(sources []*Source) (most int32) {
	for _, s := range sources {
		if s.IsInternal() {
			most = max(most, p.mostPartitions(s.Upstream))
		} else {
			most = max(most, p.Partitions[s.Topic])
		}
	}
	return most
}

func (p *Plan) numberTasks() {
	slices.SortFunc(p.Stages, func(a, b *Stage) int { return slices.Compare(a.topics(), b.topics()) })
	for _, stage := range p.Stages {
		stage.FirstTask = TaskID(len(p.Tasks))
		for i := range stage.Partitions {
			p.Tasks = append(p.Tasks, TaskSpec{stage, i})
		}
	}
}

// topics returns the sources and changelogs in order.
func (s *Stage) topics() (topics []string) {
	for _, source := range s.Sources {
		topics = append(topics, source.Topic)
	}
	for _, store := range s.Stores {
		topics = append(topics, store.Changelog)
	}
	slices.Sort(topics)
	return topics
}

// Layout describes the tasks and the version. Instances can work together only if their layouts are equal.
func (p *Plan) Layout() (layout string) {
	for _, stage := range p.Stages {
		layout += fmt.Sprintln(stage.topics(), stage.Partitions)
	}
	return layout + p.Version.ID
}
