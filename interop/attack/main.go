package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/hostile"
	"odradek/sim/hostile/simulated"
)

const nodes = 3

// sizes are the limits for requests that the seeds have in turn, in bytes. Small requests find more bugs in the
// same time; the largest are just above the limit of a node. The number of sizes is not that of the roles.
var sizes = []int{16 << 10, 1 << 20, 128 << 10, 16 << 10, 128 << 10, 8 << 20, 16 << 10}

var (
	binary      = flag.String("binary", "bin/odradek", "the broker")
	isSimulated = flag.Bool("simulated", false, "attack simulated nodes: a seed then always has the same result")
	duration    = flag.Duration("for", time.Minute, "begin new seeds for this long; 0: run one seed")
	firstSeed   = flag.Uint64("seed", 0, "the first seed")
	role        = flag.String("role", "",
		fmt.Sprintf("permissions of the client, one of %v; default: each in turn", hostile.Roles))
	episodes  = flag.Int("episodes", 40, "episodes of each seed, of about 25 requests each")
	maxBytes  = flag.Int("max-bytes", 0, "about the size of the largest request; default: it depends on the seed")
	isVerbose = flag.Bool("v", false, "print each request, and the logs of simulated nodes")
)

func main() {
	flag.Parse()
	if *role != "" && !slices.Contains(hostile.Roles, hostile.Role(*role)) {
		fmt.Fprintf(os.Stderr, "-role %s: the roles are %v\n", *role, hostile.Roles)
		os.Exit(2)
	}
	var costs costs
	start, seeds, failures := time.Now(), 0, 0
	for ; seeds == 0 || time.Since(start) < *duration; seeds++ {
		o := optionsFor(*firstSeed + uint64(seeds))
		if err := run(o, &costs); err != nil {
			failures++
			fmt.Printf("FAIL %v\n", err)
		}
		fmt.Printf("%v: seed %d (%s) done, %d requests and %d failed seeds so far\n",
			time.Since(start).Round(time.Second), o.Seed, o.Role, costs.requests, failures)
	}
	costs.print(os.Stdout)
	if failures > 0 {
		os.Exit(1)
	}
}

// optionsFor returns the options for a seed.
func optionsFor(seed uint64) hostile.Options {
	o := hostile.Options{
		Seed: seed, Role: hostile.Role(*role), Episodes: *episodes, MaxBytes: *maxBytes, Timeout: 2 * time.Second,
	}
	if o.Role == "" {
		o.Role = hostile.Roles[seed%uint64(len(hostile.Roles))]
	}
	if o.MaxBytes == 0 {
		o.MaxBytes = sizes[seed%uint64(len(sizes))]
	}
	return o
}

// run attacks a new cluster.
func run(o hostile.Options, all *costs) error {
	if *isSimulated {
		return runSimulated(o, all)
	}
	cluster, err := startProcesses(*binary)
	if err != nil {
		return err
	}
	var excess error
	o.Around = func(r *hostile.Request, send func() kmsg.Response) {
		printRequest(r)
		c := cluster.measure(func() { send() })
		excess = errors.Join(excess, all.add(o, r, c))
	}
	err = errors.Join(hostile.Run(cluster, o), excess, cluster.checkLogs())
	return errors.Join(err, cluster.close(err != nil))
}

func runSimulated(o hostile.Options, all *costs) error {
	cluster := simulated.New(o.Seed, nodes)
	defer cluster.Close()
	if *isVerbose {
		cluster.LogTo(os.Stdout)
	}
	o.Around = func(r *hostile.Request, send func() kmsg.Response) {
		printRequest(r)
		send()
		all.requests++
	}
	return hostile.Run(cluster, o)
}

func printRequest(r *hostile.Request) {
	if *isVerbose {
		fmt.Println(r)
	}
}
