package storage

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	clock "time"
)

func concurrent() {
	c := make(chan int) // want determinism: channel type
	go concurrent()     // want determinism: go statement
	select {            // want determinism: select
	case c <- 1: // want determinism: send to a channel
	case <-c: // want determinism: receive from a channel
	}
}

func clocks() clock.Duration {
	clock.Sleep(1)                                    // want determinism: time.Sleep
	f := clock.Now                                    // want determinism: time.Now
	_ = clock.After(2)                                // want determinism: time.After
	_ = f().Local()                                   // want determinism: (time.Time).Local
	return clock.Since(clock.Unix(0, 0)) + clock.Hour // want determinism: time.Since
}

func chance(r *rand.Rand) int {
	seeded := rand.New(rand.NewPCG(1, 2))
	return r.IntN(3) + seeded.IntN(4) + rand.IntN(5) // want determinism: math/rand/v2.IntN
}

func collected(p *int) string {
	runtime.SetFinalizer(p, nil)              // want determinism: runtime.SetFinalizer
	fmt.Println("at")                         // want determinism: fmt.Println
	return fmt.Sprintf("100%%p %v %8p", 1, p) // want determinism: %p prints an address
}
