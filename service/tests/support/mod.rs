//! Test fixtures: a fresh installation with a sample organization, and assertion helpers.
//!
//! Tests run on SQLite, or on PostgreSQL if `TEST_DATABASE_URL` is set (`postgres://role@host:port/db`). The role must
//! be able to create databases.
#![allow(clippy::unwrap_used, reason = "tests may panic")]
#![allow(dead_code, reason = "each test binary uses a part")]

pub mod changes;
pub mod codes;
pub mod database;
pub mod mails;

use database::Database;
use governance::ids::{ClusterId, EnvironmentId, MemberId, OrganizationId, ProjectId, RequestId, TeamId};
use governance::wire::accounts::SetupBody;
use governance::wire::directory::{
    AcceptBody, ClusterBody, EnvironmentBody, InvitationBody, OrgRoleBody, ProjectBody, TeamBody, TokenBody,
};
use governance::wire::requests::{OpenBody, TargetBody};
use migration::{Migrator, MigratorTrait};
use sea_orm::ConnectionTrait;
use secrecy::SecretString;
use service::accounts::password::Hashing;
use service::accounts::{SignedIn, invitations, login, setup};
use service::clock::ManualClock;
use service::page::PageRequest;
use service::store::Store;
use service::store::identity::logins;
use service::{Caller, Error, System, audit, directory, requests, tokens};
use std::sync::{Arc, OnceLock};

/// The password of every test user.
pub const PASSWORD: &str = "correct horse";

/// A test installation with its own database, and a manual clock that starts at noon on a Wednesday.
pub struct World {
    pub system: System,
    pub clock: ManualClock,
    /// Declared last, because dropping it deletes the database.
    pub database: Database,
}

/// Creates an empty installation.
pub async fn world() -> World {
    world_on(Database::create().await).await
}

async fn world_on(database: Database) -> World {
    let store = Store::connect(&database.url).await.unwrap();
    let clock = ManualClock::at(governance::samples::noon());
    let system =
        System::new(store, Arc::new(clock.clone()), "https://countersign.example/").with_hashing(Hashing::for_tests());
    World { system, clock, database }
}

/// The sample organization: the members, teams and resources of [`governance::samples`].
#[derive(Clone)]
pub struct SampleOrganization {
    pub organization: OrganizationId,
    /// A member of SRE with the role tech-lead, which has no permissions.
    pub ana: Caller,
    /// A member of SRE and platform.
    pub bo: Caller,
    /// A member of platform.
    pub cy: Caller,
    /// The owner, and a member of security.
    pub di: Caller,
    /// A member without a team.
    pub el: Caller,
    pub sre: TeamId,
    pub platform: TeamId,
    pub security: TeamId,
    pub api: ProjectId,
    pub staging: EnvironmentId,
    /// The production environment, hosted on `eu_1`.
    pub production: EnvironmentId,
    /// A cluster that counts as the environment `production`.
    pub eu_1: ClusterId,
}

/// An installation that is expensive to create, and what its tests need to know about it.
pub struct WorldTemplate<T>(OnceLock<(Database, T)>);

impl<T: Clone + Send> WorldTemplate<T> {
    pub const fn new() -> Self {
        Self(OnceLock::new())
    }

    /// Returns a copy of the installation, and runs `create` only the first time. Without `script/test`, nothing would
    /// delete the original, so each test creates its own.
    pub async fn copy(&self, create: impl Future<Output = (World, T)> + Send) -> (World, T) {
        if database::template().is_none() {
            return create.await;
        }
        let (original, facts) = self.0.get_or_init(|| {
            database::block_on_own_thread(async {
                let (world, facts) = create.await;
                world.system.store.close().await.unwrap();
                (world.database, facts)
            })
        });
        (world_on(original.copy().await).await, facts.clone())
    }
}

/// Creates an installation with the sample organization.
pub async fn world_with_cast() -> (World, SampleOrganization) {
    static TEMPLATE: WorldTemplate<SampleOrganization> = WorldTemplate::new();
    TEMPLATE.copy(Box::pin(create_world_with_cast())).await
}

async fn create_world_with_cast() -> (World, SampleOrganization) {
    let world = world().await;
    let cast = world.create_cast().await;
    (world, cast)
}

impl World {
    pub async fn execute_sql(&self, statement: &str) {
        let tx = self.system.store.write().await.unwrap();
        tx.execute_unprepared(statement).await.unwrap();
        tx.commit().await.unwrap();
    }

