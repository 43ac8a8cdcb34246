package threatintelmod

import (
	"context"
	"flag"
	"slices"
	"strings"

	"fengsui/node/api"
	"fengsui/node/feature/threatintel/inteltext"
	"fengsui/node/feature/threatintel/sharing"
	"fengsui/node/module/command"
)

// listAction returns an action that calls the list endpoint, with the command's arguments as the search text. format
// renders the resulting page for the terminal. withStateFlag adds a --state flag that filters the list.
func listAction[T any](
	f *command.Flags, list api.Endpoint[sharing.CandidateFilter, T], withStateFlag bool, format func(T) string,
) command.Action {
	state := new(string)
	limit := f.Int("limit", 50, "")
	if withStateFlag {
		f.StringVar(state, "state", "", "")
	}
	return func(ctx context.Context, c *api.Client) error {
		// In the JSON output, the list is the member "rows".
		f.Rows("rows")
		filter := sharing.CandidateFilter{Text: strings.Join(f.Args, " "), State: *state, Limit: *limit}
		page, err := list.Call(ctx, c, filter)
		return command.Present(f, page, err, format)
	}
}

// postEach sends the requests in sequence. For each request, it prints statusWord and the key that the endpoint
// returns.
func postEach[T any](
	ctx context.Context,
	c *api.Client,
	f *command.Flags,
	endpoint api.Endpoint[api.Body[T], IntelKey],
	statusWord string,
	requests []T,
) error {
	// The output is a list, with each printed object as one row.
	f.Rows("")
	for _, r := range requests {
		key, err := endpoint.Call(ctx, c, api.BodyOf(r))
		if err := command.Present(f, key, err, func(k IntelKey) string {
			return inteltext.For(f).Line("%s %s", command.Word(statusWord), k.Key)
		}); err != nil {
			return err
		}
	}
	return nil
}

// shareAction returns the action that shares the named indicators with the sites above or, if withdraw is set,
// withdraws them. statusWord is printed for each indicator. The flag --source shares all indicators of an imported
// source. The flag --alert shares the attacker or file of an alert group.
func shareAction(f *command.Flags, withdraw bool, statusWord string) command.Action {
	source := f.String("source", "", "")
	alertGroup := new(string)
	if !withdraw {
		f.StringVar(alertGroup, "alert", "", "")
	}
	return func(ctx context.Context, c *api.Client) error {
		var requests []IntelShare
		for _, value := range f.Args {
			requests = append(requests, IntelShare{Key: value, Withdraw: withdraw})
		}
		if *source != "" {
			requests = append(requests, IntelShare{Source: *source, Withdraw: withdraw})
		}
		if *alertGroup != "" {
			requests = append(requests, IntelShare{Alert: *alertGroup})
		}
		if requests == nil {
			return command.Usagef("want a VALUE, or --source NAME")
		}
		return postEach(ctx, c, f, ShareIntel, statusWord, requests)
	}
}

// decideAction returns the action that adopts or rejects candidates. A candidate is an indicator or a lesson that a
// site below has reported. A lesson is a write-up of what was learned from a closed incident. verb is "adopt" or
// "reject".
func decideAction(
	endpoint api.Endpoint[api.Body[CandidateDecision], IntelKey], verb string,
) func(*command.Flags) command.Action {
	return func(f *command.Flags) command.Action {
		return func(ctx context.Context, c *api.Client) error {
			var requests []CandidateDecision
			for _, key := range f.Args {
				requests = append(requests, CandidateDecision{Key: key, Act: verb})
			}
			return postEach(ctx, c, f, endpoint, verb+"ed", requests)
		}
	}
}

