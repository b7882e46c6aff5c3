//! A provider's user stays a single member, even when their email addresses change.

use serde_json::{Value, json};

use super::{Scim, scim};
use crate::api::{Answer, Who, id};
use crate::examples::light;
use crate::world::{PASSWORD, no, secret};

/// The address that Bo, a member with a password, has before the provider changes it.
const OLD: &str = "bo@example.com";
const NEW: &str = "robert@example.com";

impl Scim {
    async fn invite(&self, email: &str) -> Answer {
        self.api.post(&self.di, "/invitations", json!({ "email": email })).await
    }

    async fn accept(&self, invitation: &Value) -> Answer {
        let path = format!("/invitations/{}/acceptance", secret(invitation["url"].as_str().unwrap()));
        self.api.post(&Who::Nobody, &path, json!({ "name": "Robert", "password": PASSWORD })).await
    }

    /// Returns whether the members with the old and the new address are active.
    async fn active(&self) -> [Option<bool>; 2] {
        [self.member(OLD).await["active"].as_bool(), self.member(NEW).await["active"].as_bool()]
    }
}

#[tokio::test]
async fn a_new_address_at_the_provider_makes_no_second_member() {
    let scim = scim().await;
    scim.rules("", &json!({ "joining": [{ "domain": "example.com", "orgRole": "member" }] })).await.expect(200);
    let earlier = scim.invite(NEW).await.expect(201);
    let user = scim.user(OLD).await;
    scim.set(&user, "userName", NEW).await.expect(200);

    let advice = no(scim.log_in("bo", NEW, &[]).await);
    assert!(advice.contains("in your account") && !advice.contains("invitation"), "{advice}");
    scim.accept(&earlier).await.expect(409);
    scim.api.delete(&scim.di, &format!("/invitations/{}", id(&earlier["invitation"]))).await.expect(204);
    let refused = scim.invite(NEW).await.expect(422);
    assert!(refused["errors"][0]["message"].as_str().unwrap().contains("is another address of Bo"), "{refused}");
    assert_eq!(scim.active().await, [Some(true), None]);
}

#[tokio::test]
async fn no_invitation_is_sent_to_any_address_that_the_provider_gave_for_a_member() {
    let scim = scim().await;
    let emails = json!([{ "value": "cy@example.com", "primary": true }, { "value": "Cyril@Home.example" }]);
    scim.send("POST", "/Users", json!({ "userName": "c.y@example.com", "emails": emails })).await.expect(201);
    scim.api.world.verify(OLD).await;
    for email in [OLD, NEW] {
        scim.log_in("bo", email, &[]).await.unwrap();
    }
    for email in [NEW, "c.y@example.com", "cyril@home.example"] {
        scim.invite(email).await.expect(422);
    }
    scim.invite("y@example.com").await.expect(201);
}

#[tokio::test]
async fn deactivation_reaches_everyone_who_has_an_address_of_the_user() {
    let scim = scim().await;
    scim.accept(&scim.invite(NEW).await.expect(201)).await.expect(201);
    let (robert, path) = (scim.api.person(NEW).await, format!("/Users/{}", scim.user(OLD).await));
    scim.send("PUT", &path, json!({ "userName": NEW, "active": false })).await.expect(200);
    assert_eq!(scim.active().await, [Some(false), Some(false)]);
    scim.api.get(&robert, "/requests").await.expect(401);

    scim.send("PUT", &path, json!({ "userName": NEW, "active": true })).await.expect(200);
    assert_eq!(scim.active().await, [Some(true), Some(false)]);
}

