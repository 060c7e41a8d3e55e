package controller

import (
	"testing"

	"odradek/node/assert"
)

func TestOnlyTheActiveControllerDecidesAndOneChangeAtATime(t *testing.T) {
	for _, a := range []*activeController{{resigned: true}, {current: &proposal{}}} {
		a.c = &Controller{active: a}
		if assert.Catch(func() { a.decideNext(&proposal{}) }) == "" {
			t.Errorf("%+v: no assertion fails", a)
		}
	}
}
