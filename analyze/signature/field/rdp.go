package field

import "fengsui/capture/flow"

// rdp returns the keyword table of RDP, which is empty. A rule can match an RDP transaction only by naming a stage of
// it in the rule's header, as in "rdp:request_complete". Such a stage is called a hook.
func rdp() Protocol { return Protocol{App: flow.AppRDP} }
