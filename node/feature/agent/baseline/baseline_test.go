package baseline

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"fengsui/node/feature/agent/agenttest"
	"fengsui/node/feature/agent/inventory"
)

func TestEveryShippedCheckCanPassAndFail(t *testing.T) {
	const ssh = "etc/ssh/sshd_config"
	// A file, and what passes and what fails: its text, its mode, a program or a port.
	examples := map[string][3]string{
		"empty-password": {"etc/shadow", "a:!:1::\nb:$6$x:1::", "a::1::"},
		"password-hash":  {"etc/shadow", "a:$y$j9T$x:1", "a:$1$salt$x:1"},
		"password-age":   {"etc/login.defs", "PASS_MAX_DAYS\t90", "# PASS_MAX_DAYS 90"},
		"password-quality": {
			"etc/pam.d/system-auth",
			"password requisite pam_pwquality.so",
			"password sufficient pam_unix.so",
		},
		"password-length": {
			"etc/pam.d/system-auth",
			"password requisite pam_pwquality.so retry=3 minlen=12",
			"password requisite pam_pwquality.so minlen=6",
		},
		"ssh-empty-password": {ssh, "", "permitemptypasswords=YES"},
		"trusted-hosts":      {"etc/hosts.equiv", "# none", "+"},
		"login-lockout": {
			"etc/pam.d/common-auth", "auth required pam_faillock.so", "#auth required pam_faillock.so",
		},
		"ssh-tries":        {ssh, "MaxAuthTries 3", "Match User x\n MaxAuthTries 3"},
		"idle-shell":       {"etc/profile.d/a.sh", "readonly TMOUT=600; export TMOUT", "TMOUT=600\nTMOUT=0"},
		"clear-text-login": {"", "22", "23"},
		"ssh-ciphers":      {ssh, "Ciphers -3des-cbc", "Ciphers aes128-ctr,3des-cbc"},
		"shadow-mode":      {"etc/shadow", "600", "644"},
		"account-mode":     {"etc/passwd", "644", "666"},
		"cron-mode":        {"etc/cron.d/job", "644", "646"},
		"ssh-key-mode":     {"etc/ssh/ssh_host_rsa_key", "600", "604"},
		"umask":            {"etc/login.defs", "UMASK 027", "UMASK 022"},
		"ssh-root": {
			ssh, "PermitRootLogin no\nPermitRootLogin yes", "PermitRootLogin yes\nPermitRootLogin no",
		},
		"second-root":           {"etc/passwd", "root:x:0:0\nsync:x:5:0:", "root:x:0:0\ntoor:x:0:0"},
		"sudo-password":         {"etc/sudoers.d/a", "a ALL=NOPASSWD: /bin/ls", "a ALL=(ALL) NOPASSWD:ALL"},
		"nfs-root":              {"etc/exports", "/srv *(ro) # never no_root_squash", "/srv *(rw,no_root_squash)"},
		"selinux":               {"etc/selinux/config", "SELINUX=enforcing\nSELINUXTYPE=mls", "SELINUX=disabled"},
		"audit-running":         {"", "/sbin/auditd", "/bin/sh"},
		"log-running":           {"", "/sbin/rsyslogd", "/bin/sh"},
		"clock":                 {"", "/sbin/chronyd", "/bin/sh"},
		"risky-ports":           {"", "443", "6379"},
		"snmp-community":        {"etc/snmp/snmpd.conf", "rocommunity public-7f3a", "com2sec me default public"},
		"address-randomisation": {"proc/sys/kernel/randomize_va_space", "2", "0"},
		"source-routes":         {"proc/sys/net/ipv4/conf/all/accept_source_route", "0", "1"},
		"syn-cookies":           {"proc/sys/net/ipv4/tcp_syncookies", "1", "0"},
	}
	checks, err := Compile("")
	if err != nil || len(checks) != len(examples) {
		t.Fatal(len(checks), err)
	}
	for _, c := range checks {
		for i, want := range []string{Passed, Failed} {
			root, file, text := t.TempDir(), examples[c.ID][0], examples[c.ID][i+1]
			if file != "" {
				if r := Run([]Check{c}, root, nil)[0]; r.State != Absent {
					t.Errorf("without its file: %v", r)
				}
				agenttest.Write(t, root, 0o600, map[string]string{file: text})
			}
			if mode, _ := strconv.ParseUint(text, 8, 9); c.Mode != "" {
				_ = os.Chmod(root+"/"+file, os.FileMode(mode))
			}
			port, _ := strconv.ParseUint(text, 10, 16)
			if r := Run([]Check{c}, root,
				[]inventory.Program{
					{Path: text, Ports: []inventory.Port{{Number: uint16(port)}}},
				})[0]; r.State != want || strings.Contains(r.Found, "salt") {
				t.Errorf("%q: %v, want %s", text, r, want)
			}
		}
	}
}

