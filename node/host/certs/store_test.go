package certs

import (
	"crypto/tls"
	"crypto/x509"
	"testing"

	"odradek/internal/testpki"
)

func TestClientsVerifyServers(t *testing.T) { clientsVerifyServers(t) }

func clientsVerifyServers(t testing.TB) {
	ca := testpki.NewCA("ca")
	for name, c := range map[string]struct {
		server                testpki.Identity
		host, algorithm, want string
	}{
		"address":           {ca.Issue("a"), "127.0.0.1", "https", ""},
		"common name":       {ca.Issue("a.example"), "a.example", "https", ""},
		"other common name": {ca.Issue("a.example"), "b.example", "https", "not b.example"},
		"common name beside DNS names": {
			ca.Issue("a.example", testpki.ForOtherHost), "a.example", "https", "not a.example",
		},
		"unchecked name":           {ca.Issue("a"), "b.example", "", ""},
		"unchecked name, other CA": {testpki.NewCA("ca").Issue("a"), "a", "", "unknown authority"},
		"expired":                  {ca.Issue("a", testpki.Expired), "a", "https", "expired"},
	} {
		s, err := Open(settings("ssl.truststore.certificates", ca.CertificatePEM(),
			"ssl.endpoint.identification.algorithm", c.algorithm), "")
		wantError(t, name, err, "")
		state := tls.ConnectionState{PeerCertificates: []*x509.Certificate{c.server.Certificate}}
		wantError(t, name, s.Client(c.host).VerifyConnection(state), c.want)
	}
}

func TestReloadKeepsTheOldStoresUnlessTheNewOnesPassTheChecks(t *testing.T) {
	ca, next := testpki.NewCA("ca"), testpki.NewCA("next")
	old, trust := ca.Issue("a"), ca.CertificatePEM()
	for name, c := range map[string]struct{ keys, trust, allow, want string }{
		"renewed":         {ca.Issue("a").PEM(), trust, "", ""},
		"empty":           {"", trust, "", "format"},
		"other key":       {ca.KeyPEM() + old.CertificatePEM(), trust, "", "matches the private key"},
		"expired":         {ca.Issue("a", testpki.Expired).PEM(), trust, "", "valid only"},
		"subject":         {ca.Issue("b").PEM(), trust, "", "ssl.allow.dn.changes"},
		"allowed subject": {ca.Issue("b").PEM(), trust, "ssl.allow.dn.changes", ""},
		"names":           {ca.Issue("a", testpki.ForOtherHost).PEM(), trust, "", "ssl.allow.san.changes"},
		"allowed names":   {ca.Issue("a", testpki.ForOtherHost).PEM(), trust, "ssl.allow.san.changes", ""},
		"unknown CA":      {next.Issue("a").PEM(), trust, "", "add its CA"},
		"added CA":        {next.Issue("a").PEM(), trust + next.CertificatePEM(), "", ""},
		"removed CA":      {old.PEM(), next.CertificatePEM(), "", "remove a CA only after"},
	} {
		dir := t.TempDir()
		files := settings(c.allow, "true", "ssl.keystore.location", testpki.WriteFile(dir, "keys", old.PEM()),
			"ssl.truststore.location", testpki.WriteFile(dir, "trust", trust))
		s, err := Open(files, "required")
		wantError(t, name, err, "")
		before := s.Server()
		testpki.WriteFile(dir, "keys", c.keys)
		testpki.WriteFile(dir, "trust", c.trust)
		changed, err := s.Reload(files, NodeChecks)
		wantError(t, name, err, c.want)
		again, _ := s.Reload(files, NodeChecks)
		if again || changed != (c.want == "") || changed == (s.Server() == before) {
			t.Errorf("%s: changed %v, then %v", name, changed, again)
		}
	}
}

func TestACAIsRemovedWhileTheKeyStoreIsBroken(t *testing.T) {
	ca, removed := testpki.NewCA("ca"), testpki.NewCA("removed")
	keys := testpki.WriteFile(t.TempDir(), "keys", ca.Issue("a").PEM())
	s, err := Open(settings("ssl.keystore.location", keys,
		"ssl.truststore.certificates", ca.CertificatePEM()+removed.CertificatePEM()), "")
	wantError(t, "open", err, "")
	_, err = s.Reload(settings("ssl.keystore.location", "/dev/null",
		"ssl.truststore.certificates", ca.CertificatePEM()), NodeChecks)
	wantError(t, "reload", err, "not a regular file")
	wantError(t, "client", s.current.Load().verify([]*x509.Certificate{removed.Issue("b").Certificate},
		x509.ExtKeyUsageClientAuth), "unknown authority")
}

func TestProtocolsAndSuitesLimitTheVersions(t *testing.T) {
	for _, c := range []struct {
		key, value string
		version    uint16
	}{
		{"ssl.enabled.protocols", "TLSv1.2,TLSv1.1,TLSv1", tls.VersionTLS12},
		{"ssl.cipher.suites", "TLS_AES_256_GCM_SHA384", tls.VersionTLS13},
		{"ssl.cipher.suites", "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", tls.VersionTLS12},
	} {
		o, err := parseOptions(settings(c.key, c.value), "")
		if err != nil || o.MinVersion != c.version || o.MaxVersion != c.version {
			t.Errorf("%v: %v", c, err)
		}
	}
}
