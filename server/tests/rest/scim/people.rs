//! Creating, updating, deactivating and deleting users through SCIM.

use serde_json::{Value, json};

use super::{create_scim_token, scim};
use crate::rest::api::{TestAuth, id};
use crate::rest::examples::simple_policy;
use crate::world::{PASSWORD, link_secret};

const FI_EMAIL: &str = "fi@example.com";
const BO_EMAIL: &str = "bo@example.com";

#[tokio::test]
async fn new_user_becomes_a_member_who_can_only_log_in_with_the_provider() {
    let scim = scim().await;
    let body = json!({ "userName": "Fi@Example.com", "name": { "givenName": "Fi\u{a0}", "familyName": "Ødegård" } });
    scim.send("POST", "/Users", body).await.expect(201);
    assert_eq!(scim.member_names_in(FI_EMAIL, "orgRoles").await, ["member"]);
    assert!(scim.audit_log().await.contains("Okta gave Fi Ødegård access"));
    assert_eq!(scim.log_in("fi", FI_EMAIL, &[]).await.unwrap().organization, scim.api.cast.organization);
    let refused = scim.patch_member_as_owner(FI_EMAIL, json!({ "name": "Fiona" })).await.expect(422);
    assert_eq!(refused["errors"][0]["message"], "can't change, because Okta manages it. Change it there");
}

#[tokio::test]
async fn deactivation_ends_sessions_tokens_break_glass_delegations_and_approvals() {
    let scim = scim().await;
    let (api, di) = (&scim.api, &scim.di);
    scim.patch_member_as_owner(BO_EMAIL, json!({ "orgRoles": ["owner"] })).await.expect(200);
    let (bo, el, token) =
        (api.person("bo").await, api.person("el").await, api.token(&api.cast.bo, &["requests.read"]).await);
    api.bind_policy(di, simple_policy("Light")).await;
    let request = api.deploy(&el).await;
    let path = format!("/requests/{}", id(&request));
    assert_eq!(api.approve(&bo, &id(&request)).await["state"], "approved");
    let session = json!({
        "reason": "The disk is full", "actions": ["release.deploy"], "scope": { "organization": true },
        "minutes": 60, "understood": true
    });
    let session = id(&api.post(&bo, "/break-glass-sessions", session).await.expect(201)["session"]);
    let away = json!({ "delegate": "Cy", "firstDay": "2026-01-08", "lastDay": "2026-01-09" });
    api.post(&bo, "/delegations", away).await.expect(201);

    let user = scim.create_user(BO_EMAIL).await;
    api.get(&bo, &path).await.expect(200);
    scim.set(&user, "active", false).await.expect(200);
    let claim = api.post(&el, &format!("{path}/claim"), json!({ "payloadDigest": request["payload"]["digest"] })).await;
    assert!(claim.status >= 400, "{claim:?}");
    assert_eq!(api.get(di, &path).await.expect(200)["state"], "pending");
    let session = api.get(di, &format!("/break-glass-sessions/{session}")).await.expect(200);
    assert_eq!(session["state"], "ended");
    assert_eq!(api.get(di, "/delegations").await.expect(200)["items"], json!([]));
    assert_eq!(
        scim.patch_member_as_owner(BO_EMAIL, json!({ "active": true })).await.expect(422)["errors"][0]["field"],
        "active"
    );

    // Reactivation restores neither sessions and tokens nor the owner role.
    scim.set(&user, "active", true).await.expect(200);
    assert_eq!(scim.member(BO_EMAIL).await["active"], true);
    assert_eq!(scim.member_names_in(BO_EMAIL, "orgRoles").await, ["member"]);
    api.get(&bo, &path).await.expect(401);
    api.get(&token, &path).await.expect(401);
}

#[tokio::test]
async fn a_deleted_user_is_deactivated_and_can_come_back_as_the_same_member() {
    let scim = scim().await;
    let path = format!("/Users/{}", scim.create_user(BO_EMAIL).await);
    scim.delete(&path).await.expect(204);
    scim.get(&path).await.expect(404);
    assert_eq!(scim.member(BO_EMAIL).await["active"], false);
    scim.create_user(BO_EMAIL).await;
    let member = scim.member(BO_EMAIL).await;
    assert_eq!((id(&member), &member["active"]), (scim.api.cast.bo.member.to_string(), &json!(true)));
}

#[tokio::test]
async fn only_a_change_from_inactive_to_active_reactivates_a_member() {
    let scim = scim().await;
    scim.delete(&format!("/Users/{}", scim.create_user(BO_EMAIL).await)).await.expect(204);
    scim.patch_member_as_owner(BO_EMAIL, json!({ "active": true })).await.expect(200);
    scim.patch_member_as_owner(BO_EMAIL, json!({ "active": false })).await.expect(200);
    scim.create_user(BO_EMAIL).await;
    assert_eq!(scim.member(BO_EMAIL).await["active"], false);

    let user = scim.create_user(FI_EMAIL).await;
    let path = format!("/Users/{user}");
    scim.patch_member_as_owner(FI_EMAIL, json!({ "active": false })).await.expect(200);
    scim.send("PUT", &path, json!({ "userName": FI_EMAIL, "active": true })).await.expect(200);
    assert!(scim.log_in("fi", FI_EMAIL, &[]).await.is_err());
    scim.set(&user, "active", false).await.expect(200);
    assert_eq!(scim.send("PUT", &path, json!({ "userName": FI_EMAIL })).await.expect(200)["active"], false);
    scim.patch(&path, json!([{ "op": "remove", "path": "active" }])).await.expect(200);
    assert_eq!(scim.member(FI_EMAIL).await["active"], false);
}

