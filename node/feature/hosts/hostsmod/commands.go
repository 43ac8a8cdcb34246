package hostsmod

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/feature/agent/baseline"
	"fengsui/node/feature/hosts"
	"fengsui/node/module/command"
)

type hostAction = func(context.Context, *api.Client) error

// hostCommand returns a "host" subcommand that calls a node. The words of usage before the first flag are its required
// arguments. declareFlags adds the flags and returns the action.
func hostCommand(name, usage, summary, help string, declareFlags func(*command.Flags) hostAction) command.Command {
	// A flag begins with "--" or, if it is optional, with "[". Replacing the former with the latter lets one Cut find
	// either.
	requiredArgs, _, _ := strings.Cut(strings.ReplaceAll(usage, "--", "["), "[")
	return command.Command{
		Name:    "host " + name,
		Args:    usage,
		Summary: summary,
		Help:    help + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			requiredCount := len(strings.Fields(requiredArgs))
			action := declareFlags(f)
			c, err := f.ParseAndDial(args, requiredCount, requiredCount, strings.TrimSpace(requiredArgs))
			if err != nil {
				return err
			}
			return action(ctx, c)
		},
	}
}

// withArg adapts do for a command with one argument and no flags.
func withArg(do func(context.Context, *api.Client, string) error) func(*command.Flags) hostAction {
	return func(f *command.Flags) hostAction {
		return func(ctx context.Context, c *api.Client) error { return do(ctx, c, f.Args[0]) }
	}
}

// withConfirmedArg is like withArg, but asks for confirmation first. The prompt is format applied to the argument.
func withConfirmedArg(
	format string, do func(context.Context, *api.Client, string) error,
) func(*command.Flags) hostAction {
	return func(f *command.Flags) hostAction {
		return func(ctx context.Context, c *api.Client) error {
			if err := f.Confirm(format, f.Args[0]); err != nil {
				return err
			}
			return do(ctx, c, f.Args[0])
		}
	}
}

