package main

import (
	"os"
	"unsafe"

	"golang.org/x/sys/windows"
)

var getConsoleProcessList = windows.NewLazySystemDLL("kernel32.dll").NewProc("GetConsoleProcessList")

// hasOwnWindow reports whether the program was started by a double click, so that its window closes when it ends.
func hasOwnWindow() bool {
	var mode uint32
	if windows.GetConsoleMode(windows.Stdin, &mode) != nil || windows.GetConsoleMode(windows.Stdout, &mode) != nil {
		return false // a script has redirected them
	}
	var processes [2]uint32
	count, _, _ := getConsoleProcessList.Call(uintptr(unsafe.Pointer(&processes[0])), uintptr(len(processes)))
	return count == 1
}

// openDocument opens a file in the program that the user has chosen for its type.
func openDocument(path string) error {
	return windows.ShellExecute(0, nil, windows.StringToUTF16Ptr(path), nil, nil, windows.SW_SHOWNORMAL)
}

// restartAsAdmin asks the user for an administrator's rights, which the Security log needs. It reports whether another
// window has taken over.
func restartAsAdmin() bool {
	self, err := os.Executable()
	if err != nil || windows.GetCurrentProcessToken().IsElevated() {
		return false
	}
	// With an argument, the new process does not ask again.
	return windows.ShellExecute(0, windows.StringToUTF16Ptr("runas"), windows.StringToUTF16Ptr(self),
		windows.StringToUTF16Ptr("--lang zh"), nil, windows.SW_SHOWNORMAL) == nil
}
