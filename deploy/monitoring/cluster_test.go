package monitoring

import (
	"os"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"odradek/deploy/internal/engine"
)

func TestMain(m *testing.M) { engine.Main(m) }

func TestQueriesOnTheClusterOfTheComposeFile(t *testing.T) {
	nodes := engine.RunAll(t, engine.ReadCompose(t, "compose.yaml"))
	for _, node := range nodes {
		node.WaitForLog(engine.BrokerReady)
	}
	engine.Client(t, "", "topic", "create", "orders", "--partitions", "1")
	engine.Client(t, "a\nb\n", "produce", "orders")
	engine.Client(t, "", "consume", "orders", "--group", "readers", "--from-beginning", "--max-messages", "2")
	engine.Client(t, "c\nd\ne\n", "produce", "orders")
	d := scrapeUntil(t, nodes[0], "sum(kafka_consumergroup_lag) == 3 and sum(sum_over_time(up[1m])) == 6 and "+
		"sum(kafka_server_replicamanager_underreplicatedpartitions) == 0")

	t.Run("dashboards", func(t *testing.T) { checkOwnDashboards(t, d) })
	t.Run("Strimzi", func(t *testing.T) { checkStrimziDashboards(t, d) })
	t.Run("Strimzi's alerts", func(t *testing.T) { checkStrimziAlerts(t, d) })
	t.Run("alerts", func(t *testing.T) { checkAlerts(t, d) })

	nodes[2].Stop()
	alerts := readAlerts(t)
	scrapeUntil(t, nodes[0], alerts["OdradekNodeDown"]+" and on (job) "+alerts["OdradekUnderReplicated"])
}

// scrapeUntil returns two scrapes, as rates need them, after which an expression has a result.
func scrapeUntil(t *testing.T, from *engine.Container, expr string) *database {
	t.Helper()
	for start := time.Now(); time.Since(start) < time.Minute; {
		d := newDatabase()
		d.scrape(t, from)
		d.scrape(t, from)
		if len(d.query(t, expr)) > 0 {
			return d
		}
	}
	t.Fatalf("no result for %s", expr)
	return nil
}

// scrape reads the targets of prometheus.yml, from a container in their network.
func (d *database) scrape(t *testing.T, from *engine.Container) {
	var file struct {
		Jobs []struct {
			Name  string `yaml:"job_name"`
			Nodes []struct {
				Targets [1]string
				Labels  map[string]string
			} `yaml:"static_configs"`
		} `yaml:"scrape_configs"`
	}
	must(t, yaml.Unmarshal(readFile(t, "prometheus.yml"), &file))
	d.now = d.now.Add(scrapeInterval)
	for _, node := range file.Jobs[0].Nodes {
		node.Labels["job"], node.Labels["instance"] = file.Jobs[0].Name, node.Targets[0]
		page := from.Exec("timeout 3 wget -qO- " + node.Targets[0] + "/metrics 2>/dev/null && echo up 1; true")
		if !strings.HasSuffix(strings.TrimSpace(page), "\nup 1") {
			page = "up 0"
		}
		d.add(t, page, node.Labels)
	}
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return text
}
