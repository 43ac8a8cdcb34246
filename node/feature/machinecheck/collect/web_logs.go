package collect

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"fengsui/capture/logs/logfile"
	"fengsui/internal/lazyregexp"
	"fengsui/node/feature/machinecheck/collect/containers"
	"fengsui/node/feature/machinecheck/collect/websites"
)

var (
	// requestLine matches a line of an access log: in the usual text formats, in JSON, or the header of IIS.
	requestLine = lazyregexp.New(`[A-Z]{3,10} \S.* HTTP/\d[.\d]*\\?"?[ \t|]+"?\d{3}\b|` +
		`"(request|request_uri|uri)": ?["{].*"status"|"status".*"(request|request_uri|uri)": ?"|#Fields: .*cs-uri-stem`)
	// printedRequest is stricter, because applications also print the requests that they make themselves.
	printedRequest = lazyregexp.New(`^(\S+ +){2,6}\[\d\d/\w{3}/\d{4}:[^\]]+\] .*?"[A-Z]|^\{.*"remote_(addr|ip)"`)

	errNoAccessLog  = errors.New("neither its name nor its content is that of an access log, so it is not copied")
	errRequestFound = errors.New("a request was found")
)

// addOpenLogs remembers the logs that a server of the host has open. An embedded Tomcat has no settings on the disk.
func (c *collector) addOpenLogs(process, name string) {
	if !webProcess.MatchString(name) {
		return
	}
	descriptors, _ := c.files.ReadDir(process + "/fd") // the list of processes has reported a failure
	for _, descriptor := range descriptors {
		target, err := c.files.ReadLink(process + "/fd/" + descriptor.Name())
		if err == nil && (strings.HasSuffix(target, "log") || strings.HasSuffix(target, ".txt")) {
			c.web.logs = append(c.web.logs, websites.Place{Path: target})
		}
	}
}

// copyWebLogs copies the access logs that analyzeWebRoots has found.
func (c *collector) copyWebLogs() {
	var paths []string
	isTaken := map[string]bool{}
	for _, log := range c.web.logs {
		if isTaken[log.Path] || c.ctx.Err() != nil || log.Origin == "" && !c.isAccessLog(log.Path) {
			continue
		}
		isTaken[log.Path] = true
		info, err := c.files.Stat(log.Path)
		if err == nil && info.Size() > 0 && !logName.MatchString(c.files.ToSlashes(log.Path)) && !c.isAccessLog(log.Path) {
			c.noteUnread(log.Path, errNoAccessLog) // a setting or a link may lead to a file with passwords
			continue
		}
		isSame := func(path string) bool { return c.files.Base(path) == info.Name() && c.isSameFile(info, path) }
		if err != nil || !strings.HasPrefix(log.Path, "/proc/") || !slices.ContainsFunc(paths, isSame) {
			paths = append(paths, log.Path)
		}
	}
	c.copyLogFiles(paths)
	for _, path := range c.sortNewestFirst(c.web.outputLogs) {
		c.noteUnread(path, c.copyPrintedRequests(path))
	}
	c.copyListedRequests()
}

// copyListedRequests adds the requests in the output of containers that UAC has saved.
func (c *collector) copyListedRequests() {
	const folder = "live_response/containers"
	if c.uacOutput == nil {
		return
	}
	entries, _ := c.uacOutput.ReadDir(folder) // the search for containers reports a failure
	for _, entry := range entries {
		if !strings.Contains(entry.Name(), "_container_logs_") {
			continue
		}
		name := folder + "/" + entry.Name()
		file, info, err := c.uacOutput.OpenRegular(name)
		if err == nil {
			err = errors.Join(c.addPrintedRequests("/"+name, file, info), file.Close())
		}
		c.noteUnread(name, err)
	}
}

// isAccessLog recognizes a file by its name or its first lines.
func (c *collector) isAccessLog(path string) bool {
	const headBytes = 16 << 10
	if strings.Contains(strings.ToLower(c.files.Base(path)), "access") {
		return true
	}
	file, _, err := c.openRegular(path)
	if c.noteUnread(path, err) {
		return false
	}
	defer file.Close()
	content, err := logfile.Unpack(file)
	if err != nil {
		return false
	}
	head, _ := io.ReadAll(io.LimitReader(content, headBytes)) // the check reports the damage of a log
	return requestLine.Match(head)
}

// copyPrintedRequests adds the lines of an access log that a container has printed. Its other output may hold passwords.
func (c *collector) copyPrintedRequests(path string) error {
	path, err := c.files.Resolve(path) // Kubernetes links to Docker's files
	if err != nil || c.copiedLogs[path] {
		return err
	}
	file, info, err := c.openRegular(path)
	if err != nil {
		return err
	}
	defer file.Close()
	return c.addPrintedRequests(path, file, info)
}

func (c *collector) addPrintedRequests(path string, file io.ReaderAt, info fs.FileInfo) error {
	content := io.NewSectionReader(file, 0, info.Size())
	if info.Size() > maxTextLogBytes && !isBinaryLog(path) {
		content = cutToLastLines(file, info.Size())
	}
	if err := c.readPrintedRequests(content, func([]byte) error { return errRequestFound }); !errors.Is(err, errRequestFound) {
		return err
	}
	if content.Size() < info.Size() {
		c.noteUnread(path, fmt.Errorf("only its last %d MiB were read", maxTextLogBytes>>20))
	}
	if err := c.reserveSpace(path, content.Size()); err != nil {
		return err
	}
	return c.out.Add(c.memberName(path)+".access.log", info.ModTime(), func(w io.Writer) error {
		return c.readPrintedRequests(content, func(line []byte) error {
			_, err := fmt.Fprintf(w, "%s\n", line)
			return err
		})
	})
}

func (c *collector) readPrintedRequests(log *io.SectionReader, visit func(line []byte) error) error {
	content, err := logfile.Unpack(io.NewSectionReader(log, 0, log.Size()))
	if err != nil {
		return err
	}
	limited := &io.LimitedReader{R: content, N: maxTextLogBytes + 1}
	err = containers.ReadOutput(limited, func(line []byte) error {
		if err := c.ctx.Err(); err != nil || !printedRequest.Match(line) {
			return err
		}
		return visit(line)
	})
	if err == nil && limited.N == 0 {
		return fmt.Errorf("only its first %d MiB were read", maxTextLogBytes>>20)
	}
	return err
}
