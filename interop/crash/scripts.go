package main

import "slices"

var (
	twoDirs      = []string{"log.dirs={node}/a,{node}/b"}
	fastFencing  = []string{"broker.session.timeout.ms=2000", "auto.leader.rebalance.enable=false"}
	fastCleaning = []string{
		"log.cleaner.backoff.ms=20", "log.retention.check.interval.ms=20", "log.segment.delete.delay.ms=0",
		"log.cleaner.dedupe.buffer.size=2097152",
	}
	withStore = []string{
		"odradek.remote.url={store}", "remote.log.manager.task.interval.ms=200", "odradek.remote.delete.delay.ms=0",
		"log.retention.check.interval.ms=20", "log.segment.delete.delay.ms=0",
	}
	fastElections = []string{"controller.quorum.fetch.timeout.ms=600", "controller.quorum.election.timeout.ms=300"}
	dynamicQuorum = []string{"controller.quorum.voters=", "controller.quorum.bootstrap.servers={controller}"}
)

var allScripts = []*script{
	{name: "first-start", run: firstStart},
	{name: "journal", run: journal},
	{name: "roll", run: roll},
	{name: "kill", run: killBeforeSyncs},
	{name: "retention", run: retention, properties: fastCleaning},
	{name: "compaction", run: compaction, properties: fastCleaning},
	{name: "summaries", run: summaries, properties: fastCleaning},
	{name: "delete-topic", run: deleteTopic, properties: fastCleaning},
	{name: "move", run: move, properties: slices.Concat(twoDirs, fastCleaning)},
	{name: "full-disk", run: fullDisk, properties: append([]string{"odradek.reserve.bytes=8192"}, fastCleaning...)},
	{name: "descriptors", run: fewDescriptors},
	{name: "offsets", run: offsets},
	{name: "transactions", run: transactions},
	{name: "share", run: share},
	{name: "snapshot", run: snapshot, properties: []string{"metadata.log.max.record.bytes.between.snapshots=200"}},
	{name: "vote", run: vote, voters: 2, properties: fastElections},
	{name: "lost-voter", run: lostVoter, voters: 3, properties: fastElections},
	{name: "truncation", run: truncation, otherBrokers: 1, properties: fastFencing},
	{
		name:         "repair",
		run:          repair,
		otherBrokers: 1,
		properties:   append([]string{"log.scrub.interval.ms=200"}, fastFencing...),
	},
	{name: "store", run: store, properties: withStore},
	{name: "format", run: format, properties: dynamicQuorum},
	{name: "kafka-format", run: kafkaFormat},
	{name: "adopt", run: adopt, properties: twoDirs},
	{name: "recover", run: recoverQuorum, otherBrokers: 1},
	{name: "topic-restore", run: topicRestore},
}
