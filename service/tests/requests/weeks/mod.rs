//! Plays random weeks through the real operations, and checks promises that share no code with the product.
//!
//! `COUNTERSIGN_WEEKS` sets the number of weeks, and `COUNTERSIGN_WEEKS_SEED` the first story's seed. A failure prints
//! the shortest story that shrinking finds.

mod jobs;
mod player;
mod promises;
mod story;

use futures::StreamExt;
use player::play;
use promises::BrokenPromise;
use story::{Story, WEEKS_PER_STORY};

const DEFAULT_WEEKS: u64 = 24;

/// Stories wait for the database for part of the time.
const CONCURRENT_STORIES: usize = 3;

fn setting(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |text| text.parse().expect(name))
}

/// Removes steps for as long as the same promise breaks.
async fn shrink(mut story: Story, mut broken: BrokenPromise) -> (Story, BrokenPromise) {
    story.steps.truncate(broken.step + 1);
    let mut length = story.steps.len().div_ceil(2);
    loop {
        let (mut start, before) = (0, story.steps.len());
        while start < story.steps.len() {
            let mut shorter = story.clone();
            shorter.steps.drain(start..(start + length).min(story.steps.len()));
            match play(&shorter).await {
                Err(again) if again.promise == broken.promise => (story, broken) = (shorter, again),
                _ => start += length,
            }
        }
        if length == 1 && story.steps.len() == before {
            return (story, broken);
        }
        length = length.div_ceil(2);
    }
}

#[tokio::test]
async fn random_weeks_keep_every_promise() {
    let (weeks, first) = (setting("COUNTERSIGN_WEEKS", DEFAULT_WEEKS), setting("COUNTERSIGN_WEEKS_SEED", 1));
    let stories = futures::stream::iter(first..first + weeks.div_ceil(WEEKS_PER_STORY));
    let mut results =
        stories.map(|seed| async move { (seed, play(&Story::new(seed)).await) }).buffered(CONCURRENT_STORIES);
    let (mut runs, mut runs_after_wait) = (0, 0);
    while let Some((seed, result)) = results.next().await {
        match result {
            Ok(tally) => (runs, runs_after_wait) = (runs + tally.runs, runs_after_wait + tally.runs_after_wait),
            Err(broken) => {
                drop(results);
                let (story, broken) = shrink(Story::new(seed), broken).await;
                panic!("seed {seed} breaks a promise: {}\n{}\n\n{story}", broken.promise, broken.detail);
            }
        }
    }
    println!("{weeks} weeks: {runs} requests ran in production, {runs_after_wait} of them after a wait");
    assert!(runs_after_wait * 2 >= weeks, "too few requests waited to test anything: {runs_after_wait}");
}
