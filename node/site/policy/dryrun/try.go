package dryrun

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/signature"
	"fengsui/capture/budget"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
	"fengsui/node/api"
)

// Resource limits of one trial.
const (
	captureBytesMax = 8 << 20
	memoryMax       = 64 << 20 // for streams and transactions
	timeMax         = 10 * time.Second
	hitsMax         = 200
)

// Try runs a draft of a rule, and the previous version of that rule, over a capture. It returns the packets that each
// version matched, and the cost of evaluating the draft.
func (ru *Runner) Try(ctx context.Context, r api.TrialRequest) (out api.Trial, err error) {
	if !ru.running.TryLock() {
		return out, api.Problemf(api.CodeBusy, "try again in a few seconds",
			"another dry run is in progress on this node")
	}
	defer ru.running.Unlock()
	// Refusal returns the draft's first error, or nil if it has none.
	if err := ru.Refusal(r.Text); err != nil {
		return out, err
	}
	capture, err := decompressCapture(r.Capture)
	if err != nil {
		return out, err
	}
	// An explainer is an inspector that records where one rule matches, and why it fails elsewhere.
	set, draftExplainer, err := ru.compileWithExplainer(r.Text)
	if err != nil {
		return out, err
	}
	// The profiler runs the draft a second time, only to measure its cost. Its alerts are discarded.
	profiler := signature.NewWorker(set, &signature.Shared{}, func(*alert.Alert) {})
	profiler.Profile(true)
	inspectors := []pipeline.Inspector{draftExplainer, profiler}
	_, previousExplainer, err := ru.compileWithExplainer(r.Previous)
	if err == nil { // otherwise there was no previous version, or it was refused, so it matched nothing
		inspectors = append(inspectors, previousExplainer)
	}

	ctx, cancel := context.WithTimeout(ctx, timeMax)
	defer cancel()
	src := source.PcapBytes("the capture", capture)
	// Accept flows in midstream, because excerpts seldom begin with a handshake. The repairs compensate for capture
	// faults that mirror ports and NIC offloading cause, as a node does by default.
	cfg := pipeline.Config{
		IgnoreChecksums: true,
		Midstream:       true,
		Repairs:         pipeline.AllRepairs(),
		Budget:          budget.New(memoryMax),
	}
	if err := pipeline.New(cfg, inspectors, nil).Run(ctx, src); err != nil {
		return out, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	// Cut means that the result is truncated, here by the time limit.
	out = api.Trial{Packets: src.Counters().Frames, Cut: ctx.Err() != nil, Hits: []api.TrialHit{}}
	profiler.EachCost(func(_ *signature.Meta, c signature.Cost) {
		out.Checks = out.Checks + c.Checks
		out.Matches = out.Matches + c.Matches
		out.Time = out.Time + c.Time
	})
	addHits(&out, draftExplainer, func(h *api.TrialHit) { h.DraftMatched = true })
	if len(out.Hits) == 0 {
		out.Miss = missReason(draftExplainer.Explain())
	}
	if previousExplainer != nil {
		addHits(&out, previousExplainer, func(h *api.TrialHit) { h.PreviousMatched = true })
	}
	slices.SortStableFunc(out.Hits, func(a, b api.TrialHit) int { return cmp.Compare(a.Packet, b.Packet) })
	if len(out.Hits) > hitsMax {
		out.Hits = out.Hits[:hitsMax]
		out.Cut = true
	}
	return out, nil
}

// compileWithExplainer compiles the text of one rule. It also returns an explainer for the rule.
func (ru *Runner) compileWithExplainer(text string) (*signature.Set, *signature.Explainer, error) {
	var gid, sid uint32
	set, _ := signature.Compile(sources(text), ru.CurrentOptions()) // the explainer reports the same errors
	// The set has only this one rule. Get its IDs, by which the explainer selects it.
	set.Rules(func(m *signature.Meta) {
		gid = m.GID
		sid = m.SID
	})
	e, err := signature.NewExplainer(sources(text), ru.CurrentOptions(), gid, sid)
	return set, e, err
}

func decompressCapture(capture []byte) ([]byte, error) {
	if z, err := gzip.NewReader(bytes.NewReader(capture)); err == nil {
		capture, err = io.ReadAll(io.LimitReader(z, captureBytesMax+1))
		if err != nil {
			return nil, api.Problemf(api.CodeBadRequest, "", "the capture is damaged gzip: %v", err)
		}
	}
	if len(capture) > captureBytesMax {
		return nil, api.Problemf(api.CodeTooLarge, "cut out the flows that matter, or use: fengsui rules explain",
			"the capture is over %d MiB", captureBytesMax>>20)
	}
	return capture, nil
}

// addHits adds the hits of one version of the rule to t. It calls setVersionFlag on each hit, to record which version
// matched. A hit that both versions have stays one row. t.Cut is set if the hits are incomplete.
func addHits(t *api.Trial, e *signature.Explainer, setVersionFlag func(*api.TrialHit)) {
	hits, complete := e.Hits()
	t.Cut = t.Cut || !complete
	for _, attempt := range hits {
		h := api.TrialHit{Packet: attempt.Packet, Src: attempt.Src.String(), Dest: attempt.Dst.String()}
		i := slices.IndexFunc(t.Hits, func(hit api.TrialHit) bool {
			return hit.Packet == h.Packet && hit.Src == h.Src && hit.Dest == h.Dest
		})
		if i < 0 {
			for _, step := range attempt.Steps {
				// Each step is the evaluation of one keyword, and step.Mark is the range of step.Data that it matched.
				// Keep the longest match, which is the most informative. Lead and Trail are the bytes before and after
				// that match.
				if from, to := step.Mark[0], min(step.Mark[1], len(step.Data)); to-from > len(h.Matched) {
					h.Lead = printable(step.Data[:from])
					h.Matched = printable(step.Data[from:to])
					h.Trail = printable(step.Data[to:])
				}
			}
			i = len(t.Hits)
			t.Hits = append(t.Hits, h)
		}
		setVersionFlag(&t.Hits[i])
	}
}

// missReason explains why a rule did not match. An attempt is one evaluation of the rule on a packet, and the attempts
// that got furthest come first. missReason returns the step at which the best attempt stopped. If no attempt has steps,
// it returns the most frequent reason why the rule's header did not match (Misfits).
func missReason(explanation *signature.Explanation) string {
	for _, a := range explanation.Attempts {
		if n := len(a.Steps); n > 0 {
			return fmt.Sprintf("packet %d: %s: %s", a.Packet, a.Steps[n-1].What, a.Steps[n-1].Detail)
		}
	}
	if len(explanation.Misfits) > 0 {
		return explanation.Misfits[0].Reason
	}
	return ""
}

func printable(data []byte) string {
	out := bytes.Clone(data)
	for i, c := range out {
		if c < ' ' || c > '~' {
			out[i] = '.'
		}
	}
	return string(out)
}
