package updatesmod

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/document/uservalue"
	"fengsui/federation/durable"
	"fengsui/gmcrypto"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel/client"
	"fengsui/node/feature/updates"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/site/policy/policymod"
)

// updatesListCommand returns the command that lists the update sources. A source is a publisher from which rules or
// data are fetched.
func updatesListCommand() command.Command {
	// The two numbers are the minimum and maximum number of arguments. A maximum of -1, as used below, means no limit.
	return command.ForNode("updates list", "[--json]", 0, 0,
		"list the sources of rules and data, and their last results",
		`Nothing is fetched from a source until it is turned on. --json also has each source's address.

    fengsui updates list`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				all, err := Updates.Call(ctx, c, api.NoInput{})
				if err != nil {
					return err
				}
				// A heading that ends in ">" is right-aligned. One that ends in "…" may be truncated to fit the
				// terminal.
				return command.PrintAll(f, all.Sources, []string{
					"source", "kind", "schedule", "entries>", "updated", "licence", "last result…",
				}, func(s updates.UpdateSource) []any {
					schedule := f.T("off")
					updated := ""
					lastResult := ""
					if s.Enabled {
						schedule = f.Sprintf("every %dh", s.IntervalHours)
					}
					if !s.Updated.IsZero() {
						updated = command.FormatTime(s.Updated)
					}
					if s.Running {
						lastResult = f.T("updating")
					} else if s.Last != nil {
						lastResult = describeResult(f, *s.Last)
					}
					return []any{s.Name, s.Kind, schedule, s.Entries, updated, s.Licence, lastResult}
				})
			}
		})
}

// describeResult returns a translated one-line description of the result of an update.
func describeResult(f *command.Flags, r updates.UpdateResult) string {
	switch r.State {
	case "failed":
		return f.Sprintf("failed: %s", f.Env.Message(r.Error))
	case "waiting":
		return f.T("waiting for the roll-out of the last update")
	}
	out := f.Sprintf("%s, %d entries", command.Word(r.State), r.Entries)
	// This state needs its own format string, because the single word "updated" is translated as a column heading.
	if r.State == "updated" {
		out = f.Sprintf("updated, %d entries", r.Entries)
	}
	if r.Skipped != nil {
		out += f.Sprintf(", %d left out", r.Skipped.Count)
	}
	if r.Version != 0 {
		out += f.Sprintf(", version %d", r.Version)
	}
	// A staged update is rolled out in waves, to one group of sites after another.
	if r.Staged {
		out += f.T(", going out in waves")
	}
	return out
}

// endpointFlags defines the flags for reaching a source's server.
func endpointFlags(f *command.Flags, e *client.Endpoint) {
	f.StringVar(&e.Proxy, "proxy", "", "URL of an HTTP proxy")
	f.Func("roots", "file of certificates to trust instead of the system's", readFileInto(f, &e.Roots))
}

// readFileInto returns a flag handler that reads the named file, of up to 64 KiB, and stores its trimmed text in *to.
func readFileInto(f *command.Flags, to *string) func(string) error {
	return func(file string) error {
		content, err := command.ReadText(f.Env, file, 1<<16)
		*to = strings.TrimSpace(string(content))
		return err
	}
}

func updatesEnableCommand() command.Command {
	return command.ForNode("updates enable",
		"SOURCE [--url URL] [--kind KIND] [--hours N] [--proxy URL] [--canary SITE…] [--share PERCENT…] [--at-once] [--json]",
		1, 1,
		"fetch a source now and on a schedule, or change its settings",
		`Do this at the top site: what it fetches is rolled out to all others, first to a quarter of them. --canary, --share, --observe, --limit and --on-failure
set other waves, as in "policy issue"; --at-once uses none. Omitted settings are kept.
--url names a mirror, and --default-url the publisher again. A source of your own needs --url and --kind ruleset|sigma|catalog|indicators.
--secret FILE (- is standard input) is the password of --user U, else the value of --header NAME, else a bearer token; give it again with a new --url, --proxy or --roots FILE.
--local allows a server on the node's own machine.

    fengsui updates enable et-open
    fengsui updates enable cert --kind ruleset --url https://mirror.example.gov.cn/cert.zip --hours 6`,
		func(f *command.Flags) command.Action {
			on := true
			settings := updates.UpdateSettings{Enabled: &on}
			endpointFlags(f, &settings.Endpoint)
			// These flags have empty usage strings, because the help text above describes them.
			for name, to := range map[string]*string{
				"url":    &settings.URL,
				"kind":   &settings.Kind,
				"user":   &settings.User,
				"header": &settings.Header,
			} {
				f.StringVar(to, name, "", "")
			}
			f.Func("secret", "", readFileInto(f, &settings.Secret))
			f.IntVar(&settings.IntervalHours, "hours", 0, "")
			f.SetKind(uservalue.Hours, "hours")
			f.BoolVar(&settings.Local, "local", false, "")
			f.BoolVar(&settings.DefaultURL, "default-url", false, "")
			atOnce := f.Bool("at-once", false, "")
			// WaveFlags declares the flags for a roll-out in waves, and returns the plan that they fill.
			rollout := policymod.WaveFlags(f)
			return func(ctx context.Context, c *api.Client) error {
				// Send the roll-out settings only if their flags were given, so that omitted settings are kept. The
				// five listed flags are those that fill rollout.
				f.Visit(func(given *flag.Flag) {
					if given.Name == "at-once" {
						settings.SkipRollout = atOnce
					} else if slices.Contains([]string{"canary", "share", "observe", "limit", "on-failure"}, given.Name) {
						settings.Rollout = rollout
					}
				})
				if *atOnce && settings.Rollout != nil {
					return command.Usagef("updates go out --at-once or in waves, not both")
				}
				return setUpdateSource(ctx, c, f, settings)
			}
		})
}

