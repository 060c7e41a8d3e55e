package dev

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/faults"
	"odradek/kafkatest/inprocess"
)

// StatusWrongResult is the HTTP status of a check that has found a wrong result.
const StatusWrongResult = http.StatusConflict

const maxPlanBytes = 1 << 20

// wrongResult is the text of a check that an application has failed.
type wrongResult string

func (w wrongResult) Error() string { return string(w) }

// commands returns the HTTP interface that docs/develop/kafkatest.md describes.
func (c *FaultCluster) commands() http.Handler {
	mux := http.NewServeMux()
	for name, command := range map[string]func(*http.Request) (string, error){
		"inject": c.inject, "start": c.startChaos, "heal": c.heal,
		"exactly-once":  func(r *http.Request) (string, error) { return c.check(r, false) },
		"at-least-once": func(r *http.Request) (string, error) { return c.check(r, true) },
	} {
		mux.HandleFunc("POST /"+name, func(w http.ResponseWriter, r *http.Request) {
			text, err := command(r)
			_, isWrong := errors.AsType[wrongResult](err)
			switch {
			case isWrong:
				http.Error(w, err.Error(), StatusWrongResult)
			case err != nil:
				http.Error(w, err.Error(), http.StatusBadRequest)
			default:
				fmt.Fprintln(w, text)
			}
		})
	}
	return http.NewCrossOriginProtection().Handler(mux) // so that no web page can send commands
}

func (c *FaultCluster) inject(r *http.Request) (string, error) {
	text, err := io.ReadAll(http.MaxBytesReader(nil, r.Body, maxPlanBytes))
	if err != nil {
		return "", err
	}
	plan, err := faults.Parse(string(text))
	if err != nil {
		return "", fmt.Errorf("%w; an example is: at 0s node 1 crash 5s", err)
	}
	over, err := c.nodes.Inject(plan)
	if err != nil {
		return "", err
	}
	if !r.URL.Query().Has("wait") {
		return "The plan has begun.", nil
	}
	select {
	case <-over:
		return "The plan is over.", nil
	case <-r.Context().Done():
		return "", r.Context().Err()
	}
}

func (c *FaultCluster) startChaos(r *http.Request) (string, error) {
	seed, err := strconv.ParseUint(r.URL.Query().Get("seed"), 10, 64)
	if err != nil {
		return "", fmt.Errorf("give a number as seed: %w", err)
	}
	c.setChaos(&seed)
	return "The chaos has begun.", nil
}

func (c *FaultCluster) heal(r *http.Request) (string, error) {
	c.setChaos(nil)
	return "All faults have ended, and all replicas are in sync.", c.nodes.Heal(r.Context())
}

// matches are the ways to find the input of an output. The default is the value.
var matches = map[string]func(input, output *kgo.Record) bool{
	"":      haveSameValue,
	"value": haveSameValue,
	"key":   func(input, output *kgo.Record) bool { return bytes.Equal(input.Key, output.Key) },
}

func haveSameValue(input, output *kgo.Record) bool { return bytes.Equal(input.Value, output.Value) }

func (c *FaultCluster) check(r *http.Request, allowsRepeats bool) (string, error) {
	query := r.URL.Query()
	check := inprocess.Check{
		Input: query.Get("input"), Output: query.Get("output"),
		Match: matches[query.Get("match")], AllowsRepeats: allowsRepeats,
	}
	if check.Input == "" || check.Output == "" || check.Match == nil {
		return "", errors.New("give two topics as input and output, and value or key as match")
	}
	c.setChaos(nil)
	result, err := c.nodes.Check(r.Context(), check)
	if hits := c.nodes.Hits(); len(hits) > 0 {
		result.Text += "\n" + hits.String()
	}
	if err == nil && !result.IsValid {
		err = wrongResult(result.Text)
	}
	return result.Text, err
}
