// Package epochs records where each leader epoch begins in a log, and has the format of Kafka's
// file leader-epoch-checkpoint. A follower finds with it where its log differs from the leader's.
//
//	offsets   0 ........ 42 ........ 75 ........ end
//	          | epoch 4  | epoch 5   | epoch 7   |
package epochs
