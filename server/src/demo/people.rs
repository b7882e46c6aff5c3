//! The members, org roles and teams of the demo organization.

use app::session::{DemoLogin, DemoLogins};
use chrono::TimeDelta;
use governance::timing::zone::Tz;
use governance::wire::accounts::SetupBody;
use governance::wire::directory::{AcceptBody, InvitationBody, OrgRoleBody, TeamBody, TokenBody};
use service::accounts::{invitations, login, organizations, setup};
use service::directory::{org_roles, teams};
use service::{Error, tokens};

use super::scenario::SeedContext;

pub const DOMAIN: &str = "northwind.example";

const PASSWORD: &str = "northwind-demo";

struct DemoPerson {
    /// The key that scenarios use for this person, and the local part of the email address.
    key: &'static str,
    name: &'static str,
    roles: &'static [&'static str],
    teams: &'static [&'static str],
    /// The description on the login page. If `None`, the page doesn't list this person.
    login_label: Option<&'static str>,
}

const fn person(
    key: &'static str,
    name: &'static str,
    roles: &'static [&'static str],
    teams: &'static [&'static str],
    login_label: Option<&'static str>,
) -> DemoPerson {
    DemoPerson { key, name, roles, teams, login_label }
}

#[rustfmt::skip]
const PEOPLE: [DemoPerson; 12] = [
    person("olivia", "Olivia Hart", &["owner"], &["security"], Some("Owner, security")),
    person("marcus", "Marcus Lindqvist", &["admin"], &["platform"], Some("Administrator, platform")),
    person("priya", "Priya Raman", &["tech-lead", "incident-commander"], &["SRE"], Some("Tech lead and incident commander, SRE")),
    person("tomas", "Tomás Herrera", &["member"], &["SRE"], None),
    person("aiko", "Aiko Tanaka", &["member", "incident-commander"], &["SRE", "platform"], None),
    person("daniel", "Daniel Okafor", &["tech-lead"], &["platform"], None),
    person("lena", "Lena Fischer", &["release-manager"], &["platform"], None),
    person("sofia", "Sofia Marchetti", &["member"], &["security"], Some("Approver, security")),
    person("jonas", "Jonas Weber", &["member"], &["security"], None),
    person("grace", "Grace Mbeki", &["release-manager"], &["payments"], Some("Release manager, payments")),
    person("ethan", "Ethan Brooks", &["member"], &["payments"], Some("Developer, payments")),
    person("ruth", "Ruth Albers", &["auditor"], &[], Some("Auditor")),
];

#[rustfmt::skip]
const ROLES: [(&str, &[&str]); 3] = [
    ("incident-commander", &["break_glass.initiate"]),
    ("tech-lead", &["requests.open", "requests.review", "audit.read"]),
    ("release-manager", &["requests.open", "requests.review", "requests.manage"]),
];

const TEAMS: [&str; 4] = ["SRE", "platform", "security", "payments"];

/// Creates the organization with its org roles, teams and members. Returns the logins for the login page.
pub async fn create_organization(world: &mut SeedContext) -> Result<DemoLogins, Error> {
    let owner = &PEOPLE[0];
    let link = setup::link(&world.system).await?;
    let body = SetupBody {
        organization: "Northwind Cloud".to_owned(),
        name: owner.name.to_owned(),
        email: email(owner),
        password: PASSWORD.to_owned(),
        timezone: Some(Tz::Europe__Istanbul.name().to_owned()),
    };
    let signed_in = setup::complete(&world.system, link_secret(&link), body).await?;
    let olivia = login::caller(&world.system, signed_in.login, None).await?;
    world.people.insert(owner.key, olivia.clone());

    for (name, permissions) in ROLES {
        let permissions = permissions.iter().map(ToString::to_string).collect();
        org_roles::create(&world.system, &olivia, OrgRoleBody { name: name.to_owned(), permissions }, None).await?;
    }
    for name in TEAMS {
        let initial_members = if owner.teams.contains(&name) { vec![email(owner)] } else { Vec::new() };
        teams::create(&world.system, &olivia, TeamBody { name: name.to_owned(), members: initial_members }, None)
            .await?;
    }
    for person in &PEOPLE[1..] {
        world.clock.advance(TimeDelta::minutes(7));
        let invitation = InvitationBody {
            email: email(person),
            org_roles: person.roles.iter().map(ToString::to_string).collect(),
            teams: person.teams.iter().map(ToString::to_string).collect(),
        };
        let invited = invitations::create(&world.system, &olivia, invitation, None).await?;
        world.clock.advance(TimeDelta::minutes(4));
        let body = AcceptBody { name: person.name.to_owned(), password: PASSWORD.to_owned() };
        let signed_in = invitations::accept(&world.system, link_secret(&invited.url), body).await?;
        world.people.insert(person.key, login::caller(&world.system, signed_in.login, None).await?);
    }
    // Give the owner a second organization, so that visitors can try the organization switcher.
    let created = organizations::create(&world.system, "Northwind Labs", &email(owner)).await?;
    let link = created.split_whitespace().find(|word| word.contains("/invitations/")).unwrap_or_default();
    let body = AcceptBody { name: owner.name.to_owned(), password: PASSWORD.to_owned() };
    invitations::accept(&world.system, link_secret(link), body).await?;
    let offered = PEOPLE.iter().filter_map(|person| {
        let role = person.login_label?.to_owned();
        Some(DemoLogin { email: email(person), password: PASSWORD.to_owned(), role })
    });
    Ok(DemoLogins(offered.collect()))
}

/// Issues the API token of the demo's pipeline. Visitors can use it too.
pub async fn issue_token(world: &mut SeedContext) -> Result<String, Error> {
    let scopes = ["requests.open", "requests.read", "requests.claim"].map(str::to_owned).to_vec();
    let body = TokenBody { name: "ci-pipeline".to_owned(), scopes, expires_in_days: Some(365) };
    let issued = tokens::issue(&world.system, world.person("marcus")?, body, None).await?;
    world.tokens.insert("pipeline", issued.secret.clone());
    Ok(issued.secret)
}

fn email(person: &DemoPerson) -> String {
    format!("{}@{DOMAIN}", person.key)
}

/// Returns the secret at the end of a one-time link.
fn link_secret(url: &str) -> &str {
    url.rsplit('/').next().unwrap_or_default()
}
