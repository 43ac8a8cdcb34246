package push

import (
	"errors"
	"fmt"
	"io"
	"net/netip"
	"sync"
	"time"

	"fengsui/capture/logs"
)

// These limit the requests in progress, in total and per address. Further requests are asked to retry later.
const (
	requestsMax        = 64
	requestsPerAddrMax = 8
	memoryMax          = 256 << 20
	memoryPerAddrMax   = 128 << 20
)

// usage is a number of requests and an amount of memory in bytes.
type usage struct{ requests, memory int }

func (u usage) plus(o usage) usage {
	return usage{requests: u.requests + o.requests, memory: u.memory + o.memory}
}

// limiter divides the server's capacity, so that no single address can use all of it.
type limiter struct {
	mu     sync.Mutex
	total  usage
	byAddr map[netip.Addr]usage
}

// reservation is the capacity that one request holds in a limiter.
type reservation struct {
	limiter *limiter
	addr    netip.Addr
	held    usage
}

func (re *reservation) acquire(delta usage) error {
	lim := re.limiter
	lim.mu.Lock()
	defer lim.mu.Unlock()
	total := lim.total.plus(delta)
	perAddr := lim.byAddr[re.addr].plus(delta)
	if total.requests > requestsMax || perAddr.requests > requestsPerAddrMax || total.memory > memoryMax ||
		perAddr.memory > memoryPerAddrMax {
		return logs.ErrFull
	}
	lim.total = total
	lim.byAddr[re.addr] = perAddr
	re.held = re.held.plus(delta)
	if perAddr == (usage{}) {
		delete(lim.byAddr, re.addr)
	}
	return nil
}

// reserveMemory reserves memory until the request ends. Call it before allocating the memory.
func (re *reservation) reserveMemory(bytes int) error {
	if bytes > memoryPerAddrMax-re.held.memory {
		return fmt.Errorf("%w: reading it takes more than %d MiB; send smaller batches", errTooLarge,
			memoryPerAddrMax>>20)
	}
	return re.acquire(usage{memory: bytes})
}

func (re *reservation) release() {
	_ = re.acquire(usage{requests: -re.held.requests, memory: -re.held.memory}) // releasing cannot exceed a limit
}

// A request is aborted when its body falls more than lagMax behind a rate of one byte per timePerByte.
const (
	timePerByte = time.Millisecond
	lagMax      = 15 * time.Second
)

// pacedBody enforces a minimum transfer rate on a request body. Only the time spent waiting for the sender counts.
type pacedBody struct {
	io.ReadCloser
	setDeadline   func(time.Time) error
	finalDeadline time.Time
	lag           time.Duration
	readErr       error // the error that truncated the body
	// done is set at the end of the body. Read then sets no more deadlines, because one would cancel the request while
	// its data is being written to disk.
	done bool
}

func (p *pacedBody) Read(b []byte) (int, error) {
	if p.done {
		return 0, io.EOF
	}
	began := time.Now()
	// The read may last until the lag reaches lagMax, but not beyond the final deadline. If setting the deadline fails,
	// the server's own deadline applies.
	_ = p.setDeadline(began.Add(min(lagMax-p.lag, p.finalDeadline.Sub(began))))
	n, err := p.ReadCloser.Read(b)
	// Waiting adds to the lag, and each byte received takes timePerByte off it.
	waited, earned := time.Since(began), time.Duration(n)*timePerByte
	p.lag = max(p.lag+waited-earned, 0)
	p.done = errors.Is(err, io.EOF)
	if err != nil && !p.done {
		p.readErr = err
	}
	return n, err
}
