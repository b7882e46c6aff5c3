//! The directory (members, teams, org roles and the organization), and the permissions needed to change it.

use crate::support::changes::over_rest;
use crate::support::{World, error_text, field_error, world_with_cast};
use governance::Superseding;
use governance::wire::directory::{MemberBody, OrgRoleBody, OrganizationBody, TeamBody};
use service::directory::{members, org_roles, organization, teams};
use service::page::PageRequest;
use service::{Caller, Error, Idempotency};

fn to_strings(items: &[&str]) -> Vec<String> {
    items.iter().map(|one| (*one).to_owned()).collect()
}

fn body_with_roles(roles: &[&str]) -> MemberBody {
    MemberBody { org_roles: Some(to_strings(roles)), ..MemberBody::default() }
}

fn body_with_active(active: bool) -> MemberBody {
    MemberBody { active: Some(active), ..MemberBody::default() }
}

fn role_body(name: &str, permissions: &[&str]) -> OrgRoleBody {
    OrgRoleBody { name: name.into(), permissions: to_strings(permissions) }
}

async fn role_id(world: &World, caller: &Caller, name: &str) -> governance::ids::OrgRoleId {
    let all = org_roles::list(&world.system, caller).await.unwrap();
    all.into_iter().find(|role| role.name == name).unwrap().id.into()
}

#[tokio::test]
async fn members_are_listed_by_name_page_by_page() {
    let (world, cast) = world_with_cast().await;
    let mut seek = PageRequest { after: None, limit: Some(2) };
    let mut pages = Vec::new();
    loop {
        let page = members::list(&world.system, &cast.el, &Default::default(), &seek).await.unwrap();
        pages.push(page.items.iter().map(|member| member.name.clone()).collect::<Vec<_>>().join(" "));
        let Some(next) = page.next else { break };
        seek.after = Some(next);
    }
    assert_eq!(pages, ["Ana Bo", "Cy Di", "El"]);
    let found = members::list(
        &world.system,
        &cast.el,
        &members::MemberFilter { text: Some("BO@".into()), ..Default::default() },
        &PageRequest::default(),
    )
    .await
    .unwrap();
    assert_eq!(found.items.len(), 1);
    let in_team =
        members::MemberFilter { team: Some(cast.sre), active: Some(true), ..members::MemberFilter::default() };
    let found = members::list(&world.system, &cast.el, &in_team, &PageRequest::default()).await.unwrap();
    assert_eq!(found.items.iter().map(|member| member.name.as_str()).collect::<Vec<_>>(), ["Ana", "Bo"]);
    seek.after = Some("nonsense".into());
    assert_eq!(
        field_error(members::list(&world.system, &cast.el, &Default::default(), &seek).await, "after"),
        "isn't the `next` of a page"
    );
}

#[tokio::test]
async fn member_update_records_every_change() {
    let (world, cast) = world_with_cast().await;
    let body = MemberBody {
        name: Some("Bob".into()),
        active: None,
        teams: Some(to_strings(&["platform", "Security"])),
        org_roles: Some(to_strings(&["member", "auditor"])),
    };
    let view = members::update(&world.system, &cast.di, cast.bo.member, body, None).await.unwrap();
    assert_eq!(view, members::show(&world.system, &cast.el, cast.bo.member).await.unwrap());
    let names = |refs: &[governance::wire::Ref]| refs.iter().map(|one| one.name.clone()).collect::<Vec<_>>();
    assert_eq!(names(&view.teams), ["platform", "security"]);
    assert_eq!(names(&view.org_roles), ["auditor", "member"]);
    assert_eq!(
        world.audit_lines(&cast.di).await.last().unwrap(),
        "Di renamed Bo to Bob; added Bob to security; removed Bob from SRE; gave Bob the role auditor [member Bob]"
    );
    let before = world.audit_lines(&cast.di).await.len();
    members::update(&world.system, &cast.di, cast.bo.member, MemberBody::default(), None).await.unwrap();
    assert_eq!(world.audit_lines(&cast.di).await.len(), before, "nothing changed, nothing is told");
}

#[tokio::test]
async fn member_update_reports_every_invalid_field() {
    let (world, cast) = world_with_cast().await;
    let body = MemberBody { name: Some(" ".into()), teams: Some(to_strings(&["moon"])), ..body_with_roles(&["boss"]) };
    let Err(Error::Invalid(errors)) = members::update(&world.system, &cast.di, cast.bo.member, body, None).await else {
        panic!()
    };
    let fields: Vec<_> = errors.0.iter().map(|error| error.field.as_str()).collect();
    assert_eq!(fields, ["name", "teams", "orgRoles"]);
}

