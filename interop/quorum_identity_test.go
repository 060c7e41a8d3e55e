//go:build interop

package interop

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// These tests show the symptoms in docs/operate/recovery.md; recover_test.go goes on with the commands.

// monitored are nodes with the addresses of their /readyz and /metrics.
type monitored map[*server]string

// monitor lets nodes serve HTTP from their next start on.
func monitor(t *testing.T, nodes []*server) monitored {
	m := monitored{}
	for _, s := range nodes {
		m[s] = freeAddr(t)
		s.Args = []string{"--override", "odradek.http.address=" + m[s]}
	}
	return m
}

func (m monitored) get(s *server, path string) (status int, body string, err error) {
	resp, err := http.Get("http://" + m[s] + path)
	if err != nil {
		return 0, "", err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	return resp.StatusCode, string(text), err
}

// awaitReport waits until the nodes are not ready, and have logged a text and the command that helps.
func (m monitored) awaitReport(c *cluster, nodes []*server, text string, hasConflict bool) {
	c.t.Helper()
	for _, s := range nodes {
		c.eventually(func(context.Context) error {
			must(c.t, s.Err())
			log, err := os.ReadFile(s.Log)
			must(c.t, err)
			if strings.Contains(string(log), "add-voter") {
				c.t.Fatalf("node %d advises add-voter", s.id)
			}
			status, reason, err := m.get(s, "/readyz")
			const command = "odradek cluster recover"
			isLogged := strings.Contains(string(log), text) && strings.Contains(string(log), command)
			if status != http.StatusServiceUnavailable || !strings.Contains(reason, command) || !isLogged {
				return fmt.Errorf("node %d does not report %q; /readyz: %d %s %v", s.id, text, status, reason, err)
			}
			_, all, err := m.get(s, "/metrics")
			if err != nil || strings.Contains(all, "odradek_metadata_log_conflicts 0") == hasConflict {
				return fmt.Errorf("node %d has the wrong number of conflicts: %v", s.id, err)
			}
			return nil
		})
	}
}

// replaceData kills the nodes, and exchanges their directories for those in from. It keeps the old ones in keep.
func replaceData(t *testing.T, nodes []*server, from, keep string) {
	for _, s := range nodes {
		s.kill9()
	}
	for _, s := range nodes {
		name := fmt.Sprint(s.id)
		must(t, os.Rename(s.data, filepath.Join(keep, name)))
		if err := os.Rename(filepath.Join(from, name), s.data); !os.IsNotExist(err) {
			must(t, err)
		}
	}
}

func TestBrokersKeepTheirMetadataWhenControllersHaveAnotherLog(t *testing.T) {
	nodes := newStaticNodes(t, 6, "metadata.log.max.record.bytes.between.snapshots=500")
	m := monitor(t, nodes)
	d := startDisaster(t, nodes, onBrokers)
	controllers, copies, latest := d.nodes[3:], t.TempDir(), t.TempDir()
	for _, s := range controllers {
		s.suspend()
		must(t, copyAll(s.data, filepath.Join(copies, fmt.Sprint(s.id))))
		s.resume()
	}
	d.create("after-the-copy", 1, 2, 1, 2, 3)
	d.work()

	replaceData(t, controllers, copies, latest)
	d.startStopped()
	m.awaitReport(d.cluster, d.nodes, "restored from an older copy", true)
	d.load.awaitAckedRecords(200)

	replaceData(t, controllers, t.TempDir(), t.TempDir())
	d.startStopped()
	m.awaitReport(d.cluster, d.nodes, "founded a new log", true)
	d.load.awaitAckedRecords(200)

	replaceData(t, controllers, latest, t.TempDir())
	d.startStopped()
	for _, s := range d.nodes {
		s.awaitReadyz(m[s])
	}
	if len(d.partitions("after-the-copy")) != 1 {
		t.Error("the topic that the copy lacks is lost")
	}
	d.finish(3)
}

func TestNoNodeIsReadyAfterTwoOfThreeHaveLostEverything(t *testing.T) {
	nodes := newStaticNodes(t, 3)
	m := monitor(t, nodes)
	d := startDisaster(t, nodes, func(*cluster) {})
	destroy(nodes[:2]...)
	for _, s := range nodes[:2] {
		s.start()
	}
	m.awaitReport(d.cluster, nodes, "have lost their metadata log", false)
	d.rebuild(nodes[2])
	d.finish(3)
}

// The operator has believed that two nodes were lost, and they start again with their files.
func TestAnOldMajorityStopsWhenItMeetsTheRecoveredQuorum(t *testing.T) {
	d := startDisaster(t, newStaticNodes(t, 3), func(*cluster) {})
	recovered, old := d.nodes[0], d.nodes[1:]
	for _, s := range d.nodes {
		s.kill9()
	}
	recovered.runRecover()
	recovered.startAndWait()
	expectExits := func() {
		for _, s := range old {
			s.start()
		}
		for _, s := range old {
			select {
			case <-s.Exited():
			case <-time.After(awaitTimeout):
				t.Fatalf("node %d runs with its old metadata log", s.id)
			}
			if !strings.Contains(s.LogTail(), "odradek cluster recover --config FILE --join") {
				t.Errorf("node %d does not say what to do", s.id)
			}
		}
	}
	expectExits()
	recovered.kill9()
	expectExits()
	for _, s := range old {
		s.runRecover("--join")
	}
	d.finish(1)
}
