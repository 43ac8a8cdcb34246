package sqltable

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"fengsui/internal/chinatime"
)

func formatDigest(n int) string {
	return fmt.Sprintf("'%.12x'", sha256.Sum256([]byte(strconv.Itoa(n))))
}

func TestALateRowIsFetched(t *testing.T) {
	for columnType, format := range map[string]func(int) string{
		"integer": strconv.Itoa, "datetime": formatTimes(time.DateTime, time.Second), "text": formatTimes(time.DateTime, time.Second),
	} {
		for _, late := range []time.Duration{time.Minute, 3 * time.Hour} {
			tr := newTrail(t, SQLite, openSQLite(t), columnType)
			tr.config.Late = late
			tr.insert(1, 10, format)
			tr.insert(12, 3*numberOverlap, format)
			tr.restart()
			tr.check("first read")
			tr.check("an hour later")
			tr.insert(11, 11, format)
			tr.check(fmt.Sprintf("a late %s within %v", columnType, late))
			tr.checkMissed(0)
		}
	}
}

func TestLateRowsAreFetchedFromAnyBlockOfTheHistory(t *testing.T) {
	const rows = 4 * minBlockRows
	format := formatTimes(time.DateTime, time.Second)
	tr := newTrail(t, SQLite, openSQLite(t), "datetime")
	tr.insert(1, rows, format)
	tr.restart()
	tr.check("first read")
	for _, n := range []int{rows - 300, 2 * minBlockRows, -5, minBlockRows + 1} {
		tr.insert(n, n+1, format)
		tr.restart()
		tr.check(fmt.Sprint("late rows at ", n))
		tr.checkMissed(0)
		if got := len(tr.reader.position.Rows); n == rows-300 && got > minBlockRows+100 {
			t.Errorf("the last pass has read %d rows, want only one block", got)
		}
		tr.check("nothing new")
	}
	// Another node has the position, but not the full blocks.
	for _, ref := range tr.reader.position.History.Full {
		if err := tr.in.Keep(ref.formatKey(), []byte("{}")); err != nil {
			t.Fatal(err)
		}
	}
	tr.insert(rows-100, rows-100, format)
	tr.server.Exec(t, "INSERT INTO trail VALUES ("+format(7)+", 0)")
	tr.check("without the full blocks")
	tr.checkMissed(1)
}

func TestSQLiteStampsItsRowsInUTC(t *testing.T) {
	for columnType, want := range map[string]bool{
		"datetime DEFAULT CURRENT_TIMESTAMP": true, "text DEFAULT (datetime('now'))": true, "datetime": false,
		"datetime DEFAULT (datetime('now', 'localtime'))": false, "text DEFAULT (datetime('now', '+8 hours'))": false,
	} {
		tr := newTrail(t, SQLite, openSQLite(t), columnType)
		tr.restart()
		tr.reader.sender.Zone = nil
		tr.reader.zone = chinatime.Zone()
		if err := tr.reader.connect(t.Context()); err != nil || (tr.reader.zone == time.UTC) != want {
			t.Errorf("%s: got the zone %v and %v, want UTC: %t", columnType, tr.reader.zone, err, want)
		}
	}
}

func TestRowsThatAreMissedDuringAStopAreShownForADay(t *testing.T) {
	tr := newTrail(t, SQLite, openSQLite(t), "datetime")
	tr.insert(1, 500, formatTimes(time.DateTime, time.Second))
	tr.restart()
	tr.check("first read")
	tr.reader.position.History = history{} // as release 0.7.0 has left it
	tr.reader.hasChanges = true
	tr.check("without a history")
	tr.server.Exec(t, "INSERT INTO trail VALUES ('2020-01-01 00:00:00', 0), ('2020-01-01 00:00:00', 0)")
	for range 2 {
		clear(tr.gaps)
		tr.restart()
		tr.check("after a restart")
		tr.checkMissed(2)
	}
	tr.now = tr.now.Add(missedRowsShownFor)
	tr.check("a day later")
	tr.checkMissed(0)
}

func TestATableThatIsEmptiedAndFilledBetweenTwoPassesIsRead(t *testing.T) {
	tr := newTrail(t, SQLite, openSQLite(t), "integer")
	tr.insert(1, 2*numberOverlap, strconv.Itoa)
	tr.restart()
	tr.check("first read")
	tr.check("nothing new")
	tr.server.Exec(t, "DELETE FROM trail", "INSERT INTO trail VALUES (1, 0), (2, 0), (3, 0)")
	tr.inserted[0] = 3
	tr.check("second read")
	tr.checkMissed(0)
}

func TestANumberMayBeCommittedLateInABacklog(t *testing.T) {
	tr := newTrail(t, SQLite, openSQLite(t), "integer primary key")
	tr.insert(1, 10, strconv.Itoa)
	tr.insert(12, backlogRows+2*maxRowsPerQuery, strconv.Itoa)
	tr.restart()
	tr.checkAtOnce("the backlog")
	tr.insert(11, 11, strconv.Itoa)
	tr.checkAtOnce("the late row")
}

func TestOnlyTextThatGrowsGetsTheShortOverlap(t *testing.T) {
	for name, format := range map[string]func(int) string{"growing": formatAs("'k%012d'"), "random": formatDigest} {
		tr := newTrail(t, SQLite, openSQLite(t), "text")
		tr.insert(1, 300, format)
		tr.restart()
		tr.check("first read")
		if got := tr.reader.position.RowsAtEnd; got != 0 {
			t.Errorf("%s: got %d rows at the end after the first read, want 0", name, got)
		}
		tr.insert(301, 300+minRowsAtEnd, format)
		tr.check("second read")
		if got := tr.reader.position.RowsAtEnd; (got == minRowsAtEnd) != (name == "growing") {
			t.Errorf("%s: got %d rows at the end", name, got)
		}
	}
}

// Whatever the order of the keys, each row is stored once.
func TestEachRowIsStoredOnce(t *testing.T) {
	random := rand.New(rand.NewPCG(7, 100))
	for columnType, format := range map[string]func(int) string{
		"text":     formatDigest,
		"char(36)": formatRandomUUID,
		"integer":  func(n int) string { return strconv.Itoa(n - random.IntN(3000)) },
		"datetime": func(n int) string { return formatTimes(time.DateTime, time.Second)(n/10 - random.IntN(90)) },
	} {
		tr := newTrail(t, SQLite, openSQLite(t), columnType)
		tr.config.LateRows = minLateRows
		tr.restart()
		const batches, batchRows = 12, 300
		for batch := range batches {
			tr.insert(batch*batchRows, (batch+1)*batchRows-1, format)
			tr.check("a batch")
			if batch%5 == 4 {
				tr.restart()
			}
		}
		tr.checkMissed(0)
	}
}

func TestAWindowOutOfRangeIsRefused(t *testing.T) {
	for want, c := range map[string]Config{"late must": {Late: -time.Second}, "late_rows must": {LateRows: maxLateRows + 1}} {
		c.Driver, c.Address, c.Table, c.Column, c.Every = SQLite, "/a.db", "t", "k", time.Second
		if got := c.Check(); !strings.HasPrefix(got, want) {
			t.Errorf("Check() = %q, want %q…", got, want)
		}
	}
}