func intelShareCommand() command.Command {
	// Here and below, the arguments of ForNode are the command's name, its usage, the minimum and maximum number of
	// arguments (-1 means no limit), its summary, its help text, and a function that declares its flags and returns its
	// action.
	return command.ForNode("intel share", "[VALUE…] [--source NAME] [--alert GROUP] [--json]", 0, -1,
		"report indicators to the sites above",
		`A VALUE must have been added by hand. --source shares an imported source, with its later imports. --alert confirms a group of "triage list", and shares its
attacker or its file. TLP:RED, private sources, mail addresses and patterns stay at this site.

    fengsui intel share 203.0.113.150:3333`, func(f *command.Flags) command.Action {
			const withdraw = false
			return shareAction(f, withdraw, "shared")
		})
}

func intelUnshareCommand() command.Command {
	return command.ForNode("intel unshare", "[VALUE…] [--source NAME] [--json]", 0, -1,
		"withdraw indicators from the sites above",
		`They stay in this site's library. An adoption above ends unless other sites report the same. Imports and findings do not share a withdrawn VALUE again.

    fengsui intel unshare 203.0.113.150:3333`, func(f *command.Flags) command.Action {
			const withdraw = true
			return shareAction(f, withdraw, "withdrawn")
		})
}

func intelSharedCommand() command.Command {
	return command.ForNode("intel shared", "[TEXT…] [--limit N] [--json]", 0, -1,
		"list what this site reports to the sites above",
		`It covers what users have marked, attackers that they have blocked, attackers of honeypots, and malicious files.

    fengsui intel shared`, func(f *command.Flags) command.Action {
			const withStateFlag = false
			return listAction(f, ListShared, withStateFlag, inteltext.For(f).Shared)
		})
}

func intelCandidatesCommand() command.Command {
	return command.ForNode("intel candidates", "[TEXT…] [--state new|adopted|rejected|held] [--limit N] [--json]", 0,
		-1, "list the indicators that sites below have reported",
		`Each report has a row, with its origin and evidence. The column "independent" counts this site and its direct children: a city and all its counties are one.

    fengsui intel candidates --state new`, func(f *command.Flags) command.Action {
			const withStateFlag = true
			return listAction(f, ListCandidates, withStateFlag, inteltext.For(f).Candidates)
		})
}

func intelAdoptCommand() command.Command {
	return command.ForNode("intel adopt", "VALUE… [--json]", 1, -1,
		"take candidates into the library, here and at every site below",
		`Their alerts may trigger automatic responses. The adoption ends when all reports are withdrawn or have expired; to keep a value, use "intel add".

    fengsui intel adopt 203.0.113.150:3333`, decideAction(DecideCandidate, "adopt"))
}

func intelRejectCommand() command.Command {
	return command.ForNode("intel reject", "VALUE… [--json]", 1, -1, "refuse candidates, or end their adoption",
		`No rule adopts them afterwards; "intel adopt" still can.

    fengsui intel reject 203.0.113.150:3333`, decideAction(DecideCandidate, "reject"))
}

func intelSharingCommand() command.Command {
	return command.ForNode("intel sharing",
		"[--sites N] [--trust SITE,…|none] [--withhold alert,honeypot,file|none] [--json]", 0, 0,
		"show or change what is shared and adopted automatically",
		`--sites adopts what N independent sites report; 0 turns that off. --trust adopts what one of these sites reports: that raises alerts everywhere, but triggers
no automatic response. --withhold names the findings that this site does not share automatically. Omitted settings are kept.

    fengsui intel sharing --sites 2 --trust 440106`, func(f *command.Flags) command.Action {
			var trusted, withheld command.List
			sites := f.Int("sites", 0, "")
			f.Var(&trusted, "trust", "")
			f.Var(&withheld, "withhold", "")
			// The user writes "none" to set an empty list.
			withoutNone := func(list []string) []string {
				return slices.DeleteFunc(list, func(s string) bool { return s == "none" })
			}
			return func(ctx context.Context, c *api.Client) error {
				rules, err := GetSharingRules.Call(ctx, c, api.NoInput{})
				changed := false
				// Change only the rules whose flags were given. Without flags, the command just shows the rules.
				f.Visit(func(given *flag.Flag) {
					switch given.Name {
					case "sites":
						rules.Sites = *sites
						changed = true
					case "trust":
						rules.Trusted = withoutNone(trusted)
						changed = true
					case "withhold":
						rules.Withhold = withoutNone(withheld)
						changed = true
					}
				})
				if err == nil && changed {
					rules, err = SetSharingRules.Call(ctx, c, api.BodyOf(rules))
				}
				return command.Present(f, rules, err, inteltext.For(f).Rules)
			}
		})
}

