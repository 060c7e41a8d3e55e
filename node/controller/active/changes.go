package active

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/meta"
)

const (
	maxChangeLines = 50 // for one decision
	maxExamples    = 5  // partitions that a summary names
)

// changes describes the records of one decision for an operator. ACLs are left out: they have an audit log.
type changes struct {
	lines      []string
	omitted    int // lines beyond maxChangeLines
	partitions partitionChanges
}

// describeChanges describes records that are not applied to the image yet.
func describeChanges(im *meta.Image, records []meta.Record) *changes {
	c := &changes{}
	added := map[env.UUID][]*meta.PartitionRecord{}
	for _, r := range records {
		if p, ok := r.(*meta.PartitionRecord); ok {
			added[p.TopicID] = append(added[p.TopicID], p)
		}
	}
	for _, r := range records {
		switch r := r.(type) {
		case *meta.TopicRecord:
			all := added[r.TopicID] // a topic is created with its partitions
			c.addf("topic %q is created with id %v, partitions: %d, replication factor: %d",
				r.Name, r.TopicID, len(all), len(all[0].Replicas))
		case *meta.PartitionRecord:
			all := added[r.TopicID]
			if t := im.TopicByID(r.TopicID); t != nil && r == all[0] {
				c.addf("topic %q grows from %d to %d partitions", t.Name, len(t.Partitions), len(t.Partitions)+len(all))
			}
		case *meta.RemoveTopicRecord:
			c.addf("topic %q with id %v is deleted", im.TopicName(r.TopicID), r.TopicID)
		case *meta.PartitionChangeRecord:
			if p := im.Partition(meta.PartitionKey{Topic: r.TopicID, Index: r.PartitionID}); p != nil {
				c.partitions.add(im.TopicName(r.TopicID), p, r)
			}
		case *meta.RegisterBrokerRecord:
			c.addf("broker %d is registered with epoch %d", r.BrokerID, r.BrokerEpoch)
		case *meta.UnregisterBrokerRecord:
			c.addf("broker %d is removed from the cluster", r.BrokerID)
		case *meta.BrokerRegistrationChangeRecord:
			c.addBrokerChange(r)
		default:
			c.addSetting(im, r)
		}
	}
	return c
}

func (c *changes) addf(format string, args ...any) {
	if len(c.lines) == maxChangeLines {
		c.omitted++
		return
	}
	c.lines = append(c.lines, fmt.Sprintf(format, args...))
}

func (c *changes) addBrokerChange(r *meta.BrokerRegistrationChangeRecord) {
	switch {
	case r.Fenced > 0:
		c.addf("broker %d is fenced", r.BrokerID)
	case r.Fenced < 0:
		c.addf("broker %d is in service", r.BrokerID)
	case r.InControlledShutdown > 0:
		c.addf("broker %d is shutting down", r.BrokerID)
	}
	if len(r.LogDirs) > 0 {
		c.addf("the online log directories of broker %d are now %v", r.BrokerID, r.LogDirs)
	}
	if r.CordonedLogDirs != nil {
		c.addf("the cordoned log directories of broker %d are now %v", r.BrokerID, r.CordonedLogDirs)
	}
}

// addSetting describes the change of a config, a quota, a user or a feature.
func (c *changes) addSetting(im *meta.Image, r meta.Record) {
	switch r := r.(type) {
	case *meta.ConfigRecord:
		_, wasSet := im.Configs(r.ResourceType, r.ResourceName).Get(r.Name)
		switch {
		case r.Value == nil && !wasSet:
		case r.Value == nil:
			c.addf("%s: the config %.250q is removed", r.Resource(), r.Name)
		case r.ResourceType == meta.ResourceBroker: // the value may be a secret
			c.addf("%s: the config %.250q is set", r.Resource(), r.Name)
		default:
			c.addf("%s: the config %.250q is set to %.250q", r.Resource(), r.Name, *r.Value)
		}
	case *meta.ClientQuotaRecord:
		if r.Remove {
			c.addf("%s: the quota %s is removed", entityOf(r), r.Key)
		} else {
			c.addf("%s: the quota %s is set to %.15g", entityOf(r), r.Key, r.Value)
		}
	case *meta.PrefixLimit:
		c.addf("topic prefix %q: the limits are %d partitions and %d bytes (0: none)",
			r.Prefix, r.Partitions, r.StoredBytes)
	case *meta.CredentialRecord:
		c.addf("user %.250q: a SCRAM password is set", r.User)
	case *meta.RemoveCredentialRecord:
		c.addf("user %.250q: a SCRAM password is removed", r.User)
	case *meta.FeatureLevelRecord:
		c.addf("the feature %s has level %d", r.Name, r.Level)
	}
}

