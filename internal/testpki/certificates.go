package testpki

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"time"
)

// Identity is a key with its certificate.
type Identity struct {
	Key         *ecdsa.PrivateKey
	Certificate *x509.Certificate
}

// NewCA returns a certificate authority.
func NewCA(name string) Identity {
	return Identity{}.Issue(name, func(c *x509.Certificate) {
		c.IsCA, c.KeyUsage, c.IPAddresses = true, x509.KeyUsageCertSign, nil
	})
}

// Issue returns a certificate with a common name. It is valid for 127.0.0.1 and a year, unless changes modify it.
func (id Identity) Issue(name string, changes ...func(*x509.Certificate)) Identity {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	c := &x509.Certificate{
		Subject:               pkix.Name{CommonName: name},
		IPAddresses:           []net.IP{net.IPv4(127, 0, 0, 1)},
		BasicConstraintsValid: true,
		NotBefore:             time.Now().Add(-time.Hour),
		NotAfter:              time.Now().AddDate(1, 0, 0),
		KeyUsage:              x509.KeyUsageDigitalSignature,
	}
	for _, change := range changes {
		change(c)
	}
	if id.Key == nil {
		id = Identity{key, c}
	}
	return Identity{
		key,
		must(x509.ParseCertificate(must(x509.CreateCertificate(rand.Reader, c, id.Certificate, key.Public(), id.Key)))),
	}
}

// ForOtherHost is a change for Issue: the certificate is not valid for this machine.
func ForOtherHost(c *x509.Certificate) { c.IPAddresses, c.DNSNames = nil, []string{"other.example"} }

// Expired is a change for Issue.
func Expired(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Minute) }

// CertificatePEM returns the certificate: the content of a trust store.
func (id Identity) CertificatePEM() string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: id.Certificate.Raw}))
}

// KeyPEM returns the key.
func (id Identity) KeyPEM() string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(id.Key))}))
}

// PEM returns the key and the certificate: the content of a key store.
func (id Identity) PEM() string { return id.KeyPEM() + id.CertificatePEM() }

// WriteFile replaces a file in one step, and returns its path.
func WriteFile(dir, name, content string) string {
	path := filepath.Join(dir, name)
	temporary := must(path+".tmp", os.WriteFile(path+".tmp", []byte(content), 0o600))
	return must(path, os.Rename(temporary, path))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
