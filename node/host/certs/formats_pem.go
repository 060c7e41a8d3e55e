package certs

import (
	"cmp"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"

	"github.com/youmark/pkcs8"
)

// decodePEM returns an entry for each certificate of a trust store, or one entry for a key store. It accepts
// blocks without line breaks: continued lines of a properties file have none.
func (s source) decodePEM(needsKey bool) (entries []entry, _ error) {
	var own entry
	for i, text := range strings.Split(s.data, "-----BEGIN ")[1:] {
		kind, rest, _ := strings.Cut(text, "-----")
		body, _, hasEnd := strings.Cut(rest, "-----END ")
		const form = "-----BEGIN %s-----\n%s\n-----END %[1]s-----\n"
		block, _ := pem.Decode(fmt.Appendf(nil, form, kind, strings.TrimSpace(body)))
		alias := fmt.Sprintf("PEM block %d", i+1)
		switch {
		case block == nil || !hasEnd:
			return nil, errors.New(alias + " is incomplete or damaged")
		case strings.HasSuffix(kind, "CERTIFICATE"):
			var first asn1.RawValue // a TRUSTED CERTIFICATE continues with OpenSSL's options
			_, _ = asn1.Unmarshal(block.Bytes, &first)
			own.certificates = append(own.certificates, first.FullBytes)
			entries = append(entries, entry{alias: alias, certificates: [][]byte{first.FullBytes}})
		case strings.HasSuffix(kind, "PRIVATE KEY"):
			own.alias = alias
			own.key = func() (any, error) { return s.decodePEMKey(block) }
		}
	}
	if needsKey {
		return []entry{own}, nil
	}
	return entries, nil
}

func (s source) decodePEMKey(block *pem.Block) (any, error) {
	conversion := fmt.Sprintf("convert the key with 'openssl pkcs8 -topk8 -v2 aes256 -provider default "+
		"-provider legacy -in %s -out converted.pem', and append its certificates", cmp.Or(s.file, "FILE"))
	switch {
	case len(block.Headers) > 0:
		return nil, errors.New("the key has OpenSSL's old encryption: " + conversion)
	case block.Type == "RSA PRIVATE KEY":
		return x509.ParsePKCS1PrivateKey(block.Bytes)
	case block.Type == "EC PRIVATE KEY":
		return x509.ParseECPrivateKey(block.Bytes)
	case block.Type != "ENCRYPTED PRIVATE KEY":
		return parseKey(block.Bytes)
	case s.keyPassword == "":
		return nil, errors.New("the key is encrypted: set ssl.key.password")
	}
	if der, err := decryptKey(block.Bytes, s.keyPassword); err == nil {
		return parseKey(der)
	}
	key, err := pkcs8.ParsePKCS8PrivateKey(block.Bytes, []byte(s.keyPassword)) // it also has scrypt and GCM
	if err != nil {
		return nil, errors.New("cannot decrypt the key: check ssl.key.password, or " + conversion)
	}
	return key, nil
}
