//! Property test: after any sequence of invitations, account links, logins, email changes and SCIM calls, an identity
//! provider's user maps to at most one active member of an organization.

use crate::support::{PASSWORD, SampleOrganization, World, link_secret, world_with_cast};
use chrono::TimeDelta;
use governance::ids::{LoginId, MemberId};
use governance::organization::scim::{Email, User};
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
use service::store::identity::account_links::{self, AccountLink, LinkPurpose};
use service::store::identity::logins;
use service::store::identity::scim::{Lookup, connections};
use service::store::organization::facts;
use service::store::{self, Tx};
use service::{Error, System};
use sha2::{Digest, Sha256};
use std::collections::BTreeSet;
use uuid::Uuid;

const OKTA_ISSUER: &str = "https://acme.okta.example";
const PERSON_COUNT: u64 = 60;
const STEPS_PER_PERSON: usize = 24;

/// A random operation on a person. Each `usize` is an index into their three email addresses.
#[derive(Clone, Copy, Debug)]
enum Step {
    Invite(usize),
    AcceptWithPassword(usize),
    AcceptWithProvider(usize),
    LogIn,
    LinkAccount(usize),
    ChangeAddressAtProvider(usize),
    ChangeAddressInCountersign { from: usize, to: usize },
    ScimPush { active: bool, alias: Option<usize> },
    ScimDelete,
    SetActiveManually(usize, bool),
    MakeDuplicatePrimary(usize),
    SeparateDuplicate(usize),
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
            (Self::LinkAccount(one), 2),
            (Self::ChangeAddressAtProvider(one), 3),
            (Self::ChangeAddressInCountersign { from: one, to: other }, 2),
            (Self::ScimPush { active: rng.random_bool(0.75), alias: rng.random_bool(0.3).then_some(one) }, 3),
            (Self::ScimDelete, 1),
            (Self::SetActiveManually(one, rng.random_bool(0.6)), 2),
            (Self::MakeDuplicatePrimary(one), 1),
            (Self::SeparateDuplicate(one), 1),
            (Self::MakeOwner(one), 2),
        ];
        steps.choose_weighted(rng, |(_, weight)| *weight).unwrap().0
    }
}

/// A user of the identity provider, with the data that the provider has sent to Countersign.
struct SimulatedUser<'a> {
    system: &'a System,
    cast: &'a SampleOrganization,
    scim_client: &'a Client,
    subject: String,
    addresses: [String; 3],
    /// The index of the user's current address at the provider.
    current_address: usize,
    invitation_urls: [String; 3],
    scim_user_id: Option<Uuid>,
    pushed_addresses: Vec<usize>,
    last_login_address: Option<usize>,
}

