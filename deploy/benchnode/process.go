//go:build linux

package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"fengsui/federation/task"
)

const (
	ticksPerSecond = 100              // unit of /proc/PID/stat on every Linux architecture that Go supports
	waitTimeout    = 10 * time.Minute // for every wait; Suricata may take minutes to compile its rules
)

// process is a running program that the benchmark measures.
type process struct {
	cmd     *exec.Cmd
	logPath string // path of the file with its output
	ended   chan struct{}
	err     error // valid once ended is closed
}

// start starts cmd with its output in a log file in dir.
func start(cmd *exec.Cmd, dir string) (*process, error) {
	log, err := os.CreateTemp(dir, "log")
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd.Stderr = log
	if cmd.Stdout == nil {
		cmd.Stdout = log
	}
	cmd.Env = append(cmd.Environ(), "FENGSUI_LANG=en", "LC_ALL=C")
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = time.Minute
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	p := &process{cmd: cmd, logPath: log.Name(), ended: make(chan struct{})}
	go func() { // stop and wait join this goroutine
		p.err = cmd.Wait()
		close(p.ended)
	}()
	return p, nil
}

func (p *process) readLog() string {
	text, _ := os.ReadFile(p.logPath) // an unreadable log counts as empty
	return string(text)
}

// failure wraps err with the command line and the last 500 bytes of the process's log.
func (p *process) failure(err error) error {
	logText := strings.TrimSpace(p.readLog())
	// A crash is followed by the stacks of all goroutines, so its cause is far from the end.
	const tailBytes, crashBytes = 500, 5000
	excerpt := logText[max(0, len(logText)-tailBytes):]
	for _, marker := range []string{"panic: ", "fatal error: "} {
		if i := strings.Index(logText, marker); i >= 0 {
			excerpt = logText[i:min(len(logText), i+crashBytes)]
		}
	}
	return fmt.Errorf("%s: %w; it said last: %s", strings.Join(p.cmd.Args, " "), err, excerpt)
}

// wait waits for the process to exit and returns its CPU seconds.
func (p *process) wait() (float64, error) {
	<-p.ended
	if p.err != nil {
		return 0, p.failure(p.err)
	}
	return p.finalCPU(), nil
}

// finalCPU returns the CPU seconds of a process that has exited.
func (p *process) finalCPU() float64 {
	return (p.cmd.ProcessState.UserTime() + p.cmd.ProcessState.SystemTime()).Seconds()
}

func (p *process) stop() {
	_ = p.cmd.Process.Signal(syscall.SIGTERM) // it may have exited already
	<-p.ended
}

// waitUntil polls until happened returns true. It fails if the process exits first.
func (p *process) waitUntil(
	ctx context.Context, description string, interval time.Duration, happened func() bool,
) error {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	for !happened() {
		select {
		case <-p.ended:
			if happened() {
				return nil
			}
			return p.failure(fmt.Errorf("it ended before %s", description))
		default:
		}
		if !task.Sleep(ctx, interval) {
			return p.failure(fmt.Errorf("wait for %s: %w", description, context.Cause(ctx)))
		}
	}
	return nil
}

// waitForLog waits until the process's log contains text. onPoll, if not nil, is called at each poll.
func (p *process) waitForLog(ctx context.Context, text string, onPoll func()) error {
	var lastSize int64
	return p.waitUntil(ctx, fmt.Sprintf("it said %q", text), 10*time.Millisecond, func() bool {
		if onPoll != nil {
			onPoll()
		}
		info, err := os.Stat(p.logPath)
		if err != nil || info.Size() == lastSize {
			return false
		}
		lastSize = info.Size()
		return strings.Contains(p.readLog(), text)
	})
}

// waitUntilIdle waits until the process and its children use almost no CPU.
func (p *process) waitUntilIdle(ctx context.Context) error {
	const interval, maxIdleCPUSeconds = 300 * time.Millisecond, 0.035
	last := -1.0 // negative, so that the first poll never counts as idle
	return p.waitUntil(ctx, "it was idle", interval, func() bool {
		total := p.totalCPU()
		used := total - last
		last = total
		return used < maxIdleCPUSeconds
	})
}

// cpu returns the CPU seconds of the process, and those of its running and exited children.
func (p *process) cpu() (own, children float64) { return processCPU(strconv.Itoa(p.cmd.Process.Pid)) }

// totalCPU returns the CPU seconds of the process and its children together.
func (p *process) totalCPU() float64 {
	own, children := p.cpu()
	return own + children
}

func processCPU(pid string) (own, children float64) {
	stat, _ := os.ReadFile("/proc/" + pid + "/stat") // an exited process is counted in its parent
	own, children = statCPU(stat)
	for _, child := range childrenOf(pid) {
		childOwn, descendants := processCPU(child)
		children += childOwn + descendants
	}
	return own, children
}

func childrenOf(pid string) (children []string) {
	lists, _ := filepath.Glob("/proc/" + pid + "/task/*/children")
	for _, list := range lists {
		pids, _ := os.ReadFile(list)
		children = append(children, strings.Fields(string(pids))...)
	}
	return children
}

// processMemory returns the resident bytes of a process and of its descendants. It excludes mapped files, whose pages
// the kernel can reclaim.
func processMemory(pid string) (own, children int64) {
	status, _ := os.ReadFile("/proc/" + pid + "/status") // an exited process uses no memory
	_, rest, _ := strings.Cut(string(status), "RssAnon:")
	_, _ = fmt.Sscan(rest, &own)
	for _, child := range childrenOf(pid) {
		childOwn, descendants := processMemory(child)
		children += childOwn + descendants
	}
	return own << 10, children // RssAnon is in KiB
}

// statCPU parses /proc/PID/stat. It returns the CPU seconds of the process itself (utime + stime), and those of its
// children that have exited (cutime + cstime).
func statCPU(stat []byte) (own, exitedChildren float64) {
	fields := bytes.Fields(stat[bytes.LastIndexByte(stat, ')')+1:]) // the command name may contain any character
	// utimeIndex is the index of utime among the fields after the command name. stime, cutime and cstime follow it.
	const utimeIndex = 11
	if len(fields) < utimeIndex+4 {
		return 0, 0
	}
	var ticks [4]float64
	for i := range ticks {
		ticks[i], _ = strconv.ParseFloat(string(fields[utimeIndex+i]), 64)
	}
	return (ticks[0] + ticks[1]) / ticksPerSecond, (ticks[2] + ticks[3]) / ticksPerSecond
}

// output runs a short command and returns its standard output.
func output(cmd *exec.Cmd) ([]byte, error) {
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %s", strings.Join(cmd.Args, " "), err, bytes.TrimSpace(stderr.Bytes()))
	}
	return out, nil
}

func runIPCommand(ctx context.Context, args ...string) error {
	_, err := output(exec.CommandContext(ctx, "ip", args...))
	return err
}

// lastNumber reads the number that follows the last occurrence of a label; 0 if there is none.
func lastNumber(text, label string) uint64 {
	at := strings.LastIndex(text, label)
	if at < 0 {
		return 0
	}
	rest := strings.TrimLeft(text[at+len(label):], " ")
	afterDigits := strings.TrimLeft(rest, "0123456789")
	n, _ := strconv.ParseUint(rest[:len(rest)-len(afterDigits)], 10, 64)
	return n
}
