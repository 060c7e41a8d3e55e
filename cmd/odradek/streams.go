package main

// streamsCmd holds the commands for applications of the library in streams/.
type streamsCmd struct {
	Reset streamsResetCmd `cmd:"" help:"Delete the state and the offsets of a stopped application, so that it processes its input again. Input and output topics remain."`
}
