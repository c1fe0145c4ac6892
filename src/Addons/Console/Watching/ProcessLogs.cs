using System.Text;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Addons.Console.Watching;

/// <param name="End">Where the next part begins, in bytes.</param>
internal sealed record LogPart(string Text, long End);

/// <summary>Reads the logs of the cluster's processes in parts, so that a page can follow them.</summary>
internal sealed class ProcessLogs(string folder, ClusterFeed cluster)
{
    private const int MaxPart = 32 * 1024;

    /// <param name="after">Where the last part has ended; negative for the end of the log.</param>
    /// <returns>Whole lines; null if there is no such log.</returns>
    public async Task<LogPart?> ReadAsync(string process, long after, CancellationToken cancellationToken)
    {
        if (!cluster.Processes.Contains(process)) return null;
        await using var log = RegularFiles.OpenRead(RegularFiles.FollowOnce(Path.Combine(folder, process + ".log")));
        if (log is null) return null;
        var isContinued = after >= 0 && after <= log.Length && log.Length - after <= MaxPart;
        var begin = isContinued ? after : Math.Max(0, log.Length - MaxPart);
        log.Seek(begin, SeekOrigin.Begin);
        var buffer = new byte[MaxPart];
        var length = await log.ReadAtLeastAsync(buffer, MaxPart, throwOnEndOfStream: false, cancellationToken);
        var end = buffer.AsSpan(0, length).LastIndexOf((byte)'\n') + 1;
        // A part that does not continue another one may begin within a line.
        var skipped = isContinued || begin == 0 ? 0 : buffer.AsSpan(0, end).IndexOf((byte)'\n') + 1;
        return new LogPart(Encoding.UTF8.GetString(buffer.AsSpan(skipped..end)), begin + end);
    }
}
