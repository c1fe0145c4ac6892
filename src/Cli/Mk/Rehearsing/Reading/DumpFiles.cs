using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using MiniKube.Cli.Mk.Resources.Reading;

namespace MiniKube.Cli.Mk.Rehearsing.Reading;

/// <summary>A file that the user has named, or that was found in a folder or an archive.</summary>
/// <param name="Name">For messages. A file in an archive is named as if the archive were a folder.</param>
internal sealed record DumpFile(string Name, DumpPath Path, bool IsNamed)
{
    /// <summary>Empty if the file was not read, because it is a log, a link in an archive, or clearly something else.</summary>
    public string Text { get; init; } = "";

    /// <summary>Whether the logs of <c>cluster-info dump</c> were removed from the text.</summary>
    public bool HadLogs { get; init; }

    /// <summary>Whether the last of those logs has no end, so that objects may be missing after it.</summary>
    public bool EndsInLog { get; init; }
}

/// <summary>Walks through folders and archives, which it recognizes by their content. It writes nothing to the disk.</summary>
/// <param name="found">Is given every file, in a stable order.</param>
internal sealed partial class DumpFiles(Action<DumpFile> found)
{
    private const int MaxNesting = 6;
    private const int TarMagicOffset = 257;

    /// <summary>What each file of an archive adds to the unpacked bytes, so that millions of empty files are refused too.</summary>
    private const int BytesPerEntry = 8 << 10;

    private long _unpackedBytes;

    public static string NameOf(string source) => source == ManifestSources.StandardInput ? "standard input" : source;

    /// <param name="source">A result of <see cref="ManifestSources.Resolve"/>.</param>
    /// <exception cref="CommandException">A file cannot be read, is damaged, or exceeds a limit.</exception>
    public void Read(string source)
    {
        if (Directory.Exists(source)) ReadFolder(source);
        else ReadFile(source, new DumpFile(NameOf(source), new DumpPath(Path.GetFullPath(source)), IsNamed: true));
    }

    /// <summary>Links to folders are not followed.</summary>
    private void ReadFolder(string folder)
    {
        foreach (var entry in Entries(folder))
        {
            var path = Path.Join(folder, entry.Name);
            var file = new DumpFile(path, new DumpPath(entry.FullName), IsNamed: false);
            if (entry is DirectoryInfo { LinkTarget: null }) ReadFolder(path);
            else if (file.Path.IsLogOrMetadata || !HasContent(entry)) found(file);
            else ReadFile(path, file);
        }
    }

    private static List<FileSystemInfo> Entries(string folder)
    {
        try
        {
            return [.. new DirectoryInfo(folder).EnumerateFileSystemInfos().OrderBy(entry => entry.Name, StringComparer.Ordinal)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"open {folder}: {e.Message}");
        }
    }

    /// <summary>Pipes and devices, which could block a read, have no length.</summary>
    private static bool HasContent(FileSystemInfo entry)
    {
        try
        {
            var target = entry.LinkTarget is null ? entry : entry.ResolveLinkTarget(returnFinalTarget: true);
            return target is FileInfo { Exists: true, Length: > 0 };
        }
        catch (IOException)
        {
            return false;
        }
    }

    private void ReadFile(string source, DumpFile file)
    {
        try
        {
            using var stream = ManifestSources.Open(source);
            ReadContent(file, stream, nesting: 0);
        }
        catch (UnauthorizedAccessException) when (!file.IsNamed && !file.Path.HasManifestExtension)
        {
            found(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"open {file.Name}: {e.Message}");
        }
    }

    /// <param name="isDecompressed">The bytes of the stream count toward the limit.</param>
    private void ReadContent(DumpFile file, Stream stream, int nesting, bool isDecompressed = false)
    {
        if (nesting > MaxNesting) throw new CommandException($"{file.Name} is packed more than {MaxNesting} times; unpack it first");
        using var input = new DumpStream(stream, isDecompressed ? bytes => Count(file, bytes) : null);
        if (!TryUnpack(file, input, stream as FileStream, nesting + 1)) ReadText(file, input, nesting);

        // The checksum of a compressed file is at its end.
        if (isDecompressed) input.CopyTo(Stream.Null);
    }

    /// <summary>Returns false, and reads nothing, if the input is neither compressed nor an archive.</summary>
    /// <param name="onDisk">The same bytes as <paramref name="input"/>, if they are a file of the system.</param>
    private bool TryUnpack(DumpFile file, DumpStream input, FileStream? onDisk, int nesting)
    {
        try
        {
            if (Compression.FormatOf(input.Head) is { } format)
                Compression.Decompress(file.Name, format, input, content => ReadContent(file, content, nesting, isDecompressed: true));
            else if (IsTar(input.Head))
                ReadTar(file, input, nesting);
            else if (input.Head.StartsWith("PK\x03\x04"u8))
                ReadZip(file, onDisk is { CanSeek: true } ? onDisk : Buffered(file, input), nesting);
            else
                return false;
            return true;
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException)
        {
            throw new CommandException($"{file.Name} is cut off or damaged: {e.Message}");
        }
    }

