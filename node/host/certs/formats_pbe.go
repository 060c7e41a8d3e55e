package certs

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/des"
	"crypto/pbkdf2"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"fmt"
	"hash"
	"slices"
)

// Schemes of password-based encryption. No library exports them for other data than keys.
const (
	oidPBES2         = "1.2.840.113549.1.5.13"   // RFC 8018; the default of keytool and OpenSSL
	oidPBKDF2        = "1.2.840.113549.1.5.12"   // its key derivation
	oidSHA1TripleDES = "1.2.840.113549.1.12.1.3" // RFC 7292, appendix C; that of older versions of Java
)

// Parameters of PBES2, by object identifier.
var (
	pbkdf2Hashes = map[string]func() hash.Hash{
		"": sha1.New, "1.2.840.113549.2.7": sha1.New, "1.2.840.113549.2.8": sha256.New224,
		"1.2.840.113549.2.9": sha256.New, "1.2.840.113549.2.10": sha512.New384, "1.2.840.113549.2.11": sha512.New,
	}
	aesKeyBytes = map[string]int{
		"2.16.840.1.101.3.4.1.2": 16, "2.16.840.1.101.3.4.1.22": 24, "2.16.840.1.101.3.4.1.42": 32,
	}
)

// maxIterations limits the time of a key derivation. Java has the same limit.
const maxIterations = 5_000_000

var (
	errEncryption  = errors.New("the encryption is not supported")
	errKeyPassword = errors.New("cannot decrypt the key: check ssl.key.password")
)

// encryptedKey is an EncryptedPrivateKeyInfo (RFC 5958).
type encryptedKey struct {
	Algorithm pkix.AlgorithmIdentifier
	Data      []byte
}

// pbeParameters are the parameters of a key derivation. Only PBKDF2 has the optional ones.
type pbeParameters struct {
	Salt       []byte
	Iterations int
	KeyBytes   int                      `asn1:"optional"`
	Hash       pkix.AlgorithmIdentifier `asn1:"optional"`
}

// parseKey parses a private key in PKCS #8.
func parseKey(der []byte) (any, error) {
	key, err := x509.ParsePKCS8PrivateKey(der)
	if err != nil {
		return nil, fmt.Errorf("the key is not of a supported type (%w): %s", err, newKeyAdvice)
	}
	return key, nil
}

// decryptKey returns the PKCS #8 of an encrypted key.
func decryptKey(der []byte, password string) ([]byte, error) {
	var key encryptedKey
	if err := unmarshal(der, &key); err != nil {
		return nil, err
	}
	return decrypt(key.Algorithm, key.Data, password)
}

// decrypt returns an encrypted ASN.1 sequence. The error is errPassword if the result is something else.
func decrypt(scheme pkix.AlgorithmIdentifier, data []byte, password string) ([]byte, error) {
	newCipher := map[string]func([]byte, string) (cipher.Block, []byte, error){
		oidPBES2: newPBES2Cipher, oidSHA1TripleDES: newTripleDESCipher,
	}[scheme.Algorithm.String()]
	if newCipher == nil {
		return nil, errEncryption
	}
	block, iv, err := newCipher(scheme.Parameters.FullBytes, password)
	if err != nil || len(iv) != block.BlockSize() || len(data)%len(iv) != 0 {
		return nil, errEncryption
	}
	plain := make([]byte, len(data))
	cipher.NewCBCDecrypter(block, iv).CryptBlocks(plain, data)
	var value asn1.RawValue
	padding, err := asn1.Unmarshal(plain, &value)
	if err != nil || len(padding) == 0 || bytes.Count(padding, []byte{byte(len(padding))}) != len(padding) {
		return nil, errPassword
	}
	return value.FullBytes, nil
}

func newPBES2Cipher(parameters []byte, password string) (_ cipher.Block, iv []byte, _ error) {
	var p struct {
		Derivation struct {
			ID         asn1.ObjectIdentifier
			Parameters pbeParameters
		}
		Cipher struct {
			ID asn1.ObjectIdentifier
			IV []byte
		}
	}
	err := unmarshal(parameters, &p)
	d := p.Derivation.Parameters
	newHash, size := pbkdf2Hashes[d.Hash.Algorithm.String()], aesKeyBytes[p.Cipher.ID.String()]
	if err != nil || p.Derivation.ID.String() != oidPBKDF2 || newHash == nil || size == 0 ||
		d.Iterations > maxIterations {
		return nil, nil, errEncryption
	}
	key, err := pbkdf2.Key(newHash, password, d.Salt, d.Iterations, size)
	if err != nil {
		return nil, nil, err
	}
	block, err := aes.NewCipher(key)
	return block, p.Cipher.IV, err
}

func newTripleDESCipher(parameters []byte, password string) (_ cipher.Block, iv []byte, _ error) {
	var p pbeParameters
	if err := unmarshal(parameters, &p); err != nil || p.Iterations > maxIterations {
		return nil, nil, errEncryption
	}
	const keyPurpose, ivPurpose = 1, 2
	block, err := des.NewTripleDESCipher(p.derive(password, keyPurpose, 3*des.BlockSize))
	return block, p.derive(password, ivPurpose, des.BlockSize), err
}

// derive returns size bytes for one purpose (RFC 7292, appendix B.2).
func (p pbeParameters) derive(password string, purpose byte, size int) (out []byte) {
	input := slices.Concat(fillBlocks(p.Salt), fillBlocks(utf16Bytes(password+"\x00")))
	for len(out) < size {
		sum := sha1.Sum(append(bytes.Repeat([]byte{purpose}, sha1.BlockSize), input...))
		for range p.Iterations - 1 {
			sum = sha1.Sum(sum[:])
		}
		out = append(out, sum[:]...)
		for block := range slices.Chunk(input, sha1.BlockSize) {
			carry := 1
			for i := len(block) - 1; i >= 0; i-- {
				carry += int(block[i]) + int(sum[i%len(sum)])
				block[i], carry = byte(carry), carry>>8
			}
		}
	}
	return out[:size]
}

// fillBlocks repeats b up to the next multiple of SHA-1's block size.
func fillBlocks(b []byte) []byte {
	blocks := (len(b) + sha1.BlockSize - 1) / sha1.BlockSize
	return bytes.Repeat(b, sha1.BlockSize)[:blocks*sha1.BlockSize]
}
