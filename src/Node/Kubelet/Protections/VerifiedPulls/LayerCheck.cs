using System.Buffers.Binary;
using System.Formats.Tar;
using System.Globalization;
using MiniKube.Machinery.Limits;
using static System.Formats.Tar.TarEntryType;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>Parses the entries of a tar archive as Go does, and refuses one that containerd would need too much memory to unpack: it
/// keeps the path of each file, and the whole header of each folder. .NET's tar reader differs from Go's on unusual archives.</summary>
public sealed class LayerCheck
{
    public const long MaxBytes = 128L << 30;
    public const int MaxEntries = 500_000;

    public static readonly Limit Unpacked = new("image-layer-bytes", MaxBytes, "bytes")
    {
        IsForTenants = true,
        Rule = "The unpacked size of a layer, with --registry-config-dir. Above it, the pull fails.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit Entries = new("image-layer-files", MaxEntries, "files")
    {
        IsForTenants = true,
        Rule = "The files of a layer, with --registry-config-dir; fewer if they have long names or many attributes. An extended header "
            + "can have 64 KiB. Above it, the pull fails.",
        InKubernetes = "No limit.",
    };

    private const int BlockSize = 512, DiskBlockSize = 4096, TypeOffset = 156, SizeOffset = 124, SizeLength = 12;
    private const int MaxExtensionBytes = 64 * 1024;

    /// <summary>Estimates of containerd's memory: bytes for an entry, for a record of a folder's extended header, and in total.</summary>
    private const int EntryCost = 256, RecordCost = 64, MaxCost = MaxEntries * EntryCost;

    /// <summary>containerd treats a global header like a file. Only a few are allowed, so their paths need not be tracked.</summary>
    private const int GlobalHeaderCost = MaxCost / 8;

    /// <summary>The PAX records and the GNU name that apply to the next entry.</summary>
    private readonly List<byte> _records = [], _longName = [];

    private readonly LayerPaths _paths = new();

    private long _cost;
    private long _files;
    private long _bodyLeft;
    private List<byte>? _extension;
    private bool _hasEnded;

    public long Size { get; private set; }

    /// <summary>An estimate for the unpacked layer.</summary>
    public DiskUsage Usage => new(Size + (_files * DiskBlockSize), _files);

    /// <summary>How much of the archive its decompressor may keep in memory.</summary>
    public int Window { get; set; }

    /// <summary>The estimated memory needed to download and unpack the layer.</summary>
    public long Memory => _cost + Math.Min(Size, Window);

    /// <param name="chunk">The next bytes of the archive. All chunks but the last must have a multiple of 512 bytes.</param>
    /// <exception cref="InvalidDataException">The layer must not be unpacked.</exception>
    public void Add(ReadOnlySpan<byte> chunk)
    {
        if ((Size += chunk.Length) > MaxBytes) throw Refusal(Unpacked.Refuse($"it exceeds {MaxBytes >> 30} GiB"));
        for (var start = 0; start < chunk.Length && !_hasEnded; start += BlockSize)
        {
            var block = chunk[start..Math.Min(start + BlockSize, chunk.Length)];
            if (_bodyLeft > 0) ReadBody(block[..(int)Math.Min(block.Length, _bodyLeft)]);
            else if (block.ContainsAnyExcept((byte)0)) ReadHeader(block);
            else _hasEnded = true;
        }
    }

    private void ReadBody(ReadOnlySpan<byte> part)
    {
        _extension?.AddRange(part);
        _bodyLeft -= part.Length;
    }

    private void ReadHeader(ReadOnlySpan<byte> header)
    {
        // This also refuses the text whose digest is a chain ID. As a first layer, that text would stand for another image's snapshot.
        if (header.Length < BlockSize) throw Refusal("it is not a tar archive");
        var type = (TarEntryType)header[TypeOffset];
        _bodyLeft = SizeIn(header.Slice(SizeOffset, SizeLength));
        _extension = type switch { ExtendedAttributes => _records, LongPath => _longName, _ => null };
        if (type is ExtendedAttributes or GlobalExtendedAttributes or LongPath or LongLink)
        {
            if (_bodyLeft > MaxExtensionBytes) throw Refusal($"an extended header exceeds {MaxExtensionBytes} bytes");
            _cost += type == GlobalExtendedAttributes ? GlobalHeaderCost : _bodyLeft;
        }
        else BeginEntry(type, header);
        if (type is not (LongPath or LongLink)) _records.Clear();
        if (type is not (ExtendedAttributes or LongLink)) _longName.Clear();
        if (_cost > MaxCost)
            throw Refusal(Entries.Refuse($"it has more than {MaxEntries} files, or their names and attributes are too large"));
    }

    private void BeginEntry(TarEntryType type, ReadOnlySpan<byte> header)
    {
        var (count, size, path) = ReadRecords(_records.ToArray());
        if (LayerPaths.TextIn(_longName.ToArray()) is { Length: > 0 } longName) path = longName;
        if (path.Length == 0) path = LayerPaths.PathIn(header);
        // In the oldest format, a folder is a file whose name ends with a slash.
        var mayBeFolder = type == TarEntryType.Directory || (type == V7RegularFile && path is "" or [.., '/']);
        var files = _paths.Add(path, isLink: type is HardLink or SymbolicLink);
        _files += files;
        _cost += (files * EntryCost) + (mayBeFolder ? EntryCost + (count * RecordCost) : 0);
        _bodyLeft = type switch
        {
            RegularFile or V7RegularFile => size ?? _bodyLeft,
            HardLink or SymbolicLink or CharacterDevice or BlockDevice or TarEntryType.Directory or Fifo => 0,
            _ => throw Refusal($"entries of type {type} are not supported"),
        };
        if (mayBeFolder && _bodyLeft > 0) throw Refusal("an entry could be a file or a folder");
    }

    /// <summary>Each record has the form <c>LENGTH KEY=VALUE\n</c>.</summary>
    private static (int Count, long? Size, string Path) ReadRecords(ReadOnlySpan<byte> records)
    {
        var (count, size, path) = (0, (long?)null, "");
        for (; !records.IsEmpty; count++)
        {
            var space = records.IndexOf((byte)' ');
            var length = space < 0 ? 0 : NumberIn(records[..space]);
            if (length < space + 2 || length > records.Length) throw Refusal("an extended header is invalid");
            var record = records[(space + 1)..((int)length - 1)];
            if (record.StartsWith("GNU.sparse."u8)) throw Refusal("sparse files are not supported");
            if (record.StartsWith("size="u8)) size = NumberIn(record["size="u8.Length..]);
            if (record.StartsWith("path="u8)) path = LayerPaths.TextIn(record["path="u8.Length..]);
            records = records[(int)length..];
        }
        return (count, size, path);
    }

    private static long NumberIn(ReadOnlySpan<byte> text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : throw Refusal("a number is invalid");

    /// <summary>A size is octal, or binary if its first bit is set.</summary>
    private static long SizeIn(ReadOnlySpan<byte> field)
    {
        if (field is [0x80, 0, 0, 0, 0, ..]) return BinaryPrimitives.ReadInt64BigEndian(field[4..]);
        var size = 0L;
        foreach (var digit in field.Trim(" \0"u8))
            size = digit is >= (byte)'0' and <= (byte)'7' ? (size * 8) + digit - '0' : throw Refusal("it is not a tar archive");
        return size;
    }

    internal static InvalidDataException Refusal(string reason) => new("a layer cannot be unpacked: " + reason);
}
