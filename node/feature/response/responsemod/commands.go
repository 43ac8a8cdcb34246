package responsemod

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/feature/response"
	"fengsui/node/module/command"
)

func profilesCommand() command.Command {
	return command.Command{
		Name: "response profiles", Args: "[NAME] [--json]", Summary: "list the supported kinds of response devices",
		Help: `With a name it prints that profile, as a template for a device of your own.

    fengsui response profiles ios > ours.yaml`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			if err := f.ParseArgs(args, 0, 1, ""); err != nil {
				return err
			}
			all, err := response.Profiles()
			if err != nil {
				return err
			}
			if len(f.Args) == 0 {
				return command.PrintAll(f, all, []string{"profile", "via", "acts", "settings", "for"},
					func(p response.Profile) []any {
						return []any{
							p.Name,
							p.Via,
							actsText(e, p.Actions),
							strings.Join(slices.Sorted(maps.Keys(p.Settings)), ","),
							p.Title.In(e.Lang()),
						}
					})
			}
			i := slices.IndexFunc(all, func(p response.Profile) bool { return p.Name == f.Args[0] })
			if i < 0 {
				return command.Usagef("there is no profile %q", f.Args[0])
			}
			return command.Present(f, all[i], nil, func(p response.Profile) string { return p.Text })
		},
	}
}

func setCommand() command.Command {
	return command.ForNode("response set",
		"NAME [SETTING=VALUE…] [--profile NAME | --described FILE] [--at ADDRESS] [--login USER] [--secret "+
			"FILE] [--fingerprint SHA256:…] [--legacy-algorithms] [--networks LIST] [--spare LIST] [--dry] [--json]",
		1, -1, "add or change a firewall, switch or cloud",
		`Omitted settings are kept. --secret is a file, or -, with the password, private key or token. --networks lists the networks whose hosts it isolates,
and --spare what it never acts against. With --dry its orders only show what they would send; --dry=false ends that. The first dry run shows the
fingerprint to compare. --legacy-algorithms allows the weak SSH algorithms of an old switch; --legacy-algorithms=false ends that.

    fengsui response set border --profile nftables --at 10.0.0.1:22 --login root --secret id_ed25519`,
		func(f *command.Flags) command.Action {
			for _, name := range []string{"profile", "at", "login", "fingerprint", "networks", "spare"} {
				f.String(name, "", "of the device")
			}
			f.SetKind(uservalue.Networks, "networks", "spare")
			f.Bool("dry", false, "on trial")
			f.Bool("legacy-algorithms", false, "allow weak SSH algorithms")
			profileFile := f.String("described", "", "a profile of your own")
			secretFile := f.String("secret", "", "a file")
			return func(ctx context.Context, c *api.Client) error {
				// The overview lists devices and orders. Only the devices are needed, so the orders are limited to one.
				deviceOverview, err := GetOverview.Call(ctx, c, response.Filter{Limit: 1})
				if err != nil {
					return err
				}
				var d response.Device
				// Start from the stored device, if there is one, so that omitted settings are kept.
				if i := slices.IndexFunc(deviceOverview.Devices, func(d response.Device) bool {
					return d.ID == f.Args[0]
				}); i >= 0 {
					d = deviceOverview.Devices[i]
				}
				command.ApplyGivenFlags(f, map[string]any{
					"profile":     &d.Profile,
					"at":          &d.Address,
					"login":       &d.User,
					"fingerprint": &d.Fingerprint,
					"networks":    &d.Networks,
					"spare":       &d.Exempt,
					"dry":         &d.DryRun,

					"legacy-algorithms": &d.LegacyAlgorithms,
				})
				d.ID = f.Args[0]
				if d.Settings == nil {
					d.Settings = map[string]string{}
				}
				// Apply the SETTING=VALUE arguments. An empty value deletes the setting.
				for _, pair := range f.Args[1:] {
					name, value, _ := strings.Cut(pair, "=")
					d.Settings[name] = value
					if value == "" {
						delete(d.Settings, name)
					}
				}
				if *profileFile != "" {
					d.Profile = ""
				}
				for field, file := range map[*string]string{&d.Text: *profileFile, &d.Secret: *secretFile} {
					if file == "" {
						continue
					}
					content, err := command.ReadText(f.Env, file, 32<<10)
					if err != nil {
						return err
					}
					*field = strings.TrimRight(string(content), "\r\n")
				}
				d, err = SetDevice.Call(ctx, c, api.BodyOf(d))
				return command.Present(f, d, err, func(d response.Device) string {
					return f.Sprintf("%s is set; try it with: fengsui response %s ADDRESS --on %[1]s --dry\n", d.ID,
						d.Actions[0])
				})
			}
		})
}