impl SimulatedUser<'_> {
    fn identity(&self) -> Identity {
        let (subject, email) = (self.subject.clone(), self.addresses[self.current_address].clone());
        Identity { issuer: OKTA_ISSUER.into(), subject, email, is_verified: true, ..Identity::default() }
    }

    async fn member_with_address(&self, address: usize) -> Result<(Member, LoginId), Error> {
        let tx = self.system.store.read().await?;
        let roster = facts::roster(&tx, self.cast.organization).await?;
        let member = roster.find_member(&self.addresses[address]).ok_or(Error::NotFound("member"))?;
        Ok((member.clone(), logins::for_member(&tx, member.id).await?.id))
    }

    async fn apply_step(&mut self, step: Step) -> Result<(), Error> {
        let (system, di) = (self.system, &self.cast.di);
        match step {
            Step::Invite(address) => {
                let body = InvitationBody { email: self.addresses[address].clone(), ..InvitationBody::default() };
                self.invitation_urls[address] = invitations::create(system, di, body, None).await?.url;
            }
            Step::AcceptWithPassword(address) => {
                let body = AcceptBody { name: self.subject.clone(), password: PASSWORD.into() };
                invitations::accept(system, link_secret(&self.invitation_urls[address]), body).await?;
            }
            Step::AcceptWithProvider(address) => self.log_in(Some(self.invitation_urls[address].clone())).await?,
            Step::LogIn => self.log_in(None).await?,
            Step::LinkAccount(address) => {
                let (_, login) = self.member_with_address(address).await?;
                let was_linked = providers::linked(system, login).await?[0].account.is_some();
                providers::link(system, login, &self.identity(), None, Some(Proof { at: system.now(), by: None }))
                    .await?;
                self.last_login_address = if was_linked { self.last_login_address } else { Some(self.current_address) };
            }
            Step::ChangeAddressAtProvider(address) => self.current_address = address,
            Step::ChangeAddressInCountersign { from, to } => {
                self.change_address(self.member_with_address(from).await?.1, to).await?
            }
            Step::ScimPush { active, alias } => self.push_scim_user(active, alias).await?,
            Step::ScimDelete => {
                users::delete(system, self.scim_client, self.scim_user_id.unwrap_or_default()).await?;
                (self.scim_user_id, self.pushed_addresses) = (None, Vec::new());
            }
            Step::SetActiveManually(address, active) => {
                let body = MemberBody { active: Some(active), ..MemberBody::default() };
                members::update(system, di, self.member_with_address(address).await?.0.id, body, None).await?;
            }
            Step::MakeOwner(address) => {
                let body = MemberBody { org_roles: Some(vec!["owner".into()]), ..MemberBody::default() };
                members::update(system, di, self.member_with_address(address).await?.0.id, body, None).await?;
            }
            Step::SeparateDuplicate(address) => {
                drop(duplicates::separate(system, di, self.member_with_address(address).await?.0.id).await?)
            }
            Step::MakeDuplicatePrimary(address) => {
                drop(duplicates::make_primary(system, di, self.member_with_address(address).await?.0.id, None).await?)
            }
        }
        Ok(())
    }

    async fn log_in(&mut self, invitation: Option<String>) -> Result<(), Error> {
        // For a known account, the provider's address is recorded even if the login is refused.
        let is_known =
            store::identity::providers::by_subject(&self.system.store.read().await?, OKTA_ISSUER, &self.subject)
                .await?
                .is_some();
        if is_known && invitation.is_none() {
            self.last_login_address = Some(self.current_address);
        }
        providers::sign_in(self.system, self.identity(), invitation.as_deref().map(link_secret), None).await?;
        self.last_login_address = Some(self.current_address);
        Ok(())
    }

    /// Changes the login's email address by creating and opening a verification link.
    async fn change_address(&self, login: LoginId, to: usize) -> Result<(), Error> {
        let (now, secret) = (self.system.now(), Uuid::now_v7().to_string());
        let email = Some(self.addresses[to].clone());
        let link = AccountLink { login, email, expires_at: now + TimeDelta::hours(1) };
        let tx = self.system.store.write().await?;
        account_links::insert(&tx, LinkPurpose::Email, &link, &hex::encode(Sha256::digest(&secret)), now).await?;
        tx.commit().await?;
        email::verify(self.system, login, &secret).await.map(drop)
    }

    async fn push_scim_user(&mut self, active: bool, alias: Option<usize>) -> Result<(), Error> {
        let pushed: Vec<usize> = [self.current_address].into_iter().chain(alias).collect();
        let emails = pushed.iter().map(|at| Email { value: Some(self.addresses[*at].clone()), ..Email::default() });
        let user =
            User { user_name: self.subject.clone(), emails: emails.collect(), active: Some(active), ..User::default() };
        let saved = match self.scim_user_id {
            Some(id) => users::update(self.system, self.scim_client, id, &|_| Ok(user.clone())).await?,
            None => users::create(self.system, self.scim_client, &user).await?,
        };
        self.scim_user_id = Some(saved.id);
        // A deactivation can keep the previous addresses.
        if saved.attributes.emails == user.emails {
            self.pushed_addresses = pushed;
        }
        Ok(())
    }

    /// Returns two sets of members, one for the linked account and one for the SCIM user. Each set has the directly
    /// linked member and the members with a matching address.
    async fn matching_members(&self, tx: &Tx, roster: &Roster) -> [BTreeSet<MemberId>; 2] {
        let organization = self.cast.organization;
        let with = |addresses: &[usize]| -> BTreeSet<MemberId> {
            addresses.iter().filter_map(|at| Some(roster.find_member(&self.addresses[*at])?.id)).collect()
        };
        let (mut of_account, mut of_user) = (with(self.last_login_address.as_slice()), with(&self.pushed_addresses));
        if let Some(link) = store::identity::providers::by_subject(tx, OKTA_ISSUER, &self.subject).await.unwrap() {
            of_account.extend(store::identity::providers::find_member(tx, organization, link.login).await.unwrap());
        }
        let connection = connections::find(tx, organization, OKTA_ISSUER).await.unwrap().unwrap().id;
        let users = store::identity::scim::users::find(tx, connection, Lookup::Name(&self.subject)).await.unwrap();
        of_user.extend(users.iter().filter_map(|user| user.member));
        // Countersign can't know that an account and a SCIM user are the same person until they share a member or an
        // address.
        if !of_account.is_disjoint(&of_user)
            || self.last_login_address.is_some_and(|at| self.pushed_addresses.contains(&at))
        {
            of_user.extend(&of_account);
        }
        [of_account, of_user]
    }

    /// Counts the active members in each set from [`Self::matching_members`].
    async fn count_active(&self) -> [usize; 2] {
        let tx = self.system.store.read().await.unwrap();
        let roster = facts::roster(&tx, self.cast.organization).await.unwrap();
        self.matching_members(&tx, &roster).await.map(|ids| ids.into_iter().filter_map(|id| roster.active(id)).count())
    }
}

