package field

import (
	"fengsui/capture/flow"
	ldapproto "fengsui/capture/proto/ldap"
)

// ldapRequest returns the request of a transaction, nil when it was not seen.
func ldapRequest(v *View) *ldapproto.Request {
	if t, ok := v.Tx.(*ldapproto.Transaction); ok {
		return t.Request
	}
	return nil
}

func ldapResponses(v *View) []ldapproto.Response {
	if t, ok := v.Tx.(*ldapproto.Transaction); ok {
		return t.Responses
	}
	return nil
}

// ldapPerResponse defines a buffer with one value for each response. A buffer is a named source of bytes that a rule
// can match. If get finds nothing in a response, the value for that response is empty.
//
// Need is the parser progress from which a keyword is evaluated. Multi means that Get is called with i = 0, 1, … until
// it returns false.
func ldapPerResponse(name string, get func(r *ldapproto.Response) []byte) Buffer {
	return Buffer{
		Names: []string{name}, Dirs: ToClient, Need: After(ldapproto.Done), Multi: true,
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			list := ldapResponses(v)
			if i >= len(list) {
				return nil, false
			}
			return get(&list[i]), true
		},
	}
}

// ldapLocate finds item i among the items of all responses, such as their attributes, counted in order. size returns
// the number of items in one response. The results are the response that has the item, and the item's index within it.
// r is nil if there are too few items.
func ldapLocate(
	list []ldapproto.Response, i int, size func(r *ldapproto.Response) int,
) (r *ldapproto.Response, index int) {
	for k := range list {
		n := size(&list[k])
		if i < n {
			return &list[k], i
		}
		i -= n
	}
	return nil, 0
}

// appendAttribute appends "type=value".
func appendAttribute(scratch []byte, a *ldapproto.Attribute) []byte {
	return append(append(append(scratch, a.Type...), '='), a.Value...)
}

// ldapBuffers returns the buffers of LDAP. In a request or response, Types lists attribute names alone, and Attributes
// pairs the names with their values.
func ldapBuffers() []Buffer {
	return []Buffer{
		{
			Names: []string{"ldap.request.dn"}, Dirs: ToServer, Need: After(ldapproto.Done),
			Get: func(v *View, _ int, _ []byte) ([]byte, bool) {
				request := ldapRequest(v)
				if request == nil || !request.HasDN {
					return nil, false
				}
				return request.DN, true
			},
		},
		{
			Names: []string{"ldap.request.attribute_type"}, Dirs: ToServer, Need: After(ldapproto.Done), Multi: true,
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				request := ldapRequest(v)
				if request == nil || i >= len(request.Types) {
					return nil, false
				}
				return request.Types[i], true
			},
		},
		{
			Names: []string{"ldap.request.attributes"}, Dirs: ToServer, Need: After(ldapproto.Done), Multi: true,
			Get: func(v *View, i int, scratch []byte) ([]byte, bool) {
				request := ldapRequest(v)
				if request == nil || i >= len(request.Attributes) {
					return nil, false
				}
				return appendAttribute(scratch, &request.Attributes[i]), true
			},
		},
		ldapPerResponse("ldap.responses.dn", func(r *ldapproto.Response) []byte { return r.DN }),
		ldapPerResponse("ldap.responses.message", func(r *ldapproto.Response) []byte { return r.Message }),
		{
			Names: []string{"ldap.responses.attribute_type"}, Dirs: ToClient, Need: After(ldapproto.Done), Multi: true,
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				r, index := ldapLocate(ldapResponses(v), i, func(r *ldapproto.Response) int { return len(r.Types) })
				if r == nil {
					return nil, false
				}
				return r.Types[index], true
			},
		},
		{
			Names: []string{"ldap.responses.attributes"}, Dirs: ToClient, Need: After(ldapproto.Done), Multi: true,
			Get: func(v *View, i int, scratch []byte) ([]byte, bool) {
				r, index := ldapLocate(ldapResponses(v), i, func(r *ldapproto.Response) int {
					return len(r.Attributes)
				})
				if r == nil {
					return nil, false
				}
				return appendAttribute(scratch, &r.Attributes[index]), true
			},
		},
	}
}

// ldap returns the rule keywords of LDAP. Frames names the protocol records that the keyword frame can select. In a
// numeric keyword, Words holds the names that a rule may write instead of numbers.
func ldap() Protocol {
	return Protocol{
		App: flow.AppLDAP, Buffers: ldapBuffers(), Events: ldapproto.Anomalies, Frames: ldapproto.Frames,
		Numbers: []Number{
			{
				Names: []string{"ldap.request.operation"},
				Dirs:  ToServer,
				Need:  After(ldapproto.Done),
				Max:   255,
				Words: ldapproto.Operations,
				Get: func(v *View, i int) (uint64, bool) {
					request := ldapRequest(v)
					if request == nil || i > 0 {
						return 0, false
					}
					return uint64(request.Op), true
				},
			},
			{
				Names: []string{"ldap.responses.operation"},
				Dirs:  ToClient,
				Need:  After(ldapproto.Done),
				Max:   255,
				Words: ldapproto.Operations,
				Get: func(v *View, i int) (uint64, bool) {
					list := ldapResponses(v)
					if i >= len(list) {
						return 0, false
					}
					return uint64(list[i].Op), true
				},
			},
			{
				Names: []string{"ldap.responses.count"}, Dirs: ToClient, Need: After(ldapproto.Done), Max: 1<<32 - 1,
				Get: func(v *View, i int) (uint64, bool) {
					t, ok := v.Tx.(*ldapproto.Transaction)
					if !ok || i > 0 {
						return 0, false
					}
					// Count includes every response, whereas t.Responses keeps only the first ones.
					return t.Count, true
				},
			},
			{
				Names: []string{"ldap.responses.result_code"},
				Dirs:  ToClient,
				Need:  After(ldapproto.Done),
				Max:   1<<32 - 1,
				Words: ldapproto.Results,
				// i counts only the responses that have a result, so each response has one item or none
				Get: func(v *View, i int) (uint64, bool) {
					r, _ := ldapLocate(ldapResponses(v), i, func(r *ldapproto.Response) int {
						if r.HasResult {
							return 1
						}
						return 0
					})
					if r == nil {
						return 0, false
					}
					return uint64(r.Result), true
				},
			},
		},
	}
}
