package field

import "fengsui/capture/flow"

// rdp returns the keyword table of RDP, which is empty. Rules match its transactions only through hooks, which name a
// stage such as request_complete.
func rdp() Protocol { return Protocol{App: flow.AppRDP} }