#[tokio::test]
async fn changing_members_and_teams_needs_members_manage() {
    let (world, cast) = world_with_cast().await;
    let needs = "you need the permission members.manage for that";
    let system = &world.system;
    assert_eq!(
        error_text(members::update(system, &cast.bo, cast.cy.member, body_with_active(false), None).await),
        needs
    );
    assert_eq!(error_text(teams::create(system, &cast.bo, TeamBody::default(), None).await), needs);
    assert_eq!(error_text(teams::update(system, &cast.bo, cast.sre, TeamBody::default(), None).await), needs);
    assert_eq!(error_text(teams::delete(system, &cast.bo, cast.sre, None).await), needs);
    let needs = "you need the permission organization.manage for that";
    assert_eq!(error_text(org_roles::create(system, &cast.bo, role_body("x", &[]), None).await), needs);
    assert_eq!(error_text(organization::update(system, &cast.bo, OrganizationBody::default(), "").await), needs);
}

#[tokio::test]
async fn tokens_need_separate_scopes_to_read_and_change_the_directory() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let reader = world.token(&cast.di, &["requests.read"]).await;
    teams::list(system, &reader).await.unwrap();
    let body = TeamBody { name: "new".into(), members: Vec::new() };
    let refused = teams::create(system, &reader, body.clone(), None).await;
    assert_eq!(error_text(refused), "this token needs the scope directory.manage");
    let writer = world.token(&cast.di, &["directory.manage"]).await;
    assert_eq!(error_text(teams::list(system, &writer).await), "this token needs the scope requests.read");
    teams::create(system, &writer, body, None).await.unwrap();
}

#[tokio::test]
async fn the_last_owner_can_neither_lose_the_role_nor_be_deactivated() {
    let (world, cast) = world_with_cast().await;
    let says = "Di is the last active owner. Make someone else an owner first";
    let change = async |body| members::update(&world.system, &over_rest(&cast.di), cast.di.member, body, None).await;
    assert_eq!(error_text(change(body_with_roles(&["admin"])).await), says);
    assert_eq!(error_text(change(body_with_active(false)).await), says);
    let gil = world.join(&cast.di, "gil@example.com", &["owner"]).await;
    world.deactivate(&cast.di, gil.member).await;
    assert_eq!(error_text(change(body_with_roles(&[])).await), says);
    members::update(&world.system, &cast.di, gil.member, body_with_active(true), None).await.unwrap();
    change(body_with_roles(&["member"])).await.unwrap();
}

#[tokio::test]
async fn last_two_owners_cannot_both_leave_concurrently() {
    let (world, cast) = world_with_cast().await;
    let di = over_rest(&cast.di);
    let gil = over_rest(&world.join(&di, "gil@example.com", &["owner"]).await);
    let (first, second) = tokio::join!(
        members::update(&world.system, &di, di.member, body_with_active(false), None),
        members::update(&world.system, &gil, gil.member, body_with_active(false), None),
    );
    assert!(first.is_ok() != second.is_ok(), "{first:?} {second:?}");
    let refused = if first.is_ok() { second } else { first };
    assert!(matches!(refused, Err(Error::Conflict(_))), "{refused:?}");
}

#[tokio::test]
async fn only_owners_can_add_or_remove_owners_and_not_with_a_token() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let admin = world.join(&cast.di, "gil@example.com", &["admin"]).await;
    let says = "only an owner can do that";
    assert_eq!(
        error_text(members::update(system, &admin, admin.member, body_with_roles(&["owner"]), None).await),
        says
    );
    assert_eq!(
        error_text(members::update(system, &admin, cast.di.member, body_with_roles(&["admin"]), None).await),
        says
    );
    assert_eq!(error_text(members::update(system, &admin, cast.di.member, body_with_active(false), None).await), says);
    let token = world.token(&cast.di, &["directory.manage"]).await;
    let refused = members::update(system, &token, admin.member, body_with_roles(&["owner"]), None).await;
    assert_eq!(error_text(refused), "API tokens can't add or remove owners");
    members::update(system, &cast.di, admin.member, body_with_roles(&["owner"]), None).await.unwrap();
}

#[tokio::test]
async fn members_cannot_grant_permissions_they_lack() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    org_roles::create(system, &cast.di, role_body("people", &["members.manage"]), None).await.unwrap();
    let fi = world.join(&cast.di, "fi@example.com", &["people"]).await;
    let refused = members::update(system, &fi, cast.bo.member, body_with_roles(&["member", "auditor"]), None).await;
    assert_eq!(error_text(refused), "you need the permission break_glass.review for that");
    let refused = members::update(system, &fi, fi.member, body_with_roles(&["people", "member"]), None).await;
    assert_eq!(error_text(refused), "you need the permission requests.open for that");
    members::update(system, &fi, cast.bo.member, body_with_roles(&["member", "tech-lead"]), None).await.unwrap();
}

