package watchdog

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// goroutine is an entry in the output of runtime.Stack.
type goroutine struct {
	state  string // such as "sync.Mutex.Lock" or "select (durable)"
	bubble string // "": none
	stack  string
}

var (
	statePattern  = regexp.MustCompile(`^goroutine [^\[]*\[([^,\]]*)`)
	bubblePattern = regexp.MustCompile(`^goroutine .*synctest bubble (\d+)`)
	// callerPattern matches a function outside the standard library: its path begins with a domain.
	callerPattern = regexp.MustCompile(`(?m)^([\w-]+\.[\w.-]+/.*)\(.*\)$`)
)

func parseGoroutines(stacks string) (all []goroutine) {
	for stack := range strings.SplitSeq(stacks, "\n\n") {
		all = append(all, goroutine{submatch(statePattern, stack), submatch(bubblePattern, stack), stack})
	}
	return all
}

func submatch(pattern *regexp.Regexp, text string) string {
	if match := pattern.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ""
}

func (g goroutine) waitsForLock() bool { return strings.Contains(g.state, "Mutex") }

func (g goroutine) isAtWork() bool {
	return g.state == "running" || g.state == "runnable" || g.state == "syscall"
}

// findBlockers returns the goroutines that stop the clock of a bubble, or nil if one of its goroutines is at work.
func findBlockers(all []goroutine, bubble string) (blockers []goroutine) {
	waits := []string{"sync.", "chan ", "select", "IO wait", "syscall"}
	for _, g := range all {
		switch {
		case g.bubble != bubble || strings.Contains(g.state, "(durable)"):
		case slices.ContainsFunc(waits, func(prefix string) bool { return strings.HasPrefix(g.state, prefix) }):
			blockers = append(blockers, g)
		default:
			return nil
		}
	}
	return blockers
}

const useRealTime = "Run the test in real time: pass kafkatest.RealTime to Seeds, or leave out synctest.Test."

// explain returns the cause of a hang, the way out, and the stack that shows it.
func explain(blockers []goroutine) string {
	g := blockers[max(slices.IndexFunc(blockers, func(g goroutine) bool { return !g.waitsForLock() }), 0)]
	caller := submatch(callerPattern, g.stack)
	var cause string
	switch {
	case g.state == "IO wait":
		cause = "a goroutine waits for a socket or a pipe. Give clients ClientOptions or Dial of the cluster, " +
			"if they lack it. Otherwise virtual time does not fit the application.\n" + useRealTime
	case !g.waitsForLock():
		cause = "a goroutine waits for a system call, or for a channel from outside the test.\n" + useRealTime
	case strings.Contains(caller, "/sarama."):
		cause = "sarama holds a mutex while it waits for the network, so it does not work in virtual time.\n" +
			useRealTime
	case strings.Contains(caller, "/kafka-go"):
		cause = "kafka-go holds a mutex while it waits for the network, so it does not work in virtual time.\n" +
			useRealTime
	case strings.Contains(caller, "/franz-go/") && !hasSynctestsTag:
		cause = "franz-go waits for a mutex.\nRun \"go test -tags synctests\", which gives it other locks."
	default:
		cause = "a goroutine waits for a mutex, and its holder waits for time, or never unlocks it.\n" + useRealTime
	}
	return fmt.Sprintf("%s\nThe clock of testing/synctest cannot advance during this wait:\n\n%s", cause, g.stack)
}
