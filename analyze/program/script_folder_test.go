package program

import "testing"

func TestIsSiteScript(t *testing.T) {
	for file, want := range map[string]bool{
		`C:\Program Files\IT\a.ps1`:       true,
		`D:\Scripts\a.ps1`:                true,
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
		"/var/.x/a.sh":                    false,
	} {
		if got := IsSiteScript(file); got != want {
			t.Errorf("IsSiteScript(%q): got %t, want %t", file, got, want)
		}
	}
}
