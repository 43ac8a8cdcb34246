package collect

import (
	"errors"
	"html"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
)

// emptyLogBytes is the size of an event log with one chunk. Windows has hundreds of these, most without a record.
const emptyLogBytes = 69_632

var (
	evtExportLog = windows.NewLazySystemDLL("wevtapi.dll").NewProc("EvtExportLog")

	// mainChannels are copied first, so that the limits never cost them.
	mainChannels = []string{
		"Security", "System", "Microsoft-Windows-Sysmon/Operational", "Microsoft-Windows-PowerShell/Operational",
		"Windows PowerShell", "Microsoft-Windows-Windows Defender/Operational", "Application",
	}
	webRoots = []string{
		`%SystemDrive%\inetpub\wwwroot`, `%ExchangeInstallPath%FrontEnd\HttpProxy`, `C:\phpstudy_pro\WWW`,
		`D:\phpstudy_pro\WWW`, `C:\xampp\htdocs`, `C:\wwwroot`, `D:\wwwroot`,
	}
	physicalPath = regexp.MustCompile(`physicalPath="([^"]+)"`)
)

// listWebRoots returns the usual folders of websites, and those that the settings of IIS name.
func (c *collector) listWebRoots() (roots []string) {
	names := slices.Clone(webRoots)
	settings, _, _ := c.readSmallFile(expandVariables(`%SystemRoot%\System32\inetsrv\config\applicationHost.config`))
	for _, match := range physicalPath.FindAllSubmatch(settings, -1) {
		names = append(names, html.UnescapeString(string(match[1])))
	}
	for _, name := range names {
		// A drive without a medium is an error of its own, but holds no website.
		if root := c.locateProgram(name); root != "" {
			if _, err := os.Stat(root); err == nil || errors.Is(err, fs.ErrPermission) {
				roots = append(roots, root)
			}
		}
	}
	return roots
}

func (c *collector) copyLogs() {
	folder := expandVariables(`%SystemRoot%\System32\winevt\Logs`)
	for _, channel := range mainChannels {
		c.copyChannel(channel, c.locateChannel(folder, channel))
	}
	others := slices.DeleteFunc(c.listFolder(folder, "*.evtx"), func(path string) bool {
		return c.copiedLogs[path] || isEmptyEventLog(path)
	})
	c.copyLogFiles(others)

	webLogs := c.listWebLogs(nil)
	c.walkFiles(expandVariables(`%SystemDrive%\inetpub\logs\LogFiles`), func(path string) { webLogs = append(webLogs, path) })
	c.copyLogFiles(webLogs)
}

// locateChannel returns the file of an event log. An administrator or a group policy may have moved it.
func (c *collector) locateChannel(folder, channel string) string {
	path := filepath.Join(folder, strings.ReplaceAll(channel, "/", "%4")+".evtx")
	for _, key := range []string{servicesKey + `\EventLog\`, `Software\Policies\Microsoft\Windows\EventLog\`} {
		c.machineKey().withKey(key+channel, func(k registryKey) {
			if moved := c.locateProgram(k.readText("File")); moved != "" && !strings.EqualFold(moved, path) {
				path = moved
			}
		})
	}
	return path
}

func isEmptyEventLog(path string) bool {
	const firstRecordAt, recordMark = 4096 + 512, "**\x00\x00"
	file, info, err := openRegular(path)
	if err != nil {
		return false
	}
	defer file.Close()
	mark := make([]byte, len(recordMark))
	_, err = file.ReadAt(mark, firstRecordAt)
	return err == nil && info.Size() == emptyLogBytes && string(mark) != recordMark
}

// copyChannel copies the file of an event log. If that is locked or closed to this account, it asks Windows for an
// export, which any user gets of some logs.
func (c *collector) copyChannel(channel, path string) {
	err := c.copyLog(path)
	isRefused := errors.Is(err, windows.ERROR_ACCESS_DENIED) || errors.Is(err, windows.ERROR_SHARING_VIOLATION)
	if isRefused && !c.copiedLogs[path] && c.copyExport(channel, path) == nil {
		return
	}
	c.noteUnread(path, err)
}

func (c *collector) copyExport(channel, path string) error {
	const isChannelName = 1
	if err := evtExportLog.Find(); err != nil {
		return err
	}
	export := filepath.Join(c.ScratchDir, "export.evtx")
	defer os.Remove(export)
	ok, _, err := evtExportLog.Call(0, uintptr(unsafe.Pointer(windows.StringToUTF16Ptr(channel))), 0,
		uintptr(unsafe.Pointer(windows.StringToUTF16Ptr(export))), isChannelName)
	if ok == 0 {
		return err
	}
	file, info, err := openRegular(export)
	if err != nil {
		return err
	}
	defer file.Close()
	if info.Size() < emptyLogBytes {
		return io.ErrUnexpectedEOF
	}
	if err := c.reserveSpace(path, info.Size()); err != nil {
		return err
	}
	return c.out.Add(c.memberName(path), time.Now(), func(w io.Writer) error {
		_, err := io.Copy(w, file)
		return err
	})
}
