//go:build interop

package verify

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/internal/ports"
	"odradek/streams"
)

func newRekeyedWindows() *streams.App {
	app := streams.New("rekeyed")
	countWindows(app.Stream(textTopic("left")).KeyBy("products", itself),
		streams.Tumbling(time.Second).Grace(5*time.Second)).To(textTopic("windows"))
	return app
}

func (c *cluster) startProcess(command ...string) *instanceProcess {
	p := &instanceProcess{t: c.t, command: command, app: "rekeyed", addr: c.addr, dir: c.t.TempDir()}
	printLogOnFailure(c.t, p.dir)
	c.t.Cleanup(p.cleanUp)
	p.resume()
	return p
}

// awaitMembers waits until a number of instances have tasks.
func (c *cluster) awaitMembers(group string, n int) {
	await(c.t, func() error {
		groups, err := c.admin.DescribeGroups(c.t.Context(), group)
		busy := 0
		for _, m := range groups[group].Members {
			if a, ok := m.Assigned.AsConsumer(); ok && len(a.Topics) > 1 {
				busy++
			}
		}
		if busy != n {
			return fmt.Errorf("%d members have tasks: %v", busy, err)
		}
		return nil
	})
}

// The tasks of the killed instance wait for longer than the grace period.
func TestLiveWindowsCountAllRecordsThroughKill9(t *testing.T) {
	const records = 1500
	c := useCluster(t, startBrokers(t, 1).Nodes[0].Addr)
	c.startProcess()
	killed := c.startProcess()
	c.awaitMembers("rekeyed", 2)
	ticks := time.Tick(15 * time.Millisecond)
	for i := range records {
		<-ticks
		c.write(textRecord("left", fmt.Sprint(i), fmt.Sprint("p", i%20), time.Now()))
		if i == records/4 {
			killed.kill()
		}
	}
	for i := range int32(partitions) {
		c.write(textRecord("left", keyIn(i), fmt.Sprint("last", i), time.Now().Add(time.Minute)))
	}
	await(t, func() error {
		sum := 0
		for _, r := range c.read().all("windows") {
			var start string
			var n int
			_, err := fmt.Sscan(string(r.Value), &start, &n)
			must(t, err)
			sum += n
		}
		if sum != records {
			return fmt.Errorf("%d of %d records are counted", sum, records)
		}
		return nil
	})
}

func buildExample(t *testing.T, name string) string {
	binary := filepath.Join(t.TempDir(), name)
	out, err := exec.Command("go", "build", "-C", "..", "-o", binary, "./examples/"+name).CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return binary
}

// retailDay returns a day of input for the example retail, in the order of a clock, and its results.
// Sales are up to 20 minutes behind that clock. One in a hundred is not shipped.
func retailDay(sales int) (input []*kgo.Record, revenues, alerts results) {
	const products = 20
	random, cents := rand.New(rand.NewPCG(1, 2)), map[[2]int]int{}
	price := func(product, hour int) int { return 100 + 10*product + hour }
	revenues, alerts = results{}, results{}
	for i := range sales {
		now := time.Duration(i) * 24 * time.Hour / time.Duration(sales)
		for product := 0; product < products && i%(sales/24) == 0; product++ {
			input = append(input,
				textRecord("prices", fmt.Sprint("p", product), fmt.Sprint(price(product, i/(sales/24))),
					midnight.Add(now)))
		}
		at, product := max(0, now-time.Duration(random.IntN(1200))*time.Second), random.IntN(products)
		order := skewedKey(random, i)
		input = append(input,
			textRecord("sales", order, fmt.Sprintf(`{"Product": "p%d", "Count": 2}`, product), midnight.Add(at)))
		cents[[2]int{product, int(at.Hours())}] += 2 * price(product, int(at.Hours()))
		if i%100 == 0 {
			alerts.add([]byte(order), "order ", order, " was not shipped within 4 hours")
		} else {
			input = append(input,
				textRecord("shipments", fmt.Sprint("parcel", i), fmt.Sprintf(`{"Order": %q}`, order),
					midnight.Add(now)))
		}
	}
	for key, sum := range cents {
		hour := midnight.Add(time.Duration(key[1]) * time.Hour).UTC().Format(time.RFC3339)
		revenues.add(fmt.Append(nil, "p", key[0]), fmt.Sprintf(`{"Hour":%q,"Cents":%d}`, hour, sum))
	}
	return append(input, textRecord("prices", "last", "0", midnight.Add(30*time.Hour))), revenues, alerts
}

