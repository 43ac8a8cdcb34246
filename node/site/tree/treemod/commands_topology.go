package treemod

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/site/tree/treeview"
)

// treePollInterval is how often the tree is fetched while it is watched, or while an order is awaited. An order is an
// instruction to change the tree, such as moving a site. The top site records it in a new version of the topology
// document.
const treePollInterval = 500 * time.Millisecond

func topologyShowCommand() command.Command {
	return command.Command{
		Name:    "topology show",
		Args:    "[SITE] [--all] [--health] [--watch] [--json]",
		Summary: "show this site and everything below it",
		Help: `Shows the sites as a tree, as last reported. Offset is a site's clock minus its parent's; backlog is the records that its parent lacks. Sites below an
offline site are "unknown" from then on. With more than 40 sites, healthy ones at the bottom are only counted, unless --all is given. --watch prints
the tree again whenever it changes.

Health is ok, degraded, blind, stuck, or unknown for a site that is offline or runs an older release. Sources counts the capture sources
and log inputs that run; blocks says whether block lists are enforced. --health lists every site's figures and problems instead.

    fengsui topology show 440100 --watch` + command.NodeFlagsHelp,
		Run: runTopologyShow,
	}
}

func runTopologyShow(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	all := f.Bool("all", false, "fold nothing")
	watch := f.Bool("watch", false, "go on until interrupted")
	// Declare that with --watch the command prints until it is interrupted.
	f.Stream("watch")
	health := f.Bool("health", false, "every site's figures and problems")
	c, err := f.ParseAndDial(args, 0, 1, "one SITE at most")
	if err != nil {
		return err
	}
	show := func(w io.Writer) error {
		root, err := c.Topology(ctx)
		if err != nil {
			return err
		}
		if len(f.Args) > 0 {
			root = root.Find(f.Args[0])
			// Find returns the zero value if the tree has no such site.
			if root.Site == "" {
				return fmt.Errorf("no site %q is known here", f.Args[0])
			}
		}
		if *f.JSON {
			return command.PrintJSON(w, root)
		}
		if *health {
			return treeview.PrintHealth(w, root)
		}
		return treeview.Print(w, root, *all)
	}
	if !*watch {
		return show(e.Stdout)
	}
	return Watch(ctx, f, treePollInterval, show)
}

func topologyMoveCommand() command.Command {
	return command.Command{
		Name:    "topology move",
		Args:    "SITE --to PARENT [--timeout 2m] [--force] [--yes] [--key HEX] [--json]",
		Summary: "move a site to another parent",
		Help: `Run it at the top site. The site keeps its code, and its link until the new parent accepts it; no record is lost or duplicated. The new parent gets
its history and its cases, and its policies replace the old parent's. Moving it to its present parent cancels a move.

--force excludes the old parent at once, for one that is gone or not trusted. --key then gives the site's key.

    fengsui topology move 440106 --to 440300` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			o := newTreeOrder(e, topology.Move)
			o.StringVar((*string)(&o.To), "to", "", "the new parent")
			o.StringVar(&o.Key, "key", "", "fingerprint of the site's key")
			if err := o.parseArgs(args); err != nil {
				return err
			}
			if o.To == "" {
				return command.Usagef("want --to PARENT")
			}
			prompt := o.Sprintf("Site %s and the sites below it will move to %s. The new parent gets its history and cases, and its policies replace the old parent's.",
				o.Site, o.To)
			doneMessage := o.Sprintf("%s is below %s now; both parents know", o.Site, o.To)
			if o.Force {
				prompt += "\n" + o.T("The old parent is excluded at once and hands nothing over.")
				doneMessage = o.Sprintf("%s is below %s now", o.Site, o.To)
			}
			if err := o.Confirm("%s", prompt); err != nil {
				return err
			}
			return o.submit(ctx, doneMessage, func(tree api.TopologySite) string {
				return moveBlocker(tree, o.Site, o.To)
			})
		},
	}
}

