package sqltable

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/logs/logstest"
	"fengsui/capture/logs/sqltable/sqltest"
)

// trail is a table with the key k and the row's number n. It is also the store that receives the rows.
type trail struct {
	t      *testing.T
	server *sqltest.Server
	config *Config
	in     *logstest.Intake
	reader *reader
	now    time.Time

	inserted, stored map[int]int       // how often, by number
	gaps             map[string]string // by topic
	tags             []uint64
	failAt           int // the store fails once it has this many rows
}

func newTrail(t *testing.T, driver string, server *sqltest.Server, keyType string) *trail {
	t.Helper()
	server.Exec(t, "DROP TABLE IF EXISTS trail", "CREATE TABLE trail (k "+keyType+", n integer)")
	return &trail{
		t: t, server: server, in: logstest.New(t), now: firstRowTime.AddDate(0, 0, 7), inserted: map[int]int{}, stored: map[int]int{},
		gaps: map[string]string{},
		config: &Config{
			Driver: driver, Address: server.Address, Database: server.Database, User: server.User, Table: "trail", Column: "k",
		},
	}
}

func (tr *trail) Line(*logs.Sender, []byte) error { return errors.ErrUnsupported }
func (tr *trail) Commit(context.Context) error    { return nil }
func (tr *trail) Next() uint64                    { return uint64(len(tr.tags)) + 1 }

func (tr *trail) Since(point uint64) ([]uint64, error) { return tr.tags[point-1:], nil }

func (tr *trail) Event(from *logs.Sender, fill func(*event.Event) error) error {
	if tr.failAt > 0 && len(tr.tags) == tr.failAt {
		return logs.ErrFull
	}
	var e event.Event
	e.Reset(from.Kind, time.Time{})
	var row struct{ N int }
	if err := errors.Join(fill(&e), json.Unmarshal([]byte(e.Text(event.EventOriginal)), &row)); err != nil {
		return err
	}
	tr.stored[row.N]++
	tr.tags = append(tr.tags, from.Tag())
	return nil
}

// insert adds the rows with the numbers from first to last.
func (tr *trail) insert(first, last int, formatKey func(int) string) {
	tr.t.Helper()
	var rows []string
	for n := first; n <= last; n++ {
		rows = append(rows, fmt.Sprintf("(%s, %d)", formatKey(n), n))
		tr.inserted[n]++
	}
	tr.server.Exec(tr.t, "INSERT INTO trail VALUES "+strings.Join(rows, ","))
}

// restart drops all that the input has not saved.
func (tr *trail) restart() {
	tr.t.Helper()
	db, err := tr.config.open()
	if err != nil {
		tr.t.Fatal(err)
	}
	tr.t.Cleanup(func() { _ = db.Close() })
	sender := tr.in.Sender("trail", netip.Addr{})
	tr.reader = &reader{config: tr.config, db: db, in: tr.in, out: tr, sender: sender, receipts: tr, zone: time.UTC}
	tr.reader.reportGap = func(topic, description string) { tr.gaps[topic] = description }
	if err := tr.reader.connect(tr.t.Context()); err != nil {
		tr.t.Fatal(err)
	}
}

// check reads to the end of the table, an hour after the last time, and expects every row once.
func (tr *trail) check(step string) {
	tr.t.Helper()
	tr.now = tr.now.Add(time.Hour)
	tr.checkAtOnce(step)
}

func (tr *trail) checkAtOnce(step string) {
	tr.t.Helper()
	for isAtEnd := false; !isAtEnd; {
		var err error
		if isAtEnd, err = tr.reader.makePass(tr.t.Context(), tr.now); err != nil {
			tr.t.Fatalf("%s: %v", step, err)
		}
	}
	for n, want := range tr.inserted {
		if tr.stored[n] != want {
			tr.t.Fatalf("%s: got row %d %d times, want %d; %d rows in all", step, n, tr.stored[n], want, len(tr.tags))
		}
	}
}

// checkMissed expects that health names so many missed rows, and nothing else.
func (tr *trail) checkMissed(want int) {
	tr.t.Helper()
	got := 0
	if _, err := fmt.Sscan(cmp.Or(tr.gaps[missedTopic], "0"), &got); err != nil || got != want || tr.gaps[countTopic] != "" {
		tr.t.Errorf("got the gaps %q, want %d missed rows", tr.gaps, want)
	}
}

func formatAs(format string) func(int) string {
	return func(n int) string { return fmt.Sprintf(format, n) }
}

var firstRowTime = time.Date(2027, 1, 4, 10, 0, 0, 0, time.UTC)

func formatTimes(layout string, step time.Duration) func(int) string {
	return func(n int) string { return "'" + firstRowTime.Add(time.Duration(n)*step).Format(layout) + "'" }
}

func formatRandomUUID(n int) string {
	return fmt.Sprintf("'%08x-0000-4000-8000-%012x'", uint32(n)*2654435761, n)
}

