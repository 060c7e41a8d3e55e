package group

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// listGroups answers ListGroups v0 to v5. Filters ignore case; an unknown state or type
// matches no group.
func (c *Coordinator) listGroups(from requester, req *kmsg.ListGroupsRequest) {
	resp := req.ResponseKind().(*kmsg.ListGroupsResponse)
	for _, id := range c.groupIDs() {
		g := c.groups[id]
		if matchesFilter(req.StatesFilter, g.stateName()) && matchesFilter(req.TypesFilter, g.groupType()) {
			resp.Groups = append(resp.Groups, kmsg.ListGroupsResponseGroup{
				Group: id, ProtocolType: g.protocolTypeName(), GroupState: g.stateName(), GroupType: g.groupType()})
		}
	}
	c.out.reply(from.token, resp)
}

// ShortenFilters removes repeats, and names that match no group, from the filters of a request. Each
// coordinator compares each group with the rest.
func ShortenFilters(req *kmsg.ListGroupsRequest) {
	req.StatesFilter = shortenFilter(req.StatesFilter,
		"Empty", "PreparingRebalance", "CompletingRebalance", "Stable", "Assigning", "Reconciling")
	req.TypesFilter = shortenFilter(req.TypesFilter, classicGroupType, consumerGroupType, shareGroupType)
}

// shortenFilter returns a short filter that matches the same known values.
func shortenFilter(filter []string, known ...string) []string {
	if len(filter) <= len(known) {
		return filter
	}
	matching := slices.DeleteFunc(known, func(value string) bool { return !matchesFilter(filter, value) })
	return append(matching, "") // an empty filter would match all
}

// matchesFilter reports whether the filter is empty or contains the value, ignoring case.
func matchesFilter(filter []string, value string) bool {
	return len(filter) == 0 || slices.ContainsFunc(filter, func(f string) bool { return strings.EqualFold(f, value) })
}

// allGroupOperations is a set of AclOperation codes as bits, as in AuthorizedOperations of
// a response: READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS and ALTER_CONFIGS.
const allGroupOperations = 1<<3 | 1<<6 | 1<<8 | 1<<10 | 1<<11

// describeGroups answers DescribeGroups v0 to v6. An unknown group has the state Dead; from
// v6 it also has the error GROUP_ID_NOT_FOUND (KIP-1043).
func (c *Coordinator) describeGroups(from requester, req *kmsg.DescribeGroupsRequest) {
	resp := req.ResponseKind().(*kmsg.DescribeGroupsResponse)
	for _, id := range req.Groups {
		row := c.describeGroup(id, req.Version)
		if req.IncludeAuthorizedOperations {
			row.AuthorizedOperations = allGroupOperations
		}
		resp.Groups = append(resp.Groups, row)
	}
	c.out.reply(from.token, resp)
}

// describeGroup returns the description of one classic group; a group of another type is
// answered like an unknown one.
func (c *Coordinator) describeGroup(id string, version int16) kmsg.DescribeGroupsResponseGroup {
	row := kmsg.NewDescribeGroupsResponseGroup()
	row.Group, row.State = id, "Dead"
	text := "group " + id + " does not exist"
	if g := c.groups[id]; g != nil {
		if g, ok := g.(*classicGroup); ok {
			return g.describe()
		}
		text = "group " + id + " is not a classic group"
	}
	if version >= 6 {
		row.ErrorCode, row.ErrorMessage = kerr.GroupIDNotFound.Code, &text
	}
	return row
}

// deleteGroups answers DeleteGroups v0 to v3. An empty group is deleted with all its
// offsets. A group that is named twice is deleted and answered once.
func (c *Coordinator) deleteGroups(from requester, req *kmsg.DeleteGroupsRequest) {
	resp := req.ResponseKind().(*kmsg.DeleteGroupsResponse)
	seen := map[string]bool{}
	for _, id := range req.Groups {
		if !seen[id] {
			seen[id] = true
			resp.Groups = append(resp.Groups, kmsg.DeleteGroupsResponseGroup{Group: id})
		}
	}
	pending := len(resp.Groups) + 1
	finishOne := func() {
		pending--
		if pending == 0 {
			c.out.reply(from.token, resp)
		}
	}
	for i, row := range resp.Groups {
		done := func(err *kerr.Error) {
			if err != nil {
				resp.Groups[i].ErrorCode = err.Code
			} else {
				c.out.logf(row.Group, "deleted with its offsets. Cause: DeleteGroups from %v", from)
			}
			finishOne()
		}
		if g, ok := c.groups[row.Group].(*shareGroup); ok {
			g.deleteWithState(done)
		} else {
			done(c.deleteGroup(row.Group))
		}
	}
	finishOne()
}

// deleteGroup writes the tombstones of an empty group and of its offsets in one batch. As in
// Kafka, offsets of open transactions are deleted, too. If the tombstones do not fit, the group stays and the error is
// UNKNOWN_SERVER_ERROR.
func (c *Coordinator) deleteGroup(id string) *kerr.Error {
	g := c.groups[id]
	if g == nil {
		return kerr.GroupIDNotFound
	}
	if err := g.validateDelete(); err != nil {
		return err
	}
	var records []Record
	room := c.room
	for _, p := range c.offsets.partitions(id) {
		records = append(records, offsetTombstone(id, p))
		if !room.Take(records[len(records)-1]) {
			return kerr.UnknownServerError
		}
	}
	records = append(records, g.tombstones()...)
	isWritten := c.tryWrite(records...)
	if !isWritten {
		return kerr.UnknownServerError
	}
	return nil
}

// tombstoneGroup writes the tombstones of a group, without its offsets. It returns false,
// and writes nothing, if the batch has no room for them.
func (c *Coordinator) tombstoneGroup(id string) bool {
	return c.tryWrite(c.groups[id].tombstones()...)
}
