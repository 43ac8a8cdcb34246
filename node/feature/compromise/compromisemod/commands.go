package compromisemod

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/triage"
)

func commands() []command.Command {
	// 225 is the position of these commands in the help text.
	own := command.WithOrder(225, listCommand(), showCommand(), actCommand(), retractCommand(), summaryCommand(),
		campaignsCommand(), blockCampaignCommand(), escalateCampaignCommand(),
		attackersCommand(), accountsCommand(), checkCommand(), checkChildCommand(), keepCommand(), checksCommand(),
		attachCommand(), discardCommand(), programCommand(), decryptCommand())
	return slices.Concat(own, command.WithOrder(251, closeIncidentCommand()), command.WithOrder(101, rangesCommand()))
}

func listCommand() command.Command {
	const usage = "[WORD…] [--subtree] [--site SITE] [--certainty CERTAINTY,…] [--state STATE,…] [--limit N] [--offset N] [--json]"
	const help = `Lists the hosts of this site that are open or contained, the most urgent first. --subtree adds the sites below.
Certainties are compromised, highly_suspect and suspect. States are open, contained, cleaned and false.
WORDs must occur in a host's address, name, unit, threats, peers or senders.

    fengsui compromised list --subtree --certainty compromised,highly_suspect`
	// Here and below, the two numbers are the minimum and maximum count of positional arguments. -1 means no limit.
	return command.ForNode("compromised list", usage, 0, -1, "list compromised and suspect hosts", help,
		func(f *command.Flags) command.Action {
			var certainties, states command.List
			subtree := f.Bool("subtree", false, "also the sites below")
			site := f.String("site", "", "a site below")
			f.Var(&certainties, "certainty", "only these")
			f.Var(&states, "state", "only these")
			limit := f.Int("limit", 1000, "how many at most")
			offset := f.Int("offset", 0, "how many to pass over")
			return func(ctx context.Context, c *api.Client) error {
				list, err := Hosts.Call(ctx, c, compromise.HostFilter{
					Scope:       triage.Scope(*site),
					SiteOnly:    !*subtree,
					Certainties: certainties,
					States:      states,
					Text:        strings.Join(f.Args, " "),
					Limit:       *limit,
					Offset:      *offset,
				})
				if err != nil {
					return err
				}
				defer noteUnfinishedUndos(ctx, c, f)
				defer noteListEnd(f, &list)
				p := newPrinter(f) // p.text picks a text in the user's language
				// A heading that ends in "…" lets its column be shortened to fit.
				header := []string{"id", "certainty", "address", "name", "state", "last", "threat…"}
				return command.PrintAll(f, list.Hosts, header, func(h compromise.Host) []any {
					name := strings.TrimSpace(h.Name + " " + p.text(h.Whereabouts()))
					state := p.text(h.State.Name())
					if h.StillIsolated {
						state = f.Sprintf("%s, isolation not lifted", state)
					} else if h.Isolation.State != "" && h.State == compromise.Open {
						state = f.Sprintf("%s, isolation: %s", state, blockingmod.FormatOutcome(f, h.Isolation))
					}
					return []any{
						string(h.ID), p.text(h.Certainty.Name()), h.Address, name, state,
						command.FormatTime(h.Last), p.threats(&h),
					}
				})
			}
		})
}

// noteListEnd prints how many hosts were listed, how many of them may be forged, and how many more the sites below have.
func noteListEnd(f *command.Flags, list *compromise.HostList) {
	f.Notef("%d of %d hosts\n", len(list.Hosts), list.Total)
	if list.StillIsolated > 0 {
		f.Notef("closed hosts whose isolation is not lifted: %d; see --subtree --state cleaned,false\n", list.StillIsolated)
	}
	unverified, outdated, ambiguous := 0, 0, 0
	for i := range list.Hosts {
		if list.Hosts[i].Ambiguity != "" {
			ambiguous++
		}
		if list.Hosts[i].Unverified {
			unverified++
		}
		if list.Hosts[i].Outdated {
			outdated++
		}
	}
	if ambiguous > 0 {
		f.Notef("hosts whose address or name is ambiguous: %d; \"compromised show\" says why\n", ambiguous)
	}
	if outdated > 0 {
		f.Notef("verdicts that rest only on detections that have since been corrected: %d\n", outdated)
	}
	if unverified > 0 {
		f.Notef("verdicts that rest only on a sender that is neither the host nor a declared relay: %d\n", unverified)
	}
	if list.Below > 0 {
		f.Notef("the sites below have %d more: add --subtree\n", list.Below)
	}
}

