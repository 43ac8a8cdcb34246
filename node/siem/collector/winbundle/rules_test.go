package winbundle

import (
	"fmt"
	"html"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"fengsui/analyze/activity"
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin/logrules"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/capture/windows/auditing"
	"fengsui/node/siem/offline/logreader"
)

// Parts of channel names, by what a rule says about its events.
var (
	channelOfService = map[string]string{
		"security": "Security", "system": "System", "application": "Application", "sysmon": "Sysmon",
		"powershell": "Windows-PowerShell/", "powershell-classic": "Windows PowerShell", "wmi": "WMI-Activity",
		"windefend": "Windows Defender",
	}
	// Other providers write to a channel that is named after them.
	channelOfProvider = map[string]string{
		"ASP.NET": "Application", "ESENT": "Application", "MsiInstaller": "Application",
		"MSExchange Control Panel": "Application", "Microsoft-Windows-Backup": "Application",
		"Application Error":                    "Application",
		"Microsoft-Windows-ProcessExitMonitor": "Application", "Directory-Services-SAM": "System",
		"Kerberos-Key-Distribution-Center": "System", "Microsoft-Windows-Eventlog": "System",
		"Microsoft-Windows-FilterManager": "System", "Service Control Manager": "System",
		"Microsoft-Windows-Audit-CVE": "Application", "Audit-CVE": "Application",
		"NETLOGON": "System", "Microsoft-Windows-DHCP-Server": "System",
		"Microsoft-Windows-Kernel-General": "System", "Microsoft Antimalware": "System",
		"Symantec": "Application", "McLogEvent": "Application", "Sophos": "Application", "ESET": "Application",
		"Kaspersky": "Application", "Trend Micro": "Application", "Malwarebytes": "Application",
		"Microsoft-Windows-Program-Compatibility-Assistant": "Program-Compatibility-Assistant",
	}
	// These are the events outside the Security log that a rule names by their ID alone.
	channelOfEvent = map[int]string{
		1: "Sysmon", 2: "Sysmon", 3: "Sysmon", 6: "Sysmon", 7: "Sysmon", 8: "Sysmon", 9: "Sysmon", 10: "Sysmon", 11: "Sysmon",
		12: "Sysmon", 13: "Sysmon", 15: "Sysmon", 17: "Sysmon", 18: "Sysmon", 22: "Sysmon", 23: "Sysmon", 26: "Sysmon", 30: "LDAP",
		400: "Windows PowerShell", 800: "Windows PowerShell", 4103: "Windows-PowerShell/", 4104: "Windows-PowerShell/",
		500: "Program-Telemetry", 505: "Program-Telemetry", 541: "DNSServer/Audit", 1644: "Directory Service",
		1006: "Defender", 1008: "Defender", 1015: "Defender", 1116: "Defender", 1118: "Defender", 1119: "Defender",
		1121: "Defender", 5001: "Defender", 5007: "Defender", 5013: "Defender",
		1007: "Defender", 1117: "Defender", 1126: "Defender", 1127: "Defender", 5010: "Defender", 5012: "Defender",
		1122: "Defender", 1123: "Defender", 4100: "Windows-PowerShell/", 20: "Sysmon",
		229: "Application", 15121: "Application", 15153: "Application", 15281: "Application",
		1149: "RemoteConnectionManager", 7045: "System", 15457: "Application", 18470: "Application", 33205: "Application",
	}
)

// leftOff lists the sources that the README names as too noisy.
var leftOff = []string{"5156", "CAPI2", "LDAP"}

func isCollected(source string) bool {
	hasSource := func(name string) bool { return source != "" && strings.Contains(name, source) }
	return slices.Contains(leftOff, source) || slices.ContainsFunc(auditing.ChannelNames(), hasSource)
}

func isRecorded(id int) bool {
	if channel, ok := channelOfEvent[id]; ok {
		return isCollected(channel)
	}
	provides := func(s auditing.Subcategory) bool { return slices.Contains(s.Events, id) }
	return slices.Contains(leftOff, strconv.Itoa(id)) || slices.ContainsFunc(auditing.Subcategories(), provides)
}