#[tokio::test]
async fn reactivating_a_member_requires_all_of_their_permissions() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    org_roles::create(system, &cast.di, role_body("people", &["members.manage"]), None).await.unwrap();
    let fi = world.join(&cast.di, "fi@example.com", &["people"]).await;
    members::update(system, &fi, cast.bo.member, body_with_active(false), None).await.unwrap();
    let refused = members::update(system, &fi, cast.bo.member, body_with_active(true), None).await;
    assert_eq!(error_text(refused), "you need the permission requests.open for that");
    members::update(system, &cast.di, cast.bo.member, body_with_active(true), None).await.unwrap();
    let told = world.audit_lines(&cast.di).await;
    let last: Vec<_> = told.iter().rev().take(2).map(String::as_str).collect();
    assert_eq!(last, ["Di reactivated the member [member Bo]", "Fi deactivated the member [member Bo]"]);
}

#[tokio::test]
async fn a_team_is_created_changed_and_deleted_and_its_members_stay() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let body = TeamBody { name: "data".into(), members: to_strings(&["Ana", "bo@example.com"]) };
    let team = teams::create(system, &cast.di, body, None).await.unwrap();
    let id = team.id.into();
    let body = TeamBody { name: "Data".into(), members: to_strings(&["Bo", "Cy"]) };
    let changed = teams::update(system, &cast.di, id, body, None).await.unwrap();
    assert_eq!(changed, teams::show(system, &cast.el, id).await.unwrap());
    teams::delete(system, &cast.di, id, None).await.unwrap();
    assert_eq!(error_text(teams::show(system, &cast.di, id).await), "team not found");
    members::show(system, &cast.di, cast.cy.member).await.unwrap();
    let told = world.audit_lines(&cast.di).await;
    assert_eq!(
        told[told.len() - 4..],
        [
            "Di created the team [team data]",
            "Di added Ana, Bo to data [team data]",
            "Di renamed the team data to Data; added Cy to Data; removed Ana from Data [team Data]",
            "Di deleted the team [team Data]",
        ]
    );
}

#[tokio::test]
async fn team_lists_members_by_name_including_deactivated_ones() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let body = TeamBody { name: "data".into(), members: to_strings(&["El", "Ana"]) };
    let team = teams::create(system, &cast.di, body, None).await.unwrap();
    world.deactivate(&cast.di, cast.el.member).await;
    let all = teams::list(system, &cast.di).await.unwrap();
    let listed = all.into_iter().find(|other| other.id == team.id).unwrap();
    assert_eq!(listed.members.iter().map(|member| member.name.as_str()).collect::<Vec<_>>(), ["Ana", "El"]);
}

#[tokio::test]
async fn teams_and_their_members_are_sorted_without_regard_to_accents() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let renamed = MemberBody { name: Some("Ángel".into()), ..MemberBody::default() };
    members::update(system, &cast.di, cast.el.member, renamed, None).await.unwrap();
    let body = TeamBody { name: "Ábaco".into(), members: to_strings(&["Bo", "Ángel", "Ana"]) };
    teams::create(system, &cast.di, body, None).await.unwrap();
    let first = teams::list(system, &cast.di).await.unwrap().remove(0);
    assert_eq!(first.name, "Ábaco");
    assert_eq!(first.members.iter().map(|member| member.name.as_str()).collect::<Vec<_>>(), ["Ana", "Ángel", "Bo"]);
    assert_eq!(teams::choices(system, &cast.di).await.unwrap()[0].name, "Ábaco");
}

#[tokio::test]
async fn the_summary_of_a_team_names_its_first_members_and_counts_the_others() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let body = TeamBody { name: "Ábaco".into(), members: to_strings(&["El", "Di", "Cy", "Bo", "Ana"]) };
    teams::create(system, &cast.di, body, None).await.unwrap();
    let first = teams::summaries(system, &cast.el).await.unwrap().remove(0);
    assert_eq!((first.name.as_str(), first.other_members), ("Ábaco", 1));
    assert_eq!(first.first_members, ["Ana", "Bo", "Cy", "Di"]);

    let renamed = MemberBody { name: Some("Ángel".into()), ..MemberBody::default() };
    members::update(system, &cast.di, cast.el.member, renamed, None).await.unwrap();
    let first = teams::summaries(system, &cast.el).await.unwrap().remove(0);
    assert_eq!(first.first_members, ["Ana", "Ángel", "Bo", "Cy"]);
}

