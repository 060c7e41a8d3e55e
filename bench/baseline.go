package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"
)

// baselineLog is a minimal Produce server: it checks batches, writes them to one file, and
// acknowledges them after an fdatasync. Its throughput is an upper bound for any broker on
// this machine that acknowledges durable records only.
//
//	connection --checked batch--\                     /--> all responses of a client in one write
//	connection --checked batch---+- one write, fsync -+--> ...
//	                                to a preallocated file
type baselineLog struct {
	net.Listener
	journal *os.File

	mu       sync.Mutex
	notEmpty sync.Cond
	pending  *syncGroup // waits for the next sync
	closed   bool
}

// syncGroup holds the batches of one sync, and the responses to send after it.
type syncGroup struct {
	batches   []byte
	responses map[net.Conn][]byte
}

// baselineFileSize is the size of the journal, which is overwritten cyclically.
const baselineFileSize = 64 << 20

// baselinePrefix is the prefix of the baseline's rows in the report.
const baselinePrefix = "baseline: "

func (m measurement) baselineRows(brokers int) []*row {
	if !m.withBaseline {
		return nil
	}
	rows := m.rows(brokers)
	for _, r := range rows {
		r.Measurement = baselinePrefix + r.Measurement
	}
	return rows
}

// measureBaseline adds one round of the baseline to rows. The server runs only during the
// measurement.
func (o *options) measureBaseline(ctx context.Context, m measurement, rows []*row) (err error) {
	if rows == nil {
		return nil
	}
	b, err := startBaseline(o.dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.Close()) }()
	out, err := o.runLoad(ctx, m, &broker{addr: b.Addr().String()}, o.duration.String())
	if err != nil {
		return err
	}
	got, err := parseResult(out)
	for i, f := range m.figures {
		rows[i].Values[0] = append(rows[i].Values[0], f.value(got))
	}
	return err
}

func startBaseline(dir string) (*baselineLog, error) {
	f, err := os.Create(filepath.Join(dir, "bare"))
	if err != nil {
		return nil, fmt.Errorf("baseline: %w", err)
	}
	b := &baselineLog{journal: f, pending: &syncGroup{responses: map[net.Conn][]byte{}}}
	b.notEmpty.L = &b.mu
	if _, err = f.Write(make([]byte, baselineFileSize)); err == nil {
		b.Listener, err = net.Listen("tcp", "127.0.0.1:0")
	}
	if err != nil {
		return nil, fmt.Errorf("baseline: %w", errors.Join(err, f.Close()))
	}
	go b.accept()
	go b.syncLoop()
	return b, nil
}

func (b *baselineLog) accept() {
	for {
		c, err := b.Accept()
		if err != nil {
			return
		}
		go b.serve(c)
	}
}

// enqueue adds a batch to the next sync. The response is sent after it.
func (b *baselineLog) enqueue(c net.Conn, batch, response []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pending.batches = append(b.pending.batches, batch...)
	b.pending.responses[c] = append(b.pending.responses[c], response...)
	b.notEmpty.Signal()
}

// syncLoop writes and syncs everything that arrived during the previous sync.
func (b *baselineLog) syncLoop() {
	d := &syncGroup{responses: map[net.Conn][]byte{}}
	for at := 0; ; at += len(d.batches) {
		d = b.nextGroup(d)
		if d == nil {
			return
		}
		if at+len(d.batches) > baselineFileSize {
			at = 0
		}
		_, err := b.journal.WriteAt(d.batches, int64(at))
		if err = errors.Join(err, unix.Fdatasync(int(b.journal.Fd()))); err != nil {
			return // nothing is acknowledged any more, which the load generator reports
		}
		for c, response := range d.responses {
			_, _ = c.Write(response) // the client may have disconnected
		}
	}
}

// nextGroup waits for a batch and returns the pending group. It reuses done, which must be
// processed.
func (b *baselineLog) nextGroup(done *syncGroup) *syncGroup {
	done.batches = done.batches[:0]
	clear(done.responses)
	b.mu.Lock()
	defer b.mu.Unlock()
	for len(b.pending.responses) == 0 && !b.closed {
		b.notEmpty.Wait()
	}
	if b.closed {
		return nil
	}
	d := b.pending
	b.pending = done
	return d
}

// Close stops the server. Connections end when their clients close them.
func (b *baselineLog) Close() error {
	b.mu.Lock()
	b.closed = true
	b.mu.Unlock()
	b.notEmpty.Signal()
	return errors.Join(b.Listener.Close(), b.journal.Close(), os.Remove(b.journal.Name()))
}
