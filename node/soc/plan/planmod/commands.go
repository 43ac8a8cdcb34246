package planmod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
	"fengsui/node/soc/plan/examples"
)

const planNameHelp = `

PLAN is a file, or one of the plans that come with the program: default, cac, j1, j2, l.`

func planListCommand() command.Command {
	return command.Command{
		Name: "plan list", Args: "[--json]", Summary: "list the emergency plans that come with the program",
		Help: `Each can be used as it is, or as the base of your own plan.

    fengsui plan list`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			if err := f.ParseArgs(args, 0, 0, ""); err != nil {
				return err
			}
			// row summarises one plan. It counts the plan's clocks (rules that set deadlines), gates (preconditions for
			// events) and registers (lists of records that a site must keep).
			type row struct {
				ID     string `json:"id"`
				Name   string `json:"name"`
				Clocks int    `json:"clocks"`
				Gates  int    `json:"gates"`
				Lists  int    `json:"registers"`
			}
			var all []row
			for _, id := range plan.Shipped() {
				p, err := plan.Load(id)
				if err != nil {
					return err
				}
				all = append(all, row{id, p.Name.ZH, len(p.Clocks), len(p.Gates), len(p.Registers)})
			}
			// A heading that ends in ">" aligns its column to the right.
			return command.PrintAll(f, all, []string{"id", "plan", "clocks>", "gates>", "registers>"},
				func(r row) []any { return []any{r.ID, r.Name, r.Clocks, r.Gates, r.Lists} })
		},
	}
}

func planShowCommand() command.Command {
	return command.Command{
		Name: "plan show", Args: "PLAN", Summary: "print an emergency plan, as a template for your own",
		Help: `Prints the plan as it is written.` + planNameHelp + `

    fengsui plan show default > 440106.yaml`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			if err := f.ParseArgs(args, 1, 1, "a plan"); err != nil {
				return err
			}
			p, err := plan.Open(f.Args[0])
			if err != nil {
				return planError(err)
			}
			_, err = e.Stdout.Write(p.Document)
			return err
		},
	}
}

func planCheckCommand() command.Command {
	return command.Command{
		Name: "plan check", Args: "PLAN… [--above PLAN]", Summary: "check an emergency plan for errors",
		Help: `Checks that every term is defined, that the level tables cover every case, that there are no circular dependencies, and that each rule names its
clause. Errors come with file:line:column and a remedy. --above also checks it against the plan of the site above: what that one prescribes must be
the same, and time limits may only be shorter. Exit code 1 when something is wrong.` + planNameHelp + `

    fengsui plan check 440106.yaml --above default`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			// --above names the parent site's plan, whose constraints the checked plans must meet.
			above := f.String("above", "", "")
			if err := f.ParseArgs(args, 1, 100, "plans"); err != nil {
				return err
			}
			failed := false
			reportProblem := func(name string, err error) error {
				failed = true
				_, err = fmt.Fprintln(e.Stdout, e.Message(errorText(name, err)))
				return err
			}
			for _, name := range f.Args {
				p, err := plan.Open(name)
				// Errors in the notification settings do not prevent a plan from opening, so check for them separately.
				if err == nil && len(p.Notify.Problems) > 0 {
					err = p.Notify.Problems
				}
				if err == nil && *above != "" {
					var parentPlan *plan.Plan
					parentPlan, err = plan.Open(*above)
					if err == nil {
						err = p.CheckAgainst(parentPlan)
					}
				}
				if err != nil {
					if err := reportProblem(name, err); err != nil {
						return err
					}
					continue
				}
				// Chains are sequences of approvals. A plan has them both for incidents and for early warnings.
				e.Printf("%s: %s is sound: %d clocks, %d gates, %d chains, %d registers\n",
					name, p.Name.ZH, len(p.Clocks), len(p.Gates), len(p.Chains)+len(p.Warning.Chains), len(p.Registers))
				if c := p.FindCorrection(); c != nil {
					e.Notef("%s: a correction is available; see `fengsui plan diff %s %s`\n",
						name, c.Old.VersionedName(), c.New.VersionedName())
				}
			}
			if failed {
				return command.Exit(command.ExitFailed)
			}
			return nil
		},
	}
}

