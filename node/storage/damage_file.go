package storage

import (
	"bufio"
	"bytes"

	"odradek/node/record"
	"odradek/node/storage/diskio"
	"odradek/node/storage/segment"
)

// readDamage marks the ranges that an earlier process found damaged, unless they are intact now.
func (r *recovery) readDamage() error {
	if !r.files[segment.DamageFile] {
		return nil
	}
	b, err := diskio.ReadFile(r.t, r.l.segments.Path(segment.DamageFile))
	if err != nil {
		return err
	}
	for lines := bufio.NewScanner(bytes.NewReader(b)); lines.Scan(); {
		base, d, err := segment.ParseDamage(lines.Text())
		if err != nil {
			r.report.Rebuilt = append(r.report.Rebuilt, segment.DamageFile)
			return nil // the scrubber finds the damage again
		}
		if err := r.restoreDamage(base, d); err != nil {
			return err
		}
	}
	return nil
}

// restoreDamage marks a range from the file if it fits its segment and is still damaged.
func (r *recovery) restoreDamage(base int64, d segment.Damage) error {
	for s := range r.l.segments.All() {
		fits := s.Base == base && d.Position >= 0 && d.Position <= d.EndPosition && d.EndPosition <= s.Size && s.Base <= d.From && d.From < d.To &&
			d.To <= r.l.points.Saved.Offset && (!s.Sealed || d.To <= s.End)
		if !fits {
			continue
		}
		offset := d.From
		_, err := s.EachBatch(r.t, d.Position, s.Size, func(b record.Batch, _ int64) (bool, error) {
			if offset >= d.To || record.Check(b) != nil || b.BaseOffset() != offset {
				return false, nil
			}
			offset = b.NextOffset()
			return true, nil
		})
		if err != nil {
			return err
		}
		if offset != d.To {
			r.l.segments.AddDamage(s, d)
			r.report.Damaged = append(r.report.Damaged, d.Range)
		}
	}
	return nil
}