const withMicroseconds = "2006-01-02 15:04:05.000000"

type keyCase struct {
	name, columnType string
	format           func(int) string
}

var commonKeys = []keyCase{
	{"integers", "bigint", strconv.Itoa},
	{"negative integers", "bigint", formatAs("%d - 100000")},
	{"huge integers", "bigint", formatAs("9000000000000000000 + %d")},
	{"digits", "varchar(20)", formatAs("'%d'")},
	{"padded digits", "char(12)", formatAs("'%09d'")},
	{"times as digits", "varchar(20)", formatTimes("20060102150405", 100*time.Millisecond)},
	{"decimals", "decimal(12,3)", formatAs("%d.125")},
	{"floats", "float", formatAs("%d * 1.2345678")},
	{"dates", "date", formatTimes(time.DateOnly, 15*time.Second)},
	{"mixed case", "varchar(9)", func(n int) string { return []string{"'a'", "'A'"}[n%2] }},
}

// checkKeys reads tables that grow by more than a page at a time, with late rows, equal rows and rows without a key.
func checkKeys(t *testing.T, driver string, server *sqltest.Server, cases []keyCase) {
	t.Helper()
	for _, c := range slices.Concat(commonKeys, cases) {
		t.Run(c.name, func(t *testing.T) {
			const many = maxRowsPerQuery + 900
			tr := newTrail(t, driver, server, c.columnType)
			tr.insert(1, many-10, c.format)
			tr.insert(many, many, c.format)
			tr.insert(-2, -1, func(int) string { return "NULL" })
			tr.restart()
			tr.check("first read")
			tr.check("nothing new")
			tr.insert(many-9, many, c.format)
			tr.insert(-3, -2, func(int) string { return "NULL" })
			tr.check("late rows and copies")
			tr.insert(many+1, 2*many, c.format)
			tr.restart()
			tr.check("after a restart")
			tr.check("once the floor has risen")
			tr.checkMissed(0)
		})
	}
	t.Run("a number in text gains a digit", func(t *testing.T) {
		tr := newTrail(t, driver, server, "varchar(20)")
		tr.restart()
		tr.check("empty table")
		tr.insert(1, 999, formatAs("'单号%d'"))
		tr.check("first read")
		tr.reader.position.Floor, tr.reader.position.RowsBelow = key{textKey, "单号990"}, 989
		tr.check("nothing new")
		tr.insert(1000, 1010, formatAs("'单号%d'"))
		tr.check("four digits")
		tr.insert(1011, 1020, formatAs("'单号%d'"))
		tr.restart()
		tr.check("after a restart")
		tr.checkMissed(0)
	})
	for _, columnType := range []string{"timestamp NULL", "varchar(30)"} {
		t.Run("rows from the future in "+columnType, func(t *testing.T) {
			tr := newTrail(t, driver, server, columnType)
			tr.insert(1, 200, formatTimes(time.DateTime, time.Second))
			tr.insert(1000, 1002, formatTimes(time.DateTime, 24*time.Hour))
			tr.restart()
			tr.check("first read")
			tr.insert(201, 400, formatTimes(time.DateTime, time.Second))
			tr.check("later rows")
			if !tr.reader.position.Floor.isSet() {
				t.Error("got no floor, want one a minute before the last row of the past")
			}
		})
	}
}

func TestEveryKeyInPostgreSQL(t *testing.T) {
	t.Parallel()
	checkKeys(t, PostgreSQL, sqltest.PostgreSQL(t, "timezone=Asia/Kolkata"), []keyCase{
		{"100 rows a second", "timestamp", formatTimes(withMicroseconds, 10*time.Millisecond)},
		{"zoned times", "timestamptz", formatTimes(withMicroseconds+"-07", 123457*time.Microsecond)},
		{"one time", "timestamp", formatTimes(time.DateTime, 0)},
		{"random UUIDs", "uuid", formatRandomUUID},
		{"long decimals", "numeric", formatAs("1%030d.5")},
		{"reals", "real", formatAs("%d * 1.2345678")},
		{"bytes", "bytea", formatAs(`'\xff%08x'`)},
	})
}

func TestEveryKeyInMariaDB(t *testing.T) {
	t.Parallel()
	checkKeys(t, MySQL, sqltest.MariaDB(t, "--default-time-zone=+03:00"), []keyCase{
		{"100 rows a second", "datetime(6)", formatTimes(withMicroseconds, 10*time.Millisecond)},
		{"zoned times", "timestamp(6) NULL", formatTimes(withMicroseconds, 123457*time.Microsecond)},
		{"one time", "datetime", formatTimes(time.DateTime, 0)},
		{"random UUIDs", "uuid", formatRandomUUID},
		{"long decimals", "decimal(40,1)", formatAs("1%030d.5")},
		{"listed", "enum('z','a')", func(n int) string { return []string{"'z'", "'a'"}[min(n/5500, 1)] }},
		{"unsigned", "bigint unsigned", formatAs("18000000000000000000 + %d")},
		{"bytes", "binary(5)", formatAs("x'ff%08x'")},
	})
}

