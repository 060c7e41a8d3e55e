package tools

import (
	"fmt"
	"unicode/utf8"
)

// column is a column of a table whose cells are separated by one blank.
type column struct {
	title    string
	width    int  // cells are filled up to it
	grows    bool // to the longest cell below the title
	isHidden bool
}

func fixed(title string, width int) column { return column{title: title, width: width} }

func growing(title string, width int) column { return column{title: title, width: width, grows: true} }

func (col column) onlyIf(isShown bool) column {
	col.isHidden = !isShown
	return col
}

// formatColumns returns the lines of a table. Each row has a cell for each column, hidden ones included.
func formatColumns(rows [][]string, columns ...column) string {
	all := append([][]string{mapped(columns, func(col column) string { return col.title })}, rows...)
	lines := make([][]string, len(all))
	for i, col := range columns {
		if col.grows {
			col.width = max(col.width, longestCell(rows, i))
		}
		for n := 0; n < len(all) && !col.isHidden; n++ {
			lines[n] = append(lines[n], fmt.Sprintf("%-*s", col.width, all[n][i]))
		}
	}
	return join(mapped(lines, func(cells []string) string { return join(cells, " ") }), "\n")
}

func longestCell(rows [][]string, index int) (width int) {
	for _, row := range rows {
		width = max(width, utf8.RuneCountInString(row[index]))
	}
	return width
}

// printTabbed prints a table whose cells are aligned with blanks, and end with a tab.
func (c *call) printTabbed(table [][]string) {
	format := ""
	for i := range table[0] {
		format += fmt.Sprintf("%%-%ds\t", longestCell(table, i))
	}
	for _, row := range table {
		c.printf(format+"\n", mapped(row, func(cell string) any { return cell })...)
	}
}
