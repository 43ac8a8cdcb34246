package victorialogs

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/federation/task"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/resources"
)

const (
	socketName = "engine.sock"
	// DurabilityDelay is how long the engine (the VictoriaLogs child process) must keep running for an inserted row to
	// reach the disk. The row first waits up to child.BufferAge for its block to fill. The engine then holds it in
	// memory for up to two flush intervals. The remaining four seconds are for writing.
	DurabilityDelay = 15 * time.Second
	flushInterval   = 3 * time.Second
	// storageNodeFlushInterval replaces flushInterval on a dedicated storage node, which is a member of a VictoriaLogs
	// cluster. Rows do not wait there for a block to fill, but only one second in the engine's own buffer. The flush
	// interval can therefore be longer without exceeding DurabilityDelay.
	storageNodeFlushInterval = 5 * time.Second

	startTimeout    = 2 * time.Minute  // long, because after a crash the engine reads all data files of its storage
	stopTimeout     = 20 * time.Second // for the engine to write its buffered rows
	minRestartDelay = 100 * time.Millisecond
	maxRestartDelay = 3 * time.Second // so that the engine is back within 5 s of any crash
)

// process supervises one engine, and restarts it whenever it exits. The engine serves one storage, which is the
// directory that holds the events of one class.
type process struct {
	class             classConfig
	dir               string
	cfg               Config
	flags             []string      // engine flags in addition to the common ones
	diskFlushInterval time.Duration // interval at which the engine writes rows to disk
	log               *slog.Logger
	mu                sync.Mutex
	up                bool
	starts            uint64
	lastExitReason    string
	pid               int  // valid while up
	lowPriority       bool // the engine's CPU priority is lowered, because packet capture is under load
	disk              diskUsage
	quota             *quota        // limits the disk space of all the node's storages together
	usedBytes         *atomic.Int64 // this storage's use of the quota
	upChanged         chan struct{} // closed and replaced when up changes
	socket            string        // path by which the node dials the engine
	// dirFile is set if the socket's real path is too long to dial. socket then refers to the directory through this
	// file's descriptor, so the file must stay open.
	dirFile *os.File

	// volumeFree is the free space of the volume in bytes, regardless of the quota. It is 0 until it is first measured.
	volumeFree  int64
	throttle    writeThrottle
	droppedRows atomic.Uint64 // rows that the engine has dropped, according to the warnings in its log
	growth      growthCache
}

func newProcess(cfg Config, cls classConfig, dir string) *process {
	return &process{
		class:             cls,
		dir:               dir,
		cfg:               cfg,
		diskFlushInterval: flushInterval,
		log:               cfg.Logger.With("store", cls.name),
		upChanged:         make(chan struct{}),
	}
}

// generation returns how many times the engine has started, or 0 while it is down.
func (p *process) generation() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.up {
		return 0
	}
	return p.starts
}

func (p *process) fillState(s *State) {
	p.mu.Lock()
	defer p.mu.Unlock()
	s.Up = p.up
	s.Starts = p.starts
	s.LastExitReason = p.lastExitReason
	s.Dropped = p.droppedRows.Load()
	s.UsedFraction = p.disk.usedFraction()
	s.Free = p.disk.free
	s.Alarm = p.disk.alarm
}

func (p *process) waitReady(ctx context.Context) error {
	for {
		p.mu.Lock()
		up, changed := p.up, p.upChanged
		p.mu.Unlock()
		if up {
			return nil
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-changed:
		}
	}
}

// recordState records whether the engine is up, and wakes the callers of waitReady if that has changed. An empty
// exitReason keeps the previous one.
func (p *process) recordState(up bool, exitReason string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if up {
		p.starts++
	}
	if exitReason != "" {
		p.lastExitReason = exitReason
	}
	if p.up != up {
		p.up = up
		close(p.upChanged)
		p.upChanged = make(chan struct{})
	}
}

// address returns the path by which the node dials the engine's socket; see socketPath.
func (p *process) address() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.socket
}

// run starts the engine, and restarts it after each exit, until ctx ends.
func (p *process) run(ctx context.Context) {
	ctx, wg := task.WithContext(ctx)
	defer wg.Close()
	wg.Go(func() { p.watchDisk(ctx) })
	wg.Go(func() { p.runExpiry(ctx) })
	retry := task.Backoff{First: minRestartDelay, Max: maxRestartDelay}
	exitReason := ""
	for {
		// Before each start, let the caller repair the storage, given the reason for the last exit.
		if p.cfg.Repair != nil {
			p.cfg.Repair(ctx, p.dir, exitReason)
		}
		began := time.Now()
		err := p.runOnce(ctx)
		if ctx.Err() != nil {
			p.recordState(false, "")
			return
		}
		exitReason = err.Error()
		p.recordState(false, exitReason)
		p.log.Error("the event store's engine exited and is being restarted; unwritten events are replayed from the journal",
			"error", err)
		if time.Since(began) > time.Minute {
			retry.Reset()
		}
		if !retry.Wait(ctx) {
			return
		}
	}
}

