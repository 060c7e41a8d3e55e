package scenario_test

import (
	"cmp"
	"flag"
	"maps"
	"os"
	"strconv"
	"strings"
	"testing"

	"odradek/conformance"
	"odradek/node/broker"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
)

var accept = flag.String("accept", "", "write Odradek's responses into the scripts, with this reason")

func acceptDifferences(t *testing.T, s *conformance.Script, to conformance.Transport) {
	if err := conformance.RecordDifferences(s, to, *accept); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(s.Name, []byte(s.String()), 0o644); err != nil {
		t.Fatal(err)
	}
}

// Plays every golden script against a simulated node or cluster of its own.
func TestScriptsOfKafkaMatch(t *testing.T) {
	scripts, err := conformance.LoadAll("../../conformance/testdata")
	if err != nil || len(scripts) == 0 {
		t.Fatalf("%d scripts: %v", len(scripts), err)
	}
	toCome, err := conformance.UnsupportedScripts("../../conformance/testdata")
	if err != nil {
		t.Fatal(err)
	}
	for i, s := range scripts {
		name := strings.TrimPrefix(s.Name, "../../conformance/testdata/")
		t.Run(name, func(t *testing.T) {
			w := world.NewWorld(uint64(i))
			to := transportTo(t, s, w)
			if *accept != "" {
				acceptDifferences(t, s, to)
				return
			}
			diff, err := conformance.Play(s, to)
			if reason := toCome[name]; reason != "" {
				expectDifference(t, diff, cmp.Or(err, w.Crash()), reason)
			}
			if err != nil || w.Crash() != nil {
				t.Fatalf("%v\n%v\n%s", err, w.Crash(), diff)
			}
			if diff != "" {
				t.Error(diff)
			}
		})
	}
}

// expectDifference skips a script that is listed as not supported yet. It fails if the script
// passes.
func expectDifference(t *testing.T, diff string, err error, reason string) {
	if diff == "" && err == nil {
		t.Fatal("it is answered as Kafka does: strike it off notyet.txt")
	}
	t.Skip(reason)
}

// transportTo creates the node or cluster for a script.
func transportTo(t *testing.T, s *conformance.Script, w *world.World) conformance.Transport {
	if s.Nodes == 0 {
		return world.OracleTransport{World: w, Node: w.AddNode(nodeFor(t, s), world.DataDir)}
	}
	for range s.Nodes {
		w.AddNode(memberFor(t, s), world.DataDir)
	}
	return world.OracleCluster{World: w}
}

// memberFor returns the factory for the nodes of a cluster. Their numbers of shards differ.
func memberFor(t *testing.T, s *conformance.Script) world.MachineFactory {
	k := cluster.Params{Brokers: s.Nodes}
	for i := range s.Nodes {
		k.Shards = append(k.Shards, 1+i%3)
	}
	common := conformance.Properties()
	maps.Copy(common, conformance.ClusterProperties())
	delete(common, "node.id")
	delete(common, "process.roles")
	return func(b world.Boot) []env.Machine {
		given := append(config.SettingsFrom(common), k.IdentitySettings(b.Node)...)
		return production.With(given, config.SettingsFrom(s.Config), b)
	}
}

func nodeFor(t *testing.T, s *conformance.Script) world.MachineFactory {
	return func(b world.Boot) []env.Machine {
		c := testConfig(t, s.Config, 1+b.Rand.IntN(3))
		machines, err := broker.New(c, b.Rand)
		if err != nil {
			t.Fatal(err)
		}
		return machines
	}
}

// testConfig returns the configuration of a simulated node, with the properties of a script.
func testConfig(t testing.TB, own map[string]string, shards int) *config.Broker {
	given := append(config.SettingsFrom(conformance.Properties()), []config.Setting{
		{Key: "controller.quorum.voters", Value: "1@node:9093"},
		{Key: "controller.listener.names", Value: "CONTROLLER"},
		{Key: "listeners", Value: "PLAINTEXT://node:9092,CONTROLLER://node:9093"},
		{Key: "log.dirs", Value: "/data"},
		{Key: "num.shards", Value: strconv.Itoa(shards)},
	}...)
	b, _, err := config.Load(given, config.SettingsFrom(own))
	if err != nil {
		t.Fatal(err)
	}
	return b
}