func devicesCommand() command.Command {
	return command.ForNode("response devices", "[--json]", 0, 0, "list this site's response devices",
		`A device with a lease undoes its actions by itself when the connection to it is lost.

    fengsui response devices`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				overview, err := GetOverview.Call(ctx, c, response.Filter{Limit: 1})
				if err != nil {
					return err
				}
				return command.PrintAll(f, overview.Devices,
					[]string{"device", "profile", "at", "acts", "lease", "dry"}, func(d response.Device) []any {
						return []any{
							d.ID,
							cmp.Or(d.Profile, f.T("(own)")),
							d.Address,
							actsText(f.Env, d.Actions),
							command.Word(strconv.FormatBool(d.Leased)),
							command.Word(strconv.FormatBool(d.DryRun)),
						}
					})
			}
		})
}

func removeCommand() command.Command {
	return command.ForNode("response remove", "NAME [--yes]", 1, 1, "remove a response device",
		`End its open orders first, with fengsui response lift.

    fengsui response remove border`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				if err := f.Confirm(
					"Device %s and its credentials will be removed. It will not block or isolate any more.",
					f.Args[0]); err != nil {
					return err
				}
				return RemoveDevice.Do(ctx, c, api.PathName{ID: f.Args[0]})
			}
		})
}

func actsText(e command.Env, acts []string) string {
	var words []string
	for _, act := range acts {
		words = append(words, e.T(act))
	}
	return strings.Join(words, ",")
}

// followOrders prints orders once their devices have answered, waiting up to three minutes. err is the error of the
// call that returned the orders.
func followOrders(ctx context.Context, f *command.Flags, c *api.Client, err error, orders ...*response.Order) error {
	// An order is under way while the device has yet to carry it out, or to undo it after the order was lifted (ended
	// early). An order that has failed, or that waits for an approval, is not under way.
	underWay := func(o *response.Order) bool {
		if !o.Ended.IsZero() || o.LastError != "" || o.State == response.Waiting {
			return false
		}
		notInForce := o.State != response.Active
		undoRequested := o.Lifted != nil
		return notInForce || undoRequested
	}
	if err != nil {
		return err
	}
	var printed []string
	deadline := time.Now().Add(3 * time.Minute)
	progress := f.Env.Progress()
	for i := range orders {
		for underWay(orders[i]) && time.Now().Before(deadline) {
			progress.Count("devices that have answered", int64(i), int64(len(orders)))
			<-time.After(100 * time.Millisecond)
			orders[i], err = GetOrder.Call(ctx, c, api.PathName{ID: orders[i].ID})
			if err != nil {
				progress.Done()
				return err
			}
		}
		printed = append(printed, orderText(f, orders[i]))
	}
	progress.Done()
	for _, o := range orders {
		isRefused := o.Began.IsZero() && (o.State == response.Failed || o.State == response.Undoing)
		if isRefused && o.IsDirect() && !o.DryRun && o.Lifted == nil && time.Now().Before(o.Until) {
			f.Notef("order %s stands until it ends or is lifted, and is tried again when you save the device\n", o.ID)
		}
	}
	err = command.Present(f, orders, err, func([]*response.Order) string { return strings.Join(printed, "\n") })
	hasFailed := func(o *response.Order) bool {
		isLifted := o.Lifted != nil && !o.Ended.IsZero()
		return !isLifted && (o.LastError != "" || underWay(o))
	}
	if err == nil && slices.ContainsFunc(orders, hasFailed) {
		return command.Exit(command.ExitFailed)
	}
	return err
}

