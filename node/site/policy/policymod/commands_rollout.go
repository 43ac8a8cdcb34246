package policymod

import (
	"context"
	"errors"
	"flag"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/rollouttext"
)

const termsHelp = `
Where: --site SITE, --tier province|city|county, --label LABEL; a site must meet all that are given.
A new version keeps the previous one's sites and end, unless you give others, --all-sites or --no-end. More sites, or no end, must be
confirmed; in a script, give --widen.
Precedence: --mandatory (no site may hold it), --default (a nearer site's own of the same NAME replaces it).
When: --from and --until (a time, or from now such as 48h); --needs KIND/NAME (in force on a node first).
In waves: --canary SITE or LABEL, then --share 25,50 per cent of the sites, then all. Each wave must stay healthy for --observe (5m), within
--limit alerts=3,drops=0.1,cpu=10,refused=0,ailing=0; otherwise --on-failure pause (the default) or rollback. See docs/en/rollout.md.
`

// parsePolicyRequest parses the flags and arguments that `policy issue` and `policy check` share.
func parsePolicyRequest(f *command.Flags, args []string) (r api.PolicyRequest, err error) {
	f.Var((*command.List)(&r.Targets), "site", "site the policy is for")
	f.Var((*command.List)(&r.Terms.Tiers), "tier", "province, city or county")
	f.Var((*command.List)(&r.Terms.Labels), "label", "only sites with this label")
	f.Var((*command.List)(&r.Terms.Needs), "needs", "KIND/NAME that must be in force first")
	f.TimeVar(&r.Terms.From, "from", uservalue.FutureTime, "in force from this time")
	f.TimeVar(&r.Terms.Until, "until", uservalue.Expiry, "in force until this time")
	// --empty and --shrink confirm that an empty or much smaller policy is intended.
	f.BoolVar(&r.Empty, "empty", false, "a document without any entry is meant")
	f.BoolVar(&r.Shrink, "shrink", false, "losing half of the entries or more, or sites, is meant")
	f.BoolVar(&r.AllSites, "all-sites", false, "for this site and all below it, whatever the previous version named")
	f.BoolVar(&r.NoEnd, "no-end", false, "without the previous version's end")
	f.BoolVar(&r.Widen, "widen", false, "more sites than before, or losing the end, is meant")
	f.BoolVar(&r.Force, "force", false, "sign what this node would refuse")
	f.BoolVar(&r.SkipRefused, "skip-refused", false, "leave out the rules that the engine refuses")
	f.Var(&r.Columns, "column", "HEADING=FIELD: what a column of a table holds")
	// A site cannot hold a mandatory policy, that is, stay on an earlier version of it. A default policy gives way to
	// one of the same name from a lower issuer.
	mandatory := f.Bool("mandatory", false, "no site may hold it")
	isDefault := f.Bool("default", false, "a nearer site's own replaces it")
	plan := WaveFlags(f)
	const wantedArgs = "a kind, a name and at least one file"
	const minArgs, noMaxArgs = 2, -1
	switch err := f.ParseArgs(args, minArgs, noMaxArgs, wantedArgs); {
	case err != nil:
		return r, err
	case len(f.Args) == 2 && !r.Empty:
		return r, command.Usagef("want %s", wantedArgs)
	case *mandatory && *isDefault:
		return r, command.Usagef("a document is --mandatory or --default, not both")
	case *mandatory:
		r.Terms.Binding = "mandatory"
	case *isDefault:
		r.Terms.Binding = "default"
	}
	// The policy is rolled out in waves only if one of the wave flags was given.
	f.Visit(func(given *flag.Flag) {
		if slices.Contains([]string{"canary", "share", "observe", "limit", "on-failure"}, given.Name) {
			r.Rollout = plan
		}
	})
	r.Kind = f.Args[0]
	r.Name = f.Args[1]
	err = readFiles(f.Env, &r, f.Args[2:])
	return r, err
}

