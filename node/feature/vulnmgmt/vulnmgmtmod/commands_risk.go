package vulnmgmtmod

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"fengsui/node/api"
	"fengsui/node/feature/vulnmgmt/posture"
	"fengsui/node/feature/vulnmgmt/risktext"
	"fengsui/node/module/command"
	"fengsui/node/soc/cases/casesmod"
)

// riskPostureCommand returns the "risk posture" command. In each call of command.ForNode in this file, the two numbers
// are the minimum and maximum number of positional arguments, where -1 means no limit.
//
// command.Present returns a call's error, or else prints its result: as JSON
// with --json, and otherwise as the text that risktext renders.
func riskPostureCommand() command.Command {
	return command.ForNode("risk posture", "[--site SITE] [--by type|place|system] [--json]", 0, 0,
		"score the security posture in five areas, and compare the sites",
		`Each input is a share of assets; "risk assets --only INPUT" lists them. --site is a site with all below it; with ! after its code, that site alone.
--by also scores the assets of each type, place or business system.

    fengsui risk posture --site 440100`, func(f *command.Flags) command.Action {
			scope := f.String("site", "", "")
			by := f.String("by", "", "")
			return func(ctx context.Context, c *api.Client) error {
				o, err := Posture.Call(ctx, c, PostureInput{Scope: *scope, By: *by})
				return command.Present(f, o, err, risktext.For(f).Posture)
			}
		})
}

func riskAssetsCommand() command.Command {
	return command.ForNode("risk assets",
		"[TEXT] [--site SITE] [--only NAME] [--limit N] [--offset N] [--out FILE] [--json]", 0, 1,
		"rank assets by risk, or print the assessment",
		`The risk, from 3 to 25, is computed by the matrix method from the asset's value, its threat and its worst vulnerability. --only takes a mark, such as
important, exposed or unregistered, or an input of the posture. --out FILE.pdf or FILE.docx writes the assessment with its treatment plan.

    fengsui risk assets --only important`, func(f *command.Flags) command.Action {
			scope := f.String("site", "", "")
			// --only selects assets by a property, such as "exposed", or by an input of the posture score.
			only := f.String("only", "", "")
			out := f.String("out", "", "")
			limit := f.Int("limit", 50, "")
			offset := f.Int("offset", 0, "")
			return func(ctx context.Context, c *api.Client) error {
				filter := posture.Filter{
					Scope:  *scope,
					Text:   strings.Join(f.Args, ""),
					Only:   *only,
					Limit:  *limit,
					Offset: *offset,
				}
				if *out != "" {
					return fetchAs(*out, func(format string) ([]byte, error) {
						file, err := RiskReport(ctx, c, filter, format)
						casesmod.WarnOfMissingCharacters(f, file)
						return file, err
					})
				}
				// Rows names the member of the JSON output that holds the list.
				f.Rows("rows")
				list, err := RiskAssets.Call(ctx, c, filter)
				return command.Present(f, list, err, risktext.For(f).Assets)
			}
		})
}

// fetchAs downloads a file and writes it to name. The extension of name selects the format.
func fetchAs(name string, fetch func(format string) ([]byte, error)) error {
	content, err := fetch(strings.TrimPrefix(filepath.Ext(name), "."))
	if err != nil {
		return err
	}
	return os.WriteFile(name, content, 0o600)
}

func riskThreatsCommand() command.Command {
	return command.ForNode("risk threats", "[--site SITE] [--json]", 0, 0,
		"list observed and potential threats to assets",
		`Observed threats are the alerts of 7 days. Potential threats are the assets' vulnerabilities that are exploited elsewhere, and indicators that name the assets.

    fengsui risk threats`, func(f *command.Flags) command.Action {
			scope := f.String("site", "", "")
			return func(ctx context.Context, c *api.Client) error {
				all, err := RiskThreats.Call(ctx, c, ScopeInput{Scope: *scope})
				if err == nil && f.Env.Format() != "" {
					// The output format flag, -o, is set. Its formats need one flat list, and are converted from the
					// JSON that is printed here.
					return command.PrintJSON(f.Env.Stdout, threatRows(all))
				}
				return command.Present(f, all, err, risktext.For(f).Threats)
			}
		})
}

