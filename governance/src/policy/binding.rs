//! Bindings: a template attached to one resource at the template's scope (docs/reference/rules.md, section 3).

use super::Policy;
use crate::ids::{BindingId, TemplateId};
use crate::support::names;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

pub use crate::organization::resources::{Place, Scope};
pub use crate::support::mode::Mode;

/// A template attached to one resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Binding {
    pub id: BindingId,
    pub policy: TemplateId,
    pub place: Place,
    pub mode: Mode,
}

/// The current versions of an organization's unarchived policies, and their bindings.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PolicySet {
    pub policies: Vec<Policy>,
    pub bindings: Vec<Binding>,
    /// The policies that guard themselves: lifting one needs its own approvals (docs/reference/rules.md, section 12).
    pub guards: BTreeSet<TemplateId>,
}

impl PolicySet {
    /// Returns a set in which no policy guards itself yet.
    pub const fn new(policies: Vec<Policy>, bindings: Vec<Binding>) -> Self {
        Self { policies, bindings, guards: BTreeSet::new() }
    }

    pub fn bindings_of(&self, policy: TemplateId) -> impl Iterator<Item = &Binding> {
        self.bindings.iter().filter(move |binding| binding.policy == policy)
    }

    pub(crate) fn enforced_bindings_of(&self, policy: TemplateId) -> impl Iterator<Item = &Binding> {
        self.bindings_of(policy).filter(|binding| binding.mode == Mode::Enforce)
    }

    /// Returns the policies sorted by exact name, which is the order in which matched policies are reported.
    pub fn by_name(&self) -> Vec<&Policy> {
        let mut policies: Vec<&Policy> = self.policies.iter().collect();
        policies.sort_by(|a, b| (&a.template.name, a.id).cmp(&(&b.template.name, b.id)));
        policies
    }

    /// Returns the policies in display order. Use [`Self::by_name`] for anything that's stored or decided.
    pub fn for_display(&self) -> Vec<&Policy> {
        let mut policies: Vec<&Policy> = self.policies.iter().collect();
        policies.sort_by_cached_key(|policy| (names::sort_key(&policy.template.name), policy.id));
        policies
    }

    /// Returns the current version of a policy.
    pub fn policy(&self, id: TemplateId) -> Option<&Policy> {
        self.policies.iter().find(|policy| policy.id == id)
    }

    /// Returns the version to which a request with `version` can be re-evaluated. `None` for an archived policy.
    pub fn newer_version(&self, id: TemplateId, version: u32) -> Option<u32> {
        self.policy(id).map(|current| current.version).filter(|current| *current > version)
    }

    /// Finds a policy by ID or name. Returns `None` if the text is ambiguous, which [`Self::lookup_error`] explains.
    pub fn find(&self, text: &str) -> Option<&Policy> {
        let by_id = text.trim().parse().ok().and_then(|id| self.policy(id));
        by_id.or_else(|| names::only(&self.policies_named(text)))
    }

    /// Explains why [`Self::find`] finds nothing.
    pub fn lookup_error(&self, text: &str) -> String {
        let found =
            self.policies_named(text).into_iter().map(|policy| (policy.template.name.as_str(), policy.id.to_string()));
        match found.collect::<Vec<_>>() {
            found if found.is_empty() => t!(policy_errors.not_found, name = text),
            found => names::ambiguous(t!(policy_errors.plural), text, &found),
        }
    }

    fn policies_named(&self, text: &str) -> Vec<&Policy> {
        names::find(self.policies.iter(), text, |policy| [policy.template.name.as_str()])
    }
}