async fn world_with_scim(has_joining_rule: bool) -> (World, SampleOrganization, Client) {
    let (mut world, cast) = world_with_cast().await;
    let okta = Provider { name: "Okta".into(), issuer: OKTA_ISSUER.into(), domains: Vec::new(), sends_groups: false };
    world.system = world.system.with_providers(vec![okta]);
    let rule = JoiningBody { domain: Some("example.com".into()), org_role: "member".into(), ..JoiningBody::default() };
    let body = SignOnBody { joining: has_joining_rule.then_some(rule).into_iter().collect(), groups: Vec::new() };
    rules::save(&world.system, &cast.di, body, None).await.unwrap();
    let body = ScimBody { provider: None, org_role: "member".into() };
    let token = scim::connect(&world.system, &cast.di, &body, None).await.unwrap().secret;
    let client = scim::authenticate(&world.system, &token).await.unwrap();
    (world, cast, client)
}

async fn assert_at_most_one_active_member(has_joining_rule: bool) {
    let (world, cast, client) = world_with_scim(has_joining_rule).await;
    for seed in 0..PERSON_COUNT {
        let mut rng = StdRng::seed_from_u64(seed * 2 + u64::from(has_joining_rule));
        let mut person = SimulatedUser {
            system: &world.system,
            cast: &cast,
            scim_client: &client,
            subject: format!("person{seed}"),
            addresses: [0, 1, 2].map(|number| format!("person{seed}.{number}@example.com")),
            current_address: 0,
            invitation_urls: Default::default(),
            scim_user_id: None,
            pushed_addresses: Vec::new(),
            last_login_address: None,
        };
        let mut history = Vec::new();
        for _ in 0..STEPS_PER_PERSON {
            let step = Step::random(&mut rng);
            let result = Box::pin(person.apply_step(step)).await;
            history.push((step, result.is_ok()));
            assert!(!matches!(result, Err(Error::Internal(_))), "{result:?} after {history:?}");
            let most = usize::from(result.is_err() || !matches!(step, Step::ScimPush { active: false, .. }));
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
async fn user_has_at_most_one_active_member_with_invitations() {
    assert_at_most_one_active_member(false).await;
}

#[tokio::test]
async fn user_has_at_most_one_active_member_with_a_joining_rule() {
    assert_at_most_one_active_member(true).await;
}
