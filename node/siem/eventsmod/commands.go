package eventsmod

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/crosscheck"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/storage/eventstore/counts"
	"fengsui/node/storage/eventstore/logsql"
	"fengsui/node/storage/eventstore/maintenance"
	"fengsui/node/storage/eventstore/wal"
	"fengsui/node/storage/format"
	"fengsui/node/storage/victorialogs/child"
)

func storeTailCommand() command.Command {
	return command.Command{
		Name:    "store tail",
		Args:    "[FILTER] [--last 10] [--stop] [--json]",
		Summary: "print events as this node receives them, until Ctrl-C",
		Help: `Reads flows, transactions, files and logs from the node's journal, before they are in the store. The node need not be running.
FILTER is the first part of a search, in LogsQL. --last counts events before FILTER. --stop exits after the existing events.

    fengsui store tail 'event.dataset:=dns 203.0.113.9'` + command.NodeFlagsHelp,
		Run: runStoreTail,
	}
}

func runStoreTail(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	last := f.Uint64("last", 10, "events to begin with")
	stop := f.Bool("stop", false, "end when what is there has been printed")
	// Accept any number of arguments. Together they form the filter.
	if err := f.ParseArgs(args, 0, -1, ""); err != nil {
		return err
	}
	dir, cfg, cred, err := loadNodeIdentity(f) // the journal is encrypted, so the node's keys are needed
	if err != nil {
		return err
	}
	filterText := strings.Join(f.Args, " ")
	if filterText == "" {
		filterText = "*"
	}
	// Expand corrects the filter's punctuation, and widens its terms to match other spellings too.
	expanded := logsql.Expand(filterText)
	filter, err := expanded.Compile(time.Now())
	if err != nil {
		return command.Usagef("%v", err)
	}
	// With nil, the filter's field names are checked against the standard fields instead of the stored ones.
	for _, w := range expanded.Warnings(nil) {
		e.Notef("warning: %s\n", e.Message(w.Text))
	}
	nodeName := cfg.Site + "/" + cfg.Node
	var row logsql.Row
	var ev event.Event
	var line []byte
	// The journal is the log on disk to which events are written before they reach the store. Start with about its last
	// *last events, and keep waiting for new ones unless --stop is given.
	err = wal.Follow(ctx, filepath.Join(dir, format.EventsDir), cred.Sealer, *last, !*stop, func(b *event.Batch) error {
		for i := range b.Len() {
			b.Event(i, &ev)
			row.Set(&ev, nodeName)
			if !filter.Match(&row) {
				continue
			}
			if *f.JSON {
				line = append(ev.AppendJSON(line[:0]), '\n')
			} else {
				line = append(appendEvent(line[:0], &ev), '\n')
			}
			if _, err := e.Stdout.Write(line); err != nil {
				return err
			}
		}
		return nil
	})
	if errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}

// appendEvent appends an event as one human-readable line.
func appendEvent(dst []byte, e *event.Event) []byte {
	dst = append(dst, beijing.Format(e.When(), "15:04:05.000")...)
	dst = fmt.Appendf(dst, "  %-8s", terminal.Clean(e.Kind))
	fields := e.Fields()
	// A field with several values occupies consecutive elements of fields. e.End(i) returns the index after the last
	// value of the field that starts at i.
	for i := 0; i < len(fields); i = e.End(i) {
		dst = append(append(append(dst, ' '), terminal.Clean(e.NameOf(&fields[i]))...), '=')
		for j := i; j < e.End(i); j++ {
			if j > i {
				dst = append(dst, ',')
			}
			dst = append(dst, terminal.Clean(string(e.AppendValue(nil, &fields[j])))...)
		}
	}
	return dst
}

func storeVerifyCommand() command.Command {
	return command.Command{
		Name:    "store verify",
		Args:    "[--mend] [--local] [--strict] [--dir DIR [--key FILE]] [--yes] [--json]",
		Summary: "check this node's stored events for damage",
		Help: `Verifies the checksum of every batch in the journal, and each finished file of journal and store against the SM3 that the node signed (in the store,
when the day is over). The node may be running. Exit code 1 when something is damaged or was changed. --mend sets damaged parts of the store aside, so
that the rest of their day can be searched; fengsui store restore restores a whole day from a backup.
It also compares the stored events of each day with those acknowledged. Missing ones give exit code 1, until they are restored or --mend accepts the loss.
On storage nodes the running node counts its events by the hour, and first sends missing ones again. Exit code 1 also when they cannot be counted, and
always with store.url. --local checks only this node's own files.
It names the proved files and days, and those that are not signed yet and so not proved.
With --strict, a finished day or file among those gives exit code 1.
On a storage node, --dir names its directory, whose files are then checked.

    fengsui store verify` + command.NodeFlagsHelp,
		Run: runStoreVerify,
	}
}

