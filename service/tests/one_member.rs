//! Property test: after any sequence of invitations, account links, logins, email changes and SCIM calls, an identity
//! provider's user maps to at most one active member of an organization.

use crate::support::{Cast, PASSWORD, World, secret, world_with_cast};
use chrono::TimeDelta;
use governance::ids::{LoginId, MemberId};
use governance::scim::{Email, User};
use governance::wire::directory::{AcceptBody, InvitationBody, MemberBody};
use governance::wire::single_sign_on::{JoiningBody, ScimBody, SignOnBody};
use governance::{Member, Roster};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use service::accounts::factors::Proof;
use service::accounts::providers::scim::{self, Client, users};
use service::accounts::providers::{self, Identity, Provider, rules};
use service::accounts::{email, invitations};
use service::directory::{duplicates, members};
use service::store::account_links::{self, Link, Purpose};
use service::store::scim::{Lookup, connections};
use service::store::{self, Tx, facts, logins};
use service::{Error, System};
use sha2::{Digest, Sha256};
use std::collections::BTreeSet;
use uuid::Uuid;

const OKTA: &str = "https://acme.okta.example";
const PEOPLE: u64 = 60;
const STEPS: usize = 24;

/// A random operation on a person. Each `usize` is an index into their three email addresses.
#[derive(Clone, Copy, Debug)]
enum Step {
    Invite(usize),
    AcceptWithPassword(usize),
    AcceptWithProvider(usize),
    LogIn,
    Link(usize),
    ChangeAddressAtProvider(usize),
    ChangeAddressHere { from: usize, to: usize },
    Push { active: bool, alias: Option<usize> },
    DeleteUser,
    SetActiveByHand(usize, bool),
    Keep(usize),
    Separate(usize),
    MakeOwner(usize),
}

impl Step {
    fn random(rng: &mut StdRng) -> Self {
        let (one, other) = (rng.random_range(0..3), rng.random_range(0..3));
        let steps = [
            (Self::Invite(one), 4),
            (Self::AcceptWithPassword(one), 4),
            (Self::AcceptWithProvider(one), 2),
            (Self::LogIn, 3),
            (Self::Link(one), 2),
            (Self::ChangeAddressAtProvider(one), 3),
            (Self::ChangeAddressHere { from: one, to: other }, 2),
            (Self::Push { active: rng.random_bool(0.75), alias: rng.random_bool(0.3).then_some(one) }, 3),
            (Self::DeleteUser, 1),
            (Self::SetActiveByHand(one, rng.random_bool(0.6)), 2),
            (Self::Keep(one), 1),
            (Self::Separate(one), 1),
            (Self::MakeOwner(one), 2),
        ];
        steps.choose_weighted(rng, |(_, weight)| *weight).unwrap().0
    }
}

/// A user of the identity provider, with the data that the provider has sent to Countersign.
struct Person<'a> {
    system: &'a System,
    cast: &'a Cast,
    client: &'a Client,
    subject: String,
    addresses: [String; 3],
    /// The index of the user's current address at the provider.
    current: usize,
    invitations: [String; 3],
    user: Option<Uuid>,
    pushed: Vec<usize>,
    last_login: Option<usize>,
}

