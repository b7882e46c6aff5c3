//! A provider's user stays a single member, even when their email addresses change.

use serde_json::{Value, json};

use super::{ScimFixture, scim};
use crate::rest::api::{ApiResponse, TestAuth, id};
use crate::rest::examples::simple_policy;
use crate::world::{PASSWORD, error_text, link_secret};

/// The address that Bo, a member with a password, has before the provider changes it.
const OLD_EMAIL: &str = "bo@example.com";
const NEW_EMAIL: &str = "robert@example.com";

impl ScimFixture {
    async fn invite(&self, email: &str) -> ApiResponse {
        self.api.post(&self.di, "/invitations", json!({ "email": email })).await
    }

    async fn accept(&self, invitation: &Value) -> ApiResponse {
        let path = format!("/invitations/{}/acceptance", link_secret(invitation["url"].as_str().unwrap()));
        self.api.post(&TestAuth::Anonymous, &path, json!({ "name": "Robert", "password": PASSWORD })).await
    }

    /// Returns whether the members with the old and the new address are active.
    async fn active_flags(&self) -> [Option<bool>; 2] {
        [self.member(OLD_EMAIL).await["active"].as_bool(), self.member(NEW_EMAIL).await["active"].as_bool()]
    }
}

#[tokio::test]
async fn a_new_address_at_the_provider_makes_no_second_member() {
    let scim = scim().await;
    scim.put_sso_rules("", &json!({ "joining": [{ "domain": "example.com", "orgRole": "member" }] })).await.expect(200);
    let earlier = scim.invite(NEW_EMAIL).await.expect(201);
    let user = scim.create_user(OLD_EMAIL).await;
    scim.set(&user, "userName", NEW_EMAIL).await.expect(200);

    let advice = error_text(scim.log_in("bo", NEW_EMAIL, &[]).await);
    assert!(advice.contains("in your account") && !advice.contains("invitation"), "{advice}");
    scim.accept(&earlier).await.expect(409);
    scim.api.delete(&scim.di, &format!("/invitations/{}", id(&earlier["invitation"]))).await.expect(204);
    let refused = scim.invite(NEW_EMAIL).await.expect(422);
    assert!(refused["errors"][0]["message"].as_str().unwrap().contains("is another address of Bo"), "{refused}");
    assert_eq!(scim.active_flags().await, [Some(true), None]);
}

#[tokio::test]
async fn invitation_to_a_members_provider_address_is_refused() {
    let scim = scim().await;
    let emails = json!([{ "value": "cy@example.com", "primary": true }, { "value": "Cyril@Home.example" }]);
    scim.send("POST", "/Users", json!({ "userName": "c.y@example.com", "emails": emails })).await.expect(201);
    scim.api.world.verify_email(OLD_EMAIL).await;
    for email in [OLD_EMAIL, NEW_EMAIL] {
        scim.log_in("bo", email, &[]).await.unwrap();
    }
    for email in [NEW_EMAIL, "c.y@example.com", "cyril@home.example"] {
        scim.invite(email).await.expect(422);
    }
    scim.invite("y@example.com").await.expect(201);
}

#[tokio::test]
async fn deactivation_applies_to_every_member_with_one_of_the_users_addresses() {
    let scim = scim().await;
    scim.accept(&scim.invite(NEW_EMAIL).await.expect(201)).await.expect(201);
    let (robert, path) = (scim.api.person(NEW_EMAIL).await, format!("/Users/{}", scim.create_user(OLD_EMAIL).await));
    scim.send("PUT", &path, json!({ "userName": NEW_EMAIL, "active": false })).await.expect(200);
    assert_eq!(scim.active_flags().await, [Some(false), Some(false)]);
    scim.api.get(&robert, "/requests").await.expect(401);

    scim.send("PUT", &path, json!({ "userName": NEW_EMAIL, "active": true })).await.expect(200);
    assert_eq!(scim.active_flags().await, [Some(true), Some(false)]);
}

