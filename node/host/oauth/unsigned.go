package oauth

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"odradek/node/config"
)

// Kafka's default for OAUTHBEARER are tokens without a signature (RFC 7515, appendix A.5). They prove
// nothing, and are meant for tests. Options of the JAAS module configure them.

// IsUnsigned reports whether a listener is configured for unsigned tokens. Any setting for signed tokens
// excludes that, so that a misspelled key does not open the listener.
func IsUnsigned(s config.Security) bool {
	handler := s.Text(config.SASLServerCallbackHandlerClass)
	hasNoSettings := cmp.Or(handler, s.Text(jwksKey), s.Text(config.SASLOAuthBearerExpectedIssuer)) == "" &&
		len(s.List(config.SASLOAuthBearerExpectedAudience)) == 0
	return hasNoSettings || strings.HasSuffix(handler, ".OAuthBearerUnsecuredValidatorCallbackHandler")
}

func newUnsignedValidator(options map[string]string) *Validator {
	return &Validator{
		userClaim: cmp.Or(options["unsecuredValidatorPrincipalClaimName"], "sub"),
		skew:      config.Security{Values: options}.Duration(config.UnsecuredValidatorClockSkewMs),
		payload: func(token string, _ time.Time) ([]byte, error) {
			var header struct{ Alg string }
			if json.Unmarshal(tokenPart(token, 0), &header) != nil || header.Alg != "none" ||
				!strings.HasSuffix(token, ".") {
				return nil, errors.New("the token is not an unsigned JWT, and " + jwksKey.String() + " is not set")
			}
			return tokenPart(token, 1), checkScope(tokenPart(token, 1), options)
		},
	}
}

// checkScope returns an error if the claims lack a required scope. The claim is a text or a list.
func checkScope(payload []byte, options map[string]string) error {
	var claims map[string]any
	_ = json.Unmarshal(payload, &claims) // Validate reports malformed claims
	claim := claims[cmp.Or(options["unsecuredValidatorScopeClaimName"], "scope")]
	list, _ := claim.([]any)
	for _, required := range strings.Fields(options["unsecuredValidatorRequiredScope"]) {
		if claim != required && !slices.Contains(list, any(required)) {
			return fmt.Errorf("the token lacks the scope %s", required)
		}
	}
	return nil
}

// tokenPart returns the header (0) or the claims (1) of a JWT, or nil. It checks no signature.
func tokenPart(token string, index int) []byte {
	parts := strings.SplitN(token, ".", 4)
	if len(parts) != 3 {
		return nil
	}
	part, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(parts[index], "="))
	if err != nil {
		return nil
	}
	return part
}

// unsignedToken returns a token with the claims in the options.
func unsignedToken(options map[string]string, now time.Time) (string, error) {
	seconds, err := strconv.ParseInt(cmp.Or(options["unsecuredLoginLifetimeSeconds"], "3600"), 10, 32)
	if err != nil {
		return "", fmt.Errorf("unsecuredLoginLifetimeSeconds: %w", err)
	}
	claims := map[string]any{"iat": now.Unix(), "exp": now.Unix() + seconds}
	for option, value := range options {
		switch kind, name, _ := strings.Cut(option, "_"); {
		case kind == "unsecuredLoginStringClaim":
			claims[name] = value
		case kind == "unsecuredLoginNumberClaim":
			claims[name] = json.Number(value)
		case kind == "unsecuredLoginListClaim" && value != "": // the first character is the separator
			claims[name] = strings.Split(value[1:], value[:1])
		}
	}
	if claims[cmp.Or(options["unsecuredLoginPrincipalClaimName"], "sub")] == nil {
		return "", errors.New("OAUTHBEARER has no token: set " + tokenKey.String())
	}
	payload, err := json.Marshal(claims)
	encode := base64.RawURLEncoding.EncodeToString
	return encode([]byte(`{"alg":"none"}`)) + "." + encode(payload) + ".", err
}
