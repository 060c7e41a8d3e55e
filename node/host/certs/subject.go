package certs

import (
	"crypto/x509"
	"encoding/asn1"
	"fmt"
	"slices"
	"strings"
)

// attributeNames are the keywords of RFC 2253, section 2.3, by object identifier.
var attributeNames = map[string]string{
	"2.5.4.3":                    "CN",
	"2.5.4.6":                    "C",
	"2.5.4.7":                    "L",
	"2.5.4.8":                    "ST",
	"2.5.4.9":                    "STREET",
	"2.5.4.10":                   "O",
	"2.5.4.11":                   "OU",
	"0.9.2342.19200300.100.1.1":  "UID",
	"0.9.2342.19200300.100.1.25": "DC",
}

// attribute is a part of a distinguished name.
type attribute struct {
	Type  asn1.ObjectIdentifier
	Value asn1.RawValue
}

// attributeSET is a relative distinguished name. Package asn1 requires the suffix.
type attributeSET []attribute

// Subject returns the distinguished name of a certificate as Java's X500Principal.getName does, because
// existing ACLs contain it in this form. pkix.Name has another order and other keywords.
func Subject(c *x509.Certificate) string {
	var sets []attributeSET
	if _, err := asn1.Unmarshal(c.RawSubject, &sets); err != nil {
		return fmt.Sprintf("#%x", c.RawSubject)
	}
	var parts []string
	for _, set := range slices.Backward(sets) {
		var texts []string
		for _, a := range set {
			texts = append(texts, a.String())
		}
		parts = append(parts, strings.Join(texts, "+"))
	}
	return strings.Join(parts, ",")
}

func (a attribute) String() string {
	name, known := attributeNames[a.Type.String()]
	if !known {
		return fmt.Sprintf("%v=#%x", a.Type, a.Value.FullBytes)
	}
	var value string
	if _, err := asn1.Unmarshal(a.Value.FullBytes, &value); err != nil {
		return fmt.Sprintf("%s=#%x", name, a.Value.FullBytes)
	}
	return name + "=" + escapeValue(value)
}

// escapeValue escapes special characters, and blanks at both ends.
func escapeValue(value string) string {
	start, end := len(value)-len(strings.TrimLeft(value, " \r")), len(strings.TrimRight(value, " \r"))
	var b strings.Builder
	for i, r := range value {
		if i < start || i >= end || strings.ContainsRune(`,=+<>#;"\`, r) {
			b.WriteByte('\\')
		}
		b.WriteRune(r)
	}
	return strings.ReplaceAll(b.String(), "\x00", `\00`)
}
