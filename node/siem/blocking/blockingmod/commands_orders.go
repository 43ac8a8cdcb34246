package blockingmod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
)

// answerTimeout is how long a command waits for the sites that are online to carry an order out.
const answerTimeout = 20 * time.Second

func enforceListCommand() command.Command {
	const help = `Lists the blocks, isolations, suppressions and block lists at this site and below, the newest first, and the sites
and nodes at which one is not in force. With ORDER, ADDRESS or HOST, it shows every site and each change. For an address it
also says whether all orders and lists together block it, and what they do not stop. --all adds the orders that have ended.

    fengsui enforce list 203.0.113.9`
	return command.ForNode("enforce list", "[ORDER|ADDRESS|HOST] [--site SITE] [--all] [--limit N] [--offset N] [--json]", 0, 1,
		"list the orders, and count where each is in force", help, func(f *command.Flags) command.Action {
			var filter blocking.OrderFilter
			f.StringVar(&filter.Site, "site", "", "a site below")
			f.BoolVar(&filter.Ended, "all", false, "also those that have ended")
			f.IntVar(&filter.Limit, "limit", 0, "how many")
			f.IntVar(&filter.Offset, "offset", 0, "how many to skip")
			f.Rows("orders")
			return func(ctx context.Context, c *api.Client) error {
				filter.Target = strings.Join(f.Args, "")
				list, err := ListOrders.Call(ctx, c, filter)
				return command.Present(f, list, err, func(list blocking.OrderList) string {
					return formatOrderList(f, list, filter.Target != "")
				})
			}
		})
}

func declareChangeFlags(f *command.Flags) *blocking.ChangeRequest {
	var r blocking.ChangeRequest
	f.StringVar((*string)(&r.Site), "site", "", "a site below")
	f.StringVar(&r.Reason, "reason", "", "why")
	return &r
}

func enforceExtendCommand() command.Command {
	const help = `The new end is --duration from now. A site can change its own orders, and those of the sites below it.

    fengsui enforce extend 203.0.113.9 --duration 90d`
	return command.ForNode("enforce extend", "ORDER|ADDRESS|HOST --duration 7d [--site SITE] [--reason TEXT] [--json]", 1, 1,
		"let a block, an isolation or a suppression last longer", help, func(f *command.Flags) command.Action {
			r := declareChangeFlags(f)
			f.DurationVar(&r.Duration, "duration", 0, "how long")
			return func(ctx context.Context, c *api.Client) error {
				if r.Duration == 0 {
					return command.Usagef("say how long, with --duration")
				}
				r.Target = f.Args[0]
				result, err := ExtendOrders.Call(ctx, c, api.BodyOf(*r))
				if err == nil {
					err = AwaitSites(ctx, f, c, result.Orders)
				}
				return presentResult(f, result, err)
			}
		})
}

func enforceLiftCommand() command.Command {
	const help = `ADDRESS or HOST means all orders on it that were given here, also those that went straight to a device or an agent.
To lift an order that a site below has given, name the order or the site.
With --site, an order for a wider scope ends only at that site and below it; with CODE!, at that site alone.
A revoked site may also lift the orders from above, and their block lists by name or by entry. --left-tree allows that
to a site whose parent does not answer.

    fengsui enforce lift 10.106.8.11 --reason reinstalled`
	return command.ForNode("enforce lift", "ORDER|ADDRESS|HOST [--site SITE] [--reason TEXT] [--left-tree] [--yes] [--json]", 1, 1,
		"end a block, an isolation or a suppression", help, func(f *command.Flags) command.Action {
			r := declareChangeFlags(f)
			f.BoolVar(&r.HasLeftTree, "left-tree", false, "the site has left the tree for good")
			return func(ctx context.Context, c *api.Client) error {
				r.Target = f.Args[0]
				if err := f.Confirm("The orders on %s will be lifted.", r.Target); err != nil {
					return err
				}
				result, err := LiftOrders.Call(ctx, c, api.BodyOf(*r))
				if err == nil {
					err = AwaitSites(ctx, f, c, result.Orders)
				}
				return presentResult(f, result, err)
			}
		})
}

