package policymod

import (
	"context"
	"fmt"
	"strings"

	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/site/policy"
)

const maxPreviewLines = 500

func printChanges(e command.Env, changes []api.PolicyChange) {
	for _, change := range changes {
		if change.Old != "" {
			fmt.Fprintln(e.Stdout, "-", terminal.Clean(change.Old))
		}
		if change.New != "" {
			fmt.Fprintln(e.Stdout, "+", terminal.Clean(change.New))
		}
	}
}

// PreviewIssue prints what issuing a policy would change.
func PreviewIssue(ctx context.Context, f *command.Flags, c *api.Client, r api.PolicyRequest) error {
	d, err := PreviewPolicy.Call(ctx, c, api.BodyOf(r))
	if err != nil {
		return err
	}
	e := f.Env
	if d.Refusal != "" {
		e.Printf("It would not be signed: %s\n", e.Message(d.Refusal))
		return nil
	}
	e.Printf("Entries: %d added, %d changed, %d removed.\n", d.Added, d.Changed, d.Removed)
	printChanges(e, d.Changes)
	if len(d.DroppedSites) > 0 {
		e.Printf("It would no longer apply at %s.\n", strings.Join(d.DroppedSites, ", "))
	}
	if len(d.AddedSites) > 0 {
		e.Printf("It would also apply at %s.\n", strings.Join(d.AddedSites, ", "))
	}
	if d.LosesEnd {
		e.Printf("It would lose its end.\n")
	}
	if d.Covers != nil {
		fmt.Fprintln(e.Stdout, strings.TrimPrefix(coveredLines(f, d.Covers), "\n"))
	}
	return nil
}

// PreviewWithdrawal prints the lines that withdrawing one of the site's own policies would put out of force.
func PreviewWithdrawal(ctx context.Context, f *command.Flags, c *api.Client, kind, name string) error {
	status, err := c.Status(ctx)
	if err != nil {
		return err
	}
	p, err := c.Policy(ctx, status.Site, kind, name)
	if err != nil {
		return err
	}
	f.Env.Printf("This will no longer be in force at any site:\n")
	return PrintBody(f.Env, "-", p.Body)
}

// PrintBody prints the first lines of a policy, each after a prefix.
func PrintBody(e command.Env, prefix string, body []byte) error {
	text, err := policy.Text(body)
	if err != nil {
		return err
	}
	lines := strings.Split(strings.TrimRight(text, "\r\n"), "\n")
	for _, line := range lines[:min(len(lines), maxPreviewLines)] {
		fmt.Fprintln(e.Stdout, prefix, terminal.Clean(strings.TrimSuffix(line, "\r")))
	}
	if len(lines) > maxPreviewLines {
		e.Printf("  and %d more\n", len(lines)-maxPreviewLines)
	}
	return nil
}