// runStoreVerify checks the journal, then the local store, and then the events that are stored on other machines. It
// prints the findings, and fails if there is any problem.
func runStoreVerify(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	repair := f.Bool("mend", false, "set damaged parts of the store aside")
	local := f.Bool("local", false, "leave out storage nodes and store.url")
	strict := f.Bool("strict", false, "also fail if a finished day or file is not signed yet")
	storageNode := declareStorageNodeFlags(f)
	if err := f.ParseArgs(args, 0, 0, ""); err != nil {
		return err
	}
	if *storageNode.dir != "" {
		return storageNode.verify(ctx, f, *repair, *strict)
	}
	dir, err := f.DataDir()
	if err != nil {
		return err
	}
	if *repair {
		if err := f.Confirm("Damaged parts of the store will be set aside, and missing events will be accepted as lost and not be reported again."); err != nil {
			return err
		}
	}
	progress := e.Progress()
	defer progress.Done()
	progress.Show("verifying the journal …")
	// The node signs the finished files of its journal and store. Its certificate has the public key that verifies
	// them.
	certPEM, err := os.ReadFile(filepath.Join(dir, "node.crt"))
	if err != nil {
		return fmt.Errorf("read the node's certificate: %w", err)
	}
	chain, err := identity.ParsePEM(certPEM)
	if err != nil || len(chain) == 0 {
		return fmt.Errorf("read the node's certificate: %w", err)
	}
	verifyJournal := newManifestVerifier(e, chain[0].PublicKey(), wal.ManifestLabel)
	journalFindings, err := wal.Verify(ctx, filepath.Join(dir, format.EventsDir), verifyJournal)
	if err != nil {
		return err
	}
	progress.Show("%d events of the journal are verified; verifying the store …", journalFindings.Events)
	verify := newManifestVerifier(e, chain[0].PublicKey(), maintenance.Label)
	storeFindings, storeLines, err := verifyStore(ctx, e, filepath.Join(dir, format.StoreDir), verify, *repair)
	if err != nil {
		return err
	}
	// Find missing events by comparing the store with the recorded event counts.
	missing, countLines, err := verifyCounts(ctx, e, dir, *repair)
	if err != nil {
		return err
	}
	// Unless --local is given, also look for events that are missing from other machines.
	var external externalFindings
	if !*local {
		external, err = verifyExternal(ctx, e, dir, *repair)
		if err != nil {
			return err
		}
	}
	for class, gaps := range external.missing {
		missing[class] = append(missing[class], gaps...)
	}
	progress.Done()
	storeLines = slices.Concat(storeLines, countLines, external.lines)
	if *f.JSON {
		err = command.PrintJSON(e.Stdout, struct {
			wal.Findings
			Store       map[string]maintenance.Findings `json:"store"`
			Missing     map[string][]counts.Gap         `json:"missing,omitempty"`
			Unchecked   []string                        `json:"unchecked,omitempty"`
			CheckedWith string                          `json:"checked_with"`
		}{journalFindings, storeFindings, missing, external.unchecked, crosscheck.Libraries})
	} else {
		// Like storeLines, lines alternates between a label and its text.
		lines := []any{
			"journal",
			e.Sprintf("%d events in %d batches, %d files, %d MB; %d files are as they were signed",
				journalFindings.Events,
				journalFindings.Batches, journalFindings.Files, journalFindings.Bytes>>20, journalFindings.Signed),
		}
		lines = append(lines, describeJournalProof(e, journalFindings)...)
		for _, d := range journalFindings.Damaged {
			lines = append(lines, "damaged", e.Sprintf("%s at byte %d: %d events are lost", d.File, d.Offset, d.Events))
		}
		for _, c := range journalFindings.Changed {
			lines = append(lines, "changed", e.Message(c))
		}
		err = command.PrintPairs(e.Stdout, append(lines, storeLines...)...)
		e.Printf("signatures checked with two implementations: %s\n", crosscheck.Libraries)
	}
	problems := len(journalFindings.Damaged) + len(journalFindings.Changed) + len(missing) + len(external.unchecked)
	for _, s := range storeFindings {
		problems += len(s.Damaged) + len(s.BadManifests)
	}
	if *strict && hasUnsignedFinished(journalFindings, storeFindings) {
		problems++
	}
	if err == nil && problems > 0 {
		return command.Exit(command.ExitFailed)
	}
	return err
}

// newManifestVerifier returns a check of signatures with both implementations. It prints a disagreement, because the
// findings list every rejected manifest as changed.
func newManifestVerifier(e command.Env, key *gmcrypto.PublicKey, label gmcrypto.Label) func(text, signature []byte) error {
	return func(text, signature []byte) error {
		err := crosscheck.Verify(key, label, text, signature)
		if errors.Is(err, crosscheck.ErrDisagreement) {
			e.Notef("%v\n", err)
		}
		return err
	}
}

// EngineSubcommand, as the first argument, makes this program run as an engine: a child process of the node that stores
// and searches events. It is not a user command: only the node starts it.
const EngineSubcommand = "engine-of-event-store"

// runEngine runs the engine until standard input is closed. Signals are left to the parent process, which stops its
// engines in order.
func runEngine(_ context.Context, e command.Env, args []string) error {
	return child.Serve(args, e.Stdin, e.Stdout)
}
