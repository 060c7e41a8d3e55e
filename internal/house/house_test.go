package house_test

import "testing"

func TestTheRepositoryKeepsItsRules(t *testing.T) {
	for _, f := range load(t, "../..").Check() {
		t.Error(f)
	}
}
