package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/attackcluster"
	"odradek/sim/hostile"
	"odradek/sim/hostile/simulated"
)

const nodes = 3

// sizes are the limits for requests that the seeds have in turn, in bytes. Small requests find more bugs in the
// same time; the largest are just above the limit of a node. The number of sizes is not that of the roles.
var sizes = []int{16 << 10, 1 << 20, 128 << 10, 16 << 10, 128 << 10, 8 << 20, 16 << 10}

var (
	binary      = flag.String("binary", "bin/odradek", "the broker")
	act         = flag.Int("act", 1, "1: extreme and malformed requests; 2: a tenant that stores its worst data")
	isSimulated = flag.Bool("simulated", false, "attack simulated nodes: a seed then always has the same result")
	duration    = flag.Duration("for", time.Minute, "begin new seeds for this long; 0: run one seed")
	firstSeed   = flag.Uint64("seed", 0, "the first seed")
	role        = flag.String("role", "",
		fmt.Sprintf("act 1: permissions of the client, one of %v; default: each in turn", hostile.Roles))
	episodes = flag.Int("episodes", 40, "act 1: episodes of each seed, of about 25 requests each")
	maxBytes = flag.Int("max-bytes", 0,
		"about the size of the largest request, by default depending on the seed; act 2: of a decompressed batch")
	isVerbose = flag.Bool("v", false, "print each request or scene, and the logs of simulated nodes")
)

var start = time.Now()

func main() {
	flag.Parse()
	if *role != "" && !slices.Contains(hostile.Roles, hostile.Role(*role)) {
		exitWithUsage("-role %s: the roles are %v", *role, hostile.Roles)
	}
	var costs costs
	play := runSecondAct
	if *act == 1 {
		play = func(seed uint64) (string, error) {
			o := optionsFor(seed)
			err := run(o, &costs)
			return fmt.Sprintf("%s, %d requests so far", o.Role, costs.requests), err
		}
	} else if *act != 2 {
		exitWithUsage("-act %d: there are the acts 1 and 2", *act)
	}
	failures := 0
	for seed := *firstSeed; seed == *firstSeed || time.Since(start) < *duration; seed++ {
		summary, err := play(seed)
		if err != nil {
			failures++
			fmt.Printf("FAIL %v\n", err)
		}
		printProgress("seed %d done (%s), %d failed seeds so far", seed, summary, failures)
	}
	costs.print(os.Stdout)
	if failures > 0 {
		os.Exit(1)
	}
}

func printProgress(format string, args ...any) {
	fmt.Printf("%v: %s\n", time.Since(start).Round(time.Second), fmt.Sprintf(format, args...))
}

func exitWithUsage(format string, args ...any) {
	fmt.Fprintf(os.Stderr, format+"\n", args...)
	os.Exit(2)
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
	cluster, err := attackcluster.Start(*binary, nodes)
	if err != nil {
		return err
	}
	var excess error
	m := meter{cluster: cluster}
	o.Around = func(r *hostile.Request, send func() kmsg.Response) {
		printRequest(r)
		c := m.measure(func() { send() })
		excess = errors.Join(excess, all.add(o, r, c))
	}
	err = errors.Join(hostile.Run(cluster, o), excess, cluster.CheckLogs())
	return errors.Join(err, cluster.Close(err != nil))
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
