package cli

import (
	"context"
	"fmt"
	"strings"

	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/site/damagemod"
)

func nodeStatusCommand() command.Command {
	return command.Command{
		Name: "node status", Args: "[--json]", Summary: "show the status of a running node and its site",
		Help: `Shows the site's members and leader, the link to the parent, capture, detection and backlogs, as this node sees them.

    fengsui node status` + command.NodeFlagsHelp,
		Run: runNodeStatus,
	}
}

func runNodeStatus(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	c, err := f.ParseAndDial(args, 0, 0, "")
	if err != nil {
		return err
	}
	s, err := c.Status(ctx)
	if err != nil {
		return err
	}
	if *f.JSON {
		return command.PrintJSON(e.Stdout, s)
	}
	leader := s.Cluster.Leader
	if leader == "" {
		leader = "none"
	}
	lines := []any{
		"node", fmt.Sprintf("%s/%s %s, version %s, process %d", s.Site, s.Node, s.SiteName, s.Version, s.PID),
		"state", fmt.Sprintf("%s, started %s", s.State, command.When(s.Started)),
		"address", fmt.Sprintf("%s (others use %s)", s.Listen, s.Advertise),
		"site", fmt.Sprintf("leader %s, applied index %d in term %d", leader, s.Cluster.Index, s.Cluster.Term),
		"parent", parentLine(s.Parent, s.Node),
		"detection", fmt.Sprintf("%d signatures, %d Sigma rules, %d indicators, %d blocked, %d scenarios",
			s.Detection.Signatures, s.Detection.Sigma, s.Detection.Indicators, s.Detection.Blocked, s.Detection.Scenarios),
		"built-in", detectionmod.BuiltinState(s.Detection.Builtin),
		"alerts", fmt.Sprintf("%d raised, %d folded, %d committed, %d waiting, %d on disk without quorum, %d shed", s.Pipeline.Alerts, s.Pipeline.Folded, s.Pipeline.Committed, s.Pipeline.Queued, s.Pipeline.Spooled, s.Pipeline.Shed),
		"key", s.Certificate.Fingerprint + ", certificate until " + command.When(s.Certificate.NotAfter),
	}
	for i, r := range s.Roots {
		name := "root"
		if i > 0 {
			name = "old root"
		}
		lines = append(lines, name, r.Fingerprint+", believed until "+command.When(r.Until))
	}
	if s.ConsoleNote != "" {
		lines = append(lines, "console", "no pages, only the API at "+s.Console+"; "+s.ConsoleNote)
	} else if s.Console != "" {
		lines = append(lines, "console", s.Console)
	}
	if s.ReadOnly != "" {
		lines = append(lines, "ledger", s.ReadOnly+"; alerts wait on this node")
	}
	if s.Keys != "" {
		lines = append(lines, "site keys", s.Keys)
	}
	if s.Revoked != "" {
		lines = append(lines, "revoked", s.Revoked)
	}
	if s.Parent != nil {
		if s.Parent.Advice != nil {
			lines = append(lines, "to do", s.Parent.Advice.EN)
		}
		for _, w := range s.Parent.Waits {
			lines = append(lines, "waits", w)
		}
	}
	for _, p := range s.Restarts {
		lines = append(lines, "panicked", fmt.Sprintf("%s, %d times: %s; it goes on. Report it with this node's log", p.Part, p.Times, p.Why))
	}
	for _, l := range s.Halted {
		lines = append(lines, "halted", l+": its records were changed on the way here (fengsui help ledger resume)")
	}
	lines = append(lines, damagemod.StatusLines(s.Damage)...)
	lines = append(lines, "history", historyLine(s.History))
	lines = append(lines, eventLines(s.Events)...)
	for _, t := range s.Share {
		lines = append(lines, "shared", strings.TrimSuffix(fmt.Sprintf("%s (%s): %d sent, %d refused, %d missed; %s", t.Name, t.Type, t.Sent, t.Refused, t.Missed, t.Error), "; "))
	}
	if err := command.Pairs(e.Stdout, append(lines, loadLines(s)...)...); err != nil {
		return err
	}
	t := terminal.NewTable("", "member", "address", "votes", "alive", "leads")
	for _, n := range s.Cluster.Nodes {
		t.Row(" ", n.Name, n.Addr, command.YesNo(n.Voter), command.YesNo(n.Alive), command.YesNo(n.Leader))
	}
	for _, s := range s.Capture {
		lost := fmt.Sprintf("%d dropped", s.Dropped)
		if s.Outages > 0 {
			lost += fmt.Sprintf(", away %d times", s.Outages)
		}
		t.Row(" ", s.Name, s.Kind, s.State, fmt.Sprintf("%d packets", s.Packets), strings.TrimSpace(lost+" "+s.Error))
	}
	for _, in := range s.Inputs {
		t.Row(" ", in.Name, strings.Join(append([]string{in.Type}, in.Listens...), " "), in.State, fmt.Sprintf("%d lines", in.Lines), inputNotes(in))
	}
	err = t.Print(e.Stdout)
	printRefused(e.Stdout, s.Inputs)
	printUnreadable(e.Stdout, s.Inputs)
	command.PrintBlindSpots(e.Stdout, s.BlindSpots, "en")
	return err
}

