package adopt

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/storage"
	"odradek/node/storage/diskio"
)

// Severity says what a Finding means for a Plan.
type Severity string

// The severities.
const (
	Refused Severity = "refused" // the plan cannot be applied
	Lost    Severity = "lost"    // something will not exist, or have no effect
	Note    Severity = "note"
)

// Finding is a problem of a node, for the operator.
type Finding struct {
	Severity        Severity
	Problem, Remedy string
	Subjects        []string // directories, topics or configs
}

// maxSubjects is how many subjects of a finding are shown.
const maxSubjects = 10

func (f Finding) String() string {
	subjects := strings.Join(f.Subjects[:min(len(f.Subjects), maxSubjects)], ", ")
	if more := len(f.Subjects) - maxSubjects; more > 0 {
		subjects += fmt.Sprintf(" and %d more", more)
	}
	return fmt.Sprintf("%s: %s: %s\n  %s", f.Severity, f.Problem, subjects, f.Remedy)
}

// Plan is what was found on a node, and how to convert it.
type Plan struct {
	Findings []Finding

	config *config.Broker
	dirs   []*directory
	hasLog map[string]bool // by the name of its directory
	image  *meta.Image     // at the end of the metadata log of this node
	end    quorum.LogEnd   // of the metadata log of Kafka; zero on the way back
	apply  func(*env.Task) error
}

// directory is a log directory, or the metadata directory.
type directory struct {
	path       string
	properties logdir.MetaProperties
	entries    []env.Entry
	logs       []*partitionLog
}

func hasEntry(entries []env.Entry, name string) bool {
	return slices.ContainsFunc(entries, func(e env.Entry) bool { return e.Name == name })
}

// add adds a subject to a finding.
func (p *Plan) add(f Finding, subject string) {
	at := slices.IndexFunc(p.Findings, func(x Finding) bool { return x.Problem == f.Problem })
	if at < 0 {
		at, p.Findings = len(p.Findings), append(p.Findings, f)
	}
	p.Findings[at].Subjects = append(p.Findings[at].Subjects, subject)
}

// ErrRefused is the error of a plan with a finding that is Refused.
var ErrRefused = errors.New("the node is refused, and was not changed")

// Check returns ErrRefused if the plan cannot be applied.
func (p *Plan) Check() error {
	if slices.ContainsFunc(p.Findings, func(f Finding) bool { return f.Severity == Refused }) {
		return ErrRefused
	}
	return nil
}

// Apply converts the node, which must have been stopped since the plan was made.
func (p *Plan) Apply(t *env.Task) error {
	if err := p.Check(); err != nil {
		return err
	}
	return p.apply(t)
}

// Summary describes the node. The ends of the metadata logs show controllers that are older than their brokers.
func (p *Plan) Summary() string {
	logs, bytes := 0, int64(0)
	for _, d := range p.dirs {
		logs += len(d.logs)
		for _, l := range d.logs {
			for _, s := range l.segments {
				bytes += s.Size
			}
		}
	}
	text := fmt.Sprintf("Node %d of cluster %s: %d replicas, %d bytes of records.",
		p.config.NodeID, p.dirs[0].properties.ClusterID, logs, bytes)
	if p.end.Offset > 0 {
		text += fmt.Sprintf("\nIts metadata end at epoch %d, offset %d.", p.end.Epoch, p.end.Offset)
	}
	return text
}

// newPlan lists the directories of a node, and checks that they belong to it.
func newPlan(t *env.Task, b *config.Broker) (*Plan, error) {
	p := &Plan{config: b, image: meta.NewImage()}
	cluster := b.ClusterID
	for _, dir := range logdir.AllDirs(b) {
		properties, err := logdir.PeekMetaProperties(t, dir, b.NodeID)
		if errors.Is(err, env.ErrNotExist) && !hasReplicasIn(b, dir) && dir != b.MetadataDir() {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("%w. Mount all directories of the node, and name no others in log.dirs", err)
		}
		if properties.NodeID != b.NodeID || (cluster != "" && properties.ClusterID != cluster) {
			return nil, fmt.Errorf("%s belongs to node %d of cluster %s: correct node.id, cluster.id or log.dirs",
				dir, properties.NodeID, properties.ClusterID)
		}
		cluster = properties.ClusterID
		entries, err := diskio.List(t, dir)
		if err != nil {
			return nil, err
		}
		p.dirs = append(p.dirs, &directory{path: dir, properties: properties, entries: entries})
	}
	return p, nil
}

func hasReplicasIn(b *config.Broker, dir string) bool {
	return b.IsBroker() && slices.Contains(b.LogDirs, dir)
}

// metadataLog returns the directory with the files of the metadata log.
func metadataLog(b *config.Broker) string { return path.Join(b.MetadataDir(), logdir.MetadataLog) }

// listLogs lists the partitions of all directories, and reports what is in the way. unclean is the finding for a
// directory that was not closed; the node may be running if it is nil.
func (p *Plan) listLogs(t *env.Task, unclean *Finding) error {
	p.hasLog = map[string]bool{}
	for _, d := range p.dirs {
		if !hasReplicasIn(p.config, d.path) {
			continue
		}
		if unclean != nil && !hasEntry(d.entries, logdir.CleanShutdownFile) {
			p.add(*unclean, d.path)
		}
		for _, e := range d.entries {
			if e.Dir && (isMove(e.Name) || p.hasLog[e.Name]) {
				p.add(movingReplica, path.Join(d.path, e.Name))
			}
			if e.Name == logdir.MetadataLog && d.path != p.config.MetadataDir() {
				p.add(secondMetadataLog, d.path)
			}
			key, isPartition := partitionOf(e)
			if !isPartition {
				continue
			}
			p.hasLog[e.Name] = true
			l, err := listLog(t, path.Join(d.path, e.Name), key)
			if err == nil {
				d.logs = append(d.logs, l)
			} else if !errors.Is(err, env.ErrNotExist) {
				return err
			}
		}
	}
	if registered := p.image.Broker(p.config.NodeID); registered != nil {
		for _, id := range registered.LogDirs {
			isUsed := func(d *directory) bool {
				return d.properties.DirectoryID == id && hasReplicasIn(p.config, d.path)
			}
			if !slices.ContainsFunc(p.dirs, isUsed) {
				p.add(missingLogDir, id.String())
			}
		}
	}
	return nil
}

// isMove reports whether a directory is the target of a move of Kafka or Odradek.
func isMove(name string) bool { return strings.HasSuffix(name, "-future") || logdir.IsMoveDir(name) }

// partitionName is a partition as Kafka's files name it.
type partitionName struct {
	topic string
	index int32
}

// partitionOf returns the partition whose log is an entry of a log directory.
func partitionOf(e env.Entry) (_ partitionName, ok bool) {
	at := strings.LastIndexByte(e.Name, '-')
	index, err := strconv.ParseInt(e.Name[at+1:], 10, 32)
	if !e.Dir || at <= 0 || err != nil || e.Name == logdir.MetadataLog || storage.IsDeleted(e.Name) {
		return partitionName{}, false
	}
	return partitionName{e.Name[:at], int32(index)}, true
}

// topicConfigs returns a function that returns the effective configuration of a topic.
func (p *Plan) topicConfigs() func(name string) config.Topic {
	own := p.image.Configs(meta.ResourceBroker, strconv.Itoa(int(p.config.NodeID)))
	b := p.config.WithDynamic(p.image.Configs(meta.ResourceBroker, "").Map(), own.Map())
	return func(name string) config.Topic { return b.Topic(p.image.Configs(meta.ResourceTopic, name).Map()) }
}
