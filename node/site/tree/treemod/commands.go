package treemod

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/module/command"
)

// In this file, ParseArgs and ParseAndDial take the minimum and maximum number of positional arguments, and their
// description for the usage error. ParseAndDial also connects to the node.

// PrintInvite requests a token and prints only the token on standard output.
func PrintInvite(ctx context.Context, f *command.Flags, r api.InviteRequest) error {
	c, err := f.Client()
	if err != nil {
		return err
	}
	issued, err := c.Invite(ctx, r)
	if err != nil {
		return err
	}
	f.Warn(issued.Warning)
	if *f.JSON {
		return command.PrintJSON(f.Env.Stdout, issued)
	}
	f.Notef("good once, until %s\n", command.FormatTime(issued.Expires))
	_, err = fmt.Fprintln(f.Env.Stdout, issued.Token)
	return err
}

func siteApproveCommand() command.Command {
	return command.Command{
		Name: "site approve", Args: "CODE [--json]", Summary: "admit a site that asked to join",
		Help: `Signs the site's certificate. First compare the fingerprint over a channel other than this network:
` + "`fengsui site show CODE`" + ` here must show the one that setup or node init has printed there.

    fengsui site approve 440106` + command.NodeFlagsHelp,
		Run: siteDecisionRunner(func(c *api.Client, ctx context.Context, site, _ string) (api.Site, error) {
			return c.ApproveSite(ctx, site)
		}, false /* hasReason */),
	}
}

func siteRejectCommand() command.Command {
	return command.Command{
		Name: "site reject", Args: "CODE [--reason TEXT] [--json]", Summary: "reject a site that asked to join",
		Help: `The site is told the reason.

    fengsui site reject 440106 --reason "ask again after the move"` + command.NodeFlagsHelp,
		Run: siteDecisionRunner((*api.Client).RejectSite, true /* hasReason */),
	}
}

func siteRevokeCommand() command.Command {
	return command.Command{
		Name:    "site revoke",
		Args:    "CODE [--reason TEXT] [--timeout 30s] [--yes] [--json]",
		Summary: "revoke a site's membership",
		Help: `Run it at any site above. The site's sessions are closed and no new ones are accepted. What it delivered before stays.
A site further down is cut off by its parent. Until the parent confirms that, the state is ` + "`revoking`" + `, and the exit code is 1.
The order stands after the command has ended.

    fengsui site revoke 440106 --reason "keys lost"` + command.NodeFlagsHelp,
		Run: runSiteRevoke,
	}
}

func runSiteRevoke(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	reason := f.String("reason", "", "told to the site")
	timeout := f.Duration("timeout", 30*time.Second, "how long to wait")
	c, err := f.ParseAndDial(args, 1, 1, "one site code, such as 440106")
	if err != nil {
		return err
	}
	if err := f.Confirm("Site %s will be revoked. Its parent closes its link, and nothing more arrives from it or through it.\n"+
		"It needs a new invitation to join again.", f.Args[0]); err != nil {
		return err
	}
	s, err := c.RevokeSite(ctx, f.Args[0], *reason)
	if err != nil {
		return err
	}
	deadline := time.Now().Add(*timeout)
	for s.WaitingFor != nil && s.WaitingFor.Cause == api.AwaitedUnconfirmed && time.Now().Before(deadline) {
		task.Sleep(ctx, treePollInterval) // if ctx ends, the next request fails
		s, err = findSite(ctx, c, s.Site)
		if err != nil {
			return fmt.Errorf("the order remains in effect; checking its progress: %w", err)
		}
	}
	if err := printDecidedSite(f, s); err != nil || s.State == "revoked" {
		return err
	}
	return fmt.Errorf("%s is not cut off yet: %w. The order stands: see fengsui site list", s.Site, explainWait(s))
}

// explainWait says why a site whose revocation was ordered is not revoked.
func explainWait(s api.Site) error {
	if s.WaitingFor == nil {
		return errors.New("it has joined again")
	}
	parent := s.WaitingFor.Site
	switch s.WaitingFor.Cause {
	case api.AwaitedOldRelease:
		return fmt.Errorf("%s runs a release that cannot confirm it: run `fengsui site revoke %s` there", parent, s.Site)
	case api.AwaitedOneWay:
		return fmt.Errorf("no order reaches %s: run `fengsui site revoke %s` there", parent, s.Site)
	case api.AwaitedOffline:
		return fmt.Errorf("waiting for %s, which is offline", parent)
	}
	return fmt.Errorf("waiting for %s to confirm it", parent)
}

