// Package cloudsign signs requests to the APIs of Alibaba Cloud (ACS3-HMAC-SHA256), Huawei Cloud (SDK-HMAC-SHA256) and
// Tencent Cloud (TC3-HMAC-SHA256).
//
// The three schemes share one canonical form of a request, and differ in the headers that they cover and in how they
// derive the signing key. The package only sets headers. The caller builds and sends the request, and interprets the
// response.
package cloudsign
