package certs

import (
	"cmp"
	"crypto/sha1"
	"crypto/subtle"
	"encoding/asn1"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"unicode/utf16"

	"golang.org/x/crypto/cryptobyte"
)

// A JKS file begins with jksMagic. It ends with the SHA-1 of the password, jksDigestText and the entries.
// JCEKS has the same layout, but encrypts keys in another way, and can have secret keys.
const (
	jksMagic      = "\xfe\xed\xfe\xed"
	jceksMagic    = "\xce\xce\xce\xce"
	jksDigestText = "Mighty Aphrodite"
)

// Types of entries.
const (
	jksPrivateKey = 1 + iota
	jksCertificate
	jceksSecretKey
)

// jksKeyEncryption identifies the encryption of keys in JKS.
var jksKeyEncryption = asn1.ObjectIdentifier{1, 3, 6, 1, 4, 1, 42, 2, 17, 1, 1}

// decodeJKS returns the entries of a JKS or JCEKS file. Without a password the digest is not checked, as in
// Java.
func (s source) decodeJKS() (entries []entry, _ error) {
	end := max(0, len(s.data)-sha1.Size)
	file := cryptobyte.String(s.data[:end])
	digest := sha1.Sum(slices.Concat(utf16Bytes(s.password), []byte(jksDigestText), file))
	if s.password != "" && string(digest[:]) != s.data[end:] {
		return nil, errPassword
	}
	var version, count uint32
	ok := file.Skip(len(jksMagic)) && file.ReadUint32(&version) && file.ReadUint32(&count)
	for ; ok && count > 0; count-- {
		const timestampBytes = 8
		var kind uint32
		var alias cryptobyte.String
		ok = file.ReadUint32(&kind) && file.ReadUint16LengthPrefixed(&alias) && file.Skip(timestampBytes)
		if ok && kind == jceksSecretKey { // a serialized Java object, without a length
			return nil, s.withConversion(fmt.Errorf("entry %q is a secret key", alias))
		}
		e := entry{alias: string(alias)}
		ok = ok && s.readJKSEntry(&file, version, kind, &e)
		entries = append(entries, e)
	}
	if !ok {
		return nil, errors.New("the file is incomplete or damaged")
	}
	return entries, nil
}

// readJKSEntry reads the key and the certificates of an entry. It reports whether they are complete.
func (s source) readJKSEntry(file *cryptobyte.String, version, kind uint32, e *entry) bool {
	readBytes := func(out *[]byte) bool {
		var size uint32
		return file.ReadUint32(&size) && file.ReadBytes(out, int(size))
	}
	ok, count := kind == jksCertificate, uint32(1)
	if kind == jksPrivateKey {
		var key []byte
		ok = readBytes(&key) && file.ReadUint32(&count)
		e.key = func() (any, error) { return s.decryptJKSKey(key) }
	}
	for ; ok && count > 0; count-- {
		var certificateType cryptobyte.String
		var der []byte
		ok = (version == 1 || file.ReadUint16LengthPrefixed(&certificateType)) && readBytes(&der)
		e.certificates = append(e.certificates, der)
	}
	return ok
}

// decryptJKSKey decrypts a salt, the key and a checksum. The key stream is a chain of SHA-1 digests.
func (s source) decryptJKSKey(der []byte) (any, error) {
	var info encryptedKey
	_, err := asn1.Unmarshal(der, &info)
	if err != nil || !info.Algorithm.Algorithm.Equal(jksKeyEncryption) || len(info.Data) < 2*sha1.Size {
		return nil, s.withConversion(errEncryption)
	}
	password := utf16Bytes(cmp.Or(s.keyPassword, s.password))
	end := len(info.Data) - sha1.Size
	stream, key := [sha1.Size]byte(info.Data), slices.Clone(info.Data[sha1.Size:end])
	for part := range slices.Chunk(key, sha1.Size) {
		stream = sha1.Sum(slices.Concat(password, stream[:]))
		subtle.XORBytes(part, part, stream[:])
	}
	if sha1.Sum(slices.Concat(password, key)) != [sha1.Size]byte(info.Data[end:]) {
		return nil, errKeyPassword
	}
	return parseKey(key)
}

// utf16Bytes encodes a text in big-endian UTF-16.
func utf16Bytes(text string) (b []byte) {
	for _, unit := range utf16.Encode([]rune(text)) {
		b = binary.BigEndian.AppendUint16(b, unit)
	}
	return b
}