func TestEveryKeyInSQLite(t *testing.T) {
	t.Parallel()
	checkKeys(t, SQLite, openSQLite(t), []keyCase{
		{"two spellings", "datetime", func(n int) string {
			return formatTimes([]string{time.DateTime, "2006-01-02T15:04:05"}[n%2], time.Second)(n)
		}},
		{"seconds in a column of times", "datetime", formatAs("1800000000 + %d")},
		{"bytes", "blob", formatAs("x'ff%08x'")},
	})
}

func TestACrashInABacklogRepeatsNoRow(t *testing.T) {
	tr := newTrail(t, SQLite, openSQLite(t), "integer primary key")
	tr.insert(1, 2*backlogRows+maxRowsPerQuery, strconv.Itoa)
	tr.restart()
	tr.failAt = maxRowsPerQuery + 77
	if _, err := tr.reader.makePass(t.Context(), tr.now); !errors.Is(err, logs.ErrFull) {
		t.Fatalf("got %v, want the store's error", err)
	}
	tr.failAt = 0
	tr.restart()
	for range 3 {
		tr.check("after the crash")
	}
	if got := len(tr.reader.position.Rows); got > numberOverlap+1 {
		t.Errorf("got %d rows in the position, want only the overlap", got)
	}
}

func TestANumberMayBeCommittedAMinuteLate(t *testing.T) {
	tr := newTrail(t, SQLite, openSQLite(t), "integer")
	tr.insert(1, 10, strconv.Itoa)
	tr.insert(12, 3*numberOverlap, strconv.Itoa)
	tr.restart()
	tr.check("first read")
	tr.now = tr.now.Add(defaultLate - time.Second)
	tr.checkAtOnce("nothing new")
	tr.insert(11, 11, strconv.Itoa)
	tr.checkAtOnce("the late row")
}

func TestAReleasedPositionInDigitsGoesOn(t *testing.T) {
	tr := newTrail(t, PostgreSQL, sqltest.PostgreSQL(t), "varchar(20)")
	tr.insert(1, 3, formatAs("'%06d'"))
	tr.stored[1] = 1
	digest := digestRow([]string{"k", "n"}, []any{"000001", int64(1)})
	if err := tr.in.Keep(positionKey, fmt.Appendf(nil, `{"last":{"number":1,"any":true},"seen":[%d]}`, digest)); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		tr.restart()
		tr.check("after the upgrade")
	}
}

func TestTextThatSortsBelowTheOverlapIsReported(t *testing.T) {
	tr := newTrail(t, SQLite, openSQLite(t), "text")
	tr.insert(998, 999, formatAs("'%d-b'"))
	tr.restart()
	tr.reader.position.Floor = key{textKey, "998-b"}
	tr.check("first read")
	tr.server.Exec(t, "INSERT INTO trail VALUES ('1000-b', 1000)")
	tr.check("second read")
	tr.checkMissed(1)
}

func TestATableThatStartsAgainAtOneIsRead(t *testing.T) {
	tr := newTrail(t, SQLite, openSQLite(t), "integer")
	tr.insert(1, 2*numberOverlap, strconv.Itoa)
	tr.restart()
	tr.check("first read")
	tr.check("nothing new")
	tr.server.Exec(t, "DELETE FROM trail")
	tr.check("empty table")
	tr.server.Exec(t, "INSERT INTO trail VALUES (1, 0)")
	tr.inserted[0] = 1
	tr.check("second read")
	tr.checkMissed(0)
}

func FuzzParsePosition(f *testing.F) {
	f.Add([]byte(`{"last":{"time":"2027-01-04T10:00:00+08:00","any":true},"seen":[2,1]}`))
	f.Add([]byte(`{"format":2,"floor":{"kind":"integer","text":"7"},"rows":"AAAAAAAAAAE="}`))
	f.Add([]byte(`{"format":2,"rows":null}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		c := &Config{Driver: PostgreSQL}
		if p, err := c.parsePosition(text, "INT8"); err == nil && p.Rows == nil {
			t.Errorf("got no set of rows from %q", text)
		}
	})
}

func TestAReleasedPositionInTextGoesOnToMoreDigits(t *testing.T) {
	tr := newTrail(t, SQLite, openSQLite(t), "text")
	tr.insert(999, 1001, formatAs("'e-%d'"))
	tr.stored[999] = 1
	digest := digestRow([]string{"k", "n"}, []any{"e-999", int64(999)})
	if err := tr.in.Keep(positionKey, fmt.Appendf(nil, `{"last":{"text":"e-999","any":true},"seen":[%d]}`, digest)); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		tr.restart()
		tr.check("after the upgrade")
	}
}
