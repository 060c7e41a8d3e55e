package certs

import (
	"crypto/x509"
	"os"
	"strings"
	"testing"

	"odradek/internal/testpki"
	"odradek/node/config"
)

var keyStores = []string{"pbes2.pem", "pbe_3des.pem", "pkcs1.pem", "legacy.p12", "keys_pkcs12.jks", "keys.jks"}

func fixture(t testing.TB, name string) source {
	data, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return source{name, "testdata/" + name, string(data), "store-secret", "key-secret"}
}

// settings takes alternating keys and values.
func settings(pairs ...string) config.Security {
	s := config.Security{Values: map[string]string{}}
	for i := 0; i < len(pairs); i += 2 {
		s.Values[pairs[i]] = pairs[i+1]
	}
	return s
}

// wantError requires an error that contains a text, or none for "".
func wantError(t testing.TB, name string, err error, text string) {
	t.Helper()
	if (err == nil) != (text == "") || (err != nil && !strings.Contains(err.Error(), text)) {
		t.Errorf("%s: error %v, want %q", name, err, text)
	}
}

func TestStoresOfKeytoolAndOpenSSLAreRead(t *testing.T) {
	trustStores := []string{"ca.pem", "trust.jks", "trust_pkcs12.jks", "keys.jks", "keys_pkcs12.jks", "ca.pem"}
	for i, name := range keyStores {
		m, err := sources{fixture(t, name), fixture(t, trustStores[i])}.parse()
		if err != nil || len(m.chain) != 2 {
			t.Fatalf("%s: a chain of %d: %v", name, len(m.chain), err)
		}
		wantError(t, name, m.verify(m.chain, x509.ExtKeyUsageServerAuth), "")
		if got, want := Subject(m.chain[0]), fixture(t, "subject.txt").data; got != want {
			t.Errorf("subject %s, and in Java %s", got, want)
		}
	}
}

func TestUnusedEntriesAreNamed(t *testing.T) {
	for _, x := range []struct{ keys, trust, want string }{
		{"keys.jks", "unusual/trust_odd.p12", `entry "brainpool"`},
		{"keys.jks", "unusual/trust_odd.jks", `entry "brainpool"`},
		{"keys.jks", "unusual/trust_odd.pem", `entry "PEM block 2"`},
		{"unusual/several_keys.p12", "ca.pem", `entry "dsa"`},
		{"unusual/several_keys.jks", "ca.pem", `entry "dsa"`},
	} {
		keys := fixture(t, x.keys)
		if strings.Contains(x.keys, "several") {
			keys.keyPassword = ""
		}
		m, err := sources{keys, fixture(t, x.trust)}.parse()
		if err != nil || !strings.Contains(strings.Join(m.warnings, "\n"), x.want) {
			t.Fatalf("%s, %s: warnings %q, error %v", x.keys, x.trust, m.warnings, err)
		}
		if strings.Contains(strings.Join(m.warnings, "\n"), "negative") {
			t.Errorf("%s: a negative serial number is refused: %q", x.trust, m.warnings)
		}
	}
}

func TestTheIssuerOfAKeyInATrustStoreIsNotTrusted(t *testing.T) {
	m, err := sources{trust: fixture(t, "unusual/chain.p12")}.parse()
	wantError(t, "parse", err, "")
	ca, err := sources{trust: fixture(t, "ca.pem")}.parse()
	wantError(t, "parse", err, "")
	entries, _ := fixture(t, "ca.pem").decode(false)
	issuer, _ := parseCertificates(entries[0].certificates)
	wantError(t, "the CA's store", ca.verify(issuer, x509.ExtKeyUsageAny), "")
	wantError(t, "the key's store", m.verify(issuer, x509.ExtKeyUsageAny), "unknown authority")
}

func TestAWrongPasswordIsNamedAndNotShown(t *testing.T) {
	for _, name := range keyStores {
		s := fixture(t, name)
		s.password, s.keyPassword = "hunter2", "hunter2"
		err := new(material).addKeyStore(s)
		if name != "pkcs1.pem" &&
			(err == nil || !strings.Contains(err.Error(), "password") || strings.Contains(err.Error(), "hunter2")) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAJKSTrustStoreNeedsNoPassword(t *testing.T) {
	_, err := Open(settings("ssl.truststore.location", "testdata/trust.jks"), "")
	wantError(t, "open", err, "")
}

func TestInlinePEMNeedsNoLineBreaks(t *testing.T) {
	id, join := testpki.NewCA("ca"), strings.NewReplacer("\n", " ").Replace
	_, err := Open(settings("ssl.keystore.key", join(id.KeyPEM()),
		"ssl.keystore.certificate.chain", join(id.CertificatePEM())), "")
	wantError(t, "open", err, "")
}

func TestAPartlyWrittenStoreIsRefused(t *testing.T) {
	for _, name := range keyStores {
		for _, missing := range []int{50, 700} {
			s := fixture(t, name)
			s.data = s.data[:len(s.data)-missing]
			if err := new(material).addKeyStore(s); err == nil {
				t.Errorf("%s without its last %d bytes is accepted", name, missing)
			}
		}
	}
}

// A running node reads changed files, so no content may end the process. Without a password no digest
// protects the parser.
func FuzzStores(f *testing.F) {
	for _, name := range append([]string{"ca.pem", "trust.jks", "trust_pkcs12.jks"}, keyStores...) {
		f.Add(fixture(f, name).data, true)
		f.Add(fixture(f, name).data, false)
	}
	const oneKey = jksMagic + "\x00\x00\x00\x02\x00\x00\x00\x01\x00\x00\x00\x01"
	f.Add(oneKey+strings.Repeat("\x00", 14)+strings.Repeat("\xff", 24), false) // a chain of 2^32-1 certificates
	keys, trust := fixture(f, "pkcs1.pem"), fixture(f, "ca.pem")
	f.Fuzz(func(t *testing.T, data string, hasPassword bool) {
		s := source{name: "fuzzed", data: data, keyPassword: keys.keyPassword}
		if hasPassword {
			s.password = keys.password
		}
		_ = new(material).addTrustStore(s)
		m, err := sources{s, trust}.parse()
		if err != nil && !strings.Contains(data, "-secret") && strings.Contains(err.Error(), "-secret") {
			t.Fatalf("the error has a password: %v", err)
		}
		if err == nil && len(m.chain) > 0 {
			Subject(m.chain[0])
		}
	})
}