#[tokio::test]
async fn invalid_address_change_does_not_block_deactivation() {
    let scim = scim().await;
    for (email, changed) in
        [(BO_EMAIL, "x@left.example"), (FI_EMAIL, "x@left.example"), ("cy@example.com", "deleted-17")]
    {
        let path = format!("/Users/{}", scim.create_user(email).await);
        scim.send("PUT", &path, json!({ "userName": changed })).await.expect(400);
        for _ in 0..2 {
            scim.send("PUT", &path, json!({ "userName": changed, "active": false })).await.expect(200);
        }
        assert_eq!(scim.member(email).await["active"], false);
    }
}

#[tokio::test]
async fn the_last_owner_stays_but_loses_sessions_and_tokens() {
    let scim = scim().await;
    let api = &scim.api;
    let token = api.token(&api.cast.di, &["requests.read"]).await;
    api.get(&token, "/requests").await.expect(200);
    let user = scim.create_user("di@example.com").await;
    let refused = scim.set(&user, "active", false).await.expect(400);
    assert!(refused["detail"].as_str().unwrap().contains("Di is the last active owner"), "{refused}");
    api.get(&scim.di, "/requests").await.expect(401);
    api.get(&token, "/requests").await.expect(401);
    assert!(scim.audit_log().await.contains("Okta logged Di out, but couldn't deactivate the last active owner"));
    scim.delete(&format!("/Users/{user}")).await.expect(400);
    assert_eq!(scim.get(&format!("/Users/{user}")).await.expect(200)["active"], true);
}

#[tokio::test]
async fn member_cannot_be_erased_while_active_at_the_provider() {
    let scim = scim().await;
    let user = scim.create_user(BO_EMAIL).await;
    scim.patch_member_as_owner(BO_EMAIL, json!({ "active": false })).await.expect(200);
    let path = format!("/members/{}/erasure", id(&scim.member(BO_EMAIL).await));
    let erase = || scim.api.post(&scim.di, &path, json!({ "memberName": "Bo", "reason": "They asked" }));
    let refused = erase().await.expect(409);
    assert!(refused.to_string().contains("Bo is still active at Okta"), "{refused}");
    scim.set(&user, "active", false).await.expect(200);
    erase().await.expect(200);
}

#[tokio::test]
async fn inactive_user_cannot_join_through_an_email_domain_rule() {
    let scim = scim().await;
    scim.put_sso_rules("", &json!({ "joining": [{ "domain": "example.com", "orgRole": "member" }] })).await.expect(200);
    let user = id(&scim.send("POST", "/Users", json!({ "userName": FI_EMAIL, "active": false })).await.expect(201));
    assert!(scim.log_in("fi", FI_EMAIL, &[]).await.is_err());
    assert_eq!(scim.member(FI_EMAIL).await, Value::Null);
    scim.set(&user, "active", true).await.expect(200);
    scim.log_in("fi", FI_EMAIL, &[]).await.unwrap();
}

#[tokio::test]
async fn after_the_first_login_an_email_change_waits_for_the_next_provider_login() {
    let scim = scim().await;
    let user = scim.create_user("typo@example.com").await;
    scim.set(&user, "userName", FI_EMAIL).await.expect(200);
    let first = scim.log_in("fi", FI_EMAIL, &[]).await.unwrap();

    let new = "fiona@example.com";
    scim.set(&user, "userName", new).await.expect(200);
    assert_eq!(scim.member(new).await, Value::Null);
    assert!(scim.log_in("someone else", new, &[]).await.is_err());
    assert_eq!(scim.log_in("fi", new, &[]).await.unwrap(), first);
    assert_eq!(scim.member(new).await["email"], new);

    // Erasure removes all of the member's past names and addresses.
    scim.set(&user, "displayName", "Fiona Berg").await.expect(200);
    scim.set(&user, "active", false).await.expect(200);
    let erasure = format!("/members/{}/erasure", id(&scim.member(new).await));
    scim.api.post(&scim.di, &erasure, json!({ "memberName": "Fiona Berg", "reason": "They asked" })).await.expect(200);
    let log = scim.audit_log().await;
    assert!(["typo", FI_EMAIL, new, "Berg"].iter().all(|word| !log.contains(word)), "{log}");
    scim.get(&format!("/Users/{user}")).await.expect(404);
}

