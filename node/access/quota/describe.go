package quota

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Describe returns the quotas of the entities that match a filter (API key 48, v0 to v1; KIP-546).
func (l *Limits) Describe(req *kmsg.DescribeClientQuotasRequest) *kmsg.DescribeClientQuotasResponse {
	resp := req.ResponseKind().(*kmsg.DescribeClientQuotasResponse)
	if err := checkFilter(req.Components); err != nil {
		resp.ErrorCode, resp.ErrorMessage = kerr.InvalidRequest.Code, new(err.Error())
		if errors.Is(err, ErrEntityType) {
			resp.ErrorCode = kerr.UnsupportedVersion.Code
		}
		return resp
	}
	resp.ErrorMessage, resp.Entries = new(""), []kmsg.DescribeClientQuotasResponseEntry{}
	for _, e := range l.Entities() {
		if e.matches(req) {
			resp.Entries = append(resp.Entries, l.describeEntity(e))
		}
	}
	return resp
}

func checkFilter(components []kmsg.DescribeClientQuotasRequestComponent) error {
	var seen Entity
	for _, c := range components {
		n := seen.name(c.EntityType)
		switch {
		case c.EntityType == "":
			return errors.New("the filter has an empty entity type")
		case n == nil:
			return fmt.Errorf("%w, not %.100q", ErrEntityType, c.EntityType)
		case n.IsSet:
			return fmt.Errorf("the filter has the entity type %s twice", c.EntityType)
		case c.MatchType < kmsg.QuotasMatchTypeExact || c.MatchType > kmsg.QuotasMatchTypeAny:
			return fmt.Errorf("the filter has the unknown match type %d", c.MatchType)
		case (c.Match != nil) != (c.MatchType == kmsg.QuotasMatchTypeExact):
			return errors.New("a filter needs a name for an exact match, and must not have one otherwise")
		}
		n.IsSet = true
	}
	if seen.isMixed() {
		return errMixedEntity
	}
	return nil
}

// matches reports whether the entity matches a valid filter.
func (e Entity) matches(req *kmsg.DescribeClientQuotasRequest) bool {
	for _, c := range req.Components {
		if !e.name(c.EntityType).matches(c) {
			return false
		}
	}
	return !req.Strict || len(e.Components()) == len(req.Components)
}

func (n Name) matches(c kmsg.DescribeClientQuotasRequestComponent) bool {
	switch c.MatchType {
	case kmsg.QuotasMatchTypeExact:
		return n.Value != "" && n.Value == *c.Match
	case kmsg.QuotasMatchTypeDefault:
		return n.IsSet && n.Value == ""
	}
	return n.IsSet
}

func (l *Limits) describeEntity(e Entity) (entry kmsg.DescribeClientQuotasResponseEntry) {
	for _, c := range e.Components() {
		entry.Entity = append(entry.Entity, kmsg.DescribeClientQuotasResponseEntryEntity{Type: c.Type, Name: c.Name})
	}
	for k, rate := range l.rates[e] {
		if rate > 0 {
			entry.Values = append(entry.Values, kmsg.DescribeClientQuotasResponseEntryValue{Key: keys[k], Value: rate})
		}
	}
	return entry
}
