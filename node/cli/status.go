package cli

import (
	"cmp"
	"context"
	"io"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/feature/remotemgmt"
	"fengsui/node/feature/remotemgmt/remotemgmtmod"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/site/damagemod"
	"fengsui/node/site/tree/treemod"
)

func nodeStatusCommand() command.Command {
	return command.Command{
		Name: "node status", Args: "[--site SITE] [--watch] [--json]", Summary: "show the status of a running node and its site",
		Help: `Shows the site's members and leader, the link to the parent, capture, detection and backlogs, as this node sees them.
--watch prints it again whenever it changes, until Ctrl-C.
--site shows every node of a site below, if that site allows it (fengsui uplink allow).

    fengsui node status` + command.NodeFlagsHelp,
		Run: runNodeStatus,
	}
}

func runNodeStatus(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	watch := f.Bool("watch", false, "go on until interrupted")
	site := remotemgmtmod.SiteFlag(f)
	// Declare that with --watch the command prints until it is interrupted. That affects the output formats it accepts.
	f.Stream("watch")
	c, err := f.ParseAndDial(args, 0 /* minArgs */, 0 /* maxArgs */, "" /* argsUsage */)
	if err != nil {
		return err
	}
	if *site != "" {
		if *watch {
			return command.Usagef("--site does not go with --watch")
		}
		return printSiteStatus(ctx, f, c, *site)
	}
	show := func(w io.Writer) error {
		s, err := c.Status(ctx)
		if err != nil {
			return err
		}
		if *f.JSON {
			return command.PrintJSON(w, s)
		}
		return printStatus(e, w, s)
	}
	if *watch {
		return treemod.Watch(ctx, f, time.Second, show)
	}
	return show(e.Stdout)
}

func printSiteStatus(ctx context.Context, f *command.Flags, c *api.Client, site string) error {
	in := remotemgmtmod.SiteReportInput{Site: site, Section: remotemgmt.SectionStatus}
	_, err := remotemgmtmod.PrintReports(ctx, f, c, in, func(r remotemgmt.NodeReport) error {
		if r.Status == nil {
			return nil
		}
		return printStatus(f.Env, f.Env.Stdout, *r.Status)
	})
	return err
}

// alertsLine formats the alert counters. "folded" counts the repeats that were aggregated, and "shed" counts the alerts
// that were dropped.
//
// Spooled alerts wait on disk, usually because the site has no quorum. They can also be spooled while the site has a
// leader, for example if its disk is full. The line then does not mention the quorum.
func alertsLine(e command.Env, s api.Status) string {
	p := s.Pipeline
	disk := e.T("on disk without quorum")
	// s.ReadOnly holds the reason why the ledger (the site's replicated state) accepts no writes, or "".
	ledgerIsReadOnly := s.ReadOnly != ""
	if s.Cluster.Leader != "" && (p.Spooled > 0 || ledgerIsReadOnly) {
		disk = e.T("on disk")
	}
	return e.Sprintf("%d raised, %d folded, %d committed, %d waiting, %d %s, %d shed", p.Alerts, p.Aggregated,
		p.Committed,
		p.Queued, p.Spooled, disk, p.Shed)
}

// storageLines says why the ledger is read-only, and which disks of the site are at fault.
func storageLines(e command.Env, s api.Status) (lines []any) {
	// A node whose disk is down sends its alerts straight to the leader, if there is one.
	sendsAlerts := s.Partial && s.Pipeline.Queued == 0
	switch {
	case s.ReadOnly == "":
	case sendsAlerts:
		lines = append(lines, "ledger", e.Message(s.ReadOnly))
	default:
		lines = append(lines, "ledger", e.Sprintf("%s; alerts wait on this node", e.Message(s.ReadOnly)))
	}
	for _, n := range s.Cluster.Nodes {
		if n.DiskProblem != "" {
			lines = append(lines, "disk", terminal.Clean(e.Message(n.DiskProblem)))
		}
	}
	if s.Partial {
		lines = append(lines, "", e.T("inputs, stores and limits are not shown until this node's disk is back"))
	}
	return lines
}

