package recovery

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/tier/bucket"
)

// The margins by which counters jump beyond the highest value in all surveys. They cover what the lost nodes did
// after the surviving copies were made.
const (
	EpochMargin      = 10_000        // the term of the quorum; leader and partition epochs
	OffsetMargin     = 1_000_000_000 // offsets of the metadata log, and so broker epochs
	ProducerIDMargin = 1_000_000_000
)

// Request is the input of Decide.
type Request struct {
	Config *config.Broker // of the controller that becomes the only voter
	Own    *Survey        // of this controller
	Others []*Survey
	Nonce  uint32 // random: it tells apart two recoveries from the same copies

	AdoptTopics bool   // make topics of directories that the metadata do not know
	MetadataOf  *int32 // use the metadata of this node; nil: the newest
	Force       bool   // also if the quorum seems to be intact

	Store   *Store  // nil: the cluster has none
	Restore bool    // partitions without a surviving replica continue with what Store has
	IsTrial bool    // the new cluster only reads Store, and the old one keeps it
	Brokers []int32 // that get the restored partitions; none: those that had them

	AllowsMissing bool // partitions are restored even if objects of Store are missing or damaged
}

// Plan is a new metadata log, and what the operator has to know about it.
type Plan struct {
	ClusterID string
	Log       quorum.Recovered
	Records   []meta.Record

	Copies         []CopySummary
	ReplayedEnd    int64          // some node had replayed the metadata up to here
	OldVoters      []quorum.Voter // without this node
	MissingVoters  []int32        // those of which there is no survey with their directory
	MissingBrokers []int32        // registered, and there is no survey of them

	Partitions    []Partition
	AdoptedTopics []string
	UnknownTopics []string // their directories are left as they are

	Head    *bucket.Head // of the store; nil: there is none
	AsOf    int64        // the time of the checkpoint that is used, in ms
	IsTrial bool
}

// CopySummary describes a copy of the metadata log.
type CopySummary struct {
	Node     int32
	Copy     *Copy
	Topics   int
	IsChosen bool
}

// Errors of Decide.
var (
	// ErrRecovered means that the controller has a recovered log which no broker has used yet.
	ErrRecovered = errors.New("the quorum has been rebuilt on this node already")
	// ErrIntact means that the quorum works if its voters are started.
	ErrIntact = errors.New("a majority of the voters has an intact and current metadata log: start them instead. " +
		"If they elect no active controller, repeat this command with --force")
)

// decision is the state of Decide.
type decision struct {
	Request
	surveys []*Survey // by node id
	logs    *survivingLogs
	image   *meta.Image // the chosen copy, with what is added to it
	isStale bool        // the logs of partitions are ahead of the chosen copy
	plan    Plan

	damage            map[meta.PartitionKey][]meta.RemoteDamage // of Store
	keepsRestoredEnds bool                                      // see hasUnloweredOffsets
}

// Decide plans a recovery. The result does not depend on the order of the surveys.
func Decide(r Request) (*Plan, error) {
	d := &decision{Request: r, surveys: append([]*Survey{r.Own}, r.Others...)}
	slices.SortStableFunc(d.surveys, func(a, b *Survey) int { return cmp.Compare(a.NodeID, b.NodeID) })
	if err := d.checkSurveys(); err != nil {
		return nil, err
	}
	d.logs = logsOf(d.surveys)
	if err := d.checkStore(); err != nil {
		return nil, err
	}
	chosen, err := d.chooseSource()
	if err == nil {
		err = d.checkUploads(chosen)
	}
	if err != nil {
		return nil, err
	}
	d.image = chosen.image
	d.listVoters(chosen)
	isUnused := chosen.node == r.Own && chosen.isUnusedRecovery()
	err = cmp.Or(
		d.placeLog(chosen),
		d.addFeatures(),
		d.adoptLogs(),
		d.replaceBrokers(),
		d.rewriteRecords(),
		d.checkDamage(),
	)
	if err != nil {
		return nil, err
	}
	switch {
	case r.Force || d.isStale || d.plan.ReplayedEnd > chosen.End:
		return &d.plan, nil
	case d.isContradicted(chosen) || !chosen.hasIntactQuorum(d.surveys):
		return &d.plan, nil
	case isUnused:
		return nil, ErrRecovered
	}
	return nil, ErrIntact
}

