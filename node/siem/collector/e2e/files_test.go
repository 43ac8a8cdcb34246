package e2e_test

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
	"time"
)

// KILL_SEEDS sets the number of seeds.
func TestFilesThroughKills(t *testing.T) {
	binary := program(t)
	seeds, _ := strconv.Atoi(os.Getenv("KILL_SEEDS"))
	for seed := range cmp.Or(seeds, 1) {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			rotateAndKill(t, binary, rand.New(rand.NewPCG(uint64(seed), 1)))
		})
	}
}

func rotateAndKill(t *testing.T, binary string, random *rand.Rand) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	add := func(path string, text []byte) {
		f, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
		must(err)
		_, err = f.Write(text)
		must(errors.Join(err, f.Close()))
	}
	data, log := filepath.Join(t.TempDir(), "node"), filepath.Join(t.TempDir(), "a.log")
	must(exec.Command(binary, "node", "init", "--data", data, "--site", "440000", "--node", "n1", "--listen",
		"127.0.0.1:0").Run())
	add(filepath.Join(data, "fengsui.yaml"),
		fmt.Appendf(nil, "\ninputs:\n  - {type: file, paths: [%s], every: 20ms}\n", log))
	lines := 0
	grow := func(n int) {
		var text []byte
		for range n {
			text = fmt.Appendf(text, "numbered %d.\n", lines)
			lines++
		}
		add(log, text)
	}
	stored := func(want int) (found [][]byte) {
		wait(t, "stored lines", func() error {
			out, err := exec.Command(binary, "store", "tail", "--data", data, "--last", "1000000", "--stop",
				"--json").Output()
			found = regexp.MustCompile(`"event.original":"numbered \d+\.`).FindAll(out, -1)
			if err == nil && len(found) < want {
				err = fmt.Errorf("%d of %d", len(found), want)
			}
			return err
		})
		return found
	}
	for round := range 3 {
		grow(1)
		cmd := exec.Command(binary, "node", "run", "--data", data)
		run(t, "node", cmd)
		stored(lines)
		grow(20000)
		<-time.After(time.Duration(20+random.IntN(80)) * time.Millisecond) // the kill falls into the reading
		must(cmd.Process.Kill())
		_ = cmd.Wait() // killed
		text, err := os.ReadFile(log)
		must(err)
		rotated := fmt.Sprintf("%s-2026010%d", log, round+1)
		switch (round + random.IntN(2)) % 3 {
		case 0:
			must(os.Rename(log, rotated))
		case 1:
			add(rotated, text)
			must(os.Truncate(log, 0))
		default:
			var packed bytes.Buffer
			w := gzip.NewWriter(&packed)
			_, err = w.Write(text)
			must(errors.Join(err, w.Close()))
			add(rotated+".gz", packed.Bytes())
			must(os.Truncate(log, 0))
		}
	}
	grow(1)
	run(t, "node", exec.Command(binary, "node", "run", "--data", data))
	stored(lines)
	grow(1)
	found, different := stored(lines), map[string]bool{}
	for _, line := range found {
		different[string(line)] = true
	}
	if len(found) != lines || len(different) != lines {
		t.Errorf("%d lines were written; %d are stored, %d of them different", lines, len(found), len(different))
	}
}
