package meta

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
)

// maxConfigValueLength is the greatest length of a config's value in a record.
const maxConfigValueLength = 1<<15 - 1

// checkAlteration checks what does not depend on the other configs of the resource. (Kafka
// checks it in the broker that received the request.)
func (c *configChanger) checkAlteration(a *configAlteration, isDuplicate bool) *responseError {
	if err := checkOps(a.ops, isDuplicate); err != nil {
		return err
	}
	switch a.resource.kind {
	case ResourceTopic, ResourceClientMetrics, ResourceGroup:
		return nil
	case ResourceBroker:
		return c.checkBrokerAlteration(a)
	}
	return errorf(kerr.InvalidRequest, "resource type %d is unknown", a.resource.kind)
}

// checkOps checks what is the same for all types of resources.
func checkOps(ops []configOp, isDuplicate bool) *responseError {
	if isDuplicate {
		return errorf(kerr.InvalidRequest, "a resource is named more than once")
	}
	seen := map[string]bool{}
	for _, o := range ops {
		if seen[o.Name] {
			return errorf(kerr.InvalidRequest, "config %s is named more than once", o.Name)
		}
		seen[o.Name] = true
	}
	for _, o := range ops {
		if o.Value == nil && o.Op != kmsg.IncrementalAlterConfigOpDelete {
			return errorf(kerr.InvalidRequest, "config %s is null", o.Name)
		}
	}
	return nil
}

// checkBrokerAlteration checks the change of a broker's configs, including their values.
func (c *configChanger) checkBrokerAlteration(a *configAlteration) *responseError {
	// The broker that received the request has checked that the id is its own.
	if id, err := strconv.ParseInt(a.resource.name, 10, 32); a.resource.name != "" &&
		(err != nil || c.image.Broker(int32(id)) == nil) {
		return errorf(kerr.InvalidRequest, "%q is not the id of a broker", a.resource.name)
	}
	for _, o := range a.ops {
		if isUnknownOp(o) {
			return errorf(kerr.InvalidRequest, "operation %d is unknown", o.Op)
		}
	}
	next, _, err := c.applyOps(a)
	if err != nil {
		return err
	}
	return configError(c.settings.static.ValidateDynamic(a.resource.name != "", next.Map()))
}

// checkConfigRecords checks each config by itself: its length, and min.insync.replicas while eligible
// leader replicas are enabled.
func (c *configChanger) checkConfigRecords(records []Record) *responseError {
	for _, r := range records {
		cfg := r.(*ConfigRecord)
		if cfg.ResourceType == ResourceBroker && cfg.Name == minInsyncReplicas && c.image.elrEnabled() {
			if cfg.ResourceName != "" {
				return errorf(kerr.InvalidConfig,
					"%s of one broker cannot be set while eligible leader replicas are enabled", cfg.Name)
			}
			if cfg.Value == nil {
				return errorf(kerr.InvalidConfig,
					"%s of the cluster cannot be removed while eligible leader replicas are enabled", cfg.Name)
			}
		}
		if cfg.Value != nil && len(*cfg.Value) > maxConfigValueLength {
			return errorf(kerr.InvalidConfig, "config %s is longer than %d bytes", cfg.Name, maxConfigValueLength)
		}
	}
	return nil
}

// checkResource checks all configs that a resource will have, and that it exists.
func (c *configChanger) checkResource(res resource, next ConfigSet) *responseError {
	switch res.kind {
	case ResourceTopic:
		return c.checkTopicResource(res.name, next)
	case ResourceBroker:
		return nil // checkBrokerAlteration has checked it
	case ResourceGroup, ResourceClientMetrics:
		return c.checkNamedResource(res, next)
	}
	return errorf(kerr.InvalidRequest, "resource type %d is unknown", res.kind)
}

// checkNamedResource checks the configs of a group or a subscription to client metrics.
func (c *configChanger) checkNamedResource(res resource, next ConfigSet) *responseError {
	if res.name == "" {
		return errorf(kerr.InvalidRequest, "a resource of type %d has no name", res.kind)
	}
	if res.kind == ResourceGroup {
		return configError(c.settings.static.ValidateGroup(next.Map()))
	}
	return configError(config.ValidateClientMetrics(next.Map()))
}

// checkTopicResource checks the name and the configs of a topic, and that it exists.
func (c *configChanger) checkTopicResource(name string, next ConfigSet) *responseError {
	if name == "" {
		return errorf(kerr.InvalidRequest, "a topic has no name")
	}
	if err := CheckTopicName(name); err != nil {
		return errorf(kerr.InvalidTopicException, "%v", err)
	}
	if err := c.checkTopicConfigs(c.image.Configs(ResourceTopic, name).Map(), next.Map()); err != nil {
		return err
	}
	if c.image.Topic(name) == nil {
		return errorf(kerr.UnknownTopicOrPartition, "topic %q does not exist", name)
	}
	return nil
}

// checkTopicConfigs checks the configs that a topic will have. old is nil for a new topic.
func (c *configChanger) checkTopicConfigs(old, next map[string]string) *responseError {
	settings := c.settings.effective()
	if err := settings.ValidateTopic(next); err != nil {
		return configError(err)
	}
	obstacle := ""
	if c.storeObstacle != nil {
		obstacle = c.storeObstacle()
	}
	return configError(settings.ValidateTiering(old, next, obstacle))
}

// SetStoreObstacle sets a function that returns why topics cannot begin to use the object store, or "".
func (c *Controller) SetStoreObstacle(obstacle func() string) { c.configs.storeObstacle = obstacle }
