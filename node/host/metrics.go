package host

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/procfs"

	"odradek/node/env"
	"odradek/node/metrics"
)

// Metrics returns the metrics of the node. It fails unless all machines respond: a part of a sum would look like the
// reset of a counter. Calls must not overlap.
func (m *Monitor) Metrics(ctx context.Context) (metrics.Samples, error) {
	h, err := m.running()
	if err != nil {
		return nil, err
	}
	bodies, err := m.probe(ctx, env.MetricsProbe, h.runners)
	if err != nil {
		return nil, err
	}
	var all metrics.Samples
	for _, body := range bodies {
		all = append(all, *body.(*metrics.Samples)...)
	}
	h.addConnections(&all)
	addDiskBytes(&all, procfs.DefaultMountPoint)
	for listener, e := range h.cfg.Security.Expiries() {
		all.Add(metrics.CertificateExpiry, e.NotAfter.Unix(), listener)
	}
	return metrics.Merge(all), nil
}

// addConnections adds the number of accepted connections for each listener and each machine that serves it.
func (h *host) addConnections(out *metrics.Samples) {
	type key struct {
		listener string
		machine  *mailbox
	}
	counts := map[key]int64{}
	h.conns.each(func(c *conn) { counts[key{c.listener, c.mailbox}]++ })
	for _, l := range h.listeners {
		serving := h.workers()
		if l.Controller {
			serving = h.runners[:1]
		}
		for _, r := range serving {
			out.Add(metrics.Connections, counts[key{l.Name, r.mailbox}], l.Name, strconv.Itoa(r.index))
		}
	}
}

// workers returns the shards, or machine 0 if there are none.
func (h *host) workers() []*runner { return h.runners[min(1, len(h.runners)-1):] }

// addIdleFraction adds the fraction of the time in which the machine waited for events.
func (r *runner) addIdleFraction(out *metrics.Samples) {
	if slices.Contains(r.host.workers(), r) {
		idle := max(0, 1-r.busy.Rate(r.host.uptime())/float64(time.Second))
		out.AddFloat(metrics.HandlerIdle, idle)
		out.AddFloat(metrics.NetworkIdle, idle)
	}
}

// addDiskBytes adds what this process has read and written, if the system has a proc file system in a directory.
func addDiskBytes(out *metrics.Samples, dir string) {
	fs, err := procfs.NewFS(dir)
	if err != nil {
		return
	}
	self, err := fs.Self()
	if err != nil {
		return
	}
	if io, err := self.IO(); err == nil {
		out.AddFloat(metrics.DiskReadBytes, float64(io.ReadBytes))
		out.AddFloat(metrics.DiskWriteBytes, float64(io.WriteBytes))
	}
}
