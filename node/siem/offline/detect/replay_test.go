package detect

import (
	"context"
	"errors"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/signature"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
)

// load reads everything rules need and compiles them.
func load(s *settings) (*signature.Set, []signature.Refusal, error) { return loadNamed(s, nil) }

// Traffic runs captures through a rule set, in one worker. emit is called for each alert, in order.
func Traffic(
	ctx context.Context,
	set *signature.Set,
	pcaps []string,
	cfg pipeline.Config,
	emit func(*alert.Alert) error,
) (Summary, error) {
	var summary Summary
	var firstErr error
	eng := engine.New(&engine.Ruleset{Detectors: []engine.Detector{signature.NewDetector(set, &signature.Shared{})}})
	worker := eng.NewWorker(func(a *alert.Alert) {
		summary.Alerts++
		if err := emit(a); err != nil && firstErr == nil {
			firstErr = err
		}
	})
	cfg.Frames = eng.Frames // names the protocol records (frames) that the rules need the pipeline to extract
	pipe := pipeline.New(cfg, []pipeline.Inspector{worker}, nil /* sink */)
	begun := time.Now()
	for _, name := range pcaps {
		src := source.PcapFile(name, source.FileOptions{})
		err := pipe.Run(ctx, src)
		if src.Counters().Truncated > 0 {
			summary.Truncated = append(summary.Truncated, name)
		}
		if err != nil {
			firstErr = errors.Join(firstErr, err)
			break
		}
	}
	summary.addPipelineStats(cfg, pipe.Stats(), time.Since(begun))
	return summary, errors.Join(firstErr, ctx.Err())
}