// setUpdateSource applies s to the source that the first argument names, and prints the source's new state.
func setUpdateSource(ctx context.Context, c *api.Client, f *command.Flags, s updates.UpdateSettings) error {
	if err := SetUpdateSource.Do(ctx, c, SetSourceInput{Name: f.Args[0], Body: s}); err != nil {
		return err
	}
	if s.Rollout != nil {
		f.Env.WarnOfDelivery(ctx, c, s.Rollout.Canaries)
	}
	all, err := Updates.Call(ctx, c, api.NoInput{})
	var current updates.UpdateSource
	if i := slices.IndexFunc(all.Sources, func(s updates.UpdateSource) bool { return s.Name == f.Args[0] }); i >= 0 {
		current = all.Sources[i]
	}
	return command.Present(f, current, err, func(s updates.UpdateSource) string {
		if !s.Enabled {
			return f.Sprintf("%s is off; what it has brought stays in force\n", s.Name)
		}
		return f.Sprintf("%s is fetched from %s every %d hours; `fengsui updates list` shows the result\n", s.Name,
			s.URL, s.IntervalHours)
	})
}

func updatesDisableCommand() command.Command {
	return command.ForNode("updates disable", "SOURCE [--json]", 1, 1, "stop fetching a source",
		`Its content stays in force until "policy withdraw", or for indicators "intel source remove".

    fengsui updates disable et-open`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				// new(bool) points to false.
				return setUpdateSource(ctx, c, f, updates.UpdateSettings{Enabled: new(bool)})
			}
		})
}

func updatesRemoveCommand() command.Command {
	return command.ForNode("updates remove", "SOURCE [--yes]", 1, 1, "remove a source's address, secret and results",
		`Its content stays in force.

    fengsui updates remove cert`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				if err := f.Confirm(
					"The address, secret and results of source %s will be deleted, and it will get no more updates.",
					f.Args[0]); err != nil {
					return err
				}
				return RemoveUpdateSource.Do(ctx, c, SourceInput{Name: f.Args[0]})
			}
		})
}

// updatesPullCommand returns the command that updates sources immediately. Its flag --shrink accepts a source that is
// much smaller than its previous version.
func updatesPullCommand() command.Command {
	return command.ForNode("updates pull", "SOURCE… [--shrink] [--json]", 1, -1, "update sources now",
		`They must be enabled. A source that cannot be fetched, or is empty, truncated or much smaller than before, changes nothing, and the command fails.
--shrink accepts a smaller one.

    fengsui updates pull et-open`, func(f *command.Flags) command.Action {
			shrink := f.Bool("shrink", false, "")
			return func(ctx context.Context, c *api.Client) error {
				var results []updates.UpdateResult
				var failures error
				for i, name := range f.Args {
					progress := terminal.NewProgress(f.Env.Stderr)
					progress.Show("updating %s (%d/%d) …", name, i+1, len(f.Args))
					r, err := PullUpdateSource.Call(ctx, c, PullSourceInput{
						Name: name,
						Body: updates.UpdatePull{AllowShrink: *shrink},
					})
					progress.Done()
					if err != nil {
						failures = errors.Join(failures, err)
						continue
					}
					results = append(results, r)
				}
				if failures != nil {
					return errors.Join(printUpdates(f, results), failures)
				}
				return printUpdates(f, results)
			}
		})
}

// printUpdates prints the results, and returns an error if any update failed.
func printUpdates(f *command.Flags, results []updates.UpdateResult) error {
	// Declare that the output is a list, in which each printed JSON object is one row.
	f.Rows("")
	var failed []string
	for _, r := range results {
		if err := command.Present(f, r, nil, func(r updates.UpdateResult) string {
			return r.Source + ": " + terminal.Clean(describeResult(f, r)) + "\n"
		}); err != nil {
			return err
		}
		if r.State == "failed" {
			failed = append(failed, r.Source)
		} else if r.State == "updated" && !*f.JSON {
			policymod.PrintSkipped(f.Env, r.Skipped)
		}
	}
	if failed != nil {
		return fmt.Errorf("not updated: %s; the last version stays in force", strings.Join(failed, ", "))
	}
	return nil
}

