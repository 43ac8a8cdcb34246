package cli

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/logs/transports"
	"fengsui/cascade/wire"
	"fengsui/federation/durable"
	"fengsui/node"
	"fengsui/node/auth/enrol"
	"fengsui/node/config"
	"fengsui/node/infra/resources"
	"fengsui/node/infra/telemetry"
	"fengsui/node/infra/terminal"
	"fengsui/node/infra/terminal/localize"
	"fengsui/node/module/command"
)

// inviteBytesMax limits the size of an invite file. An invite is the token with which a new node enrols.
const inviteBytesMax = 64 << 10

func nodeInitCommand() command.Command {
	return command.Command{
		Name:    "node init",
		Args:    "[--data DIR] [--site CODE --node NAME …] [--invite FILE] [--timeout 10m] [--json]",
		Summary: "create a node's configuration and keys, and enrol it",
		Help: `Writes DIR/fengsui.yaml from the flags (and the invite) where there is none, makes the keys, and enrols. Without --invite the node is the first of
a new root site (a province). With the token of ` +
			"`fengsui site invite`" + ` it becomes the first node of a site below; with that of
` +
			"`fengsui node invite`" +
			` a further node of the same site. FILE "-" is standard input. Waits until the site is approved
(--timeout sets a limit). It is safe to run again at any point. DIR is $FENGSUI_DATA by default, or else /var/lib/fengsui.

An existing site joins the inviting parent and keeps its data: stop each of its nodes, run this with the token, and start it.

The first node of a site shows the site's recovery key once. It decrypts the site's backups (` +
			"`fengsui help node backup`" + `).
A new site has built-in detection on; --builtin=false leaves it to be switched on later (` +
			"`fengsui builtin on`" + `).

Flags of a new configuration: --site, --name, --node, --listen, --advertise, --enforce off|nftables, --probe, and --set KEY=VALUE for any
other key (` + "`fengsui help config`" + `). Until the node is enrolled, they also change the file that an earlier attempt has written.

    fengsui node init --data /var/lib/fengsui --site 440000 --name 广东省 --node n1 --listen 10.20.0.11:7400`,
		Run: runNodeInit,
	}
}

func runNodeInit(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e)
	dataDir := f.String("data", cmp.Or(e.Getenv("FENGSUI_DATA"), command.DefaultDataDir), "data directory")
	invitePath := f.String("invite", "", "file with the token")
	wait := f.Duration("timeout", 0, "how long to wait") // 0 sets no limit
	builtin := f.Bool("builtin", true, "a new site has built-in detection on")
	configFlags := command.ConfigFlags{Values: map[string]string{}}
	configFlags.Declare(f)
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	if *dataDir == "" {
		return command.Usagef("want --data DIR")
	}
	token, defaults, err := readInvite(e, *invitePath)
	if err != nil {
		return err
	}
	if err := amendUnusedConfig(e, *dataDir, configFlags.Values); err != nil {
		return err
	}
	defaults = withAdvertise(f, *dataDir, configFlags.Values, defaults, token)
	cfg, err := initConfig(e, *dataDir, configFlags.Values, defaults)
	if err != nil {
		return err
	}
	logger, err := telemetry.NewLogger(e.Stderr, "warn", cfg.Log.Format)
	if err != nil {
		return err
	}
	warnIfProbeDoesNotFit(e.Stderr, cfg, int64(resources.MachineMemory()))
	began := time.Now()
	lastStep := ""
	recoveryKey := ""
	waitCtx, cancel := ctx, func() {}
	if *wait > 0 {
		waitCtx, cancel = context.WithTimeout(ctx, *wait)
	}
	defer cancel()
	err = node.Init(waitCtx, *cfg,
		node.InitOptions{
			Token:     token,
			Version:   thisBuild().Version,
			NoBuiltin: !*builtin,
			ListenTCP: true,
			Logger:    logger,
			Progress: func(step string) {
				if lastStep != step { // a step may be tried many times
					fmt.Fprintln(e.Stderr, terminal.Clean(localize.Message(e.Stderr, step)))
				}
				lastStep = step
			},
			Recovery: func(key string) { recoveryKey = key },
		})
	timedOut := ctx.Err() == nil && waitCtx.Err() != nil
	if err != nil && timedOut {
		return fmt.Errorf("not enrolled within %s (%s); run the same command again to go on", *wait, lastStep)
	}
	if err != nil {
		return err
	}
	if *f.JSON {
		out := map[string]any{
			"site":   cfg.Site,
			"node":   cfg.Node,
			"data":   cfg.Data,
			"config": cfg.Path,
			"ms":     time.Since(began).Milliseconds(),
		}
		if recoveryKey != "" {
			out["recovery_key"] = recoveryKey
		}
		return command.PrintJSON(e.Stdout, out)
	}
	if recoveryKey != "" {
		e.Printf("recovery key: %s\n  It opens the backups of %s and is shown only now. Write it down and keep it away from this machine.\n",
			recoveryKey, cfg.Site)
	}
	printReady(e, cfg.Site, cfg.Node, cfg.Data)
	return nil
}

// readInvite reads the invite token from a file, unless path is the token itself. It also returns the settings that the
// invite implies for the new node, so that the user need not enter them.
func readInvite(e command.Env, path string) (token string, defaults map[string]string, err error) {
	if path == "" {
		return "", nil, nil
	}
	b := []byte(path)
	if _, err := os.Stat(path); err == nil || !enrol.LooksLikeInvitation(path) {
		b, err = command.ReadText(e, path, inviteBytesMax)
		if err != nil {
			return "", nil, err
		}
	}
	invitation, err := enrol.ParseInvitation(string(b))
	if err != nil {
		return "", nil, err
	}
	t := invitation.Token
	defaults = map[string]string{"site": t.GetSite(), "node": cmp.Or(t.GetNode(), "n1")}
	if t.GetPurpose() == wire.PurposeNode && t.GetNode() == "" {
		delete(defaults, "node") // the invite adds a node to an existing site, which already has an n1
	}
	if t.GetName() != "" {
		defaults["name"] = t.GetName()
	}
	return strings.TrimSpace(string(b)), defaults, nil
}

