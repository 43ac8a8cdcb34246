package detect

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// suricata is the Suricata that ours is held against: SURICATA names the program, or a tree in which it is installed
// with all it needs, as mmdebstrap makes them; without it the one on PATH is taken.
type suricata struct {
	program []string // with what must stand in front of it
	etc     string   // its configuration
	magic   string   // its table of file types, "" for the system's
	version string
}

// findSuricata gives nil when there is none and none was asked for.
func findSuricata(ctx context.Context) (*suricata, error) {
	name := os.Getenv("SURICATA")
	s := &suricata{etc: "/etc/suricata"}
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		if err := s.inTree(name); err != nil {
			return nil, err
		}
	} else {
		path, err := exec.LookPath(cmp.Or(name, "suricata"))
		if err != nil && name == "" {
			return nil, nil
		}
		if err != nil {
			return nil, fmt.Errorf("SURICATA must name a program, or a tree that holds one: %w", err)
		}
		s.program = []string{path}
	}
	out, err := exec.CommandContext(ctx, s.program[0], append(s.program[1:], "-V")...).CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("asking %s for its version: %w: %s", strings.Join(s.program, " "), err, out)
	}
	_, s.version, _ = strings.Cut(strings.TrimSpace(string(out)), "version ")
	return s, nil
}

// inTree has the tree's own loader start the program with the tree's own libraries: that takes neither root nor chroot.
func (s *suricata) inTree(root string) error {
	root, err := filepath.Abs(root)
	if err != nil {
		return err
	}
	loaders, _ := filepath.Glob(filepath.Join(root, "lib*", "ld-linux*.so.*"))
	libraries, _ := filepath.Glob(filepath.Join(root, "usr/lib/*-linux-gnu"))
	if len(loaders) == 0 || len(libraries) == 0 {
		return fmt.Errorf("%s holds no loader or no libraries: SURICATA must name a whole Debian tree", root)
	}
	s.program = []string{
		loaders[0],
		"--library-path",
		strings.Join(libraries, ":"),
		filepath.Join(root, "usr/bin/suricata"),
	}
	s.etc, s.magic = filepath.Join(root, "etc/suricata"), filepath.Join(root, "usr/lib/file/magic.mgc")
	return nil
}

// suricataTypes are the events written in each mode.
var suricataTypes = map[string]string{ // never written
	"alerts": "alert",
	"eve": "alert, anomaly, http, dns, tls, files, smtp, ftp, rdp, nfs, smb, tftp, ike, dcerpc, krb5, snmp, rfb, sip, dhcp, ssh, mqtt, http2, pgsql, quic, ldap, " +
		"flow",
}

// prepare writes rules and settings to dir.
func (s *suricata) prepare(dir, archive string) error {
	sources, _, err := (&settings{rules: []string{archive}, externalNet: "any"}).ruleFiles().Read(nil)
	if err != nil {
		return err
	}
	var rules strings.Builder
	for _, x := range sources {
		rules.WriteString(x.Text)
		rules.WriteByte('\n')
	}
	if err := os.WriteFile(filepath.Join(dir, "all.rules"), []byte(rules.String()), 0o644); err != nil {
		return err
	}
	for mode, types := range suricataTypes {
		text := fmt.Sprintf("%%YAML 1.1\n---\nclassification-file: %[1]s/classification.config\nreference-config-file: %[1]s/reference.config\n"+
			"outputs:\n  - eve-log:\n      enabled: yes\n      filetype: regular\n      filename: eve.json\n      types: [%[2]s]\n",
			s.etc, types)
		if err := os.WriteFile(filepath.Join(dir, mode+".yaml"), []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// measure gives the CPU time for the packets: from when the engine says that it has started until it says that it has
// read the capture.
func (s *suricata) measure(ctx context.Context, dir, mode, pcap string) (time.Duration, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	args := append(s.program[1:len(s.program):len(s.program)], "-c", filepath.Join(s.etc, "suricata.yaml"),
		"--include", filepath.Join(dir, mode+".yaml"), "--runmode", "single",
		"-k", "none", "-r", pcap, "-S", filepath.Join(dir, "all.rules"), "-l", dir,
		"--set", "vars.address-groups.EXTERNAL_NET=any",
		// compiling for Hyperscan takes ten times as long as the packets
		"--set", "detect.sgh-mpm-caching-path="+filepath.Join(filepath.Dir(pcap), "suricata-cache"))
	cmd := exec.CommandContext(ctx, s.program[0], args...)
	if s.magic != "" {
		cmd.Env = append(os.Environ(), "MAGIC="+s.magic)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return 0, err
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	var begun, ended time.Duration
	last := ""
	lines := bufio.NewScanner(out)
	lines.Buffer(nil, 1<<20) // it repeats rules that it refuses
	for lines.Scan() {
		last = lines.Text()
		switch {
		case strings.Contains(last, "Engine started"):
			begun = processCPU(cmd.Process.Pid)
		case strings.Contains(last, "pcap: read "):
			ended = processCPU(cmd.Process.Pid)
		}
	}
	if err := cmd.Wait(); err != nil {
		return 0, fmt.Errorf("running Suricata on %s: %w: %s", pcap, err, last)
	}
	if begun == 0 || ended <= begun {
		return 0, errors.New("Suricata did not say when it began and ended to read: its log must go to the console at level notice") //nolint:staticcheck // a name
	}
	return ended - begun, nil
}

// processCPU is what all threads of a process have used, in the kernel's ticks of 10 ms.
func processCPU(pid int) time.Duration {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0
	}
	_, rest, _ := strings.Cut(string(stat), ") ") // the name may hold anything
	fields := strings.Fields(rest)
	if len(fields) < 13 {
		return 0
	}
	user, _ := strconv.ParseInt(fields[11], 10, 64)
	system, _ := strconv.ParseInt(fields[12], 10, 64)
	return time.Duration(user+system) * 10 * time.Millisecond
}
