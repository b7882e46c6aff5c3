//! The section that sets the access to a project or a cluster.

use governance::Place;
use governance::authoring::impact::Impact;
use governance::organization::access_body::{AccessBody, GrantBody};
use governance::organization::grants::{AccessMode, GrantLevel, Resource};
use governance::support::names;
use leptos::prelude::*;
use service::directory::{projects, teams};
use service::revisions::Record;
use service::{Caller, System, resource_access, service_accounts};
use words::view;

use super::ImpactList;
use crate::components::picker::{PickerKind, ResourceField};
use crate::components::policies::RequiredReasonField;
use crate::form::{FormHandle, RevisionInput};
use crate::kit::{
    Button, Card, Checkbox, Choice, Disclosure, ErrorSummary, Fact, Facts, Form, Notice, RadioGroup, Tone,
};
use crate::server_functions::access::SetAccess;
use crate::{AppError, form};

const LABELS: [(&str, &str); 3] =
    [("grantees", t!(grants.grantees)), ("limited", t!(grants.limited)), ("readers", t!(grants.readers))];

/// A resource's access, and everything that the form offers. The form's values are the texts that people read and type.
#[derive(Clone)]
pub struct AccessChoices {
    resource: Resource,
    stored: AccessBody,
    /// A grant in all environments for each team and service account.
    grantees: Vec<GrantBody>,
    environments: Vec<String>,
}

fn label(grant: &GrantBody) -> String {
    let name = grant.name();
    if grant.team.is_some() { name.to_owned() } else { t!(grants.service_account, name) }
}

fn limited_label(grant: &GrantBody, environment: &str) -> String {
    t!(grants.in_environment, grantee = label(grant), environment)
}

impl AccessChoices {
    pub async fn load(system: &System, caller: &Caller, resource: Resource) -> Result<Self, AppError> {
        let stored = resource_access::show(system, caller, resource).await?;
        let teams = teams::choices(system, caller).await?.into_iter().map(|team| GrantBody::for_team(team.name));
        let accounts = service_accounts::names(system, caller).await?.into_iter();
        let mut grantees = Vec::from_iter(teams.chain(accounts.map(|one| GrantBody::for_service_account(one.name))));
        let mut environments = Vec::new();
        if let Place::Project(id) = resource.into() {
            environments.extend(projects::show(system, caller, id).await?.environments.into_iter().map(|one| one.name));
        }
        // A grant names a team or an environment by its id if another one has the same name.
        for mut grant in stored.grants.clone() {
            let unlisted = grant.environments.take().into_iter().flatten().filter(|name| !environments.contains(name));
            environments.extend(Vec::from_iter(unlisted));
            grant.level = GrantLevel::Request;
            grantees.extend((!grantees.contains(&grant)).then_some(grant));
        }
        Ok(Self { resource, stored, grantees, environments })
    }

    fn limited(&self) -> impl Iterator<Item = (&GrantBody, &String)> {
        self.grantees.iter().flat_map(|grant| self.environments.iter().map(move |environment| (grant, environment)))
    }

    fn find(&self, field: &'static str, text: &str) -> Result<&GrantBody, AppError> {
        let find = |name: fn(&GrantBody) -> String| self.grantees.iter().find(|one| names::same(&name(one), text));
        let found = find(label).or_else(|| find(|one| one.name().to_owned()));
        found.ok_or_else(|| AppError::invalid().field(field, t!(grants.unknown, text)))
    }

    /// Turns the values of the form's lists into grants. A grant to request includes reading.
    pub fn parse(
        &self,
        grantees: &[String],
        limited: &[String],
        readers: &[String],
    ) -> Result<Vec<GrantBody>, AppError> {
        let mut grants: Vec<GrantBody> = Vec::new();
        for text in grantees {
            let found = self.find("grantees", text)?;
            grants.extend((!grants.contains(found)).then(|| found.clone()));
        }
        for text in limited {
            let found =
                self.limited().find(|(grant, environment)| names::same(&limited_label(grant, environment), text));
            let (found, environment) =
                found.ok_or_else(|| AppError::invalid().field("limited", t!(grants.unknown_limited, text)))?;
            match grants.iter_mut().find(|grant| label(grant) == label(found)).map(|grant| &mut grant.environments) {
                Some(Some(environments)) => environments.push(environment.clone()),
                Some(None) => {
                    return Err(AppError::invalid().field("limited", t!(grants.granted_twice, grantee = label(found))));
                }
                None => grants.push(found.clone().limited_to(vec![environment.clone()])),
            }
        }
        for text in readers {
            let found = self.find("readers", text)?;
            let is_granted = grants.iter().any(|grant| label(grant) == label(found));
            grants.extend((!is_granted).then(|| found.clone().read_only()));
        }
        Ok(grants)
    }

    /// Returns the stored values of the form's lists: the grantees, the limited ones, and the readers.
    fn stored_values(&self) -> [Vec<String>; 3] {
        let grants = |level| self.stored.grants.iter().filter(move |grant| grant.level == level);
        let limited = grants(GrantLevel::Request)
            .flat_map(|grant| grant.environments.iter().flatten().map(|one| limited_label(grant, one)));
        let unlimited = |level| grants(level).filter(|grant| grant.environments.is_none()).map(label).collect();
        [unlimited(GrantLevel::Request), limited.collect(), unlimited(GrantLevel::Read)]
    }
}

