package upgrademod

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"fengsui/deploy/bundle"
	"fengsui/deploy/release"
	"fengsui/federation/durable"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/crosscheck"
	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/site/rollingupgrade"
)

func upgradeCommand() command.Command {
	return command.Command{
		Name:    "upgrade",
		Args:    "BUNDLE… [--scope site|subtree] [--site SITE] [--settle 30s] [--within 5m] [--older] [--wait] [--timeout 1h] [--yes] [--json]",
		Summary: "upgrade to another version, one node of a site at a time",
		Help: `Give one bundle for each processor architecture. Each node checks it against upgrade.keys of its own configuration, waits for its turn, and starts the
new program. The upgrade is kept when no health check is worse than before for --settle. If that is not reached --within the time, or the program
exits, or sources or rules are gone, the node rolls back by itself and the rest of its site is not upgraded.

--scope subtree sends it down the tree; --site only to those sites and all below them. --older allows an earlier version, or one
whose order is unknown. --wait follows it for at most --timeout; the exit code is then 1 unless every node is done. Offline sites catch up when
they reconnect.

    fengsui upgrade fengsui-0.3.0-amd64.tar.zst --site 440106 --wait` + command.NodeFlagsHelp,
		Run: runUpgrade,
	}
}

func runUpgrade(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	var r rollingupgrade.Request
	scope := f.String("scope", "site", "site or subtree")
	const isNewOrder = true
	waitAndPrint := upgradePrinter(f, isNewOrder)
	f.Var((*command.List)(&r.Targets), "site", "only this site and those below it")
	f.DurationVar(&r.HealthyFor, "settle", 30*time.Second, "how long a node must be healthy")
	f.DurationVar(&r.Within, "within", 5*time.Minute, "after this it goes back")
	f.BoolVar(&r.AllowOlder, "older", false, "allow an earlier version, or one whose order is unknown")
	// The numbers are the minimum and maximum count of arguments, where -1 means no limit.
	if err := f.ParseArgs(args, 1, -1, "a bundle, or status, or cancel"); err != nil {
		return err
	}
	r.IncludeSubtree = *scope == "subtree"
	if !r.IncludeSubtree && *scope != "site" {
		return command.Usagef("--scope %s: want site or subtree", *scope)
	}
	c, err := f.Client()
	if err != nil {
		return err
	}
	if err := confirmUpgrade(f, r); err != nil {
		return err
	}
	progress := e.Progress()
	defer progress.Done()
	for i, file := range f.Args {
		progress.Count("bundles sent", int64(i), int64(len(f.Args)))
		data, err := command.ReadInput(e, file, bundle.BytesMax)
		if err != nil {
			return err
		}
		name, err := SendBundle(ctx, c, data)
		if err != nil {
			return fmt.Errorf("%s: %s", file, command.ErrorText(err))
		}
		r.Bundles = append(r.Bundles, name)
	}
	progress.Done()
	s, err := Upgrade.Call(ctx, c, api.BodyOf(r))
	if err != nil {
		return err
	}
	return waitAndPrint(ctx, c, s)
}

func confirmUpgrade(f *command.Flags, r rollingupgrade.Request) error {
	where := f.T("this site")
	if len(r.Targets) > 0 {
		where = f.Sprintf("%s and the sites below", strings.Join(r.Targets, ", "))
	} else if r.IncludeSubtree {
		where = f.T("this site and all sites below")
	}
	return f.Confirm("The nodes of %s will restart with the program of %s, one node of a site at a time.", where,
		strings.Join(f.Args, ", "))
}

func upgradeStatusCommand() command.Command {
	return command.Command{
		Name:    "upgrade status",
		Args:    "[--wait] [--timeout 1h] [--json]",
		Summary: "show each node's progress with the newest upgrade",
		Help: `A node is fetching, ready, trying, done, or has failed, which makes the exit code 1; unknown is one that has not answered.
An order is overtaken on a node that was installed, reinstalled or restored after it was given; that node stays as it is.

    fengsui upgrade status --wait` + command.NodeFlagsHelp,
		Run: runUpgradeCall(UpgradeStatus),
	}
}

func upgradeCancelCommand() command.Command {
	return command.Command{
		Name: "upgrade cancel", Args: "[--wait] [--json]", Summary: "cancel an upgrade, here and below",
		Help: `Nodes that have not begun stay as they are, whoever ordered it. Those that are done keep the new version.

    fengsui upgrade cancel` + command.NodeFlagsHelp,
		Run: runUpgradeCall(CancelUpgrade),
	}
}