// WaveFlags declares the flags of a roll-out in waves, which puts a policy in force at one group of sites after
// another. Each wave must pass a health check (the gate) before the next one starts.
func WaveFlags(f *command.Flags) *api.RolloutPlan {
	plan := &api.RolloutPlan{Limits: map[string]float64{}}
	f.Var((*command.List)(&plan.Canaries), "canary", "site or label that gets it first")
	f.DurationVar(&plan.ObservationPeriod, "observe", 0, "for how long each wave has to stay healthy")
	f.StringVar(&plan.OnFailure, "on-failure", "", "pause or rollback")
	f.Func("share", "per cent of the sites", func(s string) error {
		for item := range strings.SplitSeq(s, ",") {
			share, err := strconv.Atoi(strings.TrimSuffix(item, "%"))
			if err != nil {
				return errors.New("want per cent, such as 25,50")
			}
			plan.Shares = append(plan.Shares, share)
		}
		return nil
	})
	f.Func("limit", "MEASURE=NUMBER of the gate", func(s string) (err error) {
		for item := range strings.SplitSeq(s, ",") {
			measure, number, _ := strings.Cut(item, "=")
			plan.Limits[measure], err = strconv.ParseFloat(number, 64)
			if err != nil {
				return errors.New("want MEASURE=NUMBER, such as alerts=5")
			}
		}
		return nil
	})
	return plan
}

// offerWaves asks a user at a terminal whether new rules for many sites should go to some of them first.
func offerWaves(ctx context.Context, f *command.Flags, c *api.Client, r *api.PolicyRequest) error {
	const firstWavePercent = 25
	if !f.WillPrompt() || r.Rollout != nil || !policy.HasRules(r.Kind) {
		return nil
	}
	preview, _ := PreviewPolicy.Call(ctx, c, api.BodyOf(*r)) // issuing reports what is wrong with the request
	if preview.SitesAtOnce == 0 {
		return nil
	}
	isAccepted, err := f.Offer(true, "These rules would reach %d sites at once. Issue them in waves, to a quarter of the sites first?",
		preview.SitesAtOnce)
	if isAccepted {
		r.Rollout = &api.RolloutPlan{Shares: []int{firstWavePercent}}
	}
	return err
}

func policyCheckCommand() command.Command {
	return command.Command{
		Name:    "policy check",
		Args:    "KIND NAME FILE… [--column HEADING=FIELD…] [--dry-run] [--json]",
		Summary: "check a policy at every site, without issuing it",
		Help: `Takes the arguments of "policy issue". Reports how many entries are added and removed, which site would refuse it and why, and what the rules cost. With --dry-run each
site also tries it on a sample of its own recent traffic, beside what it runs now. Fails when a site would refuse it or the cost is over the limit.
` + termsHelp + `
    fengsui policy check ruleset base new.rules --dry-run` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			dryRun := f.Bool("dry-run", false, "try it on each site's recent traffic")
			r, err := parsePolicyRequest(f, args)
			if err != nil {
				return err
			}
			c, err := f.Client()
			if err != nil {
				return err
			}
			progress := terminal.NewProgress(e.Stderr)
			progress.Show("the sites are trying it …")
			out, err := CheckPolicy.Call(ctx, c, api.BodyOf(api.PolicyCheckRequest{PolicyRequest: r, DryRun: *dryRun}))
			progress.Done()
			if err != nil {
				return err
			}
			PrintSkipped(e, out.Changes.Skipped)
			e.Notef("%s", formatRefused(f, out.Changes.ImportReport))
			if *f.JSON {
				// Rows names the member of the JSON output that holds the list of rows.
				f.Rows("sites")
				return errors.Join(command.PrintJSON(e.Stdout, out), rollouttext.CheckError(out))
			}
			err = rollouttext.Check(e.Stdout, out, *dryRun)
			printConversionSummary(e, out.Changes.ImportReport, out.Table)
			return errors.Join(err, rollouttext.CheckError(out))
		},
	}
}

