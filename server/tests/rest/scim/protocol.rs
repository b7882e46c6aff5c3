//! The SCIM protocol: the request formats that Entra ID and Okta document, filters, pagination and errors.

use axum::http::header;
use serde_json::{Value, json};

use super::{ScimFixture, scim};
use crate::rest::api::{ApiResponse, id};

const ENTERPRISE_SCHEMA: &str = "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User";

async fn get_with_filter(scim: &ScimFixture, path: &str, filter: &str) -> ApiResponse {
    scim.get(&format!("{path}filter={}", form_urlencoded::byte_serialize(filter.as_bytes()).collect::<String>())).await
}

fn user_names(list: &Value) -> Vec<&str> {
    list["Resources"].as_array().unwrap().iter().map(|user| user["userName"].as_str().unwrap()).collect()
}

#[tokio::test]
async fn entra_id_requests_work_with_and_without_the_compliance_flag() {
    let scim = scim().await;
    let body = json!({
        "externalId": "fberg", "userName": "fberg@example.com", "active": "True", "meta": { "resourceType": "User" },
        "name": { "familyName": "Berg", "givenName": "Fi" }, "roles": [], "title": null, ENTERPRISE_SCHEMA: { "department": "IT" }
    });
    let user = id(&scim.send("POST", "/Users?aadOptscim062020", body).await.expect(201));
    let operations = json!([
        { "op": "Add", "path": "emails[type eq \"work\"].value", "value": "f@example.com" },
        { "op": "Replace", "path": "emails[type eq \"work\"].value", "value": "fi@example.com" },
        { "op": "Replace", "path": "name.familyName", "value": "Lund" },
        { "op": "Add", "path": "addresses[type eq \"work\"].country", "value": "NO" },
        { "op": "Add", "path": format!("{ENTERPRISE_SCHEMA}:manager"), "value": "17" },
        { "op": "replace", "value": { "name.givenName": "Fiona", format!("{ENTERPRISE_SCHEMA}:employeeNumber"): "4" } },
    ]);
    let changed = scim.patch(&format!("/Users/{user}"), operations).await.expect(200);
    assert_eq!(changed["emails"], json!([{ "type": "work", "value": "fi@example.com" }]));
    assert_eq!(scim.member("fi@example.com").await["name"], "Fiona Lund");

    let group = scim.create_group("SRE", &[&user]).await;
    let filter = format!("id eq \"{}\" and members eq \"{user}\"", group.trim_start_matches("/Groups/"));
    for filter in ["displayName eq \"sre\"", &filter] {
        let found = get_with_filter(&scim, "/Groups?excludedAttributes=members&", filter).await.expect(200);
        assert_eq!(
            (&found["Resources"][0]["displayName"], found["Resources"][0].get("members")),
            (&json!("SRE"), None)
        );
    }
    assert_eq!(scim.set(&user, "active", "False").await.expect(200)["active"], false);
    assert_eq!(scim.member("fi@example.com").await["active"], false);
}

#[tokio::test]
async fn okta_requests_work_and_the_password_is_discarded() {
    let scim = scim().await;
    let body = json!({
        "userName": "fi", "displayName": "Fi Berg", "locale": "en-US", "externalId": "00u17", "groups": [], "active": true,
        "emails": [{ "value": "fi@home.example" }, { "primary": true, "value": "fi@example.com", "type": "work" }],
        "password": "correct horse"
    });
    let answer = scim.send("POST", "/Users", body.clone()).await;
    assert_eq!(answer.body["meta"]["location"], answer.header(header::LOCATION));
    let mut user = answer.expect(201);
    assert!(!user.to_string().contains("horse"));
    assert_eq!(scim.send("POST", "/Users", body).await.expect(409)["scimType"], "uniqueness");

    let path = format!("/Users/{}", id(&user));
    user["displayName"] = json!("Fi Lund");
    assert_eq!(scim.send("PUT", &path, user.clone()).await.expect(200), user);
    scim.patch(&path, json!([{ "op": "replace", "value": { "active": false } }])).await.expect(200);
    let member = scim.member("fi@example.com").await;
    assert_eq!((&member["name"], &member["active"]), (&json!("Fi Lund"), &json!(false)));
}

