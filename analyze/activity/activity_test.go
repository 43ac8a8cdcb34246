package activity

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"fengsui/capture/event"
	"fengsui/capture/windows"
)

// newEvent returns an event with the values of data, which has the form "Name=value¦Name=value".
func newEvent(data string) *event.Event {
	var e event.Event
	for pair := range strings.SplitSeq(data, "¦") {
		name, value, _ := strings.Cut(pair, "=")
		windows.Data(&e, name, value)
	}
	return &e
}

// describe returns a line for each activity, with its category and the values of the named fields.
func describe(list []Activity, names string) []string {
	var lines []string
	for i := range list {
		values := []string{list[i].Category.String()}
		for name := range strings.FieldsSeq(names) {
			if field := list[i].Category.LookupField(name); field != nil {
				values = field(values, &list[i])
			}
		}
		lines = append(lines, strings.Join(values, "¦"))
	}
	return lines
}

var deriveTests = []struct {
	log    string
	id     uint64
	data   string
	wanted Category
	fields string
	want   []string
}{
	{
		"sysmon", 1,
		`Image=C:\t\a.exe¦OriginalFileName=Cmd.Exe¦ParentImage=C:\W3WP.exe¦CommandLine="C:\t\a" /c who^ami`,
		ProcessCreation, "Program OriginalProgram ParentProgram Command Disguises",
		[]string{"process_creation¦a¦cmd¦w3wp¦cmd /c whoami¦caret¦renamed"},
	},
	{
		"sysmon", 1, `Image=C:\nltest.exe¦OriginalFileName=nltestrk.exe¦CommandLine=nltest /dclist`,
		Command, "Command Disguises",
		[]string{"command¦nltest /dclist"},
	},
	{"security", 4688, `Image=C:\net.exe`, Any, "Program Command", []string{"process_creation¦net¦"}},
	{
		"security", 4688, `CommandLine=reg add HKLM\SYSTEM\ControlSet001\Services\X /v ImagePath /d "C:\A.exe -k"`,
		RegistryWrite | ServiceCreation | Command, "Key Value Service CommandSource",
		[]string{
			"command¦process", `registry_write¦hklm\system\currentcontrolset\services\x\imagepath¦c:\a.exe -k`,
			"service_creation¦x", "command¦service",
		},
	},
	{
		"sysmon", 1,
		`CommandLine=cmd /c reg add \\pc\HKEY_LOCAL_MACHINE\a /v b /t REG_DWORD /d 0x10 & reg add hkcu\c /ve`,
		RegistryWrite, "Key Value",
		[]string{`registry_write¦hklm\a\b¦16`, `registry_write¦hkcu\c\(default)¦`},
	},
	{
		"sysmon", 1, `CommandLine=cmd /c reg query hklm\a & sc config a start= auto`,
		RegistryWrite | ServiceCreation, "", nil,
	},
	{
		"sysmon", 1, `CommandLine=sc \\pc create Up binPath= "cmd /c a"`,
		ServiceCreation, "Service Command",
		[]string{"service_creation¦up¦cmd /c a"},
	},
	{
		"sysmon", 1, `CommandLine=schtasks /Create /TN Up /TR "'C:\a b.exe' c" /sc daily`,
		TaskCreation, "Task Command",
		[]string{`task_creation¦\up¦c:\a b c`},
	},
	{
		"powershell", 4104, `ScriptBlockText=New-Service Up -Bin a.exe; Set-ItemProperty $key a 1` + "\n" +
			`New-ItemProperty -Force HKLM:\Software\Wow6432Node\a -Type DWord -Value:0x1 b`,
		RegistryWrite | ServiceCreation, "Service Command Key Value",
		[]string{"service_creation¦up¦a", `registry_write¦hklm\software\a\b¦1`},
	},
	{
		"powershell", 4103, "ContextInfo= Host Application = C:\\PowerShell.exe -nop\r\n Engine Version = 5.1¦" +
			"Payload=CommandInvocation(Get-Item): \"Get-Item\"\r\n" +
			"ParameterBinding(Get-Item): name=\"Path\"; value=\"a\r\nb\"\r\n" +
			"CommandInvocation(Out-Default): \"Out-Default\"\r\n" +
			"ParameterBinding(Out-Default): name=\"InputObject\"; value=\"c\r\nd\"\r\n",
		Command, "Command",
		[]string{"command¦get-item -path a b", "command¦out-default", "command¦get-item -path a b | out-default", "command¦powershell -nop"},
	},
	{
		"powershell-classic", 800, "Data=ls¦Data=\tHostApplication=pwsh\r\n\tEngineVersion=7\r\n\tCommandLine=ls¦" +
			"Data=CommandInvocation(Get-ChildItem): \"Get-ChildItem\"",
		Command, "Command",
		[]string{"command¦get-childitem", "command¦pwsh", "command¦get-childitem"},
	},
	{
		"system", 7045, `ServiceName=Up¦ImagePath=%COMSPEC% /c a`,
		ServiceCreation, "Service Command",
		[]string{`service_creation¦up¦c:\windows\system32\cmd /c a`},
	},
	{"security", 4697, `ServiceName=Up¦ServiceFileName=a.exe`, Command, "Command", []string{"command¦a"}},
	{
		"security", 4698, `TaskName=\Up¦TaskContent=<Exec><Command>a</Command></Exec>` +
			`<Exec><Command>b</Command><Arguments>&gt; c</Arguments></Exec>`,
		TaskCreation, "Task Command",
		[]string{`task_creation¦\up¦a`, `task_creation¦\up¦b > c`},
	},
	{
		"sysmon", 13, `Image=C:\a.exe¦TargetObject=HKU\S-1-5-21-1_Classes\b\(Default)¦Details=DWORD (0x0000001f)`,
		Any, "Program Key Value",
		[]string{`registry_write¦a¦hkcu\software\classes\b\(default)¦31`},
	},
	{
		"sysmon", 13, `TargetObject=HKLM\System\CurrentControlSet\Services\a\ImagePath¦Details=%%windir%%\a %%temp%%`,
		ServiceCreation, "Command Disguises",
		[]string{`service_creation¦c:\windows\a %temp%`},
	},
	{"sysmon", 12, `EventType=DeleteKey¦TargetObject=HKLM\a`, Any, "DeletedKey", []string{`registry_deletion¦hklm\a`}},
	{"sysmon", 13, `EventType=SetValue¦TargetObject=HKLM\a\`, Any, "Key", []string{`registry_write¦hklm\a\(default)`}},
	{
		"security", 4657, `ObjectName=\REGISTRY\MACHINE\a¦ObjectValueName=b¦OperationType=%%1906`,
		Any, "DeletedKey",
		[]string{`registry_deletion¦hklm\a\b`},
	},
	{
		"powershell", 4104, `ScriptBlockText=reg delete HKLM\a /v b /f; rp HKLM:\c d; rm -Recurse HKCU:/e; rm user\f`,
		RegistryDeletion, "Program DeletedKey",
		[]string{`registry_deletion¦reg¦hklm\a\b`, `registry_deletion¦powershell¦hklm\c\d`, `registry_deletion¦powershell¦hkcu\e`},
	},
	{
		"powershell", 4104, `ScriptBlockText=ni HKCU:\a -Value b; [Microsoft.Win32.Registry]::SetValue('HKEY_CURRENT_USER\c', 'd', 1)`,
		RegistryWrite | FileWrite, "Key Value",
		[]string{`registry_write¦hkcu\a\(default)¦b`, `registry_write¦hkcu\c\d¦1`},
	},
	{
		"security", 4657, `ObjectName=\REGISTRY\USER\S-1-5-18\CurrentVersion\Run¦ObjectValueName=a¦NewValue="B.exe"`,
		Any, "Key CommandSource Command",
		[]string{`registry_write¦hkcu\currentversion\run\a`, "command¦autorun¦b"},
	},
	{
		"sysmon", 10, `SourceImage=C:\A.exe¦TargetImage=C:\lsass.exe¦GrantedAccess=0x1fffff`,
		Any, "ProgramPath TargetProgram Access",
		[]string{`process_open¦c:\a.exe¦lsass¦read¦write¦thread¦duplicate¦all`},
	},
	{
		"security", 4663, `ObjectType=Process¦ObjectName=\Device\V\lsass.exe¦AccessMask=0x10`,
		Any, "TargetProgram Access",
		[]string{"process_open¦lsass¦read"},
	},
	{"security", 4663, `ObjectType=File¦ObjectName=C:\A¦AccessMask=0x2`, Any, "Path", []string{`file_write¦c:\a`}},
	{"security", 4663, `ObjectType=File¦ObjectName=C:\A¦AccessMask=0x1`, Any, "", nil},
	{"sysmon", 11, `Image=C:\a.exe¦TargetFilename=C:\B`, Any, "Program Path", []string{`file_write¦a¦c:\b`}},
	{
		"security", 5145, `ShareName=\\*\C$¦ShareLocalPath=\??\C:\¦RelativeTargetName=A.exe¦AccessMask=0x10002`,
		Any, "Program Share Path Access",
		[]string{"share_access¦¦c$¦a.exe¦write¦delete", `file_write¦share¦c:\a.exe`},
	},
	{
		"security", 5145, `ShareName=\\*\IPC$¦RelativeTargetName=svcctl¦AccessMask=0x3`,
		Any, "Path Access",
		[]string{"share_access¦svcctl¦read¦write"},
	},
	{"sysmon", 20, `Destination= "C:\\a.exe \"b\""`, Any, "CommandSource Command", []string{`command¦wmi¦c:\a b`}},
	{
		"wmi", 5861, "PossibleCause={\n\tCommandLineTemplate = \"C:\\\\a.exe b\";\n\tName = \"c\";\n}",
		Any, "Command",
		[]string{`command¦c:\a b`},
	},
	{
		"application", 33205, "Data=v:1\naction_id:EX\nstatement:EXEC xp_cmdshell 'dir'\nadditional_information:",
		Any, "CommandSource Command",
		[]string{"command¦sql¦exec xp_cmdshell dir", "command¦sql¦cmd /c dir", "command¦sql¦dir"},
	},
	{"application", 33205, "Data=v:1\naction_id:LGIF\nstatement:Login failed", Any, "", nil},
}

func TestWindowsActivities(t *testing.T) {
	for _, c := range deriveTests {
		list := LookupWindowsSource(c.log, c.id).Append(nil, newEvent(c.data), c.wanted)
		if got := describe(list, c.fields); !slices.Equal(got, c.want) {
			t.Errorf("%s %d %s\n got %q\nwant %q", c.log, c.id, c.data, got, c.want)
		}
	}
}

func TestEveryWayToWriteAFileGivesOnePath(t *testing.T) {
	want := []string{`file_write¦c:\programdata\a b\u.xlam`}
	for _, script := range []string{
		`Copy-Item D:\u.xlam 'C:\ProgramData\a b\u.xlam' -ErrorAction Stop`,
		`cp -Dest "$env:ProgramData/a b" -Force D:\u.xlam`,
		`cmd /c 'copy /y D:\u.xlam "%ProgramData%\a b\" >nul'`,
		`robocopy D:\ "C:\ProgramData\a b" u.xlam /xf v.xlam`,
		`certutil -decode a.txt "C:\ProgramData\x\..\a b\.\u.xlam"`,
		`$a | Out-File -Encoding ascii "C:\\ProgramData\\a b\\u.xlam"`,
		`[IO.File]::WriteAllBytes('\\?\C:\ProgramData\a b\u.xlam', $a)`,
		`$client.DownloadFile($url, "${env:ProgramData}\a b\u.xlam")`,
		`Rename-Item 'C:\ProgramData\a b\u.txt' u.xlam`,
		`New-Item 'C:\ProgramData\a b' -Name u.xlam; New-Item C:\c -ItemType Directory`,
	} {
		list := LookupWindowsSource("powershell", 4104).Append(nil, newEvent("ScriptBlockText="+script), FileWrite)
		if got := describe(list, "Path"); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", script, got, want)
		}
	}
}

func TestEveryWayToSetAValueGivesOneKey(t *testing.T) {
	want := []string{`registry_write¦hkcu\a\b\c¦d`}
	for _, script := range []string{
		`New-Item HKCU:\a\b -Force | New-ItemProperty -Name c -Value d`,
		`cd HKCU:\a; Set-ItemProperty .\b c d`,
		`Set-Location HKCU:\a\b; Set-ItemProperty . c d`,
		`$k = [Microsoft.Win32.Registry]::CurrentUser.OpenSubKey('a\b', $true); $k.SetValue('c', 'd')`,
		`$shell.RegWrite('HKCU\a\b\c', 'd')`,
		`sp (Join-Path HKCU:\a b) c d`,
	} {
		list := LookupWindowsSource("powershell", 4104).Append(nil, newEvent("ScriptBlockText="+script), RegistryWrite)
		if got := describe(list, "Key Value"); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", script, got, want)
		}
	}
}

func TestHarmlessEffectsDoNotHideALaterOne(t *testing.T) {
	const writes = 3000
	var script strings.Builder
	for i := range writes {
		fmt.Fprintf(&script, `reg add hklm\a%d;`, i)
	}
	e := newEvent("ScriptBlockText=" + script.String())
	if got := len(LookupWindowsSource("powershell", 4104).Append(nil, e, RegistryWrite)); got != writes {
		t.Errorf("got %d activities, want %d", got, writes)
	}
}

func TestLongScriptHasBoundedActivities(t *testing.T) {
	var script strings.Builder
	for i := range 4000 {
		fmt.Fprintf(&script, ` %d.txt`, i)
	}
	e := newEvent("ScriptBlockText=robocopy a b" + script.String())
	if got := len(LookupWindowsSource("powershell", 4104).Append(nil, e, FileWrite)); got != maxActivities+1 {
		t.Errorf("got %d activities, want %d and one for the call", got, maxActivities)
	}
}

func FuzzActivities(f *testing.F) {
	for _, c := range deriveTests {
		f.Add(c.data)
	}
	f.Fuzz(func(t *testing.T, data string) {
		e := newEvent(data)
		for _, sources := range windowsSources {
			for _, source := range sources {
				if got := len(source.Append(nil, e, RegistryWrite|ServiceCreation|TaskCreation|FileWrite)); got > maxActivities+len(data) {
					t.Errorf("%d activities", got)
				}
			}
		}
	})
}
