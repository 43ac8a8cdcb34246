package policymod

import (
	"context"
	"fmt"
	"strings"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/site/policy"
)

// PreviewRetractionInput is the input of [PreviewRetraction].
type PreviewRetractionInput struct {
	Kind string `path:"kind"`
	Name string `path:"name"`
}

// PreviewRetraction counts what [Retract] would change. The module of compromised hosts serves both.
var PreviewRetraction = api.Endpoint[PreviewRetractionInput, api.RuleRetraction]{
	Method:  "GET",
	Path:    api.RoutePolicy + "/retraction",
	ID:      "preview-rule-retraction",
	Need:    user.RightPolicies,
	Summary: "Count the verdicts on hosts that rest only on rules that the policy's last change withdrew",
}

// RetractInput is the input of [Retract].
type RetractInput struct {
	Kind string `path:"kind"`
	Name string `path:"name"`
	Body api.RuleRetractionRequest
}

// Retract closes the hosts whose verdict rests only on rules that the last change of a policy has withdrawn.
var Retract = api.Endpoint[RetractInput, api.RuleRetraction]{
	Method:  "POST",
	Path:    api.RoutePolicy + "/retraction",
	ID:      "retract-rules",
	Need:    user.RightTriage,
	Summary: "Retract the verdicts on hosts that rest only on rules that the policy's last change withdrew",
}

func policyRetractCommand() command.Command {
	const help = `Takes the rules that the last change of this site's policy has removed, disabled or rolled back.
Marks the hosts that have no other evidence as false positives, with the alert groups that they rest on.
Confirmed hosts, isolations and incidents stay. --dry-run only counts.

    fengsui policy retract ruleset base --reason "the rule matched every browser"`
	return command.ForNode("policy retract", "KIND NAME [--reason TEXT] [--dry-run] [--yes] [--json]", 2, 2,
		"retract the verdicts on hosts that rest only on withdrawn rules", help, func(f *command.Flags) command.Action {
			reason := f.String("reason", "", "why it is done")
			dryRun := f.Bool("dry-run", false, "only count the hosts")
			return func(ctx context.Context, c *api.Client) error {
				kind, name := f.Args[0], f.Args[1]
				found, err := PreviewRetraction.Call(ctx, c, PreviewRetractionInput{Kind: kind, Name: name})
				if err != nil || *dryRun || found.Hosts == 0 {
					return command.Present(f, found, err, func(r api.RuleRetraction) string { return describeRetractable(f, r) })
				}
				if err := f.Confirm("%s", describeRetractable(f, found)); err != nil {
					return err
				}
				request := api.RuleRetractionRequest{Version: found.Version, Text: *reason}
				result, err := Retract.Call(ctx, c, RetractInput{Kind: kind, Name: name, Body: request})
				return command.Present(f, result, err, func(r api.RuleRetraction) string { return describeRetracted(f, r) })
			}
		})
}

// OfferRetraction follows the change of a policy. If verdicts rest only on rules that it has withdrawn, a user at a
// terminal is asked whether to retract them. Anybody else is told the command, because the verdicts may be true.
func OfferRetraction(ctx context.Context, f *command.Flags, c *api.Client, p api.Policy) error {
	if !policy.HasRules(p.Kind) || *f.JSON && !f.WillPrompt() {
		return nil
	}
	// The change has succeeded, also if the node is too old to count verdicts.
	found, _ := PreviewRetraction.Call(ctx, c, PreviewRetractionInput{Kind: p.Kind, Name: p.Name})
	if found.Hosts == 0 {
		return nil
	}
	f.Notef("%s", describeRetractable(f, found))
	isAccepted, err := f.Offer(false, "Retract these verdicts as false positives?")
	if err != nil || !isAccepted {
		f.Notef("to retract them: fengsui policy retract %s %s\n", p.Kind, terminal.Clean(p.Name))
		return err
	}
	result, err := Retract.Call(ctx, c, RetractInput{Kind: p.Kind, Name: p.Name, Body: api.RuleRetractionRequest{Version: found.Version}})
	if err != nil {
		return fmt.Errorf("the policy is changed, but the verdicts are not retracted: %w", err)
	}
	f.Notef("%s", describeRetracted(f, result))
	return nil
}

func describeRetractable(f *command.Flags, r api.RuleRetraction) string {
	var text strings.Builder
	text.WriteString(f.Sprintf("hosts whose verdict rests only on withdrawn rules: %d\n", r.Hosts))
	for _, title := range r.Rules {
		fmt.Fprintln(&text, " ", terminal.Clean(title))
	}
	if r.Kept > 0 {
		text.WriteString(f.Sprintf("hosts that stay listed, because they have other evidence or are confirmed: %d\n", r.Kept))
	}
	return text.String()
}

func describeRetracted(f *command.Flags, r api.RuleRetraction) string {
	text := f.Sprintf("verdicts retracted: %d\n", r.Retracted)
	if r.Hosts > 0 {
		text += f.Sprintf("hosts left to decide one by one, because their alert groups are held, shared or gone: %d\n", r.Hosts)
	}
	return text
}
