//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// crowdsecConfig takes the working directory and Debian's unpacked package. CrowdSec needs its local API even to detect.
const crowdsecConfig = `common: {log_media: stdout, log_level: info, working_dir: %[1]s}
config_paths:
  config_dir: %[1]s
  data_dir: %[1]s/data
  hub_dir: %[2]s/usr/share/crowdsec/hub
  index_path: %[2]s/usr/share/crowdsec/hub/.index.json
  simulation_path: %[2]s/etc/crowdsec/simulation.yaml
crowdsec_service: {acquisition_path: %[2]s/etc/crowdsec/acquis.yaml, parser_routines: 1}
db_config: {type: sqlite, db_path: %[1]s/data/crowdsec.db, use_wal: true}
api:
  client: {credentials_path: %[1]s/credentials.yaml}
  server: {listen_uri: "127.0.0.1:8080", profiles_path: %[2]s/etc/crowdsec/profiles.yaml}
prometheus: {enabled: false}
`

// crowdsecParsers omit the list that exempts private addresses, because all clients in the benchmark have one.
var crowdsecParsers = []string{
	"s00-raw/crowdsecurity/syslog-logs", "s01-parse/crowdsecurity/sshd-logs", "s01-parse/crowdsecurity/nginx-logs",
	"s02-enrich/crowdsecurity/dateparse-enrich", "s02-enrich/crowdsecurity/http-logs",
}

// crowdsecCollections are those that Debian enables for sshd and nginx.
var crowdsecCollections = []string{"sshd", "nginx", "base-http-scenarios", "http-cve"}

// slowScenario is left out, as an operator would do. It tries hundreds of expressions on every request.
const slowScenario = "crowdsecurity/http-bad-user-agent"

var (
	collectionItem = regexp.MustCompile(`(?m)^\s*- (\S+/\S+)`)
	syslogPriority = regexp.MustCompile(`(?m)^<\d+>`)
)

// crowdsec is Debian's CrowdSec, set up in a directory of its own.
type crowdsec struct{ root, dir string }

// setUpCrowdSec configures the package that is unpacked in root.
func setUpCrowdSec(ctx context.Context, root, dir string) (*crowdsec, error) {
	c := &crowdsec{root: root, dir: dir}
	hub := filepath.Join(root, "usr/share/crowdsec/hub")
	links := map[string]string{"patterns": filepath.Join(root, "etc/crowdsec/patterns")}
	for _, parser := range crowdsecParsers {
		links["parsers/"+strings.Replace(parser, "crowdsecurity/", "", 1)+".yaml"] = hub + "/parsers/" + parser + ".yaml"
	}
	for _, name := range crowdsecCollections {
		collection, err := os.ReadFile(hub + "/collections/crowdsecurity/" + name + ".yaml")
		if err != nil {
			return nil, err
		}
		for _, item := range collectionItem.FindAllStringSubmatch(string(collection), -1) {
			scenario := hub + "/scenarios/" + item[1] + ".yaml"
			_, err := os.Stat(scenario) // the other items are parsers and collections
			if err == nil && item[1] != slowScenario {
				links["scenarios/"+filepath.Base(scenario)] = scenario
			}
		}
	}
	for name, target := range links {
		link := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(link), 0o700), os.Symlink(target, link)); err != nil {
			return nil, err
		}
	}
	err := errors.Join(
		os.CopyFS(filepath.Join(dir, "data"), os.DirFS(filepath.Join(root, "usr/share/crowdsec/data"))),
		os.WriteFile(filepath.Join(dir, "config.yaml"), fmt.Appendf(nil, crowdsecConfig, dir, root), 0o600),
		os.WriteFile(filepath.Join(dir, "credentials.yaml"), nil, 0o600))
	if err == nil {
		_, err = output(c.command(ctx, "cscli", "machines", "add", "bench", "--auto"))
	}
	return c, err
}

func (c *crowdsec) command(ctx context.Context, program string, args ...string) *exec.Cmd {
	args = append([]string{"-c", filepath.Join(c.dir, "config.yaml")}, args...)
	return exec.CommandContext(ctx, filepath.Join(c.root, "usr/bin", program), args...)
}

// measure returns the CPU seconds that CrowdSec takes for the lines, without its start.
func (c *crowdsec) measure(ctx context.Context, lines []byte) (float64, error) {
	startCPU, err := c.readLines(ctx, nil)
	if err != nil {
		return 0, err
	}
	totalCPU, err := c.readLines(ctx, lines)
	return totalCPU - startCPU, err
}

// readLines has CrowdSec read a file, as rsyslog would write it. An attack at its end proves that the lines are parsed.
func (c *crowdsec) readLines(ctx context.Context, lines []byte) (cpu float64, err error) {
	text := syslogPriority.ReplaceAll(lines, nil)
	for range 20 {
		text = fmt.Appendf(text, "%s app01 sshd[812]: Failed password for invalid user admin from 192.0.2.7 port 40022 ssh2\n",
			time.Now().Format(time.Stamp))
	}
	path := filepath.Join(c.dir, "syslog")
	if err := os.WriteFile(path, text, 0o600); err != nil {
		return 0, err
	}
	p, err := start(c.command(ctx, "crowdsec", "-dsn", "file://"+path, "-type", "syslog", "-no-capi"), c.dir)
	if err != nil {
		return 0, err
	}
	cpu, err = p.wait()
	if err == nil && !strings.Contains(p.readLog(), "performed 'crowdsecurity/ssh-bf'") {
		err = p.failure(errors.New("it has not reported the guessing of passwords"))
	}
	return cpu, err
}
