package adopt

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/storage/diskio"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// firstMetadataVersion is the lowest level of metadata.version of Kafka 4.0.
const firstMetadataVersion = 22

// FromKafka plans the adoption of a node in the state OfKafka. If Kafka is running, the ends of its logs are not
// checked, and the plan must not be applied.
func FromKafka(t *env.Task, b *config.Broker, isRunning bool) (*Plan, error) {
	p, err := newPlan(t, b)
	if err != nil {
		return nil, err
	}
	metadata := newKafkaMetadata(p.image)
	log, err := quorum.ReadKafkaLog(t, metadataLog(b), metadata.replay)
	if err != nil {
		return nil, fmt.Errorf("%s is damaged, or not of Kafka 4.0 to 4.4: %w", metadataLog(b), err)
	}
	p.end = log.End
	for _, owner := range metadata.owners() {
		p.add(delegationTokens, owner)
	}
	p.checkFeatures()
	p.checkTopics()
	p.checkConfigs()
	log.Voters = p.checkVoters(log.Voters)
	unclean := &uncleanKafka
	if isRunning {
		unclean = nil
	} else if err := p.checkMetadataEnd(t, log.End.Offset); err != nil {
		return nil, err
	}
	if err := p.listLogs(t, unclean); err != nil {
		return nil, err
	}
	for _, d := range p.dirs {
		if err := p.readKafkaLogs(t, d); err != nil {
			return nil, err
		}
	}
	p.checkStreamsGroups(t)
	p.apply = func(t *env.Task) error { return p.takeOver(t, log) }
	return p, nil
}

// checkMetadataEnd refuses a metadata log whose files go on after what could be read, or once did. Kafka names a
// producer snapshot after the end at each clean stop, and deletes it when it truncates the log.
func (p *Plan) checkMetadataEnd(t *env.Task, read int64) error {
	l, err := listLog(t, metadataLog(p.config), partitionName{})
	if err != nil {
		return err
	}
	end, err := l.readEnd(t)
	for _, e := range l.entries {
		if offset, ok := segment.ParseFileName(e.Name, producers.SnapshotSuffix); ok {
			end = max(end, offset)
		}
	}
	if err == nil && end > read {
		err = endsEarly(read, end)
	}
	return p.addIfIncomplete(incompleteKafkaMetadata, l, err)
}

// addIfIncomplete turns errIncomplete into a finding, and returns other errors.
func (p *Plan) addIfIncomplete(f Finding, l *partitionLog, err error) error {
	if errors.Is(err, errIncomplete) {
		p.add(f, fmt.Sprintf("%s (%v)", l.dir, err))
	} else if err != nil {
		return fmt.Errorf("%s: %w", l.dir, err)
	}
	return nil
}

func (p *Plan) checkFeatures() {
	if p.image.Version() < 0 {
		return // the node has not copied the metadata yet
	}
	for f := range p.image.FinalizedFeatures() {
		supports := func(s meta.FeatureRange) bool { return s.Name == f.Name && f.Max <= s.Max }
		switch subject := fmt.Sprintf("%s=%d", f.Name, f.Max); {
		case !slices.ContainsFunc(meta.SupportedFeatures(meta.LatestLevel), supports):
			p.add(unknownFeature, subject)
		case f.Name == "metadata.version" && f.Max < firstMetadataVersion:
			p.add(oldMetadata, subject)
		}
	}
	if p.image.FeatureLevel("eligible.leader.replicas.version") == 0 {
		p.add(withoutELR, "eligible.leader.replicas.version=0")
	}
	if count, first := p.image.PartitionsWithoutEligibleReplica(); count > 0 {
		p.add(noEligibleReplica, first)
	}
}

func (p *Plan) checkTopics() {
	configOf := p.topicConfigs()
	for topic := range p.image.Topics() {
		if configOf(topic.Name).Tiering.IsEnabled || topic.HasTiered() {
			p.add(tieredTopic, topic.Name)
		}
	}
}

func (p *Plan) checkConfigs() {
	for r := range p.image.Records() {
		c, ok := r.(*meta.ConfigRecord)
		if !ok || c.Value == nil {
			continue
		}
		resource := kmsg.ConfigResourceType(c.ResourceType)
		if p.config.IgnoredDynamic(resource, c.Name) != "" {
			p.add(ignoredConfig, c.Name+" of "+c.Resource())
		} else if err := config.CheckStored(resource, c.Name, *c.Value); err != nil {
			p.add(invalidConfig, fmt.Sprintf("%s (%v)", c.Resource(), err))
		}
	}
}

