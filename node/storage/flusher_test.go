package storage_test

import (
	"testing"
	"time"

	"odradek/node/env"
)

func TestFlushMessagesLetsRecordsWaitForASync(t *testing.T) {
	d := newPlainDriver(t, 21)
	d.config.FlushMessages = 7
	d.appendThree(t, "v")
	d.appendThree(t, "v")
	if d.log.AckLimit() != 6 || d.log.Durable() != 0 {
		t.Fatalf("acknowledged %d, durable %d", d.log.AckLimit(), d.log.Durable())
	}
	d.appendThree(t, "v")
	if d.log.Durable() != 9 {
		t.Fatalf("with nine records %d are durable", d.log.Durable())
	}
}

func TestFlushMsLimitsTheTimeToSync(t *testing.T) {
	d := newPlainDriver(t, 22)
	d.config.FlushMessages, d.config.FlushMs = 1000, 50
	d.appendThree(t, "v")
	d.now.Mono += 49 * time.Millisecond
	d.log.Drained(d.now, d.out)
	d.runUntilIdle()
	if d.log.Durable() != 0 {
		t.Fatal("too early")
	}
	d.now.Mono += time.Millisecond
	d.log.Drained(d.now, d.out)
	d.runUntilIdle()
	if d.log.Durable() != 3 {
		t.Fatalf("%d are durable", d.log.Durable())
	}
}

func TestTheFileOfAnIdleLogIsDeletedWhenItsRecordsExpire(t *testing.T) {
	d := newPlainDriver(t, 23)
	d.config.RetentionMs = 1000
	d.appendThree(t, "v")
	d.now.Wall += 1001
	d.log.Retention().Retain(d.now, d.log.AckLimit(), d.out)
	d.runUntilIdle()
	logs := d.logFiles()
	if len(logs) != 1 || logs[0] != "00000000000000000003.log" || d.log.Start() != 3 || d.log.Size() != 0 {
		t.Fatal(logs, d.log.Start(), d.log.Size())
	}
	d.powerCut()
	_, err := d.openOnce()
	must(t, err)
	if d.log.Start() != 3 || d.log.End() != 3 {
		t.Fatal(d.log.Start(), d.log.End())
	}
}

func TestReadersSeeNothingThatIsNotWritten(t *testing.T) {
	d := newPlainDriver(t, 24)
	must(t, d.append())
	slice, ok, err := d.log.Reader().Read(0, 1<<20, d.log.End(), true)
	if !ok || err != nil || slice.Size != 0 {
		t.Fatal(slice, ok, err)
	}
	must(t, d.run(func(t *env.Task) (err error) {
		slice, err = d.log.Reader().ReadSlow(t, 0, 1<<20, d.log.End(), true)
		return err
	}, nil))
	if slice.Size != 0 {
		t.Fatal(slice)
	}
}
