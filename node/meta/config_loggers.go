package meta

// The levels of loggers are configs of the resource type BROKER_LOGGER (KIP-412). They are not in the metadata
// log: each node keeps its own until it stops.

import (
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
)

// loggerEntries returns the levels of this node's loggers.
func (d configDescriber) loggerEntries(node string) (all []config.Entry, code int16, text string) {
	if !namesNode(node, d.config.NodeID) {
		return nil, kerr.InvalidRequest.Code, otherLoggers(d.config.NodeID)
	}
	for i, name := range env.LoggerNames {
		all = append(all, config.Entry{
			Name:   name,
			Value:  new(d.levels.Of(env.Logger(i)).Name()),
			Source: kmsg.ConfigSourceDynamicBrokerLoggerConfig,
		})
	}
	slices.SortFunc(all, func(a, b config.Entry) int { return strings.Compare(a.Name, b.Name) })
	return all, 0, ""
}

func namesNode(name string, node int32) bool {
	id, err := strconv.ParseInt(name, 10, 32)
	return err == nil && int32(id) == node
}

// otherLoggers returns the message for a request that names the loggers of another node.
func otherLoggers(node int32) string {
	return "this is node " + strconv.Itoa(int(node)) + ": send a request for loggers to the node whose id it names"
}

// AlterLoggers decides a request that has only resources of the type BROKER_LOGGER, and returns the node's new
// levels. Each resource is changed completely, or not at all.
func AlterLoggers(
	node int32, levels env.LogLevels, req *kmsg.IncrementalAlterConfigsRequest,
) (env.LogLevels, kmsg.Response) {
	resp := req.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
	times := map[string]int{}
	for _, r := range req.Resources {
		times[r.ResourceName]++
	}
	for _, r := range req.Resources {
		next, err := levels, checkOps(r.Configs, times[r.ResourceName] > 1)
		if err == nil && !namesNode(r.ResourceName, node) {
			err = errorf(kerr.InvalidRequest, "%s", otherLoggers(node))
		}
		for i := 0; i < len(r.Configs) && err == nil; i++ {
			err = alterLogger(&next, r.Configs[i])
		}
		if err == nil && !req.ValidateOnly {
			levels = next
		}
		result := kmsg.IncrementalAlterConfigsResponseResource{
			ResourceType: r.ResourceType, ResourceName: r.ResourceName,
		}
		err.fill(&result.ErrorCode, &result.ErrorMessage)
		resp.Resources = append(resp.Resources, result)
	}
	return levels, resp
}

// alterLogger sets or deletes the level of one logger.
func alterLogger(levels *env.LogLevels, o configOp) *responseError {
	logger, exists := env.ParseLogger(o.Name)
	deletes := o.Op == kmsg.IncrementalAlterConfigOpDelete
	switch {
	case !deletes && o.Op != kmsg.IncrementalAlterConfigOpSet:
		return errorf(kerr.InvalidRequest, "the level of a logger can only be set or deleted")
	case !exists:
		return errorf(kerr.InvalidConfig, "logger %.100q does not exist: use one of %s",
			o.Name, strings.Join(env.LoggerNames, ", "))
	case deletes && logger == env.RootLogger:
		return errorf(kerr.InvalidRequest, "the level of the root logger cannot be deleted: set it to INFO")
	case deletes:
		levels[logger] = env.Inherited
		return nil
	}
	level, ok := env.ParseLevel(*o.Value)
	if !ok || level == env.Off { // as Kafka
		return errorf(kerr.InvalidConfig, "%.100q is not a log level: use one of %s",
			*o.Value, strings.Join(env.LevelNames[:env.Off-env.Trace], ", "))
	}
	levels[logger] = level
	return nil
}
