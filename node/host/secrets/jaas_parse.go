package secrets

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// The syntax of JAAS, with comments as in Java:
//
//	file:    { section "{" modules "}" ";" }
//	modules: { class flag { option "=" value } ";" }

var (
	jaasSpace    = regexp.MustCompile(`^(?:\s|//.*|/\*(?s:.*?)\*/)*`)
	jaasWord     = regexp.MustCompile(`^(?:"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|[^\s=;{}"'/]+)`)
	jaasEscape   = regexp.MustCompile(`\\(?:[0-3][0-7]{2}|[0-7]{1,2}|.)`)
	jaasProperty = regexp.MustCompile(`\$\{[^}]+\}`)
)

// jaasParser reads a text. After the first error it is at the end.
type jaasParser struct {
	text, rest string
	properties map[string]string // values for ${name}; nil: it is plain text
	err        error
}

// parseModules parses the value of sasl.jaas.config.
func parseModules(text string) (all Modules, _ error) {
	p := &jaasParser{text: text, rest: text}
	for p.hasMore() {
		all = append(all, p.module())
	}
	return all, p.err
}

// parseSections parses a JAAS file.
func parseSections(text string, properties map[string]string) (map[string]Modules, error) {
	p, sections := &jaasParser{text: text, rest: text, properties: properties}, map[string]Modules{}
	for p.hasMore() {
		name := p.word("the name of a section")
		p.expect("{")
		for p.err == nil && !p.accept("}") {
			sections[name] = append(sections[name], p.module())
		}
		p.expect(";")
	}
	return sections, p.err
}

func (p *jaasParser) module() Module {
	class := p.word("the class of a login module")
	m := Module{Class: class[strings.LastIndex(class, ".")+1:], Options: map[string]string{}}
	const flag = "a flag such as 'required'"
	if !slices.Contains([]string{"required", "requisite", "sufficient", "optional"}, strings.ToLower(p.word(flag))) {
		p.fail(flag)
	}
	for p.err == nil && !p.accept(";") {
		key := p.word("an option or ';'")
		p.expect("=")
		m.Options[key] = jaasProperty.ReplaceAllStringFunc(p.word("a value in quotes"), p.expand)
	}
	return m
}

// expand returns the value of ${name}.
func (p *jaasParser) expand(variable string) string {
	if p.properties == nil {
		return variable
	}
	value, ok := p.properties[variable[2:len(variable)-1]]
	if !ok {
		p.fail("that KAFKA_OPTS sets the property in ${...}")
	}
	return value
}

// hasMore skips blanks and comments, and reports whether text follows.
func (p *jaasParser) hasMore() bool {
	p.rest = p.rest[len(jaasSpace.FindString(p.rest)):]
	return p.rest != ""
}

// accept skips a symbol if it is next.
func (p *jaasParser) accept(symbol string) (found bool) {
	if p.hasMore() {
		p.rest, found = strings.CutPrefix(p.rest, symbol)
	}
	return found
}

func (p *jaasParser) expect(symbol string) {
	if !p.accept(symbol) {
		p.fail("'" + symbol + "'")
	}
}

// word reads a word or a quoted text.
func (p *jaasParser) word(expected string) string {
	if !p.hasMore() || !jaasWord.MatchString(p.rest) {
		p.fail(expected)
		return ""
	}
	word := jaasWord.FindString(p.rest)
	p.rest = p.rest[len(word):]
	if word[0] == '"' || word[0] == '\'' {
		return jaasEscape.ReplaceAllStringFunc(word[1:len(word)-1], unescape)
	}
	return word
}

// unescape returns the character for an escape of Java's StreamTokenizer.
func unescape(escape string) string {
	if code, err := strconv.ParseUint(escape[1:], 8, 8); err == nil {
		return string(rune(code))
	}
	if at := strings.Index("abfnrtv", escape[1:]); at >= 0 {
		return "\a\b\f\n\r\t\v"[at : at+1]
	}
	return escape[1:]
}

func (p *jaasParser) fail(expected string) {
	if p.err == nil {
		read := p.text[:len(p.text)-len(p.rest)]
		p.err = fmt.Errorf("line %d, column %d: expected %s",
			1+strings.Count(read, "\n"), len(read)-strings.LastIndex(read, "\n"), expected)
	}
	p.rest = ""
}