func hostCommands() []command.Command {
	return []command.Command{
		hostCommand("invite", "[--hosts 1] [--duration 24h] [--group NAME] [--json]",
			"create an enrolment token for hosts",
			"It is shown once. On each host: fengsui agent enrol.\n\n    fengsui host invite --hosts 40 --group 财政局 > token",
			inviteHosts),
		hostCommand("invites", "[--json]", "list the valid enrolment tokens",
			"The tokens themselves are not stored.\n\n    fengsui host invites", listHostInvitations),
		hostCommand("uninvite", "ID [--yes]", "revoke an enrolment token",
			"Hosts that have used it stay enrolled.\n\n    fengsui host uninvite 5d41402abc4b2a76b9719d911017c592",
			withConfirmedArg("Enrolment token %s will be revoked. No more hosts can enrol with it.",
				onID(UninviteHosts))),
		hostCommand("score", "[--json]", "score the hosts of this site and of those below",
			"100 is best; --json has the trend.\n\n    fengsui host score", scoreHosts),
		// A host is "loose" if it should be isolated, but the isolation failed or was ended on the host.
		hostCommand("list", "[--find TEXT] [--state STATE] [--lacks UPDATE] [--fails CHECK] [--json]",
			"list hosts, the worst first",
			"States are waiting, online, silent, isolating, isolated, releasing, loose, revoked and agentless (Windows).\n\n"+
				"    fengsui host list --fails ssh-root",
			listHosts),
		hostCommand("show", "HOST [--json]", "show a host's problems",
			"HOST is a name or an address. --json has its packages and programs too.\n\n    fengsui host show web01",
			showHost),
		hostCommand("accept", "HOST [--yes]", "accept the file changes on a host",
			"They stop lowering its score.\n\n    fengsui host accept web01",
			withConfirmedArg("All file changes on host %s will be accepted as harmless.", acceptAllChanges)),
		hostCommand("isolate", "HOST --reason TEXT [--duration 4h] [--allow NETWORK,…] [--yes]",
			"isolate a host from the network for a time",
			"From its next check-in it can reach only this site's nodes and the allowed networks. Its kernel ends the isolation on time, after 7 days at most.\n\n"+
				"    fengsui host isolate web01 --reason 'web shell' --allow 10.20.0.5", isolateHost),
		hostCommand("release", "HOST", "end a host's isolation",
			"It waits for the host's agent to confirm, and fails if that does not. Without a link to the site, run on the host itself: "+
				"fengsui agent release.\n\n    fengsui host release web01",
			withArg(releaseHost)),
		hostCommand("revoke", "HOST --reason TEXT [--yes]", "revoke a host's enrolment",
			"Its key becomes invalid, and it gets no more orders.\n\n    fengsui host revoke web01 --reason 'taken over'",
			revokeHost),
		hostCommand("remove", "HOST [--yes]",
			"remove a revoked host", "Its name can be used again.\n\n    fengsui host remove web01",
			withConfirmedArg("Host %s will be removed with all that it has reported.", onHost(RemoveHost))),
		hostCommand("baseline", "[--set FILE] [--yes] [--json]", "list or change the baseline checks for hosts",
			"FILE is YAML that skips shipped checks and adds the site's own: docs/en/hosts.md.\n\n    fengsui host baseline --set ours.yaml",
			hostBaseline),
		// An update is either a patch for a package or a file of signatures, such as those of a virus scanner.
		hostCommand("announce",
			"patch|library NAME VERSION [--file FILE] [--severity high] [--fixes ID,…] [--system NAME] [--arch ARCH] [--note TEXT] [--json]",
			"announce a patch or a library",
			"Hosts with an older version are listed as lacking it. NAME is a package, or a library's file. It prints the ID; nothing is sent before host push.\n"+
				"A file of more than 32 MiB must be on the node's machine.\n\n    fengsui host announce patch nginx 1.22.1-9+deb12u1 --file nginx.deb --system 'debian 12'",
			announceUpdate),
		hostCommand("updates", "[--json]", "list patches and libraries, and their progress on hosts",
			"A host declines when its owner does not allow that kind of update.\n\n    fengsui host updates",
			listUpdates),
		hostCommand("push", "ID [--first HOST,…] [--soak 30m] [--yes]", "send an update to two hosts, and then to all",
			"The others follow when the first have the new version and, --soak later, still report and serve "+
				"their ports. Otherwise the roll-out halts.\n\n    fengsui host push k3vq7mzt2xwa --first test01,test02",
			pushUpdate),
		hostCommand("halt", "ID", "stop sending an update to hosts",
			"host push starts it again.\n\n    fengsui host halt k3vq7mzt2xwa", withArg(onID(HaltHostUpdate))),
		hostCommand("withdraw", "ID [--yes]", "withdraw an announced update",
			"Hosts keep what they have installed.\n\n    fengsui host withdraw k3vq7mzt2xwa",
			withConfirmedArg("Update %s will be withdrawn. Hosts that lack it will not be listed or get it.",
				onID(WithdrawHostUpdate))),
	}
}

// printCreated prints the ID or token of a new object, for scripts, or the whole value with --json.
func printCreated(f *command.Flags, value any, id string) error {
	if *f.JSON {
		return command.PrintJSON(f.Env.Stdout, value)
	}
	_, err := fmt.Fprintln(f.Env.Stdout, id)
	return err
}

func inviteHosts(f *command.Flags) hostAction {
	hosts := f.Int("hosts", 1, "")
	valid := f.Duration("duration", 24*time.Hour, "")
	group := f.String("group", "", "")
	return func(ctx context.Context, c *api.Client) error {
		invitation, err := InviteHosts.Call(ctx, c, api.BodyOf(HostInvite{Group: *group, Hosts: *hosts, Valid: *valid}))
		if err != nil {
			return err
		}
		f.Warn(invitation.Warning)
		return printCreated(f, invitation, invitation.Token)
	}
}

