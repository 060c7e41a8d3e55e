package sasl

import (
	"errors"
	"strings"
	"time"

	"odradek/node/host/oauth"
)

var errMalformed = errors.New("the message is malformed")

// invalidToken is the challenge for a refused token, and the message of the error that follows it.
const invalidToken = `{"status":"invalid_token"}`

// maxTokenHeader bounds the part of a token that is decoded before its signature is checked, in bytes. It is enough
// for a chain of certificates.
const maxTokenHeader = 16 << 10

// startOAuth starts an exchange of OAUTHBEARER (RFC 7628). An invalid token gets a challenge with the error,
// and the login fails with the client's next message.
func startOAuth(validator *oauth.Validator) exchange {
	var refusal error
	return func(message string, now time.Time) (progress, error) {
		if refusal != nil {
			return progress{}, refusal
		}
		id, token, ok := parseOAuthMessage(message)
		if !ok || strings.IndexByte(token, '.') > maxTokenHeader {
			return progress{}, errMalformed
		}
		user, expiry, err := validator.Validate(token, now)
		refusal = err
		if err != nil {
			return progress{challenge: invalidToken, refusal: err}, nil
		}
		if id != "" && id != user {
			return progress{}, errOtherIdentity
		}
		return progress{user: user, expiry: expiry}, nil
	}
}

var unescapeName = strings.NewReplacer("=2C", ",", "=3D", "=")

// parseOAuthMessage returns the authorization id and the token. Extensions are ignored.
//
//	n,[a=id], ^A auth=Bearer token ^A [key=value ^A ...] ^A
func parseOAuthMessage(message string) (id, token string, ok bool) {
	header, _, _ := strings.Cut(message, ",\x01")
	id, hasID := strings.CutPrefix(header, "n,a=")
	if !hasID {
		id = ""
	}
	_, auth, _ := strings.Cut(message, "\x01auth=")
	auth, _, _ = strings.Cut(auth, "\x01")
	scheme, token, _ := strings.Cut(auth, " ")
	ok = (hasID || header == "n,") && strings.EqualFold(scheme, "bearer") && strings.HasSuffix(message, "\x01\x01")
	return unescapeName.Replace(id), strings.TrimSpace(token), ok
}