func parentLine(p *api.ParentStatus, node string) string {
	switch {
	case p == nil:
		return "none: this is the top of the tree"
	case p.Connected:
		return fmt.Sprintf("%s, connected to %s for %s", p.Site, p.Addr, command.Since(p.Since))
	case p.Holder != "" && p.Holder != node:
		return fmt.Sprintf("%s, held by %s", p.Site, p.Holder)
	case p.Since.IsZero() || p.Holder == "":
		return fmt.Sprintf("%s, not connected: %s", p.Site, p.Error)
	}
	return fmt.Sprintf("%s, not connected for %s: %s", p.Site, command.Since(p.Since), p.Error)
}

// inputNotes says what an operator should look at.
func inputNotes(in api.InputStatus) string {
	notes := []string{fmt.Sprintf("%d senders", in.Count)}
	for _, n := range []struct {
		count uint64
		what  string
	}{{in.Shed, "dropped"}, {in.Cut, "cut"}, {in.Malformed, "malformed"}, {in.Unread, "not understood"}} {
		if n.count > 0 {
			notes = append(notes, fmt.Sprintf("%d %s", n.count, n.what))
		}
	}
	if in.Error != "" {
		notes = append(notes, in.Error)
	}
	return strings.Join(notes, ", ")
}

// historyLine says how much there is and how long it fits.
func historyLine(h api.HistoryStatus) string {
	line := fmt.Sprintf("%d segments, %d of %d MB", h.Segments, h.Bytes>>20, h.Quota>>20)
	if h.Days >= 0 {
		line += fmt.Sprintf(", %d days fit", h.Days)
	}
	if h.Missing > 0 {
		line += fmt.Sprintf(", %d still to be fetched", h.Missing)
	}
	for _, p := range h.Parts {
		if p.Waits {
			line += fmt.Sprintf("; %s has %d MB of it, its share is %d MB: it was told to wait", p.Site, p.Bytes>>20, p.Share>>20)
		}
	}
	for _, more := range []string{h.Alarm, h.Error} {
		if more != "" {
			line += "; " + more
		}
	}
	return line
}

// eventLines are the books of events.
func eventLines(s api.EventsStatus) (out []any) {
	line := fmt.Sprintf("%d taken, %d of %d MB of the journal wait for the store", s.Taken, s.Bytes>>20, s.BytesMost>>20)
	var shed uint64
	for _, n := range s.Shed {
		shed += n
	}
	if shed > 0 {
		line += fmt.Sprintf(", %d shed", shed)
	}
	if s.Error != "" {
		line += "; " + s.Error
	}
	out = append(out, "events", line)
	for _, a := range s.Classes {
		line := fmt.Sprintf("%s: %d taken = %d stored + %d waiting + %d refused + %d missed, kept for %d days", a.Class, a.Taken, a.Stored, a.Waiting, a.Refused, a.Missed, a.Days)
		if a.Error != "" {
			line += "; " + a.Error
		}
		out = append(out, "stored", line)
	}
	if c := s.Copies; c != nil {
		line := fmt.Sprintf("%d logs wait for a second node, %d were never copied, %d MB here; %s", c.Waiting, c.Uncopied, c.Bytes>>20, c.Error)
		out = append(out, "copies", strings.TrimSuffix(line, "; "))
	}
	return out
}

// loadLines tell about limits and evidence, where there are any.
func loadLines(s api.Status) (out []any) {
	if l := s.Load; l.CPULimit > 0 || l.MemoryLimit > 0 || l.Level > 0 {
		share := func(v, limit float64) string {
			if limit == 0 {
				return fmt.Sprintf("%.1f %%", v)
			}
			return fmt.Sprintf("%.1f %% (limit %g %%)", v, limit)
		}
		out = append(out, "load", fmt.Sprintf("level %d, processors %s, memory %s, shed %d bytes of payload and %d flows",
			l.Level, share(l.CPU, l.CPULimit), share(l.Memory, l.MemoryLimit), l.CutBytes, l.Flows))
	}
	if l := s.Load; l.GaveWay > 0 {
		out = append(out, "memory", fmt.Sprintf("%d of %d MB held for traffic; it was full: flows gave way %d times, with %d MB", l.Held>>20, l.HeldMost>>20, l.GaveWay, l.GaveBytes>>20))
	}
	if ev := s.Evidence; ev != nil {
		out = append(out, "evidence", strings.TrimSpace(fmt.Sprintf("%d files, %d bytes, %d not kept %s", ev.Files, ev.Bytes, ev.NotKept, ev.Error)))
	}
	return out
}