// printStatus prints the status as pairs of a label and a text, followed by a table. e.T translates a fixed text into
// the user's language, and e.Message translates a message from the node. command.Word marks a value for translation.
func printStatus(e command.Env, w io.Writer, s api.Status) error {
	leader := cmp.Or(s.Cluster.Leader, e.T("none"))
	if s.Partial {
		leader = e.T("unknown") // the other nodes may have one
	}
	lines := []any{
		"node", e.Sprintf("%s/%s %s, version %s, process %d", s.Site, s.Node, s.SiteName, s.Version, s.PID),
		"state", e.Sprintf("%s, started %s", command.Word(s.State), command.FormatTime(s.Started)),
		"address", e.Sprintf("%s (others use %s)", s.Listen, s.Advertise),
		"site", e.Sprintf("leader %s, applied index %d in term %d", leader, s.Cluster.Index, s.Cluster.Term),
		"parent", parentLine(e, s.Parent, s.Node),
		// Blocked counts the entries of the block lists that are in force.
		"detection", e.Sprintf("%d signatures, %d Sigma rules, %d indicators, %d blocked, %d scenarios",
			s.Detection.CountSignatures(), s.Detection.CountSigma(), s.Detection.Indicators, s.Detection.Blocked,
			s.Detection.Scenarios),
		"built-in", command.Word(detectionmod.BuiltinState(s.Detection.Builtin)),
		"alerts", alertsLine(e, s),
		"key", e.Sprintf("%s, certificate until %s", s.Certificate.Fingerprint,
			command.FormatTime(s.Certificate.NotAfter)),
	}
	// The current root certificate comes first, followed by earlier ones that are still trusted.
	for i, r := range s.Roots {
		name := "root"
		if i > 0 {
			name = "old root"
		}
		lines = append(lines, name, e.Sprintf("%s, trusted until %s", r.Fingerprint, command.FormatTime(r.Until)))
	}
	// ConsoleNote, ReadOnly, KeyProblem, ClockProblem and Revoked each hold a message about a problem, or "" if there
	// is none.
	if s.ConsoleNote != "" {
		lines = append(lines,
			"console", e.Sprintf("no pages, only the API at %s; %s", s.Console, e.Message(s.ConsoleNote)))
	} else if s.Console != "" {
		lines = append(lines, "console", s.Console)
	}
	lines = append(lines, storageLines(e, s)...)
	if s.KeyProblem != "" {
		lines = append(lines, "site keys", e.Message(s.KeyProblem))
	}
	if s.ClockProblem != "" {
		lines = append(lines, "clock", e.Message(s.ClockProblem))
	}
	if s.OldRelease != "" {
		lines = append(lines, "too old", terminal.Clean(e.Message(s.OldRelease)))
	}
	if s.Revoked != "" {
		lines = append(lines, "revoked", e.Message(s.Revoked))
	}
	if s.Parent != nil {
		if s.Parent.Advice != nil {
			lines = append(lines, "to do", s.Parent.Advice.In(e.Lang()))
		}
		// Each entry names a class of records that the parent is not accepting, and gives the reason.
		for _, reason := range s.Parent.BlockedClasses {
			lines = append(lines, "waits", e.Message(reason))
		}
	}
	for _, p := range s.Restarts {
		if p.Errors == p.Times {
			lines = append(lines, "restarted", e.Sprintf("%s, %d times, last at %s: %s",
				p.Service, p.Times, command.FormatTime(p.Last), e.Message(p.Reason)))
			continue
		}
		lines = append(lines,
			"panicked",
			e.Sprintf("%s, %d times: %s; it goes on. Report it with this node's log", p.Service, p.Times, p.Reason))
	}
	for _, j := range s.FailingJobs {
		lines = append(lines, "failing job", e.Sprintf("%s: %d failures since %s: %s",
			e.Message(j.Name), j.Failures, command.FormatTime(j.Since), e.Message(j.Error)))
	}
	for _, l := range s.HaltedStreams {
		lines = append(lines,
			"halted", e.Sprintf("%s: its records were changed on the way here (fengsui help ledger resume)", l))
	}
	lines = append(lines, damagemod.StatusLines(e, s.Damage)...)
	if !s.Partial {
		lines = append(lines, "history", historyLine(e, s.History))
		lines = append(lines, eventLines(e, s.Events)...)
	}
	if m := s.Memory; m.BudgetBytes > 0 {
		lines = append(lines, "memory", e.Sprintf("%d MiB; full tables take %d MiB of a budget of %d MiB",
			m.TotalBytes>>20, m.AssignedBytes>>20, m.BudgetBytes>>20))
	}
	lines = append(lines, limitLines(e, s.Limits)...)
	// Forwarding lists the external targets to which the node forwards data. "missed" counts the records that were
	// deleted before the target could receive them.
	for _, t := range s.Forwarding {
		lines = append(lines,
			"shared",
			e.Sprintf("%s (%s): %d sent, %d refused, %d missed", t.Name, t.Type, t.Sent, t.Refused, t.Missed)+
				messageSuffix(e, t.Error))
	}
	if err := command.PrintPairs(w, append(lines, loadLines(e, s)...)...); err != nil {
		return err
	}
	// One table lists the cluster members, the capture sources and the log inputs. Its headings describe only the
	// members, and its empty first column indents the rows.
	t := terminal.NewTable("", "member", "address", "votes", "alive", "leads")
	for _, n := range s.Cluster.Nodes {
		alive := any(command.YesNo(n.Alive))
		if n.Alive && !n.IsWorking() {
			alive = command.Word("cannot write")
		}
		t.Row(" ", n.Name, n.Addr, command.YesNo(n.Voter), alive, command.YesNo(n.Leader))
	}
	for _, src := range s.Capture {
		lost := e.Sprintf("%d dropped", src.Dropped)
		if src.Outages > 0 {
			lost += e.Sprintf(", away %d times", src.Outages)
		}
		t.Row(" ", src.Name, command.Word(src.Kind), command.Word(src.State), e.Sprintf("%d packets", src.Packets),
			strings.TrimSpace(lost+" "+e.Message(src.Error)))
	}
	for _, in := range s.Inputs {
		t.Row(" ", in.Name, strings.Join(append([]string{in.Type}, in.Listens...), " "), command.Word(in.State),
			e.Sprintf("%d lines", in.Lines), inputNotes(e, in))
	}
	err := t.Print(w)
	printRefused(w, s.Inputs)
	printUnreadable(w, s.Inputs)
	// Blind spots are the reasons why this node may miss attacks.
	command.PrintBlindSpots(w, s.BlindSpots, e.Lang())
	return err
}

