package journal

import (
	"testing"

	"odradek/node/assert"
)

func TestAFrameThatSkipsNeededOnesFailsAnAssertion(t *testing.T) {
	j := &Journal{neededSeq: 3, syncedSeq: 1, nextSeq: 3}
	if assert.Catch(j.assertSequence) == "" {
		t.Error("no assertion fails")
	}
}