// initConfig loads the configuration in dir. If there is none, it first writes one from values, with defaults for the
// remaining keys. If there is one, values must agree with it, because conflicting settings are a mistake that the user
// should see.
func initConfig(e command.Env, dir string, values, defaults map[string]string) (*config.Config, error) {
	values, err := withAbsolutePaths(values)
	if err != nil {
		return nil, err
	}
	path := filepath.Join(dir, config.FileName)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		all := maps.Clone(defaults)
		if all == nil {
			all = map[string]string{}
		}
		if isProbe, _ := strconv.ParseBool(values["probe"]); isProbe {
			linkMbps := resources.ReadLinkMbps(os.DirFS("/sys/class/net"))
			maps.Copy(all, chooseProbeLimits(resources.MachineMemory(), linkMbps, values))
		}
		maps.Copy(all, values)
		if err := writeConfig(e, dir, path, all); err != nil {
			return nil, err
		}
	} else if err != nil {
		return nil, fmt.Errorf("look for a configuration: %w", err)
	}
	overrides := config.Overrides{Environ: command.ConfigEnviron(e)}
	fromFile, err := config.Load(path, overrides, transports.All())
	if err != nil {
		return nil, err
	}
	overrides.Flags = values
	withFlags, err := config.Load(path, overrides, transports.All())
	if err != nil {
		return nil, err
	}
	// Compare the settings with and without the flags, ignoring the comments that tell where each value came from.
	var fileDump, flagsDump bytes.Buffer
	if err := errors.Join(fromFile.Dump(&fileDump), withFlags.Dump(&flagsDump)); err != nil {
		return nil, err
	}
	withoutComments := func(dump *bytes.Buffer) string {
		return strings.NewReplacer(" # given", "", " # default", "").Replace(dump.String())
	}
	if withoutComments(&fileDump) != withoutComments(&flagsDump) {
		return nil, command.Usagef("%s already exists with different settings; edit it, or leave the settings out",
			path)
	}
	return fromFile, nil
}

// withAbsolutePaths returns a copy of values in which all file paths are absolute. A relative path on the command line
// starts at the working directory, but in the configuration file it would start at that file's directory.
func withAbsolutePaths(values map[string]string) (map[string]string, error) {
	values = maps.Clone(values)
	for key, name := range values {
		if name == "" || !config.NamesFile(key) {
			continue
		}
		abs, err := filepath.Abs(name)
		if err != nil {
			return nil, fmt.Errorf("find %s: %w", name, err)
		}
		values[key] = abs
	}
	return values, nil
}

// writeConfig writes the initial configuration of a node.
func writeConfig(e command.Env, dir, path string, values map[string]string) error {
	var b strings.Builder
	b.WriteString(configHeader)
	// unwritten holds the settings that are still to be written. By default, the data directory is the directory of the
	// configuration file.
	unwritten := map[string]string{"data": "."}
	for k, v := range values {
		unwritten[k] = v
	}
	// Write the values as YAML, in the order of config.Keys. A key such as a.b goes under the heading of its section a.
	section := ""
	for _, k := range config.Keys(transports.All()) {
		v, ok := unwritten[k.Path]
		if !ok {
			continue
		}
		delete(unwritten, k.Path)
		name := k.Path
		if s, rest, nested := strings.Cut(k.Path, "."); nested {
			if s != section {
				b.WriteString(s + ":\n")
			}
			section, name = s, "  "+rest
		}
		fmt.Fprintf(&b, "%s: %s\n", name, formatConfigValue(k.Path, v))
	}
	// Any key that is still left is unknown. Report one of them.
	for k := range unwritten {
		return command.Usagef("unknown key %q; `fengsui help config` lists the keys", k)
	}
	abs, err := filepath.Abs(dir)
	if err != nil {
		return fmt.Errorf("find %s: %w", dir, err)
	}
	// Validate the text before writing it. "settings" stands in for the file name in error messages.
	if _, err := config.Parse("settings", abs, []byte(b.String()), transports.All()); err != nil {
		var problems config.Problems
		if errors.As(err, &problems) {
			for i := range problems { // the file does not exist yet, so positions in it would mean nothing
				problems[i].File = "settings"
				problems[i].Line = 0
				problems[i].Column = 0
			}
		}
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("make the data directory: %w", err)
	}
	if err := durable.WriteFile(path, []byte(b.String()), 0o600); err != nil {
		return fmt.Errorf("write the configuration: %w", err)
	}
	localize.Fprintf(e.Stderr, "wrote %s\n", path)
	return nil
}

func nodeRunCommand() command.Command {
	return command.Command{
		Name:    "node run",
		Args:    "--data DIR | --config FILE [--set KEY=VALUE …]",
		Summary: "run a node in the foreground",
		Help: `Logs to standard error. SIGTERM or Ctrl-C stops it gracefully. --set overrides one key of the file for this
run, and FENGSUI_* variables do so too (` +
			"`fengsui help config`" + `). Only one process may use a data directory. SIGHUP reloads.
After an upgrade from a bundle, the program of that bundle runs as a child of this one.

    fengsui node run --data /var/lib/fengsui --set log.level=debug`,
		Run: runNodeRun,
	}
}
