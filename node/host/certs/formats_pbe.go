package certs

import (
	"bytes"
	"crypto/cipher"
	"crypto/des"
	"crypto/sha1"
	"crypto/x509"
	"encoding/asn1"
	"errors"
	"slices"
)

// pbeSHA1TripleDES identifies the encryption of 'openssl pkcs8 -v1 PBE-SHA1-3DES'. Encrypted PEM keys for
// Kafka usually have it, because older versions of Java cannot read PBES2. No library exports it.
var pbeSHA1TripleDES = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 12, 1, 3}

// pbeParameters are the parameters of the key derivation.
type pbeParameters struct {
	Salt       []byte
	Iterations int
}

// decryptWithPKCS12 decrypts a PKCS #8 key with pbeSHA1TripleDES (RFC 7292, appendix C).
func decryptWithPKCS12(der []byte, password string) (any, error) {
	var info struct {
		Algorithm struct {
			ID         asn1.ObjectIdentifier
			Parameters pbeParameters
		}
		Data []byte
	}
	_, err := asn1.Unmarshal(der, &info)
	if err != nil || !info.Algorithm.ID.Equal(pbeSHA1TripleDES) || len(info.Data)%des.BlockSize != 0 {
		return nil, errors.New("unsupported encryption")
	}
	const keyPurpose, ivPurpose = 1, 2
	p := info.Algorithm.Parameters
	block, err := des.NewTripleDESCipher(p.derive(password, keyPurpose, 3*des.BlockSize))
	if err != nil {
		return nil, err
	}
	plain := make([]byte, len(info.Data))
	cipher.NewCBCDecrypter(block, p.derive(password, ivPurpose, des.BlockSize)).CryptBlocks(plain, info.Data)
	return x509.ParsePKCS8PrivateKey(plain) // it ignores the padding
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
