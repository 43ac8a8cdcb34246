package remotemgmtmod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/feature/remotemgmt"
	"fengsui/node/module/command"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/policy/rollouttext"
)

const (
	defaultObservationPeriod = time.Minute
	defaultWait              = 10 * time.Minute
	maxOptionFileBytes       = 16 << 10
	sitesPerCanary           = 10
	// reconnectWait is how long the command waits for a site that has accepted the preview and then lost its link.
	reconnectWait = 2 * time.Minute
)

func siteConfigureCommand() command.Command {
	return command.ForNode("site configure",
		"NAME SETTING… [--site SITE…] [--tier TIER] [--label LABEL] [--check] [--shrink] [--timeout TIME] [--yes] [--json]", 2, -1,
		"change inputs, capture and other settings of the sites below",
		`Issues the policy "settings NAME", which replaces any earlier one of that name. Each SETTING is one argument:

  input TYPE KEY=VALUE…          as in fengsui input add; it replaces the site's own input of that name
  capture INTERFACE KEY=VALUE…   as in fengsui capture add; put a value with spaces in double quotes
  home NETWORK…
  evidence on|off
  blocking machine|none|device NAME
  retention KEY=DAYS…            the classes of fengsui store retention; the first four never below the default
  backup KEY=VALUE…              every, dir, parent, quota, events, shared_disk, as in the configuration
  channel NAME WAY ADDRESS KEY=VALUE…

A channel takes the options of fengsui channel set; secret, proxy-secret, roots and body name files.

The sites must have chosen fengsui uplink allow change, and for the last three --also retention, backups or channels.
A period that is shorter than the default deletes data, and needs --also deletion too.
Each first says whether it would accept the settings; --check stops there.
A tenth of them then get the settings for a minute before the rest; --canary, --share, --observe, --limit and --on-failure change
that, as in policy issue. A site that cannot apply them keeps its old ones. It takes them back if a replaced source or input
receives nothing for two minutes, though the old one did, or if they cut its link.
The command waits up to --timeout (10m), lists the sites where the settings are not in force, and fails if there are any.
Sites that join a --tier later get the settings too. fengsui policy withdraw settings NAME brings the sites' own settings back,
except for a shorter retention, so that it deletes no data.

    fengsui site configure syslog 'input syslog name=devices listen=0.0.0.0:514' --tier county`,
		func(f *command.Flags) command.Action {
			// Force skips only the check of whether this node would apply the settings. They are not for this node.
			r := api.PolicyRequest{Kind: policy.KindSettings, Force: true, Rollout: policymod.WaveFlags(f)}
			f.Var((*command.List)(&r.Targets), "site", "a site, with those below it")
			f.Var((*command.List)(&r.Terms.Tiers), "tier", "city or county")
			f.Var((*command.List)(&r.Terms.Labels), "label", "only sites with this label")
			f.BoolVar(&r.Shrink, "shrink", false, "losing half of the settings or more, or sites, is meant")
			f.BoolVar(&r.Widen, "widen", false, "more sites than before, or losing the end, is meant")
			f.BoolVar(&r.NoEnd, "no-end", false, "without the previous version's end")
			checkOnly := f.Bool("check", false, "only ask the sites whether they would accept it")
			timeout := f.Duration("timeout", defaultWait, "how long to wait")
			return func(ctx context.Context, c *api.Client) error {
				f.Env.TranslateAs("policy")
				r.Name = f.Args[0]
				if len(r.Targets)+len(r.Terms.Tiers)+len(r.Terms.Labels) == 0 {
					return command.Usagef("want %s", "--site, --tier or --label")
				}
				body, err := composePolicy(f.Env, f.Args[1:])
				if err != nil {
					return command.Usagef("%v", err)
				}
				r.Body = body
				parsed, err := remotemgmt.Parse(body)
				if err != nil {
					return command.Usagef("%v", err)
				}
				preview, err := previewSettings(ctx, c, r)
				if err != nil {
					return err
				}
				if *checkOnly {
					return printPreview(f, preview)
				}
				if i := slices.IndexFunc(preview.Sites, lacksSetting); i >= 0 && len(parsed.Channels) > 0 {
					return fmt.Errorf("the release of %s would show the secrets of channels: upgrade it, or choose other sites",
						preview.Sites[i].Site)
				}
				return issueSettings(ctx, f, c, r, preview, *timeout)
			}
		})
}

// composePolicy returns the text of a policy with the given settings.
func composePolicy(env command.Env, settings []string) (body []byte, err error) {
	isStdinUsed := false
	readFile := func(name string) (string, error) {
		if name == "-" && isStdinUsed {
			return "", errors.New("only one value can come from standard input: put the others in files")
		}
		isStdinUsed = isStdinUsed || name == "-"
		text, err := command.ReadText(env, name, maxOptionFileBytes)
		return strings.TrimSpace(string(text)), err
	}
	for _, setting := range settings {
		lines, err := remotemgmt.ExpandChannel(setting, readFile)
		if err != nil {
			return nil, err
		}
		body = append(body, lines+"\n"...)
	}
	return body, nil
}

// lacksSetting reports whether a site's release is too old to know a line of a valid policy.
func lacksSetting(s api.SiteCheck) bool { return strings.Contains(s.Reason, "is no setting") }

