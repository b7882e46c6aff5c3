//! A `ServeDir` backend for the site assets that `server/build.rs` embeds in the binary.

use std::future::{Ready, ready};
use std::io::{self, Cursor, SeekFrom};
use std::path::{Path, PathBuf};
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use tokio::io::{AsyncRead, AsyncSeek, ReadBuf};
use tower_http::services::fs::{Backend, File, Metadata};

// Defines `NAME` (the stylesheet's name, and the folder of the wasm and its scripts) and `FILES`.
include!(concat!(env!("OUT_DIR"), "/site.rs"));

/// The path, modification time in Unix seconds, and contents of each embedded file.
pub type Files = &'static [(&'static str, u64, &'static [u8])];

/// A `ServeDir` backend that reads files from memory.
#[derive(Clone, Copy, Debug)]
pub struct EmbeddedSite(pub Files);

impl Backend for EmbeddedSite {
    type File = EmbeddedFile;
    type Metadata = EmbeddedFile;
    type OpenFuture = Ready<io::Result<EmbeddedFile>>;
    type MetadataFuture = Ready<io::Result<EmbeddedFile>>;

    fn open(&self, path: PathBuf) -> Self::OpenFuture {
        ready(self.find(&path))
    }

    fn metadata(&self, path: PathBuf) -> Self::MetadataFuture {
        ready(self.find(&path))
    }
}

impl EmbeddedSite {
    /// Finds the file at `path`, ignoring the `./` prefix that `ServeDir` adds.
    fn find(self, path: &Path) -> io::Result<EmbeddedFile> {
        let path = path.strip_prefix(".").unwrap_or(path);
        let found = self.0.iter().find(|(name, ..)| Path::new(name) == path);
        let &(_, modified, contents) = found.ok_or(io::ErrorKind::NotFound)?;
        Ok(EmbeddedFile { contents: Cursor::new(contents), modified: UNIX_EPOCH + Duration::from_secs(modified) })
    }
}

/// An open embedded file, which also serves as its own metadata.
#[derive(Clone, Debug)]
pub struct EmbeddedFile {
    contents: Cursor<&'static [u8]>,
    modified: SystemTime,
}

impl Metadata for EmbeddedFile {
    fn is_dir(&self) -> bool {
        false
    }

    fn modified(&self) -> io::Result<SystemTime> {
        Ok(self.modified)
    }

    fn len(&self) -> u64 {
        self.contents.get_ref().len() as u64
    }
}

impl File for EmbeddedFile {
    type Metadata = Self;
    type MetadataFuture<'a> = Ready<io::Result<Self>>;

    fn metadata(&self) -> Self::MetadataFuture<'_> {
        ready(Ok(self.clone()))
    }
}

impl AsyncRead for EmbeddedFile {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.contents).poll_read(context, buffer)
    }
}

impl AsyncSeek for EmbeddedFile {
    fn start_seek(mut self: Pin<&mut Self>, position: SeekFrom) -> io::Result<()> {
        Pin::new(&mut self.contents).start_seek(position)
    }

    fn poll_complete(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<u64>> {
        Pin::new(&mut self.contents).poll_complete(context)
    }
}
