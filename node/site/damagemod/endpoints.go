package damagemod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// AcknowledgeDamage acknowledges the loss of files.
var AcknowledgeDamage = api.Endpoint[api.Body[api.LossAcknowledgement], []api.FileLoss]{
	Method:  "POST",
	Path:    RouteAcknowledge,
	ID:      "acknowledge-damage",
	Audited: true,
	Need:    user.RightSystem,
	Summary: "Accept the loss of damaged files",
}