func own(rest string) string {
	return "checks:\n- {id: ours, severity: low, title: {en: t}, " + rest + "}"
}

func TestASiteCannotAskForSecrets(t *testing.T) {
	root := t.TempDir()
	agenttest.Write(t, root, 0o640, map[string]string{"etc/shadow": "secret"})
	agenttest.Write(t, root, 0o644, map[string]string{"etc/private/key": "secret"})
	_ = os.Chmod(root+"/etc/private", 0o700)
	_ = os.Symlink("private/key", root+"/etc/link")
	for _, file := range []string{"/etc/shadow", "/etc/private/key", "/etc/link"} {
		checks, err := Compile(own("has: ^s, files: [" + file + "]"))
		if err != nil {
			t.Fatal(err)
		}
		if r := Run(checks[len(checks)-1:], root, nil)[0]; r.State != Unreadable {
			t.Errorf("%s: %v", file, r)
		}
	}
	for _, wrong := range []string{
		own("has: x, files: [/etc/../root/x]"),
		own("has: x, files: [/home/x]"),
		own("run: id"),
		own("has: '(', files: [/etc/x]"),
		own("has: x"),
		"skip: [none]",
		"[",
		"3",
	} {
		if _, err := Compile(wrong); err == nil {
			t.Errorf("taken: %s", wrong)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(own("setting: {key: a, between: [1, 2]}, files: [/etc/x]"))
	root := f.TempDir()
	agenttest.Write(f, root, 0o644, map[string]string{"etc/x": "a = 1\n=\na"})
	f.Fuzz(func(_ *testing.T, text string) {
		if d, err := parse(text); err == nil {
			Run(d.Checks, root, nil)
		}
	})
}

func TestResultsSayWhatWasFound(t *testing.T) {
	checks, err := Compile("")
	if err != nil {
		t.Fatal(err)
	}
	f := func(id, want string, files ...string) {
		t.Helper()
		root := t.TempDir()
		for i := 0; i < len(files); i += 2 {
			agenttest.Write(t, root, 0o644, map[string]string{files[i]: files[i+1]})
		}
		results := Run(checks, root, nil)
		if r := results[slices.IndexFunc(results, func(r Result) bool {
			return r.Check == id
		})]; r.State+" "+r.Found != want {
			t.Errorf("%q: %s %s, want %s", files, r.State, r.Found, want)
		}
	}
	const ssh, more, empty = "etc/ssh/sshd_config", "etc/ssh/sshd_config.d/a.conf", "ssh-empty-password"
	f(empty, "failed /etc/ssh/sshd_config:3: PermitEmptyPasswords yes (Match)", ssh,
		"PermitEmptyPasswords no\nMatch User kiosk\n  PermitEmptyPasswords yes")
	f(empty, "failed /etc/ssh/sshd_config:4: PermitEmptyPasswords yes (Match)", ssh,
		"Match User a\nPermitEmptyPasswords no\nmatch=Group b\nPermitEmptyPasswords yes")
	f(empty, "failed /etc/ssh/sshd_config.d/a.conf:2: PermitEmptyPasswords yes (Match)", more,
		"Match Address 10.0.0.0/8\nPermitEmptyPasswords yes", ssh, "")
	f(empty, "failed /etc/ssh/sshd_config:1: PermitEmptyPasswords yes", more, "Match User a\nPermitEmptyPasswords no",
		ssh, "PermitEmptyPasswords yes")
	f(empty, "failed /etc/ssh/sshd_config:3: PermitEmptyPasswords yes", ssh,
		"PermitEmptyPasswords no\nMatch all\nPermitEmptyPasswords yes")
	f(empty, "passed PermitEmptyPasswords is not set, and its default is no", ssh,
		"Match User a\nPermitEmptyPasswords no\nPermitEmptyPasswords yes")
	f("ssh-root", "failed /etc/ssh/sshd_config:3: PermitRootLogin yes (Match)", ssh,
		"PermitRootLogin no\nMatch Address 10.0.0.5\nPermitRootLogin yes")
	f("ssh-tries", "passed /etc/ssh/sshd_config:4: MaxAuthTries 3", ssh,
		"Match User a\nX11Forwarding no\nMatch all\nMaxAuthTries 3")
	f("password-length", "failed minlen is set in none of the files", "etc/security/pwquality.conf", "# minlen = 8")
	f("password-length", "failed /etc/security/pwquality.conf:1: minlen 6", "etc/security/pwquality.conf", "minlen = 6")
	f("login-lockout", "failed the required line is missing from /etc/pam.d/common-auth", "etc/pam.d/common-auth", "")
	f("audit-running", "failed none of these programs runs: auditd")
}
