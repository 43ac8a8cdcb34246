package api

import (
	"context"
	"fmt"
	"net/url"
	"reflect"
	"strings"
	"time"
)

// Endpoint is an [Operation] together with the types of its input and its result. One value serves both the router and
// the callers, so the compiler checks that they agree.
//
// I is a struct in the form that the HTTP framework huma expects: fields tagged `path` and `query` go into the URL, and
// a field named Body is sent as JSON.
type Endpoint[I, O any] Operation

// Declaration is the description under which a handler is registered: an [Endpoint] whose types match the handler's, or
// a plain [Operation] for a route that no Go code calls.
type Declaration[I, O any] interface {
	Operation | Endpoint[I, O]
}

// BodyOf returns the input of an endpoint that takes nothing but a JSON body.
func BodyOf[T any](value T) Body[T] {
	return Body[T]{Body: value}
}

// Call performs the operation on the node and returns its result.
func (e Endpoint[I, O]) Call(ctx context.Context, c *Client, in I) (out O, err error) {
	err = c.callEndpoint(ctx, e.Method, e.Path, in, &out)
	return out, err
}

// Do performs the operation on the node and discards its result.
func (e Endpoint[I, O]) Do(ctx context.Context, c *Client, in I) error {
	return c.callEndpoint(ctx, e.Method, e.Path, in, new(O))
}

// callEndpoint sends in, the input of an [Endpoint], and decodes the answer into out, which is a pointer.
func (c *Client) callEndpoint(ctx context.Context, method, route string, in, out any) error {
	request := encodeRequest(route, in)
	return c.call(ctx, method, request.path, request.query, request.body, out)
}

// QueryOf returns the URL parameters for the `query` fields of an input struct. It is for downloads, which have no
// [Endpoint].
func QueryOf(in any) url.Values {
	return encodeRequest("", in).query
}

// encodedRequest is an endpoint's input, split into the parts of an HTTP request.
type encodedRequest struct {
	path  string
	query url.Values
	body  any // nil if the request has no body
}

func encodeRequest(route string, in any) encodedRequest {
	request := encodedRequest{path: route, query: url.Values{}}
	input := reflect.ValueOf(in)
	// VisibleFields includes the fields of embedded structs.
	for _, field := range reflect.VisibleFields(input.Type()) {
		if !field.IsExported() {
			continue
		}
		value := input.FieldByIndex(field.Index)
		switch {
		case field.Name == "Body":
			request.body = value.Interface()
		case field.Tag.Get("path") != "":
			placeholder := "{" + field.Tag.Get("path") + "}"
			request.path = strings.Replace(request.path, placeholder, url.PathEscape(formatParameter(value)), 1)
		case field.Tag.Get("query") != "":
			addQueryParameter(request.query, field.Tag, value)
		}
	}
	return request
}

// addQueryParameter adds one field of an input to query. A zero value is left out, unless it is a number or a flag that
// the server would then replace with a default.
func addQueryParameter(query url.Values, tag reflect.StructTag, value reflect.Value) {
	name, option, _ := strings.Cut(tag.Get("query"), ",")
	overridesDefault := tag.Get("default") != "" && value.Kind() != reflect.String
	if value.IsZero() && !overridesDefault {
		return
	}
	if value.Kind() != reflect.Slice {
		query.Set(name, formatParameter(value))
		return
	}
	items := make([]string, value.Len())
	for i := range items {
		items[i] = formatParameter(value.Index(i))
	}
	// The option "explode" repeats the parameter for each item. Otherwise the items are joined with commas.
	if option == "explode" {
		query[name] = items
		return
	}
	query.Set(name, strings.Join(items, ","))
}

func formatParameter(value reflect.Value) string {
	if t, ok := value.Interface().(time.Time); ok {
		return t.Format(time.RFC3339Nano)
	}
	// A named string type is sent as it is, even if its String method formats it for people.
	if value.Kind() == reflect.String {
		return value.String()
	}
	return fmt.Sprint(value.Interface())
}
