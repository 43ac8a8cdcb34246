package signature

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"fengsui/analyze/signature/field"
	"fengsui/analyze/signature/inspect"
	"fengsui/analyze/signature/number"
	"fengsui/analyze/signature/rule"
	"fengsui/capture/flow"
)

// txKeywords returns the keywords on transactions that have a parser of their own.
func txKeywords() map[string]keyword {
	return map[string]keyword{
		"urilen":          {value: valueNeeded, parse: optURILen},
		"frame":           {value: valueNeeded, parse: optFrame},
		"app-layer-state": {value: valueNeeded, parse: optAppState},
	}
}

// fieldKeyword compiles a keyword that package field defines, and adds it to the rule's checks on transactions. The
// keyword is either a field.Number, which compares numbers, or a field.Test, which parses its own value. done is false
// if package field defines no such keyword.
func (b *builder) fieldKeyword(o rule.Option) (done bool, err error) {
	c := txCheck{name: o.Name}
	if byApp := fieldCatalog().numbers[o.Name]; byApp != nil {
		err = b.numberTests(&c, byApp, o)
	} else if byApp := fieldCatalog().tests[o.Name]; byApp != nil {
		err = b.otherTests(&c, byApp, o)
	} else {
		return false, nil
	}
	if err == nil {
		b.out.txChecks = append(b.out.txChecks, c)
	}
	return true, err
}

// addApps adds to c one test for each application protocol that supports a keyword. byApp holds the keyword's
// definition for each protocol, and makeTest compiles one definition. addApps skips a protocol for which makeTest
// fails, and returns the first error if it fails for all.
func addApps[T any](c *txCheck, byApp map[flow.App]*T, makeTest func(def *T) (appTest, error)) error {
	var firstErr error
	for app := range flow.App(appsMax) {
		def := byApp[app]
		if def == nil {
			continue
		}
		t, err := makeTest(def)
		if err != nil {
			if firstErr == nil {
				firstErr = err
			}
			continue
		}
		t.app = app
		c.apps |= appBit(app)
		c.tests = append(c.tests, t)
	}
	if c.apps == 0 {
		return firstErr
	}
	return nil
}

// numberTests compiles a numeric keyword for each protocol.
//
// A transaction has two sides, the request and the response. A side's progress is a number that grows as it is parsed.
// In a keyword's definition, Need is the progress that a side must reach before it is tested, and Late means that
// values may still appear after that. Words and Bits are the names that a rule may use for values and for single bits.
func (b *builder) numberTests(check *txCheck, byApp map[flow.App]*field.Number, o rule.Option) error {
	if o.Value == "" {
		return errorAt(0, "needs a value")
	}
	return addApps(check, byApp, func(def *field.Number) (appTest, error) {
		m, err := number.ParseMulti(rule.Unquote(o.Value), def.Max, def.Words, def.Bits)
		if err != nil {
			return appTest{}, err
		}
		t := appTest{dirs: dirSet(def.Dirs), minProgress: def.Need, mayMatchLater: def.Late}
		get := def.Get
		// This condition needs the complete list of values. Any other condition holds as soon as one value matches.
		if m.NeedsAllValues() {
			check.needsCompleteSide = true
			t.test = func(v *field.View) bool { return m.Match(func(i int) (uint64, bool) { return get(v, i) }) }
			return t, nil
		}
		cond := m.Value()
		t.test = func(v *field.View) bool {
			for i := 0; ; i++ {
				n, ok := get(v, i)
				if !ok {
					return false
				}
				if cond.Match(n) {
					return true
				}
			}
		}
		return t, nil
	})
}

// otherTests compiles a field.Test keyword for each protocol. If the definition sets Late, the test is repeated as the
// side is parsed. The repetition ends at the progress Until or, if Until is 0, when the side is complete.
func (b *builder) otherTests(check *txCheck, byApp map[flow.App]*field.Test, o rule.Option) error {
	return addApps(check, byApp, func(def *field.Test) (appTest, error) {
		switch {
		case def.Value == field.ValueNeeded && o.Value == "":
			return appTest{}, errorAt(0, "needs a value")
		case def.Value == field.ValueNone && o.HasValue:
			return appTest{}, errorAt(0, "takes no value")
		}
		test, err := def.Parse(o.Value)
		if err != nil {
			return appTest{}, err
		}
		return appTest{
			dirs:          dirSet(def.Dirs),
			minProgress:   def.Need,
			mayMatchLater: def.Late,
			lastProgress:  def.Until,
			test:          test,
		}, nil
	})
}

