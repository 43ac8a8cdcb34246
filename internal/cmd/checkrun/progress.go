package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// progress lists the checks that have passed for the whole tree, so that a stopped run can continue.
type progress struct {
	file    string
	targets []string
}

func loadProgress(file string) (*progress, error) {
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return &progress{file: file, targets: strings.Fields(string(text))}, nil
}

func (p *progress) has(target string) bool { return slices.Contains(p.targets, target) }

// forget empties the list. The file follows at the next result.
func (p *progress) forget() { p.targets = nil }

// record notes a check's latest result. It replaces the file by renaming, so that a kill never leaves half a line.
func (p *progress) record(target string, passed bool) error {
	p.targets = slices.DeleteFunc(p.targets, func(other string) bool { return other == target })
	if passed {
		p.targets = append(p.targets, target)
	}
	if err := os.MkdirAll(filepath.Dir(p.file), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(p.file+".new", []byte(strings.Join(p.targets, "\n")+"\n"), 0o644); err != nil {
		return err
	}
	return os.Rename(p.file+".new", p.file)
}
