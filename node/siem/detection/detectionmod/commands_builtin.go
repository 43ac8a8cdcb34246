package detectionmod

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/node/api"
	"fengsui/node/module/command"
	builtinsvc "fengsui/node/siem/builtin"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/policymod"
)

// selectorHelp describes selectors, the arguments that choose built-in detections. The detections are divided into four
// parts by their engine, such as signatures, and each part into categories.
const selectorHelp = `A SELECTOR is all, a part (signatures, web, scenarios, sigma), PART/CATEGORY, or the id of a detection.`

func builtinListCommand() command.Command {
	return command.Command{
		Name: "builtin list", Args: "[SELECTOR…] [--json]", Summary: "list the built-in detections, and which are on",
		Help: `Without a SELECTOR it counts them by category. ` + selectorHelp + `

    fengsui builtin list signatures/mining` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			// The numbers are the minimum and maximum count of arguments, and -1 means no limit.
			c, err := f.ParseAndDial(args, 0, -1, "")
			if err != nil {
				return err
			}
			listing, err := Builtin.Call(ctx, c, api.BuiltinFilter{Select: strings.Join(f.Args, " ")})
			switch {
			case err != nil:
				return err
			case len(f.Args) > 0:
				return command.PrintAll(f, listing.Detections, []string{"id", "category", "state", "level", "title…"},
					func(d api.BuiltinDetection) []any {
						// command.Word marks a fixed text of the program, which is translated when it is printed.
						return []any{
							d.ID,
							d.Part + "/" + d.Category,
							command.Word(onOff(d.On)),
							command.Word(alert.Level(d.Level).String()),
							// Show the Chinese title in both languages, and add the English one in English output.
							api.Wording{ZH: d.Title.ZH, EN: d.Title.ZH + " · " + d.Title.EN}.In(e.Lang()),
						}
					})
			case *f.JSON:
				// Without a selector, the result is the counts by category. Output formats that print one row at a time
				// take them from the JSON member "groups".
				f.Rows("groups")
				return command.PrintJSON(e.Stdout, listing)
			}
			e.Printf("built-in detection of %s (%s): %s\n", listing.Version, listing.Digest,
				command.Word(BuiltinState(listing.State)))
			return command.PrintAll(f, listing.Groups, []string{"category", "on", "all"},
				func(g api.BuiltinGroup) []any {
					return []any{g.Part + "/" + g.Category, g.On, g.Total}
				})
		},
	}
}

func onOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}

// BuiltinState returns the text for a state of built-in detection. The state "offered" means that detection is
// available but has not been switched on yet, so its text says how to do that.
func BuiltinState(state string) string {
	if state == api.BuiltinOffered {
		return "not switched on yet; to do so: fengsui builtin on"
	}
	return state
}

func builtinShowCommand() command.Command {
	return command.Command{
		Name:    "builtin show",
		Args:    "ID [--json]",
		Summary: "explain a built-in detection, and what to do about its alerts",
		Help: `ID is the sid or the rule of an alert.

    fengsui builtin show password-guessing` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 1, 1, "the id of a detection")
			if err != nil {
				return err
			}
			d, err := BuiltinDetection.Call(ctx, c, BuiltinDetectionInput{ID: f.Args[0]})
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, d)
			}
			state := e.T(onOff(d.On))
			if list := builtinsvc.OverrideListIn(d.OffBy); list != "" {
				state += e.Sprintf(", by the override %s", list)
			} else if d.OffBy != "" {
				state += e.Sprintf(", by the policy %s", d.OffBy)
			}
			// The Chinese title, meaning and advice are always shown. English output adds their translations.
			pairs := []any{
				"id", d.ID,
				"category", d.Part + "/" + d.Category,
				"state", state,
				"level", command.Word(alert.Level(d.Level).String()),
				"evidence of compromise", command.Word(cmp.Or(d.Proves, "no evidence")),
				"ATT&CK", strings.Join(d.Techniques, " "), "名称", d.Title.ZH, "含义", d.Meaning.ZH, "处置建议", d.Advice.ZH,
			}
			if e.Lang() != "zh" {
				pairs = append(pairs, "title", d.Title.EN, "meaning", d.Meaning.EN, "what to do", d.Advice.EN)
			}
			return command.PrintPairs(e.Stdout, pairs...)
		},
	}
}

// isWholePart reports whether a selector selects all detections, or a whole part such as all signatures.
func isWholePart(selector string) bool {
	return selector == builtin.All ||
		slices.Contains([]builtin.Part{
			builtin.Signatures, builtin.Web, builtin.Scenarios, builtin.Sigma,
		}, builtin.Part(selector))
}

// builtinSwitchCommand returns the command `builtin on` or `builtin off`.
func builtinSwitchCommand(on bool) command.Command {
	args := "SELECTOR… [--yes]"
	minArgs := 1
	example := "fengsui builtin off port-scan signatures/mining"
	if on {
		args = "[SELECTOR…]"
		minArgs = 0
		example = "fengsui builtin on --subtree"
	}
	return command.Command{
		Name:    "builtin " + onOff(on),
		Args:    args + " [--subtree] [--json]",
		Summary: "switch built-in detections " + onOff(on),
		Help: selectorHelp + `
The change is the next version of this site's policy "builtin site", or with --subtree of "builtin subtree", which also holds at every site below.
A detection runs when some policy switches it on and none switches it off.

    ` + example + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			subtree := f.Bool("subtree", false, "also at every site below")
			c, err := f.ParseAndDial(args, minArgs, -1, "what to switch: all, a part, PART/CATEGORY or an id")
			if err != nil {
				return err
			}
			request := api.BuiltinSwitch{On: on, Select: f.Args, Subtree: *subtree}
			if len(request.Select) == 0 {
				request.Select = []string{builtin.All}
			}
			// Ask for confirmation before switching off a whole part, or anything at the sites below.
			if !on && (*subtree || slices.ContainsFunc(request.Select, isWholePart)) {
				where := "at this site"
				if *subtree {
					where = "at this site and at every site below"
				}
				if err := f.Confirm("These built-in detections will raise no more alerts %s: %s.", command.Word(where),
					strings.Join(request.Select, " ")); err != nil {
					return err
				}
			}
			switched, err := SwitchBuiltin.Call(ctx, c, api.BodyOf(request))
			if err != nil {
				return err
			}
			changed := api.Policy{Kind: policy.KindBuiltin, Name: builtinsvc.NameSite}
			if *subtree {
				changed.Name = builtinsvc.NameSubtree
			}
			if *f.JSON {
				return errors.Join(command.PrintJSON(e.Stdout, switched), policymod.OfferRetraction(ctx, f, c, changed))
			}
			unchanged := slices.DeleteFunc(slices.Clone(switched.Detections), func(d api.BuiltinDetection) bool {
				return d.On == on
			})
			e.Printf("detections switched %s: %d\n", command.Word(onOff(on)), len(switched.Detections)-len(unchanged))
			// A detection stays off if another policy switches it off.
			if len(unchanged) > 0 {
				e.Printf("still off: %d, such as %s by the policy %s\n", len(unchanged), unchanged[0].ID,
					unchanged[0].OffBy)
			}
			return policymod.OfferRetraction(ctx, f, c, changed)
		},
	}
}