// moveBlocker returns the reason why a move is not complete, or "" if it is.
func moveBlocker(tree api.TopologySite, site, to identity.Site) string {
	s := tree.Find(site.String())
	// Place is the site's entry in the topology document. Its Next field names the new parent until the site has
	// arrived there.
	isMovePending := s.Place != nil && s.Place.Next != ""
	switch {
	case s.MoveError != "":
		return s.MoveError
	case s.Parent != to.String() || !s.IsReachable() || isMovePending:
		return fmt.Sprintf("%s has not been heard at %s yet", site, to)
	// Former is the old parent, which stays set until it has handed over the site's data.
	case s.Place != nil && s.Place.Former != "":
		return fmt.Sprintf("%s has arrived; %s has yet to hand over what it holds", site, s.Place.Former)
	}
	return ""
}

// topologyBackupCommand returns the command that sets where a site sends its data while its parent is down. --to names
// a backup parent. --direct lets urgent data go straight to the top site if no other parent answers. --none removes
// both settings.
func topologyBackupCommand() command.Command {
	return command.Command{
		Name:    "topology backup",
		Args:    "SITE [--children] (--to PARENT | --direct | --none) [--timeout 2m] [--json]",
		Summary: "set the backup parent that a site uses while its parent is down",
		Help: `Run it at the top site. After 8 seconds without its parent, the site links to the one given with --to. With --direct, alone or as well, it sends cases
and the most severe alerts straight to the top site when no other answers. It switches back automatically, and the parent is sent what it has missed.
--children applies the setting to each child of SITE. A setting replaces the one before.

    fengsui topology backup 440100 --children --to 440300 --direct` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			o := newTreeOrder(e, topology.BackUp)
			o.StringVar((*string)(&o.To), "to", "", "the backup parent")
			o.BoolVar(&o.Direct, "direct", false, "what is urgent may skip the parent")
			o.BoolVar(&o.Children, "children", false, "for each child of the site")
			none := o.Bool("none", false, "take both back")
			if err := o.parseArgs(args); err != nil {
				return err
			}
			setsBackup := o.To != "" || o.Direct
			contradictory := *none && setsBackup
			nothingGiven := !*none && !setsBackup
			if contradictory || nothingGiven {
				return command.Usagef("want --to PARENT, --direct or both; or --none")
			}
			return o.submit(ctx, "", func(tree api.TopologySite) string {
				site := tree.Find(o.Site.String())
				// The order is complete once the site, its children and the backup parent all have the new document.
				// Sites that are not in the tree (Find returns an empty Site) and other vendors' platforms are not
				// waited for. Nor is a child that sends files, which uses no backup parent.
				children := slices.DeleteFunc(slices.Clone(site.Children), func(s api.TopologySite) bool {
					return s.Carrier == api.CarrierFiles
				})
				for _, s := range append(children, site, tree.Find(o.To.String())) {
					if s.Site != "" && !s.ThirdParty && s.TopologyVersion < o.result.Version {
						return s.Site + " has not heard of it yet"
					}
				}
				return ""
			})
		},
	}
}