func lessonListCommand() command.Command {
	return command.ForNode("lesson list", "[TEXT…] [--state own|new|adopted|rejected|received] [--limit N] [--json]",
		0, -1, "search the lessons from closed incidents",
		`Lists this site's own, the candidates from below (new), and those received from above. Every word of TEXT must occur.

    fengsui lesson list 勒索 备份`, func(f *command.Flags) command.Action {
			const withStateFlag = true
			return listAction(f, ListLessons, withStateFlag, inteltext.For(f).Lessons)
		})
}

func lessonShowCommand() command.Command {
	return command.ForNode("lesson show", "INCIDENT [--json]", 1, 1,
		"show a lesson", `A lesson has the number of its incident.

    fengsui lesson show 440106-2026-0042`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				lesson, err := GetLesson.Call(ctx, c, LessonInput{Case: f.Args[0]})
				return command.Present(f, lesson, err, inteltext.For(f).Lesson)
			}
		})
}

func lessonAddCommand() command.Command {
	return command.ForNode("lesson add",
		"INCIDENT --advice TEXT [--summary TEXT] [--cause TEXT] [--handling TEXT] [--title TEXT] [--json]", 1, 1,
		"write and share the lesson of a closed incident",
		`It goes to the sites below, and as a candidate to the sites above, with personal data masked. A second one for the same incident replaces the first.

    fengsui lesson add 440106-2026-0042 --cause '后台弱口令' --advice '后台限制来源地址，启用双因素认证'`,
		func(f *command.Flags) command.Action {
			var lesson sharing.Lesson
			for name, field := range map[string]*string{
				"title":    &lesson.Title,
				"summary":  &lesson.Summary,
				"cause":    &lesson.Cause,
				"handling": &lesson.Handling,
				"advice":   &lesson.Advice,
			} {
				f.StringVar(field, name, "", "")
			}
			return func(ctx context.Context, c *api.Client) error {
				lesson.Case = f.Args[0]
				if lesson.Advice == "" {
					return command.Usagef("say with --advice what others should do")
				}
				added, err := AddLesson.Call(ctx, c, api.BodyOf(lesson))
				return command.Present(f, added, err, inteltext.For(f).Lesson)
			}
		})
}

func lessonRemoveCommand() command.Command {
	return command.ForNode("lesson remove", "INCIDENT [--yes]", 1, 1, "withdraw a lesson of this site",
		`It also disappears wherever it was adopted.

    fengsui lesson remove 440106-2026-0042`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				if err := f.Confirm("The lesson of incident %s will be removed, here and wherever it was adopted.",
					f.Args[0]); err != nil {
					return err
				}
				return RemoveLesson.Do(ctx, c, LessonInput{Case: f.Args[0]})
			}
		})
}

func lessonAdoptCommand() command.Command {
	return command.ForNode("lesson adopt", "INCIDENT… [--json]", 1, -1, "pass lessons from below to every site below",
		`The text is adopted as it is now. If its origin revises it, adopt it again.

    fengsui lesson adopt 440106-2026-0042`, decideAction(DecideLesson, "adopt"))
}

func lessonRejectCommand() command.Command {
	return command.ForNode("lesson reject", "INCIDENT… [--json]", 1, -1,
		"refuse lessons from below, or end their adoption",
		`No rule adopts them afterwards; "lesson adopt" still can.

    fengsui lesson reject 440106-2026-0042`, decideAction(DecideLesson, "reject"))
}