// checkSurveys returns an error unless the surveys are of different nodes of one cluster.
func (d *decision) checkSurveys() error {
	if !d.Config.IsController() {
		return fmt.Errorf("node %d is not a controller: run the command with --save here, "+
			"and pass the file with --from on a controller, which may be an empty one", d.Own.NodeID)
	}
	id, idFrom := d.Config.ClusterID, d.Own.NodeID
	for i, s := range d.surveys {
		if i > 0 && s.NodeID == d.surveys[i-1].NodeID {
			return fmt.Errorf("node %d is given twice: pass one file for each other node, and none for this one",
				s.NodeID)
		}
		if id == "" {
			id, idFrom = s.ClusterID, s.NodeID
		}
		if s.ClusterID != "" && s.ClusterID != id {
			return fmt.Errorf("node %d belongs to cluster %s, and node %d to %s. If one of them is a "+
				"replacement that got a new cluster id, empty its directories, and pass no file for it",
				idFrom, id, s.NodeID, s.ClusterID)
		}
	}
	d.plan.ClusterID = id
	return nil
}

// chooseSource returns the copy to begin with. If there is none and topics are adopted, it is an empty one.
func (d *decision) chooseSource() (source, error) {
	all, err := sourcesOf(d.surveys)
	if err != nil {
		return source{}, err
	}
	if d.Store != nil {
		all = append(all, d.storeSource())
	}
	allowed := slices.DeleteFunc(slices.Clone(all), func(c source) bool {
		return d.MetadataOf != nil && c.node.NodeID != *d.MetadataOf
	})
	chosen := source{Copy: &Copy{}, image: meta.NewImage()}
	switch {
	case len(allowed) > 0:
		chosen = newest(allowed, d.surveys, d.logs)
	case d.MetadataOf != nil:
		return chosen, fmt.Errorf("there is no copy of the metadata of node %d", *d.MetadataOf)
	case len(d.logs.topics) == 0:
		return chosen, errors.New("neither metadata nor partitions were found: " +
			"run the command with --save on the surviving nodes, and pass the files with --from")
	case !d.AdoptTopics:
		return chosen, errors.New("no copy of the metadata was found. Pass the files of further nodes with --from, " +
			"or make topics of the partition directories with --adopt-topics; " +
			"configs, ACLs, quotas and users are then lost")
	}
	if d.plan.ClusterID == "" {
		return chosen, errors.New("no meta.properties with the cluster id was found: " +
			"set cluster.id in the configuration of all nodes")
	}
	for _, c := range all {
		summary := CopySummary{c.node.NodeID, c.Copy, c.image.TopicCount(), c.Copy == chosen.Copy}
		d.plan.Copies = append(d.plan.Copies, summary)
	}
	return chosen, nil
}

// isUnusedRecovery reports whether the source is the result of a recovery with which no broker has registered.
func (c source) isUnusedRecovery() bool {
	for b := range c.image.Brokers() {
		if !b.Incarnation.IsZero() {
			return false
		}
	}
	return c.History.Generation > 1
}

// placeLog sets the identity, the term and the offset of the new log beyond those of all surveys.
func (d *decision) placeLog(chosen source) error {
	p := &d.plan
	generation, term, end := int32(0), int32(0), int64(0)
	note := func(h quorum.History) {
		generation, end = max(generation, h.Generation), max(end, h.End())
		for _, e := range h.Epochs {
			term = max(term, e.Number)
		}
	}
	for _, s := range d.surveys {
		note(s.History)
		if chosen.History.Compare(&s.History) == nil {
			p.ReplayedEnd = max(p.ReplayedEnd, s.History.End())
		}
		for _, c := range s.Copies {
			note(c.History)
			term, end = max(term, c.Term), max(end, c.End)
		}
	}
	if p.Head != nil {
		note(quorum.History{Identity: p.Head.Owner.Identity, Epochs: []quorum.Epoch{p.Head.Source.Epoch}})
	}
	if max(term, generation) > math.MaxInt32-2*EpochMargin || end > math.MaxInt64/2 {
		return fmt.Errorf("term %d and offset %d cannot be raised: a copy of the metadata is damaged", term, end)
	}
	successor := chosen.History.Successor(generation, d.Nonce)
	p.Log = quorum.Recovered{Identity: successor, Epoch: term + EpochMargin, Offset: end + OffsetMargin}
	return nil
}