func topologyDrainCommand() command.Command {
	return command.Command{
		Name:    "topology drain",
		Args:    "SITE [--to PARENT] [--undo] [--timeout 2m] [--force] [--yes] [--json]",
		Summary: "move all children away from a site, and wait until it has no backlog",
		Help: `Run it at the top site. SITE accepts no more children, and is no site's backup parent. --undo lets it accept children again, but moves none back.

    fengsui topology drain 440100 --to 440300` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			o := newTreeOrder(e, topology.Drain)
			o.StringVar((*string)(&o.To), "to", "", "the new parent of its children")
			undo := o.Bool("undo", false, "take children again")
			if err := o.parseArgs(args); err != nil {
				return err
			}
			if *undo {
				o.Verb = topology.Reopen
			} else if err := o.Confirm("All children of site %s will move to another parent, and it will accept no new ones.\n--undo does not move them back.",
				o.Site); err != nil {
				return err
			}
			if *undo || o.Force {
				// There is nothing to wait for.
				return o.submit(ctx, "", func(api.TopologySite) string { return "" })
			}
			return o.submit(ctx, o.Sprintf("%s is drained: no children, no backlog", o.Site),
				func(tree api.TopologySite) string {
					for s := range tree.All() {
						p := s.Place
						if p == nil || p.NotMoving() {
							continue
						}
						// Wait for a child that is still moving away from the drained site. Its destination is Next or,
						// once it has arrived, Parent.
						if p.Parent == o.Site || p.Former == o.Site {
							return moveBlocker(tree, identity.Site(s.Site), cmp.Or(p.Next, p.Parent))
						}
					}
					// The drained site must have the current document, which includes this order, and must report no
					// backlog.
					s := tree.Find(o.Site.String())
					isUpToDate := s.TopologyVersion == tree.TopologyVersion && s.TopologyVersion >= o.result.Version
					if !isUpToDate || s.Backlog > 0 {
						return fmt.Sprintf("%s has yet to say that all is delivered (backlog %d)", o.Site, s.Backlog)
					}
					return ""
				})
		},
	}
}

func topologyRetireCommand() command.Command {
	return command.Command{
		Name:    "topology retire",
		Args:    "SITE [--timeout 2m] [--force] [--yes] [--json]",
		Summary: "remove a drained site from the tree permanently",
		Help: `Run it at the top site. The site's key becomes invalid; its records stay at the sites above. Stop its sensors first: later detections are not
forwarded. --force retires a site that is not drained or cannot be reached, and abandons its backlog.

    fengsui topology retire 440100` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			o := newTreeOrder(e, topology.Retire)
			if err := o.parseArgs(args); err != nil {
				return err
			}
			prompt := o.Sprintf("Site %s will leave the tree for good, and its key becomes invalid.", o.Site)
			if o.Force {
				prompt += "\n" + o.T("Records that it has not delivered yet are abandoned.")
			}
			if err := o.Confirm("%s", prompt); err != nil {
				return err
			}
			return o.submit(ctx, o.Sprintf("%s is retired", o.Site), func(tree api.TopologySite) string {
				// The order is complete once the site has disappeared from the tree.
				if s := tree.Find(o.Site.String()); s.Site != "" {
					return s.Parent + " has not shut it out yet"
				}
				return ""
			})
		},
	}
}

// treeOrder is a topology order with its command-line flags.
type treeOrder struct {
	*command.Flags
	topology.Order
	timeout *time.Duration
	result  topology.Document // the first topology document that contains the order
}

func newTreeOrder(e command.Env, verb topology.Verb) *treeOrder {
	o := &treeOrder{Flags: command.NewFlags(e).ForNode(), Order: topology.Order{Verb: verb}}
	o.timeout = o.Duration("timeout", 2*time.Minute, "how long to wait")
	// --force carries out the order without waiting for the sites involved to confirm it.
	o.BoolVar(&o.Force, "force", false, "wait for no site's word")
	return o
}

func (o *treeOrder) parseArgs(args []string) (err error) {
	if err := o.ParseArgs(args, 1, 1, "one SITE"); err != nil {
		return err
	}
	o.Site, err = identity.ParseSite(o.Args[0])
	if err == nil && o.To != "" {
		_, err = identity.ParseSite(o.To.String())
	}
	if err != nil {
		return command.Usagef("%v", err)
	}
	return nil
}

