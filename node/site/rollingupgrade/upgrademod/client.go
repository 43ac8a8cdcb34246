package upgrademod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/site/rollingupgrade"
)

// SendBundle uploads an upgrade bundle to the node in pieces. It returns the name by which an instruction to upgrade
// (rollingupgrade.Order) refers to the bundle.
func SendBundle(ctx context.Context, c *api.Client, data []byte) (string, error) {
	for at := 0; ; at += rollingupgrade.PieceBytes {
		end := min(at+rollingupgrade.PieceBytes, len(data))
		got, err := SendBundlePiece.Call(ctx, c, api.BodyOf(rollingupgrade.Piece{
			Offset: int64(at),
			Data:   data[at:end],
			Last:   end == len(data),
		}))
		if err != nil || end == len(data) {
			return got.Bundle, err
		}
	}
}