// errorText formats an error for printing. A plan's problems already include their positions.
func errorText(name string, err error) string {
	var problems plan.Problems
	if errors.As(err, &problems) {
		return problems.Error()
	}
	return name + ": " + err.Error()
}

// planError shortens a list of problems in a plan to the first one and a count.
func planError(err error) error {
	var problems plan.Problems
	if errors.As(err, &problems) && len(problems) > 1 {
		return fmt.Errorf("%w, and %d problems more; `fengsui plan check` lists them", problems[0], len(problems)-1)
	}
	return err
}

func planDiffCommand() command.Command {
	return command.Command{
		Name: "plan diff", Args: "OLD NEW [--json]", Summary: "compare two emergency plans",
		Help: `Rules are matched by their ids, so their order and formatting do not matter. + was added, - removed, ~ changed.` +
			planNameHelp + `

    fengsui plan diff default 440106.yaml`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			// Declare that the output is a list, in which each printed JSON object is one row.
			f.Rows("")
			if err := f.ParseArgs(args, 2, 2, "two plans"); err != nil {
				return err
			}
			old, err := plan.Open(f.Args[0])
			if err != nil {
				return planError(err)
			}
			changed, err := plan.Open(f.Args[1])
			if err != nil {
				return planError(err)
			}
			for _, c := range plan.Diff(old, changed) {
				if *f.JSON {
					err = command.PrintJSON(e.Stdout, c)
				} else {
					_, err = fmt.Fprintln(e.Stdout, terminal.Clean(c.String()))
				}
				if err != nil {
					return err
				}
			}
			return nil
		},
	}
}

func planTryCommand() command.Command {
	return command.Command{
		Name:    "plan try",
		Args:    "EXAMPLE [--plan PLAN] [--at TIME]",
		Summary: "run an example case: who must do what by when, what is refused, who signs",
		Help: `An example is a text file: what is known of a case, and what happened when (docs/en/plan.md). Prints what the plan demands after the last event, or
--at another time. --plan takes another plan than the one that the example names.` + planNameHelp + `

    fengsui plan try tax-hall.yaml --at "2026-11-16 10:00"`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			name := f.String("plan", "", "")
			at := f.String("at", "", "")
			if err := f.ParseArgs(args, 1, 1, "an example"); err != nil {
				return err
			}
			s, err := readScenario(f.Args[0])
			if err != nil {
				return err
			}
			p, calendar, err := planOf(s, *name, nil)
			if err != nil {
				return err
			}
			result, err := examples.Play(p, calendar, s)
			if err != nil {
				return err
			}
			if *at != "" {
				date, err := uservalue.ParseTimeIn(*at, result.Now, uservalue.Future, p.Zone)
				if err != nil {
					return command.Usagef("--at: %v", err)
				}
				result.Now = date.In(p.Zone)
				result.View = eval.Derive(p, calendar, result.Case, result.Now)
			}
			return printResult(e, p, result)
		},
	}
}

// readScenario reads an example file. An example, or scenario, gives the facts and events of an incident case, and the
// results that a plan must yield for it.
func readScenario(file string) (*examples.Scenario, error) {
	in, err := os.Open(file)
	if err != nil {
		return nil, fmt.Errorf("open the example: %w", err)
	}
	s, err := examples.Read(file, in)
	return s, errors.Join(err, in.Close())
}