#[tokio::test]
async fn team_name_is_unique_ignoring_case_and_cannot_look_like_an_id() {
    let (world, cast) = world_with_cast().await;
    let create = async |name: &str, members: &[&str]| {
        let body = TeamBody { name: name.into(), members: to_strings(members) };
        teams::create(&world.system, &cast.di, body, None).await
    };
    assert_eq!(field_error(create("sre", &[]).await, "name"), "is the name of another team");
    assert_eq!(field_error(create(&cast.sre.to_string(), &[]).await, "name"), "must not look like an id");
    assert_eq!(field_error(create("new", &["Nobody"]).await, "members"), "member `Nobody` not found");
}

#[tokio::test]
async fn team_creation_is_idempotent() {
    let (world, cast) = world_with_cast().await;
    let body = TeamBody { name: "data".into(), members: Vec::new() };
    let key = Idempotency::new("k", "team", &body).unwrap();
    let first = teams::create(&world.system, &cast.di, body.clone(), Some(&key)).await.unwrap();
    let second = teams::create(&world.system, &cast.di, body, Some(&key)).await.unwrap();
    assert_eq!(first, second);
}

#[tokio::test]
async fn organization_settings_are_validated_and_changes_recorded() {
    let (world, cast) = world_with_cast().await;
    let body = |timezone: &str, request, approval| OrganizationBody {
        name: "Acme".into(),
        timezone: timezone.into(),
        request_ttl_hours: request,
        approval_ttl_hours: approval,
        ..OrganizationBody::default()
    };
    let update = async |body| organization::update(&world.system, &cast.di, body, "").await.map(|saved| saved.view);
    assert_eq!(
        field_error(update(body("Mars", 1, 1)).await, "timezone"),
        "Time zone `Mars` not found. Use a name such as Europe/Istanbul."
    );
    assert_eq!(field_error(update(body("UTC", 0, 1)).await, "requestTtlHours"), "must be 1 to 8760 hours");
    assert_eq!(field_error(update(body("UTC", 1, 8761)).await, "approvalTtlHours"), "must be 1 to 8760 hours");
    let view = update(body(" europe/ISTANBUL", 168, 8760)).await.unwrap();
    assert_eq!((view.timezone.as_str(), view.approval_ttl_hours), ("Europe/Istanbul", 8760));
    assert_eq!(view, organization::show(&world.system, &cast.el).await.unwrap());
    assert_eq!(
        world.audit_lines(&cast.di).await.last_chunk().unwrap(),
        &[
            "Di changed the time that approved requests wait for their claim from 24 to 8760 hours [organization Acme]",
            "Di changed the time zone from UTC to Europe/Istanbul [organization Acme]",
        ]
        .map(String::from)
    );
    let cancel = OrganizationBody { superseding: Some(Superseding::Cancel), ..body("Europe/Istanbul", 168, 8760) };
    assert_eq!(update(cancel).await.unwrap().superseding, Superseding::Cancel);
    assert_eq!(
        world.audit_lines(&cast.di).await.last().unwrap(),
        "Di changed what newer requests do to older ones from mark to cancel [organization Acme]"
    );
    let kept = update(body("Europe/Istanbul", 168, 8760)).await.unwrap();
    assert_eq!(kept.superseding, Superseding::Cancel, "what is not said stays as it is");
}

#[tokio::test]
async fn directory_of_another_organization_is_not_found() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let zoe = world.other_owner().await;
    let lead = role_id(&world, &cast.di, "tech-lead").await;
    assert_eq!(error_text(members::show(system, &zoe, cast.bo.member).await), "member not found");
    assert_eq!(
        error_text(members::update(system, &zoe, cast.bo.member, body_with_active(false), None).await),
        "member not found"
    );
    assert_eq!(error_text(teams::show(system, &zoe, cast.sre).await), "team not found");
    assert_eq!(error_text(teams::update(system, &zoe, cast.sre, TeamBody::default(), None).await), "team not found");
    assert_eq!(error_text(teams::delete(system, &zoe, cast.sre, None).await), "team not found");
    assert_eq!(error_text(org_roles::show(system, &zoe, lead).await), "org role not found");
    assert_eq!(
        error_text(org_roles::update(system, &zoe, lead, role_body("x", &[]), None).await),
        "org role not found"
    );
    assert_eq!(error_text(org_roles::delete(system, &zoe, lead).await), "org role not found");
    let foreign = TeamBody { name: "mine".into(), members: vec![cast.bo.member.to_string()] };
    assert!(field_error(teams::create(system, &zoe, foreign, None).await, "members").contains("not found"));
    assert_eq!(members::list(system, &zoe, &Default::default(), &PageRequest::default()).await.unwrap().items.len(), 1);
}
