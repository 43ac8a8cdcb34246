package field

import "fengsui/capture/flow"

// tftp describes TFTP to the rule compiler. TFTP has no keywords of its own, so its rules match on flows and payload.
func tftp() Protocol { return Protocol{App: flow.AppTFTP} }
