package scenario

import (
	"slices"

	"fengsui/analyze/scenario/internal/logins"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// namesRepetition reports whether a condition names the tag of a [logins.Repetition]. Its step then counts failed
// logins, and not lines. It is a tag, because earlier releases do not apply a step with an unknown field to traffic.
func namesRepetition(condition *rule.Expr) bool {
	if condition == nil {
		return false
	}
	if condition.Op != rule.Is {
		return slices.ContainsFunc(condition.Of, namesRepetition)
	}
	tag, _ := condition.Test.Pattern.Plain()
	repetitions := []logins.Repetition{logins.Duplicate, logins.Retry, logins.OldPassword}
	return condition.Test.Field == event.Tags.String() && slices.Contains(repetitions, logins.Repetition(tag))
}

func (v *eventView) loginContext() logins.Context {
	host := v.host()
	if host == "" {
		host = v.firstText(event.DestinationIP, event.Sender)
	}
	return logins.Context{
		Host:      host,
		Address:   v.Text(event.SourceIP),
		IsOutside: v.outside(v.address(event.SourceIP)),
		At:        v.at,
		Repeats:   sigma.Repeats(v.Event),
	}
}

// evaluateFailure gives the tracker an event that a step has selected as a failed login. The steps that count logins
// then see a copy of the event for each login that the tracker returns.
func (ev *evaluator) evaluateFailure(e *event.Event) {
	ctx := ev.current.loginContext()
	ev.failures = ev.logins.AddFailure(ev.failures[:0], e, &ctx)
	for _, f := range ev.failures {
		login := &ev.loginCopy
		e.CopyTo(login)
		login.Sequence = f.Sequence
		login.Remove(event.EventCount)
		login.Uint(event.EventCount, uint64(f.Count))
		login.Remove(event.UserName)
		login.Str(event.UserName, f.User)
		if f.Repetition == logins.OldPassword && f.User == "" {
			login.Str(event.UserName, "?") // Postfix may name no account, and a key needs one
		}
		if f.Server.IsValid() && login.Find(event.DestinationIP) == nil {
			login.Addr(event.DestinationIP, f.Server)
		}
		login.Str(event.Tags, string(f.Repetition))
		ev.current.setEvent(login)
		ev.current.at = f.At
		ev.evaluate(func(as *activeStep) bool { return as.countsLogins })
	}
}
