//! Tests of parsing and validating the API body that opens a request.

use governance::FieldErrors;
use governance::Target;
use governance::payloads::payload;
use governance::samples::{API, EU_1, PRODUCTION, TO_PRODUCTION, resources};
use governance::wire::requests::{OpenBody, PayloadBody, TargetBody};

fn resolve_target(
    project: Option<&str>,
    environment: Option<&str>,
    cluster: Option<&str>,
) -> Result<Target, FieldErrors> {
    let text = |text: Option<&str>| text.map(str::to_owned);
    TargetBody { project: text(project), environment: text(environment), cluster: text(cluster) }.resolve(&resources())
}

#[test]
fn target_accepts_slugs_or_ids_and_an_environment_id_implies_its_project() {
    let (api, production) = (API.to_string(), PRODUCTION.to_string());
    assert_eq!(resolve_target(Some("api"), Some("Production"), None), Ok(TO_PRODUCTION));
    assert_eq!(
        resolve_target(Some(&api), Some(&production), Some(" ")),
        Ok(TO_PRODUCTION),
        "an empty field counts as absent"
    );
    assert_eq!(resolve_target(None, Some(&production), None), Ok(TO_PRODUCTION));
    assert_eq!(resolve_target(None, None, Some("eu-1")), Ok(Target { cluster: Some(EU_1), ..Target::ORGANIZATION }));
    assert_eq!(resolve_target(None, None, None), Ok(Target::ORGANIZATION));
}

#[test]
fn each_unknown_part_of_a_target_gets_a_field_error() {
    let fields = |found: Result<Target, FieldErrors>| -> Vec<String> {
        found.unwrap_err().0.into_iter().map(|error| error.field).collect()
    };
    let nowhere = resolve_target(Some("nope"), Some("production"), Some("nope"));
    assert_eq!(
        fields(nowhere),
        ["target.project", "target.cluster"],
        "of an unknown project nobody knows the environments"
    );
    assert_eq!(fields(resolve_target(Some("api"), Some("qa"), None)), ["target.environment"]);
    assert_eq!(fields(resolve_target(None, Some("production"), None)), ["target.project"], "a name needs its project");
}

#[test]
fn a_body_with_an_unknown_field_is_refused_at_every_depth() {
    let bodies = [
        r#"{"action": "release.deploy", "resaon": "x"}"#,
        r#"{"action": "release.deploy", "target": {"project": "api", "env": "production"}}"#,
        r#"{"action": "release.deploy", "payload": {"mediatype": "text/plain", "text": "x"}}"#,
    ];
    for body in bodies {
        assert!(serde_json::from_str::<OpenBody>(body).is_err(), "{body}");
    }
}

#[test]
fn a_payload_is_either_json_or_a_text_of_some_media_type() {
    let read = |body: &str| serde_json::from_str::<PayloadBody>(body).unwrap().check();
    let text = read(r#"{"mediaType": "application/yaml", "text": "a: 1", "before": "a: 0"}"#).unwrap();
    assert_eq!((text.media_type(), text.before().as_deref()), ("application/yaml", Some("a: 0")));
    assert_eq!(read(r#"{"text": "a: 1"}"#).unwrap().media_type(), "text/plain");
    let json = read(r#"{"json": {"b": 1.0, "a": 2}, "before": {"a": 1}}"#).unwrap();
    assert_eq!(json.digest(), payload::Digest::compute(r#"{"a":2,"b":1}"#));
    let refused = [
        ("{}", "payload"),
        (r#"{"json": 1, "text": "1"}"#, "payload"),
        (r#"{"json": 1, "mediaType": "text/plain"}"#, "payload.mediaType"),
        (r#"{"text": "1", "mediaType": "yaml"}"#, "payload.mediaType"),
        (r#"{"text": "1", "before": {"a": 1}}"#, "payload.before"),
    ];
    for (body, field) in refused {
        assert_eq!(read(body).unwrap_err().0[0].field, field, "{body}");
    }
}

#[test]
fn payload_digest_excludes_the_current_version_sent_for_comparison() {
    let text = |before: Option<&str>| PayloadBody {
        text: Some("a: 1".to_owned()),
        before: before.map(Into::into),
        ..PayloadBody::default()
    };
    assert_eq!(text(None).check().unwrap().digest(), text(Some("a: 0")).check().unwrap().digest());
}

#[test]
fn payload_size_limit_applies_to_the_unformatted_payload() {
    let json = format!("[{}0]", "0,".repeat(1_100_000));
    let read = |body: &str| serde_json::from_str::<PayloadBody>(body).unwrap().check().map(|_| ());
    assert_eq!(read(&format!(r#"{{"json": {json}, "before": {json}}}"#)), Ok(()), "5.5 MB when it is indented");
    let large = "x".repeat(5 * 1024 * 1024);
    let refused = |body: String| read(&body).unwrap_err().0.into_iter().map(|error| error.field).collect::<Vec<_>>();
    assert_eq!(refused(format!(r#"{{"json": "{large}"}}"#)), ["payload"]);
    assert_eq!(refused(format!(r#"{{"text": "", "before": "{large}x"}}"#)), ["payload.before"]);
}

#[test]
fn payload_can_be_nested_at_most_64_levels_deep() {
    let nested = |levels: usize, wrap: fn(serde_json::Value) -> serde_json::Value| {
        (0..levels).fold(serde_json::Value::Null, |inner, _| wrap(inner))
    };
    let wraps: [fn(serde_json::Value) -> serde_json::Value; 2] =
        [|inner| serde_json::json!([inner]), |inner| serde_json::json!({ "in": inner })];
    for wrap in wraps {
        let payload = |json: serde_json::Value, before: Option<serde_json::Value>| {
            PayloadBody { json: Some(json.into()), before: before.map(Into::into), ..PayloadBody::default() }.check()
        };
        assert!(payload(nested(64, wrap), Some(nested(64, wrap))).is_ok());
        let message = "must not be nested more than 64 levels deep";
        let too_deep = payload(nested(65, wrap), None).unwrap_err();
        assert_eq!(too_deep.message_for("payload.json"), Some(message));
        let before = payload(nested(1, wrap), Some(nested(65, wrap))).unwrap_err();
        assert_eq!(before.message_for("payload.json"), Some(message));
    }
}