// listVoters lists the other voters: those of the chosen copy, and those of the configuration that it lacks, for
// instance after an earlier recovery.
func (d *decision) listVoters(chosen source) {
	p := &d.plan
	for _, v := range chosen.Voters {
		if v.ID == d.Own.NodeID {
			continue
		}
		p.OldVoters = append(p.OldVoters, v)
		if s := d.surveyOf(v.ID); s == nil || s.MetadataDirID != v.Dir {
			p.MissingVoters = append(p.MissingVoters, v.ID)
		}
	}
	for _, v := range d.Config.Voters {
		isListed := slices.ContainsFunc(p.OldVoters, func(x quorum.Voter) bool { return x.ID == v.ID })
		if v.ID != d.Own.NodeID && !isListed {
			e := quorum.Endpoint{Name: d.Config.ControllerListenerName, Host: v.Host, Port: uint16(v.Port)}
			p.OldVoters = append(p.OldVoters, quorum.Voter{ID: v.ID, Endpoints: []quorum.Endpoint{e}})
		}
	}
}

// addFeatures adds the features of a new cluster to an empty image.
func (d *decision) addFeatures() error {
	if d.image.Version() >= 0 {
		return nil
	}
	records := meta.BootstrapRecords(d.Config.Int(config.MinInsyncReplicas))
	return d.add(append(records, meta.LevelRecord(meta.FirstLevel))...)
}

// add replays records in the image.
func (d *decision) add(records ...meta.Record) error {
	for _, r := range records {
		if err := d.image.Replay(d.image.Version()+1, r); err != nil {
			return err
		}
	}
	return nil
}

// rewriteRecords makes the records of the new log from those of the image.
func (d *decision) rewriteRecords() error {
	p := &d.plan
	for r := range d.image.Records() {
		switch r := r.(type) {
		case *meta.RegisterBrokerRecord:
			d.fence(r)
		case *meta.PartitionRecord:
			if err := d.elect(r); err != nil {
				return err
			}
		case *meta.ProducerIdsRecord, *meta.RemoteLogRecord:
			continue
		}
		p.Records = append(p.Records, r)
	}
	for _, x := range p.Partitions {
		if x.Remote != (meta.RemoteLog{}) {
			topic := d.image.Topic(x.Topic).ID
			p.Records = append(p.Records, &meta.RemoteLogRecord{TopicID: topic, PartitionID: x.Index, Log: x.Remote})
		}
	}
	// Clients of other clusters may have written any producer id. Those in the upper half are not from this one.
	next := max(d.image.NextProducerID(), min(d.logs.maxProducerID, math.MaxInt64/2)+1) + ProducerIDMargin
	p.Records = append(p.Records, &meta.ProducerIdsRecord{BrokerID: -1, BrokerEpoch: -1, NextProducerID: next})
	return nil
}

// fence ends the registration of a broker's process. The directories of a surveyed broker are trusted as they are,
// whatever storage mark the copy has for them.
func (d *decision) fence(r *meta.RegisterBrokerRecord) {
	r.Fenced, r.InControlledShutdown = true, false
	r.BrokerEpoch, r.IncarnationID = d.plan.Log.Offset-1, env.UUID{}
	s := d.surveyOf(r.BrokerID)
	if s == nil {
		d.plan.MissingBrokers = append(d.plan.MissingBrokers, r.BrokerID)
	}
	if d.Restore && (s == nil || !s.hasLogs()) {
		s = &Survey{} // it may be elected, whatever directories it comes with
	}
	if s == nil {
		return
	}
	r.StorageMark, r.LogDirs = env.UUID{}, nil
	for _, dir := range s.LogDirs {
		if !dir.ID.IsZero() {
			r.LogDirs = append(r.LogDirs, dir.ID)
		}
	}
	r.CordonedLogDirs = d.image.Broker(r.BrokerID).CordonedAmong(r.LogDirs)
}

// surveyOf returns the survey of a node, or nil.
func (d *decision) surveyOf(node int32) *Survey {
	byID := func(s *Survey, id int32) int { return cmp.Compare(s.NodeID, id) }
	at, found := slices.BinarySearchFunc(d.surveys, node, byID)
	if !found {
		return nil
	}
	return d.surveys[at]
}