// optURILen reads urilen:condition[,norm|raw], which tests the length of http.uri or http.uri.raw. As in Suricata it
// ends a sticky buffer, so later keywords apply to the payload.
func optURILen(b *builder, o rule.Option) error {
	text, uriForm, _ := strings.Cut(o.Value, ",")
	cond, err := number.Parse(text, 65535)
	if err != nil {
		return err
	}
	name := "http.uri"
	switch strings.TrimSpace(uriForm) {
	case "", "norm":
	case "raw":
		name = "http.uri.raw"
	default:
		return errorAt(len(text)+1, "%q is not norm or raw", uriForm)
	}
	uriList := b.listOf(findBuffer(name))
	uriList.steps = append(uriList.steps,
		&inspect.Check{Test: func(data []byte) bool { return cond.Match(uint64(len(data))) }})
	// End the sticky buffer, as the keyword pkt_data does.
	return optPktData(b, o)
}

// hook parses the hook in a rule's header, which follows the protocol, as in http1:request_headers. For an application
// protocol, the hook names a stage of a transaction. The rule then matches once per transaction, while that side is at
// the stage or has just passed it. For other protocols, the hook selects packets.
func (b *builder) hook(name string) error {
	// txApps is the set of application protocols whose transactions the rule inspects.
	if b.txApps != 0 {
		return b.addStage(name, atStage)
	}
	switch name {
	case "all", "pre_flow", "pre_stream": // the pre_ hooks are for firewalls; here they see all packets
	case "flow_start":
		b.out.checks = append(b.out.checks, func(w *Worker) bool { return w.flow != nil && w.isFirstInDirection() })
	default:
		return fmt.Errorf("hook %q is not all, flow_start, pre_flow or pre_stream", name)
	}
	// This stops the engine from evaluating the rule only once per flow.
	b.needsPerPacketCheck = true
	return nil
}

// optAppState reads app-layer-state:[<|>]stage.
func optAppState(b *builder, o rule.Option) error {
	name := strings.TrimSpace(o.Value)
	if rest, ok := strings.CutPrefix(name, "<"); ok {
		return b.addStage(rest, beforeStage)
	}
	if rest, ok := strings.CutPrefix(name, ">"); ok {
		// "After a stage" is compiled as "at the next stage".
		return b.addStage(rest, func(stages []field.Stage) appTest { return atStage(stages[1:]) })
	}
	return b.addStage(name, atStage)
}

// addStage adds a condition on the stage with the given name. compile builds the test. The argument of compile lists
// the named stage, followed by all later stages of the same side.
func (b *builder) addStage(name string, compile func(stages []field.Stage) appTest) error {
	protocol, _, _ := strings.Cut(b.src.Proto.Text, ":")
	app, _ := parseApp(protocol)
	// DNS over HTTP/2 uses the stages of HTTP/2.
	if app == flow.AppDoH2 {
		app = flow.AppHTTP2
	}
	if !fieldCatalog().parsed.has(app) {
		return fmt.Errorf("%s has no stages: name an application protocol in the header", protocol)
	}
	for dir, side := range [2]string{"request", "response"} {
		// Every side has these two stages, around those that the protocol defines. Need is the progress at which a
		// stage is reached.
		started := field.Stage{Name: side + "_started"}
		complete := field.Stage{Name: side + "_complete", Need: math.MaxInt}
		stages := slices.Concat([]field.Stage{started}, fieldCatalog().stages[app][dir], []field.Stage{complete})
		stageIndex := slices.IndexFunc(stages, func(s field.Stage) bool { return s.Name == name })
		if stageIndex < 0 {
			continue
		}
		t := compile(stages[stageIndex:])
		t.app = app
		t.dirs = 1 << dir
		// A side that has sent nothing is still marked complete when its flow ends. Such a side must not match a stage
		// that needs progress.
		if test := t.test; stages[stageIndex].Need > 0 {
			t.test = func(v *field.View) bool { return !fieldCatalog().wasNeverSent(app, v) && test(v) }
		}
		b.out.txChecks = append(b.out.txChecks, txCheck{name: name, apps: appBit(app), tests: []appTest{t}})
		return nil
	}
	return fmt.Errorf("%q is not a stage of %s", name, protocol)
}

// atStage returns a test that holds once a side has reached stages[0]. It never holds if stages is empty. If stages[1]
// needs more progress, a failed test is repeated until the side reaches stages[1].
func atStage(stages []field.Stage) appTest {
	if len(stages) == 0 {
		return appTest{test: func(*field.View) bool { return false }}
	}
	s := stages[0]
	t := appTest{
		// After sets the same progress for both sides. Passed, which is optional, rules out a side that skipped the
		// stage because its flow ended.
		minProgress: field.After(s.Need),
		test:        func(v *field.View) bool { return s.Passed == nil || s.Passed(v) },
	}
	if len(stages) > 1 && stages[1].Need > s.Need {
		t.mayMatchLater = true
		t.lastProgress = stages[1].Need
	}
	return t
}

// beforeStage returns a test that holds for a side that has not reached stages[0].
func beforeStage(stages []field.Stage) appTest {
	return appTest{
		test: func(v *field.View) bool { return !v.Tx.Complete(v.Dir) && v.Tx.Progress(v.Dir) < stages[0].Need },
	}
}
