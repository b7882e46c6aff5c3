//! Audit log filters and exports.

use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use serde_json::{Value, json};

use crate::rest::api::{Api, TestAuth, api};

async fn event_kinds(api: &Api, auth: &TestAuth, query: &str) -> Vec<Value> {
    let page = api.get(auth, &format!("/audit-events?limit=200&{query}")).await.expect(200);
    page["items"].as_array().unwrap().iter().map(|event| event["kind"].clone()).collect()
}

#[tokio::test]
async fn events_can_be_filtered_by_resource_and_name_their_resource() {
    let api = api().await;
    let di = api.person("di").await;
    let el = api.person("el").await;
    api.deploy(&el).await;
    assert_eq!(event_kinds(&api, &di, "request=1").await, ["request.approved", "request.opened"]);
    assert_eq!(event_kinds(&api, &di, "project=api&kind=project.created,team.created").await, ["project.created"]);
    assert_eq!(
        event_kinds(&api, &di, "environment=api/production&kind=environment.created").await,
        ["environment.created"]
    );
    assert_eq!(event_kinds(&api, &di, "q=TEAM%20sre").await, ["team.changed", "team.created"]);
    for nothing in
        ["project=nowhere", "environment=api/nowhere", "cluster=nowhere", "request=99", "prominent=true", "q=nowhere"]
    {
        assert!(event_kinds(&api, &di, nothing).await.is_empty(), "{nothing}");
    }
    let created = api.get(&di, "/audit-events?kind=cluster.created").await.expect(200);
    let expected = json!({ "kind": "cluster", "id": api.cast.eu_1 });
    assert_eq!(created["items"][0]["resource"], expected);
}

#[tokio::test]
async fn export_is_a_named_file_and_records_an_audit_event() {
    let api = api().await;
    let di = api.person("di").await;
    let auditor = api.token(&api.cast.di, &["audit.read"]).await;
    let answer = api.get(&auditor, "/audit-events/export?format=csv&kind=team.created&q=sre").await;
    assert_eq!(answer.header(CONTENT_TYPE), "text/csv; charset=utf-8; header=present");
    let name = "attachment; filename=\"countersign-audit-acme-2026-01-07.csv\"";
    assert_eq!(answer.header(CONTENT_DISPOSITION), name);
    let table = answer.expect(200);
    let lines: Vec<_> = table.as_str().unwrap().split("\r\n").collect();
    assert_eq!(lines.len(), 3, "{table}");
    assert!(lines[0].starts_with("sequence,at,actor,actorEmail,token,kind,subject,"), "{table}");
    assert!(lines[1].contains(",Di,di@example.com,,team.created,team SRE,created the team,"), "{table}");
    assert_eq!(lines[2], "");
    let marked = api.get(&auditor, "/audit-events/export?bom=true&kind=team.created&q=sre").await.expect(200);
    assert_eq!(marked.as_str().unwrap().strip_prefix('\u{feff}'), table.as_str(), "the same behind the mark");

    let exported = &api.get(&di, "/audit-events?kind=audit.exported").await.expect(200)["items"][0];
    assert_eq!(exported["token"], "pipeline");
    assert_eq!(exported["detail"]["filter"], "events of the kind “Team created”, containing “sre”");
    assert_eq!(exported["detail"]["format"], "CSV");
}

#[tokio::test]
async fn unauthorized_or_invalid_export_fails_and_records_no_event() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    let reader = api.token(&api.cast.di, &["requests.read"]).await;
    for (who, status) in [(TestAuth::Anonymous, 401), (el, 403), (reader, 403)] {
        assert_eq!(api.get(&who, "/audit-events/export").await.status, status, "{who:?}");
    }
    for query in ["format=xml", "kind=request.opend", "limit=5", "session=none", "format=jsonl&bom=true"] {
        assert_eq!(api.get(&di, &format!("/audit-events/export?{query}")).await.status, 422, "{query}");
    }
    assert!(event_kinds(&api, &di, "kind=audit.exported").await.is_empty());
}
