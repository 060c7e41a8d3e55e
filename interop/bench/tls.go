package main

import (
	"context"
	"errors"
	"os"
	"strings"

	"odradek/checker/testpki"
	"odradek/interop/local"
)

// tlsPrefix begins the names of the measurements with TLS.
const tlsPrefix = "TLS: "

func (m measurement) usesTLS() bool { return strings.HasPrefix(m.name, tlsPrefix) }

// tlsListener is the SSL listener of a single broker. Clusters have none.
type tlsListener struct {
	listener string   // SSL://host:port
	flags    []string // for the load generator
}

// newTLSListener writes certificates into a directory, and adds the listener's settings to properties. All
// brokers use the same cipher.
func newTLSListener(dir string, nodes int, properties map[string]string) (tlsListener, error) {
	addrs, err := local.FreeAddrs(1)
	if err = errors.Join(err, os.MkdirAll(dir, 0o755)); err != nil || nodes > 1 {
		return tlsListener{}, err
	}
	ca := testpki.NewCA("ca")
	properties["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL"
	properties["ssl.keystore.type"], properties["ssl.cipher.suites"] = "PEM", "TLS_AES_128_GCM_SHA256"
	properties["ssl.keystore.location"] = testpki.WriteFile(dir, "keys.pem", ca.Issue("broker").PEM())
	client := "security.protocol=SSL\nssl.truststore.location=" + testpki.WriteFile(dir, "ca.pem", ca.CertificatePEM())
	return tlsListener{"SSL://" + addrs[0], []string{"-b", addrs[0], "--command-config", testpki.WriteFile(dir, "client.properties", client)}}, nil
}

// connectionFlags returns the flags with which the load generator reaches the broker in a measurement.
func (b *broker) connectionFlags(m measurement) []string {
	if m.usesTLS() {
		return b.tls.flags
	}
	return []string{"-b", b.addr}
}

// warmUpTLS lets a JVM compile its code for encryption, in both directions.
func (o *options) warmUpTLS(ctx context.Context, m measurement, b *broker) error {
	if !m.usesTLS() || !strings.HasPrefix(b.name, "kafka") {
		return nil
	}
	m.topic += "-warm-up"
	if err := o.makeTopic(ctx, b, m.topic, m.partitions); err != nil {
		return err
	}
	if err := o.warmUp(ctx, m, b); err != nil {
		return err
	}
	_, produceErr := o.runLoad(ctx, m, b, "20s")
	m.command, m.args, m.timed = "fetch", "--connections 6 --no-verify", false
	_, fetchErr := o.runLoad(ctx, m, b, "")
	return errors.Join(produceErr, fetchErr)
}
