package storage

// patience is how long a request waits.
const patience = 3 // want term: patience: instead of "patience"

// settleAnswer returns x.
func settleAnswer(x int) int { // want term: "settle" // want term: "answer"
	// A comment tells whether it has unclear words. // want term: "tells whether"
	return x
}

// This function has a comment that does not begin with its name.
func described() string { return "nobody" } // want term: text: instead of // want doc comment: begins with "This"

// An entry may have an article before its name.
type entry struct{}

func usesAll() { settleAnswer(patience); described(); _ = entry{} }
