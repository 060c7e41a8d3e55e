package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"odradek/checker"
)

// verdict is the headline of a page.
type verdict struct {
	Passed   bool
	Subject  string // such as "Seed 71 failed"
	Sentence string // the rest, after a colon
}

// newVerdict returns the result of a run in one sentence. That of a failure names its first reason.
func newVerdict(run *Run, d *data) verdict {
	r := run.Result
	v := verdict{Passed: run.Expected != "" || (r.Valid() && run.Failure == "")}
	switch {
	case run.Title != "" && v.Passed:
		v.Subject = run.Title + " passed"
	case run.Title != "":
		v.Subject = run.Title + " failed"
	case v.Passed:
		v.Subject = "The history is valid"
	default:
		v.Subject = "The history is invalid"
	}
	switch {
	case run.Expected != "":
		v.Sentence = "what was found is expected, because " + run.Expected
	case run.Failure != "":
		v.Sentence = firstLine(run.Failure)
	case v.Passed:
		v.Sentence = fmt.Sprintf("no anomaly in %s, with %s and %s", count(r.Stats.Ops, "operation"),
			count(r.Stats.Acked, "acknowledged write"), count(len(d.Faults), "fault"))
	default:
		v.Sentence = anomalySentence(r)
	}
	if !strings.HasSuffix(v.Sentence, "…") {
		v.Sentence = strings.TrimSuffix(v.Sentence, ".") + "."
	}
	return v
}

// anomalySentence describes the first anomaly, and says how many others there are.
func anomalySentence(r *checker.Result) string {
	if len(r.Anomalies) == 0 {
		return anomalyCounts(r.Counts)
	}
	a := r.Anomalies[0]
	text := a.Detail + " (" + a.Name
	if a.Location() != "" {
		text = "in " + a.Location() + ", " + text
	}
	total := 0
	for _, c := range r.Counts {
		total += c.Count
	}
	if total > 1 {
		text += fmt.Sprintf(", the first of %s anomalies", number(total))
	}
	return text + ")"
}

// facts returns the facts of the run, and how much was checked.
func facts(run *Run, d *data) []Fact {
	r, s := run.Result, run.Result.Stats
	all := append(slices.Clone(run.Facts), Fact{"checked", fmt.Sprintf(
		"%s on %s; %s of %s acknowledged, %.1f %% unknown; %s read", count(s.Ops, "operation"),
		count(s.Partitions, "partition"), number(s.Acked), count(s.Produces, "produce"), 100*s.IndeterminateShare(),
		count(s.Records, "record"))})
	if !r.Valid() {
		all = append(all, Fact{"anomalies", anomalyCounts(r.Counts)})
	}
	if len(r.Allowed) > 0 {
		all = append(all, Fact{"allowed", anomalyCounts(r.Allowed)})
	}
	if len(d.omitted) > 0 {
		all = append(all, Fact{"left out", strings.Join(d.omitted, "; ")})
	}
	return all
}

func anomalyCounts(counts []checker.AnomalyCount) string {
	var texts []string
	for _, c := range counts {
		texts = append(texts, number(c.Count)+" × "+c.Name)
	}
	return strings.Join(texts, ", ")
}

// firstLine returns the first line of a text, shortened to what a headline can hold.
func firstLine(text string) string {
	const maxLength = 240
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	if letters := []rune(line); len(letters) > maxLength {
		return string(letters[:maxLength]) + " …"
	}
	return cmp.Or(line, "no reason was given")
}

// count returns a number with a noun that has a regular plural.
func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return number(n) + " " + noun + "s"
}

// number returns a number that is not negative, with commas between groups of three digits.
func number(n int) string {
	if n < 1000 {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%s,%03d", number(n/1000), n%1000)
}
