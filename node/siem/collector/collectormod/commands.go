package collectormod

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"strings"

	"fengsui/internal/netrange"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
)

// collectionKind holds the differences between the commands for capture sources and those for log inputs.
type collectionKind struct {
	commandName string
	endpoints   CollectionEndpoints
	firstArgKey string // the key that the first argument of add sets
	// countHeading is the heading of the count column: "packets" or "lines".
	countHeading string
	list         func(api.Settings) []api.CollectorItem
}

func collectCommands() []command.Command {
	sources := collectionKind{
		commandName:  "capture",
		endpoints:    SourceEndpoints,
		firstArgKey:  "interface",
		countHeading: "packets",
		list:         func(s api.Settings) []api.CollectorItem { return s.Sources },
	}
	inputs := collectionKind{
		commandName:  "input",
		endpoints:    InputEndpoints,
		firstArgKey:  "type",
		countHeading: "lines",
		list:         func(s api.Settings) []api.CollectorItem { return s.Inputs },
	}
	const persistenceNote = "It takes effect at once and is kept over a restart."
	// The two numbers after each help text are the minimum and maximum number of arguments, where -1 means no limit.
	return []command.Command{
		nodeCommand("capture interfaces", "[--json]", "list the network interfaces of a node's machine",
			`A mirror port usually has no address, and receives many packets.

    fengsui capture interfaces`, 0, 0, listInterfaces),
		nodeCommand("capture list", "[--json]", "list what a node captures",
			`Shows the sources of the configuration file, and those added since.

    fengsui capture list`, 0, 0, sources.printAll),
		nodeCommand("capture add", "INTERFACE [KEY=VALUE…] [--json]",
			"capture an interface",
			persistenceNote+` An interface that cannot be opened is refused. Keys: name, filter, promiscuous,
workers, snaplen, ring, as under capture.sources in `+"`fengsui help config`"+`.

    fengsui capture add eth1 name=mirror 'filter=not port 22'`, 1, -1, sources.add),
		nodeCommand("capture change", "NAME KEY=VALUE… [--json]", "change a capture source",
			`KEY= resets a key to its default. A source from the configuration file can be changed only there.

    fengsui capture change mirror filter=`, 2, -1, sources.change),
		nodeCommand("capture remove", "NAME [--yes]", "stop capturing an interface", `Its alerts and events stay.

    fengsui capture remove mirror`, 1, 1, sources.remove),
		nodeCommand("capture last", "NAME [--json]", "show the headers of a source's newest packets",
			`At most 20, the newest first. On a busy interface they are a sample.

    fengsui capture last mirror`, 1, 1, lastPackets),
		nodeCommand("capture home", "[NETWORK… | default] [--json]", "show or set the home networks",
			`They are the rules' HOME_NET: the protected networks. Addresses, networks and ranges (a-b) are accepted.
They hold at once on every node of the site, unless its configuration file or a policy from above names others.

    fengsui capture home 10.106.0.0/16 192.168.8.0/24`, 0, -1, homeNetworks),
		nodeCommand("capture evidence",
			"[on | off] [--json]", "show or set whether the packets behind alerts are kept",
			`They are stored encrypted in the data directory, by default in 5 % of its disk (1 to 4 GiB).
`+persistenceNote+`

    fengsui capture evidence on`, 0, 1, keepEvidence),
		nodeCommand("input list", "[--json]", "list the log inputs of a node",
			`Shows the inputs of the configuration file, and those added since.

    fengsui input list`, 0, 0, inputs.printAll),
		nodeCommand("input add", "TYPE [KEY=VALUE…] [--json]",
			"add a log input",
			persistenceNote+` A port that cannot be opened is refused. Types and keys are those under inputs in
`+
				"`fengsui help config`"+
				`. Commas separate the items of a list; relative file names are relative to the data directory.
An http input gets a token, and snmptrap a community, unless you give their file. tokens_file= or secrets_file= accepts everybody.

    fengsui input add syslog name=devices listen=0.0.0.0:514
    fengsui input add file name=nginx 'paths=/var/log/nginx/*.log'`, 1, -1, inputs.add),
		nodeCommand("input change", "NAME KEY=VALUE… [--json]",
			"change a log input",
			`KEY= resets a key to its default. An input from the configuration file can be changed only there.

    fengsui input change devices protocol=tcp`, 2, -1, inputs.change),
		nodeCommand("input remove", "NAME [--yes]", "remove a log input", `Its logs stay.

    fengsui input remove devices`, 1, 1, inputs.remove),
		nodeCommand("input last", "NAME [--json]", "show the newest logs of an input",
			`At most 20, the newest first, with passwords and personal data masked.

    fengsui input last devices`, 1, 1, lastLines),
		bundleCommand(),
	}
}

