package sitehealth

import (
	"fmt"
	"strings"

	lru "github.com/hashicorp/golang-lru/v2"

	"fengsui/node/api"
	"fengsui/node/infra/i18n"
	"fengsui/node/infra/telemetry"
)

// Code identifies a kind of problem as CAUSE or CAUSE.VARIANT. The cause is its row in the list of actions, so a site
// also finds the row of a variant that only a later release knows.
//
// Codes travel between sites. A released code keeps its name and the order of its arguments; its sentence may change.
type Code string

// Warning returns a problem that needs a person, although the component still works.
func (c Code) Warning(args ...any) []telemetry.Problem { return c.newProblem(telemetry.OK, args) }

// Degraded returns a problem of a component that works in part.
func (c Code) Degraded(args ...any) []telemetry.Problem {
	return c.newProblem(telemetry.Degraded, args)
}

// Failing returns a problem of a component that does not work.
func (c Code) Failing(args ...any) []telemetry.Problem { return c.newProblem(telemetry.Failing, args) }

// Sprint returns the English sentence of a problem.
func (c Code) Sprint(args ...any) string { return fmt.Sprintf(formats[c], args...) }

// newProblem returns a list of one, which a check can return as it is.
func (c Code) newProblem(state telemetry.State, args []any) []telemetry.Problem {
	return []telemetry.Problem{{
		State: state, Code: string(c), Args: i18n.NewParsed(formats[c], args...).Params, Detail: c.Sprint(args...),
	}}
}

func (c Code) cause() string {
	cause, _, _ := strings.Cut(string(c), ".")
	return cause
}

// sentences holds recent results of describe, because a centre reads the same problems of all its sites every second.
var sentences, _ = lru.New[string, api.Wording](1024) // only a size below 1 fails

// describe writes the code's sentence. It returns the zero value if the code has none, or an argument is missing.
func (c Code) describe(args []string) api.Wording {
	key := fmt.Sprintf("%s %q", c, args)
	sentence, ok := sentences.Get(key)
	if !ok {
		sentence = c.translate(args)
		sentences.Add(key, sentence)
	}
	return sentence
}

func (c Code) translate(args []string) api.Wording {
	message := i18n.Parsed{ID: formats[c], Params: args}
	en, _ := i18n.Printer{}.Format(message)
	if en == "" {
		return api.Wording{}
	}
	zh, _ := i18n.Printer{Language: i18n.Chinese}.Format(message)
	return api.Wording{ZH: zh, EN: en}
}
