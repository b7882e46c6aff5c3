//! The issuer's routes, a claim with a token, and the pages about both.

use super::acme::{Installation, acme, acme_with, deployment, merged, one_approval};
use crate::site::config;
use axum::http::header;
use axum_test::TestServer;
use serde_json::{Value, json};
use server::commands::load_issuer;
use server::router::router;

const KEY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../service/tests/requests/credentials/first.pem");

async fn issuing_acme() -> (Installation, String) {
    let acme =
        acme_with(&["--issuer-key-file", KEY, "--issuer-url", "https://keys.example/", "--issuer-minutes", "15"]).await;
    let account = json!({ "name": "Deployments", "scopes": ["requests.open", "requests.read", "requests.claim"] });
    let account = acme.create("/service-accounts", account).await;
    (acme, account)
}

fn anonymous(acme: &Installation) -> TestServer {
    TestServer::new(router(acme.site.state.clone()))
}

#[tokio::test]
async fn documents_need_no_login_and_ignore_the_host() {
    let (acme, _) = issuing_acme().await;
    let path = format!("/issuers/{}", acme.rest.get("/organization").await["id"].as_str().unwrap());
    let issuer = format!("https://keys.example{path}");
    assert_eq!(acme.rest.get("/issuer").await, json!({ "issuer": issuer, "minutes": 15 }));

    let client = anonymous(&acme);
    let discovery =
        client.get(&format!("{path}/.well-known/openid-configuration")).add_header(header::HOST, "other.example");
    let mut discovery: Value = discovery.await.json();
    assert!(discovery["claims_supported"].take().as_array().unwrap().contains(&json!("starter_verified")));
    let expected = json!({
        "issuer": issuer, "jwks_uri": format!("{issuer}/jwks.json"), "claims_supported": null,
        "response_types_supported": ["id_token"], "subject_types_supported": ["public"],
        "id_token_signing_alg_values_supported": ["RS256"],
    });
    assert_eq!(discovery, expected);
    assert_eq!(client.get(&format!("{path}/jwks.json")).await.json::<Value>()["keys"][0]["alg"], "RS256");
    client.get("/issuers/acme/jwks.json").await.assert_status_not_found();
}

#[tokio::test]
async fn server_without_a_key_has_no_issuer_and_says_how_to_get_one() {
    let acme = acme().await;
    let id = acme.create("/service-accounts", json!({ "name": "Deployments", "scopes": ["requests.open"] })).await;
    assert_eq!(acme.rest.call(axum::http::Method::GET, "/issuer", None).await.0, 404);
    anonymous(&acme).get(&format!("/issuers/{id}/jwks.json")).await.assert_status_not_found();
    let owner = acme.owner().await;
    owner.open(&format!("/settings/service-accounts/{id}")).await;
    owner.card("Credentials after approval").assert_contains("This server issues no tokens yet. Give it a key.");
}

#[test]
fn unusable_key_stops_the_start_and_a_drill_has_no_issuer() {
    let error = |file: &str| load_issuer(&config(&["--issuer-key-file", file])).unwrap_err().to_string();
    assert!(
        error("/no/such.pem").starts_with("COUNTERSIGN_ISSUER_KEY_FILE (/no/such.pem) can't be used: No such file")
    );
    assert!(error(&KEY.replace("first", "weak")).contains("key 1 isn't an RSA key of 2,048"));
    assert!(load_issuer(&config(&["--issuer-key-file", KEY, "--drill"])).unwrap().is_none());
}

