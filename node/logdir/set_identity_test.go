package logdir

import (
	"strings"
	"testing"

	"odradek/node/config"
	"odradek/node/env"
)

func TestACopyOfALogDirectoryIsRefused(t *testing.T) {
	b := &config.Broker{NodeID: 1}
	p := MetaProperties{ClusterID: "c", NodeID: 1, DirectoryID: env.UUID{7}}
	if err := checkIdentity(b, "/e", p, "c", []*Dir{{Path: "/d", ID: env.UUID{6}}}); err != nil {
		t.Fatal(err)
	}
	err := checkIdentity(b, "/e", p, "c", []*Dir{{Path: "/d", ID: p.DirectoryID}})
	if err == nil || !strings.Contains(err.Error(), "/d and /e have the same directory.id") {
		t.Fatal(err)
	}
}
