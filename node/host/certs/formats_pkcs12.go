package certs

import (
	"cmp"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"fmt"
	"slices"

	"software.sslmate.com/src/go-pkcs12"
)

// The library reads a PKCS12 file (RFC 7292) only as a whole: it fails on a second key or on one unusual
// certificate, and does not name the entry. So the entries are listed here, and the library checks the password.

// Object identifiers of PKCS12.
const (
	oidData         = "1.2.840.113549.1.7.1"
	oidKeyBag       = "1.2.840.113549.1.12.10.1.1"
	oidEncryptedKey = "1.2.840.113549.1.12.10.1.2"
	oidCertificate  = "1.2.840.113549.1.12.10.1.3"
	oidAlias        = "1.2.840.113549.1.9.20"
	oidKeyID        = "1.2.840.113549.1.9.21"
	oidTrusted      = "2.16.840.1.113894.746875.1.1" // Java's attribute of a trusted certificate
)

// typedValue is a ContentInfo or a CertBag.
type typedValue struct {
	Type  asn1.ObjectIdentifier
	Value asn1.RawValue `asn1:"tag:0,explicit"`
}

// bag is a SafeBag: a key or a certificate.
type bag struct {
	Type       asn1.ObjectIdentifier
	Value      asn1.RawValue `asn1:"tag:0,explicit"`
	Attributes []struct {
		Type   asn1.ObjectIdentifier
		Values asn1.RawValue
	} `asn1:"set,optional"`
}

// attribute returns the encoded value of an attribute, or "".
func (b bag) attribute(oid string) string {
	for _, a := range b.Attributes {
		if a.Type.String() == oid {
			return string(a.Values.Bytes)
		}
	}
	return ""
}

func (s source) decodePKCS12() ([]entry, error) {
	trusted, libraryErr := pkcs12.DecodeTrustStore([]byte(s.data), s.password)
	if errors.Is(libraryErr, pkcs12.ErrIncorrectPassword) && s.password != "" {
		return nil, errPassword
	}
	bags, err := s.readBags()
	switch {
	case err == nil:
		return s.entriesOf(bags), nil
	case errors.Is(err, errPassword), errors.Is(libraryErr, pkcs12.ErrIncorrectPassword):
		return nil, errPassword
	case libraryErr == nil:
		return trustedEntries(trusted), nil
	}
	key, first, rest, libraryErr := pkcs12.DecodeChain([]byte(s.data), s.password) // it also has RC2, of Java 8
	if libraryErr != nil {
		return nil, s.withConversion(fmt.Errorf("cannot read it as PKCS12: %w", libraryErr))
	}
	own := entry{alias: "key", key: func() (any, error) { return key, nil }, certificates: [][]byte{first.Raw}}
	for _, c := range rest {
		own.certificates = append(own.certificates, c.Raw)
	}
	return append(trustedEntries(rest), own), nil
}

func trustedEntries(all []*x509.Certificate) (entries []entry) {
	for _, c := range all {
		entries = append(entries, entry{alias: Subject(c), certificates: [][]byte{c.Raw}})
	}
	return entries
}

// readBags returns the bags in all parts of the file.
func (s source) readBags() (all []bag, _ error) {
	var file struct {
		Version int
		Content typedValue
	}
	var content []byte
	var parts []typedValue
	err := unmarshal([]byte(s.data), &file)
	err = cmp.Or(err, unmarshal(file.Content.Value.Bytes, &content))
	err = cmp.Or(err, unmarshal(content, &parts))
	for _, part := range parts {
		var bags []bag
		plain, partErr := s.decryptPart(part)
		err = cmp.Or(err, partErr, unmarshal(plain, &bags))
		all = append(all, bags...)
	}
	return all, err
}

func (s source) decryptPart(part typedValue) (plain []byte, err error) {
	if part.Type.String() == oidData {
		err = unmarshal(part.Value.Bytes, &plain)
		return plain, err
	}
	var encrypted struct {
		Version int
		Content struct {
			Type      asn1.ObjectIdentifier
			Algorithm pkix.AlgorithmIdentifier
			Data      []byte `asn1:"tag:0"`
		}
	}
	if err := unmarshal(part.Value.Bytes, &encrypted); err != nil {
		return nil, err
	}
	return decrypt(encrypted.Content.Algorithm, encrypted.Content.Data, s.password)
}

// entriesOf returns the keys and the trusted certificates. As in Java, a certificate is not trusted merely
// because it is in the chain of a key. Secret keys are left out.
func (s source) entriesOf(bags []bag) (entries []entry) {
	isKey := func(b bag) bool { return b.Type.String() == oidKeyBag || b.Type.String() == oidEncryptedKey }
	hasKey := slices.ContainsFunc(bags, isKey)
	for i, b := range bags {
		e := entry{alias: fmt.Sprint(i + 1)}
		_ = unmarshal([]byte(b.attribute(oidAlias)), &e.alias) // it is optional
		switch {
		case isKey(b):
			e.key = func() (any, error) { return s.decodeKeyBag(b) }
			e.certificates = certificatesFor(b, bags)
		case b.Type.String() == oidCertificate && (b.attribute(oidTrusted) != "" || !hasKey):
			e.certificates = [][]byte{b.certificate()}
		default:
			continue
		}
		entries = append(entries, e)
	}
	return entries
}

// certificatesFor returns all certificates, beginning with that of a key.
func certificatesFor(key bag, bags []bag) [][]byte {
	var own, others [][]byte
	for _, b := range bags {
		switch {
		case b.Type.String() != oidCertificate:
		case b.attribute(oidKeyID) == key.attribute(oidKeyID):
			own = append(own, b.certificate())
		default:
			others = append(others, b.certificate())
		}
	}
	return append(own, others...)
}

// certificate returns the DER of a certificate, or nil if the bag is damaged.
func (b bag) certificate() (der []byte) {
	var c typedValue
	_ = unmarshal(b.Value.Bytes, &c)
	_ = unmarshal(c.Value.Bytes, &der)
	return der
}

func (s source) decodeKeyBag(b bag) (any, error) {
	if b.Type.String() == oidKeyBag {
		return parseKey(b.Value.Bytes)
	}
	der, err := decryptKey(b.Value.Bytes, s.password)
	if errors.Is(err, errPassword) {
		der, err = decryptKey(b.Value.Bytes, s.keyPassword)
	}
	switch {
	case errors.Is(err, errPassword):
		return nil, errKeyPassword
	case err != nil:
		return nil, s.withConversion(err)
	}
	return parseKey(der)
}

// unmarshal parses the first ASN.1 value in der.
func unmarshal(der []byte, out any) error {
	_, err := asn1.Unmarshal(der, out)
	return err
}
