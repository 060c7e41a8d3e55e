package kubernetes_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"testing"
	"time"
)

// secrets are the contents of Secrets, by their names and keys.
type secrets map[string]map[string]string

// newSecrets returns the Secrets that allFeatures names.
func newSecrets(t *testing.T) secrets {
	return secrets{
		"certificate": newCertificate(t),
		"login":       {"password": "a pass;word"},
		"store":       {"AWS_ACCESS_KEY_ID": "key-of-the-store"},
	}
}

// newCertificate returns a Secret with a certificate for the names that the guide demands. It is its own CA.
func newCertificate(t *testing.T) map[string]string {
	template := &x509.Certificate{
		DNSNames:  []string{release, "*." + release + "-nodes." + namespace + ".svc"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0),
	}
	public, private, newErr := ed25519.GenerateKey(rand.Reader)
	certificate, createErr := x509.CreateCertificate(rand.Reader, template, template, public, private)
	key, keyErr := x509.MarshalPKCS8PrivateKey(private)
	if err := errors.Join(newErr, createErr, keyErr); err != nil {
		t.Fatal(err)
	}
	chain := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}))
	return map[string]string{
		"ca.crt": chain, "tls.crt": chain,
		"tls.key": string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})),
	}
}
