package e2e_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"fengsui/capture/logs/sqltable/sqltest"
	"fengsui/internal/testenv"
)

// TestServers has a node fetch logs from an SSH server, PostgreSQL, MariaDB and a Kafka broker, and syslog-ng send
// some.
func TestServers(t *testing.T) {
	if testing.Short() {
		t.Skip("databases take their time to start")
	}
	program(t)
	files, sftp := sshServer(t)
	postgres, maria := trail(t, sqltest.PostgreSQL(t), "pgwort"), trail(t, sqltest.MariaDB(t), "mariawort")
	broker := kafkaBroker(t)
	n := open(t, sftp+`
  - {type: sql, name: postgresql, driver: postgresql, address: "`+postgres+
		`", database: postgres, user: postgres, table: public.trail, column: id, every: 1s}
  - {type: sql, name: mariadb, driver: mysql, address: "`+maria+
		`", database: test, user: root, table: trail, column: id, every: 1s}
  - {type: kafka, name: kafka, brokers: ["`+broker+`"], topics: [audit], tls: false}
  - {type: syslog, name: ng, listen: "127.0.0.1:0", protocol: tcp}
`)
	t.Run("sftp", func(t *testing.T) {
		text := gb18030(t, "sftpwort 审计日志")
		if err := os.WriteFile(filepath.Join(files, "a.log"), []byte(text+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		same(t, n.find(t, "sftp", "sftpwort"), text)
	})
	t.Run("postgresql", func(t *testing.T) { same(t, n.find(t, "postgresql", "pgwort"), `"who":"pgwort 张伟"`) })
	t.Run("mariadb", func(t *testing.T) { same(t, n.find(t, "mariadb", "mariawort"), `"who":"mariawort 张伟"`) })
	t.Run("kafka", func(t *testing.T) { same(t, n.find(t, "kafka", "kafkawort"), "kafkawort 主题") })
	t.Run("syslog-ng", func(t *testing.T) { syslogNG(t, n) })
}

// trail makes the same table everywhere.
func trail(t *testing.T, s *sqltest.Server, word string) (address string) {
	t.Helper()
	s.Exec(t, "CREATE TABLE trail (id INTEGER PRIMARY KEY, who VARCHAR(60))",
		"INSERT INTO trail VALUES (1, '"+word+" 张伟')")
	return s.Address
}

func kafkaBroker(t *testing.T) (address string) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "audit"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	producer, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.DefaultProduceTopic("audit"))
	if err != nil {
		t.Fatal(err)
	}
	defer producer.Close()
	if err := producer.ProduceSync(t.Context(), kgo.StringRecord("kafkawort 主题")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	return cluster.ListenAddrs()[0]
}

// sshServer runs OpenSSH and returns a directory it shows, and the input that reads it.
func sshServer(t *testing.T) (dir, input string) {
	server := testenv.Unpacked(t, "openssh")
	dir = t.TempDir()
	address := free(t)
	_, port, _ := net.SplitHostPort(address)
	for _, key := range []string{"host", "user"} {
		command(t, server.Runner(), "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", filepath.Join(dir, key))
	}
	host, err := os.ReadFile(filepath.Join(dir, "host.pub"))
	if err != nil {
		t.Fatal(err)
	}
	known := write(t, "known_hosts", "[127.0.0.1]:"+port+" "+string(host), 0o600)
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	config := write(t,
		"sshd_config",
		fmt.Sprintf("Port %s\nListenAddress 127.0.0.1\nHostKey %s/host\nAuthorizedKeysFile %s/user.pub\nStrictModes "+
			"no\nPermitRootLogin prohibit-password\nPidFile none\nSubsystem sftp internal-sftp\n",
			port, dir, dir),
		0o600)
	sshd := server.Command("sshd", "-D", "-e", "-f", config)
	// then it wants an account and a directory to give up its rights in: it gets them in a mount namespace
	if os.Geteuid() == 0 {
		passwd := write(t, "passwd", "root:*:0:0::/run:/bin/sh\nsshd:*:65534:65534::/run/sshd:/bin/false\n", 0o644)
		const private = `mount -t tmpfs tmpfs /run; mkdir -m 755 /run/sshd; mount --bind "$0" /etc/passwd; exec "$@"`
		sshd = exec.Command("unshare", append([]string{"--mount", "sh", "-ec", private, passwd}, sshd.Args...)...)
	}
	run(t, "sshd", sshd)
	return dir, fmt.Sprintf("  - {type: sftp, name: sftp, address: %q, user: %s, key_file: %s/user, known_hosts: %s, paths: [%s/*.log], every: 1s}",
		address, me.Username, dir, known, dir)
}

// syslogNG follows a file and sends it over TCP.
func syslogNG(t *testing.T, n *node) {
	server := testenv.Unpacked(t, "syslog-ng")
	root := string(server)
	dir := t.TempDir()
	text := "ngwort 交换机 up"
	if err := os.WriteFile(filepath.Join(dir, "in.log"), []byte(text+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	config := write(t, "syslog-ng.conf", strings.NewReplacer("DIR", dir, "PORT", n.port("ng")).Replace(`@version: 3.38
options { keep-hostname(yes); use-dns(no); };
source in { file("DIR/in.log" follow-freq(1) flags(no-parse)); };
destination out { network("127.0.0.1" port(PORT) transport("tcp")); };
log { source(in); destination(out); };
`), 0o600)
	modules, _ := filepath.Glob(root + "/usr/lib/syslog-ng/*") // one folder, called by its version
	if len(modules) == 0 {
		t.Fatalf("%s holds no syslog-ng", root)
	}
	cmd := server.Command("syslog-ng", "-F", "--no-caps", "-f", config, "-R", dir+"/persist", "-p", dir+"/pid",
		"-c", dir+"/control", "--module-path", modules[0])
	run(t, "syslog-ng", cmd)
	same(t, n.find(t, "ng", "ngwort"), text)
}