func listHostInvitations(f *command.Flags) hostAction {
	return func(ctx context.Context, c *api.Client) error {
		all, err := HostInvitations.Call(ctx, c, api.NoInput{})
		if err != nil {
			return err
		}
		return command.PrintAll(f, all, []string{"id", "group", "left", "until"}, func(i *hosts.Invitation) []any {
			return []any{i.ID, i.Group, i.UsesLeft, command.FormatTime(i.Until)}
		})
	}
}

// optionalCell returns the table cell for a number, which is empty if the number is not known yet.
func optionalCell(n int, known bool) any {
	if !known {
		return ""
	}
	return n
}

func scoreHosts(f *command.Flags) hostAction {
	return func(ctx context.Context, c *api.Client) error {
		o, err := HostOverview.Call(ctx, c, api.NoInput{})
		if err != nil {
			return err
		}
		return command.PrintAll(f, append([]hosts.SiteStats{o.Here}, o.Below...), []string{
			"site", "score", "hosts", "poor", "in use", "silent", "isolated", "as of",
		}, func(s hosts.SiteStats) []any {
			return []any{
				s.Site,
				// A site has a score only if at least one of its hosts has been rated.
				optionalCell(s.Score, s.Good+s.Fair+s.Poor > 0),
				s.Hosts,
				s.Poor,
				// The column "in use" counts the hosts that run a program with a known vulnerability.
				s.RunningVulnerable,
				s.Silent,
				s.Isolated,
				command.FormatTime(s.At),
			}
		})
	}
}

func listHosts(f *command.Flags) hostAction {
	text := f.String("find", "", "")
	state := f.String("state", "", "")
	lacks := f.String("lacks", "", "")
	fails := f.String("fails", "", "")
	return func(ctx context.Context, c *api.Client) error {
		var rows []hosts.Row
		for more := true; more; {
			page, err := Hosts.Call(ctx, c, hosts.Filter{
				Text:          *text,
				State:         *state,
				MissingUpdate: *lacks,
				FailedCheck:   *fails,
				Offset:        len(rows),
				Limit:         2000,
			})
			if err != nil {
				return err
			}
			rows = append(rows, page.Rows...)
			more = len(rows) < page.Total
		}
		for i := range rows {
			warnOfHost(f, &rows[i])
		}
		// "lacks" counts the missing updates, and "in use" those of them that fix a vulnerability in a running program.
		return command.PrintAll(f, rows, []string{
			"host", "address", "state", "score", "lacks", "in use", "fails", "changed", "isolated until", "system…",
		}, func(r hosts.Row) []any {
			return []any{
				r.Name, cmp.Or(strings.Join(r.Clones, ","), r.Address), command.Word(r.State), optionalCell(r.Score, r.Scored),
				r.MissingUpdates, r.InUse, r.FailedChecks, r.UnreviewedChanges, command.FormatTime(r.IsolatedUntil), r.OS,
			}
		})
	}
}

// warnOfHost prints a warning for a shared key, and for an isolation without an order.
func warnOfHost(f *command.Flags, r *hosts.Row) {
	if r.Clones != nil {
		f.Notef("several machines use the key of %s, from %s: enrol each anew\n", r.Name, strings.Join(r.Clones, ", "))
	}
	if r.Forgotten {
		f.Notef("the site has no order for the isolation of %s, as after a restore: fengsui host release ends it\n", r.Name)
	}
}

