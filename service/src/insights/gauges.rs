//! Insights of all organizations, for a monitoring system to poll.

use super::load_figures;
use crate::store::organization::organizations;
use crate::{Error, System};
use governance::reporting::insights::Period;
use governance::wire::insights::InsightsView;

/// The monitored figures of one organization.
#[derive(Clone, Debug, PartialEq)]
pub struct Gauges {
    /// The organization's slug.
    pub organization: String,
    /// The figures of the last 7 days.
    pub week: InsightsView,
}

/// Returns the figures of every organization, for the server's operator.
#[operation]
pub async fn gauges(system: &System) -> Result<Vec<Gauges>, Error> {
    let tx = system.store.read().await?;
    let now = system.now();
    let mut all = Vec::new();
    for organization in organizations::list_ids(&tx).await? {
        all.push(Gauges {
            organization: organizations::reference(&tx, organization).await?.slug,
            week: load_figures(&tx, organization, Period::Week, None, now).await?,
        });
    }
    Ok(all)
}
