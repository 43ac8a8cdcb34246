package field

import "fengsui/capture/flow"

// rdp has no keywords. Rules match its transactions only through hooks.
func rdp() Protocol { return Protocol{App: flow.AppRDP} }
