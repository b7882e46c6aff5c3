//! Random stories. A step that is impossible when its time comes is skipped, so any part of a story is one, too.

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use std::fmt;

pub const WEEKS_PER_STORY: u64 = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Release,
    Promotion,
    Rollback,
    Migration,
    Plan,
}

impl Kind {
    pub const fn action(self) -> &'static str {
        match self {
            Self::Release => "release.deploy",
            Self::Promotion => "promotion.execute",
            Self::Rollback => "rollback.execute",
            Self::Migration => "db.migrate",
            Self::Plan => "terraform.apply",
        }
    }

    pub const fn is_release(self) -> bool {
        matches!(self, Self::Release | Self::Promotion | Self::Rollback)
    }

    pub fn replaces(self, other: Self) -> bool {
        (self.is_release() && other.is_release()) || (self, other) == (Self::Plan, Self::Plan)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Start {
    Now,
    NextWindow,
    InHours(i64),
    WithinHours(i64),
}

/// The effect of the weekend, from Friday 16:00 to Monday 08:00.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Weekend {
    Open,
    Frozen,
    /// A further policy asks the owner.
    NeedsOwner,
}

/// The protection of production.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rules {
    pub approvals: usize,
    pub cool_off_minutes: i64,
    pub weekend: Weekend,
    /// The soak that releases need in staging, if they must succeed there.
    pub soak_minutes: Option<i64>,
    /// Whether the owner approves in a second stage.
    pub has_second_stage: bool,
}

/// The access to the project. Ana and Bo are in SRE, and Bo and Cy in platform. The owner's team always has a grant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Access {
    pub mode: &'static str,
    /// Whether El, who opens the requests, can do so in production. Staging is always granted.
    pub can_request: bool,
    /// Whether SRE, whose members the policies name, has a grant.
    pub has_sre: bool,
}

/// A job with an ID token. One whose run and leg have asked before is a person's re-run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Job {
    /// A release or a plan.
    pub kind: Kind,
    pub run: u32,
    pub leg: &'static str,
}

/// Counts back from the newest open request. Approvers are counted among Ana, Bo and Cy.
type Pick = usize;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// Waits until this hour and minute, counted from the start of the story's first Monday.
    Until(i64, i64),
    Open {
        kind: Kind,
        artifact: u8,
        start: Start,
        fails: bool,
    },
    Push {
        job: Job,
        /// Plans with the same number read the same.
        plan: u8,
        start: Start,
        fails: bool,
    },
    /// Re-runs a job that has succeeded, counted back from the last one.
    RollBack(Pick),
    RunInStaging {
        kind: Kind,
        artifact: u8,
        fails: bool,
    },
    Approve {
        request: Pick,
        approver: Pick,
    },
    /// Everyone approves everything, the newest first. They confirm a replaced request only if it's `true`.
    ApproveAll(bool),
    Cancel(Pick),
    AllowOlder(Pick),
    Resume(Pick),
    Hotfix {
        kind: Kind,
        artifact: u8,
    },
    UseBreakGlass(Pick),
    /// Freezes production, starts a session, and lets a pipeline request this.
    Incident {
        kind: Kind,
        artifact: u8,
    },
    ToggleFreeze,
    ChangeRules(Rules),
    ChangeAccess(Access),
    LeaveOrReturn(Pick),
    Delegate {
        from: Pick,
        to: Pick,
    },
    Restart,
}

#[derive(Clone, Debug)]
pub struct Story {
    pub rules: Rules,
    /// The kinds that an executor runs. Pipelines run the others.
    pub executor: Vec<Kind>,
    /// Whether each run has a tag of its own, instead of all being on one branch.
    pub has_tags: bool,
    pub steps: Vec<Step>,
}

/// Also counts the runs.
struct Dice(StdRng, u32);

impl Dice {
    fn one_of<T: Copy>(&mut self, all: &[T]) -> T {
        all[self.0.random_range(0..all.len())]
    }

    fn rules(&mut self) -> Rules {
        Rules {
            approvals: self.one_of(&[0, 1, 1, 2]),
            cool_off_minutes: self.one_of(&[0, 0, 0, 30, 300]),
            weekend: self.one_of(&[
                Weekend::Open,
                Weekend::Frozen,
                Weekend::Frozen,
                Weekend::Frozen,
                Weekend::NeedsOwner,
            ]),
            soak_minutes: self.one_of(&[None, None, None, Some(0), Some(60)]),
            has_second_stage: self.0.random_bool(0.2),
        }
    }

