package eventsmod

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/module/command"
	"fengsui/node/storage/victorialogs/cluster"
)

func TestAStorageNodeIsVerifiedBackedUpAndRestored(t *testing.T) {
	root := t.TempDir()
	write := func(name, content string) {
		t.Helper()
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	run := func(c command.Command, line string, wantSuccess bool, wantText string) {
		t.Helper()
		var out bytes.Buffer
		env := command.Env{Stdout: &out, Stderr: &out}
		err := c.Run(t.Context(), env, strings.Fields(strings.ReplaceAll(line, "@", root+"/")))
		if err != nil {
			out.WriteString(err.Error())
		}
		if (err == nil) != wantSuccess || !strings.Contains(out.String(), wantText) {
			t.Fatalf("%s %s: got %s, want success %v and %q", c.Name, line, &out, wantSuccess, wantText)
		}
	}
	const day = "/logs/data/partitions/20260105/datadb/"
	write("old"+day+"parts.json", `["0A"]`)
	write("old"+day+"0A/metadata.json", `{"RowsCount":1,"CompressedSizeBytes":6}`)
	write("old"+day+"0A/values.bin", "a line")
	run(storeKeyCommand(), "@old/store.key", true, "")
	run(storeKeyCommand(), "@other.key", true, "")
	run(storeVerifyCommand(), "--dir @old --strict", false, "not signed yet")
	key, err := cluster.LoadKey(filepath.Join(root, "old", "store.key"))
	if err == nil {
		err = signStorageNode(t.Context(), filepath.Join(root, "old"), key, time.Date(2026, 1, 7, 0, 0, 0, 0, time.UTC))
	}
	if err != nil {
		t.Fatal(err)
	}
	run(storeVerifyCommand(), "--dir @old --strict", true, "1 parts are as they were signed")
	run(storeVerifyCommand(), "--dir @old --key @other.key", false, "changed")
	run(storeVerifyCommand(), "--dir @typo --key @old/store.key", false, "not the directory of a storage node")
	run(storeBackupCommand(), "--dir @typo --key @old/store.key --to @copy", false, "not the directory of a storage node")
	run(storeBackupCommand(), "--dir @old --to @copy", true, "logs")

	write("scheduled/mounted", "")
	if err := backUpStorageNode(t.Context(), root+"/old", root+"/scheduled", key); err != nil {
		t.Fatal(err)
	}
	run(storeRestoreCommand(), "--dir @other --key @old/store.key --from @scheduled", true, "logs")
	if got, err := os.ReadFile(filepath.Join(root, "other"+day+"0A/values.bin")); string(got) != "a line" {
		t.Errorf("the scheduled backup gives %q, %v, want the line", got, err)
	}

	write("old"+day+"0A/values.bin", "a lime")
	run(storeVerifyCommand(), "--dir @old", false, "damaged")

	run(storeRestoreCommand(), "--dir @new --key @other.key --from @copy", false, "the backup has lost")
	run(storeRestoreCommand(), "--dir @new --key @old/store.key --from @copy", true, "logs")
	if got, err := os.ReadFile(filepath.Join(root, "new"+day+"0A/values.bin")); string(got) != "a line" {
		t.Errorf("got %q, %v, want the content from before the change", got, err)
	}
}

func TestAStorageNodeIsBackedUpDailyAndRetriesWithinTheHour(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Hour)
		defer cancel()
		began := time.Now()
		var times []time.Duration
		runStorageBackups(ctx, 24*time.Hour, slog.New(slog.DiscardHandler), func() error {
			times = append(times, time.Since(began))
			if len(times) == 1 {
				return os.ErrNotExist
			}
			return nil
		})
		if got, want := fmt.Sprint(times), "[1m0s 1h1m0s 25h1m0s]"; got != want {
			t.Errorf("backups ran after %s, want %s", got, want)
		}
	})
}
