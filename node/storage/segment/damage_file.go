package segment

import (
	"fmt"

	"odradek/node/env"
	"odradek/node/storage/diskio"
)

// DamageFile lists the damaged ranges below the recovery point, one per line. It is a hint: the
// next start ignores ranges that turn out to be intact.
//
//	segment base offset, first offset, offset after the last, first byte, byte after the last
const DamageFile = "damaged-ranges"

// SaveDamage writes the DamageFile, for the next start: recovery does not read records below the recovery point, and
// may not know that those above it were synced. If the disk is full the scrubber has to find the damage again.
func (l *List) SaveDamage(t *env.Task) error {
	l.damageWritten = false
	if l.writingDamage || l.dir.StopErr != nil { // the running call writes it again
		return nil
	}
	l.writingDamage = true
	l.dir.Writers++
	defer func() {
		l.writingDamage = false
		l.dir.Writers--
	}()
	for !l.damageWritten {
		l.damageWritten = true
		if err := l.writeDamage(t); err != nil {
			return err
		}
	}
	return nil
}

// writeDamage writes the damaged ranges to their file, or removes the file if there are none.
func (l *List) writeDamage(t *env.Task) error {
	var text []byte
	for s, d := range l.allDamage {
		text = fmt.Appendln(text, s.Base, d.From, d.To, d.Position, d.EndPosition)
	}
	if len(text) == 0 {
		return diskio.Remove(t, l.dir.Dir, DamageFile)
	}
	return diskio.ReplaceFile(t, l.Path(DamageFile), text)
}

// ParseDamage reads a line of the DamageFile. base is that of the segment.
func ParseDamage(line string) (base int64, d Damage, err error) {
	_, err = fmt.Sscan(line, &base, &d.From, &d.To, &d.Position, &d.EndPosition)
	return base, d, err
}