// nodeCommand returns a command that takes only positional arguments and calls a node. minArgs and maxArgs bound their
// number; a maxArgs of -1 means no limit.
func nodeCommand(
	name, args, summary, help string,
	minArgs, maxArgs int,
	do func(context.Context, *command.Flags, *api.Client) error,
) command.Command {
	return command.Command{
		Name:    name,
		Args:    args,
		Summary: summary,
		Help:    help + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, rest []string) error {
			f := command.NewFlags(e).ForNode()
			// The usage error names only the positional arguments.
			positionalUsage := strings.TrimSpace(strings.TrimSuffix(strings.TrimSuffix(args, "[--json]"), "[--yes]"))
			c, err := f.ParseAndDial(rest, minArgs, maxArgs, positionalUsage)
			if err != nil {
				return err
			}
			return do(ctx, f, c)
		},
	}
}

func listInterfaces(ctx context.Context, f *command.Flags, c *api.Client) error {
	list, err := Interfaces.Call(ctx, c, api.NoInput{})
	if err != nil {
		return err
	}
	// A heading that ends in ">" aligns its column to the right.
	return command.PrintAll(f, list, []string{"interface", "state", "addresses", "packets>", "captured as"},
		func(i api.NetworkInterface) []any {
			state := "up"
			if !i.Up {
				state = "down"
			} else if !i.Carrier {
				state = "no link"
			}
			return []any{
				i.Name,
				command.Word(state),
				cmp.Or(strings.Join(i.Addresses, " "), "-"),
				i.Received,
				cmp.Or(i.Source, "-"),
			}
		})
}

func (k collectionKind) printAll(ctx context.Context, f *command.Flags, c *api.Client) error {
	s, err := Settings.Call(ctx, c, api.NoInput{})
	if err != nil {
		return err
	}
	return k.printItems(f, k.list(s)...)
}

func (k collectionKind) printItems(f *command.Flags, list ...api.CollectorItem) error {
	return command.PrintAll(f, list, []string{"name", "set by", "state", k.countHeading + ">", "settings"},
		func(c api.CollectorItem) []any {
			return []any{
				c.Name,
				command.Word(c.Origin),
				// This column shows the translated state, followed by the error if there is one.
				strings.TrimSuffix(f.T(c.State)+": "+f.Env.Message(c.Error), ": "),
				c.Count,
				FormatSettings(c),
			}
		})
}

// FormatSettings returns the settings of a source or input as KEY=VALUE pairs.
func FormatSettings(c api.CollectorItem) string {
	var settings []string
	for _, key := range slices.Sorted(maps.Keys(c.Settings)) {
		value := fmt.Sprint(c.Settings[key])
		// Join the items of a list with commas. Sprintln separates them with spaces, which are then replaced.
		if items, ok := c.Settings[key].([]any); ok {
			value = strings.ReplaceAll(strings.TrimSpace(fmt.Sprintln(items...)), " ", ",")
		}
		// The name has its own column. Numbers and sizes of zero are left out.
		if key != "name" && !slices.Contains([]string{"0", "0B"}, value) {
			settings = append(settings, key+"="+value)
		}
	}
	return strings.Join(settings, " ")
}

func (k collectionKind) add(ctx context.Context, f *command.Flags, c *api.Client) error {
	return k.put(ctx, f, c, "", config.Values{k.firstArgKey: f.Args[0]})
}

func (k collectionKind) change(ctx context.Context, f *command.Flags, c *api.Client) error {
	s, err := Settings.Call(ctx, c, api.NoInput{})
	if err != nil {
		return err
	}
	var found *api.CollectorItem
	// An item from the configuration file is not rejected here, because the node explains why it cannot be changed.
	for _, item := range k.list(s) {
		if item.Name == f.Args[0] {
			found = &item
		}
	}
	if found == nil {
		return api.Problemf(api.CodeNotFound, "see: fengsui "+k.commandName+" list", "this node has none called %q",
			f.Args[0])
	}
	return k.put(ctx, f, c, found.Name, found.Settings)
}

// put applies the KEY=VALUE arguments to values, and saves them as the item with the given name. An empty VALUE removes
// the key, which restores its default. If name is empty, put adds a new item.
func (k collectionKind) put(
	ctx context.Context, f *command.Flags, c *api.Client, name string, values config.Values,
) error {
	for _, arg := range f.Args[1:] {
		key, value, ok := strings.Cut(arg, "=")
		if !ok {
			return command.Usagef("%q is not KEY=VALUE", arg)
		}
		values[key] = value
		if value == "" {
			delete(values, key)
		}
	}
	request := api.CollectRequest{Settings: values}
	var saved api.CollectorItem
	var secret string
	var err error
	if name == "" {
		secret, request.Files = makeSenderSecret(f.Args)
		saved, err = k.endpoints.Add.Call(ctx, c, api.BodyOf(request))
	} else {
		saved, err = k.endpoints.Change.Call(ctx, c, changeInput{Name: name, Body: request})
	}
	if err != nil {
		return err
	}
	if secret != "" {
		f.Notef("senders must give this token or community, which is shown only now: %s\n", secret)
	}
	return k.printItems(f, saved)
}

