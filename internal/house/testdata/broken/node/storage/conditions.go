package storage

func conditions(a, b, c bool, n int, x any, f func() (int, error)) (err error) {
	if n++; a { // want condition: side effect
	} else if n, err = f(); err != nil { // want condition: side effect
	}
	switch f(); { // want condition: side effect
	}
	switch n = 1; x.(type) { // want condition: side effect
	}
	if _, err = f(); err != nil {
	}
	if m, err := f(); err != nil || m > n {
	}
	_ = a && b || c // want condition: add parentheses
	_ = a || b && c // want condition: add parentheses
	_ = (a && b) || (a && (b || c))
	return nil
}
