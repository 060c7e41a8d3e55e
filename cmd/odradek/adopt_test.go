package main

import (
	"os"
	"path/filepath"
	"testing"

	"odradek/node/config"
	"odradek/node/controller"
)

func TestOneVariableAdoptsANodeInTheContainer(t *testing.T) {
	dir := t.TempDir()
	b, _, err := config.Load(singleNodeSettings("127.0.0.1", dir), nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, value := range []string{"true", "yes"} {
		if mayServe, err := adoptInContainer(b, value); mayServe || err == nil {
			t.Fatalf("%s on an empty volume: %v, %v", value, mayServe, err)
		}
	}
	const ofKafka = "__cluster_metadata-0/partition.metadata"
	for name, text := range map[string]string{
		"meta.properties":      "version=1\ncluster.id=c\nnode.id=1\ndirectory.id=5L6g3nShT-eMCtK--X86sw",
		".kafka_cleanshutdown": "", ofKafka: "",
	} {
		if err := writeFileAtomically(controller.File{Path: filepath.Join(dir, name), Data: []byte(text)}); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		value               string
		mayServe, isAdopted bool
	}{
		{"", true, false}, {"dry-run", false, false}, {"true", true, true}, {"true", true, true},
		{"undo-dry-run", false, true}, {"undo", false, false}, {"undo", false, false},
	} {
		mayServe, err := adoptInContainer(b, c.value)
		_, missing := os.Stat(filepath.Join(dir, ofKafka))
		if err != nil || mayServe != c.mayServe || (missing != nil) != c.isAdopted {
			t.Fatalf("%+v: %v, %v, %v", c, mayServe, err, missing)
		}
	}
}
