// Package push receives logs over HTTP in the protocols that log shippers use: JSON lines, Elasticsearch bulk requests,
// Loki, OTLP and Splunk's HTTP event collector. Filebeat, Fluent Bit, Vector, rsyslog and the OpenTelemetry collector
// therefore connect unchanged.
//
//	POST /                        JSON lines, an array, or concatenated objects; text/plain: one log per line
//	POST /_bulk, /INDEX/_bulk     Elasticsearch, including the setup requests of its clients
//	POST /INDEX/_doc, /INDEX/TYPE Elasticsearch, one document; also PUT, with an id, and _create
//	POST /loki/api/v1/push        Loki, JSON or protobuf
//	POST /v1/logs                 OTLP logs, JSON or protobuf
//	POST /v1/metrics              OTLP metrics, JSON or protobuf
//	POST /services/collector/…    Splunk HEC: event, raw
//
// A request is read completely before any of it is stored, so a rejected request stores nothing. It is answered with
// success once all of its logs are on disk, and with 429 and Retry-After while the store is behind. An item that is too
// long or malformed is counted and does not affect the other items.
package push
