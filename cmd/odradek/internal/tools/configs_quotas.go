package tools

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/java"
)

var (
	quotaEntityTypes = map[string]string{"users": "user", "clients": "client-id", "ips": "ip"}
	clientQuotaKeys  = []string{
		"producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate",
	}
)

type (
	quotaEntry = kmsg.DescribeClientQuotasResponseEntry
	quotaValue = kmsg.DescribeClientQuotasResponseEntryValue
)

func describeQuotasAndUsers(c *call, e entity) error {
	entries, err := quotasOf(c, e)
	for _, entry := range java.HashOrderFrom(len(entries), entries, hashQuotaEntity) {
		values := java.HashOrderFrom(len(entry.Values), entry.Values, func(v quotaValue) int32 {
			return java.Hash(v.Key)
		})
		c.printf("Quota configs for %s are %s\n", formatQuotaEntity(entry),
			join(mapped(values, func(v quotaValue) string { return v.Key + "=" + java.FormatFloat(v.Value, 64) }),
				", "))
	}
	if err != nil || e.is("clients", "ips") || slices.Contains(e.names, "") {
		return err
	}
	return describeSCRAMUsers(c, e.names)
}

// quotasOf returns the quotas of an entity. A type without a name matches all names.
func quotasOf(c *call, e entity) ([]quotaEntry, error) {
	if len(e.names) > len(e.types) {
		return nil, failf("More entity names specified than entity types")
	}
	req := kmsg.DescribeClientQuotasRequest{Strict: true}
	for i, kind := range e.types {
		part := kmsg.DescribeClientQuotasRequestComponent{
			EntityType: quotaEntityTypes[kind], MatchType: kmsg.QuotasMatchTypeAny,
		}
		if i < len(e.names) {
			part.Match = nilIfEmpty(e.names[i])
			part.MatchType = choose(e.names[i] == "", kmsg.QuotasMatchTypeDefault, kmsg.QuotasMatchTypeExact)
		}
		req.Components = append(req.Components, part)
	}
	resp, err := req.RequestWith(c.admin.Context(), c.admin)
	if err != nil {
		return nil, err
	}
	return resp.Entries, nil
}

func nilIfEmpty(s string) *string { return choose(s == "", nil, &s) }

func emptyIfNil(s *string) string { return *cmp.Or(s, new("")) }

// hashQuotaEntity returns the hash code of Java's ClientQuotaEntity.
func hashQuotaEntity(entry quotaEntry) int32 {
	h := int32(31)
	for _, part := range entry.Entity {
		h += java.Hash(part.Type) ^ java.Hash(emptyIfNil(part.Name))
	}
	return h
}

// formatQuotaEntity names the user first.
func formatQuotaEntity(entry quotaEntry) string {
	var parts []string
	for _, part := range entry.Entity {
		kind, name := choose(part.Type == "user", "user-principal", part.Type), emptyIfNil(part.Name)
		parts = slices.Insert(parts, choose(part.Type == "user", 0, len(parts)),
			choose(name == "", "the default "+kind, kind+" '"+name+"'"))
	}
	return join(parts, ", ")
}

func (x configChange) applyToQuotasOrUser(c *call) error {
	quotas := without(x.keys(), scramMechanisms...)
	switch err := x.checkQuotaKeys(); {
	case err != nil:
		return err
	case len(quotas) == len(x.keys()):
		return x.applyToQuotas(c)
	case x.names[0] == "":
		return failf("The use of --entity-default or --user-defaults is not allowed with User SCRAM Credentials " +
			"using --bootstrap-server.")
	case len(quotas) > 0:
		return failf(
			"Cannot alter both quota and SCRAM credential configs simultaneously for 'users' using --bootstrap-server.")
	}
	return x.applyToUser(c)
}

func (x configChange) checkQuotaKeys() error {
	check := func(keys, allowed []string, kinds, verb, entityType string) error {
		unknown := java.HashSet(without(keys, allowed...))
		return failIf(len(unknown) > 0,
			"Only %s configs can be %s for '%s' using --bootstrap-server. Unexpected config names: %s",
			kinds, verb, entityType, join(unknown, ","))
	}
	if x.is("ips") {
		return check(x.keys(), []string{"connection_creation_rate"}, "connection quota", "added", "ips")
	}
	allowed, kinds, entityType := clientQuotaKeys, "quota", "clients"
	if !x.is("clients") {
		allowed, kinds, entityType = slices.Concat(allowed, scramMechanisms), "quota and SCRAM credential", "users"
	}
	return cmp.Or(
		check(sortedKeys(x.added), allowed, kinds, "added", entityType),
		check(x.deleted, allowed, kinds, "deleted", entityType),
	)
}

func (x configChange) applyToQuotas(c *call) error {
	if err := x.checkDeletedQuotas(c); err != nil {
		return err
	}
	var entry kmsg.AlterClientQuotasRequestEntry
	for i, kind := range x.types {
		entry.Entity = append(entry.Entity,
			kmsg.AlterClientQuotasRequestEntryEntity{Type: quotaEntityTypes[kind], Name: nilIfEmpty(x.names[i])})
	}
	for _, key := range x.keys() {
		text, isAdded := x.added[key]
		value, err := strconv.ParseFloat(text, 64)
		if isAdded && err != nil {
			return failf("Cannot parse quota configuration value for %s: %s", key, text)
		}
		entry.Ops = append(entry.Ops, kmsg.AlterClientQuotasRequestEntryOp{Key: key, Value: value, Remove: !isAdded})
	}
	return c.admin.Do(&kmsg.AlterClientQuotasRequest{Entries: []kmsg.AlterClientQuotasRequestEntry{entry}})
}

// checkDeletedQuotas returns an error if a quota to delete is not set.
func (x configChange) checkDeletedQuotas(c *call) error {
	entries, err := quotasOf(c, x.entity)
	missing := x.deleted
	for _, entry := range entries {
		missing = without(missing, mapped(entry.Values, func(v quotaValue) string { return v.Key })...)
	}
	return cmp.Or(err, failIf(len(missing) > 0, "Invalid config(s): %s", join(missing, ",")))
}
