package certs

import (
	"bytes"
	"cmp"
	"crypto/sha1"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"unicode/utf16"

	"github.com/pavlo-v-chernykh/keystore-go/v4"
	"golang.org/x/crypto/cryptobyte"
)

// A JKS file begins with jksMagic. It ends with the SHA-1 of the password, jksDigestText and the entries.
const (
	jksMagic      = "\xfe\xed\xfe\xed"
	jksDigestText = "Mighty Aphrodite"
)

// decodeJKS returns the first key with its chain, or else the trusted certificates.
func (s source) decodeJKS(needsKey bool) (c contents, err error) {
	store, err := s.openJKS()
	if err != nil {
		return c, err
	}
	for _, alias := range store.Aliases() {
		if needsKey && store.IsPrivateKeyEntry(alias) {
			return jksKey(store, alias, cmp.Or(s.keyPassword, s.password))
		}
		chain, _ := store.GetPrivateKeyEntryCertificateChain(alias) // empty for the other type of entry
		if trusted, err := store.GetTrustedCertificateEntry(alias); err == nil {
			chain = append(chain, trusted.Certificate)
		}
		if len(chain) > 0 {
			err = errors.Join(err, c.addCertificate(chain[0].Content))
		}
	}
	return c, err
}

// openJKS checks the digest before any length in the file is used. Without a password it is not checked,
// as in Java.
func (s source) openJKS() (keystore.KeyStore, error) {
	store := keystore.New(keystore.WithOrderedAliases(), keystore.WithCaseExactAliases())
	end := max(0, len(s.data)-sha1.Size)
	entries := []byte(s.data[:end])
	if s.password != "" && string(jksDigest(entries, s.password)) != s.data[end:] {
		return store, errors.New("the password is wrong, or the file is damaged")
	}
	if !hasValidLengths(entries) {
		return store, errors.New("the file is incomplete or damaged")
	}
	return store, store.Load(bytes.NewReader(append(entries, jksDigest(entries, "")...)), nil)
}

// hasValidLengths reports whether all entries of a JKS file end within it. The library allocates what a
// length says, up to 160 GiB, and that would end the process.
func hasValidLengths(file cryptobyte.String) bool {
	const keyTag, certificateTag, timestampBytes = 1, 2, 8
	var version, entries, tag, size uint32
	skipText := func() bool { return file.ReadUint16LengthPrefixed(new(cryptobyte.String)) }
	skipBytes := func() bool { return file.ReadUint32(&size) && file.Skip(int(size)) }
	ok := file.Skip(len(jksMagic)) && file.ReadUint32(&version) && file.ReadUint32(&entries)
	for ; ok && entries > 0; entries-- {
		certificates := uint32(1)
		ok = file.ReadUint32(&tag) && skipText() && file.Skip(timestampBytes) &&
			(tag == certificateTag || tag == keyTag && skipBytes() && file.ReadUint32(&certificates))
		for ; ok && certificates > 0; certificates-- {
			ok = (version == 1 || skipText()) && skipBytes() // the type and the content
		}
	}
	return ok
}

func jksDigest(entries []byte, password string) []byte {
	sum := sha1.Sum(slices.Concat(utf16Bytes(password), []byte(jksDigestText), entries))
	return sum[:]
}

func jksKey(store keystore.KeyStore, alias, password string) (c contents, err error) {
	entry, err := store.GetPrivateKeyEntry(alias, []byte(password))
	if err != nil {
		return c, fmt.Errorf("cannot decrypt the key %q: check ssl.key.password", alias)
	}
	c.key, err = x509.ParsePKCS8PrivateKey(entry.PrivateKey)
	for _, cert := range entry.CertificateChain {
		err = errors.Join(err, c.addCertificate(cert.Content))
	}
	return c, err
}

// utf16Bytes encodes a text in big-endian UTF-16.
func utf16Bytes(text string) (b []byte) {
	for _, unit := range utf16.Encode([]rune(text)) {
		b = binary.BigEndian.AppendUint16(b, unit)
	}
	return b
}
