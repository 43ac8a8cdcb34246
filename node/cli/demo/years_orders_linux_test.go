package demo

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/blocking/blockstate"
)

// expectedOrder is a block that an officer has ordered for a site and all below it.
type expectedOrder struct {
	owner, scope *yearsSite
	address      string
	at, until    time.Time
}

func (y *yearsTest) expectOrder(owner, scope *yearsSite, address string, duration time.Duration) {
	y.mu.Lock()
	defer y.mu.Unlock()
	y.orders = append(y.orders, &expectedOrder{owner, scope, address, today(), today().Add(duration)})
}

// giveOrder blocks a new address without an alert.
func (y *yearsTest) giveOrder(owner, scope *yearsSite, duration time.Duration) {
	// No order may end during a working day, when the test could not tell what to expect.
	duration -= 3 * time.Hour
	address := fmt.Sprintf("61.0.%d.%d", len(y.orders)/100, 2*(len(y.orders)%100)+1)
	request := blocking.OrderRequest{Action: blockstate.Block, Target: address, Sites: []string{scope.Site}, Duration: duration, Reason: "通报"}
	if y.assert("an order is accepted", owner, blockingmod.GiveOrder.Do(y.ctx, owner.Client(), api.BodyOf(request))) {
		y.expectOrder(owner, scope, address, duration)
	}
}

// giveMonthlyOrders gives an order at each tier. The city lifts its last order early, and the province extends its own.
func (y *yearsTest) giveMonthlyOrders() {
	for _, order := range y.orders {
		age := today().Sub(order.at)
		if age < 25*oneDay || age > 35*oneDay {
			continue
		}
		change := blockingmod.LiftOrders
		request := blocking.ChangeRequest{Target: order.address, Reason: "复核"}
		if order.owner == y.province {
			change = blockingmod.ExtendOrders
			request.Duration = 100*oneDay - 3*time.Hour
		} else if order.owner != y.city {
			continue
		}
		if y.assert("an order is extended or lifted", order.owner, change.Do(y.ctx, order.owner.Client(), api.BodyOf(request))) {
			order.until = today().Add(request.Duration)
		}
	}
	y.giveOrder(y.province, y.province, 45*oneDay)
	y.giveOrder(y.city, y.city, 365*oneDay)
	// This order outlasts the alerts, the triage history and the list of ended orders.
	y.giveOrder(y.busy, y.busy, 500*oneDay)
}

// compareOrders compares addresses with those of the unexpired orders that apply at a site or below it.
func (y *yearsTest) compareOrders(s *yearsSite, got []string) error {
	var missing []string
	for _, order := range y.orders {
		applies := order.scope.contains(s) || s.contains(order.scope)
		if !applies || !order.until.After(today()) {
			continue
		}
		if i := slices.Index(got, order.address); i >= 0 {
			got = slices.Delete(got, i, i+1)
		} else {
			missing = append(missing, fmt.Sprintf("%s (by %s on %s)", order.address, order.owner.Site, order.at.Format(time.DateOnly)))
		}
	}
	if len(missing)+len(got) > 0 {
		return fmt.Errorf("got %v without an unexpired order, and want also %v", got, missing)
	}
	return nil
}

// checkBlocks checks what a county's kernel or device blocks.
func (y *yearsTest) checkBlocks(s *yearsSite) {
	y.await("exactly the unexpired orders are in force", s, func() error {
		got, err := y.listBlocked(s)
		return errors.Join(err, y.compareOrders(s, got))
	})
}

func (y *yearsTest) listBlocked(s *yearsSite) (addresses []string, _ error) {
	if s == y.small {
		files, err := os.ReadDir(y.devicePath() + ".blocked")
		for _, file := range files {
			addresses = append(addresses, file.Name())
		}
		return addresses, err
	}
	entries, err := y.blockedEntries(y.ctx, s.ID())
	for _, entry := range entries {
		addresses = append(addresses, strings.TrimSuffix(entry, "/32"))
	}
	return addresses, err
}

func (y *yearsTest) checkOrderList(s *yearsSite) {
	y.await("exactly the unexpired orders are listed", s, func() error {
		list, err := blockingmod.ListOrders.Call(y.ctx, s.Client(), blocking.OrderFilter{Limit: 1000})
		var got []string
		for _, order := range list.Orders {
			if order.IsActive(today()) {
				got = append(got, order.Target)
			}
		}
		return errors.Join(err, y.compareOrders(s, got))
	})
}
