package main

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"
)

// stepRows returns the longest step for each type of request, of all nodes of each broker. During a
// step all other clients of a shard wait.
func stepRows(brokers []*broker) (rows []*row) {
	byName := map[string]*row{}
	for i, b := range brokers {
		for _, addr := range b.debug {
			for name, ms := range longestSteps(addr) {
				r := byName[name]
				if r == nil {
					r = &row{"longest step: " + name, "ms", true, make([][]float64, len(brokers))}
					byName[name] = r
				}
				r.Values[i] = []float64{slices.Max(append(r.Values[i], ms))}
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		rows = append(rows, byName[name])
	}
	return rows
}

// longestSteps returns what a node reports in milliseconds, or nil.
func longestSteps(addr string) (steps map[string]float64) {
	resp, err := http.Get("http://" + addr + "/debug/steps")
	if err != nil {
		return nil
	}
	defer resp.Body.Close()
	if json.NewDecoder(resp.Body).Decode(&steps) != nil {
		return nil
	}
	return steps
}
