package deploy_test

import (
	"testing"

	"odradek/internal/house"
)

func TestTheModuleKeepsTheRulesOfTheRepository(t *testing.T) {
	tree, err := house.LoadNested("..", "deploy")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range tree.Check() {
		t.Error(f)
	}
}