func previewSettings(ctx context.Context, c *api.Client, r api.PolicyRequest) (api.PolicyCheck, error) {
	tree, err := c.Topology(ctx)
	if err != nil {
		return api.PolicyCheck{}, err
	}
	// A mistyped code would select no site, and so nothing would fail.
	for _, target := range r.Targets {
		if tree.Find(target).Site == "" {
			return api.PolicyCheck{}, command.Usagef("no site %q is known here", target)
		}
	}
	r.Rollout = nil // the waves depend on the answers
	preview, err := policymod.CheckPolicy.Call(ctx, c, api.BodyOf(api.PolicyCheckRequest{PolicyRequest: r}))
	if err == nil && slices.ContainsFunc(preview.Sites, func(s api.SiteCheck) bool { return s.Site == tree.Site }) {
		err = command.Usagef("the targets include this site, %s: name sites below it, or add a --tier", tree.Site)
	}
	return preview, err
}

func printPreview(f *command.Flags, preview api.PolicyCheck) error {
	if *f.JSON {
		f.Rows("sites")
		return errors.Join(command.PrintJSON(f.Env.Stdout, preview), rollouttext.CheckError(preview))
	}
	return errors.Join(rollouttext.Check(f.Env.Stdout, preview, false /* dryRun */), rollouttext.CheckError(preview))
}

func issueSettings(
	ctx context.Context, f *command.Flags, c *api.Client, r api.PolicyRequest, preview api.PolicyCheck, timeout time.Duration,
) error {
	var accepting []string
	for _, s := range preview.Sites {
		if s.State == "accepts" {
			accepting = append(accepting, s.Site)
		}
	}
	if f.WillPrompt() {
		if err := rollouttext.Check(f.Env.Stderr, preview, false /* dryRun */); err != nil {
			return err
		}
	}
	if err := f.Confirm("The settings will be issued to %d sites, of which %d would accept them now.",
		len(preview.Sites), len(accepting)); err != nil {
		return err
	}
	r.Rollout = planWaves(*r.Rollout, accepting, len(preview.Sites))
	issued, err := c.IssuePolicy(ctx, r)
	if err != nil {
		return err
	}
	f.Env.Notef("%s %s version %d issued by %s\n", issued.Kind, issued.Name, issued.Version, issued.Issuer)

	var status api.PolicyStatus
	awaitedSites := lastSeen{}
	for _, site := range accepting {
		awaitedSites[site] = time.Now()
	}
	deadline := time.Now().Add(timeout)
	err = command.Poll(ctx, f.Env, true /* wait */, func() (awaited string, err error) {
		status, err = c.PolicyStatus(ctx, issued.Issuer, issued.Kind, issued.Name)
		if time.Now().After(deadline) {
			return "", err
		}
		return awaitedSites.describePending(status, time.Now()), err
	})
	if err != nil {
		return err
	}
	return printOutcome(f, status, preview)
}

// planWaves completes the user's plan. It returns nil if there is nothing to do in waves.
func planWaves(plan api.RolloutPlan, accepting []string, siteCount int) *api.RolloutPlan {
	if len(plan.Canaries)+len(plan.Shares) == 0 {
		if len(accepting) < 2 {
			return nil
		}
		plan.Canaries = accepting[:(len(accepting)+sitesPerCanary-1)/sitesPerCanary]
	}
	plan.ObservationPeriod = cmp.Or(plan.ObservationPeriod, defaultObservationPeriod)
	// The refusals that the preview has announced are no reason to stop. Any further one is.
	if _, given := plan.Limits["refused"]; !given {
		plan.Limits["refused"] = float64(siteCount - len(accepting))
	}
	return &plan
}

// lastSeen holds when each site that has accepted the preview was last reachable. No other site is waited for.
type lastSeen map[string]time.Time

// describePending notes which sites are reachable, and returns a count of the pending ones, or "".
func (l lastSeen) describePending(status api.PolicyStatus, now time.Time) string {
	rollout := status.Policy.Rollout
	isStopped := rollout != nil && rollout.State != "running" && rollout.State != "finished"
	pending := 0
	for _, s := range status.Sites {
		seenAt, isAwaited := l[s.Site]
		if !isAwaited {
			continue
		}
		switch s.State {
		case "issued", "received", "waiting":
			l[s.Site] = now
			pending++
		case "unknown":
			if now.Sub(seenAt) < reconnectWait {
				pending++
			}
		}
	}
	if pending == 0 || isStopped {
		return ""
	}
	return fmt.Sprintf("%d of %d sites to go", pending, len(status.Sites))
}

// printOutcome lists the sites where the settings are not in force, and fails if there are any.
func printOutcome(f *command.Flags, status api.PolicyStatus, preview api.PolicyCheck) error {
	reasons := map[string]string{}
	for _, s := range preview.Sites {
		reasons[s.Site] = s.Reason
	}
	for i, s := range status.Sites {
		if s.State != "applied" {
			status.Sites[i].Reason = cmp.Or(reasons[s.Site], s.Reason)
		}
		if s.State == "unknown" && status.Sites[i].Reason == "" {
			status.Sites[i].Reason = "no link with it"
		}
	}
	failed := slices.DeleteFunc(slices.Clone(status.Sites), func(s api.PolicySite) bool { return s.State == "applied" })
	var outcome error
	if len(failed) > 0 {
		outcome = fmt.Errorf("the settings are not in force at %d of %d sites; `fengsui policy status settings %s` follows them",
			len(failed), len(status.Sites), status.Policy.Name)
	}
	switch {
	case *f.JSON:
		f.Rows("sites")
		return errors.Join(command.PrintJSON(f.Env.Stdout, status), outcome)
	case outcome == nil:
		f.Env.Printf("the settings are in force at all %d sites\n", len(status.Sites))
		return nil
	}
	rollouttext.Heading(f.Env.Stderr, status)
	status.Sites = failed
	return errors.Join(rollouttext.Status(f.Env.Stdout, status, false /* nodes */), outcome)
}
