module odradek/deploy

go 1.26.8

require odradek v0.0.0

require (
	golang.org/x/mod v0.41.0 // indirect
	golang.org/x/sync v0.23.0 // indirect
	golang.org/x/tools v0.51.0 // indirect
)

replace odradek => ../
