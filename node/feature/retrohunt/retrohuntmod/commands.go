package retrohuntmod

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/feature/compromise/compromisemod"
	"fengsui/node/feature/retrohunt"
	"fengsui/node/module/command"
	"fengsui/node/siem/searchrule"
)

const maxRuleFileBytes = 64 << 10

const huntFlagsHelp = `
--since, --until  the period, as a time or an age such as 72h; the default is 7 days for a rule, and all that is kept for an indicator
--scope SCOPE     subtree (the default), site, or the code of a site
--defer DURATION  leave deferred queries open for the sites that are offline; they collect the events that may match
The exit code is 1 if a site's result is incomplete.`

func sigmaFromSearchCommand() command.Command {
	return command.ForNode("sigma from-search",
		"EXPR [--in events|logs|all] [--title TEXT] [--level LEVEL] [--window DURATION] [--issue site|subtree] [--json]",
		1, 1, "convert a search into a Sigma rule",
		`Prints a rule that matches the events that the search finds. A term that a rule cannot express is refused by name.
A search that ends in "| stats by (FIELD) count() n | filter n:>K" becomes a rule that counts within --window (10m).
LEVEL is low, medium (the default), high or critical. --issue issues the rule, to this site alone or to all below too.

    fengsui sigma from-search 'event.dataset:=http url.path:shell.jsp' --in events > shell.yml
    fengsui sigma from-search 'process.executable:mimikatz' --in logs --level high --issue subtree`,
		func(f *command.Flags) command.Action {
			var request searchrule.SigmaDraftRequest
			f.StringVar(&request.Store, "in", "all", "")
			f.StringVar(&request.Title, "title", "", "")
			f.StringVar(&request.Level, "level", "", "")
			f.DurationVar(&request.Window, "window", 0, "")
			scope := f.String("issue", "", "")
			return func(ctx context.Context, c *api.Client) error {
				if !slices.Contains([]string{"", "site", "subtree"}, *scope) {
					return command.Usagef("--issue wants site or subtree")
				}
				request.Expr = f.Args[0]
				draft, err := DraftRule.Call(ctx, c, api.BodyOf(request))
				for _, note := range draft.Notes {
					f.Notef("%s\n", note.In(f.Env.Lang()))
				}
				if err != nil || *scope == "" {
					return command.Present(f, draft, err, func(draft searchrule.SigmaDraft) string { return draft.Text })
				}
				issued, err := IssueRule.Call(ctx, c, api.BodyOf(SigmaIssueRequest{Text: draft.Text, Scope: *scope}))
				return command.Present(f, issued, err, func(issued api.Policy) string {
					return f.Sprintf("the rule is issued as the policy sigma %s\n", issued.Name)
				})
			}
		})
}

func sigmaListCommand() command.Command {
	return command.ForNode("sigma list", "[WORD…] [--json]", 0, -1, "find issued and built-in Sigma rules",
		`Lists up to 200 rules whose title or id has all the words, the issued ones first.

    fengsui sigma list mimikatz`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				list, err := ListRules.Call(ctx, c, SigmaRuleFilter{Words: strings.Join(f.Args, " ")})
				if err != nil {
					return err
				}
				if list.Total > len(list.Rules) {
					defer f.Notef("%d more rules match: add a word\n", list.Total-len(list.Rules))
				}
				return command.PrintAll(f, list.Rules, []string{"id", "level", "policy", "title…"}, func(r SigmaRule) []any {
					return []any{r.ID, command.Word(r.Level), r.Policy, r.Title.In(f.Env.Lang())}
				})
			}
		})
}

