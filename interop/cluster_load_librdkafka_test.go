//go:build interop

package interop

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"odradek/checker"
)

// startLibrdkafka adds an idempotent librdkafka producer to the load, if it is available. The
// program prints the result of each record.
func (l *clusterLoad) startLibrdkafka() {
	l.t.Helper()
	python, err := python()
	if err != nil {
		l.t.Logf("SKIP: the load of librdkafka: %v", err)
		return
	}
	cmd := exec.Command(python, filepath.Join("python", "client.py"), "load", strings.Join(l.c.addrs(), ","),
		l.topic, fmt.Sprint(l.parts), fmt.Sprint(librdkafkaFirstValue))
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	must(l.t, err)
	out, err := cmd.StdoutPipe()
	must(l.t, err)
	must(l.t, cmd.Start())
	l.t.Cleanup(func() { _ = cmd.Process.Kill() })
	var output sync.WaitGroup
	output.Go(func() {
		for lines := bufio.NewScanner(out); lines.Scan(); {
			l.recordDelivery(lines.Text())
		}
	})
	l.stopLibrdkafka = func() error {
		err := in.Close()
		output.Wait()
		return errors.Join(err, cmd.Wait())
	}
}

// recordDelivery adds the result in a line of the program to the history.
func (l *clusterLoad) recordDelivery(line string) {
	var sent, responded, offset int64
	var n int
	var partition int32
	words := strings.SplitN(line, " ", 6)
	if _, err := fmt.Sscan(line, &sent, &responded, &n, &partition, &offset); err != nil || len(words) < 6 {
		l.t.Errorf("librdkafka's load says %q: %v", line, err)
		return
	}
	start := l.session.Recorder().Started.UnixNano()
	op := checker.Op{
		Kind:     checker.ProduceOp,
		Outcome:  checker.OK,
		Process:  librdkafkaProcess,
		TP:       checker.TP{Topic: l.topic, Partition: partition},
		Invoke:   sent - start,
		Return:   responded - start,
		Offset:   offset,
		Producer: librdkafkaProducerID,
		Sequence: int32(n / l.parts),
		Acks:     -1,
		Flags:    checker.Resends,
		Records: []checker.Record{
			{Offset: checker.Unknown, Timestamp: checker.Unknown, Value: checker.Value(librdkafkaFirstValue + n)},
		},
	}
	if words[5] != "" {
		l.t.Errorf("%v librdkafka gave up: %s", time.Now().Format(time.TimeOnly), line)
		op.Outcome, op.Offset, op.Reason = checker.Indeterminate, checker.Unknown, words[5]
	}
	l.session.Recorder().Add(op)
}

// Numbers in the history that no client of package torture uses. librdkafka does not report its producer id.
const (
	librdkafkaProcess    = 1 << 20
	librdkafkaFirstValue = 1 << 40
	librdkafkaProducerID = 1 << 40
)
