package storage

import (
	"bufio"
	"bytes"
	"fmt"

	"odradek/node/record"
	"odradek/node/storage/diskio"
)

// damageFile lists the damaged ranges below the recovery point, one per line. It is a hint: the
// next start ignores ranges that turn out to be intact.
//
//	segment base offset, first offset, offset after the last, first byte, byte after the last
const damageFile = "damaged-ranges"

func (l *Log) encodeDamage() []byte {
	var b bytes.Buffer
	for _, s := range l.segments {
		for _, d := range s.damaged {
			if !d.missingFromState { // recovery finds those again
				fmt.Fprintln(&b, s.base, d.From, d.To, d.position, d.endPosition)
			}
		}
	}
	return b.Bytes()
}

// readDamage marks the ranges that an earlier process found damaged, unless they are intact now.
func (r *recovery) readDamage() error {
	if !r.files[damageFile] {
		return nil
	}
	b, err := diskio.ReadFile(r.t, r.l.path(damageFile))
	if err != nil {
		return err
	}
	for lines := bufio.NewScanner(bytes.NewReader(b)); lines.Scan(); {
		var base int64
		var d damagedRange
		if _, err := fmt.Sscan(lines.Text(), &base, &d.From, &d.To, &d.position, &d.endPosition); err != nil {
			r.report.Rebuilt = append(r.report.Rebuilt, damageFile)
			return nil // the scrubber finds the damage again
		}
		if err := r.restoreDamage(base, d); err != nil {
			return err
		}
	}
	return nil
}

// restoreDamage marks a range from the file if it fits its segment and is still damaged.
func (r *recovery) restoreDamage(base int64, d damagedRange) error {
	for _, s := range r.l.segments {
		fits := s.base == base && d.position >= 0 && d.position <= d.endPosition && d.endPosition <= s.size && s.base <= d.From && d.From < d.To &&
			d.To <= r.l.recoveryPoint.Offset && (!s.sealed || d.To <= s.end)
		if !fits {
			continue
		}
		offset := d.From
		_, err := r.l.eachBatch(r.t, s, d.position, s.size, func(b record.Batch, _ int64) (bool, error) {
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
			r.l.markDamaged(s, d)
			r.report.Damaged = append(r.report.Damaged, d.Range)
		}
	}
	return nil
}
