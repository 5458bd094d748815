//! The rows of a sweep as Parquet: the columns of its CSV file, with numbers as numbers.

use super::sweep::{Columns, Row};
use super::sweep_extras::CHOICE;
use parquet::basic::{Compression, ConvertedType, Repetition, Type as Physical};
use parquet::data_type::{BoolType, ByteArrayType, DataType, DoubleType, Int64Type};
use parquet::errors::Result;
use parquet::file::properties::WriterProperties;
use parquet::file::writer::{SerializedColumnWriter, SerializedFileWriter};
use parquet::schema::types::Type;
use std::io::{self, Write};
use std::sync::Arc;

/// Rows in memory at once, and in a row group of the file.
const GROUP: usize = 1 << 15;

#[derive(Clone, Copy)]
enum Kind {
    Text,
    Whole,
    Seed,
    Real,
    Flag,
}

/// Writes rows as they come.
pub struct Writer<'a> {
    file: SerializedFileWriter<&'a mut (dyn Write + Send)>,
    kinds: Vec<Kind>,
    rows: Vec<Row>,
}

impl<'a> Writer<'a> {
    /// Begins a file. A path whose `values` all are numbers is a column of numbers.
    pub fn new(
        columns: &Columns,
        values: &[Vec<String>],
        file: &'a mut (dyn Write + Send),
    ) -> io::Result<Self> {
        let (mut kinds, mut fields) = (Vec::new(), Vec::new());
        for (index, name) in columns.header().iter().enumerate() {
            let kind = match (columns.path_at(index).map(|path| &values[path]), name) {
                (Some(all), _) if all.iter().all(|cell| cell.parse::<i64>().is_ok()) => Kind::Whole,
                (Some(all), _) if all.iter().all(|cell| cell.parse::<f64>().is_ok()) => Kind::Real,
                (Some(_), _) | (_, "scenario" | "profile" | "service") => Kind::Text,
                (_, "version" | "fingerprint" | "engine" | "generator") => Kind::Text,
                (_, "replications" | "events" | "warnings") => Kind::Whole,
                (_, "seed") => Kind::Seed,
                _ if CHOICE.contains(&name) => Kind::Flag,
                _ => Kind::Real,
            };
            let (physical, meaning) = match kind {
                Kind::Text => (Physical::BYTE_ARRAY, ConvertedType::UTF8),
                Kind::Whole => (Physical::INT64, ConvertedType::NONE),
                Kind::Seed => (Physical::INT64, ConvertedType::UINT_64),
                Kind::Flag => (Physical::BOOLEAN, ConvertedType::NONE),
                Kind::Real => (Physical::DOUBLE, ConvertedType::NONE),
            };
            let field = Type::primitive_type_builder(name, physical)
                .with_converted_type(meaning)
                .with_repetition(Repetition::OPTIONAL);
            fields.push(Arc::new(field.build()?));
            kinds.push(kind);
        }
        let schema = Type::group_type_builder("sweep")
            .with_fields(fields)
            .build()?;
        let properties = WriterProperties::builder()
            .set_compression(Compression::SNAPPY)
            .build();
        let file = SerializedFileWriter::new(file, Arc::new(schema), Arc::new(properties))?;
        Ok(Writer {
            file,
            kinds,
            rows: Vec::new(),
        })
    }

    /// Adds a row.
    pub fn add(&mut self, row: Row) -> io::Result<()> {
        if self.rows.len() == GROUP {
            self.write_group()?;
        }
        self.rows.push(row);
        Ok(())
    }

    /// Ends the file.
    pub fn finish(mut self) -> io::Result<()> {
        if !self.rows.is_empty() {
            self.write_group()?;
        }
        self.file.into_inner()?.flush()
    }

    fn write_group(&mut self) -> Result<()> {
        let mut group = self.file.next_row_group()?;
        for (index, kind) in self.kinds.iter().enumerate() {
            let column = group.next_column()?.expect("there is one for each kind");
            let cells = self.rows.iter().map(|row| row.cell(index));
            match kind {
                Kind::Text => write::<ByteArrayType>(
                    column,
                    cells.map(|cell| (!cell.is_empty()).then(|| cell.into())),
                ),
                Kind::Whole => write::<Int64Type>(column, cells.map(|cell| cell.parse().ok())),
                Kind::Seed => write::<Int64Type>(
                    column,
                    cells.map(|cell| cell.parse().ok().map(u64::cast_signed)),
                ),
                Kind::Flag => write::<BoolType>(column, cells.map(|cell| cell.parse().ok())),
                Kind::Real => write::<DoubleType>(column, cells.map(|cell| cell.parse().ok())),
            }?;
        }
        self.rows.clear();
        group.close().map(drop)
    }
}

fn write<T: DataType>(
    mut column: SerializedColumnWriter<'_>,
    cells: impl Iterator<Item = Option<T::T>>,
) -> Result<()> {
    let (mut values, mut def_levels) = (Vec::new(), Vec::new());
    for cell in cells {
        def_levels.push(i16::from(cell.is_some()));
        values.extend(cell);
    }
    column
        .typed::<T>()
        .write_batch(&values, Some(&def_levels), None)?;
    column.close()
}
