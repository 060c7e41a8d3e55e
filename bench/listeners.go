package main

import (
	"fmt"

	"odradek/internal/ports"
	"odradek/internal/testpki"
)

// listener says how a load generator connects. The zero value is plain text without a login.
type listener int

const (
	tlsListener listener = iota + 1
	saslListener
)

// The users of the listener with SASL. Their passwords are their names.
const (
	floodUser    = "flooding"
	measuredUser = "measured"
	plainModule  = "org.apache.kafka.common.security.plain.PlainLoginModule required"
)

// secureListeners are the listeners SSL and SASL_PLAINTEXT of a single broker. Clusters have none.
type secureListeners struct {
	listeners           string // as in the setting of this name
	saslAddr            string
	tlsFlags, saslFlags []string // for the load generator
}

// newSecureListeners writes certificates and the settings of clients into a directory, and adds those of
// the listeners to properties. All brokers use the same cipher.
func newSecureListeners(dir string, properties map[string]string) (secureListeners, error) {
	addrs, err := ports.ReserveAddrs(2)
	if err != nil {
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

// connectionFlags returns the flags with which the load generator reaches a listener of the broker.
func (b *broker) connectionFlags(l listener) []string {
	switch l {
	case tlsListener:
		return b.secure.tlsFlags
	case saslListener:
		return b.secure.saslFlags
	}
	return []string{"-b", b.addr}
}
