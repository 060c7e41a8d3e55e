package sasl

import (
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"strings"
	"time"
)

// passwordHashes are the users of PLAIN. Comparing hashes takes the same time for passwords of any length.
type passwordHashes map[string][sha256.Size]byte

// plainPasswords returns the users in the JAAS options user_NAME="password".
func plainPasswords(options map[string]string) passwordHashes {
	all := passwordHashes{}
	for option, password := range options {
		if user, ok := strings.CutPrefix(option, "user_"); ok {
			all[user] = sha256.Sum256([]byte(password))
		}
	}
	return all
}

// errUnknownUser does not name the user: a client may have sent its password in that place.
var errUnknownUser = errors.New("the user does not exist")

// check handles the only message of PLAIN (RFC 4616): authorization id, user and password.
func (all passwordHashes) check(message string, _ time.Time) (progress, error) {
	parts := strings.SplitN(message, "\x00", 4)
	if len(parts) != 3 || parts[1] == "" || parts[2] == "" {
		return progress{}, errors.New("the message does not have a user and a password")
	}
	user, got := parts[1], sha256.Sum256([]byte(parts[2]))
	want, exists := all[user]
	switch matches := subtle.ConstantTimeCompare(got[:], want[:]) == 1; {
	case !exists:
		return progress{}, errUnknownUser
	case !matches:
		return progress{}, fmt.Errorf("wrong password for user %q", user)
	case parts[0] != "" && parts[0] != user:
		return progress{}, errOtherIdentity
	}
	return progress{user: user}, nil
}