func sigmaHuntCommand() command.Command {
	return command.ForNode("sigma hunt",
		"[FILE | --rule ID] [--since TIME] [--until TIME] [--scope SCOPE] [--defer DURATION] [--json]",
		0, 1, "run a Sigma rule over the stored events of all sites",
		`Prints the hits of each site and day, and raises no alert. FILE holds the rule; - is standard input.
--rule ID         a rule that is in force, instead of a file`+huntFlagsHelp+`

    fengsui sigma hunt shell.yml --since 720h`, func(f *command.Flags) command.Action {
			id := f.String("rule", "", "")
			options := declareHuntFlags(f)
			return func(ctx context.Context, c *api.Client) error {
				if (len(f.Args) == 0) == (*id == "") {
					return command.Usagef("want a file or --rule ID")
				}
				request := SigmaHuntRequest{Rule: *id, HuntOptions: *options}
				if len(f.Args) > 0 {
					text, err := command.ReadText(f.Env, f.Args[0], maxRuleFileBytes)
					if err != nil {
						return err
					}
					request.Text = string(text)
				}
				result, err := HuntRule.Call(ctx, c, api.BodyOf(request))
				if err != nil {
					return err
				}
				if result.Noisy {
					defer f.Notef("the rule would be noisy: narrow it before you issue it\n")
				}
				return printHunt(f, compromisemod.NewSiteNames(ctx, c), result)
			}
		})
}

func intelHuntCommand() command.Command {
	return command.ForNode("intel hunt",
		"VALUE [--kind KIND] [--since TIME] [--until TIME] [--scope SCOPE] [--defer DURATION] [--json]",
		1, 1, "look for an indicator in the stored events of all sites",
		`Prints the hits of each site and day, and raises no alert. The value need not be in the library.
--kind KIND       such as ja3 or sm3, if the value's form does not tell`+huntFlagsHelp+`

    fengsui intel hunt bad.example --since 720h`, func(f *command.Flags) command.Action {
			kind := f.String("kind", "", "")
			options := declareHuntFlags(f)
			return func(ctx context.Context, c *api.Client) error {
				request := IndicatorHuntRequest{Value: f.Args[0], Kind: *kind, HuntOptions: *options}
				result, err := HuntIndicator.Call(ctx, c, api.BodyOf(request))
				if err != nil {
					return err
				}
				return printHunt(f, compromisemod.NewSiteNames(ctx, c), result)
			}
		})
}

// declareHuntFlags declares the flags of a run over the past, and returns their values.
func declareHuntFlags(f *command.Flags) *HuntOptions {
	var options HuntOptions
	f.TimeVar(&options.Since, "since", uservalue.PastTime, "")
	f.TimeVar(&options.Until, "until", uservalue.PastTime, "")
	f.StringVar(&options.Scope, "scope", "subtree", "")
	f.DurationVar(&options.Wait, "defer", 0, "")
	return &options
}

// printHunt prints a line for each site, and fails the command if the result is incomplete.
func printHunt(f *command.Flags, sites compromisemod.SiteNames, result retrohunt.RetroHunt) error {
	var err error
	if *f.JSON {
		err = command.PrintJSON(f.Env.Stdout, result)
	} else {
		err = command.PrintAll(f, result.Sites, []string{"site", "status", "hits", "unchecked", "days…"}, siteRow)
		f.Notef("%d hits from %s to %s\n", result.Hits, command.FormatTime(result.Since), command.FormatTime(result.Until))
		for _, host := range result.Hosts {
			f.Notef("%s\n", compromisemod.FormatMatch(sites, host))
		}
		for _, site := range result.Sites {
			if site.Reason != "" {
				f.Notef("%s: %s\n", site.Site, f.Env.Message(site.Reason))
			}
		}
		for _, warning := range result.Warnings {
			f.Notef("%s\n", f.Env.Message(warning.Text))
		}
		for _, id := range result.Deferred {
			f.Notef("for the missing sites, see later: fengsui deferred show %s\n", id)
		}
	}
	if err == nil && !result.Complete {
		return command.Exit(command.ExitFailed)
	}
	return err
}

func siteRow(site retrohunt.SiteHits) []any {
	var days []string
	for _, day := range site.Days {
		days = append(days, fmt.Sprintf("%s=%d", day.Day, day.Hits))
	}
	// A site that did not answer has no number of hits.
	var hits any = site.Hits
	if site.Hits == 0 && site.Status != "answered" {
		hits = "-"
	}
	unchecked := site.Unchecked + uint64(site.Concealed)
	return []any{site.Site, command.Word(site.Status), hits, unchecked, strings.Join(days, " ")}
}