func showHost(f *command.Flags) hostAction {
	return func(ctx context.Context, c *api.Client) error {
		h, err := Host.Call(ctx, c, HostInput{Host: f.Args[0]})
		if err != nil {
			return err
		}
		if *f.JSON {
			return command.PrintJSON(f.Env.Stdout, h)
		}
		warnOfHost(f, &h.Row)
		// lines alternates labels and values. h.Revoked is the reason for a revocation, if any. "allows" lists the
		// actions that the host's owner permits. "hears" is the agent's source of process and connection events.
		lines := []any{
			"host", h.Name,
			"address", h.Address,
			"system", h.OS,
			"state", strings.TrimSpace(f.T(h.State) + " " + h.Revoked + f.Env.Message(h.IsolationError)),
			"seen", command.FormatTime(h.Seen),
			"allows", strings.Join(h.Agent.Allows, ", "),
			"hears", h.Agent.ActivitySource,
		}
		addLine := func(name, format string, args ...any) { lines = append(lines, name, f.Sprintf(format, args...)) }
		for _, subject := range h.Unknown {
			addLine("not known", "%s", describeUnknown(f, subject))
		}
		if h.Scored && h.State == hosts.Agentless {
			addLine("score", "%d: vulnerabilities cost %d, its verdict %d, silence %d", h.Score, h.Penalties.Updates,
				h.Penalties.Threats, h.Penalties.Silence)
		} else if h.Scored {
			addLine("score", "%d: updates cost %d, baseline %d, files %d, silence %d", h.Score, h.Penalties.Updates,
				h.Penalties.Baseline, h.Penalties.Files, h.Penalties.Silence)
		}
		if i := h.Isolation; i != nil {
			addLine("isolation", "until %s: %s", command.FormatTime(i.Until), i.Reason)
		}
		if !h.IsolatedUntil.IsZero() {
			addLine("isolated until", "%s", command.FormatTime(h.IsolatedUntil))
		}
		for _, fault := range h.Agent.Faults {
			addLine("cannot", "%s", f.Env.Message(fault))
		}
		for _, l := range h.Libraries {
			addLine("library", "%s %s", l.Name, l.Version)
		}
		for _, m := range h.Missing {
			// m is a missing update, and programs are the running programs that it affects.
			programs := strings.Join(m.Programs, ", ")
			switch {
			case m.NeedsRestart:
				addLine("restart", "%s, for %s %s", programs, m.Name, m.TargetVersion)
			case programs != "":
				addLine("lacks", "%s %s (%s); %s is in use by %s", m.Name, m.TargetVersion, command.Word(m.Severity),
					m.InstalledVersion,
					programs)
			default:
				addLine("lacks", "%s %s (%s)", m.Name, m.TargetVersion, command.Word(m.Severity))
			}
		}
		for _, check := range h.Checks {
			found := strings.TrimSpace(check.ID + " (" + f.T(check.Severity) + ") " + f.Env.Message(check.Found))
			switch check.State {
			case baseline.Failed:
				addLine("fails", "%s", found)
			case baseline.Unreadable:
				addLine("not checked", "%s", found)
			}
		}
		return command.PrintPairs(f.Env.Stdout, append(lines, changeLines(f.Env, h)...)...)
	}
}

func describeUnknown(f *command.Flags, subject string) string {
	return map[string]string{
		"updates":  f.T("missing updates: import a scan of it"),
		"baseline": f.T("its configuration"),
		"files":    f.T("changes to its files"),
		"logs":     f.T("what happens on it: it sends no logs"),
	}[subject]
}

const maxChangesShown = 10

// changeLines returns name-value pairs for a host's file changes, with the unaccepted ones first.
func changeLines(e command.Env, h *hosts.Host) (lines []any) {
	unaccepted, accepted := h.SplitChanges()
	all := slices.Concat(unaccepted, accepted)
	for i, c := range all[:min(len(all), maxChangesShown)] {
		description := strings.TrimSpace(e.T(c.What) + " " + c.Package)
		// Label an accepted change as such, unless its description already names the package that made it.
		if i >= len(unaccepted) && c.Package == "" {
			description = e.Sprintf("%s (accepted)", description)
		}
		lines = append(lines, "file", e.Sprintf("%s %s: %s", command.FormatTime(c.At), c.Path, description))
	}
	// UnreviewedChanges also counts the unaccepted changes that the site no longer stores, so it may exceed the length
	// of the list.
	unacceptedNotShown := h.UnreviewedChanges - min(len(unaccepted), maxChangesShown)
	storedButNotShown := max(0, len(all)-maxChangesShown)
	noLongerStored := h.UnreviewedChanges - len(unaccepted)
	if more := storedButNotShown + noLongerStored; more > 0 {
		lines = append(lines,
			"file", e.Sprintf("%d more changes, %d of them not accepted; --json lists the latest %d", more,
				unacceptedNotShown,
				len(all)))
	}
	return lines
}