    /// Completes the first-run setup, with Di as the owner of "Acme".
    pub async fn set_up(&self) -> (SignedIn, Caller) {
        let url = setup::link(&self.system).await.unwrap();
        let body = SetupBody {
            organization: "Acme".into(),
            name: "Di".into(),
            email: "di@example.com".into(),
            password: PASSWORD.into(),
            timezone: None,
        };
        let signed_in = setup::complete(&self.system, link_secret(&url), body).await.unwrap();
        let owner = login::caller(&self.system, signed_in.login, None).await.unwrap();
        (signed_in, owner)
    }

    /// Invites someone to the inviter's organization and accepts for them. The member's name is the capitalized part of
    /// the email address before the `@`.
    pub async fn join(&self, inviter: &Caller, email: &str, roles: &[&str]) -> Caller {
        let body = InvitationBody {
            email: email.into(),
            org_roles: roles.iter().map(|role| (*role).to_owned()).collect(),
            teams: Vec::new(),
        };
        let invited = invitations::create(&self.system, inviter, body, None).await.unwrap();
        let mut name = email.split('@').next().unwrap().to_owned();
        name[..1].make_ascii_uppercase();
        let body = AcceptBody { name, password: PASSWORD.into() };
        let signed_in = invitations::accept(&self.system, link_secret(&invited.url), body).await.unwrap();
        login::caller(&self.system, signed_in.login, Some(signed_in.organization)).await.unwrap()
    }

    /// Completes the first-run setup and creates the sample organization.
    pub async fn create_cast(&self) -> SampleOrganization {
        let system = &self.system;
        let (signed_in, di) = self.set_up().await;
        let lead = OrgRoleBody { name: "tech-lead".into(), permissions: Vec::new() };
        directory::org_roles::create(system, &di, lead, None).await.unwrap();
        let ana = self.join(&di, "ana@example.com", &["member", "tech-lead"]).await;
        let bo = self.join(&di, "bo@example.com", &["member"]).await;
        let cy = self.join(&di, "cy@example.com", &["member"]).await;
        let el = self.join(&di, "el@example.com", &["member"]).await;
        let sre = self.create_team(&di, "SRE", &[&ana, &bo]).await;
        let platform = self.create_team(&di, "platform", &[&bo, &cy]).await;
        let security = self.create_team(&di, "security", &[&di]).await;
        let eu_1 = self.create_cluster(&di, "eu-1", Some("production")).await;
        let api = self.create_project(&di, "api").await;
        let staging = self.create_environment(&di, "api", "staging", None).await;
        let production = self.create_environment(&di, "api", "production", Some("eu-1")).await;
        let organization = signed_in.organization;
        SampleOrganization {
            organization,
            ana,
            bo,
            cy,
            di,
            el,
            sre,
            platform,
            security,
            api,
            staging,
            production,
            eu_1,
        }
    }

    /// Creates a second organization, "Other", and returns its owner Zoe.
    pub async fn other_owner(&self) -> Caller {
        let sentence =
            service::accounts::organizations::create(&self.system, "Other", "zoe@other.example").await.unwrap();
        let url = sentence.split_whitespace().find(|word| word.starts_with("https://")).unwrap();
        let body = AcceptBody { name: "Zoe".into(), password: PASSWORD.into() };
        let signed_in = invitations::accept(&self.system, link_secret(url), body).await.unwrap();
        login::caller(&self.system, signed_in.login, None).await.unwrap()
    }

    /// Marks a login's email address as verified.
    pub async fn verify_email(&self, email: &str) {
        let tx = self.system.store.write().await.unwrap();
        let login = logins::by_email(&tx, email).await.unwrap().unwrap();
        logins::mark_verified(&tx, login.id, self.system.now()).await.unwrap();
        tx.commit().await.unwrap();
    }

    pub async fn create_team(&self, caller: &Caller, name: &str, members: &[&Caller]) -> TeamId {
        let members = members.iter().map(|member| member.member.to_string()).collect();
        let body = TeamBody { name: name.into(), members };
        directory::teams::create(&self.system, caller, body, None).await.unwrap().id.into()
    }

    pub async fn create_project(&self, caller: &Caller, slug: &str) -> ProjectId {
        let body = ProjectBody { slug: slug.into(), name: slug.to_uppercase(), aliases: None };
        directory::projects::create(&self.system, caller, &directory::projects::NewProject::new(body, Vec::new()), None)
            .await
            .unwrap()
            .id
            .into()
    }

