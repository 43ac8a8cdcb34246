package emulator

import (
	"cmp"
	"path"
	"strings"

	"fengsui/internal/lazyregexp"
)

// shell emulates the commands that attackers and worms typically run right after logging in.
type shell struct {
	*session
	user   string
	exited bool
}

var (
	separator       = lazyregexp.New(`;|&&|\|\||\n`)
	outboundPattern = lazyregexp.New("(^|[;&|(`\"'\n]|sudo|nohup|busybox|bin/)\\s*(wget|curl|ssh|scp|nc|ncat|" +
		"telnet|t?ftp|ping|nmap|socat)\\s|/dev/(tcp|udp)/")
	persistencePattern = lazyregexp.New(`authorized_keys|crontab|/etc/(cron|shadow|rc\.local)|useradd|` +
		`chpasswd|chmod \S*[x7]|history -c|base64 -d`)
)

// run records a command line and returns its fake output. It answers only the first command of each pipeline, and
// prints nothing for a command that redirects its output.
func (s *shell) run(line string) string {
	const commandsMax = 50
	var out strings.Builder
	for _, command := range separator.Split(line, commandsMax) {
		command, _, _ = strings.Cut(command, "|")
		words := strings.Fields(strings.TrimPrefix(strings.TrimSpace(command), "sudo "))
		redirected := strings.Contains(command, " >")
		if len(words) > 0 && !redirected {
			if answer := s.answer(path.Base(words[0]), strings.Join(words[1:], " ")); answer != "" {
				out.WriteString(answer + "\n")
			}
		}
	}
	// Classify the line for the transcript. Bridge is an attempt to reach another machine through the honeypot.
	action := Command
	if outboundPattern.MatchString(line) {
		action = Bridge
	} else if persistencePattern.MatchString(line) {
		action = Exploit
	}
	if strings.TrimSpace(line) != "" {
		s.record(action, line, out.String())
	}
	return out.String()
}

func (s *shell) answer(program, arguments string) string {
	const kernel = "3.10.0-1160.el7.x86_64"
	switch program {
	case "exit", "logout":
		s.exited = true
	// These commands succeed without output.
	case "cd", "export", "unset", "mkdir", "rm", "cp", "mv", "touch", "chmod", "chattr", "kill", "history", "crontab",
		"useradd", "sh", "bash":
	case "whoami":
		return s.user
	case "id":
		return "uid=0(" + s.user + ") gid=0(root) groups=0(root)"
	case "hostname":
		return s.Host
	case "pwd":
		return "/root"
	case "nproc":
		return "8"
	case "echo":
		return strings.Trim(arguments, `"'`)
	case "ls", "ll":
		return "anaconda-ks.cfg  backup  deploy.sh"
	case "ps":
		return "  PID TTY          TIME CMD\n21734 pts/0    00:00:00 bash\n21790 pts/0    00:00:00 ps"
	case "uname":
		return cmp.Or(map[string]string{"": "Linux", "-s": "Linux", "-r": kernel, "-m": "x86_64"}[arguments],
			"Linux "+s.Host+" "+kernel+" #1 SMP x86_64 GNU/Linux")
	case "cat", "head", "more":
		return cmp.Or(map[string]string{
			"/etc/passwd":         "root:x:0:0:root:/root:/bin/bash\nmysql:x:27:27::/var/lib/mysql:/bin/false\napp:x:1000:1000::/home/app:/bin/bash",
			"/etc/redhat-release": "CentOS Linux release 7.9.2009 (Core)",
			"deploy.sh":           "#!/bin/sh\ncp backup/app.war /opt/tomcat/webapps/",
		}[arguments], program+": "+arguments+": No such file or directory")
	default:
		if outboundPattern.MatchString(program + " ") {
			return program + ": connect: No route to host"
		}
		return "-bash: " + program + ": command not found"
	}
	return ""
}
