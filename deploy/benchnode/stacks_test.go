//go:build linux

package main

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

const tableSource = `package table

func (t *Table) Add() {
	prepare()
	t.mu.Lock()
	if t.full {
		t.mu.Unlock()
		refuse()
		return
	}
	insert()
	go func() {
		notify()
	}()
	t.mu.Unlock()
	encode()
	shard.mu.Lock()
	defer shard.mu.Unlock()
	store()
}
`

func TestSamplesAreChargedToTheirGoroutineAndLocks(t *testing.T) {
	locks := newLockFinder(fstest.MapFS{"table/table.go": {Data: []byte(tableSource)}})
	cases := []struct{ call, function, wantLock string }{
		{"prepare", "table.Table.Add", ""},
		{"refuse", "table.Table.Add", ""},
		{"insert", "table.Table.Add", "table.Table.mu"},
		{"notify", "table.Table.Add.func1", ""},
		{"encode", "table.Table.Add", ""},
		{"store", "table.Table.Add", "table.shard.mu"},
	}
	for _, goroutine := range []stage{{serialStage, "table.run"}, {parallelStage, "sensor.observer.runWriter"}} {
		for _, c := range cases {
			before, _, _ := strings.Cut(tableSource, c.call)
			call := frame{c.function, "fengsui/table/table.go", strings.Count(before, "\n") + 1}
			want := []stage{goroutine}
			if c.wantLock != "" {
				want = append(want, stage{lockStage, c.wantLock})
			}
			got, err := listStages([]frame{{function: "task.Catch"}, {function: goroutine.name}, call}, locks)
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("at %s: got %v, %v; want %v", c.call, got, err, want)
			}
		}
	}
}