#[tokio::test]
async fn scim_token_cannot_access_another_organization() {
    let mut scim = scim().await;
    let email = "zoe@other.example";
    scim.api.world.other_owner().await;
    scim.api.world.verify_email(email).await;
    let zoe = scim.api.person(email).await;
    let user = scim.create_user(email).await;
    let group = scim.create_group("sre", &[&user]).await;
    assert_eq!(scim.member(email).await, Value::Null);
    scim.log_in("zoe", email, &[]).await.unwrap();
    assert_eq!(scim.member(email).await["active"], true);
    scim.set(&user, "active", false).await.expect(200);

    scim.token = create_scim_token(&scim.api, &zoe).await;
    for path in [format!("/Users/{user}"), group] {
        scim.get(&path).await.expect(404);
        scim.patch(&path, json!([])).await.expect(404);
        scim.delete(&path).await.expect(404);
    }
    assert_eq!(scim.send("POST", "/.search", json!({})).await.expect(200)["totalResults"], 0);
    assert_eq!(scim.get(&scim.create_group("sre", &[&user]).await).await.expect(200)["members"], json!([]));
}

#[tokio::test]
async fn only_owners_can_rotate_and_revoke_the_scim_token() {
    let mut scim = scim().await;
    scim.create_user(FI_EMAIL).await;
    scim.patch_member_as_owner(BO_EMAIL, json!({ "orgRoles": ["admin"] })).await.expect(200);
    let (api, path) = (&scim.api, "/single-sign-on/scim");
    for who in [api.person("bo").await, api.token(&api.cast.di, &["directory.manage"]).await] {
        api.post(&who, path, json!({ "orgRole": "member" })).await.expect(403);
        api.delete(&who, path).await.expect(403);
    }
    api.post(&scim.di, path, json!({ "orgRole": "owner" })).await.expect(422);
    api.get(&TestAuth::Token(scim.token.clone()), "/members").await.expect(401);

    let new = create_scim_token(api, &scim.di).await;
    scim.get("/Users").await.expect(401);
    scim.token = new;
    assert_eq!(scim.get("/Users").await.expect(200)["totalResults"], 1);
    scim.api.delete(&scim.di, path).await.expect(204);
    scim.get("/Users").await.expect(401);
    assert_eq!(scim.member(FI_EMAIL).await["active"], true);
}

#[tokio::test]
async fn concurrent_creation_of_the_same_user_succeeds_once() {
    let scim = scim().await;
    let create = || scim.send("POST", "/Users", json!({ "userName": FI_EMAIL }));
    let (one, other) = tokio::join!(create(), create());
    assert_eq!((one.status.min(other.status), one.status.max(other.status)), (201, 409));
}

#[tokio::test]
async fn invitation_does_not_bypass_deactivation_at_the_provider() {
    let scim = scim().await;
    let (api, email) = (&scim.api, "zoe@other.example");
    api.world.other_owner().await;
    let invite = || api.post(&scim.di, "/invitations", json!({ "email": email }));
    invite().await.expect(201);
    let user = scim.create_user(email).await;
    scim.send("PUT", &format!("/Users/{user}"), json!({ "userName": FI_EMAIL, "active": false })).await.expect(200);
    assert_eq!(api.get(&scim.di, "/invitations").await.expect(200)["items"], json!([]));

    let path = format!("/invitations/{}/acceptance", link_secret(invite().await.expect(201)["url"].as_str().unwrap()));
    let accept = || api.post(&TestAuth::Anonymous, &path, json!({ "name": "Zoe", "password": PASSWORD }));
    accept().await.expect(409);
    scim.set(&user, "active", true).await.expect(200);
    accept().await.expect(201);
    scim.send("PUT", &format!("/Users/{user}"), json!({ "userName": FI_EMAIL, "active": false })).await.expect(200);
    assert_eq!(scim.member(email).await["active"], false);
}

#[tokio::test]
async fn corrected_address_matches_the_real_member_but_never_transfers_an_owner() {
    let scim = scim().await;
    let user = scim.create_user("typo@example.com").await;
    scim.set(&user, "userName", BO_EMAIL).await.expect(200);
    assert_eq!(scim.member("typo@example.com").await["active"], false);
    scim.set(&user, "active", false).await.expect(200);
    assert_eq!(scim.member(BO_EMAIL).await["active"], false);

    let user = scim.create_user(FI_EMAIL).await;
    scim.patch_member_as_owner(FI_EMAIL, json!({ "orgRoles": ["owner"] })).await.expect(200);
    scim.set(&user, "userName", "gus@example.com").await.expect(200);
    assert!(scim.log_in("gus", "gus@example.com", &[]).await.is_err());
}

#[tokio::test]
async fn a_member_is_also_found_by_their_address_at_the_provider() {
    let scim = scim().await;
    scim.api.world.verify_email(BO_EMAIL).await;
    for email in [BO_EMAIL, "robert@example.com"] {
        scim.log_in("bo", email, &[]).await.unwrap();
    }
    scim.set(&scim.create_user("robert@example.com").await, "active", false).await.expect(200);
    assert_eq!(scim.member(BO_EMAIL).await["active"], false);
}
