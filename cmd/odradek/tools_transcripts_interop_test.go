//go:build interop

package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"odradek/cmd/odradek/internal/transcript"
	"odradek/conformance"
)

var recordTranscripts = flag.Bool("record", false, "write the results of Kafka's tools into testdata/tools")

func TestTranscriptsHaveTheResultsOfKafkasTools(t *testing.T) {
	run := startKafkasTools(t)
	for suite := range toolSuites {
		t.Run("kafka/"+suite, func(t *testing.T) {
			playSuite(t, suite, startKafkaNodes, run, func(s *transcript.Step, got string) {
				compareOrRecord(t, s, &s.WithKafka, got)
			})
		})
		t.Run("odradek/"+suite, func(t *testing.T) {
			playSuite(t, suite, startOdradekNodes, run, func(s *transcript.Step, got string) {
				compareOrRecord(t, s, &s.WithOdradek, got)
			})
		})
	}
}

func compareOrRecord(t *testing.T, s *transcript.Step, want *string, got string) {
	if *recordTranscripts {
		*want = got
	}
	compareResult(t, s, *want, got)
}

func TestToolsWorkWithKafka(t *testing.T) {
	for suite := range toolSuites {
		t.Run(suite, func(t *testing.T) {
			playSuite(t, suite, startKafkaNodes, runOurTool, func(s *transcript.Step, got string) {
				compareResult(t, s, s.WithKafka, got)
			})
		})
	}
}

// startKafkaNodes is a nodeStarter.
func startKafkaNodes(t *testing.T, count int, setup conformance.Setup) (nodes []toolNode) {
	started, err := make([]*conformance.Kafka, 1), error(nil)
	if count == 1 {
		started[0], err = conformance.Start(context.Background(), setup)
	} else {
		started, err = conformance.StartCluster(context.Background(), setup, count)
	}
	requireNoError(t, err)
	t.Cleanup(func() { requireNoError(t, conformance.StopAll(started)) })
	for _, k := range started {
		nodes = append(nodes, toolNode{k.Addr(), k.Transport().Controller, k.Stop})
	}
	return nodes
}

// toolClasses are the main classes of Kafka's tools, in org.apache.kafka.tools.
var toolClasses = map[string]string{
	"acls":                "AclCommand",
	"broker-api-versions": "BrokerApiVersionsCommand",
	"cluster":             "ClusterTool",
	"configs":             "ConfigCommand",
	"console-consumer":    "consumer.ConsoleConsumer",
	"console-producer":    "ConsoleProducer",
	"consumer-groups":     "consumer.group.ConsumerGroupCommand",
	"consumer-perf-test":  "ConsumerPerformance",
	"delete-records":      "DeleteRecordsCommand",
	"dump-log":            "DumpLogSegments",
	"features":            "FeatureCommand",
	"get-offsets":         "GetOffsetShell",
	"groups":              "GroupsCommand",
	"leader-election":     "LeaderElectionCommand",
	"log-dirs":            "LogDirsCommand",
	"metadata-quorum":     "MetadataQuorumCommand",
	"producer-perf-test":  "ProducerPerformance",
	"reassign-partitions": "reassign.ReassignPartitionsCommand",
	"topics":              "TopicCommand",
	"transactions":        "TransactionsCommand",
	"verifiable-consumer": "VerifiableConsumer",
	"verifiable-producer": "VerifiableProducer",

	"console-share-consumer":    "consumer.ConsoleShareConsumer",
	"share-consumer-perf-test":  "ShareConsumerPerformance",
	"share-groups":              "consumer.group.ShareGroupCommand",
	"verifiable-share-consumer": "VerifiableShareConsumer",
}

func toolClass(name string) string {
	if name == "kafka-storage" {
		return "kafka.tools.StorageTool"
	}
	return "org.apache.kafka.tools." + toolClasses[strings.TrimPrefix(name, "kafka-")]
}

// startKafkasTools returns a runner that uses one JVM, except for calls that would end it.
func startKafkasTools(t *testing.T) toolRunner {
	jars, err := conformance.FetchKafka(t.Context())
	requireNoError(t, err)
	flags := slices.Concat(conformance.SmallJVM, []string{
		"-Dorg.apache.logging.log4j.level=OFF", "-Dfile.encoding=UTF-8", "-Duser.language=en", "-cp",
		filepath.Join(jars, "*"),
	})
	shared := startToolRunner(t, flags)
	return func(ctx context.Context, words []string, stdin string) transcript.Result {
		line := append([]string{toolClass(words[0])}, words[1:]...)
		if strings.HasPrefix(words[0], "kafka-verifiable") || (words[0] == "kafka-cluster" && len(words) <= 2) {
			return runProcess(exec.CommandContext(ctx, "java", slices.Concat(flags, line)...))
		}
		return shared(ctx, line, stdin)
	}
}

func startToolRunner(t *testing.T, flags []string) toolRunner {
	jvm := exec.CommandContext(t.Context(), "java", slices.Concat(flags, []string{"testdata/tools/ToolRunner.java"})...)
	jvm.Stderr = os.Stderr
	in, inErr := jvm.StdinPipe()
	out, outErr := jvm.StdoutPipe()
	requireNoError(t, errors.Join(inErr, outErr, jvm.Start()))
	t.Cleanup(func() { _ = jvm.Wait() }) // the end of the test's context kills it
	calls, results := json.NewEncoder(in), json.NewDecoder(out)
	return func(_ context.Context, line []string, stdin string) (r transcript.Result) {
		if err := errors.Join(calls.Encode(append([]string{stdin}, line...)), results.Decode(&r)); err != nil {
			t.Errorf("%v: %v", line, err)
		}
		return r
	}
}