// planOf returns the plan to run the example s against, and the holiday calendar. If planName is "", the plan is the
// one that the example names. cache holds the plans that were read before, and may be nil.
func planOf(s *examples.Scenario, planName string, cache map[string]*plan.Plan) (*plan.Plan, *plan.Calendar, error) {
	calendar, err := plan.Holidays()
	if err != nil {
		return nil, nil, err
	}
	if planName == "" {
		planName = s.PlanID()
	}
	if p := cache[planName]; p != nil {
		return p, calendar, nil
	}
	p, err := plan.Open(planName)
	if err != nil {
		return nil, nil, planError(err)
	}
	if cache != nil {
		cache[planName] = p
	}
	return p, calendar, nil
}

// printResult prints the state of an example's case: its level, a table of its clocks (deadlines), and then its late
// events, refused events, escalations, tasks and procedures. Each clause is a reference to the plan's text.
func printResult(e command.Env, p *plan.Plan, result *examples.Result) error {
	v := result.View
	level := "-"
	if v.Level != 0 {
		level = p.LevelKey(v.Level) + " " + p.Levels.Names[v.Level-1].ZH
	}
	if err := command.PrintPairs(e.Stdout, "time", result.Now.Format("2006-01-02 15:04"),
		"level", level+"  "+v.LevelClause,
		"state", v.State.ZH); err != nil {
		return err
	}
	clocks := terminal.NewTable("what", "who", "to", "how", "from", "due", "state", "clause")
	// v.Registers holds the deadlines for the records that a site must keep.
	for _, clock := range slices.Concat(v.Clocks, v.Registers) {
		// Leave out periodic obligations that are already met.
		if clock.Done() && clock.Period != "" {
			continue
		}
		start := "-"
		if !clock.Start.IsZero() {
			start = clock.Start.Format("01-02 15:04")
		}
		clocks.Row(clock.Obligation.ZH, cmp.Or(p.ChineseName("role", clock.From), "-"), roleNames(p, clock.To),
			p.ChineseName("via", clock.Via), start, dueText(e, p, clock.Due), clockState(e, clock, result.Now),
			clock.Clause)
	}
	if _, err := fmt.Fprintln(e.Stdout); err != nil {
		return err
	}
	if err := clocks.Print(e.Stdout); err != nil {
		return err
	}
	var b strings.Builder
	for _, event := range result.Case.Events {
		if verdict, ok := v.Verdicts[event.ID]; ok && verdict.Late {
			b.WriteString(e.Sprintf("late     %s %s: %s\n", event.At.Format("01-02 15:04"),
				p.ChineseName("event", event.Kind), verdict.LateBy.Round(time.Minute)))
		}
	}
	for _, id := range slices.Sorted(maps.Keys(result.Refused)) {
		r := result.Refused[id]
		b.WriteString(e.Sprintf("refused  %s: %s %s %s %s\n", id, e.T(string(r.Reason)), r.Needs,
			strings.Join(r.Missing, ", "), r.Clause))
	}
	for _, t := range v.Escalations {
		b.WriteString(e.Sprintf("told     %s %s %s\n", t.At.Format("01-02 15:04"), roleNames(p, t.To), t.Clause))
	}
	for _, d := range v.Duties {
		b.WriteString(e.Sprintf("task     %s  %s\n", d.ZH, d.Clause))
	}
	for _, procedure := range v.Procedures {
		b.WriteString(e.Sprintf("steps    %s  %s\n", procedure.Name.ZH, procedure.Clause))
		for i, s := range procedure.Steps {
			mark := " "
			if procedure.Done[i+1] { // steps are numbered from 1
				mark = "✓"
			}
			fmt.Fprintf(&b, "  %s %d  %s\n", mark, i+1, s.Do.ZH)
		}
	}
	_, err := fmt.Fprint(e.Stdout, b.String())
	return err
}

func roleNames(p *plan.Plan, names []string) string {
	var all []string
	for _, n := range names {
		all = append(all, p.ChineseName("role", n))
	}
	return strings.Join(all, "、")
}

