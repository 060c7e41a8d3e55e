package assert

import (
	"strings"
	"testing"
)

func TestReadBackNamesTheFieldThatDiffers(t *testing.T) {
	type member struct {
		instance *string
		data     []byte
		id       [2]byte
	}
	type group struct {
		since   int64
		members []member
		topics  map[string]bool
	}
	written := group{since: 7, members: []member{{instance: new("a"), data: []byte{1}}, {}}}
	for want, change := range map[string]func(*group){
		"":                               func(g *group) { g.members[1].data = []byte{} },
		".since is 0 instead of 7":       func(g *group) { g.since = 0 },
		".members has 1 elements":        func(g *group) { g.members = g.members[:1] },
		".members[0].instance: nil":      func(g *group) { g.members[0].instance = nil },
		".members[0].instance is b":      func(g *group) { g.members[0].instance = new("b") },
		".members[0].data[0] is 2":       func(g *group) { g.members[0].data[0] = 2 },
		".members[1].id[1] is 3":         func(g *group) { g.members[1].id[1] = 3 },
		".topics has 1 elements instead": func(g *group) { g.topics = map[string]bool{"t": true} },
	} {
		read := group{since: 7, members: []member{{instance: new("a"), data: []byte{1}}, {}}}
		change(&read)
		got := string(Catch(func() { ReadBack("g", written, read) }))
		if !strings.Contains(got, want) || (want == "") != (got == "") {
			t.Errorf("the failure is %q, and should have %q", got, want)
		}
	}
}
