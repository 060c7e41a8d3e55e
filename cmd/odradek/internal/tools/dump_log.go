package tools

import (
	"bufio"
	"cmp"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"odradek/cmd/odradek/internal/options"
)

var dumpLogTool = Tool{
	Command: options.Command{
		Name: "kafka-dump-log", Summary: "Print segments, indexes and snapshots, and check them.", Table: `
	--files <files>                The files, separated by commas.
	--deep-iteration               Print each record, not only the batches.
	--print-data-log               Also print keys and values.
	--skip-record-metadata         Print only keys and values of the records.
	--max-bytes <int>              Print only the batches in this many bytes of a segment.
	--key-decoder-class [<class>] =StringDecoder    One of Kafka's own decoders.
	--value-decoder-class [<class>] =StringDecoder  One of Kafka's own decoders.
	--offsets-decoder              Decode records of __consumer_offsets.
	--transaction-log-decoder      Decode records of __transaction_state.
	--cluster-metadata-decoder     Decode records of __cluster_metadata.
	--remote-log-metadata-decoder  Not available: Odradek has no such topic.
	--share-group-state-decoder    Decode records of __share_group_state.
	--verify-index-only            Compare an index with its segment, but do not print it.
	--index-sanity-check           Check only the size and the ends of an index.
	--max-message-size <int>       No effect: batches of any size are read.`,
	},
	check: func(c *call) error {
		return cmp.Or(
			c.Require("files"),
			failIf(c.Has("remote-log-metadata-decoder"),
				"--remote-log-metadata-decoder is not available, because Odradek has no such topic. Use Kafka's tool."),
		)
	},
	run:             dumpFiles,
	badOptionFormat: "%v",
}

// fileDump prints one file.
type fileDump struct {
	*call
	path     string
	findings map[string][]string // lines for standard error, by their heading
}

var dumpers = map[string]func(*fileDump) error{
	".log":        (*fileDump).segment,
	".checkpoint": (*fileDump).checkpoint,
	".index":      (*fileDump).offsetIndex,
	".timeindex":  (*fileDump).timeIndex,
	".txnindex":   (*fileDump).abortedIndex,
	".snapshot":   (*fileDump).producerSnapshot,
}

func dumpFiles(c *call) error {
	out, findings := bufio.NewWriter(c.Stdout), map[string][]string{}
	c.Stdout = out
	err := untilError(splitList(c.Text("files")), func(path string) error {
		c.println("Dumping " + path)
		if dump, ok := dumpers[filepath.Ext(path)]; ok {
			return cmp.Or(dump(&fileDump{c, path, findings}), out.Flush())
		}
		defer c.notef("Ignoring unknown file %s", path)
		return out.Flush()
	})
	for _, heading := range inReportedOrder(sortedKeys(findings)) {
		c.notef("%s\n%s", heading, join(findings[heading], "\n"))
	}
	return err
}

// Headings of findings.
const (
	wrongOffsets        = "Mismatches in :"
	wrongTimestamps     = "Found timestamp mismatch in :"
	unorderedTimestamps = "Found out of order timestamp in :"
	missingOffsets      = "The following indexed offsets are not found in :"
	offsetGaps          = "Non-consecutive offsets in "
)

func inReportedOrder(headings []string) (ordered []string) {
	for _, kind := range []string{wrongOffsets, wrongTimestamps, unorderedTimestamps, missingOffsets, offsetGaps} {
		ordered = append(ordered, filtered(headings, func(h string) bool { return strings.HasPrefix(h, kind) })...)
	}
	return ordered
}

// addFinding records an inconsistency. The heading is followed by the path of the file.
func (d *fileDump) addFinding(heading, format string, args ...any) {
	heading += absolutePath(d.path)
	d.findings[heading] = append(d.findings[heading], fmt.Sprintf(format, args...))
}

// baseOffset returns the number with which the file's name begins.
func (d *fileDump) baseOffset() (int64, error) {
	name, _, _ := strings.Cut(filepath.Base(d.path), ".")
	base, err := strconv.ParseInt(name, 10, 64)
	return base, failIf(err != nil, `For input string: "%s"`, name)
}

func (d *fileDump) segment() error {
	base, err := d.baseOffset()
	if err != nil {
		return err
	}
	d.printf("Log starting offset: %d\n", base)
	return d.batches()
}

func (d *fileDump) checkpoint() error {
	var end, epoch int64
	if name := filepath.Base(d.path); name == "bootstrap.checkpoint" {
		d.println("KRaft bootstrap snapshot")
	} else if _, err := fmt.Sscanf(name, "%d-%d.checkpoint", &end, &epoch); err == nil {
		d.printf("Snapshot end offset: %d, epoch: %d\n", end, epoch)
	} else {
		return failf("%s is not named like a snapshot: OFFSET-EPOCH.checkpoint", name)
	}
	return d.batches()
}