func findSite(ctx context.Context, c *api.Client, code string) (api.Site, error) {
	sites, err := c.Sites(ctx)
	if err != nil {
		return api.Site{}, err
	}
	if i := slices.IndexFunc(sites, func(s api.Site) bool { return s.Site == code }); i >= 0 {
		return sites[i], nil
	}
	return api.Site{}, api.Problemf(api.CodeNotFound, "`fengsui site list` shows those there are",
		"no site %s below this one", code)
}

func printDecidedSite(f *command.Flags, s api.Site) error {
	if *f.JSON {
		return command.PrintJSON(f.Env.Stdout, s)
	}
	f.Env.Printf("%s %s %s\n", s.Site, s.Name, command.Word(s.State))
	return nil
}

func siteRenewRootCommand() command.Command {
	return command.Command{
		Name: "site renew-root", Args: "[--yes] [--json]", Summary: "renew the root of trust, at the top site",
		Help: `Do this when the root's key may be compromised; it happens automatically when a node is removed from the top site. The new root is
signed by the old one and sent down the tree. Both are trusted for a year; every reachable site switches automatically.
` + "`fengsui node status`" + ` shows which roots a node trusts, and until when.

    fengsui site renew-root` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			if err := f.Confirm("The root of trust of the whole tree will be replaced, and every site gets a new certificate.\nThe " +
				"old root stays trusted for a year. This cannot be undone."); err != nil {
				return err
			}
			roots, err := c.RenewRoot(ctx)
			if err != nil {
				return err
			}
			return command.PrintAll(f, roots, []string{"root", "since", "trusted until"}, func(r api.Root) []any {
				return []any{r.Fingerprint, command.FormatTime(r.Since), command.FormatTime(r.Until)}
			})
		},
	}
}

// siteDecisionRunner returns the Run function of approve and reject. call gets the site code and the reason. hasReason
// adds the --reason flag.
func siteDecisionRunner(
	call func(*api.Client, context.Context, string, string) (api.Site, error),
	hasReason bool,
) func(context.Context, command.Env, []string) error {
	return func(ctx context.Context, e command.Env, args []string) error {
		f := command.NewFlags(e).ForNode()
		reason := new(string)
		if hasReason {
			reason = f.String("reason", "", "told to the site")
		}
		c, err := f.ParseAndDial(args, 1, 1, "one site code, such as 440106")
		if err != nil {
			return err
		}
		s, err := call(c, ctx, f.Args[0], *reason)
		if err != nil {
			return err
		}
		return printDecidedSite(f, s)
	}
}

func siteListCommand() command.Command {
	return command.Command{
		Name: "site list", Args: "[--json]", Summary: "list the sites directly below this one",
		Help: `Every site that ever asked to join, with its state and its link, and the sites further down whose revocation was ordered.
` + "`fengsui topology show`" + ` shows the whole subtree.

    fengsui site list` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			sites, err := c.Sites(ctx)
			if err != nil {
				return err
			}
			return command.PrintAll(f, sites, []string{"site", "name", "state", "link", "since", "requested", "note…"},
				func(s api.Site) []any {
					return []any{
						s.Site, s.Name, command.Word(s.State),
						command.Word(s.Link), command.FormatTime(s.Since),
						command.FormatTime(s.Requested), siteRemark(e, s),
					}
				})
		},
	}
}

// siteRemark returns the note shown for a site: what it waits for, a warning, or else the reason for its state.
func siteRemark(e command.Env, s api.Site) string {
	if s.WaitingFor != nil {
		return e.Message(explainWait(s).Error())
	}
	if s.KeyRefused {
		return e.T("it connects with a replaced key, as after restoring an older backup: if that is your site, revoke it and invite it again")
	}
	if s.Reason == "approved with the invite" { // the node's own text is translated; any other reason is a user's
		return e.T(s.Reason)
	}
	return s.Reason
}

func siteShowCommand() command.Command {
	return command.Command{
		Name: "site show", Args: "CODE [--json]", Summary: "show one site below this one",
		Help: `Shows the site's registration, with the fingerprint of its key.

    fengsui site show 440106` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 1, 1, "one site code, such as 440106")
			if err != nil {
				return err
			}
			s, err := findSite(ctx, c, f.Args[0])
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, s)
			}
			// Link is online, offline or never. Holder is the node that holds the link to the site.
			return command.PrintPairs(e.Stdout, "site", s.Site, "name", s.Name, "state", command.Word(s.State),
				"reason", siteRemark(e, s), "fingerprint", s.Fingerprint,
				"requested", command.FormatTime(s.Requested), "decided", command.FormatTime(s.Decided),
				"link", command.Word(s.Link), "since", command.FormatTime(s.Since), "held by", s.Holder)
		},
	}
}
