package software

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/internal/testenv"
	"fengsui/node/feature/agent/agenttest"
)

func verifies(t *testing.T, m Manager, o Origin, file, refusal string) {
	t.Helper()
	if err := m.Verify(t.Context(), o, file,
		"portal"); (err == nil) != (refusal == "") || err != nil && !strings.Contains(err.Error(), refusal) {
		t.Errorf("%+v: %v, want %q", o, err, refusal)
	}
}

func TestOnlyPinnedFilesPass(t *testing.T) {
	const abc = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
	dir := t.TempDir()
	file, o := filepath.Join(dir, "file"), Origin{Pins: filepath.Join(dir, "pins")}
	agenttest.Write(t, dir, 0o600, map[string]string{"file": "abc"})
	verifies(t, Manager{}, Origin{}, file, "vendor's signature")
	verifies(t, Manager{}, o, file, "no such file")
	for pins, refusal := range map[string]string{
		abc + "  portal.deb\n": "",
		"\ufeff# 补丁\r\n\r\n" + strings.ToUpper(abc) + "\u3000*门户.deb\r\n": "",
		"":                          "has not pinned",
		"# " + abc:                  "has not pinned",
		"0" + abc[1:] + " " + abc:   "has not pinned",
		abc + "\r" + abc[2:] + "\r": "pins:2: ",
		"\xff\xfeb\x00a\x007\x00":   "UTF-16",
	} {
		agenttest.Write(t, dir, 0o600, map[string]string{"pins": pins})
		verifies(t, Manager{}, o, file, refusal)
	}
}

func FuzzParsePins(f *testing.F) {
	f.Add("# a\r\n\\" + strings.Repeat("aB", 32) + " x\n")
	f.Fuzz(func(t *testing.T, text string) {
		pins, _ := parsePins("", text)
		for _, pin := range pins {
			if len(pin) != 64 || !strings.Contains(strings.ToLower(strings.ReplaceAll(text, "\ufeff", "")), pin) {
				t.Errorf("%q", pin)
			}
		}
	})
}

func TestADebMustBeInAptsLists(t *testing.T) {
	root := agenttest.System(t, "portal", "1.0")
	testenv.Programs(t, "apt-cache")
	m, vendors := Find(root), agenttest.Deb(t, "portal", "1.1")
	sum, err := digestOf(vendors)
	if err != nil {
		t.Fatal(err)
	}
	verifies(t, m, Origin{Signed: true}, vendors, "vendor's signature")
	agenttest.Write(t, root, 0o644, map[string]string{ // as apt-get update leaves them; apt-cache fetches nothing
		"etc/apt/sources.list": "deb file:/vendor ./\n",
		"var/lib/apt/lists/_vendor_._Packages": fmt.Sprintf("Package: portal\nVersion: 1.1\nArchitecture: all\nFilename: portal.deb\nSize: 1\nSHA256: %s\nDescription: x\n",
			sum),
	})
	verifies(t, m, Origin{Signed: true}, vendors, "")
	verifies(t, m, Origin{}, vendors, "")
	verifies(t, m, Origin{Signed: true}, agenttest.Deb(t, "portal", "1.2"), "do not have this file")
	if err := m.Verify(t.Context(), Origin{Signed: true}, vendors, vendors); err == nil {
		t.Error("a file vouches for itself")
	}
}

func TestAnRPMMustBeSignedByAnImportedKey(t *testing.T) {
	testenv.Root(t) // keys are imported into a directory of the test
	testenv.Programs(t, "rpmbuild", "rpmsign", "gpg", "gpgconf")
	do := func(command ...string) {
		t.Helper()
		if err := runCommand(t.Context(), command, func([]byte) {}); err != nil {
			t.Fatal(err)
		}
	}
	dir, m := t.TempDir(), Manager{RPM, t.TempDir(), "/var/lib/rpm/rpmdb.sqlite"}
	agenttest.Write(t, dir, 0o644,
		map[string]string{
			"spec": "Name: portal\nVersion: 1.1\nRelease: 1\nSummary: s\nLicense: none\nBuildArch: noarch\n%description\n%files\n",
		})
	do("rpmbuild", "-bb", "--nodeps", "--define", "_topdir "+dir, "--dbpath", dir, dir+"/spec")
	do(m.rpmCommand("--initdb")...)
	file := filepath.Join(dir, "RPMS/noarch/portal-1.1-1.noarch.rpm")
	verifies(t, m, Origin{Signed: true}, file, "not signed")

	defer do("gpgconf", "--homedir", dir, "--kill", "gpg-agent")
	do("gpg", "--homedir", dir, "--batch", "--passphrase", "", "--quick-generate-key", "vendor", "rsa2048")
	do("gpg", "--homedir", dir, "--armor", "--output", dir+"/key", "--export")
	do("rpmsign", "--define", "_gpg_name vendor", "--define", "_gpg_path "+dir, "--define", "__gpg /usr/bin/gpg",
		"--dbpath", dir, "--addsign", file)
	verifies(t, m, Origin{Signed: true}, file, "not imported")
	do(m.rpmCommand("--import", dir+"/key")...)
	verifies(t, m, Origin{Signed: true}, file, "")
}
