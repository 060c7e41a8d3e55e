package console

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Properties are key=value settings of a reader or printer.
type Properties map[string]string

// ParseProperties parses key=value pairs. If a key is repeated, the last value counts.
func ParseProperties(pairs []string) (Properties, error) {
	p := Properties{}
	for _, pair := range pairs {
		k, v, ok := strings.Cut(pair, "=")
		if !ok || k == "" {
			return nil, fmt.Errorf("property %q is not of the form key=value", pair)
		}
		p[k] = v
	}
	return p, nil
}

// apply sets the known variables from the properties. A property that is not in known is an
// error.
func (p Properties) apply(known map[string]any) error {
	for _, k := range slices.Sorted(maps.Keys(p)) {
		switch to := known[k].(type) {
		case *bool:
			b, err := strconv.ParseBool(p[k])
			if err != nil {
				return fmt.Errorf("property %s is %q: must be true or false", k, p[k])
			}
			*to = b
		case *string:
			*to = unescape.Replace(p[k])
		default:
			return fmt.Errorf("unknown property %s; known are %s",
				k, strings.Join(slices.Sorted(maps.Keys(known)), ", "))
		}
	}
	return nil
}

// ApplyLikeKafka sets the known variables as Kafka's tools do. Unknown properties are ignored,
// everything but "true" is false, and there are no escapes.
func (p Properties) ApplyLikeKafka(known map[string]any) {
	for key, value := range p {
		switch to := known[key].(type) {
		case *bool:
			*to = strings.EqualFold(strings.TrimSpace(value), "true")
		case *string:
			*to = value
		}
	}
}

// unescape makes it possible to type a tab and a line feed.
var unescape = strings.NewReplacer(`\t`, "\t", `\n`, "\n", `\\`, `\`)
