package verify

import (
	"testing"

	"odradek/internal/house"
)

func TestTheModulesKeepTheRulesOfTheRepository(t *testing.T) {
	for _, module := range []string{"streams", "streams/verify"} {
		tree, err := house.LoadNested("../..", module)
		must(t, err)
		for _, f := range tree.Check() {
			t.Error(f)
		}
	}
}
