package record

// Range is the range of offsets [From, To).
type Range struct{ From, To int64 }
