package transcript

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Player plays steps one after the other.
type Player struct {
	Run       func(words []string, stdin string) Result
	Variables map[string]string // the values of those with names of more than one letter are also replaced in results
}

// untilTimeout bounds the filter "until", so that a wrong result ends the test.
const untilTimeout = 90 * time.Second

// Play runs a step, and returns its result in the format of the file. With the filter "until PATTERN" it
// repeats the command until its output matches.
func (p *Player) Play(s *Step) string {
	pipeline := strings.Split(p.expand(s.Command), " | ")
	for deadline := time.Now().Add(untilTimeout); ; time.Sleep(50 * time.Millisecond) {
		r, isFinal := p.Run(splitWords(pipeline[0]), p.expand(s.Stdin)).withoutDetails(), true
		for _, filter := range pipeline[1:] {
			name, argument, _ := strings.Cut(filter, " ")
			isFinal = isFinal && (name != "until" || regexp.MustCompile(argument).MatchString(r.Stdout))
			r = p.filter(r, name, argument)
		}
		if isFinal || time.Now().After(deadline) {
			return p.generalize(r.String())
		}
	}
}

var variable = regexp.MustCompile(`\$[A-Z][A-Z0-9]*`)

func (p *Player) expand(text string) string {
	return variable.ReplaceAllStringFunc(text, func(name string) string { return cmp.Or(p.Variables[name[1:]], name) })
}

var (
	kafkaID  = regexp.MustCompile(`([^\w-])[\w-]{21}[AQgw]([^\w-])`)
	javaUUID = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
)

// generalize replaces addresses, paths and random ids.
func (p *Player) generalize(text string) string {
	for _, name := range slices.Sorted(maps.Keys(p.Variables)) {
		if len(name) > 1 {
			text = strings.ReplaceAll(text, p.Variables[name], "$"+name)
		}
	}
	return kafkaID.ReplaceAllString(javaUUID.ReplaceAllString(text, "<uuid>"), "$1<id>$2")
}

// filter removes what differs between runs:
//
//	sort           sorts the lines
//	words          sorts the words of each line, for sets and JSON fields that Java prints in any order
//	grep PATTERN   keeps the lines of standard output that match
//	mask PATTERN   replaces matches by #
//	set PATTERN    stores the first group of the first match in the variable X
//	code           keeps only the exit code
func (p *Player) filter(r Result, name, argument string) Result {
	pattern := regexp.MustCompile(argument)
	switch name {
	case "sort":
		r.Stdout = strings.Join(slices.Sorted(strings.Lines(strings.ReplaceAll(r.Stdout, "\n \t", "\n\t"))), "")
	case "words":
		r.Stdout, r.Stderr = sortWords(r.Stdout), sortWords(r.Stderr)
	case "grep":
		differs := func(line string) bool { return !pattern.MatchString(line) }
		r.Stdout = strings.Join(slices.DeleteFunc(slices.Collect(strings.Lines(r.Stdout)), differs), "")
	case "mask":
		r.Stdout, r.Stderr = pattern.ReplaceAllString(r.Stdout, "#"), pattern.ReplaceAllString(r.Stderr, "#")
	case "set":
		p.Variables["X"] = pattern.ReplaceAllString(pattern.FindString(r.Stdout), "$1")
	case "code":
		r = Result{Code: r.Code}
	case "until", likeKafka:
	default:
		panic("unknown filter " + name)
	}
	return r
}

func sortWords(text string) (sorted string) {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" ,[]{}\n", r) }
	for line := range strings.Lines(text) {
		sorted += strings.Join(slices.Sorted(strings.FieldsFuncSeq(line, isSeparator)), " ") + "\n"
	}
	return sorted
}
