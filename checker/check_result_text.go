package checker

import (
	"fmt"
	"strings"
)

// String returns a line with the verdict, and the anomalies that were kept with their
// operations.
func (r *Result) String() string {
	var b strings.Builder
	b.WriteString(r.headline())
	for _, a := range r.Anomalies {
		fmt.Fprintf(&b, "\n  %s%s: %s", a.Name, textIf(a.Location() != "", " ")+a.Location(), a.Detail)
		for _, id := range a.Ops {
			fmt.Fprintf(&b, "\n    %s", r.history.Describe(id))
		}
	}
	return b.String()
}

func (r *Result) headline() string {
	s := r.Stats
	text := fmt.Sprintf(
		"%d operations on %d partitions, %d of %d produces acknowledged (%.1f %% unknown), %d records read: ",
		s.Ops, s.Partitions, s.Acked, s.Produces, 100*s.IndeterminateShare(), s.Records)
	if s.Windows > 0 {
		text = strings.TrimSuffix(text, ": ") + fmt.Sprintf(", %d windows by Porcupine: ", s.Windows)
	}
	if len(r.Allowed) > 0 {
		text = strings.TrimSuffix(text, ": ") + ", allowed " + countsText(r.Allowed) + ": "
	}
	if r.Valid() {
		return "valid: " + strings.TrimSuffix(text, ": ")
	}
	return "INVALID: " + text + countsText(r.Counts)
}

// countsText returns names with their counts, such as "duplicate x2, hole x1".
func countsText(counts []AnomalyCount) string {
	var names []string
	for _, c := range counts {
		names = append(names, fmt.Sprintf("%s x%d", c.Name, c.Count))
	}
	return strings.Join(names, ", ")
}

// Location returns the topic or partition of the anomaly, or "".
func (a *Anomaly) Location() string {
	if a.TP == (TP{}) || a.TP.Partition < 0 {
		return a.TP.Topic
	}
	return a.TP.String()
}