func policyStatusCommand() command.Command {
	return command.Command{
		Name:    "policy status",
		Args:    "KIND NAME [--wait] [--nodes] [--issuer SITE] [--json]",
		Summary: "show a policy's status at every site",
		Help: `Prints one row for each target site: issued, received, waiting, applied, refused, held, ended, or unknown since its link went down; with the version
that runs there. --nodes prints one row per node. --wait returns when a roll-out has ended and every reachable site has reported; it fails when the
roll-out was stopped, a site has refused, or no site is targeted.

    fengsui policy status blocklist campaign-42` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			issuer := f.String("issuer", "", "site that issued it, where several have one of that name")
			wait := f.Bool("wait", false, "until nothing is under way")
			nodes := f.Bool("nodes", false, "one line a node")
			c, err := f.ParseAndDial(args, 2, 2, "a kind and a name; `fengsui policy list` shows them")
			if err != nil {
				return err
			}
			var s api.PolicyStatus
			// With --wait, Poll calls the function again for as long as it returns a description of pending work.
			if err := command.Poll(ctx, e, *wait, func() (_ string, err error) {
				s, err = c.PolicyStatus(ctx, *issuer, f.Args[0], f.Args[1])
				return rollouttext.Pending(s), err
			}); err != nil {
				return err
			}
			// Rows names the member of the JSON output that holds the list of rows. With --nodes, the second call
			// overrides the first.
			f.Rows("sites")
			if *nodes {
				f.Rows("nodes")
			}
			if *f.JSON {
				err = command.PrintJSON(e.Stdout, s)
			} else {
				rollouttext.Heading(e.Stderr, s)
				err = rollouttext.Status(e.Stdout, s, *nodes)
			}
			if err == nil && *wait {
				return rollouttext.Failure(s)
			}
			return err
		},
	}
}

func policyPauseCommand() command.Command {
	return policyActionCommand("pause", "paused", "pause a roll-out before its next wave",
		"Sites that have the new version keep it.")
}

func policyResumeCommand() command.Command {
	return policyActionCommand("resume", "resumed",
		"resume a roll-out",
		"If a failed health check had stopped it, the sites that failed are excluded from the measures that they failed.")
}

func policyWithdrawCommand() command.Command {
	cmd := policyActionCommand("withdraw", "withdrawn", "withdraw a policy from all sites",
		`It is also withdrawn at sites that hold it. "policy rollback" brings it back.`)
	cmd.Args = "KIND NAME [--yes] [--json]"
	return cmd
}

func policyHoldCommand() command.Command {
	cmd := policyActionCommand("hold", "held", "keep this site on its current version of a policy", "")
	cmd.Args = "KIND NAME --reason TEXT [--version N] [--issuer SITE] [--json]"
	cmd.Help = `--version pins an earlier one. Later versions are kept and passed on, but not applied here; ` +
		`the issuer sees the reason. A mandatory version ends the hold.

    fengsui policy hold ruleset base --reason "election week"` + command.NodeFlagsHelp
	return cmd
}

func policyReleaseCommand() command.Command {
	return policyActionCommand("release", "released", "end this site's hold on a policy",
		"The newest version comes into force.")
}

// policyActionCommand returns the command `policy VERB KIND NAME`, which performs one action on a policy. To hold a
// policy is to keep this site on one version of it, and to release it ends that hold.
func policyActionCommand(verb, pastTense, summary, help string) command.Command {
	return command.Command{
		Name:    "policy " + verb,
		Args:    "KIND NAME [--json]",
		Summary: summary,
		Help:    help + "\n\n    fengsui policy " + verb + " ruleset base" + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			var request api.PolicyAction
			switch verb {
			case "hold":
				f.StringVar(&request.Why, "reason", "", "the reason")
				f.Uint64Var(&request.Version, "version", 0, "the version to stay on")
				fallthrough
			case "release":
				f.StringVar(&request.Issuer, "issuer", "", "site that issued it, where several have one of that name")
			}
			c, err := f.ParseAndDial(args, 2, 2, "a kind and a name")
			if err != nil {
				return err
			}
			if verb == "withdraw" {
				if err := f.Confirm("Policy %s %s will be withdrawn from every site: what it detects or blocks is no longer detected or blocked.",
					f.Args[0], f.Args[1]); err != nil {
					return err
				}
			}
			p, err := actionEndpoint(verb).Call(ctx, c, ActionInput{Kind: f.Args[0], Name: f.Args[1], Body: request})
			switch {
			case err != nil:
				return err
			case *f.JSON:
				err = command.PrintJSON(e.Stdout, p)
			default:
				// For a held policy, print the version on which the site stays.
				if p.Hold != nil {
					p.Version = p.Hold.Version
				}
				e.Printf("%s %s %s at version %d\n", p.Kind, terminal.Clean(p.Name), command.Word(pastTense), p.Version)
			}
			if err != nil || verb != "withdraw" {
				return err
			}
			return OfferRetraction(ctx, f, c, p)
		},
	}
}

