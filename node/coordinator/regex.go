package coordinator

import (
	"fmt"
	"io"
	"regexp"
	"regexp/syntax"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Limits of a regular expression. The time to match a name is proportional to the product of the
// instructions and the length of the name. The time to parse an expression depends on its length, on its
// Unicode classes (\p{L}), which have hundreds of ranges, and on its ranges beyond ASCII if it ignores case:
// each of their characters is looked up.
const (
	maxRegexInstructions   = 2000
	maxRegexBytes          = 2000
	maxRegexUnicodeClasses = 20
	maxRegexFoldedChars    = 1 << 14
)

// RegexSliceWork is the work on regular expressions after which a step ends: the longest expression and the
// longest topic name, at most about 15 ms. One unit is one instruction at one character.
const RegexSliceWork = maxRegexInstructions * 250

// Regex is a client's regular expression, in the syntax of RE2. It matches whole names.
type Regex struct {
	text         string
	instructions int            // 0: it is invalid
	compiled     *regexp.Regexp // nil: not needed yet
}

// Parts of an expression that are slow to parse. Both patterns find too much rather than too little.
var (
	ignoreCaseFlag = regexp.MustCompile(`\(\?[msU]*i`)
	wideRangeEnd   = regexp.MustCompile(`-(?:([^\x00-\x7F])|\\x\{([[:xdigit:]]+)|\\[1-7])`)
)

// countFoldedChars returns at least the number of characters in ranges beyond ASCII that ignore case.
func countFoldedChars(text string) (n int) {
	if !ignoreCaseFlag.MatchString(text) {
		return 0
	}
	for _, end := range wideRangeEnd.FindAllStringSubmatch(text, -1) {
		switch literal, hex := end[1], end[2]; {
		case literal != "":
			n += int([]rune(literal)[0])
		case hex != "":
			last, _ := strconv.ParseUint(hex, 16, 21) // the largest value after an overflow
			n += int(last)
		default:
			n += 0o777
		}
	}
	return n
}

// ParseRegex checks an expression without compiling it. It returns an error for the client, and a Regex that
// matches nothing, if RE2 does not accept the expression or if it exceeds a limit.
func ParseRegex(text string) (*Regex, error) {
	invalid := &Regex{}
	if len(text) > maxRegexBytes {
		return invalid, regexLimitError(len(text), "bytes", maxRegexBytes)
	}
	classes := strings.Count(text, `\p`) + strings.Count(text, `\P`)
	if classes > maxRegexUnicodeClasses {
		return invalid, regexLimitError(classes, "Unicode classes", maxRegexUnicodeClasses)
	}
	if folded := countFoldedChars(text); folded > maxRegexFoldedChars {
		return invalid, regexLimitError(folded, "characters in ranges that ignore case", maxRegexFoldedChars)
	}
	parsed, err := syntax.Parse(text, syntax.Perl)
	if err != nil {
		return invalid, fmt.Errorf("%q is not a regular expression of RE2: %w", text, err)
	}
	instructions := countInstructions(parsed)
	if instructions > maxRegexInstructions {
		return invalid, regexLimitError(instructions, "instructions when compiled", maxRegexInstructions)
	}
	return &Regex{text: text, instructions: instructions}, nil
}

func regexLimitError(count int, unit string, limit int) error {
	return fmt.Errorf("the regular expression has %d %s; the limit is %d", count, unit, limit)
}

// countInstructions returns the number of instructions to which an expression compiles,
// without compiling it. The result may be somewhat too high.
func countInstructions(re *syntax.Regexp) int {
	n := 1
	switch re.Op {
	case syntax.OpLiteral:
		n = len(re.Rune)
	case syntax.OpCapture:
		n = 2
	case syntax.OpAlternate:
		n = len(re.Sub)
	}
	for _, sub := range re.Sub {
		n += countInstructions(sub)
	}
	if re.Op == syntax.OpRepeat {
		copies := max(re.Min, re.Max, 1)
		n = (n-1)*copies + copies - re.Min + 1
	}
	return n
}

// parseWorkPerByte is the work to parse one byte of an expression, in the worst case.
const parseWorkPerByte = 200

// CompileWork returns the work to parse and compile the expression.
func (r *Regex) CompileWork() int { return 10*r.instructions + parseWorkPerByte*len(r.text) }

// MatchWork returns the work to match a name of this length, in bytes.
func (r *Regex) MatchWork(length int) int { return max(r.instructions, 1) * (length + 1) }

// compile reports whether the expression is valid, and compiles it the first time.
func (r *Regex) compile() bool {
	if r.compiled == nil && r.instructions > 0 {
		// The empty group keeps regexp from looking for a one-pass program, which takes long with large classes.
		compiled, err := regexp.Compile("()" + r.text)
		if err != nil {
			r.instructions = 0
			return false
		}
		compiled.Longest() // finds the match of the whole name, if there is one
		r.compiled = compiled
	}
	return r.compiled != nil
}

// Matches reports whether the expression matches a short name.
func (r *Regex) Matches(name string) bool {
	return r.compile() && isWhole(r.compiled.FindStringIndex(name), name)
}

// MatchesInSlices is Matches for a name of any length. It calls spend with the work for each character; spend may
// suspend the caller. If it returns false, the name does not match.
func (r *Regex) MatchesInSlices(name string, spend func(work int) bool) bool {
	return r.compile() && isWhole(r.compiled.FindReaderIndex(&meteredName{name, r.instructions, spend}), name)
}

func isWhole(match []int, name string) bool {
	return match != nil && match[0] == 0 && match[1] == len(name)
}

// meteredName is an io.RuneReader that reports the work for each character.
type meteredName struct {
	rest  string
	work  int
	spend func(work int) bool
}

func (n *meteredName) ReadRune() (c rune, size int, err error) {
	if !n.spend(n.work) || n.rest == "" {
		return 0, 0, io.EOF
	}
	c, size = utf8.DecodeRuneInString(n.rest)
	n.rest = n.rest[size:]
	return c, size, nil
}