#[tokio::test]
async fn one_of_two_duplicates_stays_active_and_an_admin_can_choose_which() {
    let scim = scim().await;
    let (api, di) = (&scim.api, &scim.di);
    api.bind_policy(di, simple_policy("Light")).await;
    scim.accept(&scim.invite(NEW_EMAIL).await.expect(201)).await.expect(201);
    let request = id(&api.deploy(&api.person(NEW_EMAIL).await).await);
    let user = scim.create_user(OLD_EMAIL).await;
    scim.set(&user, "userName", NEW_EMAIL).await.expect(200);
    assert_eq!(scim.active_flags().await, [Some(true), Some(false)]);
    assert!(
        scim.audit_log().await.contains(&format!("Okta showed that {NEW_EMAIL} and {OLD_EMAIL} are the same person"))
    );

    // A request opened by one duplicate counts as the other's own request.
    let bo = api.person(OLD_EMAIL).await;
    api.post(&bo, &format!("/requests/{request}/reviews"), json!({ "verdict": "approve" })).await.expect(403);
    for list in ["needsMe", "canApprove"] {
        assert_eq!(api.get(&bo, &format!("/requests?{list}=true")).await.expect(200)["items"], json!([]), "{list}");
    }

    let robert = scim.member(NEW_EMAIL).await;
    assert_eq!(robert["duplicateOf"]["id"], api.cast.bo.member.to_string());
    scim.patch_member_as_owner(NEW_EMAIL, json!({ "active": true })).await.expect(422);
    api.post(di, &format!("/members/{}/keep", id(&robert)), json!({})).await.expect(200);
    assert_eq!(scim.active_flags().await, [Some(false), Some(true)]);
    scim.set(&user, "active", false).await.expect(200);
    assert_eq!(scim.active_flags().await, [Some(false), Some(false)]);
    api.post(di, &format!("/members/{}/keep", api.cast.bo.member), json!({})).await.expect(409);
}

#[tokio::test]
async fn provider_users_who_share_an_alias_are_not_duplicates() {
    let scim = scim().await;
    scim.accept(&scim.invite(NEW_EMAIL).await.expect(201)).await.expect(201);
    let emails = json!([{ "value": OLD_EMAIL, "primary": true }, { "value": NEW_EMAIL }]);
    scim.send("POST", "/Users", json!({ "userName": OLD_EMAIL, "emails": emails })).await.expect(201);
    assert_eq!(scim.active_flags().await, [Some(true), Some(false)]);

    scim.create_user(NEW_EMAIL).await;
    assert_eq!(scim.active_flags().await, [Some(true), Some(true)]);
    assert_eq!(scim.member(NEW_EMAIL).await["duplicateOf"], Value::Null);
}

#[tokio::test]
async fn last_owner_stays_active_when_a_duplicate_is_found() {
    let scim = scim().await;
    let user = scim.create_user(OLD_EMAIL).await;
    scim.set(&user, "userName", "di@example.com").await.expect(200);
    assert_eq!(scim.member("di@example.com").await["active"], true);
    assert_eq!(scim.member(OLD_EMAIL).await["active"], false);
}

#[tokio::test]
async fn provider_login_with_an_owners_email_is_refused_and_deactivates_the_duplicate() {
    let scim = scim().await;
    scim.api.world.verify_email(OLD_EMAIL).await;
    scim.log_in("bo", OLD_EMAIL, &[]).await.unwrap();
    assert!(error_text(scim.log_in("bo", "di@example.com", &[]).await).contains("belongs to a duplicate of you"));
    assert_eq!(scim.member(OLD_EMAIL).await["active"], false);
}

#[tokio::test]
async fn member_matched_by_alias_moves_to_the_user_who_owns_the_address() {
    let scim = scim().await;
    let emails = json!([{ "value": NEW_EMAIL, "primary": true }, { "value": OLD_EMAIL }]);
    scim.send("POST", "/Users", json!({ "userName": NEW_EMAIL, "emails": emails })).await.expect(201);
    let bo = scim.create_user(OLD_EMAIL).await;
    scim.log_in("robert", NEW_EMAIL, &[]).await.unwrap();
    scim.set(&bo, "active", false).await.expect(200);
    assert_eq!(scim.active_flags().await, [Some(false), Some(true)]);
}

#[tokio::test]
async fn an_admin_undoes_a_wrong_match_once_the_address_is_corrected() {
    let scim = scim().await;
    scim.accept(&scim.invite(NEW_EMAIL).await.expect(201)).await.expect(201);
    let user = scim.create_user(OLD_EMAIL).await;
    scim.set(&user, "userName", NEW_EMAIL).await.expect(200);
    let separation = format!("/members/{}/separation", id(&scim.member(NEW_EMAIL).await));
    scim.api.post(&scim.di, &separation, json!({})).await.expect(409);

    scim.set(&user, "userName", OLD_EMAIL).await.expect(200);
    scim.api.post(&scim.di, &separation, json!({})).await.expect(200);
    scim.patch_member_as_owner(NEW_EMAIL, json!({ "active": true })).await.expect(200);
    assert_eq!(scim.active_flags().await, [Some(true), Some(true)]);
}