    pub async fn create_environment(
        &self,
        caller: &Caller,
        project: &str,
        name: &str,
        cluster: Option<&str>,
    ) -> EnvironmentId {
        let cluster = cluster.map(str::to_owned);
        let body = EnvironmentBody {
            project: project.into(),
            name: name.into(),
            cluster,
            aliases: None,
            labels: None,
            counts_as: None,
        };
        directory::environments::create(&self.system, caller, body, None).await.unwrap().id.into()
    }

    pub async fn create_cluster(&self, caller: &Caller, slug: &str, label: Option<&str>) -> ClusterId {
        let environment = label.map(str::to_owned);
        let body =
            ClusterBody { slug: slug.into(), name: slug.to_uppercase(), environment, aliases: None, labels: None };
        directory::clusters::create(&self.system, caller, body, None).await.unwrap().id.into()
    }

    /// Issues an API token with these scopes, and returns the `Caller` that it authenticates.
    pub async fn token(&self, owner: &Caller, scopes: &[&str]) -> Caller {
        let scopes = scopes.iter().map(|scope| (*scope).to_owned()).collect();
        let body = TokenBody { name: "ci".into(), scopes, expires_in_days: None };
        let issued = tokens::issue(&self.system, owner, body, None).await.unwrap();
        tokens::authenticate(&self.system, &issued.secret).await.unwrap()
    }

    /// Deactivates a member, and confirms the impact if necessary.
    pub async fn deactivate(&self, caller: &Caller, member: MemberId) {
        let body = governance::wire::directory::MemberBody { active: Some(false), ..Default::default() };
        let update =
            async |confirmed| directory::members::update(&self.system, caller, member, body.clone(), confirmed).await;
        let done = match update(None).await {
            Err(Error::Unconfirmed(impact)) => update(Some(impact.digest())).await,
            other => other,
        };
        done.unwrap();
    }

    /// Reverts the named migration and all later ones, then reapplies them to the existing data.
    pub async fn migrate_again_since(&self, name: &str) {
        let migrations = Migrator::migrations();
        let since = migrations.iter().position(|migration| migration.name() == name).unwrap();
        let connection = sea_orm::Database::connect(&self.database.url).await.unwrap();
        Migrator::down(&connection, Some(u32::try_from(migrations.len() - since).unwrap())).await.unwrap();
        connection.close().await.unwrap();
        migration::up(&self.database.url).await.unwrap();
    }

    /// Returns whether a claim of the request would pass its checks.
    pub async fn can_run(&self, caller: &Caller, id: RequestId) -> bool {
        requests::gate(&self.system, caller, id).await.unwrap().data.ok
    }

    /// Returns the audit log, oldest first, as lines such as "Di created the team [team SRE]".
    pub async fn audit_lines(&self, auditor: &Caller) -> Vec<String> {
        let seek = PageRequest::first();
        let page = audit::list(&self.system, auditor, &audit::AuditFilter::default(), &seek).await.unwrap();
        let told = page.items.into_iter().rev().map(|event| format!("{} [{}]", event.headline(), event.subject));
        told.collect()
    }
}

/// Extracts the secret from the end of a one-time link.
pub fn link_secret(url: &str) -> &str {
    url.rsplit('/').next().unwrap()
}

pub fn password(text: &str) -> SecretString {
    SecretString::from(text.to_owned())
}

/// Asserts that the result is an [`Error::Invalid`], and returns the message for one field.
pub fn field_error<T: std::fmt::Debug>(result: Result<T, Error>, field: &str) -> String {
    match result {
        Err(Error::Invalid(errors)) => {
            errors.message_for(field).unwrap_or_else(|| panic!("no error for {field} among {errors:?}")).to_owned()
        }
        other => panic!("expected an error for {field}, got {other:?}"),
    }
}

/// Asserts that the result is an error, and returns its message.
pub fn error_text<T: std::fmt::Debug>(result: Result<T, Error>) -> String {
    result.expect_err("expected an error").to_string()
}

/// Opens a request to deploy to api / production.
pub async fn open_deployment(world: &World, caller: &Caller) -> RequestId {
    let body = OpenBody {
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reason: "Fix checkout".into(),
        ..OpenBody::default()
    };
    requests::open(&world.system, caller, requests::Submission::new(body), None).await.unwrap().request.id
}
