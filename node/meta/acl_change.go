package meta

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access"
	"odradek/node/env"
)

// maxACLsPerRequest is the greatest number of ACLs that one request may create or delete, as in Kafka.
const maxACLsPerRequest = 10000

// maxSearchedACLs is the number of ACLs after whose comparison with its filters a request searches no further.
const maxSearchedACLs = 1_000_000

var errTooManyFilters = errorf(kerr.InvalidRequest,
	"the filters take too long: name resources or principals in them, or send fewer")

// CreateACLs creates ACLs (API key 30, v1 to v3). It is no error if one exists.
func (c *Controller) CreateACLs(req *kmsg.CreateACLsRequest) (records []Record, resp *kmsg.CreateACLsResponse) {
	resp = req.ResponseKind().(*kmsg.CreateACLsResponse)
	resp.Results = make([]kmsg.CreateACLsResponseResult, len(req.Creations))
	created := map[access.ACL]bool{}
	for i, x := range req.Creations {
		acl := access.ACL{Type: x.ResourceType, Name: x.ResourceName, Pattern: x.ResourcePatternType,
			Principal: x.Principal, Host: x.Host, Operation: x.Operation, Permission: x.PermissionType}
		r := &resp.Results[i]
		r.ErrorMessage = new(string)
		if err := acl.Check(); err != nil {
			errorf(kerr.InvalidRequest, "%v", err).fill(&r.ErrorCode, &r.ErrorMessage)
		} else if !created[acl] && !c.image.acls.Has(acl) {
			created[acl] = true
			records = append(records, &AccessControlEntryRecord{env.NewUUID(c.random), acl})
		}
	}
	if err := c.checkNewACLs(len(records)); err != nil {
		for i := range resp.Results {
			err.fill(&resp.Results[i].ErrorCode, &resp.Results[i].ErrorMessage)
		}
		return nil, resp
	}
	return records, resp
}

// checkNewACLs returns an error if this number of ACLs cannot be created.
func (c *Controller) checkNewACLs(count int) *responseError {
	if count > maxACLsPerRequest {
		return errorf(kerr.PolicyViolation, "a request cannot create more than %d ACLs: split it", maxACLsPerRequest)
	}
	return nil
}

// DeleteACLs deletes the ACLs that filters select (API key 31, v1 to v3). A filter with an error deletes
// nothing.
func (c *Controller) DeleteACLs(req *kmsg.DeleteACLsRequest) (records []Record, resp *kmsg.DeleteACLsResponse) {
	resp = req.ResponseKind().(*kmsg.DeleteACLsResponse)
	resp.Results = make([]kmsg.DeleteACLsResponseResult, len(req.Filters))
	deleted, left, searched := map[env.UUID]bool{}, maxACLsPerRequest, 0
	for i, f := range req.Filters {
		r := &resp.Results[i]
		if searched > maxSearchedACLs {
			errTooManyFilters.fill(&r.ErrorCode, &r.ErrorMessage)
			continue
		}
		searched += c.image.acls.SearchSize(access.Filter(f))
		found, err := c.findDeletedACLs(access.Filter(f), &left)
		err.fill(&r.ErrorCode, &r.ErrorMessage)
		for _, e := range found {
			r.MatchingACLs = append(r.MatchingACLs, kmsg.DeleteACLsResponseResultMatchingACL{
				ResourceType:        e.Type,
				ResourceName:        e.Name,
				ResourcePatternType: e.Pattern,
				Principal:           e.Principal,
				Host:                e.Host,
				Operation:           e.Operation,
				PermissionType:      e.Permission,
			})
			if !deleted[e.ID] {
				deleted[e.ID] = true
				records = append(records, &RemoveAccessControlEntryRecord{e.ID})
			}
		}
	}
	return records, resp
}

// findDeletedACLs returns the ACLs that a filter selects, and subtracts them from what is left of the limit.
func (c *Controller) findDeletedACLs(f access.Filter, left *int) (found []*access.Entry, _ *responseError) {
	if f.HasUnknownValue() {
		return nil, errorf(kerr.InvalidRequest, "the filter has an unknown type or operation")
	}
	if *left >= 0 {
		found = c.image.acls.Find(f)
	}
	*left -= len(found)
	if *left < 0 {
		return nil, errorf(kerr.InvalidRequest, "a request cannot delete more than %d ACLs: use narrower filters",
			maxACLsPerRequest)
	}
	return found, nil
}
