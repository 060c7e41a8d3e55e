package certs

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"

	"github.com/youmark/pkcs8"
	"software.sslmate.com/src/go-pkcs12"
)

// contents are the entries of a key store or a trust store.
type contents struct {
	key          any // the private key; nil: none
	certificates []*x509.Certificate
}

// source is an encoded key store or trust store.
type source struct {
	name                  string // the setting and the file, for errors
	data                  string
	password, keyPassword string
}

// asn1Sequence is the first byte of a PKCS12 file.
const asn1Sequence = "\x30"

// decode detects the format by the content: files named .jks are often PKCS12.
func (s source) decode(needsKey bool) (c contents, err error) {
	defer func() {
		if recover() != nil { // the libraries do not check all lengths in encrypted data
			err = errors.New("the content is damaged")
		}
	}()
	switch {
	case strings.HasPrefix(s.data, jksMagic):
		return s.decodeJKS(needsKey)
	case strings.Contains(s.data, "-----BEGIN "):
		return s.decodePEM(needsKey)
	case strings.HasPrefix(s.data, asn1Sequence):
		return s.decodePKCS12(needsKey)
	}
	return c, errors.New("the format is not PEM, PKCS12 or JKS")
}

// decodePKCS12 also accepts a key store as a trust store, as Java does.
func (s source) decodePKCS12(needsKey bool) (contents, error) {
	key, first, rest, err := pkcs12.DecodeChain([]byte(s.data), s.password)
	if err == nil || needsKey {
		return contents{key, append([]*x509.Certificate{first}, rest...)}, err
	}
	trusted, err := pkcs12.DecodeTrustStore([]byte(s.data), s.password)
	return contents{certificates: trusted}, err
}

// decodePEM accepts blocks without line breaks: continued lines of a properties file have none.
func (s source) decodePEM(needsKey bool) (c contents, err error) {
	for _, text := range strings.Split(s.data, "-----BEGIN ")[1:] {
		kind, rest, _ := strings.Cut(text, "-----")
		body, _, hasEnd := strings.Cut(rest, "-----END ")
		block, _ := pem.Decode(fmt.Appendf(nil, "-----BEGIN %s-----\n%s\n-----END %[1]s-----\n", kind, strings.TrimSpace(body)))
		switch {
		case block == nil || !hasEnd:
			err = errors.New("a PEM block is incomplete or damaged")
		case kind == "CERTIFICATE":
			err = c.addCertificate(block.Bytes)
		case strings.HasSuffix(kind, "PRIVATE KEY") && needsKey:
			c.key, err = decodePEMKey(block, s.keyPassword)
		}
		if err != nil {
			return c, err
		}
	}
	return c, nil
}

func decodePEMKey(block *pem.Block, password string) (any, error) {
	switch {
	case len(block.Headers) > 0:
		return nil, errors.New("the key has OpenSSL's old encryption: convert it with 'openssl pkcs8 -topk8'")
	case block.Type == "RSA PRIVATE KEY":
		return x509.ParsePKCS1PrivateKey(block.Bytes)
	case block.Type == "EC PRIVATE KEY":
		return x509.ParseECPrivateKey(block.Bytes)
	case block.Type != "ENCRYPTED PRIVATE KEY":
		return x509.ParsePKCS8PrivateKey(block.Bytes)
	case password == "":
		return nil, errors.New("the key is encrypted: set ssl.key.password")
	}
	key, err := pkcs8.ParsePKCS8PrivateKey(block.Bytes, []byte(password))
	if err != nil {
		key, err = decryptWithPKCS12(block.Bytes, password)
	}
	if err != nil {
		return nil, errors.New("cannot decrypt the key: check ssl.key.password, or convert the key with 'openssl pkcs8 -topk8 -v2 aes256'")
	}
	return key, nil
}

func (c *contents) addCertificate(der []byte) error {
	cert, err := x509.ParseCertificate(der)
	if err == nil {
		c.certificates = append(c.certificates, cert)
	}
	return err
}
