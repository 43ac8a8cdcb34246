package field

import (
	"fmt"
	"strconv"
	"strings"

	"fengsui/analyze/signature/number"
	"fengsui/capture/flow"
	modbusproto "fengsui/capture/proto/modbus"
)

// modbusCategories are the names that modbus:function accepts. It is read-only.
var modbusCategories = map[string]modbusproto.Category{
	"assigned":   modbusproto.Assigned,
	"unassigned": modbusproto.Unassigned,
	"public":     modbusproto.Assigned | modbusproto.Unassigned,
	"user":       modbusproto.User,
	"reserved":   modbusproto.Reserved,
	"all":        modbusproto.Assigned | modbusproto.Unassigned | modbusproto.User | modbusproto.Reserved,
}

// modbusTypes are the data types that modbus:access accepts. It is read-only.
var modbusTypes = map[string]modbusproto.Access{
	"discretes": modbusproto.Discretes,
	"coils":     modbusproto.Coils,
	"input":     modbusproto.Input,
	"holding":   modbusproto.Holding,
}

// modbusRule is a parsed modbus keyword. Nil conditions always hold.
type modbusRule struct {
	unit, function, subfunction, address, value *number.Condition
	category                                    modbusproto.Category // 0 means any category
	categoryNegated                             bool
	access                                      modbusproto.Access // the function must have all of these bits
}

// parseModbus reads the value of modbus: "unit 1-10, function 8, subfunction 4", "function !public",
// "access write holding, address 500<>510, value >200" (Suricata, Modbus keyword).
func parseModbus(value string) (func(v *View) bool, error) {
	var r modbusRule
	for _, part := range strings.Split(value, ",") {
		words := strings.Fields(part)
		if len(words) < 2 {
			return nil, fmt.Errorf("%q is not a keyword followed by a value", strings.TrimSpace(part))
		}
		if err := r.parsePart(words[0], strings.Join(words[1:], " ")); err != nil {
			return nil, err
		}
	}
	switch {
	case r.subfunction != nil && r.function == nil:
		return nil, fmt.Errorf("subfunction without function")
	case (r.address != nil || r.value != nil) && r.access == 0:
		return nil, fmt.Errorf("address and value belong to access")
	case r.value != nil && (r.access&modbusproto.Write == 0 || r.address == nil):
		return nil, fmt.Errorf("value needs access write and an address")
	}
	return func(v *View) bool {
		t := v.Tx.(*modbusproto.Transaction)
		return t.RequestSeen && r.match(t)
	}, nil
}

func (r *modbusRule) parsePart(keyword, text string) error {
	parseInto := func(target **number.Condition, limit uint64) error {
		c, err := number.Parse(text, limit)
		if err != nil {
			return fmt.Errorf("%s: %w", keyword, err)
		}
		*target = &c
		return nil
	}
	switch keyword {
	case "unit":
		return parseInto(&r.unit, 255)
	case "subfunction":
		return parseInto(&r.subfunction, 65535)
	case "address":
		return parseInto(&r.address, 65535)
	case "value":
		return parseInto(&r.value, 65535)
	case "function":
		if _, err := strconv.ParseUint(text, 0, 8); err == nil {
			return parseInto(&r.function, 255)
		}
		name, negated := strings.CutPrefix(text, "!")
		c, ok := modbusCategories[strings.TrimSpace(name)]
		if !ok {
			return fmt.Errorf(
				"function %q is neither a number nor assigned, unassigned, public, user, reserved or all", text)
		}
		r.category = c
		r.categoryNegated = negated
		return nil
	case "access":
		return r.parseAccess(text)
	}
	return fmt.Errorf("%q is not unit, function, subfunction, access, address or value", keyword)
}

func (r *modbusRule) parseAccess(text string) error {
	operation, kind, hasKind := strings.Cut(text, " ")
	switch operation {
	case "read":
		r.access = modbusproto.Read
	case "write":
		r.access = modbusproto.Write
	default:
		return fmt.Errorf("access %q is not read or write", operation)
	}
	if !hasKind {
		return nil
	}
	bit, ok := modbusTypes[kind]
	if !ok {
		return fmt.Errorf("%q is not discretes, coils, input or holding", kind)
	}
	if operation == "write" && (bit == modbusproto.Discretes || bit == modbusproto.Input) {
		return fmt.Errorf("%s cannot be written", kind)
	}
	r.access |= bit
	return nil
}

func (r *modbusRule) match(t *modbusproto.Transaction) bool {
	request := &t.Request
	holds := func(c *number.Condition, n uint64) bool { return c == nil || c.Match(n) }
	if !holds(r.unit, uint64(t.Unit)) || !holds(r.function, uint64(request.Function)) {
		return false
	}
	if r.subfunction != nil && (!request.HasSub || !r.subfunction.Match(uint64(request.Subfunction))) {
		return false
	}
	// The function must be in the category or, if the category is negated, outside it.
	if r.category != 0 {
		inCategory := r.category&modbusproto.CategoryOf(request.Function) != 0
		wantInCategory := !r.categoryNegated
		if inCategory != wantInCategory {
			return false
		}
	}
	if r.access == 0 {
		return true
	}
	if modbusproto.AccessOf(request.Function)&r.access != r.access {
		return false
	}
	if r.address == nil {
		return true
	}
	// One of the accessed addresses must match, together with the value written to it if the rule has one.
	span := request.Read
	if r.access&modbusproto.Write != 0 {
		span = request.Write
	}
	for i := range int(span.Quantity) {
		if !r.address.Match(uint64(int(span.Address) + i)) {
			continue
		}
		if r.value == nil {
			return true
		}
		if i < len(request.Values) && r.value.Match(uint64(request.Values[i])) {
			return true
		}
	}
	return false
}

// modbus returns the table of Modbus rule keywords. Its only keyword applies to requests, and is evaluated once the
// request is completely parsed.
func modbus() Protocol {
	return Protocol{
		App: flow.AppModbus,
		Tests: []Test{
			{
				Names: []string{"modbus"},
				Dirs:  ToServer,
				Need:  After(modbusproto.Done),
				Value: ValueNeeded,
				Parse: parseModbus,
			},
		},
		Events: modbusproto.Anomalies,
	}
}
