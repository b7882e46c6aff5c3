//! Joining an organization through a one-time invitation link.

use crate::support::{PASSWORD, error_text, field_error, link_secret, world_with_cast};
use chrono::TimeDelta;
use governance::wire::directory::{AcceptBody, InvitationBody, OrgRoleBody};
use service::accounts::{invitations, login};
use service::{Error, Idempotency, directory};

fn invitation_body(email: &str, roles: &[&str], teams: &[&str]) -> InvitationBody {
    let texts = |all: &[&str]| all.iter().map(|one| (*one).to_owned()).collect();
    InvitationBody { email: email.into(), org_roles: texts(roles), teams: texts(teams) }
}

fn accept_body(name: &str, password: &str) -> AcceptBody {
    AcceptBody { name: name.into(), password: password.into() }
}

#[tokio::test]
async fn invitation_link_adds_a_member_and_works_once() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let body = invitation_body("Fi@example.com", &["tech-lead"], &["SRE"]);
    let invited = invitations::create(system, &cast.di, body, None).await.unwrap();
    assert_eq!(invited.invitation.invited_by.name, "Di");
    assert_eq!(invitations::list(system, &cast.di).await.unwrap(), std::slice::from_ref(&invited.invitation));
    let shown = invitations::show(system, link_secret(&invited.url)).await.unwrap();
    assert_eq!((shown.organization.as_str(), shown.email.as_str(), shown.has_login), ("Acme", "fi@example.com", false));

    let signed_in = invitations::accept(system, link_secret(&invited.url), accept_body("Fi", PASSWORD)).await.unwrap();
    let fi = login::caller(system, signed_in.login, None).await.unwrap();
    let view = directory::members::show(system, &cast.di, fi.member).await.unwrap();
    assert_eq!(view.teams[0].name, "SRE");
    assert_eq!(view.org_roles[0].name, "tech-lead");
    assert_eq!(invitations::list(system, &cast.di).await.unwrap(), []);
    assert_eq!(error_text(invitations::show(system, link_secret(&invited.url)).await), "invitation not found");
    let again = invitations::accept(system, link_secret(&invited.url), accept_body("Fi", PASSWORD)).await;
    assert_eq!(error_text(again), "invitation not found");
    let told = world.audit_lines(&cast.di).await;
    assert_eq!(
        told[told.len() - 2],
        "Di invited a member as tech-lead, in the team SRE [invitation for fi@example.com]"
    );
    assert_eq!(told[told.len() - 1], "Fi joined [member Fi]");
}

#[tokio::test]
async fn concurrent_acceptances_create_one_member() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let invited =
        invitations::create(system, &cast.di, invitation_body("fi@example.com", &[], &[]), None).await.unwrap();
    let accept = || invitations::accept(system, link_secret(&invited.url), accept_body("Fi", PASSWORD));
    let all = futures::future::join_all((0..4).map(|_| accept())).await;
    assert_eq!(all.iter().filter(|result| result.is_ok()).count(), 1, "{all:?}");
    assert!(all.iter().all(|result| !matches!(result, Err(Error::Internal(_)))), "{all:?}");
}

#[tokio::test]
async fn an_invitation_without_roles_grants_the_role_member() {
    let (world, cast) = world_with_cast().await;
    let fi = world.join(&cast.di, "fi@example.com", &[]).await;
    let view = directory::members::show(&world.system, &fi, fi.member).await.unwrap();
    assert_eq!(view.org_roles[0].name, "member");
}

#[tokio::test]
async fn invitation_expires_after_seven_days_and_can_be_revoked() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let first = invitations::create(system, &cast.di, invitation_body("fi@example.com", &[], &[]), None).await.unwrap();
    let second =
        invitations::create(system, &cast.di, invitation_body("gus@example.com", &[], &[]), None).await.unwrap();
    invitations::revoke(system, &cast.di, second.invitation.id.into()).await.unwrap();
    assert_eq!(error_text(invitations::show(system, link_secret(&second.url)).await), "invitation not found");
    let again = invitations::revoke(system, &cast.di, second.invitation.id.into()).await;
    assert_eq!(error_text(again), "invitation not found");
    world.clock.advance(TimeDelta::days(7) - TimeDelta::seconds(1));
    invitations::show(system, link_secret(&first.url)).await.unwrap();
    world.clock.advance(TimeDelta::seconds(1));
    assert_eq!(error_text(invitations::show(system, link_secret(&first.url)).await), "invitation not found");
    invitations::create(system, &cast.di, invitation_body("fi@example.com", &[], &[]), None).await.unwrap();
}

#[tokio::test]
async fn duplicate_invitations_and_unknown_roles_or_teams_are_rejected() {
    let (world, cast) = world_with_cast().await;
    let invite = async |body| invitations::create(&world.system, &cast.di, body, None).await;
    invite(invitation_body("fi@example.com", &[], &[])).await.unwrap();
    let twice = invite(invitation_body("FI@example.com", &[], &[])).await;
    assert_eq!(field_error(twice, "email"), "is already invited. Revoke that invitation first");
    let member = invite(invitation_body("bo@example.com", &[], &[])).await;
    assert_eq!(field_error(member, "email"), "is already a member's address");
    world.deactivate(&cast.di, cast.bo.member).await;
    let deactivated = invite(invitation_body("bo@example.com", &[], &[])).await;
    assert!(field_error(deactivated, "email").ends_with("Bo, who is deactivated. Reactivate them instead"));
    assert_eq!(
        field_error(invite(invitation_body("x", &["boss"], &["moon"])).await, "email"),
        "isn't an email address"
    );
    assert_eq!(
        field_error(invite(invitation_body("x@y.z", &["boss"], &["moon"])).await, "orgRoles"),
        "org role `boss` not found"
    );
    assert_eq!(
        field_error(invite(invitation_body("x@y.z", &["boss"], &["moon"])).await, "teams"),
        "team `moon` not found"
    );
}