    fn open(&mut self) -> Step {
        use Kind::{Migration, Promotion, Release, Rollback};
        use Start::{InHours, NextWindow, Now, WithinHours};
        if self.0.random_bool(0.45) {
            return self.push();
        }
        Step::Open {
            kind: self.one_of(&[Release, Release, Promotion, Rollback, Migration, Migration, Migration]),
            artifact: self.0.random_range(1..5),
            start: self.one_of(&[Now, Now, Now, NextWindow, NextWindow, NextWindow, InHours(3), WithinHours(4)]),
            fails: self.0.random_bool(0.15),
        }
    }

    /// Each push has a later run than the one before, unless its build is slow or someone re-runs it.
    fn push(&mut self) -> Step {
        self.1 += 1;
        let job = Job {
            kind: self.one_of(&[Kind::Release, Kind::Plan]),
            run: self.1 - self.one_of(&[0, 0, 1, 2, 3]),
            leg: self.one_of(&["web", "web", "web", "worker"]),
        };
        Step::Push {
            job,
            plan: self.0.random_range(0..3),
            start: self.one_of(&[Start::Now, Start::NextWindow]),
            fails: self.0.random_bool(0.15),
        }
    }

    fn step(&mut self) -> Step {
        let (request, person) = (self.0.random_range(0..4), self.0.random_range(0..3));
        let (kind, artifact) =
            (self.one_of(&[Kind::Release, Kind::Release, Kind::Rollback]), self.0.random_range(1..5));
        match self.0.random_range(0..60) {
            0..8 => self.open(),
            8..14 => Step::RunInStaging { kind, artifact, fails: self.0.random_bool(0.15) },
            14..17 => Step::Approve { request, approver: person },
            17..23 => Step::ApproveAll(self.0.random_bool(0.5)),
            23 => Step::Cancel(request),
            24..26 => Step::AllowOlder(request),
            26..28 => Step::Resume(request),
            28..31 => Step::Hotfix { kind, artifact },
            31..34 => Step::UseBreakGlass(request),
            34 => Step::ToggleFreeze,
            35 => Step::ChangeRules(self.rules()),
            36 => Step::LeaveOrReturn(person),
            37 => Step::Delegate { from: person, to: request % 3 },
            38..41 => Step::ChangeAccess(Access {
                mode: self.one_of(&["open", "restricted", "private", "private"]),
                can_request: self.0.random_bool(0.6),
                has_sre: self.0.random_bool(0.5),
            }),
            41 => Step::Incident { kind, artifact },
            42 => Step::ToggleFreeze,
            43..54 => self.push(),
            54..58 => Step::RollBack(request),
            _ => Step::Restart,
        }
    }
}

impl Story {
    /// Most steps lie around the start and the end of a weekend, where waits begin and end.
    pub fn new(seed: u64) -> Self {
        let mut dice = Dice(StdRng::seed_from_u64(seed), 5);
        let rules = dice.rules();
        let all = [Kind::Migration, Kind::Release, Kind::Promotion, Kind::Rollback];
        let executor = all[..dice.one_of(&[0, 1, 4])].to_vec();
        let has_tags = dice.0.random_bool(0.3);
        let mut steps = Vec::new();
        for week in 0..i64::try_from(WEEKS_PER_STORY).unwrap() {
            // The day of the week, the hour, the minute, and the most steps.
            for (day, hour, minute, most) in
                [(3, 10, 0, 3), (4, 15, 50, 2), (4, 16, 5, 2), (5, 11, 0, 4), (7, 8, 0, 2), (7, 14, 0, 2)]
            {
                steps.push(Step::Until((week * 7 + day) * 24 + hour, minute));
                match (day, hour) {
                    (4, 15) => steps.extend((0..dice.0.random_range(1..4)).map(|_| dice.open()).collect::<Vec<_>>()),
                    (4, 16) => steps.push(Step::ApproveAll(dice.0.random_bool(0.7))),
                    _ => {}
                }
                steps.extend((0..dice.0.random_range(0..=most)).map(|_| dice.step()).collect::<Vec<_>>());
            }
        }
        Self { rules, executor, has_tags, steps }
    }
}

impl fmt::Display for Story {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(out, "{:?}\nAn executor runs {:?}. Tags: {}.", self.rules, self.executor, self.has_tags)?;
        self.steps.iter().try_for_each(|step| match step {
            Step::Until(hour, minute) => {
                writeln!(out, "{}", super::promises::time(*hour, *minute).format("%A %-d, %H:%M"))
            }
            other => writeln!(out, "  {other:?}"),
        })
    }
}
