package sqltable

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/logs/logstest"
	"fengsui/capture/logs/sqltable/sqltest"
	"fengsui/internal/timeutil"
)

// timeCase describes a column of times. Its formats take the minute of the hour.
type timeCase struct {
	columnType, inserted string
	zone                 string // the input's time_zone
	released             string // the value as release 0.5.0 read it
	wantHour             int    // in UTC
}

const (
	withoutZone = "2026-12-30 15:%02d:00"
	inUTC       = "2026-12-30T15:%02d:00Z"
	inBeijing   = "2026-12-30T15:%02d:00+08:00"
)

func TestTimesInPostgreSQL(t *testing.T) {
	server := sqltest.PostgreSQL(t)
	inMachineZone := time.Date(2026, 12, 30, 15, 0, 0, 0, time.UTC).Local().Format(time.RFC3339)
	checkTimes(t, PostgreSQL, server, []timeCase{
		{"timestamp", withoutZone, "", inUTC, 7},
		{"timestamp", withoutZone, "Asia/Shanghai", inUTC, 7},
		{"timestamp", withoutZone, "-05:00", inUTC, 20},
		{"timestamptz", inUTC, "+08:00", strings.Replace(inMachineZone, ":00:", ":%02d:", 1), 15},
	})
}

func TestTimesInMariaDB(t *testing.T) {
	checkTimes(t, MySQL, sqltest.MariaDB(t, "--default-time-zone=+03:00"), []timeCase{
		{"datetime", withoutZone, "", inUTC, 7},
		{"datetime", withoutZone, "Asia/Shanghai", inBeijing, 7},
		{"datetime", withoutZone, "", inBeijing, 7}, // The setting was removed at the upgrade.
		{"datetime", withoutZone, "+08:00", inUTC, 7},
		{"datetime", withoutZone, "America/New_York", "2026-12-30T15:%02d:00-05:00", 20},
		{"timestamp", withoutZone, "", inUTC, 12},
		{"timestamp(3)", withoutZone, "Asia/Shanghai", inBeijing, 12},
	})
}

func openSQLite(t *testing.T) *sqltest.Server {
	t.Helper()
	path := filepath.Join(t.TempDir(), "audit.db")
	db, err := sql.Open("sqlite", path+"?_pragma=busy_timeout(20000)&_pragma=synchronous(0)")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return &sqltest.Server{Address: path, DB: db}
}

func TestTimesInSQLite(t *testing.T) {
	checkTimes(t, SQLite, openSQLite(t), []timeCase{
		{"datetime", withoutZone, "", inUTC, 7},
		{"timestamp", withoutZone, "UTC", inUTC, 15},
		{"datetime", "2026-12-30T15:%02d:00", "Asia/Shanghai", inUTC, 7},
		{"datetime", inUTC, "", inUTC, 15},
		{"datetime", inBeijing, "UTC", inBeijing, 7},
		{"text", withoutZone, "", withoutZone, 7},
		{"text", inUTC, "", inUTC, 15},
	})
}

// checkTimes starts from the position that release 0.5.0 saved after two rows, and expects exactly the later ones.
func checkTimes(t *testing.T, driver string, server *sqltest.Server, cases []timeCase) {
	t.Helper()
	for i, c := range cases {
		for _, column := range []string{"id", "at"} {
			t.Run(fmt.Sprintf("%s in zone %q by %s", c.columnType, c.zone, column), func(t *testing.T) {
				input := &Config{
					Driver: driver, Address: server.Address, Database: server.Database, User: server.User,
					Table: fmt.Sprint("trail_", column, i), Column: column, Every: time.Hour,
				}
				server.Exec(t, fmt.Sprintf("CREATE TABLE %s (id bigint, at %s)", input.Table, c.columnType))
				insertRow := func(minute int) {
					server.Exec(t, fmt.Sprintf("INSERT INTO %s VALUES (%d, '"+c.inserted+"')", input.Table, minute, minute))
				}
				insertRow(0)
				insertRow(10)
				in := logstest.New(t)
				setZone(t, in, input.Table, c.zone)
				if err := in.Keep(positionKey, c.buildReleasedPosition(column)); err != nil {
					t.Fatal(err)
				}
				var want []string
				for _, minute := range []int{11, 12} {
					insertRow(minute)
					want = append(want, fmt.Sprintf("%02d:%02d", c.wantHour, minute))
					in.Start(input)
					in.Committed(len(want))
					in.Stop()
				}
				if got := listEventTimes(t, in); !slices.Equal(got, want) {
					t.Errorf("got events at %v UTC, want %v", got, want)
				}

				setZone(t, in, input.Table, "-03:00")
				server.Exec(t, "DELETE FROM "+input.Table+" WHERE id <= 10")
				insertRow(13)
				in.Start(input)
				in.Committed(3)
				if got := in.Lines(3); len(got) != 3 {
					t.Errorf("after a change of zone: got the rows %q, want three", got)
				}
			})
		}
	}
}

