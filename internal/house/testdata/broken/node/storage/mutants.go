package storage

import "broken/node/mutant"

func recover(damaged bool) bool {
	return damaged && !mutant.On("B1") && !mutant.On("B2") // want mutant: B2 is not listed
}
