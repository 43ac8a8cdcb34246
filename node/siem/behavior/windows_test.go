package behavior

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/sigma/rule"
	"fengsui/internal/evtxtest"
	"fengsui/node/siem/offline/logreader"
)

// repeatEvent returns count events. Each value is "Name=text" or a text without a name, and # stands for a counter.
func repeatEvent(count int, provider string, id uint16, values ...string) (events []evtxtest.Event) {
	for i := range count {
		e := evtxtest.Event{ID: id, Provider: provider, Computer: "PC01"}
		for _, v := range values {
			name, text, named := strings.Cut(strings.ReplaceAll(v, "#", fmt.Sprint(i)), "=")
			if !named {
				name, text = "", name
			}
			e.Data = append(e.Data, evtxtest.Text(name, text))
		}
		events = append(events, e)
	}
	return events
}

func spreadOverHosts(events []evtxtest.Event) []evtxtest.Event {
	for i := range events {
		events[i].Computer = fmt.Sprint("PC", i)
	}
	return events
}

// tryEventLog runs the shipped scenarios over an event log, and returns the names of those that fire.
func tryEventLog(t *testing.T, file []byte) (string, error) {
	path := filepath.Join(t.TempDir(), "Security.evtx")
	if err := os.WriteFile(path, file, 0o600); err != nil {
		t.Fatal(err)
	}
	list, err := Load(nil, rule.Options{})
	if err != nil {
		t.Fatal(err)
	}
	found, _, err := Try(t.Context(), list, "10.0.0.0/8", []string{path})
	var names []string
	for _, f := range found {
		names = append(names, f.Scenario)
	}
	slices.Sort(names)
	return strings.Join(names, " "), err
}

func chunkOf(events []evtxtest.Event) []byte {
	for i := range events {
		events[i].Time = time.Unix(1_800_000_000, 0).Add(time.Duration(i) * 100 * time.Millisecond)
	}
	return evtxtest.Chunk(events...)
}

func TestPasswordGuessingInWindowsLogs(t *testing.T) {
	const (
		li, many, address = "TargetUserName=li", "TargetUserName=user#", "IpAddress=::ffff:192.0.2.9"
		wrong, guessing   = "Status=0xc000006a", "password-burst password-guessing"
		atService         = guessing + " windows-service-guessing"
		sshFailure        = "payload=Failed password for li from 192.0.2.9 port 5 ssh2"
	)
	security := func(count int, id uint16, values ...string) []evtxtest.Event {
		return repeatEvent(count, "Microsoft-Windows-Security-Auditing", id, values...)
	}
	sqlFailures := func(reason string) []evtxtest.Event {
		return repeatEvent(20, "MSSQLSERVER", 18456, "sa", " Reason: "+reason, " [CLIENT: 192.0.2.9]")
	}
	sqlAudit := func(action string) []evtxtest.Event {
		return repeatEvent(20, "MSSQLSERVER", 33205, "Audit event: audit_schema_version:1\naction_id:"+action+
			"\nstatement:Login failed for user 'sa'. Reason: Password did not match. [CLIENT: 192.0.2.9]\nadditional_information:")
	}
	failed := security(20, 4625, li, address, "Status=0xc000006d", "SubStatus=0x0")
	validations := security(30, 4776, li, "Workstation=PC#", wrong)
	for _, c := range []struct {
		name   string
		events []evtxtest.Event
		want   string
	}{
		{"logons", failed, guessing},
		{"Kerberos passwords", security(20, 4771, li, address, "Status=0x18"), guessing},
		{"Kerberos accounts", security(20, 4768, many, address, "Status=0x6"), "kerberos-spraying " + guessing + " password-spraying"},
		{"SQL Server", sqlFailures("Password did not match."), atService},
		{"SQL Server's audit", sqlAudit("LGIF"), atService},
		{"a statement in that audit", sqlAudit("EX"), ""},
		{"OpenSSH", repeatEvent(20, "OpenSSH", 4, sshFailure), atService},
		{"no address", security(20, 4625, li, "IpAddress=-", wrong), "account-burst account-guessing"},
		{"changing workstations", validations, "account-guessing"},
		{"one workstation", security(10, 4776, many, "Workstation=PC09", wrong), "workstation-spraying"},
		{"no workstation", security(10, 4776, many, "Workstation=", wrong), "host-spraying"},
		{"keyboard of one host", security(12, 4625, many, "IpAddress=127.0.0.1", wrong), "host-spraying " + guessing},
		{"keyboards of many hosts", spreadOverHosts(security(30, 4625, many, "IpAddress=127.0.0.1", wrong)), ""},
		{"typing errors at many workstations", security(30, 4776, many, "Workstation=PC#", wrong), ""},

		{"locked", security(20, 4625, li, address, "Status=0xc0000234", "SubStatus=0x0"), ""},
		{"expired", security(20, 4625, li, "Status=0xc000006e", "SubStatus=0xc0000071"), ""},
		{"expired in Kerberos", security(20, 4771, li, address, "Status=0x17"), ""},
		{"service tickets", security(20, 4769, li, address, "Status=0x1b"), ""},
		{"granted", security(20, 4768, li, address, "Status=0x00000000"), ""},
		{"no database", sqlFailures("Failed to open the database."), ""},

		{
			"success from the source", slices.Concat(failed, security(1, 4624, li, address)),
			"password-burst password-guessed password-guessing",
		},
		{"success from elsewhere", slices.Concat(failed, security(1, 4624, li, "IpAddress=192.0.2.8")), guessing},
		{"explicit credentials", slices.Concat(failed, security(1, 4648, li, address)), guessing},
		{"the source's computer", slices.Concat(failed, security(1, 4624, "TargetUserName=PC09$", address)), guessing},
		{"anonymous", slices.Concat(failed, security(1, 4624, "TargetUserSid=S-1-5-7", address)), guessing},
		{
			"success of the account", slices.Concat(validations, security(1, 4776, li, "Status=0x0")),
			"account-guessed account-guessing",
		},
		{"success of another", slices.Concat(validations, security(1, 4776, many, "Status=0x0")), "account-guessing"},
	} {
		got, err := tryEventLog(t, evtxtest.File(chunkOf(c.events)))
		if got != c.want || err != nil {
			t.Errorf("%s: got %q and %v, want %q", c.name, got, err, c.want)
		}
	}
}

func TestTryReturnsItsFindingsDespiteDamage(t *testing.T) {
	failed := chunkOf(repeatEvent(5, "", 4625, "IpAddress=192.0.2.9"))
	got, err := tryEventLog(t, evtxtest.File(bytes.Repeat([]byte{7}, evtxtest.ChunkSize), failed))
	if got != "password-burst" || !logreader.IsDamage(err) || !strings.Contains(err.Error(), "Security.evtx") {
		t.Errorf("got %q and %v", got, err)
	}
}