func isolateHost(f *command.Flags) hostAction {
	var r HostIsolate
	f.DurationVar(&r.Duration, "duration", 4*time.Hour, "")
	f.StringVar(&r.Reason, "reason", "", "")
	f.Var((*command.List)(&r.Allow), "allow", "")
	f.SetKind(uservalue.Networks, "allow")
	return func(ctx context.Context, c *api.Client) error {
		if err := f.Confirm("Host %s will be isolated from the network for %s. It will reach only this site's nodes and the allowed networks.",
			f.Args[0], r.Duration); err != nil {
			return err
		}
		return IsolateHost.Do(ctx, c, hostBodyInput[HostIsolate]{Host: f.Args[0], Body: r})
	}
}

// releaseHost lifts a host's isolation, and waits until its agent has confirmed that.
func releaseHost(ctx context.Context, c *api.Client, host string) error {
	if err := ReleaseHost.Do(ctx, c, HostInput{Host: host}); err != nil {
		return err
	}
	overview, err := HostOverview.Call(ctx, c, api.NoInput{})
	if err != nil {
		return err
	}
	for deadline := time.Now().Add(2*overview.CheckInInterval + 30*time.Second); ; {
		h, err := Host.Call(ctx, c, HostInput{Host: host})
		switch {
		case err != nil:
			return err
		case h.State == hosts.Online:
			return nil
		case h.State == hosts.Silent, h.State == hosts.Revoked, time.Now().After(deadline):
			return fmt.Errorf("the release is ordered, but the agent of %s has not confirmed it: "+
				"see fengsui host show, or run fengsui agent release on the host", h.Name)
		case !task.Sleep(ctx, 500*time.Millisecond):
			return ctx.Err()
		}
	}
}

func revokeHost(f *command.Flags) hostAction {
	reason := f.String("reason", "", "")
	return func(ctx context.Context, c *api.Client) error {
		if err := f.Confirm(
			"Host %s will be revoked. It will stop reporting and take no more orders until it enrols again.",
			f.Args[0]); err != nil {
			return err
		}
		return RevokeHost.Do(ctx, c, hostBodyInput[HostRevoke]{Host: f.Args[0], Body: HostRevoke{*reason}})
	}
}

func hostBaseline(f *command.Flags) hostAction {
	file := f.String("set", "", "")
	return func(ctx context.Context, c *api.Client) error {
		b, err := HostBaseline.Call(ctx, c, api.NoInput{})
		if err != nil {
			return err
		}
		if *file == "" {
			return command.PrintAll(f, b.Checks,
				[]string{"check", "clause", "severity", "failing", "checked", "what must hold…"},
				func(c baseline.Check) []any {
					failing := optionalCell(b.Failing[c.ID], b.Checked[c.ID]+b.Failing[c.ID] > 0)
					return []any{
						c.ID,
						c.Clause,
						command.Word(c.Severity),
						failing,
						b.Checked[c.ID],
						api.Wording{ZH: cmp.Or(c.Title.ZH, c.Title.EN), EN: c.Title.EN}.In(f.Env.Lang()),
					}
				})
		}
		text, err := command.ReadText(f.Env, *file, 1<<20)
		if err != nil {
			return err
		}
		// b.Own is this site's own baseline, which modifies the shipped checks.
		if b.Own.Text != "" {
			if err := f.Confirm("This site's own baseline will be replaced with %s, for all of its hosts.",
				*file); err != nil {
				return err
			}
		}
		b.Own.Text = string(text)
		return SetHostBaseline.Do(ctx, c, api.BodyOf(b.Own))
	}
}

