package transcript

import (
	"regexp"
	"strings"
)

// Step is a command with its results.
type Step struct {
	Command                string
	Stdin                  string
	WithKafka, WithOdradek string // in the format of the file

	written string // the lines that are not recorded
}

const odradekHeading = "with Odradek:\n"

// likeKafka is a last filter for steps in which our tool makes up for a difference of our broker.
const likeKafka = "like-kafka"

// OursWithOdradek returns the result that our tool must have with our broker.
func (s *Step) OursWithOdradek() string {
	if strings.HasSuffix(s.Command, likeKafka) {
		return s.WithKafka
	}
	return s.WithOdradek
}

// Parse returns the steps of a file.
func Parse(text string) (steps []*Step) {
	step := regexp.MustCompile(`(?m)^((?:#.*\n|\n)*\$ (.*)\n((?:<.*\n)*))((?:[^#$\n].*\n)*)`)
	for _, m := range step.FindAllStringSubmatch(text, -1) {
		kafka, odradek, differs := strings.Cut(m[4], odradekHeading)
		if !differs {
			odradek = kafka
		}
		input := regexp.MustCompile(`(?m)^< ?`).ReplaceAllString(m[3], "")
		steps = append(steps, &Step{m[2], input, kafka, odradek, m[1]})
	}
	return steps
}

// Format returns the file with these steps.
func Format(steps []*Step) (text string) {
	for _, s := range steps {
		text += s.written + s.WithKafka
		if s.WithOdradek != s.WithKafka {
			text += odradekHeading + s.WithOdradek
		}
	}
	return text
}

// splitWords splits a command at blanks that are not in single quotes.
func splitWords(command string) []string {
	words := regexp.MustCompile(`('[^']*'|\S)+`).FindAllString(command, -1)
	for i := range words {
		words[i] = strings.ReplaceAll(words[i], "'", "")
	}
	return words
}
