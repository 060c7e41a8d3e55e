package oauth

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/json" // case-sensitive, unlike encoding/json
	"github.com/go-jose/go-jose/v4/jwt"

	"odradek/node/config"
)

var jwksKey = config.SASLOAuthBearerJWKSEndpointURL

// algorithms are the accepted signatures. Those with shared secrets are not: the keys are public.
var algorithms = []jose.SignatureAlgorithm{
	jose.RS256, jose.RS384, jose.RS512, jose.PS256, jose.PS384, jose.PS512, jose.ES256, jose.ES384, jose.ES512,
	jose.EdDSA,
}

// Validator checks the tokens of clients. It may be used concurrently.
type Validator struct {
	payload   func(token string, now time.Time) ([]byte, error) // checks the signature, returns the claims
	issuer    string                                            // "": any
	audiences []string                                          // empty: any
	userClaim string
	skew      time.Duration
}

// NewValidator returns the validator of a listener. options are those of its JAAS module. An unreachable
// identity provider causes only a warning, so that the node serves its other clients.
func NewValidator(s config.Security, options map[string]string, warn func(string)) (*Validator, error) {
	if IsUnsigned(s) {
		warn("OAUTHBEARER accepts unsigned tokens, so every client can log in as any user. Set " + jwksKey.String())
		return newUnsignedValidator(options), nil
	}
	from, err := newEndpoint(s, jwksKey, options)
	if err != nil {
		return nil, err
	}
	const missing = "set %s, or %s=true"
	audiences, issuer := s.List(config.SASLOAuthBearerExpectedAudience), s.Text(config.SASLOAuthBearerExpectedIssuer)
	if len(audiences) == 0 && !s.Bool(config.SASLOAuthBearerAllowUnverifiedAudience) {
		return nil, fmt.Errorf(missing,
			config.SASLOAuthBearerExpectedAudience, config.SASLOAuthBearerAllowUnverifiedAudience)
	}
	if issuer == "" && !s.Bool(config.SASLOAuthBearerAllowUnverifiedIssuer) {
		return nil, fmt.Errorf(missing,
			config.SASLOAuthBearerExpectedIssuer, config.SASLOAuthBearerAllowUnverifiedIssuer)
	}
	keys := &keySet{from: from, warn: warn, maxAge: s.Duration(config.SASLOAuthBearerJWKSEndpointRefreshMs)}
	keys.current.Store(&fetchedKeys{})
	if err := keys.fetch(time.Now()); err != nil && from.isFile() {
		return nil, err
	} else if err != nil {
		warn(fmt.Sprintf("%v. Tokens are refused until it can be read", err))
	}
	return &Validator{
		payload: keys.verify, issuer: issuer, audiences: audiences,
		userClaim: s.Text(config.SASLOAuthBearerSubClaimName), skew: s.Duration(config.SASLOAuthBearerClockSkewSeconds),
	}, nil
}

// verify returns the claims of a token that one of the keys has signed.
func (k *keySet) verify(token string, now time.Time) ([]byte, error) {
	signed, err := jose.ParseSignedCompact(token, algorithms)
	if err != nil {
		return nil, errors.New("the token is not a JWT with a public-key signature")
	}
	for _, key := range k.find(signed.Signatures[0].Header.KeyID, now) {
		if payload, err := signed.Verify(key); err == nil {
			return payload, nil
		}
	}
	return nil, errors.New("no key of " + jwksKey.String() + " has signed the token")
}

// Validate returns the user of a valid token, and the end of its session, which is after now.
func (v *Validator) Validate(token string, now time.Time) (user string, expiry time.Time, err error) {
	payload, err := v.payload(token, now)
	if err != nil {
		return "", expiry, err
	}
	var claims jwt.Claims
	var all map[string]any
	if json.Unmarshal(payload, &claims) != nil || json.Unmarshal(payload, &all) != nil {
		return "", expiry, errors.New("the claims of the token are malformed")
	}
	user, _ = all[v.userClaim].(string)
	if strings.TrimSpace(user) == "" {
		return "", expiry, fmt.Errorf("the token has no claim %q", v.userClaim)
	}
	expiry = claims.Expiry.Time()
	if !expiry.After(now) {
		expiry = expiry.Add(v.skew)
	}
	return user, expiry, v.checkClaims(claims, now)
}

func (v *Validator) checkClaims(c jwt.Claims, now time.Time) error {
	switch {
	case c.Expiry == nil:
		return errors.New("the token has no expiry")
	case !now.Add(-v.skew).Before(c.Expiry.Time()):
		return fmt.Errorf("the token expired at %v", c.Expiry.Time().UTC())
	case now.Add(v.skew).Before(c.NotBefore.Time()):
		return fmt.Errorf("the token is not valid before %v", c.NotBefore.Time().UTC())
	case v.issuer != "" && c.Issuer != v.issuer:
		return fmt.Errorf("the issuer %q is not sasl.oauthbearer.expected.issuer", c.Issuer)
	case len(v.audiences) > 0 && !slices.ContainsFunc(v.audiences, c.Audience.Contains):
		return fmt.Errorf("the audience %q is not in sasl.oauthbearer.expected.audience", c.Audience)
	}
	return nil
}
