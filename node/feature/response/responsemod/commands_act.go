package responsemod

import (
	"cmp"
	"context"
	"flag"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/feature/response"
	"fengsui/node/module/command"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/site/policy/blockfile"
)

const actUsage = " [--reason TEXT] [--duration 1h | --until TIME] [--site SITE]… [--confirm] [--on DEVICE]… [--dry] [--yes] [--json]"

const actHelp = `Without --site, one address goes to this site's devices or, if none can carry it out, to its own machines.
--on names devices. It waits for the answers, and fails if a place does not comply.
fengsui enforce list, extend and lift manage the orders.
--dry changes nothing. It shows what each site would do, or what would be sent to a device; anything else needs a reason.
`

func blockCommand() command.Command {
	const help = `TARGET is an address, a network or a range. --file reads lists, tables and notices.
An entry that is refused is named and left out, and the command then fails although the others are blocked.
--site CODE means a site and all below it, CODE! that site alone, and all this site and all below it.
--tier keeps the present sites of a tier: province, city or county.
Each site blocks in its own way, one that is offline when it is back. A site's own address needs --confirm.
` + actHelp + `
    fengsui block 203.0.113.9 198.51.100.0/24 --site all --duration 30d --reason 'notice 2026-118'
    fengsui response block --file notice.xlsx --tier county --duration 90d --dry`
	const usage = "[TARGET]… [--file FILE]… [--column HEADING=FIELD]… [--tier TIER]…" + actUsage
	return command.ForNode("response block", usage, 0, -1, "block an attacker, here or at the sites below", help,
		func(f *command.Flags) command.Action { return declareAct(f, blockstate.Block) })
}

func isolateCommand() command.Command {
	const help = `HOST is a name or an ID. The order goes to the site that has the host; if several do, name one with --site.
With HOST, or at a site below, the host is cut off at every place of its site, and the order follows it to a new address.
` + actHelp + `
    fengsui response isolate 10.106.8.11 --site 440106 --duration 24h --reason 'ransomware'`
	return command.ForNode("response isolate", "ADDRESS|HOST"+actUsage, 1, 1, "cut a host off the network", help,
		func(f *command.Flags) command.Action { return declareAct(f, blockstate.Isolate) })
}

func declareAct(f *command.Flags, action blockstate.Action) command.Action {
	r := response.Request{Action: string(action)}
	order := blocking.OrderRequest{Action: action}
	var files []string
	f.StringVar(&r.Reason, "reason", "", "why")
	f.DurationVar(&r.Duration, "duration", time.Hour, "how long")
	f.TimeVar(&order.Until, "until", uservalue.Expiry, "when it ends")
	f.BoolVar(&r.DryRun, "dry", false, "change nothing")
	f.Var((*command.List)(&r.Devices), "on", "a device")
	f.Var((*command.List)(&order.Sites), "site", "a site below")
	f.BoolVar(&order.Confirm, "confirm", false, "also a relay, or an address of the site's own")
	if action == blockstate.Block {
		f.Var((*command.List)(&order.Tiers), "tier", "province, city or county")
		f.Func("file", "a list or a table of addresses", func(name string) error {
			files = append(files, name)
			return nil
		})
		f.Var(&order.Columns, "column", "HEADING=FIELD: what a column of a table holds")
	}
	return func(ctx context.Context, c *api.Client) error {
		r.Confirm = order.Confirm
		if err := readTargets(f, &order, files); err != nil {
			return err
		}
		r.Target = order.Target
		if err := settleEnd(f, &r, &order); err != nil {
			return err
		}
		if action == blockstate.Isolate && len(order.Sites)+len(r.Devices) == 0 {
			if err := nameHostSite(ctx, c, &order); err != nil {
				return err
			}
		}
		isLocal := len(order.Sites)+len(order.Tiers) == 0
		switch {
		case r.Reason == "" && !r.DryRun:
			return command.Usagef("say why, with --reason")
		case len(r.Devices) > 0 && !isLocal:
			return command.Usagef("--on is for this site's devices, and cannot be combined with --site or --tier")
		case len(r.Devices) > 0 && r.Target == "":
			return command.Usagef("--on takes one address")
		case len(r.Devices) > 0, isLocal && hasDeviceFor(ctx, c, &r):
			return orderDevices(ctx, f, c, r)
		}
		order.Reason, order.DryRun = r.Reason, r.DryRun
		if order.DryRun {
			return blockingmod.RunPreview(ctx, f, c, order)
		}
		if err := confirmOrder(ctx, f, c, r, order); err != nil {
			return err
		}
		return blockingmod.RunOrder(ctx, f, c, order)
	}
}

