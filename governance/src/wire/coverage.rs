//! API responses that say which targets need someone else's approval.

use super::requests::{RequestRef, TargetView};
use crate::Timestamp;
use crate::authoring::analysis::{ApprovalNeed, Protection, ProtectionAnalysis, targets_of};
use crate::organization::action::Action;
use crate::organization::resources::{ClusterGateMode, Resources, Target};
use crate::policy::production::is_production;
use crate::support::names::sort_key;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The protection of one action, on each of its targets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CoverageView {
    pub action: Action,
    /// The environments by project, then the clusters. Those with a gap in production come first.
    pub items: Vec<CoverageItem>,
}

/// The protection of one target.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct CoverageItem {
    pub target: TargetView,
    /// Whether the target has or counts as a name that means production, or is a cluster that hosts production.
    pub production: bool,
    #[serde(flatten)]
    pub protection: Protection,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_deployed: Option<Deployment>,
    /// Present for a cluster. Unless it's `enforce`, changes that are made on the cluster without a request pass.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gate: Option<ClusterGateMode>,
    /// If the item stands for several actions, the one that is less protected than the first.
    #[serde(skip)]
    pub weaker_action: Option<Action>,
}

/// The deployment, promotion or rollback that last succeeded in an environment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Deployment {
    pub request: RequestRef,
    /// Absent if the request named none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub artifact: Option<String>,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
}

impl CoverageItem {
    /// Returns each target of an action with its item, in the order of [`CoverageView::items`], and without deployments.
    pub fn all(action: Action, resources: &Resources, analysis: &mut ProtectionAnalysis<'_>) -> Vec<(Target, Self)> {
        Self::all_weakest(&[action], resources, analysis)
    }

    /// Like [`Self::all`] for the first action, but each item has the protection of its least protected action.
    pub fn all_weakest(
        actions: &[Action],
        resources: &Resources,
        analysis: &mut ProtectionAnalysis<'_>,
    ) -> Vec<(Target, Self)> {
        Self::weakest_among(actions, |_| true, resources, analysis)
    }

    /// Like [`Self::all_weakest`], for whole clusters only.
    pub fn weakest_on_clusters(
        actions: &[Action],
        resources: &Resources,
        analysis: &mut ProtectionAnalysis<'_>,
    ) -> Vec<(Target, Self)> {
        Self::weakest_among(actions, |target| target.project.is_none() && target.cluster.is_some(), resources, analysis)
    }

    fn weakest_among(
        actions: &[Action],
        is_wanted: fn(&Target) -> bool,
        resources: &Resources,
        analysis: &mut ProtectionAnalysis<'_>,
    ) -> Vec<(Target, Self)> {
        let Some(first) = actions.first().copied() else { return Vec::new() };
        let item = |target: Target| {
            let valid = actions.iter().copied().filter(|action| resources.check(*action, &target).is_ok());
            let protections = valid.map(|action| (action, analysis.protection(action, target)));
            let found = protections.min_by_key(|(_, one)| (one.needs_approval, one.approvals));
            let (weakest, protection) = found.unwrap_or_else(|| (first, analysis.protection(first, target)));
            Self {
                target: TargetView::from_target(&target, resources),
                production: is_production(&target, resources),
                protection,
                last_deployed: None,
                gate: (target.cluster.filter(|_| target.project.is_none()))
                    .map(|cluster| resources.gate(cluster).map_or(ClusterGateMode::Off, |gate| gate.mode)),
                weaker_action: (weakest != first).then_some(weakest),
            }
        };
        let mut targets = targets_of(first, resources);
        targets.retain(is_wanted);
        let mut all: Vec<(Target, Self)> = targets.iter().copied().zip(targets.iter().copied().map(item)).collect();
        let row = |target: &Target| (target.project, target.cluster.filter(|_| target.project.is_none()));
        let mut weakest = BTreeMap::new();
        for (target, item) in all.iter().filter(|(_, item)| item.production) {
            let need = weakest.entry(row(target)).or_insert(ApprovalNeed::Always);
            *need = item.protection.needs_approval.min(*need);
        }
        all.sort_by_cached_key(|(target, item)| {
            let need = weakest.get(&row(target)).copied().unwrap_or(ApprovalNeed::Always);
            let project = sort_key(item.target.project.as_deref().unwrap_or_default());
            (target.project.is_none(), need, project, target.project, !item.production, sort_key(&item.target.name))
        });
        all
    }

    /// Whether a request can run without anyone else's approval.
    pub fn has_gap(&self) -> bool {
        self.protection.needs_approval != ApprovalNeed::Always
    }

    pub fn is_gap_in_production(&self) -> bool {
        self.production && self.has_gap()
    }
}
