package upgrademod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/site/rollingupgrade"
)

// SendBundlePiece sends one piece of an upgrade bundle.
var SendBundlePiece = api.Endpoint[api.Body[rollingupgrade.Piece], rollingupgrade.Received]{
	Method:  "POST",
	Path:    RouteBundles,
	ID:      "send-bundle",
	Need:    user.RightSystem,
	BodyMax: 2 * rollingupgrade.PieceBytes,
	Summary: "Hand over a piece of a bundle",
}

// Upgrade orders an upgrade.
var Upgrade = api.Endpoint[api.Body[rollingupgrade.Request], rollingupgrade.Status]{
	Method:    "POST",
	Path:      RouteUpgrade,
	ID:        "upgrade",
	Approval:  user.ApproveSystem,
	NodeLocal: true,
	Need:      user.RightSystem,
	Summary:   "Order an upgrade, one node of a site at a time",
}

// UpgradeStatus returns the progress of the current upgrade.
var UpgradeStatus = api.Endpoint[api.NoInput, rollingupgrade.Status]{
	Method:  "GET",
	Path:    RouteUpgrade,
	ID:      "upgrade-status",
	Need:    user.RightSystem,
	Summary: "How far each node is with the newest upgrade",
}

// CancelUpgrade cancels the current upgrade.
var CancelUpgrade = api.Endpoint[api.NoInput, rollingupgrade.Status]{
	Method:  "DELETE",
	Path:    RouteUpgrade,
	ID:      "cancel-upgrade",
	Need:    user.RightSystem,
	Summary: "Call an upgrade off, here and below",
}
