package logdir

import "testing"

func TestNoPartitionIsTakenForAKeptMetadataLog(t *testing.T) {
	for _, name := range []string{DamagedMetadata, DamagedMetadata + ".2", KeptLog(1)} {
		if !IsKeptLog(name) {
			t.Errorf("%s is not recognized", name)
		}
		if IsKeptLog(name + "-0") {
			t.Errorf("partition 0 of the topic %s is taken for a metadata log", name)
		}
	}
}