// nameHostSite names the site of an isolation's host if that is below, so that this site's devices do not get the order.
func nameHostSite(ctx context.Context, c *api.Client, order *blocking.OrderRequest) error {
	question := *order
	question.DryRun = true
	result, err := blockingmod.GiveOrder.Call(ctx, c, api.BodyOf(question))
	if err == nil && len(result.Preview.Sites) > 0 && result.Preview.Sites[0].IsBelow {
		order.Sites = []string{result.Preview.Sites[0].Site.String()}
	}
	if api.CodeOf(err) == api.CodeConflict {
		return err
	}
	return nil // a device may isolate where the site cannot, and any other error comes again with the order
}

// readTargets puts the arguments and the files into an order. One argument is its Target, which every release reads.
func readTargets(f *command.Flags, order *blocking.OrderRequest, files []string) error {
	for _, name := range files {
		content, err := command.ReadInput(f.Env, name, blockingmod.MaxFileBytes)
		if err != nil {
			return err
		}
		order.Files = append(order.Files, api.PolicyFile{Name: filepath.Base(name), Content: content})
	}
	address, isAddress := blockfile.ParseAddress(strings.Join(f.Args, ","))
	switch {
	case len(f.Args)+len(files) == 0:
		return command.Usagef("name an address, a network or a range, or give --file")
	case isAddress && len(files) == 0:
		order.Target = address.String()
	case order.Action == blockstate.Isolate:
		order.Target = f.Args[0]
	default:
		order.Targets = f.Args
	}
	return nil
}

// settleEnd gives the order either its duration or its end, and the request to devices the same time.
func settleEnd(f *command.Flags, r *response.Request, order *blocking.OrderRequest) (err error) {
	if order.Until.IsZero() {
		order.Duration = r.Duration
		return nil
	}
	f.Visit(func(given *flag.Flag) {
		if given.Name == "duration" {
			err = command.Usagef("give an order a duration or an end, not both")
		}
	})
	r.Duration = time.Until(order.Until).Round(time.Second)
	return err
}

// confirmOrder asks the user to confirm an order. For anything but one address, it shows the preview.
func confirmOrder(ctx context.Context, f *command.Flags, c *api.Client, r response.Request, order blocking.OrderRequest) error {
	if order.Target != "" || !f.WillPrompt() {
		places := strings.Join(slices.Concat(order.Sites, order.Tiers), ", ")
		return confirmActAt(f, r, cmp.Or(places, f.T("this site's own machines")))
	}
	order.DryRun = true
	result, err := blockingmod.GiveOrder.Call(ctx, c, api.BodyOf(order))
	if err != nil {
		return err
	}
	return f.Confirm("%s%s", blockingmod.FormatPreview(f, order.Action, result), f.T("Everybody behind these addresses will lose access."))
}

// hasDeviceFor reports whether a device of the site can carry out a request. If that is not known, the devices are tried.
func hasDeviceFor(ctx context.Context, c *api.Client, r *response.Request) bool {
	address, err := netip.ParseAddr(r.Target)
	if err != nil {
		return false
	}
	overview, err := GetOverview.Call(ctx, c, response.Filter{Limit: 1})
	if err != nil || slices.ContainsFunc(overview.Devices, func(d response.Device) bool { return d.CanActOn(r.Action, address.Unmap()) }) {
		return true
	}
	// The site's chosen device exempts the address, and will say so.
	setting, _ := blockingmod.GetBlocking.Call(ctx, c, api.NoInput{})
	return setting.Method == blocking.Device && r.Action == string(blockstate.Block)
}

func orderDevices(ctx context.Context, f *command.Flags, c *api.Client, r response.Request) error {
	r.Reason = cmp.Or(r.Reason, "试运行") // "dry run"
	if err := confirmAct(f, r); err != nil {
		return err
	}
	orders, err := SubmitOrders.Call(ctx, c, api.BodyOf(r))
	return followOrders(ctx, f, c, err, orders...)
}

// confirmAct asks the user to confirm an order to devices.
func confirmAct(f *command.Flags, r response.Request) error {
	return confirmActAt(f, r, cmp.Or(strings.Join(r.Devices, ", "), f.T("every device that can do so")))
}

// confirmActAt asks the user to confirm a block or an isolation that is not a dry run.
func confirmActAt(f *command.Flags, r response.Request, places string) error {
	switch {
	case r.DryRun:
		return nil
	case r.Action == "isolate":
		return f.Confirm("Host %s will be isolated from the network for %s, on %s. Its services will be unreachable.",
			r.Target, r.Duration, places)
	}
	return f.Confirm("Address %s will be blocked for %s, on %s. Everybody behind that address will lose access.",
		r.Target, r.Duration, places)
}
