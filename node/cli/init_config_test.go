package cli

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/node/config"
	"fengsui/node/module/command"
)

func TestFlagsChangeTheConfigurationUntilTheNodeIsEnrolled(t *testing.T) {
	dir := t.TempDir()
	e := command.Env{Stderr: io.Discard}
	initWith := func(values map[string]string) (*config.Config, error) {
		if err := amendUnusedConfig(e, dir, values); err != nil {
			return nil, err
		}
		return initConfig(e, dir, values, nil)
	}
	writeFile := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	readConfig := func() string {
		text, err := os.ReadFile(filepath.Join(dir, config.FileName))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	if _, err := initWith(map[string]string{"site": "440106", "node": "n1", "listen": "127.0.0.1:7400", "log.level": "warn"}); err != nil {
		t.Fatal(err)
	}
	writeFile(config.FileName, readConfig()+"# a note by the operator\n")

	cfg, err := initWith(map[string]string{
		"link_proxy": "http://127.0.0.1:3128", "listen": "127.0.0.1:7402",
		"log.level": "debug", "log.format": "json", "history.days": "400",
	})
	if err != nil {
		t.Fatalf("the second attempt: %v", err)
	}
	amended := readConfig()
	if cfg.Site != "440106" || cfg.Listen != "127.0.0.1:7402" || cfg.Log.Level != "debug" || cfg.Log.Format != "json" ||
		cfg.History.Days != 400 || !strings.Contains(amended, ":3128") || !strings.Contains(amended, "a note by the operator") {
		t.Errorf("the file lacks an old or a new setting:\n%s", amended)
	}

	wantRefusal := func(what string, values map[string]string) {
		before := readConfig()
		if _, err := initWith(values); err == nil || readConfig() != before {
			t.Errorf("%s: got %v, want an error and an unchanged file", what, err)
		}
	}
	wantRefusal("an invalid value", map[string]string{"log.level": "loud"})
	wantRefusal("an unknown key", map[string]string{"no.such": "1"})
	writeFile(config.FileName, strings.TrimPrefix(amended, configHeader))
	wantRefusal("a file of the operator's own", map[string]string{"log.level": "warn"})
	writeFile(config.FileName, amended)
	writeFile("node.crt", "")
	wantRefusal("an enrolled node", map[string]string{"log.level": "warn"})
}
