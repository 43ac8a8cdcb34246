package treemod

import (
	"context"
	"fmt"
	"time"

	"fengsui/node/api"
	"fengsui/node/module/command"
)

// Three ways in which a node leaves its site. In each its key is revoked, every node closes its doors to it, and the others draw new keys.

func nodeRemoveCommand() command.Command {
	return command.Command{
		Name: "node remove", Args: "NAME [--reason TEXT] [--json]", Summary: "remove a node from this site",
		Help: `Use it for a node that is broken, stolen or not needed; run it on any other node. Its connections end within seconds, and the keys it knew are
replaced: the site creates a new data key and, below a parent, a new site key. It can rejoin only with a new key and a new invitation.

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

const backUpAnew = "take a new backup in a minute (fengsui node backup): older ones hold the key that is being replaced, which the tree will refuse"

func removeNode(ctx context.Context, f *command.Flags, c *api.Client, name, reason string) error {
	r, err := c.RemoveNode(ctx, name, reason)
	if err != nil {
		return err
	}
	fmt.Fprintln(f.Env.Stderr, backUpAnew)
	if *f.JSON {
		return command.PrintJSON(f.Env.Stdout, r)
	}
	_, err = fmt.Fprintf(f.Env.Stdout, "%s is no longer a node of this site; the others draw new keys\n", r.Node)
	return err
}

func nodeReplaceCommand() command.Command {
	return command.Command{
		Name: "node replace", Args: "NAME [--reason TEXT] [--ttl 24h] [--json]", Summary: "remove a node and invite a new machine under its name",
		Help: `Prints the token on standard output, as ` + "`fengsui node invite`" + ` does.

    fengsui node replace n2 --reason "disk broken" > n2.token` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			reason := f.String("reason", "", "kept with the decision")
			ttl := f.Duration("ttl", defaultTTL, "how long the token is good for")
			c, err := f.ParseAndDial(args, 1, 1, "one node name, such as n2")
			if err != nil {
				return err
			}
			if _, err := c.RemoveNode(ctx, f.Args[0], *reason); err != nil && api.CodeOf(err) != api.CodeNotFound { // a second try
				return err
			}
			fmt.Fprintln(e.Stderr, backUpAnew)
			return invite(ctx, f, api.InviteRequest{Purpose: "node", Name: f.Args[0], TTL: *ttl})
		},
	}
}

func nodeLeaveCommand() command.Command {
	return command.Command{
		Name: "node leave", Args: "[--json]", Summary: "take this node out of its site, before it is switched off for good",
		Help: `The same as ` + "`fengsui node remove`" + ` for the node that is asked. Stop it afterwards and delete its data directory. The last node of a site cannot leave.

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

// defaultTTL is how long an invitation is good for unless told otherwise.
const defaultTTL = 24 * time.Hour

func nodeInviteCommand() command.Command {
	return command.Command{
		Name: "node invite", Args: "[NAME] [--ttl 24h] [--json]", Summary: "create a one-time token for another node of this site",
		Help: `Prints the token on standard output. At the new machine: fengsui node init --data DIR --site CODE --node NAME --invite FILE.

    fengsui node invite n2 > n2.token` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			ttl := f.Duration("ttl", defaultTTL, "how long the token is good for")
			if err := f.ParseArgs(args, 0, 1, "at most one node name"); err != nil {
				return err
			}
			r := api.InviteRequest{Purpose: "node", TTL: *ttl}
			if len(f.Args) > 0 {
				r.Name = f.Args[0]
			}
			return invite(ctx, f, r)
		},
	}
}
