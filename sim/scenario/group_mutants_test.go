//go:build mutants

package scenario_test

import (
	"testing"

	"odradek/node/mutant"
)

func TestScriptedClustersFindMutants(t *testing.T) {
	for id, wrong := range map[string]func(*testing.T) string{
		"F7": loadFromFailedDir, "F8": loadWithSlowDisk, "H8": startOnFullDisks, "H12": restartTwiceWithoutJournal,
		"H13": restartBeforeRecreation, "H15": retryDamagedBatch, "H19": restartWithOldJournal,
		"H21": createOverRestoredSegment, "H23": crashAfterFailedFirstWrite, "H24": renameLogDir,
		"H10": recreateBeforeDeletion, "H25": recreateBeforeDeletion, "A36": fetchDeletedTopic,
		"H11": removeUnreadSegment, "H26": removeOpenSegments,
		"H28":  removeIdlePartition,
		"E36":  repairAbortedTransaction,
		"H27":  func(t *testing.T) string { return restoreTruncatedRecords(t, "before a checkpoint") },
		"H41":  func(t *testing.T) string { return newDirCluster(t, 2).returnWithLastCopy("failed", "/data2") },
		"J122": failDirAfterRecovery, "J123": failManifestAfterReplay,
		"N2": damageAllMetadataLogs, "N3": deleteAllManifests,
		"L1": outgrowBrokers, "L2": startOldMajority, "L3": fenceNewerBrokers, "L4": followRestoredLeader,
		"J20": floodWithRecords, "J21": floodWithRecords, "J22": floodWithRecords, "J23": floodWithRecords,
	} {
		t.Run(id, func(t *testing.T) {
			if err := mutant.Enable(id); err != nil {
				t.Fatal(err)
			}
			defer mutant.Enable("")
			found := wrong(t)
			if found == "" {
				t.Fatal("it is not found")
			}
			t.Log(found)
		})
	}
}

// startOldMajority returns what is wrong after an old majority has met a recovered quorum.
func startOldMajority(t *testing.T) string {
	c := newTwoLogs(t, twoLogsLayout{combined: true})
	_, old := c.recoverBesideOldMajority()
	return c.notFenced(old)
}

// outgrowBrokers returns the violation of invariant.Lineage in newOutgrownBroker.
func outgrowBrokers(t *testing.T) string {
	if err := newOutgrownBroker(t, twoLogsLayout{snapshots: true}).w.Violation(); err != nil {
		return err.Error()
	}
	return ""
}