// RunOrder gives an order, and prints its state once the sites that are online have answered. It fails if the order is
// neither in force nor on its way anywhere, or has failed at a site.
func RunOrder(ctx context.Context, f *command.Flags, c *api.Client, r blocking.OrderRequest) error {
	result, err := GiveOrder.Call(ctx, c, api.BodyOf(r))
	if err == nil {
		err = AwaitSites(ctx, f, c, result.Orders)
	}
	result.Notices = slices.Concat(result.Refused, result.Notices)
	if err := presentResult(f, result, err); err != nil {
		return err
	}
	return errors.Join(checkNoneRefused(result), CheckInForce(result.Orders))
}

// CheckInForce fails if an order is neither in force nor on its way anywhere, or has failed at a site.
func CheckInForce(list []orders.Status) error {
	for _, o := range list {
		if o.State == blockstate.Failed || o.State == blockstate.Unused {
			return errors.New("the order is stored, but is not in force at every site")
		}
	}
	return nil
}

// AwaitSites updates the orders until no site that is online has yet to answer, or the time is up.
func AwaitSites(ctx context.Context, f *command.Flags, c *api.Client, list []orders.Status) error {
	tree, _ := c.Topology(ctx) // without the right to see the tree, nothing is awaited
	isAwaited := func(o orders.Status) bool {
		// A node that is down will not answer soon.
		isWaiting := func(e blockstate.Effect) bool {
			return e.State == blockstate.Pending && tree.Find(e.Site.String()).CanBeAsked()
		}
		isEnding := func(e blockstate.Effect) bool {
			return isWaiting(e) || e.Outcome.Holds() && tree.Find(e.Site.String()).CanBeAsked()
		}
		if o.State == orders.Lifted {
			return slices.ContainsFunc(o.Effects, isEnding)
		}
		return slices.ContainsFunc(o.Effects, isWaiting) || slices.ContainsFunc(o.Remains, isEnding)
	}
	deadline := time.Now().Add(answerTimeout)
	return command.Poll(ctx, f.Env, true, func() (string, error) {
		awaited := map[string]*orders.Status{}
		for i := range list {
			if isAwaited(list[i]) {
				awaited[list[i].ID] = &list[i]
			}
		}
		if err := refreshOrders(ctx, c, awaited); err != nil {
			return "", err
		}
		if time.Now().Before(deadline) && slices.ContainsFunc(list, isAwaited) {
			return "waiting for the sites to answer", nil
		}
		return "", nil
	})
}

// refreshOrders reads orders again, and takes them out of the map. A table with many ends gives many, which
// are read by the page.
func refreshOrders(ctx context.Context, c *api.Client, byID map[string]*orders.Status) error {
	const pageSize, maxSingleReads = 1000, 20
	read := func(filter blocking.OrderFilter) (count int, err error) {
		page, err := ListOrders.Call(ctx, c, filter)
		for _, o := range page.Orders {
			if old := byID[o.ID]; old != nil {
				*old = o
				delete(byID, o.ID)
			}
		}
		return len(page.Orders), err
	}
	for offset, count := 0, pageSize; len(byID) > maxSingleReads && count == pageSize; offset += pageSize {
		var err error
		if count, err = read(blocking.OrderFilter{Ended: true, Offset: offset, Limit: pageSize}); err != nil {
			return err
		}
	}
	for id := range byID {
		if _, err := read(blocking.OrderFilter{Target: id, Ended: true}); err != nil {
			return err
		}
	}
	return nil
}

func presentResult(f *command.Flags, result blocking.OrderResult, err error) error {
	for _, notice := range result.Notices {
		f.Warn(notice)
	}
	return command.Present(f, result.Orders, err, func(list []orders.Status) string {
		return strings.TrimPrefix(FormatOrders(f, list, true /* isDetailed */), "\n")
	})
}