// threatRow is one threat, flattened for the machine-readable formats of the -o flag.
type threatRow struct {
	Observed bool `json:"observed"`
	posture.Threat
}

func threatRows(all posture.Threats) (rows []threatRow) {
	for i, t := range slices.Concat(all.Observed, all.Potential) {
		rows = append(rows, threatRow{i < len(all.Observed), t})
	}
	return rows
}

// stepRow is one step of an attack path, flattened for the machine-readable formats of the -o flag.
type stepRow struct {
	Path int `json:"path"`
	posture.Step
}

func stepRows(g posture.Graph) (rows []stepRow) {
	for i, path := range g.Paths {
		for _, step := range path {
			rows = append(rows, stepRow{i + 1, step})
		}
	}
	return rows
}

func riskPathsCommand() command.Command {
	return command.ForNode("risk paths", "[--site SITE] [--json]", 0, 0,
		"list possible attack paths to important assets",
		`A path begins outside or at a compromised machine. It continues to a vulnerable service of which the machine is a client or a neighbour, or to a
database or a login to which it has access.

    fengsui risk paths`, func(f *command.Flags) command.Action {
			scope := f.String("site", "", "")
			return func(ctx context.Context, c *api.Client) error {
				g, err := AttackPaths.Call(ctx, c, ScopeInput{Scope: *scope})
				if err == nil && f.Env.Format() != "" {
					return command.PrintJSON(f.Env.Stdout, stepRows(g))
				}
				return command.Present(f, g, err, risktext.For(f).Paths)
			}
		})
}

func riskExposureCommand() command.Command {
	return command.ForNode("risk exposure", "[NUMBER…] [--package NAME] [--warning NUMBER] [--site SITE] [--json]", 0,
		-1, "show who is affected by the vulnerabilities of a warning",
		`Name vulnerabilities by their IDs, by an issued package (fengsui policy issue catalog NAME FILE), or by a warning whose text has their IDs.

    fengsui risk exposure CVE-2021-44228`, func(f *command.Flags) command.Action {
			scope := f.String("site", "", "")
			pack := f.String("package", "", "")
			warning := f.String("warning", "", "")
			return func(ctx context.Context, c *api.Client) error {
				f.Rows("assets")
				e, err := Exposure.Call(ctx, c, posture.Query{
					Scope:   *scope,
					Package: *pack,
					Warning: *warning,
					Text:    strings.Join(f.Args, " "),
				})
				return command.Present(f, e, err, risktext.For(f).Exposure)
			}
		})
}

func riskEntriesCommand() command.Command {
	return command.ForNode("risk entries", "[--save FILE] [--remove ID] [--yes] [--json]", 0, 0,
		"list, add or remove manually recorded risks",
		`FILE is one entry in JSON, as --json prints them; with id and version it reassesses that risk. docs/en/risk.md has an example.

    fengsui risk entries --save cellar.json`, func(f *command.Flags) command.Action {
			save := f.String("save", "", "")
			remove := f.String("remove", "", "")
			return func(ctx context.Context, c *api.Client) (err error) {
				if *remove != "" {
					if err := f.Confirm("Risk entry %s will be removed with its treatment plan.", *remove); err != nil {
						return err
					}
				}
				if *save != "" {
					err = saveRisk(ctx, f.Env, c, *save)
				}
				if err == nil && *remove != "" {
					err = RemoveRisk.Do(ctx, c, api.PathID{ID: *remove})
				}
				if err != nil {
					return err
				}
				list, err := Risks.Call(ctx, c, api.NoInput{})
				return command.Present(f, list, err, risktext.For(f).Entries)
			}
		})
}

func saveRisk(ctx context.Context, e command.Env, c *api.Client, name string) error {
	content, err := command.ReadInput(e, name, 1<<20)
	if err != nil {
		return err
	}
	var entry posture.Entry
	if err := command.DecodeJSON(content, &entry); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	_, err = SaveRisk.Call(ctx, c, api.BodyOf(entry))
	return err
}