#[tokio::test]
async fn only_a_claim_with_audiences_has_credentials_and_the_page_names_them() {
    let (acme, account) = issuing_acme().await;
    acme.create_api_project().await;
    let token = acme.rest.post(&format!("/service-accounts/{account}/tokens"), json!({ "name": "ci" })).await;
    let secret = token["secret"].as_str().unwrap();
    let job = acme.rest_with(secret);
    assert_eq!(job.get("/session").await["serviceAccount"], true);
    assert_eq!(acme.rest.get("/session").await.get("serviceAccount"), None);
    let claim = async |extra: Value| {
        let request = job.post("/requests", deployment()).await;
        let id = request["id"].as_str().unwrap().to_owned();
        let body = merged(json!({ "payloadDigest": request["payload"]["digest"] }), extra);
        let call = anonymous(&acme).post(&format!("/api/v1/requests/{id}/claim")).authorization_bearer(secret);
        (id, call.json(&body).await)
    };

    let (_, plain) = claim(json!({})).await;
    assert_eq!(Vec::from_iter(plain.json::<Value>().as_object().unwrap().keys()), ["claimId"]);
    let (id, with_token) = claim(json!({ "audiences": ["vault"] })).await;
    with_token.assert_header(header::CACHE_CONTROL, "no-store");
    let credential = with_token.json::<Value>()["credentials"][0].clone();
    let shown = job.get(&format!("/requests/{id}")).await;
    assert_eq!(shown["credentials"]["expiresAt"], credential["expiresAt"]);
    assert!(!shown.to_string().contains(credential["token"].as_str().unwrap()));

    let owner = acme.owner().await;
    owner.open(&format!("/approvals/{id}")).await;
    owner.find("#details").assert_contains("Countersign issued an unreviewed token for vault. Valid until");
    owner.find("#details").assert_contains(credential["subject"].as_str().unwrap());
}

#[tokio::test]
async fn page_gives_the_trust_for_the_chosen_target_and_warns_of_gaps() {
    let (acme, account) = issuing_acme().await;
    let owner = acme.owner().await;
    owner.open(&format!("/settings/service-accounts/{account}")).await;
    owner.follow("Set up trust settings").await;
    owner.assert_contains("This action has no target yet.");

    let api = acme.create_api_project().await;
    let actions = json!({ "actions": ["release.deploy", "promotion.execute", "rollback.execute"] });
    acme.bind(merged(one_approval(), actions), json!({ "environment": "api/production" })).await;
    owner.reload().await;
    owner.assert_lacks("Some jobs won't get access");
    for (system, step) in [("AWS", 2), ("Google Cloud", 2), ("Azure", 1), ("Vault", 2), ("Kubernetes", 2)] {
        owner.expand(system);
        let text = owner.find(&format!("pre[aria-label='{system}, step {step}']")).text();
        assert_eq!(text.matches(&format!(":{}:{account}:", api.production)).count(), 6, "{text}");
        assert!(!text.contains("unreviewed") && !text.contains('*'), "{text}");
    }
    // With a token, it wins over the job's key. Without one, as in an emergency, the key stays.
    let login = owner.find("pre[aria-label='AWS, step 4']").html();
    let login = login[login.find("if [").unwrap()..login.rfind("fi").unwrap() + 2].to_owned();
    for (token_file, expected) in [("token", "role\n"), ("", "key\n")] {
        let script = format!("{login}\necho ${{AWS_ACCESS_KEY_ID:-}}${{AWS_ROLE_ARN:+role}}");
        let variables = [("AWS_WEB_IDENTITY_TOKEN_FILE", token_file), ("AWS_ACCESS_KEY_ID", "key"), ("ACCOUNT", "1")];
        let output = std::process::Command::new("/bin/sh").args(["-c", &script]).env_clear().envs(variables).output();
        assert_eq!(String::from_utf8(output.unwrap().stdout).unwrap(), expected);
    }
    owner.save_for_axe();

    owner.select("Target", "api / staging");
    owner.press("Update").await;
    owner.assert_contains("Some jobs won't get access");
    owner.assert_contains(&format!("break_glass:{}:{account}:rollback.execute", api.staging));
    owner.save_for_axe();
    assert_eq!(acme.join("Bo").await.try_open(&owner.path()).await, 403);
}

#[tokio::test]
async fn page_warns_of_an_action_that_is_too_long_for_google() {
    let (acme, account) = issuing_acme().await;
    acme.create_api_project().await;
    let owner = acme.owner().await;
    for (length, is_too_long) in [(41, false), (42, true)] {
        let key = format!("db.{}", "a".repeat(length - 3));
        acme.rest
            .post("/actions", json!({ "key": key, "name": format!("Migrate {length}"), "targets": ["environment"] }))
            .await;
        owner.open(&format!("/settings/service-accounts/{account}/credentials?action={key}")).await;
        owner.expand("Google Cloud");
        assert_eq!(owner.main().text().contains("Google refuses these subjects"), is_too_long);
    }
}