// FormatOrders returns a paragraph for each order. Unless isDetailed is set, it names only the sites that lack the order.
func FormatOrders(f *command.Flags, list []orders.Status, isDetailed bool) string {
	var b strings.Builder
	for _, o := range list {
		b.WriteString("\n" + command.OneLine(formatHeading(f, &o)) + "\n")
		for i, change := range o.History {
			if isDetailed || i == 0 || change.Verb == orders.Exclude || change.Verb == orders.Remove {
				b.WriteString("  " + command.OneLine(formatChange(f, change)) + "\n")
			}
		}
		if t := o.Sites; t.Wanted > 1 {
			b.WriteString(f.Sprintf("  sites: %d wanted = %d in force + %d on its way + %d declined + %d refused + %d not confirmed\n",
				t.Wanted, t.InForce, t.Pending, t.Declined, t.Refused, t.Unconfirmed))
		}
		if o.State == orders.Lifted {
			b.WriteString(formatRemains(f, o.Effects))
		} else {
			b.WriteString(formatEffects(f, o.Effects, isDetailed))
		}
		b.WriteString(formatRemains(f, o.Remains) + formatStillListed(f, o.StillListed))
	}
	return b.String()
}

func formatScope(f *command.Flags, scope orders.Scope) string {
	if scope.Subtree {
		return f.Sprintf("%s and the sites below", scope.Site)
	}
	return scope.Site.String()
}

func formatHeading(f *command.Flags, o *orders.Status) string {
	scope := formatScope(f, orders.Scope{Site: o.Site, Subtree: o.Subtree})
	if o.Device != "" {
		scope += " (" + o.Device + ")"
	}
	if o.Allow != "" {
		scope += " --allow " + strings.ReplaceAll(o.Allow, " ", ",")
	}
	until := command.FormatTime(o.Until)
	var what string
	switch o.Action {
	case blockstate.Block:
		what = f.Sprintf("block %s at %s until %s", cmp.Or(o.Label(), o.Target), scope, until)
	case blockstate.Isolate:
		what = f.Sprintf("isolate %s at %s until %s", o.Target, scope, until)
	default:
		a := o.Alerts
		alerts := strings.Fields(strings.Join([]string{a.Detector, a.Rule, a.Indicator, a.Entity, a.Source, a.Destination}, " "))
		what = f.Sprintf("suppress %s at %s until %s", strings.Join(alerts, " "), scope, until)
	}
	state := FormatOutcome(f, o.Outcome)
	if o.State == orders.Lifted || o.State == orders.Expired {
		state = nameState(f, o.State)
	}
	return fmt.Sprintf("%s  %s  %s", cmp.Or(o.ID, f.T("(given to a device or an agent)")), what, state)
}

func formatChange(f *command.Flags, c orders.Change) string {
	at := command.FormatTime(c.At)
	var text string
	switch c.Verb {
	case orders.Give:
		text = f.Sprintf("%s  ordered by %s", at, c.By.String())
	case orders.Extend:
		text = f.Sprintf("%s  extended by %s", at, c.By.String())
	case orders.Exclude:
		text = f.Sprintf("%s  lifted for %s by %s", at, formatScope(f, c.Excluded), c.By.String())
	case orders.Remove:
		text = f.Sprintf("%s  lifted for %s by %s", at, c.Removed, c.By.String())
	default:
		text = f.Sprintf("%s  lifted by %s", at, c.By.String())
	}
	return strings.TrimSpace(text + "  " + c.Reason)
}

func nameState(f *command.Flags, state blockstate.State) string {
	switch state {
	case blockstate.InForce:
		return f.T("in force")
	case blockstate.Pending:
		return f.T("under way")
	case blockstate.Failed:
		return f.T("has failed")
	case blockstate.Unused:
		return f.T("not used")
	case orders.Lifted:
		return f.T("was lifted")
	case orders.Expired:
		return f.T("has expired")
	}
	return f.T("not confirmed")
}
