package certs

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"odradek/node/config"
)

// Store has the key, the certificates and the TLS options of one listener or client. Its methods may be
// called concurrently, but Reload not with itself.
type Store struct {
	options        *tls.Config // without certificates
	checksHostName bool
	current        atomic.Pointer[version]
}

// version is the state of a Store between two reloads.
type version struct {
	material
	sources sources
	server  *tls.Config // it has its own ticket keys, so no session is resumed with another trust store
}

// Open reads the key store and the trust store. Both are optional. clientAuth is the effective value of
// ssl.client.auth.
func Open(settings config.Security, clientAuth string) (*Store, error) {
	options, err := parseOptions(settings, clientAuth)
	if err != nil {
		return nil, err
	}
	from, err := readSources(settings)
	if err != nil {
		return nil, err
	}
	m, err := from.parse()
	if err != nil {
		return nil, err
	}
	s := &Store{options: options, checksHostName: settings.Text(config.SSLEndpointIdentificationAlgorithm) != ""}
	s.use(m, from)
	return s, nil
}

func (s *Store) use(m material, from sources) {
	server := s.options.Clone()
	server.Certificates, server.ClientCAs = m.certificates(), m.roots
	s.current.Store(&version{m, from, server})
}

// Checks says how Reload compares new stores with the current ones.
type Checks uint8

// Each value includes the checks of the one before.
const (
	NoChecks     Checks = iota
	ClientChecks        // clients accept the new certificate
	NodeChecks          // nodes that connect with this store accept one another
)

// Reload reads the stores again, and uses them for new connections if they have changed. After an error the
// previous key store stays in use. The trust store may still change, so that a CA can always be removed.
func (s *Store) Reload(settings config.Security, checks Checks) (changed bool, err error) {
	old := s.current.Load()
	from, err := readSources(settings)
	if err == nil {
		err = s.replace(from, settings, checks)
	}
	if err != nil && from.trust.name != "" {
		_ = s.replace(sources{old.sources.keys, from.trust}, settings, checks) // the first error is reported
	}
	return s.current.Load() != old, err
}

func (s *Store) replace(from sources, settings config.Security, checks Checks) error {
	old := s.current.Load()
	if from == old.sources {
		return nil
	}
	next, err := from.parse()
	if err == nil && ((old.key != nil && next.key == nil) || (old.roots != nil && next.roots == nil)) {
		err = errors.New("a key store or trust store can be removed only in the configuration file")
	}
	if err == nil && checks >= ClientChecks {
		err = checkReplacement(old.material, next, settings)
	}
	if err == nil && checks >= NodeChecks {
		err = checkMutualTrust(old.material, next, s.options.ClientAuth != tls.NoClientCert)
	}
	if err == nil {
		s.use(next, from)
	}
	return err
}

// Warnings returns a message for each entry of the current stores that is not used.
func (s *Store) Warnings() []string { return s.current.Load().warnings }

// Server returns the configuration for an accepted connection.
func (s *Store) Server() *tls.Config { return s.current.Load().server }

// Client returns the configuration for a connection to a host name or IP address.
func (s *Store) Client(host string) *tls.Config {
	v, c := s.current.Load(), s.options.Clone()
	c.ServerName, c.Certificates = host, v.certificates()
	c.InsecureSkipVerify = true // VerifyConnection replaces Go's checks, because Kafka's rules for names differ
	c.VerifyConnection = func(state tls.ConnectionState) error {
		err := v.verify(state.PeerCertificates, x509.ExtKeyUsageServerAuth)
		if err != nil || !s.checksHostName {
			return err
		}
		return verifyHostName(*state.PeerCertificates[0], host)
	}
	return c
}

// verifyHostName uses the common name if a certificate has no DNS names, as Java does (RFC 2818, 3.1).
func verifyHostName(c x509.Certificate, host string) error {
	if len(c.DNSNames) == 0 && net.ParseIP(host) == nil {
		c.DNSNames = []string{c.Subject.CommonName}
	}
	return c.VerifyHostname(host)
}

// Expiry says when a certificate stops being valid.
type Expiry struct {
	Subject  string    `json:"subject"`
	NotAfter time.Time `json:"not_after"`
}

// Expiry returns the certificate of the key's chain that expires first. ok is false without a key store.
func (s *Store) Expiry() (e Expiry, ok bool) {
	chain := s.current.Load().chain
	if len(chain) == 0 {
		return e, false
	}
	first := slices.MinFunc(chain, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
	return Expiry{Subject(first), first.NotAfter}, true
}
