package child

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/VictoriaMetrics/VictoriaLogs/lib/logstorage"
	"golang.org/x/sync/semaphore"
)

// maxWriters limits the blocks that are written at once. Each takes about 10 MB meanwhile.
const maxWriters = 12

// rowStorage is the engine's storage.
type rowStorage interface {
	// addRows puts rows into one of the engine's buffers, which it writes when it is full or a second old.
	addRows(*logstorage.LogRows)
	// flush writes those buffers one after the other, which makes their rows searchable.
	flush()
}

// writerPool decodes, indexes and compresses blocks on several cores.
type writerPool struct {
	storage    rowStorage
	defaultMsg string
	size       int64
	slots      *semaphore.Weighted
	chunks     sync.Pool // *[chunkBytes]byte
	// idleRows holds the buffers of idle writers. The engine's own pool loses them whenever a writer changes cores, and
	// growing one again makes five times its size in garbage.
	idleRows chan *logstorage.LogRows

	flushMu    sync.Mutex
	needsFlush atomic.Bool
}

func newWriterPool(storage rowStorage, defaultMsg string, size int) *writerPool {
	p := &writerPool{storage: storage, defaultMsg: defaultMsg, size: int64(size), slots: semaphore.NewWeighted(int64(size))}
	p.idleRows = make(chan *logstorage.LogRows, size)
	p.chunks.New = func() any { return new([chunkBytes]byte) }
	return p
}

// startWrite waits for a free writer, and gives it the chunks of encoded rows.
func (p *writerPool) startWrite(chunks [][]byte) {
	_ = p.slots.Acquire(context.Background(), 1) // fails only when the context ends
	p.needsFlush.Store(true)
	go p.writeChunks(chunks)
}

func (p *writerPool) writeChunks(chunks [][]byte) {
	defer p.slots.Release(1)
	rows := p.takeRows()
	var row logstorage.InsertRow
	for _, chunk := range chunks {
		for rest := chunk; len(rest) > 0; {
			rest = decodeRow(&row, rest, p.defaultMsg)
			rows.MustAddInsertRow(&row)
		}
		if cap(chunk) == chunkBytes {
			p.chunks.Put((*[chunkBytes]byte)(chunk[:chunkBytes]))
		}
	}
	p.storage.addRows(rows)
	rows.ResetKeepSettings()
	p.idleRows <- rows // never blocks, because there are no more buffers than writers
}

func (p *writerPool) takeRows() *logstorage.LogRows {
	select {
	case rows := <-p.idleRows:
		return rows
	default:
		return logstorage.GetLogRows(nil, nil, nil, nil, p.defaultMsg)
	}
}

// releaseBuffers leaves the buffers of idle writers to the garbage collector.
func (p *writerPool) releaseBuffers() {
	for {
		select {
		case rows := <-p.idleRows:
			logstorage.PutLogRows(rows)
		default:
			return
		}
	}
}

// finishWrites returns when the rows of all earlier calls of startWrite are searchable.
func (p *writerPool) finishWrites() {
	p.flushMu.Lock()
	defer p.flushMu.Unlock()
	if !p.needsFlush.Swap(false) {
		return
	}
	_ = p.slots.Acquire(context.Background(), p.size) // fails only when the context ends
	p.slots.Release(p.size)
	p.storage.flush()
}
