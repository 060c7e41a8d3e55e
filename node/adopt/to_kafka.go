package adopt

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"

	"odradek/node/config"
	"odradek/node/controller/metalog"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/storage"
	"odradek/node/storage/diskio"
	"odradek/node/storage/manifest"
	"odradek/node/storage/recovery"
	"odradek/node/storage/segment"
)

// metadataTopicID is the id that Kafka gives __cluster_metadata.
var metadataTopicID = env.UUID{15: 1}

// ToKafka plans the way back for a node in the state OfOdradek, which need not have been adopted. If it is running, its
// logs are not checked, and the plan must not be applied.
func ToKafka(t *env.Task, b *config.Broker, isRunning bool) (*Plan, error) {
	if err := metalog.RefuseNewerFormats(t, b, true); err != nil {
		return nil, err
	}
	p, err := newPlan(t, b)
	if err != nil {
		return nil, err
	}
	files, err := listIfExists(t, metadataLog(b))
	if err != nil {
		return nil, err
	}
	hasRun := func(d *directory) bool {
		history, err := quorum.ReadHistory(t, d.path) // it outlasts the loss of the metadata log
		return err != nil || history.End() > 0 ||
			hasEntry(d.entries, manifest.FileName) || !hasEntry(d.entries, logdir.KeptKafkaFiles)
	}
	if !quorum.HasCheckpoint(files) && !slices.ContainsFunc(p.dirs, hasRun) {
		p.apply = p.handOver // the kept files are current
		return p, cmp.Or(p.checkMarker(t, keptMetadataDir(b)), p.listLogs(t, nil))
	}
	log, err := p.readOwnMetadata(t)
	if err != nil {
		return nil, fmt.Errorf("%s: %w. %s", metadataLog(b), err, restartOdradek)
	}
	p.checkTopics()
	p.checkVoters(log.Voters)
	p.checkOwnFeatures()
	if isRunning {
		return p, p.listLogs(t, nil)
	}
	if log.Damage != "" {
		p.add(incompleteOdradekLog, fmt.Sprintf("%s (%s)", metadataLog(b), log.Damage))
	}
	p.apply = func(t *env.Task) error { return p.export(t, log) }
	return p, p.readOwnLogs(t)
}

func (p *Plan) readOwnMetadata(t *env.Task) (quorum.Copy, error) {
	metadata := newKafkaMetadata(p.image)
	return quorum.ReadCopy(t, metadataLog(p.config), func(_ int64, values [][]byte) (err error) {
		for _, value := range values {
			err = cmp.Or(err, metadata.apply(value))
		}
		return err
	})
}

// checkOwnFeatures reports what only Odradek has.
func (p *Plan) checkOwnFeatures() {
	if p.config.Text(config.OdradekRemoteURL) != "" {
		p.add(objectStore, fmt.Sprint(config.OdradekRemoteURL))
	}
	for topic := range p.image.Topics() {
		for _, partition := range topic.Partitions {
			if topic.RemoteLog(partition.Index).IsDownloading {
				p.add(incompleteOdradekLog, logdir.DirName(topic.Name, partition.Index)+" (being restored)")
			}
		}
	}
	for _, d := range p.dirs {
		for _, e := range d.entries {
			if e.Dir && hasReplicasIn(p.config, d.path) && isForeign(e) {
				p.add(foreignDirectory, path.Join(d.path, e.Name))
			}
		}
	}
}

// isForeign reports whether a directory in a log directory is unknown to Kafka, and stays after the way back.
func isForeign(e env.Entry) bool {
	_, isPartition := partitionOf(e)
	isRenamed := storage.IsRenamed(e.Name) || isMove(e.Name)
	isKnown := slices.Contains([]string{logdir.MetadataLog, logdir.KeptKafkaFiles, "remote-log-index-cache"}, e.Name)
	return logdir.IsKeptLog(e.Name) || (!isPartition && !isRenamed && !isKnown)
}