// checkVoters compares the voters of the log, which may be nil, with the configuration, and returns those that count.
func (p *Plan) checkVoters(inLog []quorum.Voter) []quorum.Voter {
	var configured []quorum.Voter
	for _, v := range p.config.Voters {
		configured = append(configured, quorum.Voter{ID: v.ID})
	}
	switch {
	case !p.config.IsController():
		return nil
	case inLog == nil && configured == nil && p.image.Version() >= 0:
		p.add(unknownVoters, metadataLog(p.config))
	case inLog == nil:
		return configured
	case configured != nil && !slices.Equal(idsOf(inLog), idsOf(configured)):
		p.add(otherVoters, fmt.Sprint(idsOf(inLog)))
	}
	return inLog
}

func idsOf(voters []quorum.Voter) (ids []int32) {
	for _, v := range voters {
		ids = append(ids, v.ID)
	}
	slices.Sort(ids)
	return ids
}

// readKafkaLogs checks the logs of a directory. If it was closed, it also finds their recovery points.
func (p *Plan) readKafkaLogs(t *env.Task, d *directory) error {
	withRecords, err := d.readOffsets(t)
	if err != nil {
		return err
	}
	isClosed := hasEntry(d.entries, logdir.CleanShutdownFile)
	for _, name := range withRecords {
		if isClosed && hasReplicasIn(p.config, d.path) && !p.hasLog[name] {
			p.add(missingReplica, path.Join(d.path, name))
		}
	}
	for _, l := range d.logs {
		if l.readFirstHeaders(t) != nil {
			p.add(oldRecordFormat, path.Base(l.dir))
		} else if isClosed {
			if err := p.addIfIncomplete(incompleteKafkaLog, l, l.completePoint(t)); err != nil {
				return err
			}
		}
	}
	return nil
}

// takeOver makes a node of Kafka one of Odradek.
func (p *Plan) takeOver(t *env.Task, log quorum.KafkaLog) error {
	for _, d := range p.dirs {
		if err := remove(t, d.path, logdir.KeptKafkaFiles); err != nil { // Restore must not find older ones
			return err
		}
	}
	if err := p.begin(t); err != nil {
		return err
	}
	for _, d := range p.dirs {
		if err := d.copyKafkaFiles(t); err != nil {
			return err
		}
	}
	if err := lockKafkaOut(t, p.config); err != nil {
		return err
	}
	for _, d := range p.dirs {
		if err := p.takeOverDir(t, d); err != nil {
			return err
		}
	}
	if err := p.writeMetadata(t, log); err != nil {
		return err
	}
	return move(t, p.config.MetadataDir(), keptMetadataDir(p.config), MarkerFile)
}

// copyKafkaFiles keeps the files that Odradek changes.
func (d *directory) copyKafkaFiles(t *env.Task) error {
	if err := makeEmptyDir(t, d.kept()); err != nil {
		return err
	}
	for _, name := range []string{bootstrapFile, logdir.MetaPropertiesFile, logdir.CleanShutdownFile} {
		if !hasEntry(d.entries, name) {
			continue
		}
		data, err := diskio.ReadFile(t, path.Join(d.path, name))
		if err == nil {
			err = diskio.ReplaceFile(t, path.Join(d.kept(), name), data)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (p *Plan) takeOverDir(t *env.Task, d *directory) error {
	if err := d.discardOwnFiles(t); err != nil {
		return err
	}
	configOf := p.topicConfigs()
	for _, l := range d.logs {
		if err := l.writeOwnFiles(t, configOf(l.name.topic).Compact); err != nil {
			return fmt.Errorf("%s: %w", l.dir, err)
		}
	}
	names := []string{logdir.MetadataLog}
	for _, f := range offsetFiles {
		names = append(names, f.name)
	}
	for _, name := range names {
		if err := move(t, d.path, d.kept(), name); err != nil && hasEntry(d.entries, name) {
			return err
		}
	}
	d.properties.Level = int16(meta.LatestLevel)
	return logdir.WriteMetaProperties(t, d.path, d.properties)
}

// writeMetadata gives a voter its candidate. Other nodes copy the metadata from the voters. Their history keeps them
// from following empty voters that have founded a new cluster.
func (p *Plan) writeMetadata(t *env.Task, log quorum.KafkaLog) error {
	if slices.Contains(idsOf(log.Voters), p.config.NodeID) {
		if p.image.Version() < 0 && !p.config.HasDynamicQuorum() {
			return nil // an empty voter
		}
		return log.WriteCandidate(t, metadataLog(p.config), slices.Values(adoptedRecords(p.image)))
	}
	for _, d := range p.dirs {
		if err := quorum.WriteHistory(t, d.path, &quorum.History{Identity: quorum.Adopted}); err != nil {
			return err
		}
	}
	return nil
}
