package collect

import (
	"bufio"
	"encoding/json"
	"hash/maphash"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"fengsui/capture/logs/journalfile"
	"fengsui/capture/logs/logfile"
)

// maxComparedLines limits the lines of text logs that are compared with the journal.
const maxComparedLines = 2_000_000

var (
	webRoots = []string{
		"/var/www", "/srv/www", "/www/wwwroot", "/home/wwwroot", "/usr/share/nginx/html", "/usr/local/nginx/html",
		"/usr/local/apache2/htdocs", "/opt/lampp/htdocs",
	}
	webSettings = []string{"/etc/nginx", "/usr/local/nginx/conf", "/etc/apache2", "/etc/httpd", "/usr/local/apache2/conf"}
	webLogs     = []string{
		"/var/log/nginx", "/var/log/apache2", "/var/log/httpd", "/usr/local/nginx/logs", "/usr/local/apache2/logs",
	}
	webRootSetting = regexp.MustCompile(`(?m)^\s*(?:root|DocumentRoot)\s+"?(/[^\s";$]+)`)

	// journalFields are the fields that detection reads. Others may hold a process's environment or memory.
	journalFields = []string{
		"MESSAGE", "PRIORITY", "SYSLOG_FACILITY", "SYSLOG_IDENTIFIER", "SYSLOG_PID", "_HOSTNAME", "_PID", "_UID", "_COMM",
		"_EXE", "_SYSTEMD_UNIT",
	}
	// syslogLine captures the minute and second of a line, which are the same in most time zones, and its message.
	syslogLine = regexp.MustCompile(`^.{0,20}?\d\d:(\d\d:\d\d).*?: (.*)`)
)

// listWebRoots returns the usual folders of websites, and those that the settings of nginx and Apache name.
func (c *collector) listWebRoots() (roots []string) {
	for _, name := range webRoots {
		roots = append(roots, c.inRoot(name))
	}
	for _, folder := range webSettings {
		c.walkFiles(c.inRoot(folder), func(path string) {
			// Keys and passwords lie here too, and are not opened.
			if !strings.HasSuffix(path, ".conf") && !strings.HasPrefix(filepath.Base(filepath.Dir(path)), "sites-") {
				return
			}
			content, _, _ := c.readSmallFile(path)
			for _, match := range webRootSetting.FindAllSubmatch(content, -1) {
				roots = append(roots, c.inRoot(string(match[1])))
			}
		})
	}
	return roots
}

func (c *collector) copyLogs() {
	systemLogs := c.listFolder(c.inRoot("/var/log"), "auth.log*", "secure*", "sudo.log*", "cron*", "syslog*", "messages*")
	auditLogs := c.listFolder(c.inRoot("/var/log/audit"), "audit.log*")
	c.copyLogFiles(slices.Concat(systemLogs, auditLogs))
	c.copyJournal(c.listMessages(systemLogs))

	var folders []string
	for _, name := range webLogs {
		folders = append(folders, c.inRoot(name))
	}
	panelLogs := c.listFolder(c.inRoot("/www/wwwlogs"), "*.log")
	panelLogs = slices.DeleteFunc(panelLogs, func(path string) bool { return strings.Contains(filepath.Base(path), "error") })
	c.copyLogFiles(append(c.listWebLogs(folders), panelLogs...))
}

// messageSet holds the messages of text logs. Most are in the journal too, and would be counted twice.
type messageSet struct {
	seed   maphash.Seed
	hashes map[uint64]struct{}
}

func (s messageSet) hash(minuteAndSecond, message string) uint64 {
	return maphash.String(s.seed, minuteAndSecond+strings.TrimSpace(message))
}

func (s messageSet) has(entry journalfile.Entry) bool {
	_, ok := s.hashes[s.hash(entry.Time.Format("04:05"), entry.Fields["MESSAGE"])]
	return ok
}

func (c *collector) listMessages(paths []string) messageSet {
	set := messageSet{seed: maphash.MakeSeed(), hashes: map[uint64]struct{}{}}
	for _, path := range sortNewestFirst(paths) {
		if c.copiedLogs[path] {
			_ = set.addFile(path) // the copy has been made, and the check will report what it cannot read
		}
	}
	return set
}

func (s messageSet) addFile(path string) error {
	file, info, err := openRegular(path)
	if err != nil {
		return err
	}
	defer file.Close()
	var content io.Reader = file
	if info.Size() > maxTextLogBytes && !isBinaryLog(path) {
		content = cutToLastLines(file, info.Size())
	}
	content, err = logfile.Unpack(content)
	if err != nil {
		return err
	}
	lines := bufio.NewScanner(io.LimitReader(content, maxTextLogBytes))
	for lines.Scan() && len(s.hashes) < maxComparedLines {
		if match := syslogLine.FindStringSubmatch(lines.Text()); match != nil {
			s.hashes[s.hash(match[1], match[2])] = struct{}{}
		}
	}
	return lines.Err()
}

// copyJournal adds the entries of the journal that the text logs lack, in the form of "journalctl -o json".
func (c *collector) copyJournal(known messageSet) {
	var paths []string
	for _, folder := range []string{"/var/log/journal", "/run/log/journal"} {
		c.walkFiles(c.inRoot(folder), func(path string) {
			if strings.HasSuffix(strings.TrimSuffix(path, "~"), ".journal") {
				paths = append(paths, path)
			}
		})
	}
	for _, path := range sortNewestFirst(paths) {
		c.noteUnread(c.nameOf(path), c.copyJournalFile(path, known))
	}
}

func (c *collector) copyJournalFile(path string, known messageSet) error {
	file, info, err := openRegular(path)
	if err != nil {
		return err
	}
	defer file.Close()
	if err := c.reserveSpace(path, info.Size()); err != nil {
		return err
	}
	// All files get one folder, because the check takes a folder for a machine.
	name := "logs/var/log/journal/" + cleanText(filepath.Base(filepath.Dir(path))+"-"+filepath.Base(path)) + ".json"
	if strings.HasPrefix(c.nameOf(path), "/run/") {
		name = strings.TrimSuffix(name, ".json") + ".volatile.json"
	}
	return c.out.Add(name, info.ModTime(), func(w io.Writer) error {
		encoder := json.NewEncoder(w)
		encoder.SetEscapeHTML(false)
		return journalfile.Read(file, func(entry journalfile.Entry) error {
			// The journal has rewritten the records of audit, which audit.log has as they were.
			if entry.Fields["_TRANSPORT"] == "audit" || entry.Fields["MESSAGE"] == "" || known.has(entry) {
				return c.ctx.Err()
			}
			return encoder.Encode(selectFields(entry))
		})
	})
}

func selectFields(entry journalfile.Entry) map[string]string {
	fields := map[string]string{"__REALTIME_TIMESTAMP": strconv.FormatInt(entry.Time.UnixMicro(), 10)}
	for _, name := range journalFields {
		if value, ok := entry.Fields[name]; ok {
			fields[name] = value
		}
	}
	return fields
}
