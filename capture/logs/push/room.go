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

// What the requests that are being read may take together, and those of one address. The others are told to come back.
const (
	requestsMax        = 64
	requestsPerAddrMax = 8
	memoryMax          = 256 << 20
	memoryPerAddrMax   = 128 << 20
)

// usage is a part of the room.
type usage struct{ requests, memory int }

func (u usage) plus(o usage) usage { return usage{u.requests + o.requests, u.memory + o.memory} }

// limiter shares the server out, so that no address can take all of it.
type limiter struct {
	mu     sync.Mutex
	total  usage
	byAddr map[netip.Addr]usage
}

// reservation is what one request has of the room.
type reservation struct {
	limiter *limiter
	addr    netip.Addr
	held    usage
}

func (re *reservation) acquire(delta usage) error {
	r := re.limiter
	r.mu.Lock()
	defer r.mu.Unlock()
	total, perAddr := r.total.plus(delta), r.byAddr[re.addr].plus(delta)
	if total.requests > requestsMax || perAddr.requests > requestsPerAddrMax || total.memory > memoryMax || perAddr.memory > memoryPerAddrMax {
		return logs.ErrFull
	}
	r.total, r.byAddr[re.addr], re.held = total, perAddr, re.held.plus(delta)
	if perAddr == (usage{}) {
		delete(r.byAddr, re.addr)
	}
	return nil
}

// reserveMemory books memory until the request ends. It is called before the memory is taken.
func (re *reservation) reserveMemory(bytes int) error {
	if bytes > memoryPerAddrMax-re.held.memory {
		return fmt.Errorf("%w: reading it takes more than %d MiB; send smaller batches", errTooLarge, memoryPerAddrMax>>20)
	}
	return re.acquire(usage{memory: bytes})
}

func (re *reservation) release() {
	_ = re.acquire(usage{-re.held.requests, -re.held.memory}) // less always fits
}

// A body keeps its seat while it is no more than lagMax behind a byte every timePerByte.
const (
	timePerByte = time.Millisecond
	lagMax      = 15 * time.Second
)

// pacedBody is a body that must keep coming. Only the time spent waiting for the sender counts against it.
type pacedBody struct {
	io.ReadCloser
	setDeadline func(time.Time) error
	end         time.Time
	lag         time.Duration
	readErr     error // why the body did not arrive whole
	done        bool  // a deadline set after the last byte would cancel the request while it waits for the disk
}

func (p *pacedBody) Read(b []byte) (int, error) {
	if p.done {
		return 0, io.EOF
	}
	began := time.Now()
	_ = p.setDeadline(began.Add(min(lagMax-p.lag, p.end.Sub(began)))) // where it fails the server's own stays
	n, err := p.ReadCloser.Read(b)
	p.lag, p.done = max(p.lag+time.Since(began)-time.Duration(n)*timePerByte, 0), errors.Is(err, io.EOF)
	if err != nil && !p.done {
		p.readErr = err
	}
	return n, err
}
