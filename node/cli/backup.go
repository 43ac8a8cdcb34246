package cli

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"fengsui/gmcrypto/crosscheck"
	"fengsui/node"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/telemetry"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/site/backup/nodefiles"
)

// keyBytesMax bounds the file that holds a recovery key.
const keyBytesMax = 4 << 10

func nodeRestoreCommand() command.Command {
	return command.Command{
		Name:    "node restore",
		Args:    "--data DIR --from BACKUP --key FILE [--node NAME --listen ADDR …] [--yes]",
		Summary: "restore a site from a backup after losing its machines",
		Help: `Creates the site's first node from a backup: a directory of backups (the newest is used) or one *.backup file in it. --key is a file with the recovery
key; "-" is standard input. The node needs a name that the site has never used. The site begins a new epoch and its old nodes are revoked, so an old
machine cannot act for it. Data recorded after the backup is lost unless it reached the parent site.

The configuration of the node that made the backup is restored, with the files it names. Flags, such as --set KEY=VALUE, and an existing
fengsui.yaml take precedence. At the end the command lists what is missing.

    fengsui node restore --data /var/lib/fengsui --from /mnt/backup/440106 --key - --site 440106 --node n4 --listen 10.6.0.14:7400`,
		Run: runNodeRestore,
	}
}

func runNodeRestore(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e)
	data := f.String("data", e.Getenv("FENGSUI_DATA"), "data directory")
	from := f.String("from", "", "directory of backups, or one of them")
	keyFile := f.String("key", "", "file with the recovery key")
	configFlags := command.ConfigFlags{Values: map[string]string{}}
	configFlags.Declare(f)
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	if *data == "" || *from == "" || *keyFile == "" {
		return command.Usagef("want --data DIR --from BACKUP --key FILE")
	}
	key, err := command.ReadText(e, *keyFile, keyBytesMax)
	if err != nil {
		return err
	}
	if err := f.Confirm("The site will be restored from %s, and all its former nodes will be revoked for good.\nData "+
		"recorded after the backup is lost unless it reached the parent site.", *from); err != nil {
		return err
	}
	// The backup supplies default settings. If it cannot be read, the flags may still suffice, so readErr is examined
	// only below.
	defaults, readErr := node.RestoreDefaults(*from, string(key))
	// The backup's advertised address matches the old listen address, so it must not be used with a new one.
	if configFlags.Values["listen"] != "" {
		delete(defaults, "advertise")
	}
	cfg, err := initConfig(e, *data, configFlags.Values, defaults)
	if err != nil {
		// Without --site, the site code should have come from the backup. The failure to read the backup is then the
		// real cause.
		if configFlags.Values["site"] == "" && readErr != nil {
			return readErr
		}
		return err
	}
	logger, err := telemetry.NewLogger(e.Stderr, "warn", cfg.Log.Format)
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this program: %w", err)
	}
	r, err := node.Restore(ctx, *cfg, node.RestoreOptions{
		Engine:    []string{self, eventsmod.EngineSubcommand},
		From:      *from,
		Key:       string(key),
		Logger:    logger,
		Progress:  func(step string) { fmt.Fprintln(e.Stderr, terminal.Clean(e.Message(step))) },
		ListenTCP: true,
	})
	if err != nil {
		return err
	}
	if *f.JSON {
		return command.PrintJSON(e.Stdout, struct {
			*node.RecoveryResult
			CheckedWith string `json:"checked_with"`
		}{r, crosscheck.Libraries})
	}
	e.Printf("signatures checked with two implementations: %s\n", crosscheck.Libraries)
	// A segment is one file of archived records.
	for _, d := range r.Damaged {
		e.Notef("segment %s is damaged in this backup: its records are missing\n", d)
	}
	e.Printf("%s is restored as it was at %s, with %d segments\n", r.Site, beijing.Format(r.DataAsOf, time.DateTime),
		r.Segments)
	// Observations are the site's findings, such as discovered assets and vulnerabilities.
	e.Printf("taken over: %d observations, %d files, %d settings\n", r.Observations, r.Files, r.Settings)
	if r.EventDays != nil {
		e.Printf("days restored: %d of logs, %d of traffic events\n", r.EventDays["logs"], r.EventDays["events"])
	}
	if r.Kept != nil {
		e.Printf("also restored: the packets of %d alerts, %d extracted files\n", r.Kept["packets"], r.Kept["files"])
	}
	if err := printRestoreResult(e, r, cfg.Data); err != nil {
		return err
	}
	// The parent site sends back the data that it has received since the backup. A filing is a reported change of a
	// unit, person or asset.
	if r.Parent != "" {
		e.Printf("from %s, once it is reached: later cases, triage decisions, observations and filings; accounts are stopped and sites revoked again\n",
			r.Parent)
	}
	printNotes(e, "changed", r.Changed)
	printNotes(e, "missing", r.Missing)
	return nil
}