func policyDriftCommand() command.Command {
	return command.Command{
		Name:    "policy drift",
		Args:    "[--repair] [--json]",
		Summary: "compare the policies that nodes really run with those issued",
		Help: `untrue: the node has reported something else, or its firewall was changed externally. behind: it holds, has refused, or has not received the newest
version. stray: it runs a policy that is not meant for it. unknown: it did not answer. --repair makes the listed sites apply their policies again;
without it the command fails when anything is untrue or stray.

    fengsui policy drift` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			repair := f.Bool("repair", false, "have the listed sites apply their policies again")
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			d, err := PolicyDrift.Call(ctx, c, api.NoInput{})
			if err != nil {
				return err
			}
			e.Notef("nodes that answered: %d; findings: %d\n", d.Nodes, len(d.Findings))
			if err := command.PrintAll(f, d.Findings, []string{"site", "node", "policy", "finding", "detail…"},
				func(finding api.DriftFinding) []any {
					return []any{
						finding.Site, finding.Node,
						finding.Document, command.Word(finding.Finding), e.Message(finding.Detail),
					}
				}); err != nil {
				return err
			}
			var sites []string
			for _, finding := range d.Findings {
				// Without --repair, a serious finding makes the command fail. "untrue" means that a node does not run
				// the version that it reported, and "stray" that it runs a version that it should not.
				if !*repair && (finding.Finding == "untrue" || finding.Finding == "stray") {
					return errors.New("not everything is as it was reported: try --repair")
				}
				// With --repair, collect the sites to repair. Skip "unknown" findings, which mean that the node did not
				// answer.
				if *repair && finding.Finding != "unknown" {
					sites = append(sites, finding.Site)
				}
			}
			sites = slices.Compact(sites) // the findings arrive sorted by site
			if len(sites) == 0 {
				return nil
			}
			e.Notef("applying anew at %s\n", strings.Join(sites, " "))
			return RepairPolicies.Do(ctx, c, api.BodyOf(api.PolicyRepair{Sites: sites}))
		},
	}
}

func policyLabelCommand() command.Command {
	return command.Command{
		Name:    "policy label",
		Args:    "[LABEL SITE… | LABEL --remove] [--json]",
		Summary: "label sites, for --label and --canary",
		Help: `Gives the label to these sites and no others, and lists all labels. A policy that is already signed keeps its sites.

    fengsui policy label pilot 440106 440305` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			remove := f.Bool("remove", false, "forget the label")
			c, err := f.ParseAndDial(args, 0, -1, "")
			if err != nil {
				return err
			}
			// --remove takes exactly one argument, and a label without sites needs --remove.
			hasLabelOnly := len(f.Args) == 1
			if *remove != hasLabelOnly {
				return command.Usagef("want a label with its sites, or with --remove")
			}
			if len(f.Args) > 0 {
				if err := LabelSites.Do(ctx, c,
					api.BodyOf(api.PolicyLabel{Label: f.Args[0], Sites: f.Args[1:]})); err != nil {
					return err
				}
			}
			labels, err := PolicyLabels.Call(ctx, c, api.NoInput{})
			if err != nil {
				return err
			}
			return command.PrintAll(f, labels, []string{"label", "sites"}, func(l api.PolicyLabel) []any {
				return []any{l.Label, strings.Join(l.Sites, " ")}
			})
		},
	}
}