// showCommand returns the command that prints a host's verdict and its timeline, which the API calls a HostStory.
func showCommand() command.Command {
	const help = `Shows why the host has its verdict, what has happened in order, and what to do next.

    fengsui compromised show 10.106.8.11`
	return command.ForNode("compromised show", "ID|ADDRESS|NAME [--json]", 1, 1,
		"show a host's verdict, story and next steps", help, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				story, err := HostStory.Call(ctx, c, HostInput{ID: f.Args[0]})
				return command.Present(f, story, err, newPrinter(f).withSiteNames(ctx, c).hostStory)
			}
		})
}

func actCommand() command.Command {
	const help = `contain states that you have cut the host off by hand. To have the platform do it, use "response isolate".
clean closes the host and its alert groups; new conclusive activity reopens it. --lift also ends its isolation.
false marks its findings, and their future repeats, as false positives. It lists the blocks, isolations, indicators, cases
and suspects that were derived from the verdict, and offers to undo them, also later. --undo does so without asking,
except for each --keep. --dry-run only lists them.
confirm makes a suspect host compromised. reopen takes all of these back, and undo only your last one.
withdraw takes back only the findings of detections that have been corrected since an earlier release.
In place of ID you may give an address or a name.

    fengsui compromised act clean 10.106.8.11 --text "reinstalled"`
	const usage = "contain|clean|false|confirm|reopen|undo|withdraw ID [--text TEXT] [--lift] [--undo] [--keep VALUE]… " +
		"[--dry-run] [--json]"
	return command.ForNode("compromised act", usage, 2, 2,
		"record what was done about a host", help, func(f *command.Flags) command.Action {
			text := f.String("text", "", "the reason, or what was done")
			lift := f.Bool("lift", false, "also lift the isolation")
			var undo undoOptions
			f.BoolVar(&undo.isWanted, "undo", false, "with false: undo what was derived from the verdict")
			f.Var(&undo.keep, "keep", "with false: an address, an indicator, an order or a case to leave as it is")
			f.BoolVar(&undo.isDryRun, "dry-run", false, "change nothing")
			return func(ctx context.Context, c *api.Client) error {
				verb := compromise.Verb(f.Args[0])
				if !slices.Contains(compromise.Verbs, verb) && verb != compromise.Withdraw {
					return command.Usagef("%q is not one of contain, clean, false, confirm, reopen, undo and withdraw", f.Args[0])
				}
				decide := func() error { return decideOnHost(ctx, c, f, verb, *text, *lift) }
				switch {
				case verb == compromise.MarkFalse:
					return markFalse(ctx, c, f, *text, &undo, decide)
				case undo.isSet():
					return command.Usagef("--undo, --keep and --dry-run go only with false")
				}
				return decide()
			}
		})
}

func decideOnHost(ctx context.Context, c *api.Client, f *command.Flags, verb compromise.Verb, text string, lift bool) error {
	result, err := Decide.Call(ctx, c, DecisionInput{ID: f.Args[1], Body: compromise.HostDecisionRequest{Verb: verb, Text: text}})
	if err := command.Present(f, result, err, newPrinter(f).decision); err != nil || !result.Host.State.IsClosed() {
		return err
	}
	return offerRelease(ctx, c, f, string(result.Host.ID), lift)
}

func retractCommand() command.Command {
	const help = `Takes back the findings that SENDER's logs have caused so far, and marks its alert groups as false positives.
Evidence from other senders or from traffic stays, and so does a confirmed host. SENDER is as "compromised show" names it.
Its later logs count again: keep it out with the key allow of its input. --undo reverses the retraction.

    fengsui compromised retract 10.101.3.66 --text "forged logs"`
	return command.ForNode("compromised retract", "SENDER [--text TEXT] [--undo] [--site SITE] [--json]", 1, 1,
		"take back all evidence from one sender of logs", help, func(f *command.Flags) command.Action {
			text := f.String("text", "", "the reason, or what was done")
			undo := f.Bool("undo", false, "let the sender's evidence count again")
			site := f.String("site", "", "a site below")
			return func(ctx context.Context, c *api.Client) error {
				if strings.TrimSpace(*text) == "" && !*undo {
					return command.Usagef("say why with --text: it is kept with the alert groups")
				}
				retraction := compromise.Retraction{Site: identity.Site(*site), Sender: f.Args[0], Text: *text, Undo: *undo}
				result, err := Retract.Call(ctx, c, RetractionInput{Body: retraction})
				return command.Present(f, result, err, func(r compromise.RetractionResult) string {
					return newPrinter(f).retraction(r, *undo)
				})
			}
		})
}

