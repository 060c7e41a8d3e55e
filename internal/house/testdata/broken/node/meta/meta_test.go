package meta

import (
	_ "pgregory.net/rapid"

	_ "broken/internal/fixedseed"
)
