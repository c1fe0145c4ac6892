using System.Formats.Tar;
using System.IO.Compression;
using System.IO.Enumeration;

namespace MiniKube.Node.Kubelet.Recovery;

/// <summary>Examines the folder of an unpacked layer.</summary>
internal static class LayerFiles
{
    private const int BufferBytes = 64 * 1024;

    /// <summary>The number of entries, and the sums of the sizes and modification times of the files. No file is read.</summary>
    public static string Fingerprint(string folder)
    {
        var (count, bytes, seconds) = (0L, 0L, 0L);
        using var entries = new Entries(folder);
        while (entries.MoveNext()) (count, bytes, seconds) = (count + 1, bytes + entries.Current.Bytes, seconds + entries.Current.Seconds);
        return FormattableString.Invariant($"{count}:{bytes}:{seconds}");
    }

    /// <summary>Whether the folder has everything that a tar or tar.gz archive has, byte for byte. False if in doubt.</summary>
    public static bool Match(string folder, string archive, CancellationToken cancellationToken)
    {
        try
        {
            using var file = File.OpenRead(archive);
            var isCompressed = (file.ReadByte(), file.ReadByte()) == (0x1F, 0x8B);
            file.Position = 0;
            using var tar = new TarReader(isCompressed ? new GZipStream(file, CompressionMode.Decompress) : file);
            var buffer = new byte[2 * BufferBytes];
            while (tar.GetNextEntry() is { } entry)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (!Has(folder + Path.GetFullPath(entry.Name, "/"), entry, buffer)) return false;
            }
            return true;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            return false;
        }
    }

    private static bool Has(string path, TarEntry entry, Span<byte> buffer)
    {
        if (path.EndsWith("/.wh..wh..opq", StringComparison.Ordinal)) return true;
        if (entry.DataStream is not { } content) return Path.Exists(path.Replace("/.wh.", "/", StringComparison.Ordinal));
        using var file = RegularFiles.OpenRead(path);
        if (file?.Length != entry.Length) return false;
        while (content.Read(buffer[..BufferBytes]) is > 0 and var length)
        {
            file.ReadExactly(buffer[^length..]);
            if (!buffer[..length].SequenceEqual(buffer[^length..])) return false;
        }
        return true;
    }

    private sealed class Entries(string folder)
        : FileSystemEnumerator<(long Bytes, long Seconds)>(folder, new() { RecurseSubdirectories = true, AttributesToSkip = 0 })
    {
        protected override (long Bytes, long Seconds) TransformEntry(ref FileSystemEntry entry) =>
            entry.IsDirectory || IsLink(ref entry) ? default : (entry.Length, entry.LastWriteTimeUtc.ToUnixTimeSeconds());

        protected override bool ShouldRecurseIntoEntry(ref FileSystemEntry entry) => !IsLink(ref entry);

        /// <summary>Skips folders that are missing, or whose paths are too long or not UTF-8.</summary>
        protected override bool ContinueOnError(int error) => error is 2 or 36; // ENOENT, ENAMETOOLONG

        private static bool IsLink(ref FileSystemEntry entry) => entry.Attributes.HasFlag(FileAttributes.ReparsePoint);
    }
}
