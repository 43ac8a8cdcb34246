package detectionmod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/config"
	"fengsui/node/module/command"
	"fengsui/node/siem/blocking"
	"fengsui/node/site/policy"
)

// RouteBlocking is the route of the site's blocking method.
const RouteBlocking = api.Prefix + "/blocking"

// GetBlocking returns how the site blocks.
var GetBlocking = api.Endpoint[api.NoInput, blocking.Setting]{
	Method:  "GET",
	Path:    RouteBlocking,
	ID:      "blocking-method",
	Need:    user.RightViewSite,
	Summary: "How this site blocks addresses",
}

// SetBlocking tests a blocking method and makes it the site's.
var SetBlocking = api.Endpoint[api.Body[blocking.Choice], blocking.Setting]{
	Method:   "PUT",
	Path:     RouteBlocking,
	ID:       "set-blocking-method",
	Approval: user.ApprovePolicies,
	Need:     user.RightSystem,
	Summary:  "Test a way of blocking, and make it this site's",
}

// fileMode returns enforce.mode if the configuration sets it, and "" if it leaves the choice to the site.
func fileMode(cfg *config.Config) string {
	if cfg.IsSet("enforce.mode") || cfg.Enforce.Mode != config.EnforceOff {
		return cfg.Enforce.Mode
	}
	return ""
}

func (m *Module) openBlocking() *blocking.Service {
	return blocking.New(blocking.Config{
		Site:     m.Config.Site,
		Docs:     m.Documents(),
		FileMode: fileMode(m.Config),
		Firewall: m.enforcer,
		Devices:  m.Hooks.ResponseDevices,
		Reapply:  m.reapplyBlockLists,
		Logger:   m.Log.With("part", "enforce"),
	})
}

func (m *Module) reapplyBlockLists() {
	// The first lists are applied while the reconciler is being created, and need no second pass.
	if m.policy.Reconciler != nil {
		m.policy.Reconciler.Rebuild(policy.KindBlocklist)
	}
}

func blockingRoutes(r *api.Router, service *blocking.Service) {
	const tag = "settings"
	api.Handle(r, tag, GetBlocking,
		func(context.Context, *api.NoInput) (blocking.Setting, error) { return service.Setting() })
	api.Handle(r, tag, SetBlocking,
		func(ctx context.Context, in *api.Body[blocking.Choice]) (blocking.Setting, error) {
			return service.Choose(ctx, in.Body)
		})
}

func enforceMethodCommand() command.Command {
	return command.ForNode("enforce method", "[machine | device NAME | none] [--yes] [--json]", 0, 2,
		"show or choose how this site blocks",
		`machine blocks with nftables on each node. A node on a mirror port stops no traffic between other hosts that way.
device sends each block to a firewall or switch that fengsui response set has added. none does not block.
A choice is tested first, and needs no restart. Blocks that were ordered earlier take effect at once.

    fengsui enforce method machine
    fengsui enforce method device border`,
		func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				describe := func(setting blocking.Setting) string { return describeBlocking(f, setting) }
				if len(f.Args) == 0 {
					setting, err := GetBlocking.Call(ctx, c, api.NoInput{})
					return command.Present(f, setting, err, describe)
				}
				choice, err := parseChoice(f.Args)
				if err != nil {
					return err
				}
				if choice.Method == blocking.None {
					if err := f.Confirm("%s", PreviewChoice(f, choice)); err != nil {
						return err
					}
				}
				setting, err := SetBlocking.Call(ctx, c, api.BodyOf(choice))
				return command.Present(f, setting, err, describe)
			}
		})
}

// PreviewChoice says what choosing a blocking method will do.
func PreviewChoice(f *command.Flags, choice blocking.Choice) string {
	if choice.Method == blocking.None {
		return f.T("This site will stop blocking, and its present blocks will end.")
	}
	return f.T("The present blocks will end where they are, and will be made again in the new way.")
}

func parseChoice(args []string) (blocking.Choice, error) {
	method := blocking.Method(args[0])
	switch {
	case method == blocking.Device && len(args) == 2:
		return blocking.Choice{Method: method, Device: args[1]}, nil
	case (method == blocking.Machine || method == blocking.None) && len(args) == 1:
		return blocking.Choice{Method: method}, nil
	}
	return blocking.Choice{}, command.Usagef("choose machine, device NAME or none")
}

func describeBlocking(f *command.Flags, setting blocking.Setting) string {
	var text string
	switch setting.Method {
	case blocking.Machine:
		text = f.Sprintf("this site blocks on its own machines; traffic that a mirror port only copies is not stopped\n")
	case blocking.Device:
		text = f.Sprintf("this site blocks on the device %s\n", setting.Device)
	case blocking.None:
		text = f.Sprintf("this site does not block\n")
	default:
		text = f.Sprintf("nobody has chosen how this site blocks: fengsui enforce method machine, device NAME or none\n")
	}
	if setting.FileMode != "" {
		text += f.Sprintf("this node's configuration file decides: enforce.mode is %s", setting.FileMode) + "\n"
	}
	if !setting.Tested.IsZero() {
		text += f.Sprintf("the test passed at %s\n", command.FormatTime(setting.Tested))
	}
	if setting.Problem != "" {
		text += f.Env.Message(setting.Problem) + "\n"
	}
	return text
}
