//! Request payloads over REST, and finding a request by its number.

use axum::http::header;
use governance::wire::requests::MAX_PAYLOAD_BYTES;
use serde_json::{Value, json};

use crate::rest::api::{Api, TestAuth, api, id};
use crate::rest::examples::deployment;

#[tokio::test]
async fn payload_is_returned_unchanged_with_its_digest() {
    let api = api().await;
    let el = api.person("el").await;
    let text = api.post(&el, "/requests", deployment()).await.expect(201);
    let got = api.get(&el, &format!("/requests/{}/payload", id(&text))).await.expect(200);
    let sent = deployment()["payload"].clone();
    assert_eq!((&got["text"], &got["mediaType"]), (&sent["text"], &sent["mediaType"]));
    assert_eq!(got["digest"], text["payload"]["digest"]);
    assert_eq!(got.get("json"), None);

    let mut body = deployment();
    body["payload"] = json!({ "json": { "replicas": 3 }, "before": { "replicas": 2 } });
    let request = api.post(&el, "/requests", body.clone()).await.expect(201);
    let got = api.get(&el, &format!("/requests/{}/payload", id(&request))).await.expect(200);
    assert_eq!((&got["json"], &got["before"]), (&json!({ "replicas": 3 }), &json!({ "replicas": 2 })));

    body.as_object_mut().unwrap().remove("payload");
    let none = api.post(&el, "/requests", body).await.expect(201);
    let path = format!("/requests/{}/payload", id(&none));
    assert_eq!(api.get(&el, &path).await.expect(404)["detail"], "payload not found");
}

#[tokio::test]
async fn a_request_is_found_by_its_number_alone() {
    let api = api().await;
    let el = api.person("el").await;
    let first = api.deploy(&el).await;
    let mut naming = deployment();
    naming["reason"] = json!(format!("After #{}", first["number"]));
    api.post(&el, "/requests", naming).await.expect(201);
    let found = api.get(&el, &format!("/requests?number={}", first["number"])).await.expect(200);
    let items = found["items"].as_array().unwrap();
    assert_eq!((items.len(), &items[0]["id"]), (1, &first["id"]));
    for number in ["999", "9223372036854775807"] {
        let none = api.get(&el, &format!("/requests?number={number}")).await.expect(200);
        assert_eq!(none["items"], json!([]));
    }
    for number in ["0", "-1", "9223372036854775808"] {
        api.get(&el, &format!("/requests?number={number}")).await.expect(422);
    }
}

/// Opens a deploy request with raw JSON as its payload. The body starts with a byte order mark.
async fn open_with_raw_payload(api: &Api, auth: &TestAuth, payload: &str) -> (u16, Value) {
    let TestAuth::Person(cookie) = auth else { unreachable!() };
    let body = format!(
        r#"{{"action":"release.deploy","target":{{"project":"api","environment":"production"}},"payload":{payload}}}"#
    );
    let request = api.server.post("/api/v1/requests").add_header(header::COOKIE, cookie);
    let answer = request.text(format!("\u{feff}{body}")).content_type("application/json").await;
    (answer.status_code().as_u16(), answer.json())
}

#[tokio::test]
async fn large_json_numbers_keep_their_precision_in_digest_and_payload() {
    let api = api().await;
    let el = api.person("el").await;
    let one = r#"{"json":{"id":900719925474099301,"large":12345678901234567890123,"more":1e400}}"#;
    let (status, request) = open_with_raw_payload(&api, &el, one).await;
    let (_, other) = open_with_raw_payload(&api, &el, &one.replace("0123,", "0124,")).await;
    assert_eq!(status, 201, "{request}");
    let digest = &request["payload"]["digest"];
    assert_ne!(digest, &other["payload"]["digest"]);

    let path = format!("/requests/{}", id(&request));
    let TestAuth::Person(cookie) = &el else { unreachable!() };
    let shown = api.server.get(&format!("/api/v1{path}/payload")).add_header(header::COOKIE, cookie).await.text();
    assert!(shown.contains(one.trim_matches(['{', '}'])), "{shown}");
    let path = format!("{path}/claim");
    let claim = |digest: &Value| api.post(&el, &path, json!({ "payloadDigest": digest }));
    assert_eq!(claim(&other["payload"]["digest"]).await.expect(422)["violations"][0]["code"], "payload-mismatch");
    claim(digest).await.expect(200);
}

#[tokio::test]
async fn maximum_size_payload_fits_with_unicode_escapes() {
    let api = api().await;
    let el = api.person("el").await;
    // Each character is two bytes, which Python's `json.dumps` escapes to six.
    let text = r"\u00e9".repeat(MAX_PAYLOAD_BYTES / 2);
    assert_eq!(open_with_raw_payload(&api, &el, &format!(r#"{{"text":"{text}"}}"#)).await.0, 201);
}

#[tokio::test]
async fn duplicate_json_key_is_refused_and_named() {
    let api = api().await;
    let el = api.person("el").await;
    for (payload, field) in
        [(r#"{"json":{"a":1,"a":2}}"#, "payload.json"), (r#"{"json":1,"before":{"a":1,"a":2}}"#, "payload.before")]
    {
        let (status, refused) = open_with_raw_payload(&api, &el, payload).await;
        let expected = json!([{ "field": field, "message": "the key `a` appears twice" }]);
        assert_eq!((status, &refused["errors"]), (422, &expected));
    }
}

#[tokio::test]
async fn long_reason_and_result_detail_are_truncated_instead_of_refused() {
    let api = api().await;
    let el = api.person("el").await;
    let mut body = deployment();
    body["reason"] = json!(format!("Bump x\0\n{}", "- note\n".repeat(1500)));
    let request = api.post(&el, "/requests", body).await.expect(201);
    let reason = request["reason"].as_str().unwrap();
    assert!(reason.starts_with("Bump x\u{fffd}\n- note") && reason.ends_with("more characters left out]"), "{reason}");
    let path = format!("/requests/{}", id(&request));
    let digest = json!({ "payloadDigest": request["payload"]["digest"] });
    let claim = api.post(&el, &format!("{path}/claim"), digest).await.expect(200);
    let detail = format!("started\0{}the reason", "x".repeat(1_200_000));
    let result = json!({ "claimId": claim["claimId"], "status": "failed", "detail": detail });
    let ended = api.post(&el, &format!("{path}/result"), result).await.expect(200);
    let detail = ended["claim"]["detail"].as_str().unwrap();
    assert!(detail.starts_with("started\u{fffd}xx") && detail.ends_with("xxthe reason"), "{detail}");
}
