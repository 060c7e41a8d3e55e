// Package modelbroker is a minimal broker with an optional bug. With it the simulator itself is tested:
//
//	Options(seed, false) --> sim.Run --> passes
//	Options(seed, true)  --> sim.Run --> acknowledged records are lost in a power cut
package modelbroker