#[tokio::test]
async fn lists_are_filtered_and_paged() {
    let scim = scim().await;
    for (name, external, kind) in [("fi", "A", "work"), ("gus", "a", "home"), ("Åse \"]\"", "", "work")] {
        let emails = json!([{ "type": kind, "value": format!("{}@example.com", name.len()) }]);
        let user = json!({ "USERNAME": name, "externalId": external, "emails": emails, "active": kind == "work" });
        scim.send("POST", "/Users", user).await.expect(201);
    }
    let cases: &[(&str, &[&str])] = &[
        (r#"username EQ "FI""#, &["fi"]),
        (r#"urn:ietf:params:scim:schemas:core:2.0:User:userName eq "åse \"]\"""#, &["Åse \"]\""]),
        (r#"externalId eq "a""#, &["gus"]),
        (r#"externalId eq "\u0000""#, &[]),
        (r#"externalId eq """#, &[]),
        ("not (externalId pr)", &["Åse \"]\""]),
        (r#"emails[type eq "work"].value eq "2@example.com""#, &["fi"]),
        (r#"emails[type eq "home" and value sw "3"]"#, &["gus"]),
        (r#"userName eq "fi" or userName co "s" and active eq false"#, &["fi", "gus"]),
        (r#"(userName eq "fi" or userName co "s") and active eq false"#, &["gus"]),
        (r#"meta.created gt "2020-01-01T01:00:00+01:00" and userName ew "I""#, &["fi"]),
        (r#"title eq "Boss""#, &[]),
    ];
    for (filter, found) in cases {
        assert_eq!(user_names(&get_with_filter(&scim, "/Users?", filter).await.expect(200)), *found, "{filter}");
    }
    for filter in ["userName", "userName eq", "userName eq \"fi", "userName eq 'fi'", "(active pr", &"(".repeat(5000)] {
        assert_eq!(
            get_with_filter(&scim, "/Users?", filter).await.expect(400)["scimType"],
            "invalidFilter",
            "{filter}"
        );
    }
    for (query, found) in [("startIndex=2&count=1", &["gus"][..]), ("startIndex=-1&count=1", &["fi"]), ("count=0", &[])]
    {
        let page = scim.get(&format!("/Users?{query}")).await.expect(200);
        assert_eq!((user_names(&page).as_slice(), &page["totalResults"]), (found, &json!(3)), "{query}");
    }
    let first = scim.get("/Users?attributes=emails.type").await.expect(200)["Resources"][0].clone();
    assert_eq!((&first["emails"], first.get("userName")), (&json!([{ "type": "work" }]), None));
}

#[tokio::test]
async fn patch_with_an_invalid_operation_changes_nothing_and_explains_why() {
    let scim = scim().await;
    let path = format!("/Users/{}", scim.create_user("fi@example.com").await);
    let before = scim.get(&path).await.expect(200);
    for (wrong, kind, says) in [
        (json!({ "op": "move" }), "invalidSyntax", "op must be add, replace or remove"),
        (json!({ "op": "remove" }), "noTarget", "path is required to remove something"),
        (json!({ "op": "remove", "path": "userName" }), "mutability", "userName is required, so it can't be removed"),
        (json!({ "op": "remove", "path": "emails[type pr" }), "invalidPath", "path needs ] at its end"),
        (json!({ "op": "add", "path": "active", "value": "no" }), "invalidValue", "active must be true or false"),
        (
            json!({ "op": "add", "path": "emails[type pr].value", "value": "x" }),
            "noTarget",
            "path matches none of the emails",
        ),
    ] {
        let refused =
            scim.patch(&path, json!([{ "op": "add", "path": "displayName", "value": "Fi" }, wrong])).await.expect(400);
        assert_eq!((refused["scimType"].as_str(), refused["detail"].as_str()), (Some(kind), Some(says)));
    }
    assert_eq!(scim.get(&path).await.expect(200), before);
    assert_eq!(scim.get("/Users/unknown").await.expect(404)["status"], "404");
    scim.get("/Robots").await.expect(404);
    scim.delete("/Schemas").await.expect(405);
    scim.send("POST", "/Users", json!([])).await.expect(400);
}

#[tokio::test]
async fn long_filters_and_lists_of_attributes_are_refused() {
    let scim = scim().await;
    for (field, value, says) in [
        ("filter", json!(format!("userName co \"{}\"", "a".repeat(17_000))), "longer than 16 KiB"),
        ("attributes", json!(vec!["userName"; 201]), "at most 200 attributes"),
    ] {
        let refused = scim.send("POST", "/Users/.search", json!({ field: value })).await.expect(400);
        assert!(refused["detail"].to_string().contains(says), "{refused}");
    }
}