func summaryCommand() command.Command {
	const help = `Counts this site and each subtree below it, with the median time to containment. A campaign is one intrusion
at several sites.

    fengsui compromised summary`
	return command.ForNode("compromised summary", "[--site SITE] [--json]", 0, 0,
		"count compromised hosts by region, and show campaigns", help, func(f *command.Flags) command.Action {
			site := f.String("site", "", "a site below")
			return func(ctx context.Context, c *api.Client) error {
				summary, err := Summary.Call(ctx, c, ScopeInput{Scope: triage.Scope(*site)})
				return command.Present(f, summary, err, newPrinter(f).withSiteNames(ctx, c).summary)
			}
		})
}

func attackersCommand() command.Command {
	const help = `Without ADDRESS, lists the outside attackers of the last 24 hours. With it, shows what that address has done in seven days.

    fengsui compromised attackers 198.51.100.77`
	return command.ForNode("compromised attackers", "[ADDRESS] [--site SITE] [--limit N] [--json]", 0, 1,
		"list outside attackers, or show one's story", help, func(f *command.Flags) command.Action {
			site := f.String("site", "", "a site below")
			limit := f.Int("limit", 100, "how many at most")
			return func(ctx context.Context, c *api.Client) error {
				p := newPrinter(f)
				scope := triage.Scope(*site)
				if len(f.Args) == 1 {
					story, err := AttackerStory.Call(ctx, c, AttackerInput{Scope: scope, Address: f.Args[0]})
					return command.Present(f, story, err, func(s compromise.AttackerStory) string {
						block := blockingmod.FormatBlock(f, s.Attacker.Address, s.Attacker.Block)
						return p.text(s.Summary) + "\n" + block + p.timeline(&s.Timeline)
					})
				}
				list, err := Attackers.Call(ctx, c, compromise.RecentFilter{Scope: scope, Limit: *limit})
				if err != nil {
					return err
				}
				header := slices.Concat([]string{"attacker", "block"}, activityHeader)
				return command.PrintAll(f, list.Attackers, header, func(a compromise.Attacker) []any {
					return append([]any{a.Address, blockingmod.FormatOutcome(f, a.Block)}, p.activityRow(&a.Activity)...)
				})
			}
		})
}

func accountsCommand() command.Command {
	const help = `Without NAME, lists the accounts in the alerts of the last seven days. With it, shows what was done with that account.

    fengsui compromised accounts 'corp\li'`
	return command.ForNode("compromised accounts", "[NAME] [--site SITE] [--limit N] [--json]", 0, 1,
		"list the accounts in alerts, or show one's story", help, func(f *command.Flags) command.Action {
			site := f.String("site", "", "a site below")
			limit := f.Int("limit", 100, "how many at most")
			return func(ctx context.Context, c *api.Client) error {
				p := newPrinter(f)
				if len(f.Args) == 1 {
					story, err := AccountStory.Call(ctx, c, AccountInput{Site: identity.Site(*site), Name: f.Args[0]})
					return command.Present(f, story, err, func(s compromise.AccountStory) string {
						return p.text(s.Summary) + "\n" + p.timeline(&s.Timeline)
					})
				}
				list, err := Accounts.Call(ctx, c, compromise.RecentFilter{Scope: triage.Scope(*site), Limit: *limit})
				if err != nil {
					return err
				}
				header := slices.Concat([]string{"site", "account"}, activityHeader)
				return command.PrintAll(f, list.Accounts, header, func(a compromise.AlertAccount) []any {
					return append([]any{a.Site.String(), a.Name}, p.activityRow(&a.Activity)...)
				})
			}
		})
}

// activityHeader names the columns of activityRow. A trailing ">" aligns a column to the right.
var activityHeader = []string{"level", "outcome", "groups>", "hosts>", "last", "alert…"}

// activityRow returns the table cells that summarize the alerts of an attacker or an account. A command.Word is
// translated when it is printed.
func (p printer) activityRow(a *compromise.Activity) []any {
	return []any{
		command.Word(alert.Level(a.Level).String()), command.Word(cmp.Or(a.Outcome, "-")), a.Groups, a.Victims,
		command.FormatTime(a.Last), p.text(a.Titles[0]),
	}
}
