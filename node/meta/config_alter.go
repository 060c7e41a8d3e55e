package meta

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// IncrementalAlterConfigs decides on changes of single configs (API key 44, v0 and v1;
// KIP-339; Kafka's ConfigAdminManager and ConfigurationControlManager). Each resource is
// changed completely, or not at all if one of its configs is refused. Resources do not
// affect one another.
func (c *Controller) IncrementalAlterConfigs(
	req *kmsg.IncrementalAlterConfigsRequest,
) ([]Record, *kmsg.IncrementalAlterConfigsResponse) {
	resp := req.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
	resp.Resources = []kmsg.IncrementalAlterConfigsResponseResource{}
	var list []configAlteration
	for _, r := range req.Resources {
		list = append(list, configAlteration{resource: resource{int8(r.ResourceType), r.ResourceName}, ops: r.Configs})
	}
	records := c.configs.alter(list, req.ValidateOnly)
	for i := range list {
		r := kmsg.NewIncrementalAlterConfigsResponseResource()
		r.ResourceType, r.ResourceName = req.Resources[i].ResourceType, req.Resources[i].ResourceName
		list[i].err.fill(&r.ErrorCode, &r.ErrorMessage)
		resp.Resources = append(resp.Resources, r)
	}
	return records, resp
}

// AlterConfigs decides on the replacement of all configs of resources (API key 33, v0 to
// v2; KIP-133). It converts the request to an incremental one, which sets the given configs
// and deletes the others, so that both APIs have the same checks and records. The
// conversion is done here and not in the broker that received the request, because it
// depends on the present configs, and the broker's image may be older.
func (c *Controller) AlterConfigs(req *kmsg.AlterConfigsRequest) ([]Record, *kmsg.AlterConfigsResponse) {
	inc := &kmsg.IncrementalAlterConfigsRequest{ValidateOnly: req.ValidateOnly}
	seen := map[resource]bool{}
	for _, r := range req.Resources {
		x := kmsg.IncrementalAlterConfigsRequestResource{ResourceType: r.ResourceType, ResourceName: r.ResourceName}
		named := map[string]bool{}
		for _, cfg := range r.Configs {
			named[cfg.Name] = true
			x.Configs = append(x.Configs,
				configOp{Name: cfg.Name, Op: kmsg.IncrementalAlterConfigOpSet, Value: cfg.Value})
		}
		res := resource{int8(r.ResourceType), r.ResourceName}
		if !seen[res] { // a repeated resource is refused, so its deletions are not needed
			for _, old := range c.image.Configs(res.kind, res.name) {
				if !named[old.Name] {
					x.Configs = append(x.Configs, configOp{Name: old.Name, Op: kmsg.IncrementalAlterConfigOpDelete})
				}
			}
		}
		seen[res] = true
		inc.Resources = append(inc.Resources, x)
	}
	records, decided := c.IncrementalAlterConfigs(inc)
	resp := req.ResponseKind().(*kmsg.AlterConfigsResponse)
	resp.Resources = []kmsg.AlterConfigsResponseResource{}
	for _, r := range decided.Resources {
		resp.Resources = append(resp.Resources, kmsg.AlterConfigsResponseResource(r))
	}
	return records, resp
}

// configAlteration is the change of one resource's configs, and the error if it is refused.
type configAlteration struct {
	resource resource
	ops      []configOp
	err      *responseError
}

// configOp is an operation on one config: set, delete, append or subtract.
type configOp = kmsg.IncrementalAlterConfigsRequestResourceConfig

// configChanger checks changes of dynamic configs, and returns their records.
type configChanger struct {
	image    *Image
	settings *nodeSettings
	client   *wire.Sender // see Controller.SetConfigClient

	storeObstacle func() string // see Controller.SetStoreObstacle; may be nil
}

// alter returns the records of all alterations, and sets the errors of those that
// are refused.
func (c *configChanger) alter(list []configAlteration, validateOnly bool) (records []Record) {
	if len(list) > maxItemsPerRequest {
		for i := range list {
			list[i].err = errTooManyItems
		}
		return nil
	}
	times := map[resource]int{}
	for i := range list {
		times[list[i].resource]++
	}
	broken := false
	for i := range list {
		a := &list[i]
		a.err = c.checkAlteration(a, times[a.resource] > 1)
		if a.err == nil {
			broken = broken || slices.ContainsFunc(a.ops, isUnknownOp)
		}
	}
	for i := range list {
		a := &list[i]
		if a.err != nil {
			continue
		}
		if broken { // as in Kafka, one unknown operation fails the whole request
			a.err = &responseError{code: kerr.UnknownServerError}
			continue
		}
		var newRecords []Record
		newRecords, a.err = c.alterResource(a)
		records = append(records, newRecords...)
	}
	if validateOnly {
		return nil
	}
	return append(records, c.clearELRRecords(records)...)
}

// isUnknownOp reports whether Kafka has no such operation.
func isUnknownOp(o configOp) bool {
	return o.Op < kmsg.IncrementalAlterConfigOpSet || o.Op > kmsg.IncrementalAlterConfigOpSubtract
}

// maxConfigs is the number of dynamic configs that a resource may have. Those of brokers may have any
// names, and each change copies the whole set.
const maxConfigs = 1000

// alterResource checks the new configs of one resource and returns the records.
func (c *configChanger) alterResource(a *configAlteration) ([]Record, *responseError) {
	next, records, err := c.applyOps(a)
	if err != nil {
		return nil, err
	}
	if len(next) > maxConfigs {
		return nil, errorf(kerr.InvalidRequest, "a resource may have %d configs", maxConfigs)
	}
	records = append(records, c.writerRecords(a, next)...)
	if err := c.checkConfigRecords(records); err != nil {
		return nil, err
	}
	if err := c.checkResource(a.resource, next); err != nil {
		return nil, err
	}
	return records, nil
}

// applyOps returns the configs that the resource will have, and the records of those that
// change. For brokers, unchanged configs are written, too: the broker then reloads files
// that they name (KAFKA-14136).
func (c *configChanger) applyOps(a *configAlteration) (next ConfigSet, records []Record, err *responseError) {
	current := c.visibleConfigs(a.resource)
	changed := current.Map()
	for _, o := range a.ops {
		value, err := c.applyOp(o, a.resource.kind, current)
		if err != nil {
			return nil, nil, err
		}
		if old, ok := current.Get(o.Name); a.resource.kind == ResourceBroker || !sameValue(old, ok, value) {
			delete(changed, o.Name)
			if value != nil {
				changed[o.Name] = *value
			}
			records = append(records, &ConfigRecord{a.resource.kind, a.resource.name, o.Name, value})
		}
	}
	return newConfigSet(changed), records, nil
}

// sameValue reports whether a config, which exists if ok is true, already has the value;
// nil means that it does not exist.
func sameValue(old string, ok bool, value *string) bool {
	return ok == (value != nil) && (!ok || old == *value)
}
