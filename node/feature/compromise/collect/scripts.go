package collect

import (
	"bytes"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"fengsui/analyze/evidence"
	"fengsui/analyze/specimen"
	"fengsui/federation/task"
	"fengsui/node/feature/compromise/evidencefile"
)

const maxScripts = 200_000

var (
	// webScript matches the files that web servers run. Apache also runs one such as shell.php.jpg.
	webScript = regexp.MustCompile(`(?i)\.(php\d?|phtml?|pht|jsp[xf]?|aspx?|as[ahm]x|asa|cer|cshtml)$|\.php\.\w+$`)
	// tomcatBase matches the option with which Tomcat is started.
	tomcatBase = regexp.MustCompile(`-Dcatalina\.base=(?:"([^"]+)"|(\S+))`)
)

// analyzeWebRoots runs the analysis of files over the scripts of the machine's websites.
func (c *collector) analyzeWebRoots() {
	roots := slices.Concat(c.WebRoots, c.listWebRoots())
	for _, base := range c.listTomcatBases() {
		roots = append(roots, filepath.Join(base, "webapps"))
	}
	isAnalyzed := map[string]bool{}
	for _, root := range roots {
		// The real path keeps a folder from being analyzed under two names.
		resolved, err := filepath.EvalSymlinks(root)
		if c.noteUnread(c.nameOf(root), err) || filepath.Dir(resolved) == resolved {
			continue
		}
		c.walkFiles(resolved, func(path string) {
			if webScript.MatchString(path) && !isAnalyzed[path] && c.scriptCount <= maxScripts {
				isAnalyzed[path] = true
				c.analyzeScript(path)
			}
		})
	}
}

// listTomcatBases returns the folders of the running Tomcat servers.
func (c *collector) listTomcatBases() (folders []string) {
	for _, item := range c.items {
		if match := tomcatBase.FindStringSubmatch(item.Command); match != nil {
			if folder := c.locateProgram(match[1] + match[2]); folder != "" && !slices.Contains(folders, folder) {
				folders = append(folders, folder)
			}
		}
	}
	return folders
}

// listWebLogs returns the access logs in the folders, and those of Tomcat.
func (c *collector) listWebLogs(folders []string) (paths []string) {
	for _, base := range c.listTomcatBases() {
		folders = append(folders, filepath.Join(base, "logs"))
	}
	for _, folder := range folders {
		paths = append(paths, c.listFolder(folder, "*access*")...)
	}
	return slices.DeleteFunc(paths, func(path string) bool { return strings.HasSuffix(path, ".conf") })
}

// analyzeScript adds a finding if a script is suspicious or malicious.
func (c *collector) analyzeScript(path string) {
	c.scriptCount++
	if c.scriptCount > maxScripts {
		c.noteUnread(c.nameOf(path), fmt.Errorf("only the first %d files were read", maxScripts))
		return
	}
	content, changed, ok := c.readSmallFile(path)
	if !ok {
		return
	}
	var report specimen.Report
	err := task.Catch(func() error { // the file may be made to break a parser
		report = c.knowledge.Analyze(filepath.Base(path), content)
		return nil
	})
	if c.noteUnread(c.nameOf(path), err) || report.Verdict != specimen.Malicious && report.Verdict != specimen.Suspicious {
		return
	}
	reason := report.MainReason()
	item := evidencefile.Item{Kind: evidencefile.Finding, Program: c.nameOf(path), Time: changed}
	item.Analysis = &evidencefile.Analysis{
		IsMalicious: report.Verdict == specimen.Malicious,
		Trait:       reason.Trait,
		Reason:      evidence.Text{ZH: reason.ZH, EN: reason.EN},
		Technique:   reason.Technique,
	}
	computeDigests(bytes.NewReader(content)).copyTo(&item)
	c.addItem(item)
}
