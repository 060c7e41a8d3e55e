package meta

// The limits of topic prefixes are set and described with the APIs of quotas, as an entity of its own type.

import (
	"errors"
	"fmt"
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/limit"
	"odradek/node/wire"
)

// maxPrefixLimits is the number of prefixes that may have limits. Each shard reports the sizes of all of them.
const maxPrefixLimits = 10_000

func isPrefixEntry(entry kmsg.AlterClientQuotasRequestEntry) bool {
	return len(entry.Entity) == 1 && entry.Entity[0].Type == wire.TopicPrefixEntity
}

// alterPrefixLimit returns the record for an entry of AlterClientQuotas, if it changes a limit. earlier has the
// prefixes of the entries before it.
func (c *Controller) alterPrefixLimit(
	entry kmsg.AlterClientQuotasRequestEntry, earlier map[string]bool,
) ([]Record, error) {
	name := entry.Entity[0].Name
	switch {
	case name == nil || *name == "":
		return nil, errors.New("a topic prefix must not be empty, and has no default")
	case CheckTopicName(*name) != nil && CheckTopicName(*name+"x") != nil:
		return nil, fmt.Errorf("no topic can begin with %.300q: use only letters, digits, '.', '_' and '-'", *name)
	case earlier[*name]:
		return nil, fmt.Errorf("the topic prefix %q is named more than once", *name)
	}
	earlier[*name] = true
	old := c.image.PrefixLimits().Get(*name)
	next := old
	for _, op := range entry.Ops {
		if err := next.alter(op); err != nil {
			return nil, err
		}
	}
	switch {
	case next == old:
		return nil, nil
	case old.size() == 0 && len(c.image.prefixLimits)+len(earlier) > maxPrefixLimits:
		return nil, fmt.Errorf("at most %d topic prefixes can have limits", maxPrefixLimits)
	}
	return []Record{&next}, nil
}

// alter sets or removes one limit.
func (l *PrefixLimit) alter(op kmsg.AlterClientQuotasRequestEntryOp) error {
	field := map[string]*int64{wire.MaxPartitions: &l.Partitions, wire.MaxStoredBytes: &l.StoredBytes}[op.Key]
	switch {
	case field == nil:
		return fmt.Errorf("%.100q is not a limit of topic prefixes: they have %s and %s",
			op.Key, wire.MaxPartitions, wire.MaxStoredBytes)
	case op.Remove:
		*field = 0
	case op.Value < 1 || op.Value > 1<<60 || op.Value != math.Trunc(op.Value):
		return fmt.Errorf("%s is %v and must be a whole number from 1 to 2^60", op.Key, op.Value)
	default:
		*field = int64(op.Value)
	}
	return nil
}

// SelectsPrefixes reports whether DescribeClientQuotas asks for the limits of prefixes. Only a filter with their type
// does, since Kafka's tools do not know it.
func SelectsPrefixes(req *kmsg.DescribeClientQuotasRequest) bool {
	return len(req.Components) == 1 && req.Components[0].EntityType == wire.TopicPrefixEntity
}

// Describe responds to a request for which SelectsPrefixes holds.
func (all PrefixLimits) Describe(req *kmsg.DescribeClientQuotasRequest) *kmsg.DescribeClientQuotasResponse {
	resp, filter := req.ResponseKind().(*kmsg.DescribeClientQuotasResponse), req.Components[0]
	resp.Entries = []kmsg.DescribeClientQuotasResponseEntry{}
	for _, l := range all {
		isNamed := filter.MatchType == kmsg.QuotasMatchTypeExact && filter.Match != nil && *filter.Match == l.Prefix
		if isNamed || filter.MatchType == kmsg.QuotasMatchTypeAny {
			resp.Entries = append(resp.Entries, l.describe())
		}
	}
	return resp
}

func (l PrefixLimit) describe() (e kmsg.DescribeClientQuotasResponseEntry) {
	e.Entity = []kmsg.DescribeClientQuotasResponseEntryEntity{{Type: wire.TopicPrefixEntity, Name: &l.Prefix}}
	for _, v := range []kmsg.DescribeClientQuotasResponseEntryValue{
		{Key: wire.MaxPartitions, Value: float64(l.Partitions)},
		{Key: wire.MaxStoredBytes, Value: float64(l.StoredBytes)},
	} {
		if v.Value > 0 {
			e.Values = append(e.Values, v)
		}
	}
	return e
}

// partitionLimiter applies the limits for the partitions of prefixes to the request that is being decided.
type partitionLimiter struct {
	image   *Image
	counts  map[string]int64 // by prefix, with the partitions that the request has added so far
	refusal *limit.Refusal   // the last one; see TakeRefusal
}

// begin starts a request.
func (p *partitionLimiter) begin() { p.counts = map[string]int64{} }

// check returns an error if a topic cannot get more partitions.
func (p *partitionLimiter) check(topic string, more int) *responseError {
	for _, l := range p.image.PrefixLimits().Of(topic) {
		if l.Partitions <= 0 {
			continue
		}
		if _, isCounted := p.counts[l.Prefix]; !isCounted {
			p.counts[l.Prefix] = p.image.PartitionsWithPrefix(l.Prefix)
		}
		if count := p.counts[l.Prefix]; count+int64(more) > l.Partitions {
			p.refusal = &limit.Refusal{Limit: wire.MaxPartitions, Message: fmt.Sprintf(
				"the topics that begin with %q have %d partitions, and %d more would exceed their limit %s (%d). "+
					"Delete topics, or raise it with `odradek topic limit`",
				l.Prefix, count, more, wire.MaxPartitions, l.Partitions)}
			return errorf(kerr.PolicyViolation, "%v", p.refusal)
		}
	}
	return nil
}

// add counts the partitions that a topic gets, after check.
func (p *partitionLimiter) add(topic string, more int) {
	for _, l := range p.image.PrefixLimits().Of(topic) {
		p.counts[l.Prefix] += int64(more)
	}
}

// TakeRefusal returns why the last decision has refused partitions at the limit of a prefix, or nil.
func (c *Controller) TakeRefusal() *limit.Refusal {
	refusal := c.partitions.refusal
	c.partitions.refusal = nil
	return refusal
}
