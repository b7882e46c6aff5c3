//! The organization data that the policy editor's preview needs, in a form small enough for a browser.
//!
//! The preview runs the real decision code in the browser, so it needs the roster and the time zone. Two thousand
//! members take about 200 kB before compression.

mod restrictions;
mod summary;

use crate::authoring::preview::{DraftPreview, Preview, check_for_preview};
use crate::gate::BindingPools;
use crate::ids::{MemberId, OrgRoleId, TeamId, TemplateId};
use crate::organization::action::{Action, Actions, CustomAction, Definition};
use crate::organization::labels;
use crate::organization::people::{Member, OrgRole, Permission, Roster, Team};
use crate::organization::resources::Resources;
use crate::policy::clocks::{Clocks, ZoneDatabase, ZoneTable};
use crate::policy::{Binding, Mode, PolicyBody};
use crate::timing::zone::Tz;
use crate::{Facts, Place, Timestamp};
use restrictions::Restrictions;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
pub use summary::{DraftSummary, SummarizedDraft};
use uuid::Uuid;

/// The number of weeks of local times sent to the browser. The preview looks a week ahead, and a page can stay open for
/// several weeks.
const ZONE_TABLE_WEEKS: u32 = 6;

/// The members, teams, roles, actions and local times of one organization, as sent to the policy editor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EditorFacts {
    members: Vec<MemberFact>,
    teams: Vec<(TeamId, String)>,
    roles: Vec<(OrgRoleId, String, BTreeSet<Permission>)>,
    /// The organization's custom actions.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    actions: Vec<Definition>,
    /// The environment names used in the organization.
    pub environments: BTreeSet<String>,
    /// The labels used on environments and clusters, such as "tier: critical".
    #[serde(default)]
    pub labels: BTreeSet<String>,
    /// The organization's time zone.
    pub zone: Tz,
    /// The time zone offsets of the coming weeks, because the browser has no time zone database.
    pub clocks: ZoneTable,
    /// The server's time, to the millisecond. Parsing a number needs less browser code than parsing a date.
    #[serde(with = "chrono::serde::ts_milliseconds")]
    pub now: Timestamp,
    /// The member who edits the policy, and becomes the first member of new teams.
    #[serde(default)]
    reader: Option<MemberId>,
    #[serde(default)]
    restrictions: Restrictions,
}

/// A member, with teams and roles as indexes into the lists of [`EditorFacts`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct MemberFact {
    id: MemberId,
    name: String,
    email: String,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    inactive: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    duplicate_of: Option<MemberId>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    teams: Vec<usize>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    roles: Vec<usize>,
}

impl EditorFacts {
    pub fn from_facts(facts: &Facts, now: Timestamp) -> Self {
        let roster = &facts.roster;
        let teams: Vec<_> = roster.teams().map(|team| (team.id, team.name.clone())).collect();
        let roles: Vec<_> = roster.roles().map(|role| (role.id, role.name.clone(), role.permissions.clone())).collect();
        let members = roster.members().map(|member| MemberFact {
            id: member.id,
            name: member.name.clone(),
            email: member.email.clone(),
            inactive: !member.active,
            duplicate_of: roster.duplicate_of(member.id),
            teams: member.teams.iter().filter_map(|id| teams.iter().position(|team| team.0 == *id)).collect(),
            roles: member.roles.iter().filter_map(|id| roles.iter().position(|role| role.0 == *id)).collect(),
        });
        Self {
            members: members.collect(),
            actions: custom_actions(facts),
            environments: environment_names(facts),
            labels: label_texts(facts),
            zone: facts.settings.timezone,
            clocks: ZoneTable::new(now, ZONE_TABLE_WEEKS * 7),
            now,
            reader: None,
            restrictions: Restrictions::new(facts),
            teams,
            roles,
        }
    }

    #[must_use]
    pub fn with_editor(self, reader: MemberId) -> Self {
        Self { reader: Some(reader), ..self }
    }

    /// Returns the actions that can be requested.
    pub fn actions(&self) -> Actions {
        with_built_in_actions(&self.actions)
    }

    pub fn roster(&self) -> Roster {
        let member = |fact: &MemberFact| Member {
            id: fact.id,
            name: fact.name.clone(),
            email: fact.email.clone(),
            active: !fact.inactive,
            teams: fact.teams.iter().filter_map(|index| self.teams.get(*index)).map(|team| team.0).collect(),
            roles: fact.roles.iter().filter_map(|index| self.roles.get(*index)).map(|role| role.0).collect(),
        };
        // The preview doesn't depend on whether a role is built in.
        let role = |(id, name, permissions): &(OrgRoleId, String, BTreeSet<Permission>)| OrgRole {
            id: *id,
            name: name.clone(),
            permissions: permissions.clone(),
            built_in: false,
        };
        Roster::new(
            self.members.iter().map(member),
            self.teams.iter().map(|(id, name)| Team { id: *id, name: name.clone() }),
            self.roles.iter().map(role),
        )
        .with_duplicates(self.members.iter().filter_map(|member| Some((member.id, member.duplicate_of?))))
        .with_access(self.restrictions.access.iter().cloned())
    }

    /// Unpacks the data for previews.
    pub fn to_editor_data(&self) -> EditorData {
        EditorData {
            roster: self.roster(),
            actions: self.actions(),
            environments: self.environments.clone(),
            labels: self.labels.clone(),
            zone: self.zone,
            resources: self.restrictions.resources().with_actions(self.actions()),
            bindings: self.restrictions.bindings.clone(),
            editor: self.reader,
            protects_policy_changes: false,
            now: self.now,
        }
    }
}