// skewedKey returns a new key, which is in the first partition in 90 % of the cases.
func skewedKey(random *rand.Rand, n int) string {
	for isFirst := random.IntN(10) > 0; ; {
		key := fmt.Sprint("o", n, "-", random.IntN(1000))
		if (streams.Murmur2.Partition([]byte(key), partitions) == 0) == isFirst {
			return key
		}
	}
}

func TestTheRetailExampleHasTheSameResultsOnABacklogLiveAndThroughKill9(t *testing.T) {
	binary := buildExample(t, "retail")
	input, revenues, alerts := retailDay(24_000)
	live := func(c *cluster, between func(chunk int)) {
		c.awaitMembers("retail", 2)
		ticks := time.Tick(100 * time.Millisecond)
		for chunk := range 100 {
			<-ticks
			c.write(clones(input[chunk*len(input)/100 : (chunk+1)*len(input)/100])...)
			between(chunk)
		}
	}
	for name, run := range map[string]func(*cluster){
		"backlog": func(c *cluster) {
			c.write(clones(input)...)
			c.startProcess(binary)
			c.startProcess(binary)
		},
		"live": func(c *cluster) {
			c.startProcess(binary)
			c.startProcess(binary)
			live(c, func(int) {})
		},
		"kill -9": func(c *cluster) {
			both := []*instanceProcess{c.startProcess(binary), c.startProcess(binary)}
			live(c, func(chunk int) {
				if p := both[chunk/25%2]; chunk%25 == 10 {
					p.kill()
				} else if chunk%25 == 20 && chunk < 75 {
					p.resume()
				}
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := useCluster(t, startBrokers(t, 1).Nodes[0].Addr)
			c.check(c.admin.CreateTopics(t.Context(), partitions, 1, nil,
				"sales", "deliveries", "shipments", "prices", "revenues", "reorders", "alerts", "late-sales"))
			run(c)
			c.logs["revenues"], c.logs["alerts"] = newLogs()["left"], newLogs()["left"]
			c.client.AddConsumeTopics("revenues", "alerts")
			c.awaitResults("revenues", revenues)
			c.awaitResults("alerts", alerts)
		})
	}
}

func clones(records []*kgo.Record) (copies []*kgo.Record) {
	for _, r := range records {
		copies = append(copies, new(*r))
	}
	return copies
}

func freeAddress(t *testing.T) string {
	addrs, err := ports.ReserveAddrs(1)
	must(t, err)
	return addrs[0]
}

func httpGet(ctx context.Context, url, want string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	resp, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Do(req)
	if err != nil {
		return err
	}
	body, err := io.ReadAll(resp.Body)
	if !strings.Contains(string(body), want) {
		err = fmt.Errorf("%s returns %q, want %q", url, body, want)
	}
	return errors.Join(err, resp.Body.Close())
}

func TestEachInstanceOfTheLookupExampleServesAllKeysAndItsMetrics(t *testing.T) {
	binary, c := buildExample(t, "lookup"), useCluster(t, startBrokers(t, 1).Nodes[0].Addr)
	c.check(c.admin.CreateTopics(t.Context(), partitions, 1, nil, "page-views"))
	addresses, metrics := []string{freeAddress(t), freeAddress(t)}, freeAddress(t)
	c.startProcess(binary, "-address", addresses[0], "-metrics", metrics)
	c.startProcess(binary, "-address", addresses[1])
	c.awaitMembers("lookup", 2)
	for i := range int32(partitions) {
		c.produce("page-views", keyIn(i), keyIn(i))
		for _, address := range addresses {
			await(t, func() error { return httpGet(t.Context(), "http://"+address+"/views/"+keyIn(i), "2\n") })
		}
	}
	must(t, httpGet(t.Context(), "http://"+metrics+"/metrics", `streams_watermark_seconds{app="lookup"`))
}
