package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// result describes the latest run of a target, which is one fuzz function. It is one line of the progress file.
type result struct {
	target
	Passed  bool  `json:"passed"`
	Seconds int   `json:"seconds"`
	Inputs  int64 `json:"inputs"`
}

// progress holds the results so far, and writes them to its file after every change.
type progress struct {
	file    string
	results map[target]result
}

func loadProgress(file string) (*progress, error) {
	p := &progress{file: file, results: map[target]result{}}
	content, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return p, nil
	}
	if err != nil {
		return nil, err
	}
	number := 0
	for line := range bytes.Lines(content) {
		number++
		var res result
		if err := json.Unmarshal(line, &res); err != nil {
			return nil, fmt.Errorf("%s:%d: %w; remove the line or the file", file, number, err)
		}
		p.results[res.target] = res
	}
	return p, nil
}

// hasPassed reports whether t passed its latest run, and that run lasted at least the given duration.
func (p *progress) hasPassed(t target, duration time.Duration) bool {
	res := p.results[t]
	return res.Passed && res.Seconds >= int(duration/time.Second)
}

func (p *progress) hasFailed(t target) bool {
	res, ran := p.results[t]
	return ran && !res.Passed
}

func (p *progress) record(res result) error {
	p.results[res.target] = res
	return p.save()
}

func (p *progress) forget(targets []target) error {
	for _, t := range targets {
		delete(p.results, t)
	}
	return p.save()
}

// save replaces the file by renaming, so that a kill never leaves half a line.
func (p *progress) save() error {
	byName := func(a, b result) int { return strings.Compare(a.String(), b.String()) }
	var content bytes.Buffer
	encoder := json.NewEncoder(&content)
	for _, res := range slices.SortedFunc(maps.Values(p.results), byName) {
		if err := encoder.Encode(res); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(filepath.Dir(p.file), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(p.file+".new", content.Bytes(), 0o644); err != nil {
		return err
	}
	return os.Rename(p.file+".new", p.file)
}
