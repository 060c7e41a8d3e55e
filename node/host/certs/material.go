package certs

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"

	"odradek/node/config"
	"odradek/node/host/secrets"
)

// sources are the key store and the trust store. One that is not configured has no name.
type sources struct{ keys, trust source }

func readSources(s config.Security) (sources, error) {
	if (s.Text(config.SSLKeystoreKey) == "") != (s.Text(config.SSLKeystoreCertificateChain) == "") {
		return sources{}, errors.New("ssl.keystore.key and ssl.keystore.certificate.chain must be set together")
	}
	keys, keysErr := readSource(s, config.SSLKeystoreLocation, config.SSLKeystorePassword, config.SSLKeystoreKey)
	keys.data += s.Text(config.SSLKeystoreCertificateChain)
	keys.keyPassword = s.Text(config.SSLKeyPassword)
	trust, trustErr := readSource(s,
		config.SSLTruststoreLocation, config.SSLTruststorePassword, config.SSLTruststoreCertificates)
	return sources{keys, trust}, errors.Join(keysErr, trustErr)
}

// readSource reads a store from its file, or from the setting inlineKey.
func readSource(s config.Security, locationKey, passwordKey, inlineKey config.TextKey) (source, error) {
	file, password, inline := s.Text(locationKey), s.Text(passwordKey), s.Text(inlineKey)
	switch {
	case file != "" && inline != "":
		return source{}, fmt.Errorf("%s and %s are both set: remove one", locationKey, inlineKey)
	case inline != "":
		return source{name: inlineKey.String(), data: inline}, nil
	case file == "" && locationKey == config.SSLTruststoreLocation && (s.IsSet(locationKey) || password != ""):
		return source{}, errors.New("ssl.truststore.location is empty: set it, or remove it and " +
			"ssl.truststore.password to trust all CAs of the system")
	case file == "":
		return source{}, nil
	}
	data, err := secrets.ReadFile(file)
	if err != nil {
		return source{}, fmt.Errorf("%s: %w", locationKey, err)
	}
	return source{name: locationKey.String() + " " + file, file: file, data: string(data), password: password}, nil
}

// material is the decoded content of sources.
type material struct {
	key      crypto.Signer
	chain    []*x509.Certificate // begins with the certificate of key; empty: there is no key store
	roots    *x509.CertPool      // nil: those of the system
	warnings []string            // of entries that are not used
}

func (s sources) parse() (m material, err error) {
	if err := m.addKeyStore(s.keys); err != nil {
		return m, fmt.Errorf("%s: %w", s.keys.name, err)
	}
	if err := m.addTrustStore(s.trust); err != nil {
		return m, fmt.Errorf("%s: %w", s.trust.name, err)
	}
	return m, nil
}

// newKeyAdvice is the fix for a key or a certificate that no command can convert.
const newKeyAdvice = "create an RSA, ECDSA or Ed25519 key with 'keytool -genkeypair -keyalg RSA', and have it signed"

// addKeyStore takes the first usable key of a store.
func (m *material) addKeyStore(s source) (err error) {
	if s.name == "" {
		return nil
	}
	defer recoverDamage(&err)
	entries, err := s.decode(true)
	if err != nil {
		return err
	}
	var unused []error
	for _, e := range entries {
		switch {
		case e.key == nil:
			continue
		case m.key != nil:
			err = errors.New("a listener uses only its first key")
		default:
			m.key, m.chain, err = e.keyAndChain(entries)
		}
		if err != nil {
			unused = append(unused, fmt.Errorf("entry %q: %w", e.alias, err))
		}
	}
	if m.key == nil {
		return cmp.Or(errors.Join(unused...), errors.New("it has no private key: "+newKeyAdvice))
	}
	m.addWarnings(s, unused)
	return nil
}

