package certs

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Rules map distinguished names to user names (ssl.principal.mapping.rules, KIP-371). The first rule whose
// pattern matches the whole name is used:
//
//	RULE:pattern/replacement/     with L or U at the end: in lower or upper case
//	DEFAULT                       the name itself
type Rules []rule

type rule struct {
	whole, pattern *regexp.Regexp // nil: DEFAULT
	template       string         // for Regexp.Expand
	letterCase     string
}

var (
	ruleForm        = regexp.MustCompile(`^(?:DEFAULT|RULE:((?:\\.|[^\\/])*)/((?:\\.|[^\\/])*)/([LU]?)/?)\s*(?:,\s*|$)`)
	replacementPart = regexp.MustCompile(`\\.|\$\{\w+\}|\$\d*`)
)

// ParseRules parses a list of rules, separated by commas. Patterns have the syntax of RE2.
func ParseRules(text string) (rules Rules, err error) {
	for text != "" {
		m := ruleForm.FindStringSubmatch(text)
		if m == nil {
			return nil, fmt.Errorf("%q does not begin with DEFAULT or RULE:pattern/replacement/", text)
		}
		r := rule{letterCase: m[3]}
		if strings.HasPrefix(text, "RULE") {
			r.pattern, err = regexp.Compile(m[1])
			if err != nil {
				return nil, err
			}
			r.whole, err = regexp.Compile("^(?:" + m[1] + ")$")
			if err != nil {
				return nil, err
			}
			r.template = replacementPart.ReplaceAllStringFunc(m[2], r.convertPart)
		}
		rules, text = append(rules, r), text[len(m[0]):]
	}
	return rules, nil
}

// convertPart converts an escape or a group reference from Java's syntax to Go's. A reference has as many
// digits as name a group. One without a group is plain text.
func (r rule) convertPart(part string) string {
	if part[0] == '\\' {
		return strings.ReplaceAll(part[1:], "$", "$$")
	}
	if strings.HasPrefix(part, "${") {
		return part
	}
	for end := len(part); end > 1; end-- {
		if n, err := strconv.Atoi(part[1:end]); err == nil && n <= r.pattern.NumSubexp() {
			return fmt.Sprintf("${%d}%s", n, part[end:])
		}
	}
	return "$" + part
}

// User returns the user name for a distinguished name, or an error if no rule matches.
func (rules Rules) User(subject string) (string, error) {
	for _, r := range rules {
		if r.pattern == nil {
			return subject, nil
		}
		if r.whole.MatchString(subject) {
			return r.apply(subject), nil
		}
	}
	return "", fmt.Errorf("no rule of ssl.principal.mapping.rules matches %q", subject)
}

func (r rule) apply(subject string) string {
	name := r.pattern.ReplaceAllString(subject, r.template)
	switch r.letterCase {
	case "L":
		return strings.ToLower(name)
	case "U":
		return strings.ToUpper(name)
	}
	return name
}
