using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Portability;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Machinery.Hosting.Tracing;

/// <summary>The recent steps of one process, as lines of JSON. A full file replaces <c>PATH.1</c>, so at most two exist. They can be read
/// while the process is dead or frozen, which is when a change gets stuck.</summary>
public sealed class TraceFile(string path, ILogger log)
{
    public const int MaxBytes = 4 * 1024 * 1024;

    /// <summary>The steps that can wait in memory.</summary>
    public const int MaxWaiting = 4096;

    private static readonly TimeSpan Gathering = TimeSpan.FromMilliseconds(100);

    private readonly Channel<StepRecord> _waiting = Channel.CreateBounded<StepRecord>(MaxWaiting);
    private DateTimeOffset? _failingSince;

    /// <summary>Returns the steps in the order in which they were written, without damaged lines. If older ones may have been replaced,
    /// the first is a gap. The file need not be trusted.</summary>
    public static IReadOnlyList<StepRecord> Read(string path)
    {
        // If the file is replaced in between, this order reads it twice instead of missing it.
        var newer = ReadOne(path);
        var older = ReadOne(path + ".1");
        return older.Count == 0 ? newer : [StepRecord.Gap(DateTimeOffset.UnixEpoch, older[0].Start), .. older, .. newer];
    }

    /// <summary>Returns false if too many steps are waiting.</summary>
    public bool TryAdd(StepRecord step) => _waiting.Writer.TryWrite(step);

    /// <summary>Writes the steps in batches until cancelled.</summary>
    public async Task RunAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        while (await _waiting.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
        {
            await Task.Delay(Gathering, time, cancellationToken).ConfigureAwait(false);
            Flush();
        }
    }

    /// <summary>Writes the waiting steps. If that fails, they are dropped: a full disk must not stop the component. Not thread-safe.
    /// </summary>
    public void Flush()
    {
        if (!_waiting.Reader.TryPeek(out var first)) return;
        if (_failingSince is { } since) TryAdd(StepRecord.Gap(since, first.Start));
        try
        {
            while (_waiting.Reader.Count > 0)
            {
                if (Append() >= MaxBytes) File.Move(path, path + ".1", overwrite: true);
            }

            _failingSince = null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (_failingSince is null) HostingLog.TraceNotWritten(log, path, e.Message);
            _failingSince ??= first.Start;
            for (var left = _waiting.Reader.Count; left > 0; left--) _waiting.Reader.TryRead(out _);
        }
    }

    /// <returns>The length of the file.</returns>
    private long Append()
    {
        var folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        FileModes.CreatePrivateFolder(folder);
        // The owner of a private folder may read the file, as the user of `sudo mk up` must.
        var mode = FileModes.PrivateFile | (FileModes.IsPrivateFolder(folder) ? UnixFileMode.OtherRead | UnixFileMode.GroupRead : 0);
        using var file = new FileStream(path, new FileStreamOptions { Mode = FileMode.Append, Access = FileAccess.Write }.WithMode(mode));
        while (file.Position < MaxBytes && _waiting.Reader.TryRead(out var step))
        {
            file.WriteByte((byte)'\n'); // first, because a process that was killed may have left half a line
            file.Write(JsonSerializer.SerializeToUtf8Bytes(step, StepJson.Default.StepRecord));
        }

        return file.Position;
    }

    private static List<StepRecord> ReadOne(string path)
    {
        using var file = RegularFiles.OpenRead(path);
        if (file is null) return [];
        var buffer = new byte[Math.Min(file.Length, 2 * MaxBytes)];
        ReadOnlySpan<byte> text = buffer.AsSpan(0, file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false));
        List<StepRecord> steps = [];
        foreach (var line in text.Split((byte)'\n'))
        {
            if (Parse(text[line]) is { } step) steps.Add(step);
        }

        return steps;
    }

    private static StepRecord? Parse(ReadOnlySpan<byte> line)
    {
        try
        {
            var step = line is [(byte)'{', .., (byte)'}'] ? JsonSerializer.Deserialize(line, StepJson.Default.StepRecord) : null;
            return step is not { Start.Year: > 1900 and < 9000, Duration: null or { Days: >= 0 and < 100_000 } }
                || step.Causes.Concat(step.Details).Any(text => text is null) ? null : step;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
