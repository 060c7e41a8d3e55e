package meta

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/quota"
)

// AlterClientQuotas decides on changes of quotas (API key 49, v0 to v1; KIP-546, Kafka's
// ClientQuotaControlManager). The changes of an entity are made all or not at all. An entity that is
// named twice is refused with one error.
func (c *Controller) AlterClientQuotas(
	req *kmsg.AlterClientQuotasRequest,
) (records []Record, resp *kmsg.AlterClientQuotasResponse) {
	resp = req.ResponseKind().(*kmsg.AlterClientQuotasResponse)
	count := map[quota.Entity]int{}
	for _, entry := range req.Entries {
		if e, err := quotaEntity(entry); err == nil {
			count[e]++
		}
	}
	prefixes := map[string]bool{}
	for _, entry := range req.Entries {
		var changes []Record
		e, err := quotaEntity(entry)
		switch {
		case isPrefixEntry(entry):
			changes, err = c.alterPrefixLimit(entry, prefixes)
		case err != nil:
		case count[e] < 0: // a duplicate that has a response already
			continue
		case count[e] > 1:
			count[e], err = -1, fmt.Errorf("%v is named more than once", e)
		default:
			changes, err = c.quotaChanges(e, entry.Ops)
		}
		records = append(records, changes...)
		resp.Entries = append(resp.Entries, alteredQuota(entry, err))
	}
	if req.ValidateOnly {
		records = nil
	}
	return records, resp
}

func quotaEntity(entry kmsg.AlterClientQuotasRequestEntry) (quota.Entity, error) {
	var components []quota.Component
	for _, c := range entry.Entity {
		components = append(components, quota.Component{Type: c.Type, Name: c.Name})
	}
	return quota.NewEntity(components)
}

// quotaChanges returns the records for the operations that change a quota of an entity.
func (c *Controller) quotaChanges(
	e quota.Entity, ops []kmsg.AlterClientQuotasRequestEntryOp,
) (records []Record, err error) {
	current, seen := c.image.quotas.Rates(e), map[string]bool{}
	for _, op := range ops {
		if seen[op.Key] {
			return nil, fmt.Errorf("quota %.100q is named more than once", op.Key)
		}
		seen[op.Key] = true
		if op.Remove {
			op.Value = 0
		} else if err := quota.Check(e, op.Key, op.Value); err != nil {
			return nil, err
		}
		if kind, ok := quota.ParseKind(op.Key); ok && current[kind] != op.Value {
			records = append(records, &ClientQuotaRecord{e.Components(), op.Key, op.Value, op.Remove})
		}
	}
	return records, nil
}

// alteredQuota returns the response for one entity.
func alteredQuota(entry kmsg.AlterClientQuotasRequestEntry, err error) (row kmsg.AlterClientQuotasResponseEntry) {
	for _, c := range entry.Entity {
		row.Entity = append(row.Entity, kmsg.AlterClientQuotasResponseEntryEntity{Type: c.Type, Name: c.Name})
	}
	if err != nil {
		row.ErrorCode, row.ErrorMessage = kerr.InvalidRequest.Code, new(err.Error())
	}
	return row
}
