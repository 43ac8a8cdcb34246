package collect

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"fengsui/analyze/cmdline"
	"fengsui/node/feature/compromise/evidencefile"
)

var (
	// unitFolders has the folders of the administrator first. A unit there replaces one of the same name in a later one.
	unitFolders = []string{
		"/etc/systemd/system", "/run/systemd/system", "/usr/local/lib/systemd/system", "/usr/lib/systemd/system",
		"/lib/systemd/system", "/etc/systemd/user", "/usr/lib/systemd/user",
	}
	// scriptPlaces hold scripts that run at a start, at a login or at fixed times.
	scriptPlaces = []string{
		"/etc/cron.hourly", "/etc/cron.daily", "/etc/cron.weekly", "/etc/cron.monthly", "/etc/init.d", "/etc/profile.d",
		"/etc/update-motd.d", "/etc/profile", "/etc/bashrc", "/etc/bash.bashrc",
	}
	loginScripts = []string{".bashrc", ".bash_profile", ".profile", ".ssh/rc"}

	// cronEntry matches the time of an entry, and captures the rest.
	cronEntry = regexp.MustCompile(`^-?(?:@\w+|[\d*][^\s=]*(?:\s+\S+){4})\s+(.+)`)
	// unitCommand captures when a command runs, and the command without the prefixes that say how it is to be run.
	unitCommand   = regexp.MustCompile(`(?m)^\s*Exec(Start|Stop|Reload|Condition)(?:Pre|Post)?[ \t]*=[ \t]*[-@:+!]*(\S.*)`)
	systemProgram = regexp.MustCompile(`^(/usr)?/(sbin|libexec)/\w`)
	unitUser      = regexp.MustCompile(`(?m)^\s*User[ \t]*=[ \t]*(\S+)`)
)

func (c *collector) addAutostart() {
	c.addCronTable(c.inRoot("/etc/crontab"), "")
	c.walkFiles(c.inRoot("/etc/cron.d"), func(path string) { c.addCronTable(path, "") })
	c.walkFiles(c.inRoot("/var/spool/cron"), func(path string) {
		if !strings.Contains(path, "/cron/at") { // the jobs of at are scripts with a copy of the environment
			c.addCronTable(path, filepath.Base(path))
		}
	})
	for _, name := range []string{"/etc/rc.local", "/etc/rc.d/rc.local"} {
		c.walkFiles(c.inRoot(name), func(path string) { c.addLines(path, evidencefile.Autorun) })
	}
	c.walkFiles(c.inRoot("/etc/ld.so.preload"), func(path string) { c.addLines(path, evidencefile.Preload) })

	isRead := map[string]bool{}
	for _, folder := range unitFolders {
		c.addUnits(c.inRoot(folder), "root", isRead)
	}
	for _, place := range scriptPlaces {
		c.walkFiles(c.inRoot(place), func(path string) { c.addScript(path, "root") })
	}
	for _, u := range c.listUsers() {
		if isRead[u.home] || !filepath.IsAbs(u.home) {
			continue
		}
		isRead[u.home] = true
		c.addUnits(c.inRoot(u.home+"/.config/systemd/user"), u.name, isRead)
		for _, name := range loginScripts {
			c.walkFiles(c.inRoot(u.home+"/"+name), func(path string) { c.addScript(path, u.name) })
		}
	}
}

// addCommand adds an item that runs a shell command.
func (c *collector) addCommand(item evidencefile.Item) {
	if calls := cmdline.ParseShell(item.Command).Calls; len(calls) > 0 && filepath.IsAbs(calls[0].Path) {
		item.Program = calls[0].Path
	}
	c.addItem(item)
}

// addCronTable adds the entries of a table. owner is "" for a table of the system, whose entries name their accounts.
func (c *collector) addCronTable(path, owner string) {
	content, changed, _ := c.readSmallFile(path)
	for line := range strings.Lines(string(content)) {
		line = strings.TrimSpace(line)
		match := cronEntry.FindStringSubmatch(line)
		if match == nil {
			continue
		}
		item := evidencefile.Item{Kind: evidencefile.Task, Place: c.nameOf(path), Account: owner, Command: match[1], Time: changed}
		item.Name = strings.Join(strings.Fields(strings.TrimSuffix(line, match[1])), " ")
		if owner == "" {
			item.Account = strings.Fields(item.Command)[0]
			item.Command = strings.TrimSpace(strings.TrimPrefix(item.Command, item.Account))
		}
		c.addCommand(item)
	}
}

// addLines adds each line of a file that is no comment.
func (c *collector) addLines(path string, kind evidencefile.Kind) {
	content, changed, _ := c.readSmallFile(path)
	for line := range strings.Lines(strings.ReplaceAll(string(content), "\\\n", " ")) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			c.addCommand(evidencefile.Item{Kind: kind, Place: c.nameOf(path), Account: "root", Command: line, Time: changed})
		}
	}
}

// pipedDownload matches a line that hands a download to another program.
var pipedDownload = regexp.MustCompile(`(?m)^[^#\n]*\b(?:curl|wget) [^\n]*\|[^\n]*`)

// addScript analyzes a script that starts by itself. The analysis of files passes a download, as installers have those,
// so its lines become items.
func (c *collector) addScript(path, account string) {
	c.analyzeScript(path)
	content, changed, _ := c.readSmallFile(path)
	for _, line := range pipedDownload.FindAllString(string(content), -1) {
		command := strings.TrimSpace(line)
		c.addCommand(evidencefile.Item{Kind: evidencefile.Autorun, Place: c.nameOf(path), Account: account, Command: command, Time: changed})
	}
}

// addUnits adds the commands of the systemd units at or below a folder. isRead holds the files that have been read.
func (c *collector) addUnits(folder, account string, isRead map[string]bool) {
	for _, path := range c.listFolder(folder, "*.service", "*.conf", "*.d", "*.wants", "*.requires") {
		// A unit is enabled by a link, which may lead anywhere.
		resolved, err := filepath.EvalSymlinks(path)
		if c.noteUnread(c.nameOf(path), err) || isRead[resolved] {
			continue
		}
		isRead[resolved] = true
		switch info, err := os.Stat(resolved); {
		case c.noteUnread(c.nameOf(path), err):
		case info.IsDir():
			c.addUnits(resolved, account, isRead)
		case info.Mode().IsRegular(): // a masked unit leads to /dev/null
			c.addUnit(resolved, account)
		}
	}
}

func (c *collector) addUnit(path, account string) {
	content, changed, _ := c.readSmallFile(path)
	text := strings.ReplaceAll(string(content), "\\\n", " ")
	if match := unitUser.FindStringSubmatch(text); match != nil {
		account = match[1]
	}
	name := filepath.Base(path)
	if strings.HasSuffix(name, ".conf") { // it adds to the unit after which its folder is named
		name = strings.TrimSuffix(filepath.Base(filepath.Dir(path)), ".d")
	}
	for _, match := range unitCommand.FindAllStringSubmatch(text, -1) {
		// A distribution's firewall or audit service switches its protection off when it is stopped, as it should.
		if match[1] == "Stop" && strings.Contains(c.nameOf(path), "/lib/systemd/") && systemProgram.MatchString(match[2]) {
			continue
		}
		c.addCommand(evidencefile.Item{
			Kind:    evidencefile.Service,
			Name:    name,
			Place:   c.nameOf(path),
			Account: account,
			Command: strings.TrimSpace(match[2]),
			Time:    changed,
		})
	}
}