#[component]
pub fn AccessCard(choices: AccessChoices, can_manage: bool) -> impl IntoView {
    let is_cluster = matches!(choices.resource, Resource::Cluster { .. });
    let description = if is_cluster { t!(grants.cluster_description) } else { "" };
    let content = if can_manage {
        view! { <AccessForm choices is_cluster /> }.into_any()
    } else {
        let [all, limited, readers] = choices.stored_values();
        let requesters = match ([all, limited].concat(), choices.stored.mode) {
            (_, AccessMode::Open) => t!(grants.open_hint).to_owned(),
            (names, _) if names.is_empty() => t!(grants.no_one).to_owned(),
            (names, _) => names.join(", "),
        };
        let readers = match choices.stored.mode {
            AccessMode::Private if readers.is_empty() => t!(grants.read_by_same).to_owned(),
            AccessMode::Private => t!(grants.read_by_more, names = readers.join(", ")),
            _ => t!(grants.read_by_all).to_owned(),
        };
        let (mode, others) = match choices.stored.mode {
            AccessMode::Open => (t!(grants.open), None),
            AccessMode::Restricted => (t!(grants.restricted), None),
            AccessMode::Private => {
                (t!(grants.private), Some(view! { <p class="text-sm text-muted">{t!(grants.other_readers)}</p> }))
            }
        };
        view! {
            <div class="grid gap-4">
                <Facts>
                    <Fact term=t!(grants.title)>{mode}</Fact>
                    <Fact term=t!(grants.requesters_term)>{requesters}</Fact>
                    <Fact term=t!(grants.readers_term)>{readers}</Fact>
                </Facts>
                {others}
            </div>
        }
        .into_any()
    };
    view! { <Card title=t!(grants.title) description id="access">{content}</Card> }
}

#[component]
fn AccessForm(choices: AccessChoices, is_cluster: bool) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<SetAccess>());
    let record = Record::Access(choices.resource);
    let modes = vec![
        Choice::new("open", t!(grants.open)).hint(t!(grants.open_hint)),
        Choice::new("restricted", t!(grants.restricted)).hint(t!(grants.restricted_hint)),
        Choice::new("private", t!(grants.private)).hint(t!(grants.private_hint)),
    ];
    let mode = match choices.stored.mode {
        AccessMode::Open => "open",
        AccessMode::Restricted => "restricted",
        AccessMode::Private => "private",
    };
    let mode = form.value("mode", mode);
    let choice = |text: String| Choice::new(text.clone(), text);
    let [stored, stored_limited, stored_readers] = choices.stored_values();
    let grantees = Vec::from_iter(choices.grantees.iter().map(label).map(choice));
    let limited =
        Vec::from_iter(choices.limited().map(|(grant, environment)| choice(limited_label(grant, environment))));
    let selected = form.values("limited", &stored_limited);
    let open = !selected.is_empty() || !form.value("limited.more", "").is_empty();
    let limited = (!limited.is_empty()).then(|| {
        view! {
            <Disclosure summary=t!(grants.limited_summary) open>
                <ResourceField form name="limited" legend=t!(grants.limited) kind=PickerKind::LimitedGrantees choices=limited selected hint=t!(grants.limited_hint) />
            </Disclosure>
        }
    });
    let (readers, selected) = (grantees.clone(), form.values("readers", &stored_readers));
    let open = !selected.is_empty() || !form.value("readers.more", "").is_empty();
    let (field, id) = (if is_cluster { "cluster" } else { "project" }, choices.resource.id().to_string());
    view! {
        <Form action={form::action::<SetAccess>()}>
            <ErrorSummary errors=form.problems(&LABELS) />
            <RevisionInput record form />
            <input type="hidden" name=field value=id />
            <RadioGroup name="mode" legend=t!(grants.mode) choices=modes selected=mode />
            // The first radio button has the field's name as its ID.
            <div class="form [form:has(#mode:checked)_&]:hidden">
                <ResourceField form name="grantees" legend=t!(grants.grantees) kind=PickerKind::Grantees choices=grantees selected=form.values("grantees", &stored) hint=t!(grants.grantees_hint) />
                {limited}
                <div class="form [form:not(:has([name=mode][value=private]:checked))_&]:hidden">
                    <Disclosure summary=t!(grants.readers_summary) open>
                        <ResourceField form name="readers" legend=t!(grants.readers) kind=PickerKind::Grantees choices=readers selected shares_suggestions=true />
                    </Disclosure>
                    <p class="field-hint">{t!(grants.other_readers)}</p>
                </div>
            </div>
            <RequiredReasonField form id="access-reason" />
            {form.impact().map(confirm_impact)}
            <div class="actions"><Button>{t!(grants.save)}</Button></div>
        </Form>
    }
}

pub(crate) fn confirm_impact(mut impact: Impact) -> impl IntoView {
    let digest = impact.digest().to_string();
    let names = Vec::from_iter(std::mem::take(&mut impact.members).into_iter().map(|member| member.name));
    let title = if impact.blocks() {
        t!(impact.blocks_title).to_owned()
    } else {
        t!(grants.refuses_title, count = names.len())
    };
    let refused = (!names.is_empty()).then(|| view! { <p>{t!(grants.refused, names = names.join(", "))}</p> });
    view! {
        <Notice tone=Tone::Warn live=true title>
            {refused}
            <ImpactList impact />
            <p>{t!(impact.not_changed_yet)}</p>
        </Notice>
        <Checkbox name="confirmed" value=digest label=t!(impact.confirm_anyway) />
    }
}
