package hunting

import (
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/logsql"
)

func TestPathsAreFolded(t *testing.T) {
	const field, guid = "process.executable", "{0A1B2C3D-1111-2222-3333-444455556666}"
	_, pipes := logsql.SplitPipes(addFolding("* | stats by ("+field+") count()", []string{field}))
	for path, want := range map[string]string{
		`C:\WINDOWS\system32\SvcHost.exe`:                  `c:\windows\system32\svchost.exe`,
		`C:\Users\张 三\WPS Office\12.1.0.1\office6\wps.exe`: `c:\users\*\wps office\*\office6\wps.exe`,
		`C:\Documents and Settings\li\app-1.2.3\a1.2.exe`:  `c:\documents and settings\*\app-*\a1.2.exe`,
		`C:\Users\Public\a.exe`:                            `c:\users\public\a.exe`,
		`C:\Windows\Temp\is-4K2LM.tmp\setup.tmp`:           `c:\windows\temp\is-*\setup.tmp`,
		`C:\Windows\Temp\nslookup.exe`:                     `c:\windows\temp\nslookup.exe`,
		`C:\Cache\` + guid + `\a.exe`:                      `c:\cache\{*}\a.exe`,
		`\Update-S-1-5-21-11-22-33-1105`:                   `\update-*`,
		`\\10.0.0.5\share\a.exe`:                           `\\10.0.0.5\share\a.exe`,
		`D:\软件\报 税(新).exe`:                                 `d:\软件\报 税(新).exe`,
		`/home/li/jdk1.8.0_202/bin/Run`:                    `/home/*/jdk*/bin/Run`,
	} {
		input := logsql.Input{Columns: []string{field}, Feed: func(add func([]string)) error {
			add([]string{path})
			return nil
		}}
		got := ""
		check(t, logsql.RunPipes(t.Context(), pipes, input, func(row []logsql.NamedValue) { got = row[0].Value }))
		if got != want {
			t.Errorf("%s: got %s, want %s", path, got, want)
		}
		filter, err := logsql.ParseFilter(matchFolded(field, got), time.Now())
		check(t, err)
		for text, wantMatch := range map[string]bool{path: true, path + `\x`: false} {
			var e event.Event
			var row logsql.Row
			e.Reset("windows", time.Now())
			e.Str(event.ProcessExecutable, text)
			row.Set(&e, "440106/n1")
			if got := filter.Match(&row); got != wantMatch {
				t.Errorf("%s on %s: got %t, want %t", filter, text, got, wantMatch)
			}
		}
	}
}
