package child

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/VictoriaMetrics/VictoriaLogs/lib/logstorage"

	"fengsui/node/storage/victorialogs/cluster"
)

// partLog records what a blockBuffer stores.
type partLog struct {
	mu    sync.Mutex
	parts []map[string]int // size by stream, as the engine counts
	rows  []string

	flushedRows int
	gate        chan struct{} // if set, writes wait until it is closed
}

func (l *partLog) flush() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.flushedRows = len(l.rows)
}

func (l *partLog) addRows(rows *logstorage.LogRows) {
	if l.gate != nil {
		<-l.gate
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	part := map[string]int{}
	rows.ForEachRow(func(_ uint64, r *logstorage.InsertRow) {
		part[strings.Clone(r.Fields[1].Value)] += logstorage.EstimatedJSONRowLen(r.Fields)
		l.rows = append(l.rows, fmt.Sprint(r.Fields[0].Value, " ", r.Fields[1].Value, " ", r.Timestamp))
	})
	l.parts = append(l.parts, part)
}

func (l *partLog) counts() (parts, rows int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.parts), len(l.rows)
}

func appendRow(body []byte, stream string, number, size int) []byte {
	tags := logstorage.GetStreamTags()
	defer logstorage.PutStreamTags(tags)
	tags.Add("dataset", stream)
	row := logstorage.InsertRow{
		StreamTagsCanonical: string(tags.MarshalCanonical(nil)), Timestamp: int64(number),
		Fields: []logstorage.Field{{Name: "dataset", Value: stream}, {Name: "text", Value: strings.Repeat("x", size)}},
	}
	return row.Marshal(body)
}

func TestBusyStreamsAreStoredInFullBlocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log partLog
		b := newBlockBuffer(newWriterPool(&log, "-", 2), BufferAge)
		var want []string
		for request := range 30 { // three times BufferAge
			var body []byte
			for i := range 100 {
				stream, size := []string{"flow", "dns"}[i%2], 10_000
				if i == 99 {
					stream, size = "rare", 2*chunkBytes
				}
				body = appendRow(body, stream, request*100+i, size)
				want = append(want, fmt.Sprint("- ", stream, " ", request*100+i))
			}
			if err := b.add(body, false); err != nil {
				t.Fatal(err)
			}
			clear(body) // the caller's again
			<-time.After(BufferAge / 10)
		}
		synctest.Wait()
		rare := 0
		for _, part := range log.parts {
			if part["rare"] > 0 {
				rare++
			}
			for _, stream := range []string{"flow", "dns"} {
				if size := part[stream]; size > 0 && (len(part) > 1 || size < blockBytes || size > blockBytes+10_100) {
					t.Errorf("a part is not one full block: %v", part)
				}
			}
		}
		if rare < 2 || rare > 3 {
			t.Errorf("the quiet stream is in %d parts, want one in each BufferAge", rare)
		}
		b.close()
		slices.Sort(want)
		if slices.Sort(log.rows); !slices.Equal(log.rows, want) {
			t.Errorf("%d rows were stored, of %d, or others", len(log.rows), len(want))
		}
		if err := b.add(appendRow(nil, "flow", 1, 1), false); !errors.Is(err, errClosed) || b.bufferedBytes != 0 {
			t.Errorf("after close: %v, %d bytes held", err, b.bufferedBytes)
		}
	})
}

func TestNoRowWaitsLongerThanTheBufferAge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log partLog
		b := newBlockBuffer(newWriterPool(&log, "-", 2), BufferAge)
		add := func(stream string, sizes ...int) {
			for _, size := range sizes {
				if err := b.add(appendRow(nil, stream, 1, size), false); err != nil {
					t.Fatal(err)
				}
			}
		}
		after := func(d time.Duration, want int) {
			t.Helper()
			<-time.After(d)
			synctest.Wait()
			if _, rows := log.counts(); rows != want {
				t.Fatalf("%d rows stored, want %d", rows, want)
			}
		}
		add("quiet", 1)
		after(BufferAge/2, 0)
		add("busy", blockBytes/2, blockBytes/2, 1)
		after(0, 2)
		after(BufferAge/2, 3)
		after(BufferAge/2, 4)
		add("quiet", 1) // the timer had stopped
		after(BufferAge, 5)
		add("quiet", 1)
		b.flush()
		after(0, 6)
	})
}

func TestASearchFindsRowsThatAreASecondOld(t *testing.T) {
	for _, path := range []string{"/select/logsql/query", "/select/logsql/hits", "/internal/select/query"} {
		synctest.Test(t, func(t *testing.T) {
			var log partLog
			b := newBlockBuffer(newWriterPool(&log, "-", 2), BufferAge)
			defer b.close()
			found := 0
			h := withBlocks(b, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { found = log.flushedRows }))
			ask := func(path string, want int) {
				t.Helper()
				if h.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, path, nil)); found != want {
					t.Errorf("%s found %d rows, want %d", path, found, want)
				}
			}
			if err := b.add(appendRow(nil, "flow", 1, 1), false); err != nil {
				t.Fatal(err)
			}
			ask(path, 0)
			<-time.After(time.Second)
			ask("/metrics", 0)
			ask(path, 1)
		})
	}
}

