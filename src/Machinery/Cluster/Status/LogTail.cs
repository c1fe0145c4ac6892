using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Status;

/// <summary>Reads the end of a log file, and follows it.</summary>
public static class LogTail
{
    /// <inheritdoc cref="ProcessLog.Tail"/>
    public static string Of(string file, int lines) => ProcessLog.Tail(file, lines);

    /// <inheritdoc cref="ProcessLog.LastMessage"/>
    public static string? LastMessage(string file) => ProcessLog.LastMessage(file);

    /// <param name="lines">How many of the last lines to copy; null copies all.</param>
    /// <param name="follow">Continue with the lines that are added, until cancelled.</param>
    public static async Task CopyAsync(string file, int? lines, bool follow, TextWriter output, TimeProvider time,
        CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(
            RegularFiles.OpenRead(RegularFiles.FollowOnce(file)) ?? throw new ClusterException($"{file} does not exist"));
        var kept = new Queue<string>();
        while (await reader.ReadLineAsync(cancellationToken).ConfigureAwait(false) is { } line)
        {
            if (lines is not { } most)
            {
                await output.WriteLineAsync(ProcessLog.Plain(line), CancellationToken.None).ConfigureAwait(false);
                continue;
            }

            kept.Enqueue(line);
            if (kept.Count > most) kept.Dequeue();
        }

        foreach (var line in kept) await output.WriteLineAsync(ProcessLog.Plain(line), CancellationToken.None).ConfigureAwait(false);
        while (follow)
        {
            if (reader.BaseStream.Length < reader.BaseStream.Position) reader.BaseStream.Position = 0; // the log has been emptied
            while (await reader.ReadLineAsync(cancellationToken).ConfigureAwait(false) is { } line)
                await output.WriteLineAsync(ProcessLog.Plain(line), CancellationToken.None).ConfigureAwait(false);
            await Task.Delay(TimeSpan.FromMilliseconds(200), time, cancellationToken).ConfigureAwait(false);
        }
    }
}