#[tokio::test]
async fn of_two_members_who_turn_out_to_be_one_person_one_stays_and_an_admin_can_choose_which() {
    let scim = scim().await;
    let (api, di) = (&scim.api, &scim.di);
    api.bound(di, light("Light")).await;
    scim.accept(&scim.invite(NEW).await.expect(201)).await.expect(201);
    let request = id(&api.deploy(&api.person(NEW).await).await);
    let user = scim.user(OLD).await;
    scim.set(&user, "userName", NEW).await.expect(200);
    assert_eq!(scim.active().await, [Some(true), Some(false)]);
    assert!(scim.log().await.contains(&format!("Okta showed that {NEW} and {OLD} are the same person")));

    // A request opened by one duplicate counts as the other's own request.
    let bo = api.person(OLD).await;
    api.post(&bo, &format!("/requests/{request}/reviews"), json!({ "verdict": "approve" })).await.expect(403);
    for list in ["needsMe", "canApprove"] {
        assert_eq!(api.get(&bo, &format!("/requests?{list}=true")).await.expect(200)["items"], json!([]), "{list}");
    }

    let robert = scim.member(NEW).await;
    assert_eq!(robert["duplicateOf"]["id"], api.cast.bo.member.to_string());
    scim.by_hand(NEW, json!({ "active": true })).await.expect(422);
    api.post(di, &format!("/members/{}/keep", id(&robert)), json!({})).await.expect(200);
    assert_eq!(scim.active().await, [Some(false), Some(true)]);
    scim.set(&user, "active", false).await.expect(200);
    assert_eq!(scim.active().await, [Some(false), Some(false)]);
    api.post(di, &format!("/members/{}/keep", api.cast.bo.member), json!({})).await.expect(409);
}

#[tokio::test]
async fn two_users_of_the_provider_are_two_people_even_if_they_share_an_alias() {
    let scim = scim().await;
    scim.accept(&scim.invite(NEW).await.expect(201)).await.expect(201);
    let emails = json!([{ "value": OLD, "primary": true }, { "value": NEW }]);
    scim.send("POST", "/Users", json!({ "userName": OLD, "emails": emails })).await.expect(201);
    assert_eq!(scim.active().await, [Some(true), Some(false)]);

    scim.user(NEW).await;
    assert_eq!(scim.active().await, [Some(true), Some(true)]);
    assert_eq!(scim.member(NEW).await["duplicateOf"], Value::Null);
}

#[tokio::test]
async fn the_last_owner_is_the_member_who_stays() {
    let scim = scim().await;
    let user = scim.user(OLD).await;
    scim.set(&user, "userName", "di@example.com").await.expect(200);
    assert_eq!(scim.member("di@example.com").await["active"], true);
    assert_eq!(scim.member(OLD).await["active"], false);
}

#[tokio::test]
async fn a_member_who_logs_in_with_an_owners_address_is_deactivated_though_the_login_is_refused() {
    let scim = scim().await;
    scim.api.world.verify(OLD).await;
    scim.log_in("bo", OLD, &[]).await.unwrap();
    assert!(no(scim.log_in("bo", "di@example.com", &[]).await).contains("belongs to a duplicate of you"));
    assert_eq!(scim.member(OLD).await["active"], false);
}

#[tokio::test]
async fn a_user_who_lists_a_colleagues_address_gives_up_that_member_when_the_colleague_arrives() {
    let scim = scim().await;
    let emails = json!([{ "value": NEW, "primary": true }, { "value": OLD }]);
    scim.send("POST", "/Users", json!({ "userName": NEW, "emails": emails })).await.expect(201);
    let bo = scim.user(OLD).await;
    scim.log_in("robert", NEW, &[]).await.unwrap();
    scim.set(&bo, "active", false).await.expect(200);
    assert_eq!(scim.active().await, [Some(false), Some(true)]);
}

#[tokio::test]
async fn an_admin_undoes_a_wrong_match_once_the_address_is_corrected() {
    let scim = scim().await;
    scim.accept(&scim.invite(NEW).await.expect(201)).await.expect(201);
    let user = scim.user(OLD).await;
    scim.set(&user, "userName", NEW).await.expect(200);
    let separation = format!("/members/{}/separation", id(&scim.member(NEW).await));
    scim.api.post(&scim.di, &separation, json!({})).await.expect(409);

    scim.set(&user, "userName", OLD).await.expect(200);
    scim.api.post(&scim.di, &separation, json!({})).await.expect(200);
    scim.by_hand(NEW, json!({ "active": true })).await.expect(200);
    assert_eq!(scim.active().await, [Some(true), Some(true)]);
}
