package clients

import (
	"testing"

	"odradek/internal/house"
)

func TestTheModuleKeepsTheRulesOfTheRepository(t *testing.T) {
	tree, err := house.LoadNested("../..", "kafkatest/clients")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range tree.Check() {
		t.Error(f)
	}
}
