package policymod

import (
	"context"
	"fmt"
	"strings"

	"fengsui/analyze/override"
	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/rulefile"
)

// overrideAddCommand returns the "override add" command. An override is a local change to detection rules that survives
// updates of those rules. It consists of an action, such as "disable", and a selector that picks the rules.
func overrideAddCommand() command.Command {
	// The numbers are the minimum and maximum count of arguments, where -1 means no limit.
	return command.ForNode("override add", "ACTION SELECTOR [VALUE…] [--reason TEXT] [--name NAME] [--json]", 2, -1,
		"disable or change rules in a way that survives their updates",
		`The override applies at this site and below, to built-in rules too. In a conflict the later one wins, and a site's own wins over one from above.

ACTION    disable | enable | level SELECTOR critical|high|medium|low | threshold SELECTOR "type limit, track by_src, count 1, seconds 60"
          | modify SELECTOR PATTERN REPLACEMENT
SELECTOR  2019401,2019402 | 2019400-2019499 | group:FILE | classtype:NAME | "metadata:KEY VALUE" | re:PATTERN | "*"
          For Sigma rules (disable, enable, level): sigma:ID | sigma:group:FOLDER | sigma:product:NAME | sigma:category:NAME | sigma:tag:NAME | sigma:re:TITLE
          For any other rule or indicator (disable, enable, level): alert:DETECTOR:RULE, kept in the policy "alerts"

    fengsui override add disable 2029994 --reason "our own scanner"
    fengsui override add level group:emerging-info low`, func(f *command.Flags) command.Action {
			note := f.String("reason", "", "why")
			name := overridesFlag(f)
			return func(ctx context.Context, c *api.Client) error {
				change, err := override.New(f.Args, *note)
				if err != nil {
					return command.Usagef("%v", err)
				}
				return changeOverrides(ctx, c, f, api.OverrideRequest{Name: *name, Add: []string{change.String()}})
			}
		})
}

// overridesFlag declares --name, which selects the policy document that holds the overrides. The default is the
// document named "local".
func overridesFlag(f *command.Flags) *string {
	return f.String("name", "", "the policy of overrides; without it, local")
}

func overrideRemoveCommand() command.Command {
	return command.ForNode("override remove", "SELECTOR [--action ACTION] [--name NAME] [--json]", 1, -1,
		"remove overrides of this site",
		`Removes every override with that selector, or only that of one action. A line of "override list" is understood too.

    fengsui override remove 2029994`, func(f *command.Flags) command.Action {
			action := f.String("action", "", "only the override with this action")
			name := overridesFlag(f)
			return func(ctx context.Context, c *api.Client) error {
				actionAndSelector := strings.TrimSpace(*action + " " + strings.Join(f.Args, " "))
				return changeOverrides(ctx, c, f, api.OverrideRequest{Name: *name, Remove: []string{actionAndSelector}})
			}
		})
}

func overrideImportCommand() command.Command {
	return command.ForNode("override import", "FILE… [--name NAME] [--json]", 1, -1,
		"add suricata-update's disable.conf, enable.conf and modify.conf to the overrides",
		`Files are recognised by their names, and applied in that order; classification.config is read too. FILE may be a folder or an archive of them. A file of any other
name holds overrides as "override list" prints them. If a line cannot be read, nothing is added.

    fengsui override import /etc/suricata/disable.conf /etc/suricata/modify.conf`,
		func(f *command.Flags) command.Action {
			name := overridesFlag(f)
			return func(ctx context.Context, c *api.Client) error {
				inputs, err := readInputs(f.Env, policy.KindOverrides, f.Args)
				if err != nil {
					return err
				}
				// Convert the files into one list of overrides.
				list, err := rulefile.Join(policy.KindOverrides, inputs)
				if err != nil {
					return err
				}
				return changeOverrides(ctx, c, f, api.OverrideRequest{
					Name:  *name,
					Files: []api.PolicyFile{{Name: "overrides", Content: append(list, '\n')}},
				})
			}
		})
}

// changeOverrides sends the request, and prints the effect of each added override and the new version of the policy.
func changeOverrides(ctx context.Context, c *api.Client, f *command.Flags, r api.OverrideRequest) error {
	out, err := ChangeOverrides.Call(ctx, c, api.BodyOf(r))
	err = command.Present(f, out, err, func(out api.OverrideResult) string {
		var b strings.Builder
		for _, o := range out.Added {
			fmt.Fprintf(&b, "%s: %s\n", terminal.Clean(o.Text), terminal.Clean(overrideEffect(f, o)))
		}
		p := out.Policy
		return b.String() +
			f.Sprintf("%d added, %d removed; %s %s version %d issued by %s\n", len(out.Added), out.Removed, p.Kind,
				p.Name, p.Version, p.Issuer)
	})
	if err != nil {
		return err
	}
	return OfferRetraction(ctx, f, c, out.Policy)
}

// overrideEffect describes how many rules an override matches. It also mentions two groups of matched rules. Kept rules
// stay active without alerting, because other rules depend on them. Failed rules could not be changed.
func overrideEffect(f *command.Flags, o api.RuleOverride) string {
	effect := f.Sprintf("%d rules", o.Matched)
	switch o.Matched {
	case 0:
		return f.T("no rule of this site matches")
	case 1:
		effect = f.T("1 rule")
	}
	if o.Kept > 0 {
		effect += f.Sprintf("; %d kept running without alerts, for other rules", o.Kept)
	}
	if o.Failed > 0 {
		effect += f.Sprintf("; %d left unchanged (%s)", o.Failed, f.Env.Message(o.Reason))
	}
	return effect
}

func overrideListCommand() command.Command {
	return command.ForNode("override list", "[--json]", 0, 0, "list the overrides in force at this site",
		`Lists this site's own and those from above, in the order in which they apply, each with the rules that it selects here.

    fengsui override list`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				all, err := Overrides.Call(ctx, c, api.NoInput{})
				if err != nil {
					return err
				}
				return command.PrintAll(f, all, []string{"issuer", "policy", "override", "effect…"},
					func(o api.RuleOverride) []any {
						return []any{o.Issuer, o.Name, o.Text, overrideEffect(f, o)}
					})
			}
		})
}

// PrintSkipped prints the rules that were left out of a policy.
func PrintSkipped(e command.Env, s *api.SkippedRules) {
	if s == nil {
		return
	}
	e.Notef("left out: %d\n", s.Count)
	for _, reason := range s.Reasons {
		fmt.Fprintln(e.Stderr, " ", terminal.Clean(e.Message(reason)))
	}
}
