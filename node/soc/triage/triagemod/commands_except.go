package triagemod

import (
	"errors"
	"strings"

	"fengsui/analyze/exception"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/soc/triage"
)

// parseConditionFlag refuses an empty or a repeated flag, either of which would silently change what is excepted.
func parseConditionFlag(condition *string) func(string) error {
	return func(text string) error {
		if text == "" || *condition != "" {
			return errors.New("give a condition once, and with a value")
		}
		*condition = text
		return nil
	}
}

func (o *falseAlarmOptions) validateException() error {
	_, err := o.except.Normalize()
	switch {
	case err != nil:
		return command.Usagef("%v", err)
	case o.except.IsZero() && o.match == triage.MatchSite:
		return command.Usagef("--match site needs --url, --parameter, --program, --parent or --account")
	case !o.except.IsZero() && (o.lower != "" || o.disable):
		return command.Usagef("--lower and --disable change the whole rule; an exception is made by --suppress")
	}
	return nil
}

// reviewException prints what the preview says about exceptions, and returns an error if this one must not be made.
func (o *falseAlarmOptions) reviewException(f *command.Flags, preview *FalseAlarmPreview, match *triage.MatchImpact) error {
	isUnmatched := !o.except.IsZero() && preview.Matches[0].Impact.Alerts == 0
	if o.dryRun || isUnmatched {
		for _, v := range preview.Variants {
			f.Notef("alerts with %s: %d\n", terminal.Clean(formatFlags(v.Details)), v.Alerts)
		}
	}
	if match.Unknown > 0 {
		f.Notef("alerts that are not counted, because their details are not known: %d\n", match.Unknown)
	}
	for _, warning := range preview.Warnings {
		switch warning {
		case exception.WarningWritable:
			f.Notef("ordinary users may be able to put a program at that path\n")
		case exception.WarningCommon:
			f.Notef("intruders use that program too: add a parent or an account that only this job has\n")
		}
	}
	switch {
	case o.dryRun:
	case isUnmatched:
		return errors.New("none of its alerts is known to meet the conditions of the exception")
	case o.suppress && len(preview.Warnings) > 0 && !o.force:
		return errors.New("an intruder could meet this exception: narrow it, or add --force")
	}
	return nil
}

// formatFlags returns the flags that select alerts with these details, quoted for a shell.
func formatFlags(d exception.Details) string {
	var flags []string
	for _, flag := range []struct{ name, value string }{
		{"url", d.URL}, {"parameter", d.Parameter}, {"program", d.Program}, {"parent", d.Parent}, {"account", d.Account},
	} {
		if flag.value != "" {
			flags = append(flags, "--"+flag.name+" '"+strings.ReplaceAll(flag.value, "'", `'\''`)+"'")
		}
	}
	return strings.Join(flags, " ")
}

// noteSideEffects names the groups that an exception has left as they were, and those that have followed their causes.
func noteSideEffects(f *command.Flags, outcome *triage.Outcome) {
	for _, r := range outcome.Done {
		if r.Mixed {
			f.Notef("%s keeps its state, because it has alerts outside the exception\n", r.Group)
		}
	}
	for _, r := range outcome.Derived {
		f.Notef("%s is derived from these alerts, and has changed with them\n", r.Group)
	}
}

// describeException returns what an act's line says about its exception, or about why the node has acted.
func describeException(e command.Env, a *triage.Act) string {
	switch {
	case !a.Except.IsZero():
		return e.Sprintf(", only for %s", a.Except.String())
	case a.Automatic == triage.CauseIsFalse:
		return e.T(", because its cause is false")
	case a.Automatic == triage.CauseStands:
		return e.T(", because its cause is not marked as false")
	case a.Automatic == triage.OtherAlerts:
		return e.T(", because of an alert outside the exception")
	}
	return ""
}
