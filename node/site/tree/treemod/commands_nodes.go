package treemod

import (
	"context"
	"time"

	"fengsui/node/api"
	"fengsui/node/module/command"
)

// There are three commands by which a node leaves its site: node remove, node replace and node leave. In each case the
// node's key is revoked, so that every node refuses it. The remaining nodes then create new keys for the site.
//
// ParseAndDial parses the arguments and connects to the node. Like ParseArgs, it takes the minimum and maximum number
// of positional arguments, and their description for the usage error.

func nodeRemoveCommand() command.Command {
	return command.Command{
		Name: "node remove", Args: "NAME [--reason TEXT] [--yes] [--json]", Summary: "remove a node from this site",
		Help: `Use it for a node that is broken, stolen or not needed; run it on any other node. Its connections end within seconds, and the keys it knew are
replaced: the site creates a new data key and, below a parent, a new site key. At the top site the root of trust of the whole tree is replaced.
The node can rejoin only with a new key and a new invitation.

    fengsui node remove n2 --reason "machine stolen"` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			reason := f.String("reason", "", "kept with the decision")
			c, err := f.ParseAndDial(args, 1, 1, "one node name, such as n2")
			if err != nil {
				return err
			}
			return removeNode(ctx, f, c, f.Args[0], *reason)
		},
	}
}

// confirmRemoval asks for confirmation before a node is removed. It reports whether this is the top site, the root of
// the tree of sites.
func confirmRemoval(ctx context.Context, f *command.Flags, c *api.Client, name string) (isTopSite bool, err error) {
	s, err := c.Status(ctx)
	if err != nil {
		if f.WillPrompt() {
			return false, err
		}
		return false, nil // a script's token may remove nodes without the right to read the status
	}
	if s.Parent == nil {
		return true, f.Confirm("Node %s will be removed from site %s for good, and the site's keys will be replaced.\n"+
			"This is the top site: the root of trust of the whole tree will be replaced too, and every site gets a new certificate.",
			name, s.Site)
	}
	return false, f.Confirm("Node %s will be removed from site %s for good, and the site's keys will be replaced.",
		name, s.Site)
}

func printNewKeysNotice(f *command.Flags, isTopSite bool) {
	f.Notef("take a new backup in a minute (fengsui node backup): older ones hold the key that is being replaced, which the tree will refuse\n")
	if isTopSite {
		f.Notef("this is the top site: the root of trust of the whole tree is being replaced; the old one stays trusted for a year\n")
	}
}

func removeNode(ctx context.Context, f *command.Flags, c *api.Client, name, reason string) error {
	isTopSite, err := confirmRemoval(ctx, f, c, name)
	if err != nil {
		return err
	}
	r, err := c.RemoveNode(ctx, name, reason)
	if err != nil {
		return err
	}
	printNewKeysNotice(f, isTopSite)
	if *f.JSON {
		return command.PrintJSON(f.Env.Stdout, r)
	}
	f.Printf("%s is no longer a node of this site; the others create new keys\n", r.Node)
	return nil
}

func nodeReplaceCommand() command.Command {
	return command.Command{
		Name:    "node replace",
		Args:    "NAME [--reason TEXT] [--duration 24h] [--yes] [--json]",
		Summary: "remove a node and invite a new machine under its name",
		Help: `Replaces keys as ` +
			"`fengsui node remove`" +
			` does, at the top site the root of trust too. Prints the token on standard output, as ` +
			"`fengsui node invite`" + ` does.

    fengsui node replace n2 --reason "disk broken" > n2.token` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			reason := f.String("reason", "", "kept with the decision")
			ttl := f.Duration("duration", defaultTTL, "how long the token is good for")
			c, err := f.ParseAndDial(args, 1, 1, "one node name, such as n2")
			if err != nil {
				return err
			}
			isTopSite, err := confirmRemoval(ctx, f, c, f.Args[0])
			if err != nil {
				return err
			}
			// Ignore "not found", because on a retry the node is already gone.
			if _, err := c.RemoveNode(ctx, f.Args[0], *reason); err != nil && api.CodeOf(err) != api.CodeNotFound {
				return err
			}
			printNewKeysNotice(f, isTopSite)
			return PrintInvite(ctx, f, api.InviteRequest{Purpose: "node", Name: f.Args[0], TTL: *ttl})
		},
	}
}

func nodeLeaveCommand() command.Command {
	return command.Command{
		Name:    "node leave",
		Args:    "[--yes] [--json]",
		Summary: "take this node out of its site, before it is switched off for good",
		Help: `The same as ` +
			"`fengsui node remove`" +
			` for the node that is asked. Stop it afterwards and delete its data directory. The last node of a site cannot leave.

    fengsui node leave` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			s, err := c.Status(ctx)
			if err != nil {
				return err
			}
			return removeNode(ctx, f, c, s.Node, "left")
		},
	}
}

// defaultTTL is the default validity of an invite.
const defaultTTL = 24 * time.Hour

func nodeInviteCommand() command.Command {
	return command.Command{
		Name:    "node invite",
		Args:    "[NAME] [--duration 24h] [--json]",
		Summary: "create a one-time token for another node of this site",
		Help: `Prints the token on standard output. At the new machine: fengsui node init --data DIR --site CODE --node NAME --invite FILE.

    fengsui node invite n2 > n2.token` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			ttl := f.Duration("duration", defaultTTL, "how long the token is good for")
			if err := f.ParseArgs(args, 0, 1, "at most one node name"); err != nil {
				return err
			}
			r := api.InviteRequest{Purpose: "node", TTL: *ttl}
			if len(f.Args) > 0 {
				r.Name = f.Args[0]
			}
			return PrintInvite(ctx, f, r)
		},
	}
}