func entityOf(r *meta.ClientQuotaRecord) string {
	var parts []string
	for _, x := range r.Entity {
		if x.Name == nil {
			parts = append(parts, "default "+x.Type)
		} else {
			parts = append(parts, fmt.Sprintf("%s %.250q", x.Type, *x.Name))
		}
	}
	return strings.Join(parts, ", ")
}

// describeVoterChange describes the change that a response confirms, or returns "".
func describeVoterChange(req kmsg.Request, resp kmsg.Response) string {
	switch req := req.(type) {
	case *kmsg.AddRaftVoterRequest:
		if resp.(*kmsg.AddRaftVoterResponse).ErrorCode == 0 {
			return fmt.Sprintf("node %d is added to the voters", req.VoterID)
		}
	case *kmsg.RemoveRaftVoterRequest:
		if resp.(*kmsg.RemoveRaftVoterResponse).ErrorCode == 0 {
			return fmt.Sprintf("node %d is removed from the voters", req.VoterID)
		}
	case *kmsg.UnregisterControllerRequest:
		if resp.(*kmsg.UnregisterControllerResponse).ErrorCode == 0 {
			return fmt.Sprintf("controller %d is unregistered", req.ControllerID)
		}
	}
	return ""
}

// partitionChange is a kind of change of a partition.
type partitionChange int

const (
	reassignmentStarted partitionChange = iota
	replicasChanged
	leaderChanged
	leaderLost
	electedUnclean
	isrShrunk
	isrGrown
	isrReplaced
)

var partitionChangeNames = [...]string{
	reassignmentStarted: "reassignment begins",
	replicasChanged:     "reassignment ends",
	leaderChanged:       "new leader",
	leaderLost:          "no leader",
	electedUnclean:      "unclean election, which may lose committed records",
	isrShrunk:           "ISR shrinks",
	isrGrown:            "ISR grows",
	isrReplaced:         "ISR changes",
}

// partitionChanges counts the changes of partitions by kind, and describes the first ones.
type partitionChanges [len(partitionChangeNames)]struct {
	count    int
	examples []string
}

// add counts the changes of a record to the partition p of a topic.
func (c *partitionChanges) add(topic string, p *meta.Partition, r *meta.PartitionChangeRecord) {
	count := func(kind partitionChange, before, after any) {
		x := &c[kind]
		x.count++
		if len(x.examples) < maxExamples {
			x.examples = append(x.examples, fmt.Sprintf("%s-%d (%v -> %v)", topic, p.Index, before, after))
		}
	}
	next := p.With(r)
	isMoving := len(next.Adding)+len(next.Removing) > 0
	switch {
	case r.Replicas == nil && r.Adding == nil && r.Removing == nil:
	case isMoving:
		count(reassignmentStarted, without(p.Replicas, p.Adding), without(next.Replicas, next.Removing))
	default:
		count(replicasChanged, p.Replicas, next.Replicas)
	}
	switch {
	case next.Leader == p.Leader:
	case next.Leader == meta.NoLeader:
		count(leaderLost, p.Leader, next.Leader)
	case next.UncleanEpoch != p.UncleanEpoch:
		count(electedUnclean, p.Leader, next.Leader)
	default:
		count(leaderChanged, p.Leader, next.Leader)
	}
	switch {
	case len(next.ISR) < len(p.ISR):
		count(isrShrunk, p.ISR, next.ISR)
	case len(next.ISR) > len(p.ISR):
		count(isrGrown, p.ISR, next.ISR)
	case len(without(p.ISR, next.ISR)) > 0:
		count(isrReplaced, p.ISR, next.ISR)
	}
}

func without(all, some []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(all), func(id int32) bool { return slices.Contains(some, id) })
}

func (c *partitionChanges) merge(more *partitionChanges) {
	for kind := range c {
		x, y := &c[kind], &more[kind]
		x.count += y.count
		x.examples = append(x.examples, y.examples[:min(len(y.examples), maxExamples-len(x.examples))]...)
	}
}

func (c *partitionChanges) isEmpty() bool {
	for _, x := range c {
		if x.count > 0 {
			return false
		}
	}
	return true
}
