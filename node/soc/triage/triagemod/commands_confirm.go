package triagemod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/soc/triage"
)

// confirmDecision prompts the user before a decision about alert groups is sent, if the decision creates an order. An
// order blocks an address, isolates a host or suppresses a rule's alerts. The prompt shows the affected addresses, or
// the scope of the suppression (d.Suppress): the same source, the same target, or the same pair of them.
func confirmDecision(ctx context.Context, f *command.Flags, c *api.Client, d *triage.Decision) error {
	switch {
	case !f.WillPrompt() || !d.CreatesOrder():
		return nil
	// The node isolates one of the site's own addresses only if d.Confirm lists it. With an empty list, a prompt is
	// pointless: the node refuses the request, and its error names the address.
	case d.Verb == triage.Isolate && len(d.Confirm) == 0:
		return nil
	case d.Verb != triage.Block && d.Verb != triage.Isolate:
		return f.Confirm("The rules of %d groups will raise no more alerts for the same %s for %d hours.",
			len(d.Groups), command.Word(d.Suppress), cmp.Or(d.Hours, triage.SuppressHours))
	}
	var lines []string
	for _, id := range d.Groups {
		found, err := GetAlertGroup.Call(ctx, c, IDInput{ID: string(id)})
		if err != nil {
			return err
		}
		if line := describeEffect(f, d, &found.Group); !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return f.Confirm("%s", strings.Join(lines, "\n"))
}

func describeEffect(f *command.Flags, d *triage.Decision, g *triage.Group) string {
	address := d.AddressIn(g)
	hours := cmp.Or(d.Hours, triage.BlockHours)
	switch address {
	case "":
		return f.Sprintf("The group %s names no such address and will be skipped.", g.ID)
	case g.Attacker:
		address = command.WithAssetName(address, g.AttackerAsset)
	case g.Victim:
		address = command.WithAssetName(address, g.VictimAsset)
	}
	if d.Verb == triage.Isolate {
		return f.Sprintf("Site %s will cut the host %s off the network for %d hours.", g.Origin, address, hours)
	}
	return f.Sprintf("Site %s will block all traffic of %s for %d hours.", g.Origin, address, hours)
}

// declareDurationFlag declares --duration, which is stored as whole hours.
func declareDurationFlag(f *command.Flags, hours *int) {
	f.Var((*wholeHours)(hours), "duration", "how long a block or suppression lasts")
	f.SetKind(uservalue.Duration, "duration")
}

// wholeHours is a duration of at least one hour.
type wholeHours int

func (h *wholeHours) String() string { return fmt.Sprintf("%dh", int(*h)) }

func (h *wholeHours) Set(text string) error {
	hours, err := uservalue.ParseDurationIn(text, time.Hour)
	if err != nil || hours < 1 {
		return errors.New("want whole hours, such as 48h")
	}
	*h = wholeHours(hours)
	return nil
}
