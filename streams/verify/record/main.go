// Command record writes the golden files of the library. It needs Java and Maven.
//
//	topologies.txt --Oracle.java, TopologyTestDriver--> golden/*.txt
package main

import (
	"context"
	"flag"
	"log"
	"os"
	"os/exec"
	"path/filepath"

	"odradek/conformance"
)

func main() {
	dir := flag.String("dir", "../testdata", "directory with topologies.txt")
	records := flag.String("records", "150", "input records of each topology")
	flag.Parse()
	const name = "kafka-streams-test-utils"
	jars, err := conformance.FetchJars(context.Background(), name+"-"+conformance.KafkaVersion,
		conformance.Artifact{Group: "org.apache.kafka", Name: name, Version: conformance.KafkaVersion})
	if err != nil {
		log.Fatal(err)
	}
	java := exec.Command("java", "-XX:TieredStopAtLevel=1", "-cp", filepath.Join(jars, "*"),
		filepath.Join(*dir, "Oracle.java"), *dir, *records)
	java.Stdout, java.Stderr = os.Stdout, os.Stderr
	if err := java.Run(); err != nil {
		log.Fatal(err)
	}
}