// keyAndChain returns the key of an entry and its certificates. Issuers may be in other entries.
func (e entry) keyAndChain(all []entry) (crypto.Signer, []*x509.Certificate, error) {
	parsed, err := e.key()
	if err != nil {
		return nil, nil, err
	}
	key, ok := parsed.(crypto.Signer)
	if !ok {
		return nil, nil, errors.New("the key cannot sign: " + newKeyAdvice)
	}
	certificates, parseErr := parseCertificates(e.certificates)
	public := key.Public().(interface{ Equal(crypto.PublicKey) bool })
	at := slices.IndexFunc(certificates, func(c *x509.Certificate) bool { return public.Equal(c.PublicKey) })
	switch {
	case at < 0 && parseErr != nil:
		return nil, nil, fmt.Errorf("its certificate is not supported (%w): %s", parseErr, newKeyAdvice)
	case at < 0:
		return nil, nil, errors.New("it has no certificate that matches the private key")
	}
	for _, other := range all {
		issuers, _ := parseCertificates(other.certificates)
		certificates = append(certificates, issuers...)
	}
	return key, chainOf(certificates[at], certificates), nil
}

// parseCertificates returns the valid certificates, and the error of the first other one. Negative serial
// numbers are valid, as in Java: see godebug in go.mod.
func parseCertificates(all [][]byte) (valid []*x509.Certificate, first error) {
	for _, der := range all {
		c, err := x509.ParseCertificate(der)
		if err == nil {
			valid = append(valid, c)
		}
		first = cmp.Or(first, err)
	}
	return valid, first
}

func (m *material) addWarnings(s source, unused []error) {
	for _, err := range unused {
		m.warnings = append(m.warnings, fmt.Sprintf("%s: ignoring %v", s.name, err))
	}
}

// chainOf returns a certificate and its issuers in order. A key store may have other certificates, too.
func chainOf(leaf *x509.Certificate, all []*x509.Certificate) []*x509.Certificate {
	chain := []*x509.Certificate{leaf}
	for {
		at := slices.IndexFunc(all, func(c *x509.Certificate) bool {
			return isIssuer(c, chain[len(chain)-1]) && !slices.ContainsFunc(chain, c.Equal)
		})
		if at < 0 {
			return chain
		}
		chain = append(chain, all[at])
	}
}

func isIssuer(issuer, c *x509.Certificate) bool {
	return bytes.Equal(issuer.RawSubject, c.RawIssuer) &&
		issuer.CheckSignature(c.SignatureAlgorithm, c.RawTBSCertificate, c.Signature) == nil
}

// addTrustStore takes the trusted certificates and, as Java does, the certificate of each key. To leave out
// one that Go cannot parse only refuses more peers.
func (m *material) addTrustStore(s source) (err error) {
	if s.name == "" {
		return nil
	}
	defer recoverDamage(&err)
	entries, err := s.decode(false)
	if err != nil {
		return err
	}
	var trusted []*x509.Certificate
	var unused []error
	for _, e := range entries {
		valid, err := parseCertificates(e.certificates[:min(1, len(e.certificates))])
		trusted = append(trusted, valid...)
		if err != nil {
			unused = append(unused, fmt.Errorf("entry %q: the certificate is not supported (%w)", e.alias, err))
		}
	}
	if len(trusted) == 0 {
		const none = "it has no certificate: add that of a CA, to a JKS or PKCS12 file with 'keytool -importcert'"
		return errors.Join(append(unused, errors.New(none))...)
	}
	m.roots = poolOf(trusted)
	m.addWarnings(s, unused)
	return nil
}

func poolOf(all []*x509.Certificate) *x509.CertPool {
	pool := x509.NewCertPool()
	for _, c := range all {
		pool.AddCert(c)
	}
	return pool
}

// certificates returns the key and the chain for a tls.Config.
func (m material) certificates() []tls.Certificate {
	if len(m.chain) == 0 {
		return nil
	}
	own := tls.Certificate{PrivateKey: m.key, Leaf: m.chain[0]}
	for _, c := range m.chain {
		own.Certificate = append(own.Certificate, c.Raw)
	}
	return []tls.Certificate{own}
}

// verify returns an error unless the trust store accepts a chain, which is not empty.
func (m material) verify(chain []*x509.Certificate, usage x509.ExtKeyUsage) error {
	_, err := chain[0].Verify(x509.VerifyOptions{
		Roots: m.roots, Intermediates: poolOf(chain[1:]), KeyUsages: []x509.ExtKeyUsage{usage},
	})
	return err
}