func runUpgradeCall(
	endpoint api.Endpoint[api.NoInput, rollingupgrade.Status],
) func(context.Context, command.Env, []string) error {
	return func(ctx context.Context, e command.Env, args []string) error {
		f := command.NewFlags(e).ForNode()
		const isNewOrder = false
		waitAndPrint := upgradePrinter(f, isNewOrder)
		c, err := f.ParseAndDial(args, 0, 0, "")
		if err != nil {
			return err
		}
		s, err := endpoint.Call(ctx, c, api.NoInput{})
		if err != nil {
			return err
		}
		return waitAndPrint(ctx, c, s)
	}
}

// upgradePrinter adds the flags for waiting, and returns a function that waits accordingly and prints the outcome.
//
// An order is a request to upgrade. A node is "overtaken" if its program was installed after the order was issued, so
// that it runs another version than the ordered one. If isNewOrder is set, this command has just issued the order. An
// overtaken node is then an error, because the requested upgrade did not happen.
func upgradePrinter(f *command.Flags, isNewOrder bool) func(context.Context, *api.Client, rollingupgrade.Status) error {
	wait := f.Bool("wait", false, "follow it to its end")
	timeout := f.Duration("timeout", time.Hour, "of waiting")
	return func(ctx context.Context, c *api.Client, s rollingupgrade.Status) error {
		if *wait {
			ctx, cancel := context.WithTimeout(ctx, *timeout)
			defer cancel()
			s = followUpgrade(ctx, f.Env, c, s)
		}
		if err := printUpgrade(f, s); err != nil {
			return err
		}
		hasFailed := func(p rollingupgrade.Progress) bool { return p.Stage == rollingupgrade.Failed }
		switch {
		case slices.ContainsFunc(s.Nodes, hasFailed):
			return errors.New("it has failed on some nodes; fix the cause and order it again")
		case isNewOrder && slices.ContainsFunc(s.Nodes, func(p rollingupgrade.Progress) bool { return p.Overtaken }):
			return errors.New("some nodes were installed after this order, or their clocks are ahead; check the clocks and order it again")
		case *wait && !s.Ended():
			return errors.New("the upgrade is still in progress; see `fengsui upgrade status`")
		case *wait && slices.ContainsFunc(s.Nodes, rollingupgrade.Progress.NeedsLocalUpgrade):
			return errors.New("the sites that are linked by files are not upgraded: take the bundle there")
		}
		return nil
	}
}

// followUpgrade polls the status until the upgrade or ctx ends, and prints each change in a node's progress. It returns
// the last status received.
func followUpgrade(ctx context.Context, e command.Env, c *api.Client, s rollingupgrade.Status) rollingupgrade.Status {
	for !s.Ended() {
		select {
		case <-ctx.Done():
			return s
		case <-time.After(500 * time.Millisecond):
		}
		next, err := UpgradeStatus.Call(ctx, c, api.NoInput{})
		if err != nil { // the queried node restarts during its own turn
			continue
		}
		for i, p := range next.Nodes {
			changed := i >= len(s.Nodes) || p.Stage != s.Nodes[i].Stage || p.Detail != s.Nodes[i].Detail
			if changed {
				line := e.Sprintf("%s/%s %s: %s", p.Site, p.Node, stageWord(p), e.Message(p.Detail))
				line = strings.TrimSuffix(line, ": ") // if there is no detail
				fmt.Fprintln(e.Stderr, terminal.Clean(line))
			}
		}
		s = next
	}
	return s
}

func printUpgrade(f *command.Flags, s rollingupgrade.Status) error {
	switch {
	case *f.JSON:
		// Declare that the rows of the output are in the member "nodes" of the JSON object.
		f.Rows("nodes")
		return command.PrintJSON(f.Env.Stdout, s)
	case s.Issuer == "":
		f.Printf("no upgrade has been ordered\n")
		return nil
	// An order without a version is a cancellation.
	case s.Version == "":
		f.Printf("called off by %s at %s\n", s.Issuer, command.FormatTime(s.Ordered))
	default:
		f.Printf("version %s, ordered by %s at %s\n", terminal.Clean(release.Describe(s.Version)), s.Issuer,
			command.FormatTime(s.Ordered))
	}
	return command.PrintAll(f, s.Nodes, []string{"site", "node", "reached", "stage", "detail"},
		func(p rollingupgrade.Progress) []any {
			return []any{p.Site, p.Node, command.YesNo(p.Alive), stageWord(p), f.Env.Message(p.Detail)}
		})
}

func stageWord(p rollingupgrade.Progress) command.Word {
	if p.Overtaken {
		return "overtaken"
	}
	return command.Word(p.Stage)
}

