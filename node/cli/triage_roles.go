package cli

import (
	"fmt"
	"slices"
	"strings"

	"fengsui/node/soc/triage"
)

// withName puts the name of an asset behind its address.
func withName(address, asset string) string {
	if address == "" || asset == "" {
		return address
	}
	return address + " (" + asset + ")"
}

func outcomeText(r triage.Roles) string {
	if r.Outcome == "" || r.HTTPStatus == 0 {
		return string(r.Outcome)
	}
	return fmt.Sprintf("%s (HTTP %d)", r.Outcome, r.HTTPStatus)
}

func groupOutcome(g *triage.Group) string {
	if g.OutcomeFrom != "" {
		return fmt.Sprintf("%s (followed by %s)", g.Outcome, g.OutcomeFrom)
	}
	return outcomeText(g.Roles)
}

// addressesOf lists what acts have blocked or isolated.
func addressesOf(done []triage.Receipt) string {
	var list []string
	for _, r := range done {
		if r.Address != "" && !slices.Contains(list, r.Address) {
			list = append(list, r.Address)
		}
	}
	return strings.Join(list, ", ")
}