// makeSenderSecret returns a new secret and its file for an input whose senders can give one. args are those of
// `input add`. It returns nothing if they say who may send, even by an empty value.
func makeSenderSecret(args []string) (secret string, files map[string]string) {
	hasKey := func(key string) bool {
		return slices.ContainsFunc(args[1:], func(arg string) bool { return strings.HasPrefix(arg, key+"=") })
	}
	secret = rand.Text()
	switch {
	case args[0] == "http" && !hasKey("tokens_file") && !hasKey("clients"):
		return secret, map[string]string{"tokens_file": secret + "\n"}
	case args[0] == "snmptrap" && !hasKey("secrets_file"):
		return secret, map[string]string{"secrets_file": "community " + secret + "\n"}
	}
	return "", nil
}

func (k collectionKind) remove(ctx context.Context, f *command.Flags, c *api.Client) error {
	prompt := "The node will stop capturing %s, and will not see attacks in that traffic. Its alerts and events stay."
	if k.endpoints == InputEndpoints {
		prompt = "The node will stop collecting logs with the input %s. Its stored logs stay."
	}
	if err := f.Confirm(prompt, f.Args[0]); err != nil {
		return err
	}
	return k.endpoints.Remove.Do(ctx, c, nameInput{Name: f.Args[0]})
}

func lastPackets(ctx context.Context, f *command.Flags, c *api.Client) error {
	list, err := LastPackets.Call(ctx, c, nameInput{Name: f.Args[0]})
	if err != nil {
		return err
	}
	return command.PrintAll(f, list, []string{"time", "protocol", "source", "destination", "bytes>"},
		func(p api.LastPacket) []any {
			return []any{
				command.FormatTime(p.Time),
				p.Protocol,
				cmp.Or(netrange.FormatEndpoint(p.SrcIP, p.SrcPort), "-"),
				cmp.Or(netrange.FormatEndpoint(p.DestIP, p.DestPort), "-"),
				p.Length,
			}
		})
}

func lastLines(ctx context.Context, f *command.Flags, c *api.Client) error {
	list, err := LastLines.Call(ctx, c, nameInput{Name: f.Args[0]})
	if err != nil {
		return err
	}
	return command.PrintAll(f, list, []string{"time", "sender", "log"}, func(l LastLine) []any {
		return []any{command.FormatTime(l.Time), l.Sender, terminal.Clean(l.Text)}
	})
}

func homeNetworks(ctx context.Context, f *command.Flags, c *api.Client) error {
	s, err := Settings.Call(ctx, c, api.NoInput{})
	// Without arguments, the command only shows the networks.
	if err == nil && len(f.Args) > 0 {
		networks := []string{} // an empty list restores the default
		if !slices.Equal(f.Args, []string{"default"}) {
			networks = append(networks, f.Args...)
		}
		s.HomeNetworks, err = SetHomeNetworks.Call(ctx, c, api.BodyOf(HomeNetworksRequest{networks}))
	}
	if err != nil {
		return err
	}
	if *f.JSON {
		return command.PrintJSON(f.Env.Stdout, s.HomeNetworks)
	}
	return command.PrintPairs(f.Env.Stdout, "home networks", strings.Join(s.HomeNetworks.Networks, " "),
		"set by", command.Word(s.HomeNetworks.Origin))
}

func keepEvidence(ctx context.Context, f *command.Flags, c *api.Client) error {
	if len(f.Args) == 1 && f.Args[0] != "on" && f.Args[0] != "off" {
		return command.Usagef("want on or off, not %q", f.Args[0])
	}
	s, err := Settings.Call(ctx, c, api.NoInput{})
	if err == nil && s.Evidence.Keep && slices.Contains(f.Args, "off") {
		err = f.Confirm("The packets of new alerts will not be kept, so their requests and responses cannot be shown.")
	}
	if err == nil && len(f.Args) == 1 {
		s.Evidence, err = KeepEvidence.Call(ctx, c, api.BodyOf(KeepEvidenceRequest{Keep: f.Args[0] == "on"}))
	}
	if err != nil {
		return err
	}
	if *f.JSON {
		return command.PrintJSON(f.Env.Stdout, s.Evidence)
	}
	return command.PrintPairs(f.Env.Stdout, "evidence is kept", command.YesNo(s.Evidence.Keep),
		"set by", command.Word(s.Evidence.Origin))
}