func dueText(e command.Env, p *plan.Plan, d plan.Due) string {
	switch {
	// The plan gives a term such as "at once" instead of a time.
	case d.Word != "":
		return p.ChineseName("due", d.Word)
	case d.Provisional:
		return e.Sprintf("%s (provisional)", d.At.Format("2006-01-02"))
	case d.WholeDay:
		return d.At.Format("2006-01-02")
	}
	return d.At.Format("2006-01-02 15:04")
}

func clockState(e command.Env, clock eval.Clock, now time.Time) string {
	switch {
	case clock.Done():
		return e.Sprintf("done %s", clock.MetAt.Format("01-02 15:04"))
	case clock.Late(now):
		return e.T("late")
	case clock.Paused:
		return e.T("paused")
	case clock.Optional:
		return e.T("may")
	}
	return e.T("owed")
}

func planExamplesCommand() command.Command {
	return command.Command{
		Name:    "plan examples",
		Args:    "FILE|DIR… [--plan PLAN] [--json]",
		Summary: "test an emergency plan against worked examples",
		Help: `Runs every example against the plan that it names, or against --plan, and prints for each failure what the plan demands instead. Exit code 1 when an
example fails. An unreadable example counts as a failure.` + planNameHelp + `

    fengsui plan examples examples/`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			name := f.String("plan", "", "")
			// Declare that the output is a list, in which each printed JSON object is one row.
			f.Rows("")
			if err := f.ParseArgs(args, 1, 1000, "examples"); err != nil {
				return err
			}
			files, err := exampleFiles(f.Args)
			if err != nil {
				return err
			}
			passed := 0
			planCache := map[string]*plan.Plan{}
			for _, file := range files {
				diffs := playExample(file, *name, planCache)
				if len(diffs) == 0 {
					passed++
				}
				if err := printExample(f, file, diffs); err != nil {
					return err
				}
			}
			if !*f.JSON {
				e.Printf("%d of %d examples hold\n", passed, len(files))
			}
			if passed < len(files) {
				return command.Exit(command.ExitFailed)
			}
			return nil
		},
	}
}

// playExample runs an example, and returns how the results differ from the expected ones. An error is returned as a
// single difference.
func playExample(file, planName string, planCache map[string]*plan.Plan) []string {
	s, err := readScenario(file)
	if err != nil {
		return []string{err.Error()}
	}
	p, calendar, err := planOf(s, planName, planCache)
	if err != nil {
		return []string{err.Error()}
	}
	diffs, err := examples.Check(p, calendar, s)
	if err != nil {
		return []string{err.Error()}
	}
	return diffs
}

func printExample(f *command.Flags, file string, diffs []string) error {
	if *f.JSON {
		return command.PrintJSON(f.Env.Stdout, struct {
			File    string   `json:"file"`
			Holds   bool     `json:"holds"`
			Differs []string `json:"differs,omitempty"`
		}{file, len(diffs) == 0, diffs})
	}
	mark := "✓"
	if len(diffs) > 0 {
		mark = "✗"
	}
	if _, err := fmt.Fprintf(f.Env.Stdout, "%s %s\n", mark, filepath.Base(file)); err != nil {
		return err
	}
	for _, d := range diffs {
		if _, err := fmt.Fprintf(f.Env.Stdout, "    %s\n", terminal.Clean(f.Env.Message(d))); err != nil {
			return err
		}
	}
	return nil
}

// exampleFiles returns the given files, and the YAML files in the given folders.
func exampleFiles(args []string) ([]string, error) {
	var files []string
	for _, arg := range args {
		err := filepath.WalkDir(arg, func(path string, d fs.DirEntry, err error) error {
			isYAML := filepath.Ext(path) == ".yaml" || filepath.Ext(path) == ".yml"
			if err == nil && !d.IsDir() && (path == arg || isYAML) {
				files = append(files, path)
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("look for examples: %w", err)
		}
	}
	if len(files) == 0 {
		return nil, command.Usagef("there is no example (*.yaml) in %s", strings.Join(args, ", "))
	}
	return files, nil
}
