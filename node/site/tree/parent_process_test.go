//go:build linux

package tree_test

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/pprof"
	"strings"
	"syscall"
	"testing"
	"time"

	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/config"
)

const (
	parentSite = "440000"
	parentWord = "be-the-parent" // as first argument, makes the test's program the parent node
)

func TestMain(m *testing.M) {
	if len(os.Args) == 4 && os.Args[1] == parentWord {
		if err := runParent(os.Args[2], os.Args[3]); err != nil {
			fmt.Fprintln(os.Stderr, "parent:", err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

func parentConfig(dir, addr string) config.Config {
	cfg := *config.Default()
	cfg.Site, cfg.Node, cfg.Name, cfg.Data, cfg.Listen = parentSite, "n1", "广东省", dir, addr
	cfg.Limits.FreeBytes = 16 << 20
	return cfg
}

// usage is what the parent's process has used since its start, and holds now.
type usage struct {
	CPU         time.Duration
	Allocations uint64
	Resident    int // bytes
	Goroutines  int
}

func ownUsage() (u usage, err error) {
	var r syscall.Rusage
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		return u, err
	}
	statm, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		return u, err
	}
	var size, pages int
	_, err = fmt.Sscan(string(statm), &size, &pages)
	return usage{
		time.Duration(r.Utime.Nano() + r.Stime.Nano()),
		m.Mallocs,
		pages * os.Getpagesize(),
		runtime.NumGoroutine(),
	}, err
}

// runParent runs a whole node, without an event store, until standard input ends. It answers each line with its usage.
func runParent(dir, addr string) error {
	cfg, log := parentConfig(dir, addr), slog.New(slog.NewTextHandler(os.Stderr,
		&slog.HandlerOptions{Level: slog.LevelWarn}))
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if err := node.Init(ctx, cfg, node.InitOptions{NoBuiltin: true, Logger: log}); err != nil {
		return err
	}
	return node.Run(ctx, cfg, node.Options{Logger: log, Version: "test", Ready: func() {
		go func() {
			defer cancel()
			if err := answerLines(); err != nil {
				log.Error("the test is not answered", "error", err)
			}
		}()
	}})
}

// answerLines takes a line that is not empty for the file name of a processor profile, which lasts until the next line.
func answerLines() error {
	stop := func() error { return nil }
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		u, err := ownUsage()
		if err = errors.Join(err, stop()); err != nil {
			return err
		}
		if stop = func() error { return nil }; lines.Text() != "" {
			if stop, err = startProfile(lines.Text()); err != nil {
				return err
			}
		}
		if err := json.NewEncoder(os.Stdout).Encode(u); err != nil {
			return err
		}
	}
	return stop()
}

// startProfile writes a heap profile too, when it is stopped.
func startProfile(name string) (stop func() error, err error) {
	cpu, err := os.Create(name + ".cpu")
	if err != nil {
		return nil, err
	}
	return func() error {
		pprof.StopCPUProfile()
		heap, err := os.Create(name + ".heap")
		if err != nil {
			return errors.Join(err, cpu.Close())
		}
		return errors.Join(pprof.WriteHeapProfile(heap), heap.Close(), cpu.Close())
	}, pprof.StartCPUProfile(cpu)
}

// parent is the test's end of the parent's process.
type parent struct {
	*api.Client
	t    *testing.T
	addr string
	in   io.Writer
	out  *json.Decoder
}

func startParent(t *testing.T) *parent {
	dir := must(os.MkdirTemp("", "fs"))(t) // the names of t.TempDir can be too long for a socket
	t.Cleanup(func() { os.RemoveAll(dir) })
	free := must(net.ListenPacket("udp", "127.0.0.1:0"))(t)
	cfg := parentConfig(filepath.Join(dir, "data"), free.LocalAddr().String())
	free.Close()

	log := must(os.Create(filepath.Join(dir, "log")))(t)
	defer log.Close()
	cmd := exec.Command(must(os.Executable())(t), parentWord, cfg.Data, cfg.Listen)
	cmd.Stderr = log
	in, out := must(cmd.StdinPipe())(t), must(cmd.StdoutPipe())(t)
	check(t, cmd.Start())
	p := &parent{Client: api.NewClient(cfg.Socket()), t: t, addr: cfg.Listen, in: in, out: json.NewDecoder(out)}
	t.Cleanup(func() {
		p.Close()
		in.Close()
		if err := cmd.Wait(); err != nil {
			t.Errorf("the parent ended with: %v", err)
		}
		if text, _ := os.ReadFile(log.Name()); t.Failed() {
			t.Logf("the end of the parent's log:\n%s", text[max(0, len(text)-8<<10):])
		}
	})
	p.usage("") // answered when the node is ready
	return p
}

// usage also ends the profile that is being taken, and begins one if it is given a name.
func (p *parent) usage(profile string) (u usage) {
	p.t.Helper()
	must(fmt.Fprintln(p.in, profile))(p.t)
	check(p.t, p.out.Decode(&u))
	return u
}

// counter reads a metric without labels.
func (p *parent) counter(name string) int {
	p.t.Helper()
	_, rest, _ := strings.Cut(string(must(p.Metrics(p.t.Context()))(p.t)), "\n"+name+" ")
	var value float64
	must(fmt.Sscan(rest, &value))(p.t)
	return int(value)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		check(t, err)
		return v
	}
}
