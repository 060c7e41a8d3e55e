package conformance

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// sleep executes @sleep. In the simulator the time is virtual.
func (p *player) sleep(arg string) error {
	length, err := time.ParseDuration(arg)
	for range length / pollPause {
		p.pause()
	}
	return err
}

// showLog executes @log: the response is the records of the topic's first partition. Unlike that
// of a fetch it does not depend on where segments end, or on how removed offsets are stored.
func (p *player) showLog(e *entry) error {
	conn, err := p.conn()
	if err != nil {
		return err
	}
	batches, err := fetchLog(conn, e.arg)
	if err != nil {
		return fmt.Errorf("read the log of %s: %w", e.arg, err)
	}
	records := []any{}
	for _, b := range batches {
		records = append(records, recordsOf(b.(object))...)
	}
	p.onResponse(e, printLines(p.normalizer.normalize("", records)))
	return nil
}

// logAppendTime is the attribute of a batch whose largest timestamp is that of all its records.
const logAppendTime = 8

// recordsOf returns the records of a batch in the form of showBatch, each with the fields that a
// consumer takes from the batch.
func recordsOf(batch object) (all []any) {
	records, readable := batch.get("records").([]any)
	if !readable {
		return []any{batch}
	}
	attributes, _ := batch.get("attributes").(int64)
	shared := slices.DeleteFunc(slices.Clone(batch), func(m member) bool {
		return !slices.Contains([]string{"codec", "attributes", "crc", "ProducerID"}, m.key) || m.value == "none"
	})
	for _, r := range records {
		fields := slices.Concat(r.(object), shared)
		for i, m := range fields {
			if m.key == "t" && attributes&logAppendTime != 0 {
				fields[i].value = batch.get("maxTimestamp")
			}
		}
		all = append(all, fields)
	}
	return all
}

// fetchLog returns all batches below the high watermark, in the form of showBatch.
func fetchLog(conn Conn, topic string) (all []any, err error) {
	offset, err := logStart(conn, topic)
	if err != nil {
		return nil, err
	}
	for {
		batches, err := fetchBatches(conn, topic, offset)
		if err != nil || len(batches) == 0 {
			return all, err
		}
		last := batches[len(batches)-1].(object)
		base, complete := last.get("baseOffset").(int64)
		delta, _ := last.get("lastOffsetDelta").(int64)
		if !complete || base+delta < offset {
			return nil, fmt.Errorf("the fetch at offset %d ends with %s", offset, compact(last))
		}
		all, offset = append(all, batches...), base+delta+1
	}
}

func logStart(conn Conn, topic string) (int64, error) {
	resp, err := sendLine(conn,
		`ListOffsets v7 {"ReplicaID": -1, "Topics": [{"Topic": %q, "Partitions": [{"Timestamp": -2}]}]}`, topic)
	if err != nil {
		return 0, err
	}
	part := resp.(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0]
	return part.Offset, kerr.ErrorForCode(part.ErrorCode)
}

func fetchBatches(conn Conn, topic string, offset int64) ([]any, error) {
	resp, err := sendLine(conn, `Fetch v12 {"MaxBytes": 50000000, "SessionEpoch": -1,
		"Topics": [{"Topic": %q, "Partitions": [{"FetchOffset": %d, "PartitionMaxBytes": 50000000}]}]}`, topic, offset)
	if err != nil {
		return nil, err
	}
	part := resp.(*kmsg.FetchResponse).Topics[0].Partitions[0]
	return showBatches(part.RecordBatches).([]any), kerr.ErrorForCode(part.ErrorCode)
}

// sendLine sends a request that is written as in a script.
func sendLine(conn Conn, format string, args ...any) (kmsg.Response, error) {
	c, err := parseRequest([]string{fmt.Sprintf(format, args...)}, nil)
	if err != nil {
		return nil, err
	}
	return sendRequest(conn, c.req)
}
