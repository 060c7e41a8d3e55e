package controller

import (
	"errors"
	"math/rand/v2"
	"strings"
	"testing"

	"odradek/internal/nodetest"
	"odradek/node/config"
	"odradek/node/logdir"
	"odradek/node/meta"
)

const firstFile = "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint"

const (
	aController = "node.id=1\nprocess.roles=controller\ncontroller.listener.names=CONTROLLER\n" +
		"listeners=CONTROLLER://a:1\nlog.dirs=/d\n"
	dynamically = aController + "controller.quorum.bootstrap.servers=a:1,b:1\n"
	aBroker     = "node.id=4\nprocess.roles=broker\nlog.dirs=/d,/e\ncontroller.quorum.bootstrap.servers=a:1\n" +
		"controller.listener.names=CONTROLLER\n"
)

func format(b *config.Broker, f FormatOptions) ([]File, error) {
	f.ClusterID = "c"
	return Format(b, f, 1_700_000_000_000, rand.New(rand.NewPCG(1, 2)))
}

func paths(files []File) (all []string) {
	for _, f := range files {
		all = append(all, f.Path)
	}
	return all
}

func TestFormatWritesVotersBeforeMetaProperties(t *testing.T) {
	files, err := format(nodetest.Settings(t, dynamically), FormatOptions{Standalone: true})
	if err != nil || strings.Join(paths(files), " ") != "/d/"+firstFile+" /d/meta.properties" {
		t.Fatal(paths(files), err)
	}
	p, err := logdir.ParseMetaProperties(files[1].Data)
	if err != nil || p.ClusterID != "c" || p.NodeID != 1 ||
		!strings.Contains(string(files[0].Data), string(p.DirectoryID[:])) {
		t.Fatalf("%v, %v", p, err)
	}
}

func TestFormatUsesTheDirectoryIDOfInitialControllers(t *testing.T) {
	const own = "JEXY6aqzQY-32P5TStzaFg"
	files, err := format(nodetest.Settings(t, dynamically),
		FormatOptions{InitialControllers: []string{"1@a:1:" + own, "2@[::1]:1:MvDxzVmcRsaTz33bUuRU6A"}})
	if err != nil {
		t.Fatal(err)
	}
	p, err := logdir.ParseMetaProperties(files[1].Data)
	if err != nil || p.DirectoryID.String() != own || !strings.Contains(string(files[0].Data), "::1") {
		t.Fatalf("%v, %v", p, err)
	}
}

func TestFormatLeavesDirectoriesThatAreFormattedAsTheyAre(t *testing.T) {
	files, err := format(nodetest.Settings(t, aBroker), FormatOptions{AlreadyFormatted: []string{"/d"}})
	if err != nil || strings.Join(paths(files), " ") != "/e/meta.properties" {
		t.Fatal(paths(files), err)
	}
}

func TestFormatNeedsExactlyOneSourceOfVoters(t *testing.T) {
	for _, c := range []struct {
		text string
		f    FormatOptions
		want string
	}{
		{dynamically, FormatOptions{}, "requires exactly one of"},
		{dynamically, FormatOptions{Standalone: true, NoInitialControllers: true}, "requires exactly one of"},
		{dynamically + "controller.quorum.voters=1@a:1", FormatOptions{Standalone: true},
			"cannot be used with controller.quorum.voters"},
		{aController, FormatOptions{Standalone: true}, "requires controller.quorum.bootstrap.servers"},
		{aBroker, FormatOptions{NoInitialControllers: true}, "broker only"},
		{dynamically, FormatOptions{InitialControllers: []string{"2@b:1:MvDxzVmcRsaTz33bUuRU6A"}},
			"node 1 is not among"},
		{dynamically, FormatOptions{InitialControllers: []string{"1@a:1"}}, "is not of the form"},
		{dynamically, FormatOptions{
			InitialControllers: []string{"1@a:1:MvDxzVmcRsaTz33bUuRU6A", "1@b:1:JEXY6aqzQY-32P5TStzaFg"},
		}, "collides"},
	} {
		files, err := format(nodetest.Settings(t, c.text), c.f)
		if !errors.Is(err, errFormat) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v, %v; want %q", c.f, paths(files), err, c.want)
		}
	}
}

func TestANewClusterStartsAtTheLevelThatItWasFormattedWith(t *testing.T) {
	n := newTestNode(t, "")
	n.node.Config.HasTestLevel = true
	firstLevel := n.log.Versions.FirstLevel
	if firstLevel() != meta.TestLevel {
		t.Errorf("the default is %d", firstLevel())
	}
	file, err := encodeBootstrapFile(FormatOptions{Level: new(meta.LatestLevel)}, 0)
	if err == nil {
		err = LoadBootstrapFile(n.node.Config, file)
	}
	if err != nil || firstLevel() != meta.LatestLevel {
		t.Errorf("level %d: %v", firstLevel(), err)
	}
}
