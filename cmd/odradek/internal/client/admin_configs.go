package client

import (
	"cmp"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/java"
)

// Configs returns the configs of a resource.
func (a *Admin) Configs(kind kmsg.ConfigResourceType, name string) ([]admin.ConfigEntry, error) {
	found, err := admin.DescribeConfigs(a.Context(), a.ownerOf(kind, name), kind, name)
	return found[name].Entries, java.Convert(cmp.Or(err, found[name].Err))
}

// ownerOf returns the node that knows the configs of a resource.
func (a *Admin) ownerOf(kind kmsg.ConfigResourceType, name string) kmsg.Requestor {
	id, err := strconv.ParseInt(name, 10, 32)
	if err == nil && (kind == kmsg.ConfigResourceTypeBroker || kind == kmsg.ConfigResourceTypeBrokerLogger) {
		return a.At(int32(id))
	}
	return a
}

// AlterConfigs sets and deletes configs of a resource.
func (a *Admin) AlterConfigs(
	kind kmsg.ConfigResourceType, name string, set map[string]string, deleted ...string,
) error {
	req := admin.AlterConfigsRequest(admin.ConfigChange{Kind: kind, Name: name, Set: set, Delete: deleted})
	if a.controller != nil && kind != kmsg.ConfigResourceTypeBrokerLogger {
		return a.Do(req)
	}
	return java.Convert(admin.Do(a.Context(), a.ownerOf(kind, name), req))
}