func parentLine(e command.Env, p *api.ParentStatus, node string) string {
	switch {
	case p == nil:
		return e.T("none: this is the top of the tree")
	case p.Connected && p.Files != nil:
		return e.Sprintf("%s, by files, the last written at %s", p.Site, command.FormatTime(p.Files.Written))
	case p.Connected:
		return e.Sprintf("%s, connected to %s for %s", p.Site, p.Addr, command.FormatAge(p.Since))
	// UplinkNode is the node of this site that maintains the link to the parent.
	case p.UplinkNode != "" && p.UplinkNode != node:
		return e.Sprintf("%s, link runs on node %s", p.Site, p.UplinkNode)
	case p.Since.IsZero() || p.UplinkNode == "":
		return e.Sprintf("%s, not connected: %s", p.Site, e.Message(p.Error))
	}
	return e.Sprintf("%s, not connected for %s: %s", p.Site, command.FormatAge(p.Since), e.Message(p.Error))
}

// inputNotes summarises an input's senders, losses and errors. "cut" lines were truncated for being too long.
func inputNotes(e command.Env, in api.InputStatus) string {
	notes := []string{e.Sprintf("%d senders", in.SenderCount)}
	for _, n := range []struct {
		count uint64
		what  string
	}{{in.Shed, "dropped"}, {in.Cut, "cut"}, {in.Malformed, "malformed"}, {in.Unparsed, "not understood"}} {
		if n.count > 0 {
			notes = append(notes, e.Sprintf("%d %s", n.count, command.Word(n.what)))
		}
	}
	if in.Refused > 0 {
		notes = append(notes, e.Sprintf("%d refused by allow (last: %s)", in.Refused, in.LastRefused))
	}
	if in.Error != "" {
		notes = append(notes, e.Message(in.Error))
	}
	return strings.Join(notes, e.T(", "))
}

// historyLine formats the size of the archived history, and how many days fit in its quota.
func historyLine(e command.Env, h api.HistoryStatus) string {
	line := e.Sprintf("%d segments, %d of %d MB", h.Segments, h.Bytes>>20, h.Quota>>20)
	// Days is -1 while it is too early for an estimate.
	if h.Days >= 0 {
		line += e.Sprintf(", %d days fit", h.Days)
	}
	// Missing counts the segments (files of the archive) that this node does not have yet.
	if h.Missing > 0 {
		line += e.Sprintf(", %d still to be fetched", h.Missing)
	}
	for _, p := range h.Parts {
		// p is the part of the history that comes from the site p.Site. Waits is set if that part exceeds its share of
		// the quota, so that p.Site was told to wait before sending more.
		if p.Waits {
			line += e.Sprintf("; %s has %d MB of it, its share is %d MB: it was told to wait", p.Site, p.Bytes>>20,
				p.Share>>20)
		}
	}
	return line + messageSuffix(e, h.Alarm) + messageSuffix(e, h.Error)
}

// messageSuffix returns a translated message of the node, to be appended to a line, or "" if message is empty.
func messageSuffix(e command.Env, message string) string {
	if message == "" {
		return ""
	}
	return e.T("; ") + e.Message(message)
}

