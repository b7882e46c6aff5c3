//! Shows the policies that apply to a resource from one scope.

use governance::Scope;
use governance::policy::protects::every_action_but;
use governance::wire::policies::{BindingView, PolicyView};
use leptos::prelude::*;
use words::view;

use crate::actions;
use crate::components::policies::scope::{capital, scope_icon, scope_title};
use crate::components::policies::summary::action_title;
use crate::components::policies::{BindingActions, InfeasibleLine, ModeBadge};
use crate::kit::Icon;

/// A resource or one of its parents, with the policies that are bound to it.
#[derive(Clone, Debug, PartialEq)]
pub struct ScopeBindings {
    pub scope: Scope,
    /// The name of the resource at this scope.
    pub name: String,
    /// The link to that resource's page, or `None` if it's the current page.
    pub href: Option<String>,
    /// The bindings with their policies, sorted by name.
    pub bindings: Vec<(BindingView, PolicyView)>,
}

/// Lists the policies that are bound at one scope, with their quorum and conditions.
#[component]
pub fn ScopeBindingsCard(
    level: ScopeBindings,
    /// The page to return to after a change. `None` makes the bindings read-only.
    #[prop(optional_no_strip)]
    next: Option<String>,
) -> impl IntoView {
    let ScopeBindings { scope, name, href, bindings: bound } = level;
    let heading = if scope == Scope::Organization {
        scope_title(scope).to_owned()
    } else {
        format!("{} {name}", scope_title(scope))
    };
    let link = href.map(|href| view! { <a class="link text-sm" href=href>{t!(resources.see_level, scope)}</a> });
    let content = if bound.is_empty() {
        view! { <p class="px-4 py-3 text-muted">{t!(resources.no_policies)}</p> }.into_any()
    } else {
        bound
            .into_iter()
            .map(|(binding, policy)| bound_policy_item(binding, policy, next.clone()))
            .collect_view()
            .into_any()
    };
    view! {
        <section class="card card-flush">
            <div class="card-header">
                <h2 class="flex items-center gap-2"><Icon glyph=scope_icon(scope) class="text-muted" />{heading}</h2>
                {link}
            </div>
            {content}
        </section>
    }
}

fn bound_policy_item(binding: BindingView, policy: PolicyView, next: Option<String>) -> impl IntoView {
    let named: Vec<_> = policy.body.actions.iter().map(|key| action_title(key)).collect();
    let every = || every_action_but(&policy.body.except_actions, &actions::known());
    let protects = if named.is_empty() { every() } else { named.join(", ") };
    let mode = binding.mode;
    view! {
        <div class="policy">
            <div class="policy-head">
                <a class="policy-name link" href=format!("/approval-policies/{}", policy.id)>{policy.body.name}</a>
                <ModeBadge mode />
            </div>
            <p>{capital(&policy.quorum_says)}</p>
            <p class="policy-why">{t!(resources.policy_summary, protects, conditions = policy.conditions_say, approvers = policy.approvers_say)}</p>
            <InfeasibleLine reasons=policy.infeasible blocked_requesters=policy.in_vain />
            {next.map(|next| view! { <div><BindingActions binding next /></div> })}
        </div>
    }
}
