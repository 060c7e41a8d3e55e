package world

import (
	"maps"
	"slices"
)

// Objects are damaged at rest by a lifecycle rule, by a mistake of an operator, or by the store itself. The Store keeps
// their content, as a bucket with versions does.

// Damage removes an object, cuts it short, or flips a bit, within its first size bytes.
func (s *Store) Damage(key string, size int) {
	data, exists := s.objects[key]
	if !exists || s.IsDamaged(key) {
		return
	}
	s.intact[key] = data
	at := s.w.Rand.IntN(size)
	switch s.w.Rand.IntN(3) {
	case 0:
		s.Set(key, nil)
	case 1:
		s.Set(key, data[:at])
	default:
		data = slices.Clone(data)
		data[at] ^= 1 << s.w.Rand.IntN(8)
		s.Set(key, data)
	}
}

// IsDamaged reports whether an object was damaged, and neither put back nor deleted since.
func (s *Store) IsDamaged(key string) bool { return s.intact[key] != nil }

// Intact is Object without the damage.
func (s *Store) Intact(key string) (data []byte, exists bool) {
	if s.IsDamaged(key) {
		return s.intact[key], true
	}
	return s.Object(key)
}

// PutBack undoes all damage.
func (s *Store) PutBack() {
	for _, key := range slices.Sorted(maps.Keys(s.intact)) {
		s.Set(key, s.intact[key])
	}
	clear(s.intact)
}
