package meta

import (
	"fmt"

	"odradek/node/access/quota"
)

// ClientQuotaRecord sets or removes one quota of an entity (type 14).
type ClientQuotaRecord struct {
	Entity []quota.Component
	Key    string
	Value  float64
	Remove bool
}

func (*ClientQuotaRecord) recordType() recordType { return recordType{14, 0} }

func (r *ClientQuotaRecord) fields(c *codec) {
	array(c, &r.Entity, 3, func(e *quota.Component, c *codec) {
		c.string(&e.Type)
		c.nullableString(&e.Name)
		c.taggedFields()
	})
	c.string(&r.Key)
	c.float64(&r.Value)
	c.bool(&r.Remove)
	c.taggedFields()
}

// Quotas returns the quotas of clients.
func (im *Image) Quotas() *quota.Limits { return &im.quotas }

func (im *Image) setQuota(r *ClientQuotaRecord) error {
	e, err := quota.NewEntity(r.Entity)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrReplay, err)
	}
	kind, ok := quota.ParseKind(r.Key)
	switch {
	case !ok:
		return fmt.Errorf("%w: unknown quota %q", ErrReplay, r.Key)
	case r.Remove:
		im.quotas.Set(e, kind, 0)
	default:
		im.quotas.Set(e, kind, r.Value)
	}
	return nil
}

func (im *Image) quotaRecords(yield func(Record) bool) bool {
	for _, e := range im.quotas.Entities() {
		for kind, rate := range im.quotas.Rates(e) {
			if rate > 0 &&
				!yield(&ClientQuotaRecord{Entity: e.Components(), Key: quota.Kind(kind).String(), Value: rate}) {
				return false
			}
		}
	}
	return true
}
