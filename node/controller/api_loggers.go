package controller

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/wire"
)

// handler carries out a request, and calls done with the response, or with nil if there is none.
type handler func(req kmsg.Request, done func(kmsg.Response))

// takeLoggers changes the loggers that an IncrementalAlterConfigs request names, and passes its other resources
// to next, as it does with all other requests. Loggers can be changed without an active controller.
func (a localAPI) takeLoggers(from *wire.Sender, req kmsg.Request, done func(kmsg.Response), next handler) {
	alter, ok := req.(*kmsg.IncrementalAlterConfigsRequest)
	if !ok || !slices.ContainsFunc(alter.Resources, isLogger) {
		next(req, done)
		return
	}
	loggers, rest := splitLoggers(alter)
	altered := a.alterLoggers(from, loggers).(*kmsg.IncrementalAlterConfigsResponse)
	if len(rest.Resources) == 0 {
		done(altered)
		return
	}
	next(rest, func(resp kmsg.Response) {
		if decided, ok := resp.(*kmsg.IncrementalAlterConfigsResponse); ok {
			decided.Resources = append(altered.Resources, decided.Resources...)
		}
		done(resp)
	})
}

func isLogger(r kmsg.IncrementalAlterConfigsRequestResource) bool {
	return r.ResourceType == kmsg.ConfigResourceTypeBrokerLogger
}

// splitLoggers returns a request with the loggers, and one with all other resources.
func splitLoggers(req *kmsg.IncrementalAlterConfigsRequest) (loggers, rest *kmsg.IncrementalAlterConfigsRequest) {
	loggers, rest = new(*req), new(*req)
	loggers.Resources, rest.Resources = nil, nil
	for _, r := range req.Resources {
		if isLogger(r) {
			loggers.Resources = append(loggers.Resources, r)
		} else {
			rest.Resources = append(rest.Resources, r)
		}
	}
	return loggers, rest
}

// alterLoggers carries out the allowed part of a request that names only loggers.
func (a localAPI) alterLoggers(from *wire.Sender, req kmsg.Request) kmsg.Response {
	allowed := a.access.authorize(from, req)
	if allowed.Request == nil {
		return allowed.Refusal
	}
	alter := allowed.Request.(*kmsg.IncrementalAlterConfigsRequest)
	levels, resp := meta.AlterLoggers(a.node.ID(), a.node.LogLevels, alter)
	a.setLogLevels(from, levels)
	return a.access.edited(from, allowed.Edits, resp)
}

// setLogLevels passes levels to the world and the shards. It logs them first, because they may turn the audit
// log off.
func (a localAPI) setLogLevels(from *wire.Sender, levels env.LogLevels) {
	for i, name := range env.LoggerNames {
		if levels[i] != a.node.LogLevels[i] {
			a.node.Out.LogTo(env.AuthorizerLogger, env.Info, "audit: principal %q, host %q sets the logger %s to %s",
				from.Principal, from.Host, name, levels.Of(env.Logger(i)).Name())
		}
	}
	a.node.LogLevels = levels
	a.node.Out.Emit(levels)
	a.node.Broadcast(machine.SetLogLevels{Levels: levels})
}