func updatesPackCommand() command.Command {
	return command.Command{
		Name:    "updates pack",
		Args:    "SOURCE… --key FILE --out FILE [--proxy URL] [--roots FILE] [--passphrase-file FILE] [--json]",
		Summary: "create a signed offline update package, without a node",
		Help: `Run it on a machine that reaches the Internet, and carry the file to the top site: "updates import". The key is made by "bundle key".
SOURCE is et-open, sigmahq, cisa-kev, epss, et-compromised, feodo, urlhaus or threatfox; NAME=URL or NAME=FILE takes it from elsewhere, and KIND:NAME=URL or
KIND:NAME=FILE adds one of your own. One that cannot be read is left out: the package holds the others, and the command fails.

    fengsui updates pack et-open sigmahq cisa-kev epss --key updates.key --out updates.tar.zst`,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			endpoint := client.Endpoint{Local: true} // allow sources on this machine, since it is the caller's own
			endpointFlags(f, &endpoint)
			keyFile := f.String("key", "", "signing key")
			passphrase := command.PassphraseFlag(f)
			out := f.String("out", "", "file to write")
			if err := f.ParseArgs(args, 1, -1, "at least one source"); err != nil {
				return err
			}
			if *keyFile == "" || *out == "" {
				return command.Usagef("want --key FILE --out FILE")
			}
			pass, err := passphrase()
			if err != nil {
				return err
			}
			key, err := gmcrypto.LoadKey(*keyFile, pass)
			if err != nil {
				return err
			}
			var packed []updates.Packed
			data, packErr := updates.Pack(ctx, f.Args, endpoint, key, func(p updates.Packed) {
				packed = append(packed, p)
				e.Notef("%s: %d entries, %d bytes\n", p.Name, p.Entries, p.Bytes)
			})
			if data == nil {
				return packErr
			}
			signer := key.Public().Fingerprint()
			summary := map[string]any{"sources": packed, "signer": signer, "bytes": len(data)}
			err = durable.WriteFile(*out, data, 0o644)
			err = command.Present(f, summary, err, func(map[string]any) string {
				return f.Sprintf("%s: %d bytes, signed by %s\n", *out, len(data), signer)
			})
			if err == nil && packErr != nil {
				return fmt.Errorf("the package was made without these sources: %w", packErr)
			}
			return err
		},
	}
}

func updatesTrustCommand() command.Command {
	return command.ForNode("updates trust", "[FINGERPRINT] [--note TEXT] [--remove] [--json]", 0, 1,
		"trust a key to sign offline packages, and list the trusted keys",
		`The key's holder controls what this site and those below it detect. Get the fingerprint from the holder, not from the package.

    fengsui updates trust "$(cat updates.fingerprint)" --note "provincial CERT"`,
		func(f *command.Flags) command.Action {
			note := f.String("note", "", "")
			remove := f.Bool("remove", false, "")
			return func(ctx context.Context, c *api.Client) (err error) {
				switch {
				case *remove && len(f.Args) == 0:
					return command.Usagef("want the fingerprint to remove")
				case *remove:
					err = DistrustUpdateKey.Do(ctx, c, KeyInput{Fingerprint: f.Args[0]})
				case len(f.Args) > 0:
					err = TrustUpdateKey.Do(ctx, c, api.BodyOf(updates.UpdateKey{Fingerprint: f.Args[0], Note: *note}))
				}
				if err != nil {
					return err
				}
				all, err := Updates.Call(ctx, c, api.NoInput{})
				if err != nil {
					return err
				}
				return command.PrintAll(f, all.Keys, []string{"fingerprint", "note"}, func(k updates.UpdateKey) []any {
					return []any{k.Fingerprint, k.Note}
				})
			}
		})
}

func updatesImportCommand() command.Command {
	return command.ForNode("updates import", "FILE [--shrink] [--json]", 1, 1, "apply an offline package",
		`Its key must be trusted, and it must not be older than the last one. Each source in it is checked and rolled out like one that was fetched.

    fengsui updates import updates.tar.zst`, func(f *command.Flags) command.Action {
			shrink := f.Bool("shrink", false, "")
			return func(ctx context.Context, c *api.Client) error {
				data, err := command.ReadInput(f.Env, f.Args[0], updates.UpdatePackageBytesMax)
				if err != nil {
					return err
				}
				progress := terminal.NewProgress(f.Env.Stderr)
				progress.Show("applying the package …")
				results, err := ImportUpdatePackage.Call(ctx, c,
					api.BodyOf(updates.UpdatePackage{Content: data, AllowShrink: *shrink}))
				progress.Done()
				if err != nil {
					return err
				}
				return printUpdates(f, results)
			}
		})
}
