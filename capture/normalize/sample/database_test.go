package sample

import (
	"path/filepath"
	"testing"

	"fengsui/capture/event"
	"fengsui/internal/testenv"
)

func TestDatabaseAuditsGiveUserStatementAndServer(t *testing.T) {
	dir, r := testenv.Data(t, "logs/cn-vendors"), reader(t)
	for format, want := range map[string][3]string{
		"sangfor-das":       {"root", "SET NAMES utf8", "10.66.64.19"},
		"nsfocus-das":       {"scott", "select * from tab001", "10.46.8.62"},
		"dptech-dsp":        {"zaxy", "drop table a", "10.58.6.200"},
		"venustech-tianyue": {"caih", "drop table t_order purge", "10.50.205.61"},
		"dameng-sqllog":     {"HRAPP", "select 1 from dual", ""}, // the server's own log
	} {
		samples, err := Read(filepath.Join(dir, format+".jsonl"))
		if err != nil {
			t.Fatal(err)
		}
		var e event.Event
		read(r, samples[0].Raw, "", &e)
		if got := [3]string{
			e.Text(event.UserName), e.TextOf("fengsui.db.statement"), e.Text(event.DestinationIP),
		}; got != want {
			t.Errorf("%s: got %q, want %q", format, got, want)
		}
	}
}
