//! Runs policy analyses on blocking threads with limited concurrency, and caches their findings.

use crate::blocking::blocking;
use crate::coverage::CoverageCache;
use crate::store::database::cache::{OrgCache, lock};
use crate::{Error, OrInternal};
use chrono::NaiveDate;
use governance::authoring::analysis::PolicyFinding;
use governance::ids::OrganizationId;
use governance::{Facts, Timestamp};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use tokio::sync::Semaphore;

/// Concurrency is limited because each analysis keeps a core busy for up to a second.
const MAX_CONCURRENT_ANALYSES: usize = 2;

const MAX_CACHED_ORGANIZATIONS: usize = 32;

/// The concurrency limit and findings cache for policy analyses in this process.
#[derive(Debug)]
pub(crate) struct AnalysisRunner {
    permits: Arc<Semaphore>,
    runs: AtomicU64,
    cached: OrgCache<Option<CachedFindings>>,
    pub(crate) coverage: CoverageCache,
}

/// An organization's findings, with the facts and the day for which they are valid.
#[derive(Debug)]
struct CachedFindings {
    /// Findings are valid for one day, because new daylight saving changes enter the analyzed period as time passes.
    day: NaiveDate,
    facts: Facts,
    findings: Vec<PolicyFinding>,
}

impl Default for AnalysisRunner {
    fn default() -> Self {
        Self {
            permits: Arc::new(Semaphore::new(MAX_CONCURRENT_ANALYSES)),
            runs: AtomicU64::new(0),
            cached: OrgCache::default(),
            coverage: CoverageCache::default(),
        }
    }
}

impl AnalysisRunner {
    /// Waits for a permit, then runs the analysis on a blocking thread.
    pub(crate) async fn run<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Result<T, Error> {
        let permit = self.permits.clone().acquire_owned().await.or_internal()?;
        self.runs.fetch_add(1, Ordering::Relaxed);
        let work = move || {
            // The closure owns the permit, because it keeps running if the caller stops waiting.
            let _permit = permit;
            work()
        };
        blocking(work).await
    }

    pub(crate) fn run_count(&self) -> u64 {
        self.runs.load(Ordering::Relaxed)
    }

    /// Returns the cached findings, if they were computed from the same facts on the same day.
    pub(super) fn cached_findings(
        &self,
        organization: OrganizationId,
        facts: &Facts,
        now: Timestamp,
    ) -> Option<Vec<PolicyFinding>> {
        let entry = self.cached.entry(organization);
        let cached = lock(&entry);
        let current = cached.as_ref().filter(|cached| cached.day == now.date_naive() && cached.facts == *facts);
        current.map(|cached| cached.findings.clone())
    }

    /// Caches an organization's findings, replacing its previous entry.
    pub(super) fn cache_findings(
        &self,
        organization: OrganizationId,
        facts: Facts,
        now: Timestamp,
        findings: Vec<PolicyFinding>,
    ) {
        *lock(&self.cached.entry(organization)) = Some(CachedFindings { day: now.date_naive(), facts, findings });
        self.cached.set_size_and_evict(organization, 1, MAX_CACHED_ORGANIZATIONS);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use chrono::TimeDelta;
    use governance::Roster;
    use governance::samples::{facts, noon};
    use uuid::Uuid;

    fn organization(number: u128) -> OrganizationId {
        OrganizationId(Uuid::from_u128(number))
    }

    #[test]
    fn findings_are_cached_per_organization_facts_and_day() {
        let analyses = AnalysisRunner::default();
        analyses.cache_findings(organization(1), facts(), noon(), Vec::new());
        let recall = |number, facts: &Facts, days| {
            analyses.cached_findings(organization(number), facts, noon() + TimeDelta::days(days)).is_some()
        };
        assert!(recall(1, &facts(), 0));
        assert!(!recall(2, &facts(), 0), "another organization");
        assert!(!recall(1, &facts(), 1), "another day");
        assert!(!recall(1, &Facts { roster: Roster::default(), ..facts() }, 0), "other people");
        let mut unbound = facts();
        unbound.policies.bindings.clear();
        assert!(!recall(1, &unbound, 0), "other bindings");
    }

    #[test]
    fn least_recently_used_organization_is_evicted() {
        let analyses = AnalysisRunner::default();
        let cached = |number| analyses.cached_findings(organization(number), &Facts::default(), noon()).is_some();
        for number in 0..MAX_CACHED_ORGANIZATIONS as u128 {
            analyses.cache_findings(organization(number), Facts::default(), noon(), Vec::new());
        }
        assert!(cached(0));
        analyses.cache_findings(organization(99), Facts::default(), noon(), Vec::new());
        assert!(cached(0) && cached(99) && !cached(1));
    }

    #[tokio::test]
    async fn concurrent_analyses_are_limited() {
        let analyses = AnalysisRunner::default();
        let held: Vec<_> =
            (0..MAX_CONCURRENT_ANALYSES).filter_map(|_| analyses.permits.clone().try_acquire_owned().ok()).collect();
        assert_eq!(held.len(), MAX_CONCURRENT_ANALYSES);
        let waiting = tokio::time::timeout(std::time::Duration::from_millis(50), analyses.run(|| ())).await;
        assert!(waiting.is_err(), "it waits for its turn");
        drop(held);
        assert!(analyses.run(|| true).await.is_ok_and(|done| done));
    }
}