/// The same data as [`EditorFacts`], for the server. It shares the organization's members and their caches.
#[derive(Clone, Debug)]
pub struct EditorData {
    pub roster: Roster,
    pub actions: Actions,
    pub environments: BTreeSet<String>,
    pub labels: BTreeSet<String>,
    pub zone: Tz,
    /// Whether a change to a policy can need approval. Only the server knows it.
    pub protects_policy_changes: bool,
    resources: Resources,
    bindings: Vec<Binding>,
    editor: Option<MemberId>,
    now: Timestamp,
}

/// The content of the policy editor's form.
#[derive(Clone, Debug, Default)]
pub struct Draft {
    pub body: PolicyBody,
    /// The teams to create with the policy.
    pub new_teams: Vec<String>,
    /// The edited policy, whose bindings the draft keeps.
    pub policy: Option<TemplateId>,
    /// A place that the draft is also bound to.
    pub place: Option<Place>,
}

impl Draft {
    pub const fn new(body: PolicyBody, new_teams: Vec<String>) -> Self {
        Self { body, new_teams, policy: None, place: None }
    }
}

impl EditorData {
    pub fn new(facts: &Facts, editor: MemberId, now: Timestamp) -> Self {
        // Leave out delegations and archived actions, because the browser doesn't get them either.
        Self {
            roster: facts.roster.clone().with_delegations(Vec::new()),
            actions: with_built_in_actions(&custom_actions(facts)),
            environments: environment_names(facts),
            labels: label_texts(facts),
            zone: facts.settings.timezone,
            protects_policy_changes: protects_policy_changes(facts),
            resources: facts.resources.clone(),
            bindings: facts.policies.bindings.clone(),
            editor: Some(editor),
            now,
        }
    }

    /// Previews a draft, and summarizes each of its parts. Copies the members only if a new team doesn't exist yet.
    pub fn summarize(&self, draft: &Draft) -> SummarizedDraft {
        self.summarize_with_clocks(draft, &ZoneDatabase, self.now)
    }

    /// Like [`Self::summarize`], for a browser, which has no time zone database.
    pub fn summarize_with_clocks(&self, draft: &Draft, clocks: &impl Clocks, now: Timestamp) -> SummarizedDraft {
        let roster = with_teams(self.roster.clone(), &draft.new_teams, self.editor);
        let (template, problems) = check_for_preview(&draft.body, &roster, &self.actions);
        let Some(template) = template else {
            return SummarizedDraft { preview: DraftPreview { preview: None, problems }, summary: None };
        };

        let kept = self.bindings.iter().filter(|binding| Some(binding.policy) == draft.policy);
        let places: BTreeSet<Place> = kept.map(|binding| binding.place).chain(draft.place).collect();
        let pools = BindingPools::at_places(&template, &places, &roster, &self.resources);

        let place = (!places.is_empty()).then(|| template.describe_place(places.iter().copied(), &self.resources));
        let preview = Preview::for_pools(&template, place, &pools, &roster, &self.actions, self.zone, clocks, now);
        let summary = DraftSummary::new(&template, &places, &pools, &roster, self);
        SummarizedDraft { preview: DraftPreview { preview: Some(preview), problems }, summary: Some(summary) }
    }

    /// Returns the names that a policy for all production lists.
    pub fn production_names(&self) -> Vec<String> {
        self.resources.production_names()
    }
}

fn environment_names(Facts { resources, .. }: &Facts) -> BTreeSet<String> {
    resources.all_environment_names().map(str::to_owned).collect()
}

fn protects_policy_changes(Facts { policies, .. }: &Facts) -> bool {
    let mut guards = policies.policies.iter().filter(|one| one.template.protects(Action::EnvironmentPolicyUpdate));
    guards.any(|guard| policies.bindings_of(guard.id).any(|binding| binding.mode == Mode::Enforce))
}

fn label_texts(Facts { resources, .. }: &Facts) -> BTreeSet<String> {
    let environments = resources.environments().map(|environment| Place::Environment(environment.id));
    let places = environments.chain(resources.clusters().map(|cluster| Place::Cluster(cluster.id)));
    places.flat_map(|place| labels::texts(resources.labels(place))).collect()
}

/// Returns the organization's custom actions that aren't archived.
fn custom_actions(facts: &Facts) -> Vec<Definition> {
    let all = facts.resources.actions().all();
    all.filter(|definition| Definition::for_built_in(definition.action).is_none()).cloned().collect()
}

fn with_built_in_actions(definitions: &[Definition]) -> Actions {
    let custom = |definition: &Definition| CustomAction {
        definition: definition.clone(),
        payload_schema: None,
        archived: false,
    };
    Actions::new(definitions.iter().map(custom))
}

/// Adds those of `new_teams` that don't exist yet, each with `first_member` as its only member.
pub fn with_teams(roster: Roster, new_teams: &[String], first_member: Option<MemberId>) -> Roster {
    let missing = new_teams.iter().filter(|name| roster.find_team(name).is_none()).enumerate();
    let missing: Vec<Team> = missing
        .map(|(index, name)| Team { id: TeamId(Uuid::from_u128(index as u128 + 1)), name: name.clone() })
        .collect();
    if missing.is_empty() {
        return roster;
    }
    let joined = |member: &Member| {
        let mut member = member.clone();
        if Some(member.id) == first_member {
            member.teams.extend(missing.iter().map(|team| team.id));
        }
        member
    };
    Roster::new(
        roster.members().map(joined),
        roster.teams().cloned().chain(missing.iter().cloned()),
        roster.roles().cloned(),
    )
    .with_duplicates(roster.duplicates())
    .with_access(roster.all_access().clone())
}