func bundleKeyCommand() command.Command {
	return command.Command{
		Name:    "bundle key",
		Args:    "FILE [--passphrase-file FILE] [--json]",
		Summary: "create the release signing key, or show its fingerprint",
		Help: `Creates an SM2 key if FILE does not exist, and prints the fingerprint for upgrade.keys. The key's holder controls what nodes run: keep it
off the nodes.

    fengsui bundle key release.key`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			passphrase := command.PassphraseFlag(f)
			if err := f.ParseArgs(args, 1, 1, "the key's file"); err != nil {
				return err
			}
			pass, err := passphrase()
			if err != nil {
				return err
			}
			key, err := gmcrypto.LoadKey(f.Args[0], pass)
			if errors.Is(err, os.ErrNotExist) {
				key, err = gmcrypto.GenerateKey()
				if err == nil {
					err = gmcrypto.SaveKey(f.Args[0], key, pass)
				}
			}
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, map[string]any{"fingerprint": key.Public().Fingerprint()})
			}
			_, err = fmt.Fprintln(e.Stdout, key.Public().Fingerprint())
			return err
		},
	}
}

func bundleMakeCommand() command.Command {
	return command.Command{
		Name:    "bundle make",
		Args:    "--key FILE --out FILE [--program FILE] [--version V] [--with DIR] [--passphrase-file FILE]",
		Summary: "pack and sign a release",
		Help: `Packs this program or another, the files of --with, and their checksums. Nodes that run it take their version from the bundle's --version.

    fengsui bundle make --key release.key --program bin/fengsui --version 0.3.0 --out fengsui-0.3.0-amd64.tar.zst`,
		Run: runBundleMake,
	}
}

func runBundleMake(_ context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e)
	var c bundle.Content
	keyFile := f.String("key", "", "release key")
	passphrase := command.PassphraseFlag(f)
	out := f.String("out", "", "file to write")
	program := f.String("program", "", "program to pack")
	f.StringVar(&c.Version, "version", "", "its version")
	f.Func("with", "directory of more files", func(dir string) error { c.ExtraFiles = os.DirFS(dir); return nil })
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	programLacksVersion := *program != "" && c.Version == ""
	if *keyFile == "" || *out == "" || programLacksVersion {
		return command.Usagef("want --key FILE --out FILE, and with --program its --version")
	}
	pass, err := passphrase()
	if err != nil {
		return err
	}
	key, err := gmcrypto.LoadKey(*keyFile, pass)
	if err != nil {
		return err
	}
	c.Version = cmp.Or(c.Version, e.Version)
	c.Program, err = command.ReadInput(e, cmp.Or(*program, "/proc/self/exe"), bundle.BytesMax)
	if err != nil {
		return err
	}
	c.Arch, err = bundle.ArchOf(c.Program)
	if err != nil {
		return err
	}
	data, err := bundle.Make(c, key)
	if err != nil {
		return err
	}
	if err := durable.WriteFile(*out, data, 0o644); err != nil {
		return err
	}
	return verifyAndPrintBundle(f, *out, data, key.Public().Fingerprint().String())
}

func bundleVerifyCommand() command.Command {
	return command.Command{
		Name: "bundle verify", Args: "BUNDLE --signer FINGERPRINT [--json]", Summary: "check a bundle, without a node",
		Help: `Checks every byte against the signature, and the signature against the key you name.

    fengsui bundle verify fengsui-0.3.0-amd64.tar.zst --signer "$(cat release.fingerprint)"`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			signer := f.String("signer", "", "fingerprint of the release key")
			if err := f.ParseArgs(args, 1, 1, "one bundle"); err != nil {
				return err
			}
			if *signer == "" {
				return command.Usagef("want --signer FINGERPRINT")
			}
			data, err := command.ReadInput(e, f.Args[0], bundle.BytesMax)
			if err != nil {
				return err
			}
			return verifyAndPrintBundle(f, f.Args[0], data, *signer)
		},
	}
}

func verifyAndPrintBundle(f *command.Flags, name string, data []byte, signer string) error {
	b, err := bundle.Open(bytes.NewReader(data), int64(len(data)), []string{signer})
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if *f.JSON {
		return command.PrintJSON(f.Env.Stdout, struct {
			*bundle.Bundle
			CheckedWith string `json:"checked_with"`
		}{b, crosscheck.Libraries})
	}
	f.Printf("version %s for %s, signed by %s\n", release.Describe(b.Version), b.Arch, b.Signer)
	f.Printf("signatures checked with two implementations: %s\n", crosscheck.Libraries)
	return nil
}