func printNotes(e command.Env, title string, notes []nodefiles.Note) {
	if len(notes) > 0 {
		e.Printf("%s:\n", command.Word(title))
	}
	for _, n := range notes {
		e.Printf("- %s\n", terminal.Clean(e.T(n.Topic)+": "+e.Message(n.Text)))
	}
}

func nodeRecoverCommand() command.Command {
	return command.Command{
		Name:    "node recover",
		Args:    "--data DIR --accept-loss [--yes]",
		Summary: "continue with this node alone after the site has lost its quorum for good",
		Help: `Run it on a stopped node. The site continues with this node's data, and records that only the lost
nodes had are lost. The other nodes are revoked and must not be started again: add new ones with ` +
			"`fengsui node invite`" + `. Without
--accept-loss it only reports what may be missing. Choose the node whose "applied index" was the highest.

    fengsui node recover --data /var/lib/fengsui --accept-loss`,
		Run: runNodeRecover,
	}
}

func runNodeRecover(_ context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	accept := f.Bool("accept-loss", false, "go on although records may be missing")
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	cfg, err := f.LoadConfig(command.ConfigFlags{})
	if err != nil {
		return err
	}
	logger, err := telemetry.NewLogger(e.Stderr, "warn", cfg.Log.Format)
	if err != nil {
		return err
	}
	// Before prompting, do a dry run, which changes nothing. It supplies the site, node and time that the prompt shows.
	if *accept && f.WillPrompt() {
		const acceptLoss = false
		r, err := node.RecoverQuorum(*cfg, logger, acceptLoss)
		if err != nil {
			return err
		}
		if err := f.Confirm("Site %s will continue with node %s alone, and all other nodes will be revoked for good.\nWhat they committed after %s is lost.",
			r.Site, r.Node, beijing.Format(r.DataAsOf, time.DateTime)); err != nil {
			return err
		}
	}
	r, err := node.RecoverQuorum(*cfg, logger, *accept)
	if err != nil {
		return err
	}
	if !*f.JSON {
		// Index is the last entry of the Raft log that this node has applied.
		e.Printf("%s/%s holds the site through entry %d, of %s; what the others committed after that is missing\n",
			r.Site, r.Node, r.Index, beijing.Format(r.DataAsOf, time.DateTime))
	} else {
		if err := command.PrintJSON(e.Stdout, r); err != nil {
			return err
		}
		// With --json, a completed recovery prints nothing more. A dry run goes on to the error below.
		if *accept {
			return nil
		}
	}
	if !*accept {
		others := "any other"
		if len(r.Revoked) > 0 {
			others = strings.Join(r.Revoked, ", ")
		}
		return fmt.Errorf(
			"nothing was changed; to go on with this node alone, and for ever without %s, add --accept-loss", others)
	}
	return printRestoreResult(e, r, cfg.Data)
}

func printRestoreResult(e command.Env, r *node.RecoveryResult, data string) error {
	if len(r.Revoked) > 0 {
		e.Printf("revoked: %s; never start them again, and invite new nodes in their place\n",
			strings.Join(r.Revoked, ", "))
	}
	printReady(e, string(r.Site), r.Node, data)
	return nil
}
