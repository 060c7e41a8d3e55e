package sweep

import (
	"encoding/xml"
	"fmt"
	"io"
	"strings"
	"time"
)

// The elements of JUnit's XML format, as Jenkins, GitLab and the actions of GitHub read it.
type (
	junitSuites struct {
		XMLName xml.Name   `xml:"testsuites"`
		Suite   JUnitSuite `xml:"testsuite"`
	}
	// JUnitSuite is a list of test cases.
	JUnitSuite struct {
		Name      string      `xml:"name,attr"`
		Tests     int         `xml:"tests,attr"`
		Failures  int         `xml:"failures,attr"`
		Errors    int         `xml:"errors,attr"`
		Skipped   int         `xml:"skipped,attr"`
		Time      string      `xml:"time,attr"`
		Timestamp string      `xml:"timestamp,attr"`
		Cases     []junitCase `xml:"testcase"`
	}
	junitCase struct {
		Name    string        `xml:"name,attr"`
		Class   string        `xml:"classname,attr"`
		Time    string        `xml:"time,attr"`
		Failure *junitMessage `xml:"failure"`
		Skipped *junitMessage `xml:"skipped"`
	}
	junitMessage struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr,omitempty"`
		Text    string `xml:",chardata"`
	}
)

// NewJUnitSuite returns a suite without test cases.
func NewJUnitSuite(name string, started time.Time, seconds float64) *JUnitSuite {
	return &JUnitSuite{
		Name: name, Time: fmt.Sprintf("%.3f", seconds), Timestamp: started.UTC().Format("2006-01-02T15:04:05"),
	}
}

// Add adds a run as a test case. One that lost more storage than the guarantees allow is skipped.
func (s *JUnitSuite) Add(name string, seconds float64, run Result) {
	c := junitCase{Name: name, Class: s.Name, Time: fmt.Sprintf("%.3f", seconds)}
	if f := run.Failure; f != nil {
		details := f.Reason + "\nrepeat it with: " + f.Command
		c.Failure = &junitMessage{strings.Join(f.Names, ", "), run.Outcome, details}
		s.Failures++
	} else if run.OverBudget != "" {
		c.Skipped = &junitMessage{Message: run.OverBudget}
		s.Skipped++
	}
	s.Tests++
	s.Cases = append(s.Cases, c)
}

// Write writes the suite as a document of its own.
func (s *JUnitSuite) Write(out io.Writer) error {
	text, err := xml.MarshalIndent(junitSuites{Suite: *s}, "", "  ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "%s%s\n", xml.Header, text)
	return err
}
