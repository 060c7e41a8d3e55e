package wire

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

var writePage = flag.Bool("write", false, "write the tables of docs/reference/protocol.md")

const protocolPage = "../../docs/reference/protocol.md"

// The tables of the page are between comments with their names.
func TestTheProtocolPageListsTheseAPIs(t *testing.T) {
	old, err := os.ReadFile(protocolPage)
	if err != nil {
		t.Fatal(err)
	}
	page := replaceTable(t, string(old), "broker", ListedAPIs(OnBroker))
	page = replaceTable(t, page,
		"controller", slices.DeleteFunc(ListedAPIs(OnController), func(a *API) bool { return a.availableOn(OnBroker) }))
	if page == string(old) {
		return
	}
	if !*writePage {
		t.Fatal("docs/reference/protocol.md differs from the APIs of this package; write it: " +
			"go test ./node/wire -run ProtocolPage -write")
	}
	if err := os.WriteFile(protocolPage, []byte(page), 0o644); err != nil {
		t.Fatal(err)
	}
}

func replaceTable(t *testing.T, page, name string, rows []*API) string {
	before, rest, ok := strings.Cut(page, "<!-- "+name+" -->\n")
	_, after, ended := strings.Cut(rest, "<!-- end -->")
	if !ok || !ended {
		t.Fatalf("docs/reference/protocol.md has no table %s", name)
	}
	table := "| API | key | versions | handled by | names and ids |\n|---|---|---|---|---|\n"
	for _, a := range rows {
		table += fmt.Sprintf("| %s | %d | %d to %d | %v | %s |\n",
			kafkaName(a.Key), a.Key, a.Min, a.Max, a.Destination, strings.Join(accessEntities(a), ", "))
	}
	return before + "<!-- " + name + " -->\n" + table + "<!-- end -->" + after
}

func kafkaName(key kmsg.Key) string {
	if key == kmsg.AlterPartitionAssignments {
		return "AlterPartitionReassignments"
	}
	return KeyName(int16(key))
}

// accessEntities returns the entities in an API's requests to which access can be granted.
func accessEntities(a *API) (names []string) {
	everyEntity(a, func(_ string, _ int16, found []Entity) {
		for _, e := range found {
			if e.HasAccessControl() && !slices.Contains(names, e.String()) {
				names = append(names, e.String())
			}
		}
	})
	slices.Sort(names)
	return names
}
