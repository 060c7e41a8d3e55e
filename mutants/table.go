package main

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"time"
)

// tableFile has a row for each mutant, with tabs between the columns of tableHeader.
const (
	tableFile   = patchDir + "/results.tsv"
	tableHeader = "mutant\tCPU seconds\tdefault seeds\tCPU seconds\tfinder in its header"
)

// The two results in a row: that of a survey, and that of the finder which the mutant's header names.
const (
	surveyColumn = iota
	finderColumn
)

// cell is a result, with the CPU time that it took without building.
type cell struct {
	cpu  time.Duration
	text string
}

// updateTable replaces one result of some mutants, which are the keys of cells. It drops the rows of removed mutants.
func updateTable(column int, cells map[string]cell) error {
	old, err := os.ReadFile(tableFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	rows := map[string][4]string{}
	for line := range strings.Lines(string(old)) {
		fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		if _, err := os.Stat(patchPath(fields[0])); err == nil && len(fields) == 5 {
			rows[fields[0]] = [4]string(fields[1:])
		}
	}
	for name, c := range cells {
		row, exists := rows[name]
		if !exists {
			row = [4]string{"-", "not tried", "-", "not tried"}
		}
		firstLine, _, _ := strings.Cut(strings.ReplaceAll(c.text, "\t", " "), "\n")
		row[2*column], row[2*column+1] = fmt.Sprintf("%.1f", c.cpu.Seconds()), firstLine
		rows[name] = row
	}
	lines := []string{tableHeader}
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		row := rows[name]
		lines = append(lines, name+"\t"+strings.Join(row[:], "\t"))
	}
	return os.WriteFile(tableFile, []byte(strings.Join(lines, "\n")+"\n"), 0o666)
}