#[tokio::test]
async fn idempotent_retry_returns_the_same_invitation_with_a_new_link() {
    let (world, cast) = world_with_cast().await;
    let body = invitation_body("fi@example.com", &[], &[]);
    let key = Idempotency::new("k", "invitation", &body).unwrap();
    let first = invitations::create(&world.system, &cast.di, body.clone(), Some(&key)).await.unwrap();
    let second = invitations::create(&world.system, &cast.di, body, Some(&key)).await.unwrap();
    assert_eq!(first.invitation, second.invitation);
    assert_eq!(error_text(invitations::show(&world.system, link_secret(&first.url)).await), "invitation not found");
    invitations::show(&world.system, link_secret(&second.url)).await.unwrap();
}

#[tokio::test]
async fn inviting_needs_members_manage_and_only_owners_invite_owners() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let refused = invitations::create(system, &cast.bo, invitation_body("x@example.com", &[], &[]), None).await;
    assert_eq!(error_text(refused), "you need the permission members.manage for that");
    assert!(invitations::list(system, &cast.bo).await.is_err());
    let admin = world.join(&cast.di, "gil@example.com", &["admin"]).await;
    let refused = invitations::create(system, &admin, invitation_body("x@example.com", &["owner"], &[]), None).await;
    assert_eq!(error_text(refused), "only an owner can do that");
    invitations::create(system, &cast.di, invitation_body("x@example.com", &["owner"], &[]), None).await.unwrap();
}

#[tokio::test]
async fn invitation_cannot_grant_permissions_the_inviter_lacks() {
    let (world, cast) = world_with_cast().await;
    let role = OrgRoleBody { name: "fire".into(), permissions: vec!["break_glass.initiate".into()] };
    directory::org_roles::create(&world.system, &cast.di, role, None).await.unwrap();
    let admin = world.join(&cast.di, "gil@example.com", &["admin"]).await;
    let refused =
        invitations::create(&world.system, &admin, invitation_body("x@example.com", &["fire"], &[]), None).await;
    assert_eq!(error_text(refused), "you need the permission break_glass.initiate for that");
}

#[tokio::test]
async fn invitation_is_invalid_after_the_inviter_is_deactivated() {
    let (world, cast) = world_with_cast().await;
    let admin = world.join(&cast.di, "gil@example.com", &["admin"]).await;
    let body = invitation_body("fi@example.com", &[], &[]);
    let invited = invitations::create(&world.system, &admin, body, None).await.unwrap();
    world.deactivate(&cast.di, admin.member).await;
    assert_eq!(error_text(invitations::show(&world.system, link_secret(&invited.url)).await), "invitation not found");
    let accepted = invitations::accept(&world.system, link_secret(&invited.url), accept_body("Fi", PASSWORD)).await;
    assert_eq!(error_text(accepted), "invitation not found");
}

#[tokio::test]
async fn existing_login_needs_its_password_to_accept_an_invitation() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let zoe = world.other_owner().await;
    let body = invitation_body("bo@example.com", &[], &[]);
    let invited = invitations::create(system, &zoe, body, None).await.unwrap();
    assert!(invitations::show(system, link_secret(&invited.url)).await.unwrap().has_login);
    let wrong = invitations::accept(system, link_secret(&invited.url), accept_body("", "not Bo's word")).await;
    assert_eq!(error_text(wrong), "the email address or the password is wrong");
    let signed_in = invitations::accept(system, link_secret(&invited.url), accept_body("", PASSWORD)).await.unwrap();
    assert_eq!(signed_in.organization, zoe.organization);

    let memberships = login::memberships(system, signed_in.login).await.unwrap();
    let names: Vec<_> = memberships.iter().map(|held| held.organization.name.as_str()).collect();
    assert_eq!(names, ["Acme", "Other"]);
    let there = login::caller(system, signed_in.login, Some(zoe.organization)).await.unwrap();
    assert_eq!((there.organization, there.name.as_str()), (zoe.organization, "Bo"));
    let first = login::caller(system, signed_in.login, None).await.unwrap();
    assert_eq!((first.organization, first.member), (cast.organization, cast.bo.member));
}

#[tokio::test]
async fn password_attempts_through_an_invitation_are_rate_limited() {
    let (world, _) = world_with_cast().await;
    let zoe = world.other_owner().await;
    let body = invitation_body("bo@example.com", &[], &[]);
    let invited = invitations::create(&world.system, &zoe, body, None).await.unwrap();
    let attempt = || invitations::accept(&world.system, link_secret(&invited.url), accept_body("", "a guess"));
    for _ in 0..10 {
        assert!(matches!(attempt().await, Err(Error::BadCredentials)));
    }
    assert!(matches!(attempt().await, Err(Error::TooMany(_))));
}