func setZone(t *testing.T, in *logstest.Intake, table, name string) {
	t.Helper()
	zone, err := timeutil.ParseZone(name)
	if err != nil {
		t.Fatal(err)
	}
	if name == "" {
		zone = nil
	}
	in.Sender(table, netip.Addr{}).Zone = zone
}

func (c timeCase) buildReleasedPosition(column string) []byte {
	hashRow := func(minute int) uint64 {
		h := fnv.New64a()
		_, _ = fmt.Fprintf(h, `{"id":%d,"at":"`+c.released+`"}`, minute, minute)
		return h.Sum64()
	}
	last := fmt.Sprintf(`"time":"`+c.released+`"`, 10)
	if column == "id" {
		last = `"number":10`
	} else if c.columnType == "text" {
		last = strings.Replace(last, "time", "text", 1)
	}
	return fmt.Appendf(nil, `{"last":{%s,"any":true},"seen":[%d,%d]}`, last, hashRow(0), hashRow(10))
}

func listEventTimes(t *testing.T, in *logstest.Intake) (times []string) {
	t.Helper()
	for _, line := range in.Lines(0) {
		_, text, _ := strings.Cut(line, "|")
		var e struct {
			Time time.Time `json:"@timestamp"`
		}
		if err := json.Unmarshal([]byte(text), &e); err != nil {
			t.Fatal(err)
		}
		times = append(times, e.Time.UTC().Format("15:04"))
	}
	return times
}

func TestSQLiteReadsABusyDayOfISOTimes(t *testing.T) {
	const rows = maxRowsPerQuery + 500
	server := openSQLite(t)
	server.Exec(t, "CREATE TABLE trail (at datetime)", fmt.Sprintf(`
		WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d)
		INSERT INTO trail SELECT strftime('%%Y-%%m-%%dT%%H:%%M:%%S', '2026-12-30', i || ' seconds') FROM n`, rows))
	in := logstest.New(t)
	in.Start(&Config{Driver: SQLite, Address: server.Address, Table: "trail", Column: "at", Every: time.Hour})
	in.Committed(rows)
	if got := len(in.Lines(rows)); got != rows {
		t.Errorf("got %d rows, want %d", got, rows)
	}
}

func TestTimesInSQLServer(t *testing.T) {
	at := time.Date(2026, 12, 30, 15, 0, 0, 0, time.UTC)
	timeOfDay := time.Date(1, 1, 1, 9, 0, 0, 0, time.UTC)
	table := layout{names: []string{"a", "b", "c"}, types: []string{"TIME", "DATETIME2", "DATETIMEOFFSET"}}
	zone := time.FixedZone("", 6*3600)
	values := table.resolveTimes([]any{timeOfDay, at, at}, zone)
	const want = `{"a":"0001-01-01T09:00:00Z","b":"2026-12-30T15:00:00+06:00","c":"2026-12-30T15:00:00Z"}`
	if got := string(rowToJSON(table.names, values)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got, _ := findEventTime(values, 0, zone); !got.Equal(at.Add(-6 * time.Hour)) {
		t.Errorf("got the event time %v, want that of column b", got)
	}
}
