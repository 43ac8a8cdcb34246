package collect

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/registry"

	"fengsui/node/feature/compromise/evidencefile"
)

const (
	maxValueBytes = 1 << 20

	servicesKey = `SYSTEM\CurrentControlSet\Services`
	windowsKey  = `Microsoft\Windows\CurrentVersion\`
	ntKey       = `Microsoft\Windows NT\CurrentVersion\`

	startupFolder = `Microsoft\Windows\Start Menu\Programs\Startup`
)

// autorunKeys lie below the key Software of the machine and of each user. nil stands for all values of a key.
var autorunKeys = []struct {
	path   string
	values []string
}{
	{windowsKey + "Run", nil},
	{windowsKey + "RunOnce", nil},
	{windowsKey + "RunServices", nil},
	{windowsKey + "RunServicesOnce", nil},
	{windowsKey + `Policies\Explorer\Run`, nil},
	{ntKey + "Winlogon", []string{"Shell", "Userinit", "Taskman"}},
	{ntKey + "Windows", []string{"AppInit_DLLs", "Load"}},
}

// registryKey is a key that is open for reading.
type registryKey struct {
	collector *collector
	key       registry.Key
	name      string
	changed   time.Time
}

// withKey calls use with a key below this one, if that can be opened.
func (k registryKey) withKey(path string, use func(registryKey)) {
	sub := registryKey{collector: k.collector, name: k.name + `\` + path}
	var err error
	sub.key, err = registry.OpenKey(k.key, path, registry.QUERY_VALUE|registry.ENUMERATE_SUB_KEYS)
	if k.collector.noteUnread(sub.name, err) {
		return
	}
	defer sub.key.Close()
	if info, err := sub.key.Stat(); err == nil {
		sub.changed = info.ModTime()
	}
	use(sub)
}

// withSubKeys calls use with each key directly below a path.
func (k registryKey) withSubKeys(path string, use func(name string, sub registryKey)) {
	k.withKey(path, func(parent registryKey) {
		for _, name := range parent.listSubKeys() {
			parent.withKey(name, func(sub registryKey) { use(name, sub) })
		}
	})
}

func (k registryKey) listSubKeys() []string {
	names, err := k.key.ReadSubKeyNames(0)
	k.collector.noteUnread(k.name, err)
	return names
}

// readText returns "" for a value that is absent or holds no text.
func (k registryKey) readText(name string) string {
	text, err := k.decodeValue(name)
	k.collector.noteUnread(k.name+`\`+name, err)
	return text
}

func (k registryKey) decodeValue(name string) (string, error) {
	size, _, err := k.key.GetValue(name, nil)
	if err != nil {
		return "", err
	}
	if size > maxValueBytes {
		return "", fmt.Errorf("it holds %d bytes, which is too long for a command", size)
	}
	data := make([]byte, size+2)
	size, valueType, err := k.key.GetValue(name, data)
	if err != nil {
		return "", err
	}
	return decodeRegistryText(valueType, data[:size])
}

// addValues adds values of the key as things that start by themselves. Without names, it adds all.
func (k registryKey) addValues(account string, names ...string) {
	if names == nil {
		var err error
		names, err = k.key.ReadValueNames(0)
		k.collector.noteUnread(k.name, err)
		for _, name := range names {
			// Malware puts a zero into a name, so that no program can ask for the value.
			if _, _, err := k.key.GetValue(name, nil); errors.Is(err, registry.ErrNotExist) {
				k.collector.noteUnread(k.name+`\`+name, errors.New("the value has a hidden name"))
			}
		}
	}
	for _, name := range names {
		if command := k.readText(name); command != "" {
			k.collector.addItem(evidencefile.Item{
				Kind:    evidencefile.Autorun,
				Name:    name,
				Place:   k.name,
				Command: command,
				Program: findProgram(command),
				Account: account,
				Time:    k.changed,
			})
		}
	}
}

func (c *collector) machineKey() registryKey {
	return registryKey{collector: c, key: registry.LOCAL_MACHINE, name: "HKLM"}
}

func (c *collector) addAutostart() {
	machine := c.machineKey()
	machine.addAutoruns("")
	for path, value := range map[string]string{"Image File Execution Options": "Debugger", "SilentProcessExit": "MonitorProcess"} {
		machine.withSubKeys(`Software\`+ntKey+path, func(_ string, k registryKey) { k.addValues("", value) })
	}
	// Only the users who are logged on are here. Loading the keys of the others would change their files.
	users := registryKey{collector: c, key: registry.USERS, name: "HKU"}
	for _, sid := range users.listSubKeys() {
		if !strings.HasSuffix(sid, "_Classes") && sid != ".DEFAULT" { // that is another name of SYSTEM's key
			users.withKey(sid, func(k registryKey) { k.addAutoruns(nameOfSID(sid)) })
		}
	}
	machine.withSubKeys(servicesKey, c.addService)
	c.addTasks()
	c.addWMIConsumers()
	c.addStartupFiles(expandVariables(`%ProgramData%\` + startupFolder))
	machine.withSubKeys(`Software\`+ntKey+"ProfileList", func(_ string, k registryKey) {
		if home := c.locateProgram(k.readText("ProfileImagePath")); home != "" {
			c.addStartupFiles(filepath.Join(home, `AppData\Roaming`, startupFolder))
		}
	})
}

func nameOfSID(text string) string {
	if sid, err := windows.StringToSid(text); err == nil {
		if name, domain, _, err := sid.LookupAccount(""); err == nil {
			return domain + `\` + name
		}
	}
	return text
}

// addAutoruns adds what starts from the root key of the machine or of a user.
func (k registryKey) addAutoruns(account string) {
	for _, software := range []string{`Software\`, `Software\WOW6432Node\`} {
		for _, autorun := range autorunKeys {
			k.withKey(software+autorun.path, func(sub registryKey) { sub.addValues(account, autorun.values...) })
		}
	}
	k.withKey("Environment", func(sub registryKey) { sub.addValues(account, "UserInitMprLogonScript") })
}

func (c *collector) addService(name string, k registryKey) {
	const driverTypes, disabled = 1 | 2, 4
	command := k.readText("ImagePath")
	if command == "" {
		return
	}
	// Without these values, it counts as an enabled program.
	serviceType, _, _ := k.key.GetIntegerValue("Type")
	start, _, _ := k.key.GetIntegerValue("Start")
	c.addItem(evidencefile.Item{
		Kind:       evidencefile.Service,
		Name:       name,
		Place:      k.name,
		Command:    command,
		Program:    findProgram(command),
		Account:    k.readText("ObjectName"),
		Time:       k.changed,
		IsDriver:   serviceType&driverTypes != 0,
		IsDisabled: start == disabled,
	})
	k.addValues("", "ServiceDll")
	// Windows closes the parameters of some of its own drivers even to administrators.
	if serviceType&driverTypes == 0 {
		k.withKey("Parameters", func(sub registryKey) { sub.addValues("", "ServiceDll") })
	}
}

func (c *collector) addTasks() {
	folder := expandVariables(`%SystemRoot%\System32\Tasks`)
	c.walkFiles(folder, func(path string) {
		content, changed, ok := c.readSmallFile(path)
		if !ok {
			return
		}
		items, err := parseTask(content)
		c.noteUnread(path, err)
		for _, item := range items {
			item.Name = strings.TrimPrefix(path, folder)
			item.Place = path
			item.Time = changed
			c.addItem(item)
		}
	})
}

// addWMIConsumers adds the commands and scripts that WMI runs when an event occurs.
func (c *collector) addWMIConsumers() {
	properties := []string{"Name", "CommandLineTemplate", "ExecutablePath", "ScriptText", "ScriptFileName"}
	for _, namespace := range []string{`root\subscription`, `root\default`} {
		rows, err := queryWMI(namespace, "SELECT * FROM __EventConsumer", properties...)
		c.noteUnread(namespace, err)
		for _, row := range rows {
			for _, property := range properties[1:] {
				if command := row[property]; command != "" {
					c.addItem(evidencefile.Item{Kind: evidencefile.WMIConsumer, Name: row["Name"], Place: namespace, Command: command})
				}
			}
		}
	}
}

func (c *collector) addStartupFiles(folder string) {
	c.walkFiles(folder, func(path string) {
		info, err := os.Lstat(path)
		if c.noteUnread(path, err) || strings.EqualFold(info.Name(), "desktop.ini") {
			return
		}
		c.addItem(evidencefile.Item{Kind: evidencefile.StartupFile, Name: info.Name(), Program: path, Time: info.ModTime()})
		if info.Size() <= maxSmallFileBytes {
			c.analyzeScript(path)
		}
	})
}
