package activity

import (
	"slices"
	"strings"

	"fengsui/analyze/cmdline"
	"fengsui/analyze/program"
	"fengsui/capture/event"
)

// maxActivities limits the activities that are derived from one event, besides those for the calls of its scripts.
const maxActivities = 256

// Source is a kind of event from which activities are derived. An activity is the meaning of an event in any log
// format, such as that a command was run or a service was created.
type Source struct {
	Categories Category // bit set of the kinds of activity that its events may yield
	derive     func(*deriver)
}

// These are the categories that an event about a service, a task, the registry or a script may yield. One activity may
// imply others: a registry write may create a service, and a service has a command.
const (
	ofService  = ServiceCreation | Command
	ofTask     = TaskCreation | Command
	ofRegistry = RegistryWrite | RegistryDeletion | ofService
	ofScript   = ofRegistry | ofTask | FileWrite
)

// The sources that several logs share.
var (
	WindowsProcess = newSource(ProcessCreation|ofScript, (*deriver).readProcessStart)
	LinuxCommand   = newSource(Command, (*deriver).readLinuxCommand)
	LinuxFile      = newSource(FileWrite, (*deriver).readLinuxFile)

	sqlAudit       = newSource(Command, (*deriver).readSQLAudit)
	serviceInstall = newSource(ofService, (*deriver).readServiceInstall)
	taskDefinition = newSource(ofTask, (*deriver).readTaskDefinition)
	sysmonRegistry = newSource(ofRegistry, (*deriver).readSysmonRegistry)
	sysmonFile     = newSource(FileWrite, (*deriver).readSysmonFile)
	classicEngine  = newSource(ofScript, (*deriver).readClassicPowerShell)
)

func newSource(categories Category, derive func(*deriver)) *Source {
	return &Source{Categories: categories, derive: derive}
}

// windowsSources holds the sources by Sigma's name of the log, and by event ID.
var windowsSources = map[string]map[uint64]*Source{
	"sysmon": {
		1:  WindowsProcess,
		10: newSource(ProcessOpen, (*deriver).readSysmonProcessAccess),
		11: sysmonFile,
		12: sysmonRegistry,
		13: sysmonRegistry,
		14: sysmonRegistry,
		15: sysmonFile,
		20: newSource(Command, (*deriver).readSysmonConsumer),
		29: sysmonFile,
	},
	"security": {
		4656:  newSource(ProcessOpen, (*deriver).readProcessHandle),
		4657:  newSource(ofRegistry, (*deriver).readRegistryAudit),
		4663:  newSource(ProcessOpen|FileWrite, (*deriver).readObjectAccess),
		4688:  WindowsProcess,
		4697:  serviceInstall,
		4698:  taskDefinition,
		4702:  taskDefinition,
		5140:  newSource(ShareAccess, (*deriver).readShareAccess),
		5145:  newSource(ShareAccess|FileWrite, (*deriver).readShareAccess),
		33205: sqlAudit,
	},
	"system":      {7045: serviceInstall},
	"application": {33205: sqlAudit},
	"powershell": {
		4103: newSource(ofScript, (*deriver).readModuleLog),
		4104: newSource(ofScript, (*deriver).readScriptBlock),
	},
	"powershell-classic":    {400: classicEngine, 800: classicEngine},
	"bits-client":           {16403: newSource(FileWrite, (*deriver).readBITSTransfer)},
	"msexchange-management": {1: newSource(Command, (*deriver).readExchangeCmdlet)},
	"wmi":                   {5861: newSource(Command, (*deriver).readConsumerBinding)},
}

// LookupWindowsSource returns the source for an event ID in the log that Sigma calls service, or nil.
func LookupWindowsSource(service string, id uint64) *Source { return windowsSources[service][id] }

// WindowsEventIDs returns, in order, the IDs of the events in a log that may give activities of a category.
func WindowsEventIDs(service string, category Category) []uint64 {
	var ids []uint64
	for id, source := range windowsSources[service] {
		if source.Categories&category != 0 {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// Append appends the activities of e that are of a wanted category to list. A nil Source has none.
func (s *Source) Append(list []Activity, e *event.Event, wanted Category) []Activity {
	if s == nil {
		return list
	}
	d := deriver{event: e, wanted: wanted, list: list, limit: len(list) + maxActivities}
	d.actor.origin = program.Kind(e.Text(event.ProcessOrigin))
	s.derive(&d)
	return d.list
}

// deriver collects the activities of one event.
type deriver struct {
	event  *event.Event
	wanted Category
	list   []Activity
	limit  int
	actor  actor
	cause  cause
}

// cause describes the call whose effects are being read.
type cause struct {
	script        *cmdline.Script
	execution     Execution
	isConditional bool
}

// actor is the process that performed the event's action. original is the name in its file's version information, which
// renaming does not change.
type actor struct {
	program, path, original, parent string
	kind, parentKind, origin        program.Kind
	folder, parentFolder            program.Folder
	writerPath, elevatorPath        string
}

// wants reports whether an activity of one of the categories is wanted and the list has room for it. If d.wanted
// includes the category Any, all activities are wanted.
func (d *deriver) wants(categories Category) bool {
	return d.wanted&(categories|Any) != 0 && len(d.list) < d.limit
}

func (d *deriver) add(a Activity) {
	if !d.wants(a.Category) {
		return
	}
	a.Program = d.actor.program
	a.ProgramPath = d.actor.path
	a.ParentProgram = d.actor.parent
	a.OriginalProgram = d.actor.original
	a.ProgramKind = d.actor.kind
	a.ProgramFolder = d.actor.folder
	a.ParentFolder = d.actor.parentFolder
	a.ParentKind = d.actor.parentKind
	a.Origin = d.actor.origin
	a.WriterPath = d.actor.writerPath
	a.ElevatorPath = d.actor.elevatorPath
	if a.Execution == "" || d.cause.execution == Loaded {
		a.Execution = d.cause.execution
		a.IsConditional = d.cause.isConditional
	}
	if a.Script == nil && d.cause.script != nil {
		a.Script = d.cause.script
	}
	d.list = append(d.list, a)
}

// eventData returns a value of the event by the name that Windows gives it. Windows writes "-" for an absent value.
func (d *deriver) eventData(key string) string {
	var text string
	if name, ok := event.LookupAlias(key); ok {
		text = d.event.Text(name)
	} else {
		text = d.event.TextOf("winlog.event_data." + key)
	}
	if text == "-" {
		return ""
	}
	return text
}

// sysmonText is like eventData, but undoes the doubling of percent signs that most versions of Sysmon perform. It
// leaves the value unchanged if any percent sign is single, or if the event is 4688, which Windows itself writes.
func (d *deriver) sysmonText(key string) string {
	text := d.eventData(key)
	doubled := strings.Count(text, "%%")
	if doubled == 0 || 2*doubled != strings.Count(text, "%") || d.eventData("EventID") == "4688" {
		return text
	}
	return strings.ReplaceAll(text, "%%", "%")
}

// unnamedData returns the event's Data elements that have no name, or its message if there are none.
func (d *deriver) unnamedData() []string {
	var values []string
	all := d.event.Fields()
	for i := range all {
		if d.event.NameOf(&all[i]) == "winlog.event_data.Data" {
			values = append(values, string(d.event.Raw(&all[i])))
		}
	}
	if len(values) == 0 {
		return []string{d.event.Text(event.Message)}
	}
	return values
}
