package main

import (
	"archive/zip"
	"bytes"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var release = flag.String("release", "", "write the data of this version, such as 1.2.0, to "+releasesDir)

// releasesDir has an archive for each release, with the directories "data" and "store" of a node that was killed.
const releasesDir = "testdata/releases"

// releaseStep is a command that writes some state, and one that must show it for ever.
type releaseStep struct{ input, write, read, want string }

// releaseSteps write each kind of state. Steps are never removed, because all archives have their state.
var releaseSteps = []releaseStep{
	{
		write: "topic create plain --config retention.ms=-1 --config max.message.bytes=54321",
		read:  "tools kafka-configs --describe --topic plain", want: "max.message.bytes=54321",
	},
	{input: "a\nb\n", write: "produce plain -z zstd", read: "consume plain -o earliest -e", want: "a\nb\n"},
	{
		input: "c\n", write: "produce plain --transactional-id writer",
		read: "consume plain -o earliest -e --isolation-level read_committed", want: "a\nb\nc\n",
	},
	{read: "transaction list", want: "writer"},
	{
		write: "group reset-offsets readers --topic plain --to-offset 1 --execute",
		read:  "consume plain -G readers -c 1", want: "b\n",
	},
	{write: "tools kafka-configs --alter --group workers --add-config share.auto.offset.reset=earliest"},
	{
		write: "tools kafka-share-groups --reset-offsets --group workers --topic plain --to-earliest --execute",
		read:  "tools kafka-share-groups --describe --group workers", want: "plain",
	},
	{write: "topic create table --config cleanup.policy=compact"},
	{input: "k=v\n", write: "produce table -K =", read: "consume table -o earliest -e -K =", want: "k=v\n"},
	{
		write: "tools kafka-configs --alter --user alice --add-config producer_byte_rate=12345",
		read:  "tools kafka-configs --describe --user alice", want: "producer_byte_rate=12345",
	},
	{
		write: "tools kafka-configs --alter --user bob --add-config SCRAM-SHA-256=[password=secret]",
		read:  "tools kafka-configs --describe --user bob", want: "SCRAM-SHA-256",
	},
	{
		write: "tools kafka-acls --add --allow-principal User:alice --operation Read --topic other",
		read:  "tools kafka-acls --list", want: "principal=User:alice",
	},
	{write: "topic create tiered --config remote.storage.enable=true --config retention.ms=-1"},
	{input: "t\n", write: "produce tiered", read: "consume tiered -o earliest -e", want: "t\n"},
	{write: "backup flush"},
	{input: "last\n", write: "produce plain", read: "consume plain -o -1 -e", want: "last\n"},
}

// releaseArgs returns the arguments of serve for a directory. Nothing expires, however old the archive is.
func releaseArgs(dir string) []string {
	args := []string{"--data", filepath.Join(dir, "data")}
	for _, setting := range []string{
		"odradek.remote.url=file://" + filepath.Join(dir, "store"),
		"offsets.retention.minutes=2147483647", "transaction.remove.expired.transaction.cleanup.interval.ms=2147483647",
		"offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
		"share.coordinator.state.topic.num.partitions=1", "group.initial.rebalance.delay.ms=0",
		"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS",
	} {
		args = append(args, "--override", setting)
	}
	return args
}

// runLine returns the output of a command that must succeed. Kafka's tools have no flag -b.
func runLine(t *testing.T, addr, input, line string) string {
	t.Helper()
	c := command(append(strings.Fields(line), "--bootstrap-server", addr)...)
	var errs bytes.Buffer
	c.Stdin, c.Stderr = strings.NewReader(input), &errs
	out, err := c.Output()
	if err != nil {
		t.Fatalf("odradek %s: %v\n%s%s", line, err, out, &errs)
	}
	return string(out)
}

// writeRelease writes the archive of a version.
func writeRelease(t *testing.T, version string) {
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "store"), 0o755); err != nil {
		t.Fatal(err)
	}
	n := startNodeWith(t, releaseArgs(dir)...)
	for i, step := range releaseSteps {
		if i == len(releaseSteps)-1 { // the stop writes the files of checkpoints, and the last step a journal
			if err := errors.Join(n.Stop(), n.Start(), n.AwaitReady(t.Context())); err != nil {
				t.Fatal(err)
			}
		}
		if step.write != "" {
			runLine(t, n.Addr, step.input, step.write)
		}
	}
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	err := errors.Join(n.Kill(), os.Remove(filepath.Join(dir, "data", "odradek-reserve")))
	err = errors.Join(err, w.AddFS(os.DirFS(dir)), w.Close(), os.MkdirAll(releasesDir, 0o755))
	err = errors.Join(err, os.WriteFile(filepath.Join(releasesDir, version+".zip"), archive.Bytes(), 0o644))
	if err := errors.Join(err, n.Start(), n.AwaitReady(t.Context())); err != nil { // the test stops it
		t.Fatal(err)
	}
}

func TestTheDataOfAllReleasesAreRead(t *testing.T) {
	if *release != "" {
		writeRelease(t, *release)
	}
	archives, _ := filepath.Glob(filepath.Join(releasesDir, "*.zip")) // the pattern is valid
	if len(archives) == 0 {
		t.Fatal("there is no archive in " + releasesDir)
	}
	for _, name := range archives {
		t.Run(filepath.Base(name), func(t *testing.T) {
			archive, err := zip.OpenReader(name)
			if err != nil {
				t.Fatal(err)
			}
			dir := t.TempDir()
			if err := errors.Join(os.CopyFS(dir, archive), archive.Close()); err != nil {
				t.Fatal(err)
			}
			addr := startNodeWith(t, releaseArgs(dir)...).Addr
			for _, step := range releaseSteps {
				if step.read == "" {
					continue
				}
				if got := runLine(t, addr, "", step.read); !strings.Contains(got, step.want) {
					t.Errorf("odradek %s prints %q instead of %q", step.read, got, step.want)
				}
			}
			if out, err := command("backup", "verify", "file://"+dir+"/store").CombinedOutput(); err != nil {
				t.Errorf("the store is not read: %v\n%s", err, out)
			}
		})
	}
}
