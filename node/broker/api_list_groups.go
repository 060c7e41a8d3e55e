package broker

// ListGroups, key 16, versions 0 to 5: the groups of all coordinators on this node, filtered by state
// from version 4 on, and by type from 5 on. While one of the coordinators loads its log, the response
// is COORDINATOR_LOAD_IN_PROGRESS.

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/group"
	"odradek/node/meta"
	"odradek/node/wire"
)

func init() { addHandler((*shard).listGroups) }

// listGroups handles a ListGroups request.
func (s *shard) listGroups(k *call, req *kmsg.ListGroupsRequest) {
	if k.seesNone(kmsg.ACLResourceTypeGroup) && !k.permissions().Sees(wire.ClusterAction(kmsg.ACLOperationDescribe)) {
		k.reply(kmsg.NewPtrListGroupsResponse())
		return
	}
	group.ShortenFilters(req)
	s.coordinators.list(k, meta.OffsetsTopic, func(all []kmsg.Response) { k.reply(mergeGroupLists(all)) })
}

// mergeGroupLists merges several responses into one, or returns the first that has an error.
func mergeGroupLists(all []kmsg.Response) kmsg.Response {
	merged := kmsg.NewPtrListGroupsResponse()
	for _, a := range all {
		resp := a.(*kmsg.ListGroupsResponse)
		if resp.ErrorCode != 0 {
			return resp
		}
		merged.Groups = append(merged.Groups, resp.Groups...)
	}
	return merged
}