func orderText(f *command.Flags, o *response.Order) string {
	s := f.Sprintf("%s  %s %s on %s: %s", o.ID, command.Word(o.Action), o.Target, o.Device, command.Word(o.State))
	if o.Ended.IsZero() {
		s += f.Sprintf(", until %s", command.FormatTime(o.Until))
	}
	s += "\n" + command.Labelled(f.T("reason"), o.Reason) + command.Labelled(f.T("rule"), o.Rule) +
		command.Labelled(f.T("trouble"), f.Env.Message(o.LastError))
	s += command.Labelled(f.T("warning"), f.Env.Message(o.Warning))
	for _, a := range o.Approvals {
		s += command.Labelled(f.T("approval"),
			api.Wording{ZH: a.Role.ZH, EN: a.Role.EN}.In(f.Env.Lang())+": "+cmp.Or(a.Who.Name, f.T("awaited")))
	}
	for _, e := range o.Exchanges {
		if e.Dry {
			e.Phase = "would " + e.Phase
		}
		s += command.Labelled(f.T(e.Phase), e.Sent) +
			command.Labelled("  ← "+f.T(e.Shows), cmp.Or(e.Answer, f.Env.Message(e.Error)))
	}
	return s
}

func listCommand() command.Command {
	return command.ForNode("response list", "[WORD] [--limit N] [--json]", 0, 1,
		"list the orders sent to response devices",
		`Open orders come first. The word is searched for in address, device, rule, case and reason.

    fengsui response list 203.0.113.9`, func(f *command.Flags) command.Action {
			limit := f.Int("limit", 50, "how many")
			return func(ctx context.Context, c *api.Client) error {
				overview, err := GetOverview.Call(ctx, c, response.Filter{Text: cmp.Or(f.Args...), Limit: *limit})
				if err != nil {
					return err
				}
				return command.PrintAll(f, overview.Orders,
					[]string{"order", "act", "address", "device", "state", "until", "by", "why…"},
					func(o response.Order) []any {
						return []any{
							o.ID,
							command.Word(o.Action),
							o.Target,
							o.Device,
							command.Word(o.State),
							// The actual end of the order or, while it is open, the planned end.
							command.FormatTime(cmp.Or(o.Ended, o.Until)),
							cmp.Or(o.By.Name, o.Rule),
							cmp.Or(f.Env.Message(o.LastError), o.Reason),
						}
					})
			}
		})
}

func showCommand() command.Command {
	return command.ForNode("response show", "ORDER [--json]", 1, 1, "show an order and the device's response",
		`Secrets are left out.

    fengsui response show k3f7q2m5xw4a`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				o, err := GetOrder.Call(ctx, c, api.PathName{ID: f.Args[0]})
				return command.Present(f, o, err, func(o *response.Order) string { return orderText(f, o) })
			}
		})
}

func approveCommand() command.Command {
	return command.ForNode("response approve", "ORDER [--yes] [--json]", 1, 1, "approve a pending order",
		`The emergency plan says who may approve. Nobody can approve their own order.

    fengsui response approve k3f7q2m5xw4a`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				// Fetch the order only if the user will be asked to confirm, so that the prompt can describe it.
				if f.WillPrompt() {
					o, err := GetOrder.Call(ctx, c, api.PathName{ID: f.Args[0]})
					if err == nil {
						err = confirmAct(f, response.Request{
							Action:   o.Action,
							Target:   o.Target,
							Devices:  []string{o.Device},
							Duration: o.Duration,
							DryRun:   o.DryRun,
						})
					}
					if err != nil {
						return err
					}
				}
				o, err := ApproveOrder.Call(ctx, c, api.PathName{ID: f.Args[0]})
				return followOrders(ctx, f, c, err, o)
			}
		})
}

func liftCommand() command.Command {
	return command.ForNode("response lift", "ORDER REASON [--forget] [--yes] [--json]", 2, 2, "end an order early",
		`--forget abandons an undo that keeps failing; you must then clean up the device yourself.

    fengsui response lift k3f7q2m5xw4a 'it is the bank'`, func(f *command.Flags) command.Action {
			forget := f.Bool("forget", false, "stop trying")
			return func(ctx context.Context, c *api.Client) error {
				if *forget {
					if err := f.Confirm("Order %s will be closed without being undone. What it has set on the device stays until you remove it.",
						f.Args[0]); err != nil {
						return err
					}
				}
				o, err := LiftOrder.Call(ctx, c, LiftInput{
					ID:   f.Args[0],
					Body: response.Lifting{Reason: f.Args[1], Abandon: *forget},
				})
				if *forget {
					return command.Present(f, o, err, func(o *response.Order) string { return orderText(f, o) })
				}
				return followOrders(ctx, f, c, err, o)
			}
		})
}
