// Package sqltest runs Debian's PostgreSQL and MariaDB, unpacked by deploy/unpack, on the loopback interface for the
// duration of a test. Each takes a second or two to start, so share one among subtests.
package sqltest

import (
	"context"
	"database/sql"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	_ "github.com/go-sql-driver/mysql" // registers "mysql"
	_ "github.com/jackc/pgx/v5/stdlib" // registers "pgx"

	"fengsui/internal/testenv"
)

// Server is a running database.
type Server struct {
	Address  string
	Database string  // name of an existing, empty database
	User     string  // a superuser without a password
	DB       *sql.DB // connected to Database as User
	Log      string  // the file into which the server writes its standard error

	// install is the directory into which the server's packages were unpacked.
	install   testenv.Server
	dir, port string
	// runAs is the user that runs the server's programs; nil means the current user.
	runAs *syscall.Credential
}

// PostgreSQL starts a PostgreSQL server that trusts every known user. Settings have the form "log_statement=all".
func PostgreSQL(t testing.TB, settings ...string) *Server {
	t.Helper()
	s := prepare(t, "postgresql", "postgres", "postgres")
	s.run(t, "initdb", "-D", "data", "-U", s.User, "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync")
	s.choosePort(t)
	// -k sets the directory of the Unix socket, and -F turns off fsync.
	args := []string{"-D", "data", "-k", s.dir, "-p", s.port, "-h", "127.0.0.1", "-F"}
	for _, setting := range settings {
		args = append(args, "-c", setting)
	}
	s.serve(t, s.command("postgres", args...), syscall.SIGQUIT,
		"pgx", "postgres://postgres@"+s.Address+"/postgres?sslmode=disable")
	return s
}

// MariaDB starts a MariaDB server. Options have the form "--general-log".
func MariaDB(t testing.TB, options ...string) *Server {
	t.Helper()
	s := prepare(t, "mariadb", "root", "test")
	commonArgs := []string{
		"--no-defaults",
		"--basedir=" + string(s.install) + "/usr",
		"--datadir=" + s.dir + "/data",
		"--tmpdir=" + s.dir,
		"--innodb-log-file-size=4M",
		"--innodb-buffer-pool-size=16M",
		"--skip-name-resolve",
	}
	s.run(t, "mariadb-install-db", append(commonArgs, "--auth-root-authentication-method=normal")...)
	s.choosePort(t)
	args := slices.Concat(commonArgs, []string{
		"--socket=" + s.dir + "/s", "--port=" + s.port, "--bind-address=127.0.0.1", "--character-set-server=utf8mb4",
	}, options)
	s.serve(t, s.command("mariadbd", args...), syscall.SIGKILL, "mysql", "root@tcp("+s.Address+")/test")
	s.Exec(t, "ALTER DATABASE test CHARACTER SET utf8mb4")
	return s
}

// Exec runs statements that must succeed.
func (s *Server) Exec(t testing.TB, statements ...string) {
	t.Helper()
	for _, q := range statements {
		if _, err := s.DB.ExecContext(t.Context(), q); err != nil {
			t.Fatalf("%.200s: %v", q, err)
		}
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// prepare finds the unpacked server and creates its working directory, without starting it. It skips the test in short
// mode, or if the server is missing.
func prepare(t testing.TB, server, user, database string) *Server {
	t.Helper()
	if testing.Short() {
		t.Skip("databases take their time to start")
	}
	install := testenv.Unpacked(t, server)
	dir, err := os.MkdirTemp("", "fengsui-sql") // another user cannot enter t.TempDir
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	s := &Server{User: user, Database: database, Log: filepath.Join(dir, "log"), install: install, dir: dir}
	if os.Getuid() == 0 { // neither server will run as root
		const nobody = 65534
		s.install = install.WorldAccessible(t)
		s.runAs = &syscall.Credential{Uid: nobody, Gid: nobody}
		must(t, os.Chown(dir, nobody, nobody))
	}
	return s
}

// choosePort finds a free port by listening on it briefly.
func (s *Server) choosePort(t testing.TB) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	s.Address = l.Addr().String()
	_, s.port, _ = net.SplitHostPort(s.Address)
	must(t, l.Close())
}

func (s *Server) command(program string, args ...string) *exec.Cmd {
	cmd := s.install.Command(program, args...)
	cmd.Dir = s.dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: s.runAs}
	return cmd
}

func (s *Server) run(t testing.TB, program string, args ...string) {
	t.Helper()
	if out, err := s.command(program, args...).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", program, err, out)
	}
}

// serve starts the server, opens s.DB and waits until the server answers. When the test ends, the server is stopped
// with stopSignal.
func (s *Server) serve(t testing.TB, cmd *exec.Cmd, stopSignal os.Signal, driver, dsn string) {
	t.Helper()
	out, err := os.Create(s.Log)
	must(t, err)
	defer out.Close()
	cmd.Stderr = out
	s.DB, err = sql.Open(driver, dsn)
	must(t, err)
	must(t, cmd.Start())
	// untilExit is cancelled when the server's process exits.
	untilExit, markExited := context.WithCancel(context.Background())
	go func() {
		defer markExited()
		_ = cmd.Wait()
	}()
	t.Cleanup(func() {
		_ = s.DB.Close()
		_ = cmd.Process.Signal(stopSignal)
		<-untilExit.Done()
	})
	ctx, cancel := context.WithTimeout(untilExit, 3*time.Minute)
	defer cancel()
	for s.DB.PingContext(ctx) != nil {
		select {
		case <-time.After(50 * time.Millisecond):
		case <-ctx.Done():
			output, _ := os.ReadFile(s.Log)
			// Args[0] is a wrapper script, so Args[1] is the server program.
			t.Fatalf("%s does not answer:\n%s", cmd.Args[1], output)
		}
	}
}