impl Person<'_> {
    fn identity(&self) -> Identity {
        let (subject, email) = (self.subject.clone(), self.addresses[self.current].clone());
        Identity { issuer: OKTA.into(), subject, email, is_verified: true, ..Identity::default() }
    }

    async fn member(&self, address: usize) -> Result<(Member, LoginId), Error> {
        let tx = self.system.store.read().await?;
        let roster = facts::roster(&tx, self.cast.organization).await?;
        let member = roster.find_member(&self.addresses[address]).ok_or(Error::NotFound("member"))?;
        Ok((member.clone(), logins::of_member(&tx, member.id).await?.id))
    }

    async fn take(&mut self, step: Step) -> Result<(), Error> {
        let (system, di) = (self.system, &self.cast.di);
        match step {
            Step::Invite(address) => {
                let body = InvitationBody { email: self.addresses[address].clone(), ..InvitationBody::default() };
                self.invitations[address] = invitations::create(system, di, body, None).await?.url;
            }
            Step::AcceptWithPassword(address) => {
                let body = AcceptBody { name: self.subject.clone(), password: PASSWORD.into() };
                invitations::accept(system, secret(&self.invitations[address]), body).await?;
            }
            Step::AcceptWithProvider(address) => self.log_in(Some(self.invitations[address].clone())).await?,
            Step::LogIn => self.log_in(None).await?,
            Step::Link(address) => {
                let (_, login) = self.member(address).await?;
                let was_linked = providers::linked(system, login).await?[0].account.is_some();
                providers::link(system, login, &self.identity(), None, Some(Proof { at: system.now(), by: None }))
                    .await?;
                self.last_login = if was_linked { self.last_login } else { Some(self.current) };
            }
            Step::ChangeAddressAtProvider(address) => self.current = address,
            Step::ChangeAddressHere { from, to } => self.change_address(self.member(from).await?.1, to).await?,
            Step::Push { active, alias } => self.push(active, alias).await?,
            Step::DeleteUser => {
                users::delete(system, self.client, self.user.unwrap_or_default()).await?;
                (self.user, self.pushed) = (None, Vec::new());
            }
            Step::SetActiveByHand(address, active) => {
                let body = MemberBody { active: Some(active), ..MemberBody::default() };
                members::update(system, di, self.member(address).await?.0.id, body, None).await?;
            }
            Step::MakeOwner(address) => {
                let body = MemberBody { org_roles: Some(vec!["owner".into()]), ..MemberBody::default() };
                members::update(system, di, self.member(address).await?.0.id, body, None).await?;
            }
            Step::Separate(address) => drop(duplicates::separate(system, di, self.member(address).await?.0.id).await?),
            Step::Keep(address) => drop(duplicates::keep(system, di, self.member(address).await?.0.id, None).await?),
        }
        Ok(())
    }

    async fn log_in(&mut self, invitation: Option<String>) -> Result<(), Error> {
        // For a known account, the provider's address is recorded even if the login is refused.
        let is_known =
            store::providers::by_subject(&self.system.store.read().await?, OKTA, &self.subject).await?.is_some();
        if is_known && invitation.is_none() {
            self.last_login = Some(self.current);
        }
        providers::sign_in(self.system, self.identity(), invitation.as_deref().map(secret), None).await?;
        self.last_login = Some(self.current);
        Ok(())
    }

    /// Changes the login's email address by creating and opening a verification link.
    async fn change_address(&self, login: LoginId, to: usize) -> Result<(), Error> {
        let (now, secret) = (self.system.now(), Uuid::now_v7().to_string());
        let email = Some(self.addresses[to].clone());
        let link = Link { login, email, made_by: None, expires_at: now + TimeDelta::hours(1) };
        let tx = self.system.store.write().await?;
        account_links::insert(&tx, Purpose::Email, &link, &hex::encode(Sha256::digest(&secret)), now).await?;
        tx.commit().await?;
        email::verify(self.system, login, &secret).await.map(drop)
    }

    async fn push(&mut self, active: bool, alias: Option<usize>) -> Result<(), Error> {
        let pushed: Vec<usize> = [self.current].into_iter().chain(alias).collect();
        let emails = pushed.iter().map(|at| Email { value: Some(self.addresses[*at].clone()), ..Email::default() });
        let user =
            User { user_name: self.subject.clone(), emails: emails.collect(), active: Some(active), ..User::default() };
        let saved = match self.user {
            Some(id) => users::update(self.system, self.client, id, &|_| Ok(user.clone())).await?,
            None => users::create(self.system, self.client, &user).await?,
        };
        self.user = Some(saved.id);
        // A deactivation can keep the previous addresses.
        if saved.attributes.emails == user.emails {
            self.pushed = pushed;
        }
        Ok(())
    }

    /// Returns two sets of members, one for the linked account and one for the SCIM user. Each set has the directly
    /// linked member and the members with a matching address.
    async fn members(&self, tx: &Tx, roster: &Roster) -> [BTreeSet<MemberId>; 2] {
        let organization = self.cast.organization;
        let with = |addresses: &[usize]| -> BTreeSet<MemberId> {
            addresses.iter().filter_map(|at| Some(roster.find_member(&self.addresses[*at])?.id)).collect()
        };
        let (mut of_account, mut of_user) = (with(self.last_login.as_slice()), with(&self.pushed));
        if let Some(link) = store::providers::by_subject(tx, OKTA, &self.subject).await.unwrap() {
            of_account.extend(store::providers::member(tx, organization, link.login).await.unwrap());
        }
        let connection = connections::find(tx, organization, OKTA).await.unwrap().unwrap().id;
        let users = store::scim::users::find(tx, connection, Lookup::Name(&self.subject)).await.unwrap();
        of_user.extend(users.iter().filter_map(|user| user.member));
        // Countersign can't know that an account and a SCIM user are the same person until they share a member or an
        // address.
        if !of_account.is_disjoint(&of_user) || self.last_login.is_some_and(|at| self.pushed.contains(&at)) {
            of_user.extend(&of_account);
        }
        [of_account, of_user]
    }

    /// Counts the active members in each set from [`Self::matching_members`].
    async fn count_active(&self) -> [usize; 2] {
        let tx = self.system.store.read().await.unwrap();
        let roster = facts::roster(&tx, self.cast.organization).await.unwrap();
        self.members(&tx, &roster).await.map(|ids| ids.into_iter().filter_map(|id| roster.active(id)).count())
    }
}