#[tokio::test]
async fn action_has_a_trust_for_people_and_their_access_shows() {
    let (acme, _) = issuing_acme().await;
    let api = acme.create_api_project().await;
    acme.rest.post("/actions", json!({ "key": "database.read", "name": "Read", "targets": ["environment"] })).await;
    let owner = acme.owner().await;
    owner.open("/settings/actions/database.read").await;
    owner.follow("Set up trust settings").await;
    owner.assert_contains("Some requests will be refused");
    let policy = merged(one_approval(), json!({ "actions": ["database.read"] }));
    acme.bind(policy, json!({ "environment": "api/production" })).await;
    owner.reload().await;
    owner.assert_lacks("Some requests will be refused");
    let role = || {
        owner.expand("Vault");
        owner.find("pre[aria-label='Vault, step 2']").text()
    };
    let text = role();
    assert!(text.contains(&format!("person_approved:{}:people:database.read", api.production)), "{text}");
    assert!(text.contains(r#""user_claim": "member""#) && !text.contains("break_glass"), "{text}");
    owner.check("Trust break-glass, too");
    owner.press("Update").await;
    assert!(role().contains("person_break_glass:"));
    owner.save_for_axe();

    let bo = acme.join("Bo").await;
    let access = json!({ "actions": ["database.read"], "minutes": 30, "audiences": ["vault"] });
    let payload = json!({ "mediaType": governance::request::ACCESS_MEDIA_TYPE, "text": access.to_string() });
    let body = json!({ "action": "database.read", "target": { "environment": "api/production" }, "payload": payload });
    let request = bo.rest().post("/requests", body).await;
    let id = request["id"].as_str().unwrap();
    owner.rest().post(&format!("/requests/{id}/comments"), json!({ "comment": "Which **table**?" })).await;
    assert_eq!(bo.rest().get(&format!("/requests/{id}/discussion")).await["latestComment"]["text"], "Which table?");
    owner.rest().post(&format!("/requests/{id}/reviews"), json!({ "verdict": "approve" })).await;
    bo.open(&format!("/approvals/{id}")).await;
    bo.assert_contains("countersign run --access 30m --action database.read --project api --environment production");
    bo.assert_contains("--credential VAULT_JWT_FILE=vault -- bash");
    bo.rest().post(&format!("/requests/{id}/claim"), json!({ "payloadDigest": request["payload"]["digest"] })).await;
    assert_eq!(
        bo.rest().post(&format!("/requests/{id}/tokens"), json!({})).await["credentials"][0]["audience"],
        "vault"
    );
    owner.open(&format!("/approvals/{id}")).await;
    owner.assert_contains("Countersign issues Bo tokens for Read at vault until");
    owner.press("End access").await;
    owner.assert_contains("Countersign issued Bo tokens for Read at vault until");
    owner.assert_contains("A login there can last longer.");
    owner.open("/audit/report").await;
    owner.assert_contains("Countersign issued these people tokens for another system. A login there can last longer");
    let shown = bo.rest().get(&format!("/requests/{id}")).await;
    assert!(shown["role"]["review"] == "person_approved" && shown.get("credentials").is_none(), "{shown}");
    bo.rest().delete("/session").await;
    assert_eq!(
        bo.rest().call(axum::http::Method::POST, &format!("/requests/{id}/tokens"), Some(json!({}))).await.0,
        401
    );
}

#[tokio::test]
async fn text_of_a_payload_hides_its_secrets_also_in_a_diff() {
    let acme = acme().await;
    acme.create_api_project().await;
    let mut body = deployment();
    body["payload"] = json!({ "mediaType": "application/yaml", "text": "replicas: 3\npassword: made-up-2\n", "before": "replicas: 2\npassword: made-up-1\n" });
    let id = acme.create("/requests", body).await;
    let whole = acme.rest.get(&format!("/requests/{id}/text")).await;
    let diff = acme.rest.get(&format!("/requests/{id}/text?diff=true")).await;
    assert!(whole["text"].as_str().unwrap().starts_with("replicas: 3\n") && whole["isDiff"] == false, "{whole}");
    assert!(diff["text"].as_str().unwrap().contains("-replicas: 2\n") && diff["isDiff"] == true, "{diff}");
    assert!(!format!("{whole}{diff}").contains("made-up"), "{whole}{diff}");
}
