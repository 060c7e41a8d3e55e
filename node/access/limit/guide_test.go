package limit_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"odradek/internal/nodetest"
	"odradek/node/access/limit"
)

func TestTheGuideListsEachLimitWithItsDefault(t *testing.T) {
	page, err := os.ReadFile("../../../docs/operate/quotas.md")
	if err != nil {
		t.Fatal(err)
	}
	defaults := nodetest.Settings(t, nodetest.TwoVoters)
	for k := range limit.KindCount {
		cells := fmt.Sprintf("| %d | `%v` |", limit.NewRule(k, defaults).Size, k)
		if !strings.Contains(string(page), cells) {
			t.Errorf("docs/operate/quotas.md has no row with %s", cells)
		}
	}
}
