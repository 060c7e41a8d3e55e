package main

import (
	"bytes"
	"os"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestBaselineAcknowledgesWrittenBatches(t *testing.T) {
	b, err := startBaseline(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := b.Close(); err != nil {
			t.Error(err)
		}
	}()
	cl, err := kgo.NewClient(kgo.SeedBrokers(b.Addr().String()), kgo.DisableIdempotentWrite(),
		kgo.ProducerBatchCompression(kgo.NoCompression()))
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	sent := &kgo.Record{Topic: "any", Value: []byte("in the file")}
	if err := cl.ProduceSync(t.Context(), sent).FirstErr(); err != nil {
		t.Fatal(err)
	}
	if file, err := os.ReadFile(b.journal.Name()); err != nil || !bytes.Contains(file, sent.Value) {
		t.Fatalf("the journal lacks what was acknowledged (%v)", err)
	}
}
