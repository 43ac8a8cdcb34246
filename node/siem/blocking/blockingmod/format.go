package blockingmod

import (
	"fmt"
	"slices"
	"strings"

	"fengsui/node/module/command"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
)

// FormatOutcome returns the state of a block or an isolation in the user's language.
func FormatOutcome(f *command.Flags, o blockstate.Outcome) string {
	if f.Env.Lang() == "zh" {
		return o.Describe().ZH
	}
	return o.Describe().EN
}

// FormatBlock returns the line that says whether an address is blocked.
func FormatBlock(f *command.Flags, address string, o blockstate.Outcome) string {
	if o.State == "" {
		return f.Sprintf("block of %s: no order or block list is to block it\n", address)
	}
	return f.Sprintf("block of %s: %s\n", address, FormatOutcome(f, o))
}

func formatOrderList(f *command.Flags, list blocking.OrderList, isDetailed bool) string {
	var b strings.Builder
	if a := list.Address; a != nil {
		if a.Outcome.State == "" && len(a.StillListed) > 0 {
			b.WriteString(f.Sprintf("block of %s: only by block lists of the sites below\n", a.Address))
		} else {
			b.WriteString(FormatBlock(f, a.Address, a.Outcome))
		}
		// Otherwise the one order or list below says the same.
		if list.Total+len(list.Lists) != 1 || len(list.Orders) == 1 && list.Orders[0].Target != a.Address {
			b.WriteString(formatEffects(f, a.Effects, true /* isDetailed */))
		}
		b.WriteString(formatRemains(f, a.Lifting) + formatStillListed(f, a.StillListed))
		for _, traffic := range a.NotStopped {
			b.WriteString(f.Sprintf("  not stopped: %s\n", command.OneLine(f.Env.Message(traffic))))
		}
		b.WriteString("\n")
	}
	if list.Total > 0 || len(list.Lists) == 0 {
		b.WriteString(f.Sprintf("orders: %d of %d\n", len(list.Orders), list.Total) + FormatOrders(f, list.Orders, isDetailed))
	}
	if list.Total > 0 && len(list.Lists) > 0 {
		b.WriteString("\n")
	}
	if len(list.Lists) > 0 {
		b.WriteString(f.Sprintf("block lists: %d\n", len(list.Lists)))
	}
	for _, l := range list.Lists {
		b.WriteString("\n" + formatList(f, &l) + formatEffects(f, l.Effects, isDetailed) + formatRemains(f, l.Lifting))
	}
	return b.String()
}

func formatList(f *command.Flags, l *blocking.ListStatus) string {
	what := f.Sprintf("entries: %d", l.Entries)
	if l.Entry != "" {
		what = f.Sprintf("%s in line %d", l.Entry, l.Line)
	}
	if !l.Until.IsZero() {
		what = f.Sprintf("%s until %s", what, command.FormatTime(l.Until))
	}
	heading := fmt.Sprintf("%s/%s  %s  %s", l.Issuer, l.Name, what, FormatOutcome(f, l.Outcome))
	issued := f.Sprintf("%s  version %d issued by %s", command.FormatTime(l.At), l.Version, l.Issuer)
	return command.OneLine(heading) + "\n  " + command.OneLine(strings.TrimSpace(issued+"  "+l.Reason)) + "\n"
}

// formatEffects returns a line for each site, and one for each place that keeps a site from being in force. Unless
// isDetailed is set, it leaves out the sites that are.
func formatEffects(f *command.Flags, effects []blockstate.Effect, isDetailed bool) string {
	var b strings.Builder
	for _, e := range effects {
		if e.Outcome.State == blockstate.OutcomeInForce && !isDetailed {
			continue
		}
		state := FormatOutcome(f, e.Outcome)
		namesPlaces := e.Outcome.State == blockstate.OutcomePartial ||
			slices.ContainsFunc(e.Places, func(p blockstate.Place) bool { return p.EndsEarly })
		if !namesPlaces {
			state += "  " + f.Env.Message(e.Explain())
		}
		fmt.Fprintf(&b, "  %s  %s\n", e.Site, command.OneLine(strings.TrimSpace(e.Target+"  "+state)))
		for _, p := range e.Places {
			if namesPlaces && (p.State != blockstate.InForce || p.Partial || p.EndsEarly) {
				line := fmt.Sprintf("%s %s  %s  %s", f.T(p.Kind), p.Name, nameState(f, p.State), f.Env.Message(p.Detail))
				b.WriteString("    " + command.OneLine(strings.TrimSpace(line)) + "\n")
			}
		}
	}
	return b.String()
}

func formatStillListed(f *command.Flags, lists []orders.StillListed) string {
	var b strings.Builder
	for _, l := range lists {
		line := f.Sprintf("%s stays blocked by the block list %s of %s", orders.FormatLabel(l.Targets), l.Name, l.Issuer)
		fmt.Fprintf(&b, "  %s  %s\n", l.Site, command.OneLine(line))
	}
	return b.String()
}

// formatRemains returns a line for each site that still has a block or an isolation that has ended, and names the places.
func formatRemains(f *command.Flags, effects []blockstate.Effect) string {
	var b strings.Builder
	for _, e := range effects {
		var names []string
		for _, p := range e.Places {
			if p.Holds() || p.State == blockstate.Unconfirmed || p.State == blockstate.Pending {
				names = append(names, p.Name)
			}
		}
		line := fmt.Sprintf("%s  %s (%s)", e.Target, f.T("has not reported the end yet"), strings.Join(names, ", "))
		fmt.Fprintf(&b, "  %s  %s\n", e.Site, command.OneLine(strings.TrimSpace(line)))
	}
	return b.String()
}
