package program

import "testing"

func TestFolderOf(t *testing.T) {
	for path, want := range map[string]Folder{
		`C:\Users\Public\Documents\x\a.exe`:                       Shared,
		`%PUBLIC%\a.exe`:                                          Shared,
		`$env:TEMP\a\b.ps1`:                                       UserTemp,
		`c:/windows/temp/a.exe`:                                   WindowsTemp,
		`C:\Program Files\..\Users\Public\a.exe`:                  Shared,
		`C:\Users\li\Program Files\a.exe`:                         Home,
		`\Device\HarddiskVolume3\Windows\System32\cmd.exe`:        System,
		`C:\Windows\System32\spool\drivers\color\a.exe`:           Shared,
		`C:\ProgramData\Microsoft\Windows Defender\4\MsMpEng.exe`: Installed,
		`C:\ProgramData\x\a.exe`:                                  ProgramData,
		`D:\data\WeChat Files\li\a.exe`:                           Received,
		`\\server\windows\a.exe`:                                  "",
		`windows\a.exe`:                                           "",
		"/usr/bin/../../tmp/x/a":                                  Shared,
		"/usr/bin/id":                                             System,
		"/opt/tomcat/webapps/ROOT/a.jsp":                          WebRoot,
		"./a":                                                     "",
	} {
		if got := FolderOf(path); got != want {
			t.Errorf("FolderOf(%s) = %q, want %q", path, got, want)
		}
	}
}

func TestKindOf(t *testing.T) {
	for _, c := range []struct {
		path, commandLine string
		want              Kind
	}{
		{"/usr/sbin/php-fpm8.2", "", WebServer},
		{`D:\jdk\bin\java.exe`, "java org.apache.catalina.startup.Bootstrap start", WebServer},
		{`D:\jdk\bin\java.exe`, `java -jar D:\jenkins\agent.jar`, Interpreter},
		{`D:\jdk\bin\java.exe`, "java -jar app.jar", Application},
		{`C:\Windows\System32\msiexec.exe`, "", Installer},
		{`C:\Users\li\Downloads\msiexec.exe`, "", ""},
		{`C:\Users\li\Downloads\tax_setup.exe`, "", ""},
		{`C:\Windows\System32\svchost.exe`, "svchost.exe -k netsvcs -p -s Schedule", Scheduler},
	} {
		if got := KindOf(c.path, c.commandLine); got != c.want {
			t.Errorf("KindOf(%s, %q) = %q, want %q", c.path, c.commandLine, got, c.want)
		}
	}
}

func TestOriginOfChild(t *testing.T) {
	for _, c := range []struct{ parent, parentOrigin, want Kind }{
		{Shell, WebServer, WebServer},
		{Installer, WebServer, WebServer},
		{Installer, Person, Installer},
		{WebServer, Person, WebServer},
		{Office, Mail, Office},
		{Supervisor, Person, ""},
	} {
		if got := OriginOfChild(c.parent, c.parentOrigin); got != c.want {
			t.Errorf("OriginOfChild(%q, %q) = %q, want %q", c.parent, c.parentOrigin, got, c.want)
		}
	}
}
