//! The payload viewer, with syntax highlighting, folding, diffs and pagination. Its pages are called parts.
//!
//! [`RenderedPayload::new`] turns a payload of any size into plain values of bounded size. That can take a few hundred
//! milliseconds, so it runs off the async executor. The components in `view` turn the values into HTML. All viewer
//! options are in the URL ([`ViewerOptions`]), so the viewer needs no JavaScript.
//!
//! | step | module |
//! |---|---|
//! | format JSON, compute the diff, and find objects and secrets | [`reader`] |
//! | fold or omit unchanged rows | `entries` |
//! | split into parts of limited rows and bytes, and split long lines | `parts` |
//! | highlight syntax and changes, reveal invisible characters, mask secrets | `syntax`, `segments`, `row_renderer` |
//! | find the foldable ranges | `folds` |
//! | render a large payload once for identical page loads | `render_cache` |

mod entries;
mod folds;
mod options;
mod parts;
mod render_cache;
mod rendered;
mod resubmission;
mod row_renderer;
mod segments;
pub(crate) mod syntax;
mod view;

pub use options::{PayloadLayout, ViewerOptions};
pub use render_cache::RenderCache;
pub use rendered::RenderedPayload;
pub use resubmission::{RenderedResubmissionDiff, ResubmissionCard};
pub use view::{
    ChangeSummaryCard, ComparisonCard, LinkedComparison, LinkedSummary, PayloadCard, PayloadViewer, danger_badge,
    danger_mark,
};