// expectedLogs returns what the manifest of a directory says about the replicas of this node. Kafka has no manifest,
// and would not notice a loss.
func (p *Plan) expectedLogs(t *env.Task, d *directory) (map[string]manifest.ExpectedLog, error) {
	logs, _, err := storage.ExpectedLogs(t, d.path)
	maps.DeleteFunc(logs, func(name string, x manifest.ExpectedLog) bool {
		partition, _ := partitionOf(env.Entry{Name: name, Dir: true})
		return !x.HasRecords() || !p.isAssigned(partition) || p.image.TopicByID(x.TopicID) == nil
	})
	return logs, err
}

func (p *Plan) readOwnLogs(t *env.Task) error {
	if err := p.listLogs(t, &uncleanOdradek); err != nil {
		return err
	}
	for _, d := range p.dirs {
		if !hasEntry(d.entries, logdir.CleanShutdownFile) {
			continue
		}
		expected, err := p.expectedLogs(t, d)
		if err != nil {
			return err
		}
		for _, name := range slices.Sorted(maps.Keys(expected)) {
			if !p.hasLog[name] {
				p.add(incompleteOdradekLog, path.Join(d.path, name)+" (missing)")
			}
		}
		for _, l := range d.logs {
			err := l.checkOwnFiles(t, expected[path.Base(l.dir)])
			if !p.isAssigned(l.name) {
				continue // no start would repair it
			}
			if err := p.addIfIncomplete(incompleteOdradekLog, l, err); err != nil {
				return err
			}
		}
	}
	return nil
}

// isAssigned reports whether the metadata give this node a replica of a partition.
func (p *Plan) isAssigned(name partitionName) bool {
	topic := p.image.Topic(name.topic)
	if topic == nil || topic.Partition(name.index) == nil {
		return false
	}
	return slices.Contains(topic.Partition(name.index).Replicas, p.config.NodeID)
}

// export writes the kept files again, and hands them over. Until then Odradek can start.
func (p *Plan) export(t *env.Task, log quorum.Copy) error {
	for _, d := range p.dirs {
		if err := p.exportDir(t, d); err != nil {
			return err
		}
	}
	dir := path.Join(keptMetadataDir(p.config), logdir.MetadataLog)
	if err := makeEmptyDir(t, dir); err != nil {
		return err
	}
	x := quorum.KafkaExport{
		Copy: log, IsStatic: !p.config.HasDynamicQuorum(),
		Convert: recordForKafka, NoOp: meta.Encode(nil, &meta.NoOpRecord{}),
	}
	if p.config.IsController() { // a broker cannot know whether the quorum is static: it copies the log again
		if err := x.Write(t, metadataLog(p.config), dir); err != nil {
			return err
		}
	}
	file := path.Join(dir, recovery.MetadataFile)
	if err := diskio.ReplaceFile(t, file, recovery.EncodeMetadata(metadataTopicID)); err != nil {
		return err
	}
	return p.handOver(t)
}

func (p *Plan) exportDir(t *env.Task, d *directory) error {
	if err := makeEmptyDir(t, d.kept()); err != nil {
		return err
	}
	d.properties.Level = 0
	err := diskio.ReplaceFile(t, path.Join(d.kept(), logdir.MetaPropertiesFile), d.properties.Encode())
	if err != nil || !hasReplicasIn(p.config, d.path) {
		return err
	}
	for _, l := range d.logs {
		if len(l.segments) > 0 {
			continue
		}
		first := segment.FileName(l.point.Start, segment.LogSuffix) // for Kafka its name is the end of the log
		if err := diskio.ReplaceFile(t, path.Join(l.dir, first), nil); err != nil {
			return err
		}
	}
	if b := p.image.Broker(p.config.NodeID); b != nil { // with another epoch Kafka removes the broker from all ELRs
		file := path.Join(d.kept(), logdir.CleanShutdownFile)
		if err := diskio.ReplaceFile(t, file, logdir.EncodeCleanShutdown(b.Epoch)); err != nil {
			return err
		}
	}
	return d.writeOffsets(t)
}

// handOver replaces the files of Odradek by the kept ones.
func (p *Plan) handOver(t *env.Task) error {
	if err := lockKafkaOut(t, p.config); err != nil {
		return err
	}
	if err := p.begin(t); err != nil {
		return err
	}
	return Restore(t, p.config)
}
