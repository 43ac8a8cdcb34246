// Command stepped is the program that TestThreeYears runs: fengsui with a clock that the test can step, and a signal
// that measures its heap.
package main

import (
	"bytes"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"runtime"
	"runtime/metrics"
	"runtime/pprof"
	"syscall"

	"fengsui/internal/testenv/shiftclock"
	"fengsui/node/cli"
)

func main() {
	if err := shiftclock.Install(); err != nil {
		log.Fatal(err)
	}
	requests := make(chan os.Signal, 1)
	signal.Notify(requests, syscall.SIGUSR2)
	go func() {
		for range requests {
			if err := writeHeap(); err != nil {
				log.Print(err)
			}
		}
	}()
	os.Exit(cli.Main(os.Args[1:], cli.SystemEnv()))
}

// writeHeap writes a heap profile to heap-PID.pprof, and then the live bytes and the number of goroutines to heap-PID.
func writeHeap() error {
	// The second collection empties the pools.
	runtime.GC()
	runtime.GC()
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	var profile bytes.Buffer
	if err := pprof.WriteHeapProfile(&profile); err != nil {
		return err
	}
	name := fmt.Sprintf("heap-%d", os.Getpid())
	return errors.Join(
		os.WriteFile(name+".pprof", profile.Bytes(), 0o600),
		os.WriteFile(name, fmt.Appendln(nil, live[0].Value.Uint64(), runtime.NumGoroutine()), 0o600),
	)
}
