package program

import "testing"

func TestIsSiteScript(t *testing.T) {
	for file, want := range map[string]bool{
		`C:\Program Files\IT\a.ps1`:       true,
		`D:\Scripts\a.ps1`:                false,
		`\\10.1.2.3\netlogon\a.bat`:       false,
		`\\a.example@80\sysvol\a.bat`:     false,
		`\\gov.example\NETLOGON\a.bat`:    true,
		"/opt/it/a.sh":                    true,
		`D:\a.ps1`:                        false,
		`C:\Windows\Temp\a.ps1`:           false,
		`C:\Windows\..\ProgramData\a.ps1`: false,
		`C:\DOCUME~1\li\a.ps1`:            false,
		`\\pc2\share\netlogon\a.bat`:      false,
		`it\a.bat`:                        false,
		"/root/a.sh":                      true,
		"/root/.x/a.sh":                   false,
		"/root/../home/li/a.sh":           false,
		"/proc/self/cwd/a.sh":             false,
		"/run/user/1000/a.sh":             false,
		"/usr/tmp/a.sh":                   false,
		"/var/crash/a.sh":                 false,
		"/var//lib/redis/a.sh":            false,
		"/usr/local/nginx/html/a.sh":      false,
		"/var/.x/a.sh":                    false,
	} {
		if got := IsSiteScript(file); got != want {
			t.Errorf("IsSiteScript(%q): got %t, want %t", file, got, want)
		}
	}
}
