package certs

import (
	"errors"
	"fmt"
	"strings"
)

// source is an encoded key store or trust store.
type source struct {
	name                  string // the setting and the file, for errors
	file                  string // "": the data are the value of a setting
	data                  string
	password, keyPassword string
}

// entry is a trusted certificate, or a private key with its certificates. Its parts are parsed when they are
// needed, so that an entry that Go cannot use does not affect the others.
type entry struct {
	alias        string
	key          func() (any, error) // decrypts and parses the private key; nil: there is none
	certificates [][]byte            // in DER; that of the key is the first, except in PEM
}

// asn1Sequence is the first byte of a PKCS12 file.
const asn1Sequence = "\x30"

var errPassword = errors.New("the password is wrong or missing, or the file is damaged")

// decode detects the format by the content: files named .jks are often PKCS12.
func (s source) decode(needsKey bool) ([]entry, error) {
	switch {
	case strings.HasPrefix(s.data, jksMagic), strings.HasPrefix(s.data, jceksMagic):
		return s.decodeJKS()
	case strings.Contains(s.data, "-----BEGIN "):
		return s.decodePEM(needsKey)
	case strings.HasPrefix(s.data, asn1Sequence):
		return s.decodePKCS12()
	}
	return nil, errors.New("the format is not PEM, PKCS12 or JKS")
}

// withConversion adds the command to an error that copies all keys and certificates into a file that
// Odradek reads.
func (s source) withConversion(err error) error {
	return fmt.Errorf("%w. Convert the file with 'keytool -importkeystore -noprompt -srckeystore %s "+
		"-destkeystore converted.jks -deststoretype JKS'", err, s.file)
}

// recoverDamage turns a panic into an error. The libraries do not check all lengths in encrypted data.
func recoverDamage(err *error) {
	if recover() != nil {
		*err = errors.New("the content is damaged")
	}
}