func announceUpdate(f *command.Flags) hostAction {
	var r HostAnnounce
	file := f.String("file", "", "")
	f.StringVar(&r.Severity, "severity", "high", "")
	f.StringVar(&r.System, "system", "", "")
	f.StringVar(&r.Arch, "arch", "", "")
	f.StringVar(&r.Note, "note", "", "")
	f.Var((*command.List)(&r.Fixes), "fixes", "")
	return func(ctx context.Context, c *api.Client) (err error) {
		r.Kind = f.Args[0]
		r.Name = f.Args[1]
		r.TargetVersion = f.Args[2]
		// A file that is too large to upload is passed by path, for the node to read from its own disk.
		if info, statErr := os.Stat(*file); statErr == nil && info.Size() > HostUpdateBytesMax {
			r.Path, err = filepath.Abs(*file)
		} else if *file != "" {
			r.Content, err = command.ReadInput(f.Env, *file, HostUpdateBytesMax)
		}
		if err != nil {
			return err
		}
		u, err := AnnounceHostUpdate.Call(ctx, c, api.BodyOf(r))
		if err != nil {
			return err
		}
		return printCreated(f, u, u.ID)
	}
}

func listUpdates(f *command.Flags) hostAction {
	return func(ctx context.Context, c *api.Client) error {
		all, err := HostUpdates.Call(ctx, c, api.NoInput{})
		if err != nil {
			return err
		}
		return command.PrintAll(f, all, []string{
			"id", "kind", "name", "version", "state", "done", "pending", "declines", "failed", "why…",
		}, func(p *hosts.Progress) []any {
			return []any{
				p.ID, command.Word(p.Kind), p.Name, p.TargetVersion, command.Word(p.State),
				p.Done, p.Pending, p.Declined, p.Failed, f.Env.Message(p.HaltReason),
			}
		})
	}
}

func pushUpdate(f *command.Flags) hostAction {
	var r HostPush
	f.Var((*command.List)(&r.TrialHosts), "first", "")
	f.DurationVar(&r.Soak, "soak", 30*time.Minute, "")
	return func(ctx context.Context, c *api.Client) error {
		if err := confirmPush(ctx, f, c, r); err != nil {
			return err
		}
		return PushHostUpdate.Do(ctx, c, PushHostUpdateInput{ID: f.Args[0], Body: r})
	}
}

// confirmPush asks the user to confirm a roll-out. The update goes to the trial hosts first, and to all other hosts
// after the waiting time push.Soak.
func confirmPush(ctx context.Context, f *command.Flags, c *api.Client, push HostPush) error {
	if !f.WillPrompt() {
		return nil
	}
	all, err := HostUpdates.Call(ctx, c, api.NoInput{})
	if err != nil {
		return err
	}
	update := f.Args[0]
	if i := slices.IndexFunc(all, func(p *hosts.Progress) bool { return p.ID == update }); i >= 0 {
		update = all[i].Name + " " + all[i].TargetVersion
	}
	return f.Confirm("%s will be installed on %s and, %s later, on all hosts that lack it. Services may restart, and it cannot be undone from here.",
		update, cmp.Or(strings.Join(push.TrialHosts, ", "), f.T("two hosts")), push.Soak)
}

// onHost returns a function that calls the endpoint for the named host.
func onHost(endpoint api.Endpoint[HostInput, struct{}]) func(context.Context, *api.Client, string) error {
	return func(ctx context.Context, c *api.Client, host string) error {
		return endpoint.Do(ctx, c, HostInput{Host: host})
	}
}

// onID returns a function that calls the endpoint for the update or enrolment token with the given id.
func onID(endpoint api.Endpoint[idInput, struct{}]) func(context.Context, *api.Client, string) error {
	return func(ctx context.Context, c *api.Client, id string) error {
		return endpoint.Do(ctx, c, idInput{ID: id})
	}
}

// acceptAllChanges accepts all file changes that the host has reported so far.
func acceptAllChanges(ctx context.Context, c *api.Client, name string) error {
	host, err := Host.Call(ctx, c, HostInput{Host: name})
	if err != nil {
		return err
	}
	// Passing the current number of changes keeps later ones from being accepted too.
	return AcceptHostChanges.Do(ctx, c, hostBodyInput[HostAccept]{Host: name, Body: HostAccept{host.TotalChanges}})
}
