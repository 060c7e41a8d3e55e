package recovery

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/quorum"
	"odradek/sim/world"
)

var errInterrupted = errors.New("interrupted")

// runOn runs a task on a disk. After a number of operations it ends with errInterrupted.
func runOn(disk *world.Disk, operations int, task func(*env.Task) error) error {
	job, out := NewJob(task), env.NewOutbox(0)
	defer job.Discard()
	for events := []env.Event{env.Started{}}; operations > 0; events, operations = events[1:], operations-1 {
		job.Step(env.Time{}, events[0], out)
		for _, effect := range out.Take() {
			switch effect := effect.(type) {
			case *env.Disk:
				events = append(events, disk.Do(effect))
			case env.Stopped:
				return effect.Err
			}
		}
	}
	return errInterrupted
}

// diskOfSurvivor returns the disk of node 1 with a metadata log whose only voter is lost.
func diskOfSurvivor(t *testing.T, rng *rand.Rand) *world.Disk {
	disk := world.NewDisk(rng, "/data")
	props := logdir.MetaProperties{ClusterID: "c", NodeID: 1, DirectoryID: dirOf(1)}
	disk.WriteFile("/data/"+logdir.MetaPropertiesFile, props.Encode())
	err := runOn(disk, 1000, func(t *env.Task) error {
		history := copyOf(3, 100).History
		if err := quorum.WriteHistory(t, "/data", &history); err != nil {
			return err
		}
		old := quorum.Recovered{Identity: original, Epoch: 3, Offset: 100}
		lost := quorum.Voter{ID: 2, Dir: dirOf(2)}
		return old.Write(t, "/data/"+currentLog, lost, slices.Values(copyOf(3, 100).Records))
	})
	if err != nil {
		t.Fatal(err)
	}
	return disk
}

func TestARecoveryCanBeRepeatedAfterAnInterruptionAtAnyOperation(t *testing.T) {
	var survey *Survey
	rng := rand.New(rand.NewPCG(1, 1))
	command := func(t *env.Task) (err error) {
		r := requestOf(nil)
		survey, err = Read(t, r.Config)
		if err != nil {
			return err
		}
		r.Own, r.Force = survey, false
		plan, err := Decide(r)
		if errors.Is(err, ErrRecovered) {
			return Sync(t, r.Config)
		}
		if err == nil {
			_, err = Apply(t, r.Config, plan, rng)
		}
		return err
	}
	for operations, err := 1, errInterrupted; errors.Is(err, errInterrupted); operations++ {
		for _, end := range []func(*world.Disk){(*world.Disk).Crash, (*world.Disk).PowerCut} {
			disk := diskOfSurvivor(t, rng)
			err = runOn(disk, operations, command)
			end(disk)
			repeated := runOn(disk, 1000, command)
			disk.PowerCut()
			if err := errors.Join(repeated, runOn(disk, 1000, command)); err != nil {
				t.Fatalf("after %d operations: %v", operations, err)
			}
			now, kept := survey.current(), survey.Copies[len(survey.Copies)-1]
			if len(survey.Copies) != 2 || now.End != 100+OffsetMargin || !survey.isAmong(now.Voters) ||
				kept.Path != "/data/odradek-metadata-before-recovery.1" || kept.End != 100 {
				t.Fatalf("after %d operations:\n%s", operations, disk.Summary())
			}
		}
	}
}