    /// <summary>A text may have the same word at the same place, but has no zero bytes.</summary>
    private static bool IsTar(ReadOnlySpan<byte> head) =>
        head.Length > TarMagicOffset && head[TarMagicOffset..].StartsWith("ustar"u8) && head.Contains((byte)0);

    private void ReadText(DumpFile file, DumpStream input, int nesting)
    {
        var isExpected = file.IsNamed || file.Path.HasManifestExtension || file.Path.SuggestsCopiedKind;
        if (!isExpected && !StartOfObjects().IsMatch(Encoding.UTF8.GetString(input.Head)))
        {
            found(file);
            return;
        }

        var limit = nesting > 0 ? DumpLimits.UnpackedFileBytes : DumpLimits.FileBytes;
        var (text, hasLogs, endsInLog) = DumpText.Read(file.Name, input, limit);
        found(file with { Text = text, HadLogs = hasLogs, EndsInLog = endsInLog });
    }

    private void ReadTar(DumpFile archive, DumpStream input, int nesting)
    {
        using var tar = new TarReader(input, leaveOpen: true);
        while (NextEntry(tar) is { } entry)
        {
            CountEntry(archive, entry.Length);
            if (entry.EntryType is TarEntryType.Directory or TarEntryType.GlobalExtendedAttributes) continue;
            var file = Inside(archive, entry.Name);
            if (file.Path.IsLogOrMetadata || entry.DataStream is null) found(file);
            else ReadContent(file, entry.DataStream, nesting);
        }

        // Only zeros follow the last entry. TarReader also stops at a header that was overwritten with zeros.
        var rest = new byte[64 << 10];
        while (input.Read(rest) is > 0 and var length)
        {
            if (rest.AsSpan(0, length).ContainsAnyExcept((byte)0)) throw new InvalidDataException("data follows the end of the archive");
        }
    }

    private static TarEntry? NextEntry(TarReader tar)
    {
        try
        {
            return tar.GetNextEntry();
        }
        catch (Exception e) when (e is FormatException or OverflowException or NotSupportedException or InvalidOperationException
            or ArgumentException)
        {
            throw new InvalidDataException(e.Message, e);
        }
    }

    private void ReadZip(DumpFile archive, Stream input, int nesting)
    {
        using var zip = new ZipArchive(input, ZipArchiveMode.Read, leaveOpen: true);
        foreach (var entry in zip.Entries.Where(entry => entry.Name.Length > 0))
        {
            CountEntry(archive, entry.Length);
            var file = Inside(archive, entry.FullName.Replace('\\', '/'));
            if (file.Path.IsLogOrMetadata)
            {
                found(file);
                continue;
            }

            using var content = entry.Open();
            ReadContent(file, content, nesting, isDecompressed: true);
        }
    }

    /// <summary>The index of a zip file is at its end, so one that comes from a pipe or an archive is held in memory.</summary>
    private static MemoryStream Buffered(DumpFile file, Stream input)
    {
        var memory = new MemoryStream();
        var block = new byte[64 << 10];
        while (input.Read(block) is > 0 and var length)
        {
            if (memory.Length + length > DumpLimits.UnpackedFileBytes.Max)
                throw new CommandException(DumpLimits.UnpackedFileBytes.Refuse($"{file.Name} is too large; unpack it and name the folder"));
            memory.Write(block, 0, length);
        }

        return memory;
    }

    private static DumpFile Inside(DumpFile archive, string entry)
    {
        var printable = string.Concat(entry.Select(c => char.IsControl(c) ? '?' : c));
        var name = $"{archive.Name}/{printable}";
        return new DumpFile(name, new DumpPath(name), IsNamed: false);
    }

    /// <summary>Refuses an entry by the size that it declares, before any of it is unpacked.</summary>
    private void CountEntry(DumpFile archive, long declaredBytes)
    {
        Count(archive, BytesPerEntry);
        if (declaredBytes > DumpLimits.UnpackedBytes.Max - Interlocked.Read(ref _unpackedBytes)) throw TooLarge(archive);
    }

    private void Count(DumpFile file, long bytes)
    {
        if (Interlocked.Add(ref _unpackedBytes, bytes) > DumpLimits.UnpackedBytes.Max) throw TooLarge(file);
    }

    private static CommandException TooLarge(DumpFile file) =>
        new(DumpLimits.UnpackedBytes.Refuse($"{file.Name} unpacks to too much data; if you trust it, unpack it and name the folder"));

    /// <summary>How the output of kubectl begins, as JSON or YAML, after any comments and separators.</summary>
    [GeneratedRegex("""\A\uFEFF?(?>(\s|#.*\n|---)*)[\[{\s]*"?(apiVersion|kind|items|writtenBy)"?\s*:""")]
    private static partial Regex StartOfObjects();
}
