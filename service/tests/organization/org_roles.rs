//! Org roles and their permissions.

use crate::support::{World, error_text, field_error, world_with_cast};
use governance::Permission;
use governance::wire::directory::OrgRoleBody;
use service::directory::org_roles;
use service::{Caller, access};

fn role_body(name: &str, permissions: &[&str]) -> OrgRoleBody {
    OrgRoleBody { name: name.into(), permissions: permissions.iter().map(|one| (*one).to_owned()).collect() }
}

async fn role_id(world: &World, caller: &Caller, name: &str) -> governance::ids::OrgRoleId {
    let all = org_roles::list(&world.system, caller).await.unwrap();
    all.into_iter().find(|role| role.name == name).unwrap().id.into()
}

#[tokio::test]
async fn editing_an_org_role_cannot_grant_permissions_the_editor_lacks() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let created = org_roles::create(system, &cast.di, role_body("release", &["requests.open"]), None).await.unwrap();
    let body = role_body("releaser", &["requests.manage"]);
    let changed = org_roles::update(system, &cast.di, created.id.into(), body, None).await.unwrap();
    assert_eq!(changed.permissions, [Permission::RequestsManage]);
    org_roles::delete(system, &cast.di, created.id.into()).await.unwrap();
    let told = world.audit_lines(&cast.di).await;
    assert_eq!(
        told[told.len() - 3..],
        [
            "Di created the org role with requests.open [org role release]",
            "Di renamed the org role release to releaser; gave releaser requests.manage; took requests.open from releaser [org role releaser]",
            "Di deleted the org role [org role releaser]",
        ]
    );

    let admin = world.join(&cast.di, "gil@example.com", &["admin"]).await;
    let lacking = "you need the permission break_glass.initiate for that";
    assert_eq!(
        error_text(org_roles::create(system, &admin, role_body("x", &["break_glass.initiate"]), None).await),
        lacking
    );
    let own = role_id(&world, &admin, "admin").await;
    let all: Vec<&str> = Permission::ALL.iter().map(|permission| permission.key()).collect();
    assert_eq!(error_text(org_roles::update(system, &admin, own, role_body("admin", &all), None).await), lacking);
}

#[tokio::test]
async fn built_in_roles_keep_their_names_and_owners_keep_all_permissions() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let member = role_id(&world, &cast.di, "member").await;
    let owner = role_id(&world, &cast.di, "owner").await;
    let renamed = org_roles::update(system, &cast.di, member, role_body("people", &[]), None).await;
    assert_eq!(error_text(renamed), "member is a built-in role. You can't rename it");
    let less = org_roles::update(system, &cast.di, owner, role_body("owner", &["audit.read"]), None).await;
    assert_eq!(error_text(less), "owners always have every permission");
    assert_eq!(
        error_text(org_roles::delete(system, &cast.di, member).await),
        "member is a built-in role. You can't delete it"
    );
    org_roles::update(system, &cast.di, member, role_body("member", &["requests.open"]), None).await.unwrap();
    let left = access::permissions(system, &cast.bo).await.unwrap();
    assert_eq!(left.into_iter().collect::<Vec<_>>(), [Permission::RequestsOpen]);
}

#[tokio::test]
async fn assigned_role_cannot_be_deleted() {
    let (world, cast) = world_with_cast().await;
    let lead = role_id(&world, &cast.di, "tech-lead").await;
    let refused = org_roles::delete(&world.system, &cast.di, lead).await;
    assert_eq!(error_text(refused), "1 member has the role tech-lead: Ana. Remove it from them first");
}

#[tokio::test]
async fn invalid_role_is_rejected_with_field_errors() {
    let (world, cast) = world_with_cast().await;
    let create = async |body| org_roles::create(&world.system, &cast.di, body, None).await;
    assert_eq!(field_error(create(role_body("Owner", &[])).await, "name"), "is the name of another org role");
    assert_eq!(field_error(create(role_body("x", &["fly"])).await, "permissions"), "`fly` isn't a permission");
}