// eventLines formats the event counters. The node first writes the events that it has accepted ("taken") to a journal
// on its disk, and delivers them from there to the event store.
//
// "shed" events were dropped for lack of space, and "refused" events were rejected by the store. "missed" events were
// lost from the journal through disk damage. "lost" events were lost by the store after it had accepted them.
func eventLines(e command.Env, s api.EventsStatus) (out []any) {
	var waiting, shed uint64
	for _, class := range s.Classes {
		waiting += class.Waiting
	}
	line := e.Sprintf("%d taken, %d wait for the store; their journal files take %d of %d MB", s.Taken, waiting,
		s.Bytes>>20, s.BytesMax>>20)
	for _, n := range s.Shed {
		shed += n
	}
	if shed > 0 {
		line += e.Sprintf(", %d shed", shed)
	}
	out = append(out, "events", line+messageSuffix(e, s.Error))
	for _, class := range s.Classes {
		line := e.Sprintf("%s: %d taken = %d stored + %d waiting + %d refused + %d missed, kept for %d days",
			class.Class,
			class.Taken, class.Stored, class.Waiting, class.Refused, class.Missed, class.Days)
		if class.Lost > 0 {
			line = e.Sprintf(
				"%s: %d taken = %d stored + %d waiting + %d refused + %d missed + %d lost, kept for %d days",
				class.Class, class.Taken, class.Stored, class.Waiting, class.Refused, class.Missed, class.Lost,
				class.Days)
		}
		// This system's own alerts reach the store from the ledger, not through the journal.
		if class.Class == "alerts" {
			line += e.T(" (counts only alerts received from other products)")
		}
		out = append(out, "stored", line+messageSuffix(e, class.Error)+messageSuffix(e, class.Loss))
	}
	if s.BackupMissing != "" {
		out = append(out, "backed up", e.Message(s.BackupMissing))
	} else if !s.BackedUp.IsZero() {
		out = append(out, "backed up", command.FormatTime(s.BackedUp))
	}
	// In a site of several nodes, each node's logs are copied to a second node.
	if c := s.Copies; c != nil {
		line := e.Sprintf("%d logs wait for a second node, %d were never copied, %d MB here", c.Waiting, c.Uncopied,
			c.Bytes>>20)
		out = append(out, "copies", line+messageSuffix(e, c.Error))
	}
	return out
}

// loadLines formats the load, memory and evidence status, where there is any to report. The load level is the degree of
// load shedding. At level 0, all traffic is inspected.
func loadLines(e command.Env, s api.Status) (out []any) {
	if l := s.Load; l.CPULimit > 0 || l.MemoryLimit > 0 || l.Level > 0 {
		percent := func(v, limit float64) string {
			if limit == 0 {
				return e.Sprintf("%.1f %%", v)
			}
			return e.Sprintf("%.1f %% (limit %g %%)", v, limit)
		}
		out = append(out, "load", e.Sprintf("level %d, processors %s, memory %s, shed %d bytes of payload and %d flows",
			l.Level, percent(l.CPU, l.CPULimit), percent(l.Memory, l.MemoryLimit), l.ShedPayloadBytes, l.ShedFlows))
	}
	// Evictions counts the times that a flow had to release memory because the limit was reached.
	if l := s.Load; l.Evictions > 0 {
		out = append(out,
			"memory", e.Sprintf("%d of %d MB held for traffic; it was full: flows gave way %d times, with %d MB",
				l.TrafficMemory>>20, l.TrafficMemoryMax>>20, l.Evictions, l.EvictedBytes>>20))
	}
	// Evidence files hold the packets behind alerts.
	if ev := s.Evidence; ev != nil {
		out = append(out,
			"evidence", strings.TrimSpace(e.Sprintf("%d files, %d of %d MiB, the oldest of %s, %d not kept %s",
				ev.Files, ev.Bytes>>20, ev.BytesMax>>20, command.FormatTime(ev.Oldest), ev.NotKept,
				e.Message(ev.Error))))
		// For each alert severity that has had files deleted, show the time since which its evidence is complete.
		for _, severity := range ev.Levels {
			if !severity.RemovedUpTo.IsZero() {
				out = append(out,
					"", e.Sprintf("%s: %d files, none deleted after %s", command.Word(severity.Level), severity.Files,
						command.FormatTime(severity.RemovedUpTo)))
			}
		}
		if ev.Displaced > 0 {
			out = append(out,
				"", e.Sprintf("%d files of open alert groups or incidents were deleted: raise evidence.bytes, or suppress noisy rules",
					ev.Displaced))
		}
	}
	return out
}
