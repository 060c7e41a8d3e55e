package meta

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"hash"
	"maps"
	"slices"

	"odradek/node/env"
)

// Limits of the iterations of a SCRAM credential (KIP-554).
const (
	MinSCRAMIterations = 4096
	MaxSCRAMIterations = 16384
)

// SCRAMMechanism returns the id of a mechanism in Kafka's protocol, or 0.
func SCRAMMechanism(name string) int8 {
	return int8(1 + slices.Index([]string{"SCRAM-SHA-256", "SCRAM-SHA-512"}, name))
}

// SCRAMHash returns the hash function of a mechanism, or nil.
func SCRAMHash(mechanism int8) func() hash.Hash {
	return map[int8]func() hash.Hash{1: sha256.New, 2: sha512.New}[mechanism]
}

// NewCredential derives the keys of a known mechanism from a salted password (RFC 5802, section 3).
func NewCredential(user string, mechanism int8, iterations int32, salt, saltedPassword []byte) env.Credential {
	newHash := SCRAMHash(mechanism)
	sum := func(h hash.Hash, text string) string {
		h.Write([]byte(text))
		return string(h.Sum(nil))
	}
	return env.Credential{
		User: user, Mechanism: mechanism, Iterations: iterations, Salt: string(salt),
		StoredKey: sum(newHash(), sum(hmac.New(newHash, saltedPassword), "Client Key")),
		ServerKey: sum(hmac.New(newHash, saltedPassword), "Server Key"),
	}
}

// CredentialRecord sets a SCRAM credential (type 11, Kafka's UserScramCredentialRecord).
type CredentialRecord struct{ env.Credential }

// RemoveCredentialRecord deletes a SCRAM credential (type 22).
type RemoveCredentialRecord struct {
	User      string
	Mechanism int8
}

func (*CredentialRecord) recordType() recordType       { return recordType{11, 0} }
func (*RemoveCredentialRecord) recordType() recordType { return recordType{22, 0} }

func (r *CredentialRecord) fields(c *codec) {
	c.string(&r.User)
	c.int8(&r.Mechanism)
	c.string(&r.Salt) // compact bytes are encoded like compact strings
	c.string(&r.StoredKey)
	c.string(&r.ServerKey)
	c.int32(&r.Iterations)
	c.taggedFields()
}

func (r *RemoveCredentialRecord) fields(c *codec) {
	c.string(&r.User)
	c.int8(&r.Mechanism)
	c.taggedFields()
}

// credentialsOf returns the credentials of a user without that of one mechanism, in a new slice.
func (im *Image) credentialsOf(user string, except int8) []env.Credential {
	return slices.DeleteFunc(slices.Clone(im.credentials[user]), func(c env.Credential) bool {
		return c.Mechanism == except
	})
}

func (im *Image) setCredential(c env.Credential) {
	all := append(im.credentialsOf(c.User, c.Mechanism), c)
	slices.SortFunc(all, func(a, b env.Credential) int { return cmp.Compare(a.Mechanism, b.Mechanism) })
	im.credentials[c.User] = all
}

func (im *Image) removeCredential(r *RemoveCredentialRecord) {
	im.credentials[r.User] = im.credentialsOf(r.User, r.Mechanism)
	if len(im.credentials[r.User]) == 0 {
		delete(im.credentials, r.User)
	}
}

// Credentials returns all SCRAM credentials, by user and mechanism.
func (im *Image) Credentials() (all []env.Credential) {
	for _, user := range slices.Sorted(maps.Keys(im.credentials)) {
		all = append(all, im.credentials[user]...)
	}
	return all
}

func (im *Image) credentialRecords(yield func(Record) bool) bool {
	for _, r := range CredentialRecords(im.Credentials()) {
		if !yield(r) {
			return false
		}
	}
	return true
}

// CredentialRecords returns the records that set credentials.
func CredentialRecords(all []env.Credential) (records []Record) {
	for _, c := range all {
		records = append(records, &CredentialRecord{c})
	}
	return records
}
