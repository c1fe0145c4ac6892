using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using MiniKube.Machinery.Limits;

namespace MiniKube.Cli.Mk.Rehearsing.Reading;

/// <summary>Reads the text of a file. The logs that <c>cluster-info dump</c> prints between its lists are never held in memory.</summary>
internal sealed class DumpText
{
    private const int BlockBytes = 64 << 10;
    private const int MaxMarkerBytes = 1 << 10;

    /// <summary>Grows in blocks, so that a text that is refused has taken no more memory than its limit.</summary>
    private readonly Pipe _kept = new(new PipeOptions(pauseWriterThreshold: 0, minimumSegmentSize: BlockBytes));
    private long _keptBytes;
    private bool _hasLogs;

    /// <summary>The line that ends the current log; null outside of logs.</summary>
    private byte[]? _logEnd;

    private static ReadOnlySpan<byte> LogStart => "\n==== START logs for "u8;

    /// <summary>Reads UTF-8, unless a byte order mark says UTF-16.</summary>
    /// <exception cref="CommandException">The text exceeds the limit.</exception>
    public static (string Text, bool HasLogs, bool EndsInLog) Read(string name, DumpStream input, Limit limit)
    {
        var encoding = input.Head switch
        {
            [0xFF, 0xFE, ..] => Encoding.Unicode,
            [0xFE, 0xFF, ..] => Encoding.BigEndianUnicode,
            _ => null,
        };
        using var utf8 = encoding is null ? input : Encoding.CreateTranscodingStream(input, encoding, Encoding.UTF8);
        var text = new DumpText();
        if (!text.TryFill(utf8, limit.Max))
            throw new CommandException(limit.Refuse($"{name} is too large; split it into several files, such as one for each namespace"));
        return (text.Finish(), text._hasLogs, text._logEnd is not null);
    }

    /// <summary>Takes whole lines, so that no marker is split. The marker that ends a log may follow a very long line.</summary>
    private bool TryFill(Stream input, long maxBytes)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(BlockBytes);
        var filled = 0;
        var isAtEnd = false;
        while (!isAtEnd && _keptBytes <= maxBytes)
        {
            filled += input.ReadAtLeast(buffer.AsSpan(filled), buffer.Length - filled, throwOnEndOfStream: false);
            isAtEnd = filled < buffer.Length;
            var taken = isAtEnd ? filled : buffer.AsSpan().LastIndexOf((byte)'\n') + 1;
            if (taken == 0 && !isAtEnd) taken = filled - MaxMarkerBytes;
            KeepAllButLogs(buffer.AsSpan(0, taken));
            buffer.AsSpan(taken..filled).CopyTo(buffer);
            filled -= taken;
        }

        ArrayPool<byte>.Shared.Return(buffer);
        return _keptBytes <= maxBytes;
    }

    private void KeepAllButLogs(ReadOnlySpan<byte> lines)
    {
        while (!lines.IsEmpty)
        {
            if (_logEnd is not null)
            {
                var end = lines.IndexOf(_logEnd);
                if (end < 0) return;
                lines = lines[(end + _logEnd.Length)..];
                _logEnd = null;
            }
            else if (lines.StartsWith(LogStart[1..]))
            {
                var line = lines.IndexOfAny("\r\n"u8) is >= 0 and var length ? lines[..length] : lines;
                _logEnd = [.. "==== END"u8, .. line["==== START".Length..]];
                _hasLogs = true;
                lines = lines[line.Length..];
            }
            else
            {
                var kept = lines.IndexOf(LogStart) is >= 0 and var start ? lines[..(start + 1)] : lines;
                _kept.Writer.Write(kept);
                _keptBytes += kept.Length;
                lines = lines[kept.Length..];
            }
        }
    }

    private string Finish()
    {
        _kept.Writer.Complete();
        var text = _kept.Reader.TryRead(out var all) ? Encoding.UTF8.GetString(all.Buffer) : "";
        _kept.Reader.Complete();

        // Older versions of kubectl end the dump with this line.
        const string Closing = "Cluster info dumped to standard output";
        var trimmed = text.AsSpan().TrimEnd();
        if (trimmed.EndsWith($"\n{Closing}", StringComparison.Ordinal)) text = text[..(trimmed.Length - Closing.Length)];
        return text.TrimStart('\uFEFF');
    }
}
