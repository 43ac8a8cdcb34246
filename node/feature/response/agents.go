package response

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"fengsui/node/feature/agent/protocol"
	"fengsui/node/feature/hosts"
	"fengsui/node/feature/response/driver"
	"fengsui/node/storage/docstore"
)

// Hosts isolates hosts from the network through the site's own endpoint agents. Hold isolates a host on behalf of a
// response action, ReleaseHold undoes that, and IsHeld reports whether such an isolation is in effect. An isolation
// that a user has ordered directly is not affected.
type Hosts interface {
	Hold(ctx context.Context, host string, i hosts.Isolation) error
	ReleaseHold(ctx context.Context, host string) error
	IsHeld(host string) (bool, error)
}

// Agents returns a function that executes response commands through the site's endpoint agents, so that the agents can
// be driven like any other response device, such as a firewall. The commands are those of the "agent" device profile:
// "isolate HOST DURATION", "release HOST" and "isolated HOST".
func Agents(hosts Hosts) driver.Agents {
	return func(ctx context.Context, words []string) (string, error) {
		answer, err := runAgentCommand(ctx, hosts, words)
		if errors.Is(err, docstore.ErrUnknown) || errors.Is(err, docstore.ErrInvalid) {
			return "", fmt.Errorf("%w: %w", driver.ErrRefused, err)
		}
		return answer, err
	}
}

func runAgentCommand(ctx context.Context, agents Hosts, words []string) (string, error) {
	switch {
	case len(words) == 3 && words[0] == "isolate":
		duration, _ := time.ParseDuration(words[2]) // an invalid duration gives zero, which is refused
		return "", agents.Hold(ctx, words[1], hosts.Isolation{
			Until: time.Now().Add(min(duration, protocol.IsolationMax)),
			// The reason means "automated response".
			Reason: "联动处置",
		})
	case len(words) == 2 && words[0] == "release":
		return "", agents.ReleaseHold(ctx, words[1])
	case len(words) == 2 && words[0] == "isolated":
		isolated, err := agents.IsHeld(words[1])
		return strconv.FormatBool(isolated), err
	}
	return "", docstore.Invalidf("agents support only isolate, release and isolated")
}