// runOnce starts the engine and waits until it exits.
func (p *process) runOnce(ctx context.Context) error {
	if err := p.prepareDir(); err != nil {
		return err
	}
	machine := limits.Machine{Memory: int64(cmp.Or(p.cfg.MemoryBytes, resources.MachineMemory())), Cap: p.cfg.CapBytes}
	size := p.class.chooseEngineSize(machine, runtime.NumCPU())
	args := append(slices.Clone(p.cfg.Command[1:]), filepath.Join(p.dir, socketName),
		"-storageDataPath=data",
		// engineRetention is the longest retention that the engine accepts, because runExpiry deletes old data instead.
		"-retentionPeriod="+engineRetention,
		"-futureRetention="+engineRetention,
		"-memory.allowedBytes="+strconv.FormatInt(size.cacheBytes, 10),
		"-garbageBytes="+strconv.FormatInt(size.garbageBytes, 10),
		"-inmemoryDataFlushInterval="+p.diskFlushInterval.String(),
		"-storage.minFreeDiskSpaceBytes="+strconv.FormatInt(p.cfg.MinFree, 10),
		"-defaultMsgValue=-",      // the text that the engine stores as the message of a row that has none
		"-search.maxQueryLen=4MB", // the longest expansion of a search grows further when it is rewritten
		"-loggerFormat=json",
	)
	cmd := exec.Command(p.cfg.Command[0], append(args, p.flags...)...)
	cmd.Env = append(os.Environ(), "GOMEMLIMIT="+strconv.FormatInt(size.heapBytes, 10))
	if machine.Cap > 0 {
		cmd.Args = append(cmd.Args, "-capped")
		cmd.Env = append(cmd.Env, "GOMAXPROCS="+strconv.Itoa(size.cores))
	}
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return fmt.Errorf("make a pipe to the engine: %w", err)
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return fmt.Errorf("make a pipe from the engine: %w", err)
	}
	errorLog := &engineLog{log: p.log, dropped: &p.droppedRows}
	cmd.Stderr = errorLog
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start the engine: %w", err)
	}
	defer stdin.Close() // the engine exits when its stdin closes, so it also stops after a panic here
	exited := make(chan error, 1)
	ready := make(chan struct{})
	go func() {
		// The engine prints "ready" once it has opened its storage and is listening.
		line, _ := bufio.NewReader(io.LimitReader(stdout, 64)).ReadString('\n')
		if line == "ready\n" {
			close(ready)
		}
		exited <- errorLog.exitError(cmd.Wait())
	}()
	startTimer := time.NewTimer(startTimeout)
	defer startTimer.Stop()
	for {
		select {
		case <-ready:
			p.mu.Lock()
			p.pid = cmd.Process.Pid
			p.lowPriority = false
			p.mu.Unlock()
			p.recordState(true, "")
			p.log.Info("the event store's engine answers", "pid", cmd.Process.Pid)
			startTimer.Stop()
			ready = nil // a nil channel is never selected, so this case runs only once
		case <-startTimer.C:
			_ = cmd.Process.Kill() // the exit is reported on the exited channel
			p.log.Debug("the event store's engine was killed", "ended", <-exited)
			return fmt.Errorf("the engine did not open its storage within %s", startTimeout)
		case err := <-exited:
			return err
		case <-ctx.Done():
			// On a busy machine, an engine of the lowest priority would not get the time to write its rows.
			if err := p.setLowPriority(false); err != nil {
				p.log.Debug("the event store's engine keeps its low priority", "error", err)
			}
			_ = stdin.Close() // asks the engine to exit
			select {
			case err := <-exited:
				p.log.Debug("the event store's engine ended", "error", err)
			case <-time.After(stopTimeout):
				_ = cmd.Process.Kill()
				p.log.Error("the event store's engine did not end by itself and was killed", "after", stopTimeout,
					"ended", <-exited)
			}
			return nil
		}
	}
}

// prepareDir creates the storage's directory and determines the path of its socket.
func (p *process) prepareDir() error {
	if err := os.MkdirAll(p.dir, 0o700); err != nil {
		return fmt.Errorf("make the store's directory: %w", err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.socket != "" {
		return nil
	}
	var err error
	p.socket, p.dirFile, err = socketPath(p.dir)
	return err
}
