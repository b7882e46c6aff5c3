//! Picks the deployment that a release is compared with (docs/reference/releases.md, "Comparing releases").

use crate::ids::RequestId;
use crate::payloads::change_summary::ReleaseOutline;
use crate::payloads::change_summary::outline::Overlap;
use serde::{Deserialize, Serialize};

/// A release that succeeded on the target.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PastRelease {
    pub id: RequestId,
    pub outline: ReleaseOutline,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChosenBase {
    pub id: RequestId,
    /// A later deployment of the same payload, which can have been another leg.
    pub same_as: Option<RequestId>,
    /// Whether it's certainly the same part and the same leg, so that no older deployment can be a better base.
    pub is_certain: bool,
}

/// The reason why a release has no base, although its target has had deployments.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum BaseDoubt {
    OtherPart,
    SeveralParts,
    OtherLeg,
    WithoutLeg,
    SamePayload,
    SeveralPayloads,
    OtherFormat,
}

impl BaseDoubt {
    pub fn describe(self) -> String {
        let reason = match self {
            Self::OtherPart => t!(comparison.other_part),
            Self::SeveralParts => t!(comparison.several_parts),
            Self::OtherLeg => t!(comparison.other_leg),
            Self::WithoutLeg => t!(comparison.without_leg),
            Self::SamePayload => t!(comparison.same_payload),
            Self::SeveralPayloads => t!(comparison.several_payloads),
            Self::OtherFormat => t!(comparison.other_format),
        };
        t!(comparison.not_compared, reason)
    }
}

/// Returns the last success of the same part and the same leg. `past` has the newest first.
pub fn choose_base(release: &ReleaseOutline, past: &[PastRelease]) -> Result<ChosenBase, BaseDoubt> {
    let overlap = past.iter().map(|other| release.overlap(&other.outline)).max().unwrap_or(Overlap::None);
    if overlap == Overlap::None {
        return Err(BaseDoubt::OtherPart);
    }
    let same_part: Vec<&PastRelease> = past.iter().filter(|other| release.overlap(&other.outline) == overlap).collect();
    let candidates = of_same_leg(release, same_part.clone());
    let last = *candidates.first().ok_or(BaseDoubt::OtherLeg)?;

    // Without a leg, an equal payload can have gone to `eu`, while this one goes to `us`. Its approvers must still see
    // the volume that both remove, so compare with what came before.
    let can_be_other_leg = |other: &PastRelease| other.outline.leg.is_none() && other.outline.has_same_content(release);
    let base = *candidates.iter().find(|other| !can_be_other_leg(other)).ok_or(BaseDoubt::SamePayload)?;
    if candidates.iter().any(|other| is_further_part(release, &base.outline, &other.outline)) {
        return Err(BaseDoubt::SeveralParts);
    }
    // A later rollback or hotfix without a leg may or may not have gone to this leg.
    let is_new_content =
        |other: &ReleaseOutline| !other.has_same_content(release) && !other.has_same_content(&base.outline);
    let mut since_base = same_part.iter().take_while(|other| other.id != base.id);
    if since_base.any(|other| other.outline.leg.is_none() && is_new_content(&other.outline)) {
        return Err(BaseDoubt::WithoutLeg);
    }
    Ok(ChosenBase {
        id: base.id,
        same_as: (last.id != base.id).then_some(last.id),
        is_certain: overlap == Overlap::Certain && base.outline.leg == release.leg,
    })
}

/// A leg that never succeeded follows the deployments without one.
fn of_same_leg<'p>(release: &ReleaseOutline, mut past: Vec<&'p PastRelease>) -> Vec<&'p PastRelease> {
    if release.leg.is_none() {
        // Any leg can have replaced what came before it.
        return past.into_iter().take_while(|other| other.outline.leg.is_none()).collect();
    }
    let has_succeeded = past.iter().any(|other| other.outline.leg == release.leg);
    let leg = if has_succeeded { release.leg.as_ref() } else { None };
    past.retain(|other| other.outline.leg.as_ref() == leg);
    past
}

/// Whether the release joins `base` with a part that `other` deployed apart from it, as `web` with `worker`.
fn is_further_part(release: &ReleaseOutline, base: &ReleaseOutline, other: &ReleaseOutline) -> bool {
    !other.workloads.is_disjoint(&release.workloads) && other.workloads.is_disjoint(&base.workloads)
}
