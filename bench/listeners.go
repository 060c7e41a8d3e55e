package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"odradek/internal/ports"
	"odradek/internal/testpki"
)

// tlsPrefix begins the names of the measurements with TLS.
const tlsPrefix = "TLS: "

// The users of the listener with SASL. Their passwords are their names.
const (
	floodUser    = "flooding"
	measuredUser = "measured"
	plainModule  = "org.apache.kafka.common.security.plain.PlainLoginModule required"
)

func (m measurement) usesTLS() bool { return strings.HasPrefix(m.name, tlsPrefix) }

func (m measurement) usesSASL() bool { return m.name == withoutFlood || m.name == throttledFlood }

// secureListeners are the listeners SSL and SASL_PLAINTEXT of a single broker. Clusters have none.
type secureListeners struct {
	listeners           string // as in the setting of this name
	saslAddr            string
	tlsFlags, saslFlags []string // for the load generator
}

// newSecureListeners writes certificates and the settings of clients into a directory, and adds those of
// the listeners to properties. All brokers use the same cipher.
func newSecureListeners(dir string, nodes int, properties map[string]string) (secureListeners, error) {
	addrs, err := ports.ReserveAddrs(2)
	if err = errors.Join(err, os.MkdirAll(dir, 0o755)); err != nil || nodes > 1 {
		return secureListeners{}, err
	}
	ca := testpki.NewCA("ca")
	properties["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT," +
		"SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT"
	properties["ssl.keystore.type"], properties["ssl.cipher.suites"] = "PEM", "TLS_AES_128_GCM_SHA256"
	properties["ssl.keystore.location"] = testpki.WriteFile(dir, "keys.pem", ca.Issue("broker").PEM())
	properties["sasl.enabled.mechanisms"] = "PLAIN"
	properties["listener.name.sasl_plaintext.plain.sasl.jaas.config"] = fmt.Sprintf(
		"%s user_%s=%[2]q user_%[3]s=%[3]q;", plainModule, floodUser, measuredUser)
	tlsClient := "security.protocol=SSL\nssl.truststore.location=" +
		testpki.WriteFile(dir, "ca.pem", ca.CertificatePEM())
	saslClient := fmt.Sprintf(
		"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=%s username=%[2]q password=%[2]q;",
		plainModule, measuredUser)
	return secureListeners{
		listeners: "SSL://" + addrs[0] + ",SASL_PLAINTEXT://" + addrs[1], saslAddr: addrs[1],
		tlsFlags:  []string{"-b", addrs[0], "--command-config", testpki.WriteFile(dir, "tls.properties", tlsClient)},
		saslFlags: []string{"-b", addrs[1], "--command-config", testpki.WriteFile(dir, "sasl.properties", saslClient)},
	}, nil
}

// connectionFlags returns the flags with which the load generator reaches the broker in a measurement.
func (b *broker) connectionFlags(m measurement) []string {
	switch {
	case m.usesTLS():
		return b.secure.tlsFlags
	case m.usesSASL():
		return b.secure.saslFlags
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