// valuesOf returns the values with which a selection compares a field, whatever the modifiers.
func valuesOf(selection map[string]any, field string) (values []string) {
	for key, value := range selection {
		if name, _, _ := strings.Cut(key, "|"); name != field {
			continue
		}
		list, isList := value.([]any)
		if !isList {
			list = []any{value}
		}
		for _, item := range list {
			values = append(values, fmt.Sprint(item))
		}
	}
	return values
}

// findMissing returns the sources that a part of a rule's detection needs and that the bundle does not provide.
func findMissing(part any) (missing []string) {
	if list, ok := part.([]any); ok {
		for _, item := range list {
			missing = append(missing, findMissing(item)...)
		}
	}
	selection, _ := part.(map[string]any)
	channels := valuesOf(selection, "Channel")
	for _, provider := range valuesOf(selection, "Provider_Name") {
		if channel, ok := channelOfProvider[provider]; ok {
			provider = channel
		}
		channels = append(channels, provider)
	}
	for _, channel := range channels {
		if !isCollected(channel) {
			missing = append(missing, "the log of "+channel)
		}
	}
	// Other logs record all their events once they are enabled.
	if len(channels) == 0 || slices.Contains(channels, "Security") {
		for _, id := range valuesOf(selection, "EventID") {
			if !isRecorded(must(strconv.Atoi(id))) {
				missing = append(missing, "event "+id)
			}
		}
	}
	return missing
}

func TestBundleProvidesWhatRulesNeed(t *testing.T) {
	for _, file := range logrules.Files(nil) {
		var parsed struct {
			Logsource struct{ Product, Service string }
			Detection map[string]any
		}
		if err := yaml.Unmarshal(file.Text, &parsed); err != nil {
			t.Fatal(err)
		}
		if parsed.Logsource.Product != "windows" {
			continue
		}
		if service := parsed.Logsource.Service; service != "" && !isCollected(channelOfService[service]) {
			t.Errorf("%s needs the log %s", file.Name, service)
		}
		for _, part := range parsed.Detection {
			for _, source := range findMissing(part) {
				t.Errorf("%s needs %s: add it to package auditing, or to this test's tables", file.Name, source)
			}
		}
	}
	for service, channel := range channelOfService {
		if !isCollected(channel) {
			t.Errorf("the log %s is not collected", service)
		}
	}
	for _, id := range activity.WindowsEventIDs("security", ^activity.Category(0)) {
		if !isRecorded(int(id)) {
			t.Errorf("activities need event %d", id)
		}
	}
	readme := kerberosBundle(t)["README.txt"]
	for _, source := range append([]string{"Sysmon", "SACL"}, leftOff...) {
		if strings.Count(readme, source) != 2 {
			t.Errorf("the README should name %s once in each language", source)
		}
	}
}

func TestMissingSourcesAreFound(t *testing.T) {
	missing := findMissing([]any{
		map[string]any{"EventID": []any{4688, 4689}},
		map[string]any{"Channel|contains": "AppLocker", "EventID": 8004},
	})
	if !slices.Equal(missing, []string{"event 4689", "the log of AppLocker"}) {
		t.Errorf("missing: %q", missing)
	}
}

// Every host logs the script's text at every start, because the script switches that on.
func TestScriptRaisesNoAlert(t *testing.T) {
	script := strings.NewReplacer("\r\n", "&#10;").Replace(html.EscapeString(certificateBundle(t)[ScriptName]))
	line := "<Event xmlns='http://schemas.microsoft.com/win/2004/08/events/event'><System><EventID>4104</EventID>" +
		"<Channel>Microsoft-Windows-PowerShell/Operational</Channel><Computer>pc1</Computer></System>" +
		"<EventData><Data Name='ScriptBlockText'>" + script + "</Data></EventData></Event>\n"
	set, problems := sigma.Compile(logrules.Files(nil), rule.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	judge := sigma.NewDetector(set).NewJudge(func(a *alert.Alert) { t.Errorf("the script raises %q", a.Msg) })
	var events int
	err := logreader.ReadLogsAsNode(writeFile(t, "script.log", line), func(e *event.Event) {
		if e.Find(event.WinlogEventID) != nil {
			events++
		}
		judge.Event(e)
	})
	if err != nil || events != 1 {
		t.Errorf("%d Windows events: %v", events, err)
	}
}
