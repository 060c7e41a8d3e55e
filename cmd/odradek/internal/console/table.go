package console

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
)

// PrintTable prints rows in aligned columns below a header.
func PrintTable(w io.Writer, head []string, rows [][]string) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, row := range append([][]string{head}, rows...) {
		if _, err := fmt.Fprintln(t, strings.Join(row, "\t")); err != nil {
			return err
		}
	}
	return t.Flush()
}

// Row returns the cells of a row as text.
func Row(cells ...any) (row []string) {
	for _, cell := range cells {
		row = append(row, fmt.Sprint(cell))
	}
	return row
}