// submit issues the order and waits until it is complete. blocker inspects the tree, and returns the reason why the
// order is not complete yet, or "" once it is.
//
// submit then prints doneMessage. If that is empty, or if submit did not wait, it prints the topology document's note
// instead, which describes the change.
func (o *treeOrder) submit(ctx context.Context, doneMessage string, blocker func(api.TopologySite) string) error {
	c, err := o.Client()
	if err != nil {
		return err
	}
	o.result, err = IssueTopologyOrder.Call(ctx, c, api.BodyOf(o.Order))
	if err != nil {
		return err
	}
	progress := terminal.NewProgress(o.Env.Stderr)
	defer progress.Done()
	// Poll until the order is complete or the deadline has passed. A timeout of zero means not to wait at all.
	deadline := time.Now().Add(*o.timeout)
	shouldWait := *o.timeout > 0
	for shouldWait {
		tree, err := c.Topology(ctx)
		if err != nil {
			return fmt.Errorf("the order remains in effect; checking its progress: %w", err)
		}
		reason := terminal.Clean(blocker(tree))
		if reason == "" {
			break
		}
		if obstacle := o.findObstacle(tree.Find(o.Site.String())); obstacle != "" {
			return fmt.Errorf("not done: %s. The order stands: see fengsui topology show", obstacle)
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("not done within %v: %s. The order stands: see fengsui topology show", *o.timeout, reason)
		}
		// Message translates the reason into the user's language.
		progress.Show("%s", o.Env.Message(reason))
		task.Sleep(ctx, treePollInterval) // if ctx ends, the next request fails
	}
	progress.Done()
	if *o.JSON {
		topo, err := GetTopologyDocument.Call(ctx, c, api.NoInput{})
		if err != nil {
			return err
		}
		return command.PrintJSON(o.Env.Stdout, topo)
	}
	if doneMessage == "" || !shouldWait {
		doneMessage = strings.ReplaceAll(terminal.Clean(o.result.Note), "; ", "\n")
	}
	_, err = fmt.Fprintln(o.Env.Stdout, doneMessage)
	return err
}

// findObstacle returns why it is no use waiting for the order's site, or "".
func (o *treeOrder) findObstacle(site api.TopologySite) string {
	needsNewLink := o.Verb != topology.Drain && !o.Children && (o.To != "" || o.Direct)
	switch {
	case o.Verb == topology.Retire: // only the site's parent has to act
		return ""
	case needsNewLink && site.Carrier == api.CarrierFiles:
		return fmt.Sprintf("%s is linked by files, and cannot connect to another site", site.Site)
	case !site.Limits.AnswersWithin(max(*o.timeout, api.AwaitedDelayMax)):
		return site.DescribeDelivery()
	}
	return ""
}

func topologyExportCommand() command.Command {
	return command.Command{
		Name: "topology export", Args: "[--json]", Summary: "print the signed topology of the tree",
		Help: `Use it for a county whose city is gone, and which therefore cannot learn that it was moved. The text holds no secret.

    fengsui topology export > topology.pem` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			signed, err := ExportTopology.Call(ctx, c, api.NoInput{})
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, signed)
			}
			_, err = io.WriteString(e.Stdout, signed.PEM)
			return err
		},
	}
}

func topologyImportCommand() command.Command {
	return command.Command{
		Name: "topology import", Args: "FILE [--json]", Summary: "import a signed topology from a file",
		Help: `It is accepted if the top site has signed it and this site has no newer one. FILE "-" is standard input.

    fengsui topology import topology.pem` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			if err := f.ParseArgs(args, 1, 1, "one FILE"); err != nil {
				return err
			}
			// The limit is twice the size of a document, to allow for the signature and the PEM encoding.
			pem, err := command.ReadInput(e, f.Args[0], 2*topology.MaxDocumentBytes)
			if err != nil {
				return err
			}
			c, err := f.Client()
			if err != nil {
				return err
			}
			topo, err := ImportTopology.Call(ctx, c, api.BodyOf(api.SignedTopology{PEM: string(pem)}))
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, topo)
			}
			e.Printf("chart %d of %s is in force: %s\n", topo.Version, topo.Top, terminal.Clean(topo.Note))
			return nil
		},
	}
}
