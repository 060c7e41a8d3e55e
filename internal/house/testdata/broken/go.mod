module broken

go 1.26

require (
	github.com/klauspost/compress v0.0.0
	pgregory.net/rapid v0.0.0
)

replace (
	github.com/klauspost/compress => ./lib
	pgregory.net/rapid => ./lib/rapid
)
