//go:build linux

package main

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/google/pprof/profile"
)

// stage is a goroutine, a set of like goroutines, or a lock.
type stage struct {
	kind stageKind
	name string
}

type stageKind string

const (
	serialStage   stageKind = "one goroutine"
	parallelStage stageKind = "many goroutines"
	lockStage     stageKind = "under a lock"
)

// frame is one call in a stack.
type frame struct {
	function, file string
	line           int
}

// parallelFunctions begin the goroutines of which a larger machine runs more. Every other goroutine counts as serial.
var parallelFunctions = []string{
	"sensor.Sensor.runReplay", // a live interface has a worker for each queue
	"sensor.observer.runWriter",
	"victorialogs.client.insertRange",
	"child.writerPool.writeChunks",
	"lwwstore.untypedCollection.prepareRange",
	"query.Hub.askOwnSite", // one for each search
	"http.conn.serve",
	"http.persistConn.writeLoop",
	"logstorage.", // the engine's own pools for flushes, merges and searches
	"runtime.gcBgMarkWorker",
	"runtime.mcall",
}

var (
	// wrapperPattern matches the functions that only start other functions.
	wrapperPattern  = regexp.MustCompile(`^(sync|task|lifecycle|background|errgroup)\.|\.(func|gowrap)\d|-range\d`)
	typeListPattern = regexp.MustCompile(`\[.*\]`)
)

// listFrames returns the stack of a sample, the outermost call first.
func listFrames(sample *profile.Sample) (frames []frame) {
	for _, location := range sample.Location {
		for _, line := range location.Line {
			name := path.Base(typeListPattern.ReplaceAllString(line.Function.Name, ""))
			name = strings.NewReplacer("(*", "", ")", "").Replace(name)
			frames = append(frames, frame{function: name, file: line.Function.Filename, line: int(line.Line)})
		}
	}
	slices.Reverse(frames)
	return frames
}

// listStages returns the goroutine of a stack, and the locks that it holds.
func listStages(frames []frame, locks *lockFinder) ([]stage, error) {
	if len(frames) == 0 {
		return nil, nil
	}
	first := max(0, slices.IndexFunc(frames, func(f frame) bool { return !wrapperPattern.MatchString(f.function) }))
	goroutine := stage{serialStage, frames[first].function}
	if slices.ContainsFunc(parallelFunctions, func(prefix string) bool { return strings.HasPrefix(goroutine.name, prefix) }) {
		goroutine.kind = parallelStage
	}
	stages := []stage{goroutine}
	for _, f := range frames {
		names, err := locks.findHeld(f)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if lock := (stage{lockStage, name}); !slices.Contains(stages, lock) {
				stages = append(stages, lock)
			}
		}
	}
	return stages, nil
}
