package detectionmod

import (
	"context"
	"slices"

	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/siem/devicealerts"
)

func deviceListCommand() command.Command {
	return command.Command{
		Name:    "device list",
		Args:    "[--json]",
		Summary: "list the security devices that report alerts",
		Help: `The counts are those of this node since its start.
An alert is held back when its device exceeds the rate limit; it stays in log search.

    fengsui device list` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			// Declare that the member "devices" of the JSON output holds the rows.
			f.Rows("devices")
			c, err := f.ParseAndDial(args, 0 /* minArgs */, 0 /* maxArgs */, "" /* argsUsage */)
			if err != nil {
				return err
			}
			listing, err := DeviceAlerts.Call(ctx, c, api.NoInput{})
			if err != nil {
				return err
			}
			return printDevices(f, listing)
		},
	}
}

func deviceSetCommand() command.Command {
	return command.Command{
		Name:    "device set",
		Args:    "LEVEL [DEVICE] [--yes] [--json]",
		Summary: "choose which alerts of security devices become alerts",
		Help: `LEVEL is the lowest level that becomes an alert: critical, high, medium or low; or off. DEVICE is a name from "device list".
Without DEVICE, the level holds for every device that has none of its own. The LEVEL default takes a device's own level away.

    fengsui device set high
    fengsui device set off 'Suricata (ids-1, 10.0.0.9)'` + command.NodeFlagsHelp,
		Run: runDeviceSet,
	}
}

func runDeviceSet(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	f.Rows("devices")
	if err := f.ParseArgs(args, 1, 2, "a level"); err != nil {
		return err
	}
	change := devicealerts.DeviceLevelChange{MinLevel: f.Args[0]}
	levels := []string{"critical", "high", "medium", "low", devicealerts.LevelOff, devicealerts.LevelDefault}
	if !slices.Contains(levels, change.MinLevel) {
		return command.Usagef("the level is %q, want critical, high, medium, low, off or default", change.MinLevel)
	}
	if len(f.Args) == 2 {
		change.Device = f.Args[1]
		// An unset variable in a script must not change the whole site.
		if change.Device == "" {
			return command.Usagef("the name of the device is empty")
		}
	}
	c, err := f.Client()
	if err != nil {
		return err
	}
	if change.Device == "" && change.MinLevel == devicealerts.LevelOff {
		if err := f.Confirm("Security devices without a level of their own will raise no more alerts."); err != nil {
			return err
		}
	}
	listing, err := SetDeviceLevel.Call(ctx, c, api.BodyOf(change))
	if err != nil {
		return err
	}
	return printDevices(f, listing)
}

func printDevices(f *command.Flags, listing devicealerts.DeviceAlerts) error {
	if *f.JSON {
		return command.PrintJSON(f.Env.Stdout, listing)
	}
	// BuiltinOffered means that the feature is available, but nobody has switched it on yet.
	if listing.State == api.BuiltinOffered {
		f.Env.Notef("the alerts of security devices are not switched on yet; to do so: fengsui device set high\n")
	} else {
		f.Env.Notef("minimum level of devices without their own: %s\n", command.Word(listing.MinLevel))
	}
	// In a heading, a trailing ">" aligns the column to the right, and a trailing "…" lets it be shortened to fit.
	header := []string{"minimum level", "kind", "reported>", "raised>", "held back>", "last", "device…"}
	return command.PrintAll(f, listing.Devices, header, func(d devicealerts.ReportingDevice) []any {
		return []any{
			command.Word(d.MinLevel), command.Word(d.Kind), d.Reported, d.Raised, d.Held, command.FormatTime(d.Last),
			d.Name,
		}
	})
}
