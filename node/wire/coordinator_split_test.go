package wire

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestARequestAboutManyGroupsIsSplitOncePerGroup(t *testing.T) {
	req := kmsg.NewPtrDeleteGroupsRequest()
	for i := range 20_000 { // a split with quadratic cost would not end
		req.Groups = append(req.Groups, fmt.Sprint(i), "same")
	}
	parts := APIForKey(req.Key()).CoordinatorSplit(req).Parts(req)
	if len(parts) != 20_001 {
		t.Fatalf("%d parts", len(parts))
	}
	for _, p := range parts {
		if groups := p.Request().(*kmsg.DeleteGroupsRequest).Groups; len(groups) != 1 || groups[0] != p.Key {
			t.Fatalf("the part about %s names %v", p.Key, groups)
		}
	}
}
