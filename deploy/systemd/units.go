package systemd

import (
	_ "embed"
	"os"
	"path/filepath"
	"strings"

	"fengsui/internal/lazyregexp"
)

//go:embed fengsui.service
var nodeUnitText string

//go:embed old-systemd.conf
var oldSystemdDropIn string

//go:embed sysusers.conf
var sysusersLine string

const (
	// NodeUnit runs the node of the default data directory.
	NodeUnit = "fengsui"
	// User is the account under which the units run.
	User = "fengsui"

	nodeFile     = "fengsui.service"
	templateFile = "fengsui@.service"
	storeFile    = "fengsui-store.service"

	dataDir         = "/var/lib/fengsui"
	backupDir       = "/var/backups/fengsui"
	packagedProgram = "/usr/bin/fengsui"
	localUnitDir    = "/etc/systemd/system"
	dropInName      = "10-old-systemd.conf"

	// generatedHeader marks the units that may be rewritten or removed.
	generatedHeader = "# Written by `fengsui setup`, which may replace it. Make changes with `systemctl edit`.\n"
)

var (
	instanceName      = lazyregexp.New(`^[A-Za-z0-9:_.-]+$`)
	perInstanceValues = lazyregexp.New(`(?m)(/var/lib/|^StateDirectory=|^SyslogIdentifier=)fengsui`)
	descriptionLine   = lazyregexp.New(`(?m)^Description=.*`)
	packagedManual    = lazyregexp.New(` file:/usr/share/doc/\S+`)
)

// renderNodeUnits returns the node's unit and its template for a program outside the package, by file name.
func renderNodeUnits(program string) map[string]string {
	unit := strings.ReplaceAll(nodeUnitText, "="+packagedProgram+" ", "="+program+" ")
	unit = generatedHeader + packagedManual.ReplaceAllString(unit, "")
	return map[string]string{nodeFile: unit, templateFile: renderTemplate(unit)}
}

// renderTemplate turns the node's unit into fengsui@.service, as deploy/package/build does.
func renderTemplate(unit string) string {
	unit = perInstanceValues.ReplaceAllString(unit, "${0}-%i")
	return descriptionLine.ReplaceAllString(unit, "${0} %i")
}

// renderDropIn returns old-systemd.conf for a unit file.
func renderDropIn(file string) string {
	if file == templateFile {
		return strings.ReplaceAll(oldSystemdDropIn, "%p", "%p-%i")
	}
	return oldSystemdDropIn
}

// IsRunning reports whether systemd manages the machine.
func (m Machine) IsRunning() bool { return m.exists("/run/systemd/system") }

// FindUnit returns the installed unit that runs the node of a data directory. It returns "" if there is none, or if
// systemd is not running.
func (m Machine) FindUnit(dir string) string {
	unit, file := NodeUnit, nodeFile
	// The directory /var/lib/fengsui-NAME belongs to the instance NAME of the template.
	name, hasPrefix := strings.CutPrefix(dir, dataDir+"-")
	if hasPrefix && instanceName.MatchString(name) {
		unit, file = NodeUnit+"@"+name, templateFile
	} else if dir != dataDir {
		return ""
	}
	if !m.IsRunning() || !m.isInstalled(file) {
		return ""
	}
	return unit
}

func (m Machine) isInstalled(file string) bool {
	return m.exists(localUnitDir+"/"+file) || m.isPackaged(file)
}

func (m Machine) isPackaged(file string) bool {
	return m.exists("/usr/lib/systemd/system/"+file) || m.exists("/lib/systemd/system/"+file)
}

// isGenerated reports whether Install has written a unit file.
func (m Machine) isGenerated(file string) bool {
	text, err := os.ReadFile(m.path(localUnitDir + "/" + file))
	return err == nil && strings.HasPrefix(string(text), generatedHeader)
}

func (m Machine) exists(path string) bool {
	_, err := os.Stat(m.path(path))
	return err == nil
}

func (m Machine) path(path string) string { return filepath.Join(m.Root, path) }