func TestAnOrderedFullBlockOvertakesNoRow(t *testing.T) {
	for ordered, want := range map[bool]int{false: 2, true: 3} {
		var log partLog
		b := newBlockBuffer(newWriterPool(&log, "-", 2), time.Hour)
		body := appendRow(appendRow(appendRow(nil, "quiet", 1, 1), "busy", 2, blockBytes/2), "busy", 3, blockBytes/2)
		if err := b.add(appendRow(body, "quiet", 4, 1), ordered); err != nil {
			t.Fatal(err)
		}
		if !ordered {
			b.writers.finishWrites()
		}
		if rows := log.flushedRows; rows != want {
			t.Errorf("ordered %t: %d rows stored, want %d", ordered, rows, want)
		}
		b.close()
	}
}

func TestManyStreamsStayWithinTheMemoryLimit(t *testing.T) {
	var log partLog
	b := newBlockBuffer(newWriterPool(&log, "-", 2), time.Hour)
	const streams = 2 * maxBufferedBytes / chunkBytes
	for i := range streams {
		if err := b.add(appendRow(nil, strconv.Itoa(i), i, 1),
			false); err != nil || b.bufferedBytes > maxBufferedBytes {
			t.Fatalf("stream %d: %v, %d bytes held", i, err, b.bufferedBytes)
		}
	}
	b.close()
	if parts, rows := log.counts(); rows != streams || parts != 2 {
		t.Errorf("%d rows in %d parts, want %d in 2", rows, parts, streams)
	}
}

func TestAMalformedRowIsRefusedByNumber(t *testing.T) {
	var log partLog
	b := newBlockBuffer(newWriterPool(&log, "-", 2), time.Hour)
	body := appendRow(appendRow(nil, "flow", 1, 10), "flow", 2, 10)
	if err := b.add(body[:len(body)-1], false); err == nil || !strings.Contains(err.Error(), "row 1") {
		t.Errorf("a request that is cut off: %v", err)
	}
	b.close()
	if !slices.Equal(log.rows, []string{"- flow 1"}) {
		t.Errorf("stored: %v", log.rows)
	}
}

func TestBlocksAreWrittenSideBySideAndASearchWaitsForThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const writers = 3
		log := partLog{gate: make(chan struct{})}
		b := newBlockBuffer(newWriterPool(&log, "-", writers), BufferAge)
		defer b.close()
		block := appendRow(appendRow(nil, "flow", 1, blockBytes/2), "flow", 2, blockBytes/2)
		for range writers {
			if err := b.add(block, false); err != nil {
				t.Fatal(err)
			}
		}
		found := make(chan int, 1)
		go func() {
			b.beforeSearch()
			found <- log.flushedRows
		}()
		synctest.Wait()
		added := make(chan error, 1)
		go func() { added <- b.add(block, false) }()
		synctest.Wait()
		if len(found)+len(added) > 0 {
			t.Errorf("got %d searches and %d further blocks while all writers are busy, want none", len(found), len(added))
		}
		close(log.gate)
		if rows, err := <-found, <-added; rows < 2*writers || err != nil {
			t.Errorf("got %d searchable rows and %v, want at least %d", rows, err, 2*writers)
		}
	})
}

func TestAFullBlockIsFlushedWithinTheBufferAgeOfItsFirstRow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log partLog
		b := newBlockBuffer(newWriterPool(&log, "-", 2), BufferAge)
		defer b.close()
		for number := range 2 {
			if err := b.add(appendRow(nil, "flow", number, blockBytes/2), false); err != nil {
				t.Fatal(err)
			}
			<-time.After(BufferAge / 2)
		}
		synctest.Wait()
		if log.flushedRows != 2 {
			t.Errorf("got %d flushed rows, want 2", log.flushedRows)
		}
	})
}

func TestASearchThatMayLagSparesOnlyABusyEngine(t *testing.T) {
	for _, test := range []struct {
		mayLag          string
		rowBytes, found int
	}{
		{mayLag: "1", rowBytes: 100, found: 1},
		{mayLag: "1", rowBytes: blockBytes / 2, found: 0},
		{mayLag: "", rowBytes: blockBytes / 2, found: 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			var log partLog
			b := newBlockBuffer(newWriterPool(&log, "-", 2), BufferAge)
			defer b.close()
			if err := b.add(appendRow(nil, "flow", 1, test.rowBytes), false); err != nil {
				t.Fatal(err)
			}
			<-time.After(maxSearchLag)
			request := httptest.NewRequest(http.MethodPost, "/select/logsql/query", nil)
			request.Header.Set(cluster.MayLagHeader, test.mayLag)
			withBlocks(b, http.NotFoundHandler()).ServeHTTP(httptest.NewRecorder(), request)
			if log.flushedRows != test.found {
				t.Errorf("%+v: %d rows are searchable", test, log.flushedRows)
			}
		})
	}
}
