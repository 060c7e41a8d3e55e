package meta

import (
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// createACLs creates ACLs for topics named 0 to n-1, and returns the first error.
func createACLs(c *Controller, n int) error {
	req := kmsg.NewPtrCreateACLsRequest()
	for i := range n {
		req.Creations = append(req.Creations, kmsg.CreateACLsRequestCreation{
			ResourceType:        kmsg.ACLResourceTypeTopic,
			ResourceName:        strconv.Itoa(i),
			Principal:           "User:a",
			ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
			Host:                "*",
			Operation:           kmsg.ACLOperationRead,
			PermissionType:      kmsg.ACLPermissionTypeAllow,
		})
	}
	records, resp := c.CreateACLs(req)
	c.image.MustReplay(c.image.Version()+1, records...)
	return kerr.ErrorForCode(resp.Results[0].ErrorCode)
}

func TestARequestForTooManyACLsChangesNone(t *testing.T) {
	c := &Controller{image: NewImage(), random: rand.New(rand.NewPCG(1, 1))}
	if err := createACLs(c, maxACLsPerRequest+1); err != kerr.PolicyViolation || c.image.acls.Len() > 0 {
		t.Fatalf("%d were created: %v", c.image.acls.Len(), err)
	}
	all := &kmsg.DeleteACLsRequest{Filters: []kmsg.DeleteACLsRequestFilter{{
		ResourceType:        kmsg.ACLResourceTypeAny,
		ResourcePatternType: kmsg.ACLResourcePatternTypeAny,
		Operation:           kmsg.ACLOperationAny,
		PermissionType:      kmsg.ACLPermissionTypeAny,
	}}}
	for more, want := range []int{maxACLsPerRequest, 0} {
		err := createACLs(c, maxACLsPerRequest+more)
		records, resp := c.DeleteACLs(all)
		if err != nil || len(records) != want || (resp.Results[0].ErrorCode == 0) != (want > 0) {
			t.Errorf("%d of %d would be deleted: %v", len(records), c.image.acls.Len(), err)
		}
	}
}