async fn world_with_scim(has_joining_rule: bool) -> (World, Cast, Client) {
    let (mut world, cast) = world_with_cast().await;
    let okta = Provider { name: "Okta".into(), issuer: OKTA.into(), domains: Vec::new(), sends_groups: false };
    world.system = world.system.with_providers(vec![okta]);
    let rule = JoiningBody { domain: Some("example.com".into()), org_role: "member".into(), ..JoiningBody::default() };
    let body = SignOnBody { joining: has_joining_rule.then_some(rule).into_iter().collect(), groups: Vec::new() };
    rules::save(&world.system, &cast.di, body, None).await.unwrap();
    let body = ScimBody { provider: None, org_role: "member".into() };
    let token = scim::connect(&world.system, &cast.di, &body, None).await.unwrap().secret;
    let client = scim::authenticate(&world.system, &token).await.unwrap();
    (world, cast, client)
}

async fn holds_for_everyone(has_joining_rule: bool) {
    let (world, cast, client) = world_with_scim(has_joining_rule).await;
    for seed in 0..PEOPLE {
        let mut rng = StdRng::seed_from_u64(seed * 2 + u64::from(has_joining_rule));
        let mut person = Person {
            system: &world.system,
            cast: &cast,
            client: &client,
            subject: format!("person{seed}"),
            addresses: [0, 1, 2].map(|number| format!("person{seed}.{number}@example.com")),
            current: 0,
            invitations: Default::default(),
            user: None,
            pushed: Vec::new(),
            last_login: None,
        };
        let mut history = Vec::new();
        for _ in 0..STEPS {
            let step = Step::random(&mut rng);
            let result = Box::pin(person.take(step)).await;
            history.push((step, result.is_ok()));
            assert!(!matches!(result, Err(Error::Internal(_))), "{result:?} after {history:?}");
            let most = usize::from(result.is_err() || !matches!(step, Step::Push { active: false, .. }));
            let [of_account, of_user] = person.count_active().await;
            assert!(of_account <= 1 && of_user <= most, "{of_account} and {of_user} members after {history:?}");
        }
    }
    let roster = facts::roster(&world.system.store.read().await.unwrap(), cast.organization).await.unwrap();
    assert!(roster.duplicates().count() > 5, "too few cases had two members for one person");
    for (duplicate, counted) in roster.duplicates() {
        let person = |id| roster.member(id).unwrap().email.split('.').next().map(str::to_owned);
        assert!(person(duplicate) == person(counted) && roster.duplicate_of(counted).is_none());
    }
}

#[tokio::test]
async fn a_user_is_at_most_one_active_member_where_people_are_invited() {
    holds_for_everyone(false).await;
}

#[tokio::test]
async fn a_user_is_at_most_one_active_member_where_people_join_by_a_rule() {
    holds_for_everyone(true).await;
}
