package certs

import (
	"bytes"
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
	if (s.Text("ssl.keystore.key") == "") != (s.Text("ssl.keystore.certificate.chain") == "") {
		return sources{}, errors.New("ssl.keystore.key and ssl.keystore.certificate.chain must be set together")
	}
	keys, keysErr := readSource(s, "ssl.keystore", "ssl.keystore.key")
	keys.data += s.Text("ssl.keystore.certificate.chain")
	keys.keyPassword = s.Text("ssl.key.password")
	trust, trustErr := readSource(s, "ssl.truststore", "ssl.truststore.certificates")
	return sources{keys, trust}, errors.Join(keysErr, trustErr)
}

// readSource reads a store from its file, or from the setting inlineKey.
func readSource(s config.Security, store, inlineKey string) (source, error) {
	file, inline := s.Text(store+".location"), s.Text(inlineKey)
	switch {
	case file != "" && inline != "":
		return source{}, fmt.Errorf("%s.location and %s are both set: remove one", store, inlineKey)
	case inline != "":
		return source{name: inlineKey, data: inline}, nil
	case file == "":
		return source{}, nil
	}
	data, err := secrets.ReadFile(file)
	if err != nil {
		return source{}, fmt.Errorf("%s.location: %w", store, err)
	}
	return source{name: store + ".location " + file, data: string(data), password: s.Text(store + ".password")}, nil
}

// material is the decoded content of sources.
type material struct {
	key   crypto.Signer
	chain []*x509.Certificate // begins with the certificate of key; empty: there is no key store
	roots *x509.CertPool      // nil: those of the system
}

func (s sources) parse() (m material, err error) {
	if m.key, m.chain, err = s.keys.parseKeyStore(); err != nil {
		return m, fmt.Errorf("%s: %w", s.keys.name, err)
	}
	if m.roots, err = s.trust.parseTrustStore(); err != nil {
		return m, fmt.Errorf("%s: %w", s.trust.name, err)
	}
	return m, nil
}

func (s source) parseKeyStore() (crypto.Signer, []*x509.Certificate, error) {
	if s.name == "" {
		return nil, nil, nil
	}
	c, err := s.decode(true)
	if err != nil {
		return nil, nil, err
	}
	key, ok := c.key.(crypto.Signer)
	if !ok {
		return nil, nil, errors.New("it has no private key")
	}
	public := key.Public().(interface{ Equal(crypto.PublicKey) bool })
	at := slices.IndexFunc(c.certificates, func(c *x509.Certificate) bool { return public.Equal(c.PublicKey) })
	if at < 0 {
		return nil, nil, errors.New("it has no certificate that matches the private key")
	}
	return key, chainOf(c.certificates[at], c.certificates), nil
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
	return bytes.Equal(issuer.RawSubject, c.RawIssuer) && issuer.CheckSignature(c.SignatureAlgorithm, c.RawTBSCertificate, c.Signature) == nil
}

func (s source) parseTrustStore() (*x509.CertPool, error) {
	if s.name == "" {
		return nil, nil
	}
	c, err := s.decode(false)
	if err != nil {
		return nil, err
	}
	if len(c.certificates) == 0 {
		return nil, errors.New("it has no certificate")
	}
	return poolOf(c.certificates), nil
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
	_, err := chain[0].Verify(x509.VerifyOptions{Roots: m.roots, Intermediates: poolOf(chain[1:]), KeyUsages: []x509.ExtKeyUsage{usage}})
	return err
}
